#include "programs/traces/recording.h"

#include <array>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/traces/lease_story.h"
#include "programs/wire/plain_text.h"
#include "traces/explain/wording.h"
#include "traces/json/place.h"
#include "traces/kit/uses.h"
#include "traces/text/amounts.h"
#include "traces/text/decoding.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

const Rules& rules_in(const served::Settings& settings) {
  return dynamic_cast<const Rules&>(*settings.rules);
}

// Gives the run's answers to a program that is not live; the run then has that program's copies.
void teach(Program& program, Run& run, const std::vector<std::string>& answers) {
  std::array<const History*, servers_max + 1> last{};
  for (std::size_t k = 0; k < run.size(); ++k) {
    const History*& history = last.at(at(run[k].server));
    const bool is_start = run[k].request.kind == Request::Kind::start;
    if (!is_start && (history == nullptr || history->local == 0)) {
      throw std::invalid_argument("a request goes to a node that does not run");
    }
    history = program.add(is_start ? nullptr : history, run[k].request, answers[k]);
    run[k].answer = history->answer;
  }
}

json words_json(const Vocabulary& words, bool is_timed) {
  json all = {{"inputs", words.inputs},        {"types", words.types},
              {"members", words.members},      {"start_points", words.start_points},
              {"roles", words.roles},          {"leads_in_term_0", words.leads_in_term_0},
              {"is_literal", words.is_literal}};
  const Choices& delays = words.choices[kit::Detour::delay];
  if (!delays.of_inputs.empty()) all["choices"] = delays.of_inputs;
  for (const kit::Detour one : {kit::Detour::failed_write, kit::Detour::failed_dial}) {
    const Choices& some = words.choices[one];
    if (some == Choices()) continue;
    all["faults"][fault_names[one]] = {
        {"inputs", some.of_inputs}, {"reply", some.of_reply}, {"start", some.of_start}};
  }
  if (!is_timed) return all;
  all["service"] = {{"is_there", words.has_service},
                    {"calls", words.calls},
                    {"members", words.service_members},
                    {"reply_points", words.reply_points},
                    {"reply_choices", delays.of_reply}};
  if (words.draws_first) all["service"]["draws_first"] = true;
  if (words.draws_later) all["service"]["draws_later"] = true;
  if (words.exits) all["service"]["exits"] = true;
  return all;
}

Vocabulary words_in(const json& all) {
  Vocabulary words{
      all.at("inputs"), all.at("types"),           all.at("start_points"),       all.at("members"),
      all.at("roles"),  all.at("leads_in_term_0"), all.value("is_literal", true)};
  Choices& delays = words.choices[kit::Detour::delay];
  delays.of_inputs = all.value("choices", delays.of_inputs);
  for (const kit::Detour one : {kit::Detour::failed_write, kit::Detour::failed_dial}) {
    const json some = all.value("faults", json::object()).value(fault_names[one], json());
    if (!some.is_null())
      words.choices[one] = {some.at("inputs"), some.at("reply"), some.at("start")};
  }
  if (const auto service = all.find("service"); service != all.end()) {
    words.has_service = service->at("is_there");
    words.calls = service->at("calls");
    words.service_members = service->at("members");
    words.reply_points = service->at("reply_points");
    delays.of_reply = service->at("reply_choices");
    words.draws_first = service->value("draws_first", false);
    words.draws_later = service->value("draws_later", false);
    words.exits = service->value("exits", false);
  }
  for (const kit::Detour one : kit::detours) {
    std::size_t choices = std::max(words.choices[one].of_reply, words.choices[one].of_start);
    for (const auto& [name, most] : words.choices[one].of_inputs) choices = std::max(choices, most);
    if (choices > choices_max[one]) throw std::invalid_argument("it has too many choices");
  }
  if (words.calls.size() > Vocabulary::calls_max)
    throw std::invalid_argument("it has too many calls");
  std::size_t points = std::max(words.start_points, words.reply_points);
  for (const auto* some : {&words.inputs, &words.types}) {
    for (const auto& [name, most] : *some) points = std::max(points, most);
  }
  if (points > crash_points_max) throw std::invalid_argument("it has too many crash points");
  return words;
}

std::vector<std::string> lines_in(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(printable(line));
  return lines;
}

// The text of a panic may be a whole stack, and the log has what an exit leaves behind.
void tell_panic(const Exchange& one, Story& story) {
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
  std::string quoted =
      fmt::format("n{} panicked at step {}: \"{}\".", one.server, one.step, text[0]);
  if (!log.empty() &&
      text[0].starts_with("the program ")) {  // it has ended without a text of its own
    quoted += fmt::format(" Its standard error ends with \"{}\".", fmt::join(log, "\", \""));
  }
  proof.insert(proof.begin(), {std::move(quoted), {one.step}});
}

