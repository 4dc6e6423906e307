#include "programs/wire/wire.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <oneapi/tbb/concurrent_unordered_map.h>
#include <nlohmann/json.hpp>

#include "checks/subject/search_obstacle.h"
#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "model/time_settings.h"
#include "model/user_text.h"
#include "programs/wire/json_text.h"
#include "programs/wire/operations.h"
#include "programs/wire/plain_text.h"
#include "programs/wire/reading.h"
#include "programs/wire/replies.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

Sent sent_of(ServerId to, const json& body) {
  Sent sent{to, 0, type_of_body(body)};
  const auto term = body.find("term");
  if (term != body.end() && term->is_number_unsigned() && *term <= term_limit) sent.term = *term;
  return sent;
}

ServerId server_in(const json& value, std::string_view where, int servers,
                   const std::string& service = "") {
  const ServerId i = value.is_string() ? server_named(value.get<std::string>(), servers) : 0;
  if (i != no_server || (!service.empty() && value == service)) return i;
  reject(where, value,
         fmt::format(R"(a name from "n1" to "n{}"{})", servers,
                     service.empty() ? "" : fmt::format(R"(, or "{}")", service)));
}

std::set<std::string> names_in(const json& all, const char* list) {
  std::set<std::string> names;
  for (const json& name : list_in(all, list)) {
    if (!name.is_string() || name == json(""))
      reject(fmt::format("one of {}", list), name, "a name");
    names.insert(name.get<std::string>());
  }
  return names;
}

Sent message_in(const json& one, const Dialect& dialect) {
  if (!one.is_object() || !member_of(one, "body").is_object()) {
    reject("a message of send", one, R"({"dest": NAME, "body": {...}})");
  }
  Sent sent = sent_of(server_in(member_of(one, "dest"), "a dest of send", dialect.servers,
                                dialect.environment.service),
                      one["body"]);
  sent.body = number_of_json(one["body"]);
  if (const json& call = member_of(one, "call"); sent.to == no_server && !call.is_null()) {
    if (!call.is_string()) reject("a call of send", call, "a name");
    sent.call = call.get<std::string>();
  }
  return sent;
}

void read_view(const json& view, const Dialect& dialect, Answer& answer) {
  if (view.is_null()) return;
  if (!view.is_object()) reject("view", view, "an object");
  for (const auto& [name, value] : view.items()) answer.view[name] = number_of_json(value);
  if (const json& role = member_of(view, "role"); !role.is_null()) {
    if (!role.is_string()) reject("view.role", role, "\"leader\", or any other word");
    answer.role = printable(role.get<std::string>());
    std::ranges::replace_if(answer.role, [](char c) { return c == '"' || c == '\\'; }, '_');
  }
  answer.term = count_in(member_of(view, "term"), "view.term");
  if (dialect.reads_log_start)
    answer.log_start = count_in(member_of(view, "log_start"), "view.log_start");
  answer.commit = count_in(member_of(view, "commit"), "view.commit");
  if (const json& vote = member_of(view, "voted_for"); !vote.is_null()) {
    answer.voted_for = server_in(vote, "view.voted_for, unless it is null,", dialect.servers);
  }
  for (const json& entry : list_in(view, "log")) {
    if (entry.is_object() && member_of(entry, "term").is_number_unsigned()) continue;
    reject("an entry of view.log", entry, R"({"term": NUMBER, "value": ...})");
  }
  answer.log = number_of_json(member_of(view, "log"));
}

std::string note_lines(const json& object, const char* name) {
  constexpr std::size_t lines_max = 40;
  const json& note = member_of(object, name);
  const json parts = note.is_array() ? note : json::array({note});
  const auto is_line = [](const json& one) {
    return one.is_string() || (one.is_object() && member_of(one, "text").is_string());
  };
  std::vector<std::string> lines;
  if (std::ranges::all_of(parts, is_line)) {
    for (const json& one : parts) {
      if (one.is_object() && member_of(one, "quiet") == true) continue;
      lines.push_back(one.is_object() ? one["text"] : one);
    }
  } else {
    lines = {text_in(object, name).value_or("")};
  }
  std::erase(lines, "");
  if (lines.size() > lines_max) lines[lines_max - 1] = "...";
  lines.resize(std::min(lines.size(), lines_max));
  for (std::string& line : lines) line = printable(beginning_of(line, 500));
  return fmt::format("{}", fmt::join(lines, "\n"));
}

