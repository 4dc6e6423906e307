#include "programs/traces/recording.h"

#include <array>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/wire/sites.h"
#include "traces/json/place.h"
#include "traces/story/node_details.h"
#include "traces/text/decoding.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

json words_json(const Vocabulary& words, bool is_timed) {
  json all = {{"inputs", words.inputs},        {"types", words.types},
              {"members", words.members},      {"start_points", words.start_points},
              {"roles", words.roles},          {"leads_in_term_0", words.leads_in_term_0},
              {"is_literal", words.is_literal}};
  const Choices& delays = words.choices[kit::StepVariant::delay];
  if (!delays.of_inputs.empty()) all["choices"] = delays.of_inputs;
  if (delays.of_start > 0) all["start_choices"] = delays.of_start;
  for (const kit::StepVariant one : kit::step_failures) {
    const Choices& some = words.choices[one];
    if (some == Choices()) continue;
    all["faults"][kit::operation_of(one)] = {
        {"inputs", some.of_inputs}, {"reply", some.of_reply}, {"start", some.of_start}};
  }
  if (words.keeps_announced) all["keeps_announced"] = true;
  if (words.has_clients) all["client_points"] = words.client_points;
  if (words.is_of_simulation())
    all.update({{"terms", words.terms}, {"led_terms", words.led_terms}});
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
  words.keeps_announced = all.value("keeps_announced", false);
  words.has_clients = all.contains("client_points");
  words.client_points = all.value("client_points", words.client_points);
  words.terms = all.value("terms", words.terms);
  words.led_terms = all.value("led_terms", words.led_terms);
  if (words.led_terms.size() > kit::terms_max) throw std::invalid_argument("it has too many terms");
  Choices& delays = words.choices[kit::StepVariant::delay];
  delays.of_inputs = all.value("choices", delays.of_inputs);
  delays.of_start = all.value("start_choices", delays.of_start);
  for (const kit::StepVariant one : kit::step_failures) {
    const json some = all.value("faults", json::object()).value(kit::operation_of(one), json());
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
  for (const kit::StepVariant one : kit::step_variants) {
    std::size_t choices = std::max(words.choices[one].of_reply, words.choices[one].of_start);
    for (const auto& [name, most] : words.choices[one].of_inputs) choices = std::max(choices, most);
    if (choices > choices_max(one)) throw std::invalid_argument("it has too many choices");
  }
  if (words.calls.size() > Vocabulary::calls_max)
    throw std::invalid_argument("it has too many calls");
  std::size_t points = std::max({words.start_points, words.reply_points, words.client_points});
  for (const auto* some : {&words.inputs, &words.types}) {
    for (const auto& [name, most] : *some) points = std::max(points, most);
  }
  if (points > crash_points_max) throw std::invalid_argument("it has too many crash points");
  return words;
}

json traffic_json(const Traffic& traffic) {
  json all = {{"time", traffic.microseconds}};
  if (!traffic.event.empty()) all["event"] = traffic.event;
  for (const Traffic::Packet& one : traffic.sent)
    all["sent"].push_back({one.number, one.node, one.label, one.request, one.is_greeting});
  if (!traffic.arrived.empty()) all["arrived"] = traffic.arrived;
  if (!traffic.lost.empty()) all["lost"] = traffic.lost;
  if (const auto& grant = traffic.grant)
    all["grant"] = {int{grant->holder}, grant->end, grant->is_after_write};
  return all;
}

Traffic traffic_in(const json& all, int servers) {
  Traffic traffic{all.value("time", std::int64_t{0}), all.value("event", "")};
  for (const json& one : all.value("sent", json::array())) {
    traffic.sent.push_back({one.at(0), JsonPlace(one).element(1).integer(1, servers), one.at(2),
                            one.at(3), one.at(4)});
  }
  traffic.arrived = all.value("arrived", traffic.arrived);
  traffic.lost = all.value("lost", traffic.lost);
  if (const auto grant = all.find("grant"); grant != all.end())
    traffic.grant = {JsonPlace(*grant).element(0).integer(0, servers), grant->at(1), grant->at(2)};
  return traffic;
}

json simulated_json(const SimulatedRun& run, json& sources) {
  json all = {{"script", json::parse(run.script)}, {"needs", run.needs}};
  if (!run.conclusions.empty()) all["conclusions"] = run.conclusions;
  if (run.site)
    all.update({{"places", sites_json({*run.site}, sources)}, {"server", run.site->lane + 1}});
  return all;
}

std::optional<SimulatedRun> simulated_run_in(const json& recording, const json& sources,
                                             int servers) {
  if (!recording.contains("simulation")) return std::nullopt;
  const json& all = recording["simulation"];
  SimulatedRun run{text_of_json(all.at("script")), all.at("needs"), {}};
  run.conclusions = all.value("conclusions", run.conclusions);
  if (!all.contains("places")) return run;
  run.site = recorded_sites(all["places"], sources).at(0);
  run.site->lane = at(JsonPlace(all).member("server").integer(1, servers)) - 1;
  return run;
}

// Drops the members to which the release that wrote the recording gave no meaning.
json hello_in(const json& recording) {
  json hello = recording.at("hello");
  if (!recording.at("words").contains("service")) {
    for (const char* name : {"service", "tick"}) hello.erase(name);
  }
  if (!hello.value("hides", json()).is_array()) hello.erase("hides");
  return hello;
}

std::vector<json> recordings_in(const json& document, std::string_view property) {
  std::vector<json> all;
  if (document.contains("node")) all.push_back(document["node"]);
  for (const json& one : document.value("properties", json::array())) {
    if (!one.value("trace", json()).contains("node")) continue;
    const json& recording = one["trace"]["node"];
    if (recording.contains("simulation") && one.value("name", "") == property) return {recording};
    if (!recording.contains("simulation") || all.empty()) all.push_back(recording);
  }
  return all;
}

// ---- the fields and the waits of ordinary code, which only the page of a trace shows

bool leaves_node_running(const Exchange& one) {
  return one.server != no_server && !one.is_preview && one.crash_point == 0 &&
         one.answer->leaves_it_up();
}

void add_fields(Run& run, const Dialect& dialect, StateForm form) {
  std::array<json, servers_max + 1> last;
  for (Exchange& one : run) {
    if (!leaves_node_running(one)) continue;
    json now = defined_part(*one.answer, dialect);
    json& before = last.at(at(one.server));
    if (!before.is_null()) one.details.fields = changed_fields(before, now, form);
    before = std::move(now);
  }
}

Run detailed_run(CheckedProgram& checked, const served::Settings& settings,
                 const Path<served::Model>& path) {
  static const std::map<std::string_view, StateForm> forms = {
      {"go", StateForm::go}, {"python", StateForm::python}, {"java", StateForm::java}};
  Run run = run_of(checked, settings, path);
  // A recorded program cannot be asked again, and its exchanges already have their details.
  if (!checked.is_live()) return run;
  const auto rules = checked.rules_of(settings.rules->extent());
  const Program& program = rules->program();
  if (const auto form = forms.find(checked.command().code.language); form != forms.end())
    add_fields(run, program.dialect, form->second);
  add_waits(run, checked, program);
  return run;
}

}  // namespace

