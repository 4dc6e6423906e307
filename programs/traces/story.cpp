#include "programs/traces/story.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/subject/cause.h"
#include "model/user_text.h"
#include "programs/properties/property_list.h"
#include "programs/traces/blame.h"
#include "programs/traces/client_story.h"
#include "programs/traces/input_words.h"
#include "programs/traces/lease_story.h"
#include "programs/traces/recording.h"
#include "programs/traces/separate_clusters.h"
#include "programs/wire/plain_text.h"
#include "traces/explain/wording.h"
#include "traces/kit/uses.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

std::vector<std::string> lines_in(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(printable(line));
  return lines;
}

// Shows the first lines of a panic, which may be a whole stack trace, and the last lines of the
// log.
void describe_panic(const Exchange& one, Story& story) {
  constexpr std::size_t lines_max = 6;
  std::vector<std::string> text = lines_in(*one.answer->panic);
  std::vector<std::string> log = lines_in(one.log);
  text.resize(std::clamp<std::size_t>(text.size(), 1, lines_max));
  log.erase(log.begin(), log.end() - static_cast<std::ptrdiff_t>(std::min(log.size(), lines_max)));
  std::vector<std::string>& remarks = story.moments.at(one.step).remarks;
  remarks.push_back(fmt::format("n{} panics: {}", one.server, text[0]));
  remarks.insert(remarks.end(), text.begin() + 1, text.end());
  for (const std::string& line : log) remarks.push_back("standard error: " + line);
  std::vector<Sentence>& proof = story.explanation.proof;
  if (proof.empty() || one.step != story.length()) return;
  story.explanation.panic = text[0];
  std::string quoted =
      fmt::format("n{} panicked at step {}: \"{}\".", one.server, one.step, text[0]);
  if (!log.empty() && one.answer->is_end) {
    quoted += fmt::format(" Its standard error ends with \"{}\".", fmt::join(log, "\", \""));
  }
  proof.insert(proof.begin(), {std::move(quoted), {one.step}});
}

// A fault that a run may need.
struct NeededFault {
  std::string_view name;
  std::size_t step;               // The first step with the fault, or 0 if the run has none.
  std::string_view meaning = {};  // It is empty if the name explains itself.
};

// Returns "This run needs a pause (step 3: a stalled node), but no ...".
Sentence needs_sentence(const CheckedProgram& checked, const served::KitTrace& trace,
                        const Run& run) {
  const served::Uses uses = served::uses_of(trace.settings, trace.path);
  std::vector<NeededFault> all = {
      {"preemption", uses.fault[kit::Fault::preemption], "a race inside a node"},
      {"duplicate message", uses.fault[kit::Fault::duplicate]}};
  // These faults are rare, so the sentence mentions them only if the run has them.
  for (const kit::FaultRow& row : kit::faults) {
    if (row.is_event() && uses.fault[row.fault] > 0)
      all.push_back({row.name.substr(row.name.find(' ') + 1), uses.fault[row.fault]});
  }
  if (checked.reports_pauses()) {
    all.insert(all.begin(), NeededFault{"pause", first_pause(run), "a stalled node"});
  }
  Sentence sentence;
  std::vector<std::string> needed, needless;
  for (const auto& [what, step, meaning] : all) {
    if (step == 0) {
      needless.push_back(meaning.empty() ? fmt::format("no {}", what)
                                         : fmt::format("no {} ({})", what, meaning));
      continue;
    }
    needed.push_back(
        fmt::format("a {} (step {}{}{})", what, step, meaning.empty() ? "" : ": ", meaning));
    sentence.steps.push_back(step);
  }
  sentence.text = fmt::format("This run needs {}{}{}.", listed(needed),
                              needed.empty() || needless.empty() ? "" : ", but ", listed(needless));
  return sentence;
}

Sentence needs_sentence(const SimulatedRun& run) {
  return {printable(fmt::format(
              "A simulation has found this run. Apart from lost and late messages, it has {}.",
              run.needs.empty() ? "no fault" : listed(run.needs))),
          {}};
}