DrawnToken token_in(const json& one) {
  const bool is_sound = one.is_object() && member_of(one, "number").is_number_unsigned() &&
                        one["number"] < tokens_max;
  if (!is_sound) reject("a token", one, R"({"number": 0 to 7, "texts": [...]})");
  const std::set<std::string> texts = names_in(one, "texts");
  return {one["number"], {texts.begin(), texts.end()}};
}

void read_events(const json& all, const Dialect& dialect, Answer& answer) {
  const json& faults = member_of(all, "faults");
  if (!faults.is_null() && !faults.is_object()) reject("faults", faults, R"({"write": NUMBER})");
  for (const kit::StepVariant one : kit::step_failures) {
    answer.choices[one] = count_in(member_of(faults, kit::operation_of(one)), "a member of faults");
  }
  for (const std::string& name : names_in(all, "signals")) {
    answer.signals.insert(input_of_signal(name));
  }
  for (const std::string& name : names_in(all, "operations")) {
    for (std::string& input : inputs_of_operation(name, dialect.servers))
      answer.signals.insert(std::move(input));
  }
  for (const json& one : list_in(all, "tokens")) answer.tokens.push_back(token_in(one));
  answer.exit = printable(beginning_of(text_in(all, "exit").value_or(""), 400));
  if (const json& renews = member_of(all, "renews"); renews.is_boolean()) answer.renews = renews;
  answer.abandons = member_of(all, "abandons") == true;
  if (const json& fixed = member_of(all, "fixed"); fixed.is_array())
    answer.fixed = number_of_json(fixed);
  if (dialect.has_hashes) answer.recorded_tokens = all.value("holds", std::uint64_t{0});
}

std::string events_text(const Answer& answer) {
  std::string text;
  for (const kit::StepVariant one : kit::step_variants) {
    if (answer.choices[one] > 0)
      text += fmt::format(" {}?{}", kit::operation_of(one), answer.choices[one]);
  }
  for (const DrawnToken& one : answer.tokens) text += fmt::format(" #{}", one.number);
  if (!answer.signals.empty()) text += fmt::format(" {}", answer.signals);
  return text + answer.exit;
}

void add_events(const Answer& answer, json& part) {
  for (const kit::StepVariant one : kit::step_variants) {
    if (answer.choices[one] == 0) continue;
    (one == kit::StepVariant::delay ? part["choices"] : part["faults"][kit::operation_of(one)]) =
        answer.choices[one];
  }
  for (const std::string& input : answer.signals) {
    part["signals"].push_back(input.substr(1, input.size() - 2));
  }
  for (const DrawnToken& one : answer.tokens) {
    part["tokens"].push_back({{"number", one.number}, {"texts", one.texts}});
  }
  if (!answer.exit.empty()) part["exit"] = answer.exit;
  if (answer.takes_clients) part["clients"] = true;
  if (!answer.replies.empty()) part["replies"] = replies_json(answer, true);
}

// A node that has exited has no state or view, and accepts no input.
void drop_after_exit(json& all, const Dialect& dialect) {
  if (!dialect.has_events || !text_in(all, "exit")) return;
  for (const char* name : {"state", "view", "inputs", "due", "signals", "operations", "clients"})
    all.erase(name);
}