// Returns "This run needs a delay (step 3), but no pause and no duplicate."
Sentence needs_sentence(const served::KitTrace& trace, const Run& run) {
  const served::Uses uses = served::uses_of(trace.settings, trace.path);
  std::vector<std::pair<std::string_view, std::size_t>> all = {
      {"delay", uses.detour[kit::Detour::delay]}, {"duplicate", uses.duplicate}};
  // Few runs have one of these, so a run without them does not say so.
  for (const auto& rare : {std::pair("signal", uses.signal),
                           {"failed write", uses.detour[kit::Detour::failed_write]},
                           {"failed dial", uses.detour[kit::Detour::failed_dial]}}) {
    if (rare.second > 0) all.emplace_back(rare);
  }
  if (trace.settings.rulebook->described.program->reports_pauses()) {
    all.emplace(all.begin(), "pause", first_pause(run));
  }
  Sentence sentence;
  std::vector<std::string> needed, needless;
  for (const auto& [what, step] : all) {
    if (step == 0) needless.push_back(fmt::format("no {}", what));
    if (step == 0) continue;
    needed.push_back(fmt::format("a {} (step {})", what, step));
    sentence.steps.push_back(step);
  }
  sentence.text = fmt::format("This run needs {}{}{}.", listed(needed),
                              needed.empty() || needless.empty() ? "" : ", but ", listed(needless));
  return sentence;
}

}  // namespace

std::size_t first_pause(const Run& run) {
  const auto found =
      std::ranges::find_if(run, [](const Exchange& one) { return !one.pause.empty(); });
  return found == run.end() ? 0 : found->step;
}

Run run_of(const served::Settings& settings, const Path<served::Model>& path) {
  const Rules& rules = rules_in(settings);
  Run run;
  rules.add_exchanges(run);
  for (std::size_t k = 1; k <= path.steps.size(); ++k) {
    const kit::World& before = state_after(path, k - 1);
    for (const auto& [i, event] : settings.machine->events_of(before, path.steps[k - 1].first)) {
      rules.add_exchanges(k, i, before.node[at(i)], event, run);
    }
  }
  return settings.rulebook->described.program->confirmed(rules, std::move(run));
}

nlohmann::ordered_json recording_json(const served::Settings& settings,
                                      const Path<served::Model>& path) {
  json exchanges = json::array();
  for (const Exchange& one : run_of(settings, path)) {
    json& told = exchanges.emplace_back(
        json{{"step", one.step},
             {"server", one.server},
             {"request", json::parse(one.request.line())},
             {"answer", rules_in(settings).program().recorded(*one.answer)}});
    if (one.is_preview) told["is_preview"] = true;
    if (one.crash_point > 0) told["crash_point"] = one.crash_point;
    if (!one.log.empty()) told["log"] = one.log;
    if (!one.line.empty()) told["line"] = one.line;
    if (!one.note.empty()) told["note"] = one.note;
    if (!one.pause.empty()) told["pause"] = one.pause;
    if (!one.changes.empty()) told["changes"] = one.changes;
  }
  const Rules& rules = rules_in(settings);
  const json all = {{"wire", 1},
                    {"hello", json::parse(settings.rulebook->described.program->greeting())},
                    {"words", words_json(rules.words(), rules.environment() != Environment{})},
                    {"exchanges", std::move(exchanges)}};
  return nlohmann::ordered_json::parse(text_of_json(all));
}

std::set<std::string> setting_keys(const json& document) {
  std::set<std::string> keys;
  const json settings = document.is_object() ? document.value("settings", json()) : json();
  for (const auto& [group, members] : settings.items()) {
    if (!members.is_object()) {  // a checkpoint has no groups
      keys.insert(group);
      continue;
    }
    for (const auto& [name, value] : members.items())
      keys.insert(fmt::format("{}.{}", group, name));
  }
  return keys;
}