// Describes the event in plain words, since an action's name can be as cryptic as
// "DelayIn_timeout_2(n1)".
void describe_event(const Exchange& one, bool is_on_runtime, Moment& moment) {
  const Request& request = one.request;
  if (request.kind == Request::Kind::start) moment.event = "starts";
  // If the step delivers a message, the list of steps shows the message instead of this text.
  if (request.kind == Request::Kind::deliver) moment.event = "a call fails";
  if (request.kind == Request::Kind::input) {
    moment.event =
        printable(nlohmann::json::parse(kit::datum_of(request.what).json).get<std::string>());
    if (is_on_runtime) moment.event = input_words(moment.event, one.note);
  }
  if (request.choice > 0)
    moment.twists.push_back(
        fmt::format("with {}", kit::row_of(kit::step_variant_faults[request.step_variant]).name));
  if (!one.pause.empty()) moment.twists.emplace_back("after a pause");
  if (one.crash_point > 0) moment.twists.emplace_back("crashes inside");
  if (one.answer->panic) moment.twists.emplace_back("panics");
  if (!one.answer->exit.empty() && one.crash_point == 0) moment.twists.emplace_back("exits");
}

void describe_exchange(const Exchange& one, const CheckedProgram& checked, Story& story) {
  const Environment& environment = checked.environment();
  Moment& moment = story.moments.at(one.step);
  for (const std::string& twist : one.twists) moment.twists.push_back(printable(twist));
  const bool is_of_all = one.step == 0 || one.request.kind == Request::Kind::tick;
  const std::string who = is_of_all ? environment.name_of(one.server) + ": " : "";
  for (const std::string& change : one.changes) moment.changes.push_back(who + printable(change));
  if (one.is_preview && one.step == 0 && one.server == 1 && !checked.simulated_run()) {
    moment.remarks.emplace_back(
        "a start may fail or race, so each Restart of a new node is its first start");
  }
  if (one.is_preview) return;
  if (!is_of_all) describe_event(one, story.has_sites, moment);
  for (const std::string& line : lines_in(one.log)) moment.log.push_back(who + line);
  const auto place = is_of_all ? moment.remarks.end() : moment.remarks.begin();
  std::vector<std::string> notes = lines_in(one.note);
  if (!one.pause.empty()) notes.push_back("this step needs a pause: " + printable(one.pause));
  for (std::string& line : notes) line.insert(0, who);
  moment.remarks.insert(place, notes.begin(), notes.end());
  if (one.answer->panic) describe_panic(one, story);
  if (!one.answer->exit.empty() && one.crash_point == 0) {
    moment.remarks.push_back(
        fmt::format("n{} ends, and may start again: {}", one.server, one.answer->exit));
  }
  if (one.crash_point == 0 || one.crash_point > one.answer->crash_points.size()) return;
  const CrashPoint& point = one.answer->crash_points[one.crash_point - 1];
  std::string& text = moment.remarks.emplace_back(
      fmt::format("n{} crashes inside this step, after {} of its {}", one.server, point.sent,
                  count_text(one.answer->sent.size(), "message", "messages")));
  if (checked.simulated_run()) return;  // Its recording has a number in place of each disk.
  text +=
      point.disk == 0 ? "; its disk is empty" : "; its disk has " + kit::datum_of(point.disk).text;
}

// The runtimes call a node "peer" if its view says only that it does not lead. A lane's tone is its
// role, and its change begins with that.
void reword_peers(Story& story) {
  constexpr std::string_view peer = "peer";
  for (Moment& moment : story.moments) {
    for (LaneState& lane : moment.lanes) {
      if (lane.tone == peer && lane.change.starts_with(peer))
        lane.change.replace(0, peer.size(), "not leading");
    }
  }
}

bool has_hung(const Answer* answer) {
  return answer->is_end && answer->panic.value_or("").find(words_of_hang) != std::string::npos;
}

// The short list of steps omits notes, so move the last few reasons into the explanation.
void add_reasons(const Run& run, const Environment& environment, Story& story) {
  constexpr std::size_t reasons_max = 3;
  Sentences& proof = story.explanation.proof;
  const auto end = std::ssize(proof);
  std::set<std::string> quoted;
  for (auto one = run.rbegin(); one != run.rend(); ++one) {
    for (auto text = one->reasons.rbegin(); text != one->reasons.rend(); ++text) {
      if (quoted.size() == reasons_max || !quoted.insert(*text).second) continue;
      Citations cite;
      proof.insert(proof.begin() + end,
                   cite.sentence(fmt::format("At {}, in {}: {}.", cite.step(one->step),
                                             environment.name_of(one->server), printable(*text))));
      std::erase(story.moments.at(one->step).remarks, *text);
    }
  }
}

// Only runs that go on after the trace can show whether a write is lost.
void add_conclusions(const CheckedProgram& checked, std::string_view property, Sentences& proof) {
  if (checked.simulated_run()) {
    for (const std::string& text : checked.simulated_run()->conclusions)
      proof.push_back({printable(text), {}});
  } else if (property == linearizable) {
    proof.push_back({fmt::format("A search cannot tell whether the write comes back later, and it "
                                 "lets the clocks of the nodes differ at will.{}",
                                 checked.has_simulation() ? " A simulation tells both." : ""),
                     {}});
  }
}