void read_members(const json& all, const Dialect& dialect, Answer& answer) {
  if (all.contains("state")) {
    answer.state = dialect.has_hashes ? std::stoull(all["state"].get<std::string>(), nullptr, 16)
                                      : kit::hash_of_text(text_of_json(all["state"]));
  }
  if (const auto text = text_in(all, "unsupported")) {
    answer.is_unsupported = true;
    const bool is_of_search = dialect.has_events && member_of(all, "search_only") == true;
    throw kit::RuleFault(
        obstacles_text(*text).append(is_of_search ? ending_of_search_obstacle : ""));
  }
  answer.bound = printable(beginning_of(text_in(all, "bound").value_or(""), 400));
  answer.choices[kit::StepVariant::delay] = count_in(member_of(all, "choices"), "choices");
  if (dialect.has_events) read_events(all, dialect, answer);
  if (!dialect.coverage.empty()) answer.ran = number_of_json(member_of(all, "ran"));
  read_view(member_of(all, "view"), dialect, answer);
  for (const json& one : list_in(all, "send")) answer.sent.push_back(message_in(one, dialect));
  answer.inputs = names_in(all, "inputs");
  // A program without time or a service may use the name `due` for something else.
  if (dialect.environment != Environment{}) answer.due = names_in(all, "due");
  if (!answer.due.empty() && !dialect.environment.has_time()) {
    reject("due", all["due"], R"(only after "tick": "1s" in the answer to hello)");
  }
  answer.inputs.insert(answer.due.begin(), answer.due.end());
  answer.disk = number_of_json(member_of(all, "disk"));
  for (const json& point : list_in(all, "crash_points")) {
    if (!point.is_object()) reject("a crash point", point, R"({"sent": NUMBER, "disk": ...})");
    const std::uint64_t sent = count_in(member_of(point, "sent"), "sent of a crash point");
    if (sent > answer.sent.size()) {
      reject("sent of a crash point", sent,
             fmt::format("at most the {} that the step sends", answer.sent.size()));
    }
    answer.crash_points.push_back({sent, number_of_json(member_of(point, "disk"))});
  }
  if (dialect.has_clients) read_clients(all, answer);
  if (answer.crash_points.empty()) std::ranges::stable_sort(answer.sent, {}, &Sent::to);
  if (answer.crash_points.size() <= crash_points_max) return;
  reject("the number of crash_points", answer.crash_points.size(),
         fmt::format("at most {}", crash_points_max));
}

}  // namespace

std::uint64_t effect_of(const Answer& answer) {
  std::string text =
      fmt::format("{} {} {} {} {} {}", answer.panic.has_value(), answer.fault,
                  answer.state.value_or(0), answer.disk, answer.inputs, answer.bound);
  for (const auto& [name, value] : answer.view) text += fmt::format(" {}={}", name, value);
  for (const Sent& one : answer.sent) text += fmt::format(" {}<{}{}", one.to, one.body, one.call);
  if (!answer.due.empty()) text += fmt::format(" {}", answer.due);
  text += events_text(answer);
  for (const CrashPoint& one : answer.crash_points) {
    text += fmt::format(" {}!{}", one.sent, one.disk);
    if (one.replied > 0) text += fmt::format("!{}", one.replied);
  }
  if (answer.takes_clients) text += " clients";
  if (!answer.replies.empty()) text += text_of_json(replies_json(answer, false));
  return kit::hash_of_text(text);
}

std::string text_of_json(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::uint64_t number_of_json(const json& value) {
  if (value.is_null()) return 0;
  std::string text = text_of_json(value);
  const std::uint64_t number = kit::hash_of_text(text);
  if (kit::is_kept(number)) return number;
  kit::keep_datum(number,
                  {std::move(text), shortened(plain_text(value), number),
                   value.is_object() ? shortened(members_text(rest_of_body(value)), number) : ""});
  return number;
}

ServerId server_named(std::string_view name, int servers) {
  const bool is_name = name.size() == 2 && name[0] == 'n' && name[1] >= '1';
  return is_name && name[1] - '0' <= servers ? name[1] - '0' : no_server;
}

std::string identifier_of(std::string_view name) {
  std::string text(name.substr(0, 60));
  std::ranges::replace_if(
      text, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; }, '_');
  return text.empty() || std::isdigit(static_cast<unsigned char>(text[0])) != 0 ? "_" + text : text;
}

