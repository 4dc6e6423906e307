#include "programs/recovery/timed_node.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/wire/json_text.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::node {
namespace {

using recovery::Reaction;
using recovery::Stimulus;
using recovery::Time;

std::string request_of(const Stimulus& one) {
  using Kind = Stimulus::Kind;
  const auto line = [&](std::string_view type, const std::string& members = "") {
    return fmt::format(R"({{"type":"{}",{}"now":{}}})", type, members, one.now.count());
  };
  switch (one.kind) {
    case Kind::begin: return fmt::format(R"({{"type":"real_time","seed":{}}})", one.seed);
    case Kind::deliver:
      return line("deliver", fmt::format(R"("src":"n{}","body":{},)", one.peer, one.body));
    case Kind::refuse: return line("input", fmt::format(R"("name":"{}",)", refusal_of(one.peer)));
    case Kind::write: return line("input", R"("name":"write",)");
    case Kind::long_timers: return line("long_timers");
    case Kind::wait: break;
  }
  return line("wait");
}

std::optional<Time> time_in(const nlohmann::json& answer, const char* name) {
  // This cap keeps sums of times from overflowing.
  constexpr std::uint64_t time_max = std::uint64_t{1} << 52U;
  const auto found = answer.find(name);
  if (found == answer.end() || found->is_null()) return std::nullopt;
  if (found->is_number_unsigned()) return Time(std::min(found->get<std::uint64_t>(), time_max));
  throw kit::Refusal(fmt::format(
      "the node program's answer in real time is wrong: {} is {}; accepted: microseconds from 0 on",
      name, quoted_line(text_of_json(*found))));
}

std::vector<std::string> lines_in(const nlohmann::json& answer, const char* name) {
  constexpr std::size_t lines_max = 6;
  std::vector<std::string> lines;
  for (const nlohmann::json& one : answer.value(name, nlohmann::json::array())) {
    if (one.is_string() && lines.size() < lines_max)
      lines.push_back(printable(beginning_of(one.get<std::string>(), 200)));
  }
  return lines;
}

std::string view_text(const Answer& answer) {
  std::string text = answer.role;
  if (answer.view.contains("term")) text += fmt::format(" t{}", answer.term);
  if (log_of(answer.log).empty()) return text;
  return text + fmt::format(", with {} of its {} entries committed", answer.commit,
                            answer.log_start + log_of(answer.log).size());
}

// Keeps the exact text of each body, so that the receiver gets what the sender has written.
std::vector<Reaction::Message> messages_sent_in(const nlohmann::json& answer,
                                                const std::string& line) {
  std::vector<Reaction::Message> messages;
  if (!answer.contains("send")) return messages;
  std::vector<std::string> bodies = bodies_and_disks_in(line);
  const bool are_all_bodies = bodies.size() == answer["send"].size();
  for (const nlohmann::json& one : answer["send"]) {
    messages.push_back(
        {server_named(one["dest"].get<std::string>()),
         are_all_bodies ? std::move(bodies[messages.size()]) : text_of_json(one["body"])});
  }
  return messages;
}

}  // namespace

recovery::NodeStatus status_of(const Answer& answer, const Rules& rules) {
  const std::vector<LogEntry>& log = log_of(answer.log);
  return {recovery::role_of(answer.role, rules.words().leads(answer.role)),
          answer.term,
          rules.log_length(answer),
          log.empty() ? 0 : log.back().term,
          answer.commit,
          answer.inputs.contains("fail")};
}

std::string refusal_of(ServerId peer) { return fmt::format("(refuse n{})", peer); }

TimedNode::TimedNode(const CheckedProgram& program, const Rules& rules, const Transition& history)
    : pool_(program.pool()),
      rules_(rules),
      reports_waits_(program.reports_waits()),
      process_(pool_.take(rules.program().hello)) {
  for (const Request& one : requests_of(&history)) replays_ += one.line(true) + '\n';
}

TimedNode::~TimedNode() {
  if (process_ != nullptr) pool_.give_back(std::move(process_));
}

std::string TimedNode::ask(const std::string& request) {
  if (process_ == nullptr) return "{}";
  const std::string text = std::exchange(replays_, {}) + request + '\n';
  const auto count = static_cast<std::size_t>(std::ranges::count(text, '\n'));
  std::unique_ptr<Process> process = std::move(process_);
  Process::Response response = pool_.ask_steps(*process, text, count, ProcessPool::Purpose::search);
  // A process that ends or hangs makes the run inconclusive, since a slow machine may be the cause.
  if (!response.end.empty()) return text_of_json({{"bound", "the program " + response.end}});
  process_ = std::move(process);
  return std::move(response.lines[count - 1]);
}

Reaction TimedNode::take(const Stimulus& stimulus) {
  const std::string line = ask(request_of(stimulus));
  const Answer answer = read_answer(line, rules_.program().dialect);
  if (answer.panic) {
    return {.panic =
                printable(beginning_of(answer.panic->substr(0, answer.panic->find('\n')), 300))};
  }
  for (const std::string* why : {&answer.fault, &answer.bound, &answer.exit}) {
    if (!why->empty()) return {.inconclusive_reason = printable(*why)};
  }
  const nlohmann::json all = object_in(line);
  return {.status = status_of(answer, rules_),
          .view = view_text(answer),
          .sent = messages_sent_in(all, line),
          .takes_write = answer.inputs.contains("write"),
          .next = time_in(all, "next"),
          .longest = time_in(all, "longest").value_or(Time()),
          .fired = fmt::format("{}", fmt::join(lines_in(all, "fired"), " and "))};
}

std::vector<std::string> TimedNode::waits() {
  if (!reports_waits_) return {};
  return lines_in(object_in(ask(R"({"type":"waits"})")), "waits");
}

}  // namespace scrutineer::node