// A story reads its answers as a trace file has them, with a hash for each state.
Dialect recorded_dialect(const Dialect& live) {
  return {.servers = live.servers,
          .has_hashes = true,
          .environment = live.environment,
          .has_events = live.has_events,
          .has_clients = live.has_clients};
}

void blame_in_simulation(Story& story, const Run& run, const SimulatedRun& simulated,
                         bool is_setback) {
  if (simulated.site) {
    story.explanation.site = simulated.site;
    story.explanation.site->step = story.length();
    story.has_sites = true;
  } else if (is_setback) {
    // A race that the shrunk run still needs tells more than its last step.
    for (const Exchange& one : run) {
      const std::optional<Site>& site = story.moments.at(one.step).site;
      if (!one.reasons.empty() && site) story.explanation.site = site;
    }
  }
}

}  // namespace

Story story_of(CheckedProgram& checked, served::KitTrace trace) {
  Run run = run_of(checked, trace.settings, trace.path);
  const std::optional<SimulatedRun>& simulated = checked.simulated_run();
  const auto own_rules = checked.rules_of(trace.settings.rules->extent());
  const Rules& rules = *own_rules;
  const Dialect& dialect = rules.program().dialect;
  if (trace.property == without_terms && dialect.environment.has_service())
    add_waits(run, checked, rules.program());
  const auto program = std::make_shared<Program>(nullptr, "", recorded_dialect(dialect));
  std::vector<std::string> answers;
  std::set<std::uint64_t> bodies;
  for (const Exchange& one : run) {
    answers.push_back(text_of_json(rules.program().recorded(*one.answer)));
    for (const Sent& sent : one.answer->sent) bodies.insert(sent.body);
  }
  Run loaded = run;
  load_answers(*program, loaded, answers);
  const auto story_rules = rules.with(program, body_texts(bodies, checked.hidden()));
  trace.settings.rules = story_rules;
  trace.settings.machine =
      std::make_shared<const kit::Machine>(trace.settings.rules, trace.settings.machine->bounds());
  Story story = simulated && dialect.environment.has_sockets && trace.property == without_terms
                    ? tell(trace)  // It goes on after its violation, and gets a proof of its own.
                    : tell_explained(trace);
  for (std::string* key : {&story.key, &story.brief_key}) {
    if (rules.words().has("log")) *key += "; 1:x an entry of term 1 with the value x";
  }
  story.has_sites =
      std::ranges::any_of(run, [](const Exchange& one) { return !one.sites.empty(); });
  for (const Exchange& one : loaded) describe_exchange(one, checked, story);
  const bool says_needs = checked.reports_pauses() ||
                          rules.words().choices != kit::ByStepVariant<Choices>() ||
                          trace.settings.machine->bounds().has_budget(kit::signal_budget);
  if (simulated) story.bounds = fmt::format("servers {}; a simulated run", dialect.servers);
  if (rules.clients() != nullptr) add_client_story(story, trace, *story_rules, run, simulated);
  if (dialect.environment != Environment{}) {
    LeaseRun lease{story, trace, *story_rules, run, simulated};
    if (simulated && dialect.environment.has_sockets) {
      add_socket_story(lease);
    } else {
      add_tick_story(lease);
    }
  } else if (Sentences& proof = story.explanation.proof; !proof.empty()) {
    add_conclusions(checked, trace.property, proof);
    if (simulated || (says_needs && story.length() > 0))
      proof.push_back(simulated ? needs_sentence(*simulated) : needs_sentence(checked, trace, run));
  }
  if (simulated && trace.sequel)
    story.moments.back().remarks.push_back(trace.sequel->setback.value_or(Setback()).claim);
  story.is_of_code = true;
  if (story.has_sites) reword_peers(story);
  const bool has_finding = trace.property != no_property || trace.sequel.has_value();
  if (has_finding && story.kind != PropertyKind::reachable) add_separate_clusters(story, run);
  if (has_finding && std::ranges::any_of(run, has_hung, &Exchange::answer))
    story.explanation.symptom = endless_step;
  if (has_finding) add_reasons(run, dialect.environment, story);
  add_sites(story, run,
            trace.sequel  ? Blamed::recovery
            : has_finding ? Blamed::violation
                          : Blamed::nothing);
  if (simulated) blame_in_simulation(story, run, *simulated, trace.sequel.has_value());
  return story;
}

}  // namespace scrutineer::node