std::string type_of_body(const json& body) {
  const json& type = member_of(body, "type");
  if (type.is_null()) return "Message";
  return identifier_of(type.is_string() ? type.get<std::string>() : text_of_json(type));
}

json rest_of_body(json body) {
  const Sent sent = sent_of(no_server, body);
  if (sent.term > 0) body.erase("term");
  if (sent.type != "Message" && body["type"] == sent.type) body.erase("type");
  return body;
}

void leave_out(json& value, const std::set<std::string>& names) {
  if (names.empty() || !value.is_structured()) return;
  for (auto name = names.begin(); value.is_object() && name != names.end(); ++name) {
    value.erase(*name);
  }
  for (json& one : value) leave_out(one, names);
}

std::string quoted_line(std::string_view line) {
  return fmt::format("'{}'", printable(beginning_of(line.substr(0, line.find('\n')), 200)));
}

Environment Environment::of(const json& greeting) {
  const auto refuse = [&](const char* name, std::string_view accepted) {
    throw kit::Refusal(
        fmt::format("the node program's answer to hello is wrong: {} is {}; accepted: {}", name,
                    printable(beginning_of(text_of_json(greeting[name]), 80)), accepted));
  };
  Environment all;
  const json& service = member_of(greeting, "service");
  const json& tick = member_of(greeting, "tick");
  const json& ages = member_of(greeting, "ages");
  if (tick.is_string()) all.tick = printable(beginning_of(tick.get<std::string>(), 40));
  if (!service.is_string()) return all;
  all.service = service;
  if (identifier_of(all.service) != all.service || server_named(all.service) != no_server) {
    refuse("service", R"(a name of letters, digits and _ that no node has, such as "store")");
  }
  if (!tick.is_null() && !all.has_time()) refuse("tick", R"(a text such as "1s" or "500ms")");
  if (!ages.is_null() && !ages.is_boolean() && !(ages.is_number_unsigned() && ages <= 255)) {
    refuse("ages", "true, false, or the greatest age that matters, up to 255");
  }
  if (ages == true) all.age_max = exact_ages;
  if (ages.is_number()) all.age_max = ages;
  if (member_of(greeting, "events") != true) return all;
  all.reads = texts_in(greeting, "reads");
  for (const char* name : hosted_stores) {
    if (member_of(greeting, name).is_object()) all.hosted = name;
  }
  all.has_sockets = !all.hosted.empty() && member_of(greeting, "sockets") == true;
  all.has_connections = all.hosted == "postgres";
  if (all.has_connections) all.age_max = exact_ages;
  return all;
}

std::string Environment::name_of(ServerId party) const {
  return party == no_server ? service : fmt::format("n{}", party);
}

std::string Environment::time_text(std::size_t ticks) const {
  const std::size_t digits = tick.find_first_not_of("0123456789.");
  const std::size_t unit = tick.find_first_not_of(' ', digits);
  if (digits == 0 || unit == tick.npos || tick.find_first_of("0123456789", unit) != tick.npos) {
    return fmt::format("{} tick{}", ticks, ticks == 1 ? "" : "s");
  }
  const double amount = std::strtod(tick.c_str(), nullptr) * static_cast<double>(ticks);
  if (tick.substr(unit) == "ms" && (amount == 0 || amount >= 1000))
    return fmt::format("{:.9g} s", amount / 1000);
  return fmt::format("{:.9g} {}", amount, tick.substr(unit));
}

double Environment::tick_seconds() const {
  return std::chrono::duration<double>(parse_time(tick).value_or(std::chrono::seconds(1))).count();
}