void add_waits(Run& run, const CheckedProgram& checked, const Program& program) try {
  if (!checked.is_live() || !checked.reports_waits()) return;
  ProcessPool& pool = checked.pool();
  std::unique_ptr<Process> process = pool.take(program.hello);
  for (ServerId i = 1; i <= program.dialect.servers; ++i) {
    for (Exchange& one : run) {
      if (one.server != i || !leaves_node_running(one)) continue;
      const Process::Response response = pool.ask_steps(
          *process, one.text() + "\n{\"type\":\"waits\"}\n", 2, ProcessPool::Purpose::replay);
      if (!response.end.empty() || response.lines.size() != 2) return;
      one.details.waits = node_details_in(object_in(response.lines[1])).waits;
      if (checked.environment().has_service())
        one.waiting = sites_in({.text = response.lines[1]}, 0, checked.command().folder);
    }
  }
  // The process sends each state only once after a hello, and the cache has not seen these answers.
  process->greeting.clear();
  pool.give_back(std::move(process));
} catch (const kit::Refusal&) {
  // The trace is valid without its waits, so neither an error nor a limit may cost a finding.
} catch (const WorkStopped&) {
}

void load_answers(Program& program, Run& run, const std::vector<std::string>& answers) {
  std::array<const Transition*, servers_max + 1> last{};
  for (std::size_t k = 0; k < run.size(); ++k) {
    const Transition*& history = last.at(at(run[k].server));
    const bool is_start = run[k].request.kind == Request::Kind::start;
    if (!is_start && (history == nullptr || history->local == 0)) {
      throw std::invalid_argument("a request goes to a node that does not run");
    }
    history = program.add(is_start ? nullptr : history, run[k].request, answers[k]);
    run[k].answer = history->answer;
  }
}

std::size_t first_pause(const Run& run) {
  const auto found =
      std::ranges::find_if(run, [](const Exchange& one) { return !one.pause.empty(); });
  return found == run.end() ? 0 : found->step;
}

Run run_of(CheckedProgram& program, const served::Settings& settings,
           const Path<served::Model>& path) {
  if (program.simulated_run()) return program.kept_run(path.steps.size());
  const auto rules = program.rules_of(settings.rules->extent());
  Run run;
  rules->add_exchanges(run);
  for (std::size_t k = 1; k <= path.steps.size(); ++k) {
    const kit::World& before = state_after(path, k - 1);
    for (const auto& [i, event] : settings.machine->events_of(before, path.steps[k - 1].first)) {
      rules->add_exchanges(k, i, before.node[at(i)], event, run);
    }
  }
  return program.confirmed(*rules, std::move(run));
}