std::shared_ptr<CheckedProgram> recorded_program(const json& document) {
  try {
    std::vector<json> recordings;
    if (document.contains("node")) recordings.push_back(document["node"]);
    for (const json& one : document.value("properties", json::array())) {
      if (one.value("trace", json()).contains("node")) recordings.push_back(one["trace"]["node"]);
    }
    if (recordings.empty()) throw std::invalid_argument("there is none, so the file has no trace");
    const int servers =
        JsonPlace(document).member("settings").member("servers").integer(1, servers_max);
    json hello = recordings[0].at("hello");
    // An earlier release has ignored these members.
    if (!recordings[0].at("words").contains("service")) {
      for (const char* name : {"service", "tick"}) hello.erase(name);
    }
    auto checked =
        std::make_shared<CheckedProgram>(nullptr, text_of_json(hello), setting_keys(document));
    const Environment& environment = checked->environment();
    const auto program = std::make_shared<Program>(nullptr, "", checked->dialect_for(servers));
    for (const json& recording : recordings) {
      if (recording.at("wire") != 1) throw std::invalid_argument("its wire is not 1");
      Run run;
      std::vector<std::string> answers;
      for (const json& one : recording.at("exchanges")) {
        run.push_back(
            {one.at("step"),
             JsonPlace(one).member("server").integer(environment.has_service() ? 0 : 1, servers),
             Request::of(one.at("request")), one.value("is_preview", false),
             one.value("crash_point", std::size_t{0}), nullptr, one.value("log", ""),
             one.value("line", ""), one.value("note", ""),
             one.value("changes", std::vector<std::string>()), one.value("pause", "")});
        answers.push_back(text_of_json(one.at("answer")));
      }
      teach(*program, run, answers);
      checked->keep(program, words_in(recording.at("words")), std::move(run));
    }
    return checked;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    throw NotATrace(
        fmt::format("the member node, which records the program's answers, cannot be read: {}",
                    printable(error.what())));
  }
}

Story story_of(served::KitTrace trace) {
  const Run run = run_of(trace.settings, trace.path);
  const Rules& rules = rules_in(trace.settings);
  const Dialect& dialect = rules.program().dialect;
  const auto program = std::make_shared<Program>(
      nullptr, "", Dialect{dialect.servers, {}, true, dialect.environment, dialect.has_events});
  std::vector<std::string> answers;
  std::set<std::uint64_t> bodies;
  for (const Exchange& one : run) {
    answers.push_back(text_of_json(rules.program().recorded(*one.answer)));
    for (const Sent& sent : one.answer->sent) bodies.insert(sent.body);
  }
  Run taught = run;
  teach(*program, taught, answers);
  trace.settings.rules =
      rules.with(program, body_texts(bodies, trace.settings.rulebook->described.program->hidden()));
  trace.settings.machine =
      std::make_shared<const kit::Machine>(trace.settings.rules, trace.settings.machine->bounds());
  Story story = tell_explained(trace);
  for (std::string* key : {&story.key, &story.brief_key}) {
    if (rules.words().has("log")) *key += "; 1:x an entry of term 1 with the value x";
  }
  for (const Exchange& one : run) {
    Moment& moment = story.moments.at(one.step);
    const bool is_of_all = one.step == 0 || one.request.kind == Request::Kind::tick;
    const std::string who = is_of_all ? dialect.environment.name_of(one.server) + ": " : "";
    for (const std::string& change : one.changes) moment.changes.push_back(who + printable(change));
    if (one.is_preview && one.step == 0 && one.server == 1) {
      moment.remarks.emplace_back(
          "a start may fail, so each Restart of a new node is its first start");
    }
    if (one.is_preview) continue;
    for (const std::string& line : lines_in(one.log)) moment.log.push_back(who + line);
    const auto place = is_of_all ? moment.remarks.end() : moment.remarks.begin();
    std::vector<std::string> notes = lines_in(one.note);
    if (!one.pause.empty()) notes.push_back("this step needs a pause: " + printable(one.pause));
    for (std::string& line : notes) line.insert(0, who);
    moment.remarks.insert(place, notes.begin(), notes.end());
    if (one.answer->panic) tell_panic(one, story);
    if (!one.answer->exit.empty() && one.crash_point == 0) {
      moment.remarks.push_back(
          fmt::format("n{} ends, and may start again: {}", one.server, one.answer->exit));
    }
    if (one.crash_point == 0 || one.crash_point > one.answer->crash_points.size()) continue;
    const CrashPoint& point = one.answer->crash_points[one.crash_point - 1];
    moment.remarks.push_back(
        fmt::format("n{} crashes inside this step, after {} of its {}; its disk {}", one.server,
                    point.sent, count_text(one.answer->sent.size(), "message", "messages"),
                    point.disk == 0 ? "is empty" : "has " + kit::datum_of(point.disk).text));
  }
  if (dialect.environment != Environment{}) {
    tell_lease(story, trace, run);
    return story;
  }
  const bool says_needs = trace.settings.rulebook->described.program->reports_pauses() ||
                          rules.words().choices != kit::ByDetour<Choices>() ||
                          trace.settings.machine->bounds().has_budget(kit::signal_budget);
  if (says_needs && !story.explanation.proof.empty() && story.length() > 0) {
    story.explanation.proof.push_back(needs_sentence(trace, run));
  }
  return story;
}

std::string requests_text(const std::string& hello, const Run& run, ServerId server) {
  std::string text = explaining(hello) + "\n";
  for (const Exchange& one : run) {
    if (one.server == server && !one.is_preview) text += one.text() + "\n";
  }
  return text;
}

}  // namespace scrutineer::node