const std::vector<LogEntry>& log_of(std::uint64_t datum, bool is_literal) {
  using Entry = std::pair<const std::uint64_t, std::vector<LogEntry>>;
  static tbb::concurrent_unordered_map<std::uint64_t, std::vector<LogEntry>,
                                       std::hash<std::uint64_t>, std::equal_to<>,
                                       std::allocator<Entry>>
      known;
  const std::uint64_t key = 2 * datum + (is_literal ? 1 : 0);
  if (const auto found = known.find(key); found != known.end()) return found->second;
  std::vector<LogEntry> log;
  for (json entry : json::parse(kit::datum_of(datum).json)) {
    const bool has_term = entry.is_object() && member_of(entry, "term").is_number_unsigned();
    // Without `value`, any member may be what tells two entries apart.
    if (has_term && entry.contains("value") && !is_literal) {
      entry = {{"term", entry["term"]}, {"value", entry["value"]}};
    }
    log.push_back({has_term ? entry["term"].get<std::uint64_t>() : 0, number_of_json(entry)});
  }
  return known.emplace(key, std::move(log)).first->second;
}

json object_in(std::string_view line) {
  constexpr int depth_max = 200;  // Deeper JSON could overflow the stack in recursive functions.
  bool is_too_deep = false;
  const auto watch = [&](int depth, json::parse_event_t, json&) {
    return !(is_too_deep |= depth > depth_max);
  };
  const bool may_be_deep =
      std::ranges::count_if(line, [](char c) { return c == '[' || c == '{'; }) > depth_max;
  const std::string quoted = with_wide_numbers_quoted(line);
  const std::string_view exact = quoted.empty() ? line : quoted;
  json value = may_be_deep ? json::parse(exact, watch, false) : json::parse(exact, nullptr, false);
  if (value.is_object() && !is_too_deep) return value;
  throw kit::Refusal(fmt::format(
      "the node program wrote {} to standard output; accepted: one JSON object a line{}, and all "
      "else on standard error",
      quoted_line(line), is_too_deep ? fmt::format(" of at most {} levels", depth_max) : ""));
}

std::uint64_t number_of_text(std::string_view text) {
  const std::string quoted = with_wide_numbers_quoted(text);
  return number_of_json(json::parse(quoted.empty() ? text : quoted));
}

std::vector<std::string> texts_in(const json& greeting, const char* name) {
  const json& all = member_of(greeting, name);
  const auto is_text = [](const json& one) { return one.is_string(); };
  if (!all.is_null() && !(all.is_array() && std::ranges::all_of(all, is_text))) {
    throw kit::Refusal(fmt::format(
        R"(the node program's answer to hello is wrong: {} is {}; accepted: ["TEXT", ...])", name,
        printable(beginning_of(text_of_json(all), 80))));
  }
  return all.is_null() ? std::vector<std::string>() : all.get<std::vector<std::string>>();
}

std::string Answer::line() const {
  return state_text == nullptr ? text : std::string(text).replace(state_place, 1, state_text->text);
}

Answer read_answer(std::string line, const Dialect& dialect, const StateText* known) {
  json all = object_in(line);
  drop_after_exit(all, dialect);
  Answer answer;
  if (all.contains("state") && !dialect.left_out.empty()) {
    answer.whole_state = kit::hash_of_text(text_of_json(all["state"]));
    leave_out(all["state"], dialect.left_out);
  }
  answer.panic = text_in(all, "panic");
  // An empty `panic` usually means none. But if it is the only member, it comes from an assertion
  // without a message.
  if (all == json{{"panic", ""}}) answer.panic = "(no text)";
  if (!answer.panic) {
    if (auto fault = kit::fault_in([&] { read_members(all, dialect, answer); })) {
      answer = {.text = {}, .fault = *std::move(fault), .is_unsupported = answer.is_unsupported};
    }
  }
  if (dialect.has_events) answer.asks = number_of_json(member_of(all, "asks"));
  if (known != nullptr && answer.leaves_it_up()) {
    answer.state = known->state;
    answer.whole_state = known->whole_state;
  }
  answer.text = std::move(line);
  answer.effect = effect_of(answer);
  return answer;
}