DetailsOfSteps details_of_steps(CheckedProgram& program, const served::Settings& settings,
                                const Path<served::Model>& path) {
  DetailsOfSteps steps;
  for (const Exchange& one : detailed_run(program, settings, path)) {
    if (one.server != no_server && !one.is_preview)
      steps[one.step][at(one.server) - 1] = one.details;
  }
  return steps;
}

nlohmann::ordered_json recording_json(CheckedProgram& program, const served::Settings& settings,
                                      const Path<served::Model>& path) {
  const auto rules = program.rules_of(settings.rules->extent());
  json exchanges = json::array();
  json sources = json::object();
  for (const Exchange& one : detailed_run(program, settings, path)) {
    json& entry = exchanges.emplace_back(json{{"step", one.step},
                                              {"server", one.server},
                                              {"request", json::parse(one.request.line())},
                                              {"answer", rules->program().recorded(*one.answer)}});
    if (one.is_preview) entry["is_preview"] = true;
    if (one.crash_point > 0) entry["crash_point"] = one.crash_point;
    if (!one.log.empty()) entry["log"] = one.log;
    if (!one.line.empty()) entry["line"] = one.line;
    if (!one.note.empty()) entry["note"] = one.note;
    if (!one.pause.empty()) entry["pause"] = one.pause;
    if (!one.changes.empty()) entry["changes"] = one.changes;
    if (!one.sites.empty()) entry["places"] = sites_json(one.sites, sources);
    if (!one.waiting.empty()) entry["waiting"] = sites_json(one.waiting, sources);
    if (!one.reasons.empty()) entry["why"] = one.reasons;
    if (!one.twists.empty()) entry["faults"] = one.twists;
    if (program.simulated_run() && program.environment().has_sockets)
      entry["traffic"] = traffic_json(one.traffic);
    entry.update(node_details_json(one.details));
  }
  json all = {{"wire", 1},
              {"hello", json::parse(program.greeting())},
              {"words", words_json(rules->words(), rules->environment() != Environment{})},
              {"exchanges", std::move(exchanges)}};
  if (program.simulated_run())
    all["simulation"] = simulated_json(*program.simulated_run(), sources);
  if (!sources.empty()) all["sources"] = std::move(sources);
  return nlohmann::ordered_json::parse(text_of_json(all));
}

std::set<std::string> setting_keys(const json& document) {
  std::set<std::string> keys;
  const json settings = document.is_object() ? document.value("settings", json()) : json();
  for (const auto& [group, members] : settings.items()) {
    // A checkpoint does not group its settings.
    if (!members.is_object()) {
      keys.insert(group);
      continue;
    }
    for (const auto& [name, value] : members.items())
      keys.insert(fmt::format("{}.{}", group, name));
  }
  return keys;
}

std::shared_ptr<CheckedProgram> recorded_program(const json& document, std::string_view property) {
  try {
    const std::vector<json> recordings = recordings_in(document, property);
    if (recordings.empty()) throw std::invalid_argument("there is none, so the file has no trace");
    const int servers =
        JsonPlace(document).member("settings").member("servers").integer(1, servers_max);
    auto checked = std::make_shared<CheckedProgram>(nullptr, text_of_json(hello_in(recordings[0])),
                                                    setting_keys(document));
    const Environment& environment = checked->environment();
    Dialect dialect = checked->dialect_for(servers);
    dialect.reads_log_start = !words_in(recordings[0].at("words")).is_literal;
    const auto program = std::make_shared<Program>(nullptr, "", dialect);
    for (const json& recording : recordings) {
      if (recording.at("wire") != 1) throw std::invalid_argument("its wire is not 1");
      Run run;
      std::vector<std::string> answers;
      const json sources = recording.value("sources", json::object());
      for (const json& one : recording.at("exchanges")) {
        run.push_back(
            {one.at("step"),
             JsonPlace(one).member("server").integer(environment.has_service() ? 0 : 1, servers),
             Request::of(one.at("request")), one.value("is_preview", false),
             one.value("crash_point", std::size_t{0}), nullptr, one.value("log", ""),
             one.value("line", ""), one.value("note", ""),
             one.value("changes", std::vector<std::string>()), one.value("pause", ""),
             recorded_sites(one.value("places", json()), sources),
             one.value("why", std::vector<std::string>()),
             one.value("faults", std::vector<std::string>()), node_details_in(one),
             traffic_in(one.value("traffic", json::object()), servers),
             recorded_sites(one.value("waiting", json()), sources)});
        answers.push_back(text_of_json(one.at("answer")));
      }
      load_answers(*program, run, answers);
      checked->keep(program, words_in(recording.at("words")), std::move(run),
                    simulated_run_in(recording, sources, servers));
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

std::string requests_text(const std::string& hello, const Run& run, ServerId server) {
  std::string text = explaining(hello) + "\n";
  for (const Exchange& one : run) {
    if (one.server == server && !one.is_preview) text += one.text() + "\n";
  }
  return text;
}

}  // namespace scrutineer::node