json defined_part(const Answer& answer, const Dialect& dialect) {
  if (answer.panic) return {{"panic", *answer.panic}};
  json all = object_in(answer.line());
  if (!answer.exit.empty()) drop_after_exit(all, {.has_events = true});
  json part = json::object();
  for (const char* name : {"state", "view", "view_at_send", "send", "disk", "crash_points"}) {
    if (!member_of(all, name).empty()) part[name] = std::move(all[name]);
  }
  // An empty object is a disk, and so a part of the local state.
  if (answer.disk != 0 && !part.contains("disk")) part["disk"] = std::move(all["disk"]);
  if (part.contains("state")) leave_out(part["state"], dialect.left_out);
  for (std::size_t k = 0; k < answer.crash_points.size(); ++k)
    part["crash_points"][k].erase("note");
  if (part.contains("send") && answer.goes_on() && answer.crash_points.empty()) {
    std::ranges::stable_sort(part["send"].get_ref<json::array_t&>(), {},
                             [](const json& one) { return one["dest"]; });
  }
  if (!answer.bound.empty()) part["bound"] = answer.bound;
  add_events(answer, part);
  part["inputs"] = answer.inputs;
  if (!answer.due.empty()) part["due"] = answer.due;
  return part;
}

std::string note_in(const Answer& answer, const char* name) {
  return note_lines(object_in(answer.line()), name);
}

std::string note_on_crash(const Answer& answer, std::size_t point) {
  if (point == 0 || point > answer.crash_points.size()) return "";
  return note_lines(object_in(answer.line()).at("crash_points").at(point - 1), "note");
}

std::string explaining(std::string hello) {
  return hello.insert(hello.size() - 1, R"(,"explain":true)");
}

std::vector<Sent> Answer::sent_by_receiver() const {
  std::vector<Sent> sorted = sent;
  std::ranges::stable_sort(sorted, {}, &Sent::to);
  return sorted;
}

std::string visible_difference(const Answer& now, const Answer& old, bool only_view) {
  const auto visible = [&](const Answer& one, const Answer& other) {
    json all = defined_part(one, {});
    if (one.panic) return all;
    json part = {{"view", json::object()}, {"send", json::array()}};
    for (const auto& [name, value] : one.view) {
      if (other.view.contains(name)) part["view"][name] = all["view"][name];
    }
    if (only_view) return part;
    part["due"] = one.due;
    part["exit"] = !one.exit.empty();
    part["replies"] = replies_json(one, false);
    for (const Sent& message : one.sent_by_receiver()) {
      part["send"].push_back({{"dest", Environment{"the service"}.name_of(message.to)},
                              {"type", message.type},
                              {"term", message.term}});
    }
    return part;
  };
  return first_difference(visible(now, old), "now", visible(old, now), "in the trace");
}

std::string first_difference(const json& one, std::string_view then, const json& other,
                             std::string_view now) {
  if (one.contains("panic") || other.contains("panic")) {
    if (one.contains("panic") == other.contains("panic")) return "";
    const bool is_first = one.contains("panic");
    return fmt::format("it panics {} ({}), and not {}", is_first ? then : now,
                       quoted_line((is_first ? one : other)["panic"].get<std::string>()),
                       is_first ? now : then);
  }
  const json changes = json::diff(one, other);
  if (changes.empty()) return "";
  // Prefer a difference in the view or the messages, which the user knows from traces.
  const auto is_seen = [](const json& change) {
    const std::string path = change["path"];
    return path.starts_with("/view") || path.starts_with("/send") || path.starts_with("/replies");
  };
  const auto seen = std::ranges::find_if(changes, is_seen);
  json::json_pointer place((seen != changes.end() ? *seen : changes[0])["path"].get<std::string>());
  if (place.back() == "-") place.pop_back();
  const auto shown = [&](const json& all) {
    return all.contains(place) ? printable(beginning_of(text_of_json(all[place]), 160)) : "absent";
  };
  std::string name = place.to_string().substr(1);
  std::ranges::replace(name, '/', '.');
  return fmt::format("{} is {} {}, and {} {}", printable(name), shown(one), then, shown(other),
                     now);
}

}  // namespace scrutineer::node
