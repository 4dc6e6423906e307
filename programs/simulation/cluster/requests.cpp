// Which steps a cluster allows, and the request of each (`reply.h`).

#include <algorithm>
#include <iterator>

#include <fmt/compile.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "programs/simulation/cluster/cluster.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;
using Phase = node::OpenCall::Phase;

std::optional<std::size_t> Cluster::slot_of(std::size_t message) const {
  const auto& slots = (*this)[messages[message].from].pending.slots;
  for (std::size_t k = 0; k < slots.size(); ++k) {
    if (slots[k].phase != Phase::none && slots[k].body == message) return k;
  }
  return std::nullopt;
}

bool Cluster::allows(const Step& step) const {
  const Party& party = (*this)[step.node];
  if (is_over()) return false;
  if (step.has_message() && messages[step.message].to == no_server) return allows_store_step(step);
  const auto offers = [&](const auto& names) { return std::ranges::count(names, step.input) > 0; };
  switch (step.kind) {
    case Kind::start: return !party.is_up;
    case Kind::crash:
    case Kind::timer: return party.is_up;
    case Kind::input:
      return party.is_up && (offers(party.inputs) || offers(party.due) || offers(party.signals) ||
                             offers(party.operations));
    case Kind::resume: return party.is_up && party.preempted.contains(step.cause);
    case Kind::deliver: return party.is_up && allows_delivery(step.message);
    case Kind::fail: return party.is_up && messages[step.message].is_open;
    case Kind::serve:
    case Kind::drop: return false;
    case Kind::lose: return true;
    case Kind::wait: return party.is_up;
    case Kind::receive:
    case Kind::arrive:
    case Kind::expire: return step.is_automatic;
    case Kind::trouble: return allows_trouble(step);
    case Kind::close: return !party.pending.endings.is_empty();
    case Kind::cut:
      return party.pending.endings.is_empty() &&
             std::ranges::count((*this)[no_server].inputs,
                                node::name_of_connection(step.node, step.input)) > 0;
    case Kind::put:
      return party.is_up && party.takes_clients && clients.history.puts() < setup.puts_max;
    case Kind::get:
    case Kind::last_get:
      return party.is_up && party.takes_clients && clients.history.gets() < setup.gets_max;
    case Kind::tick: break;
  }
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (node::Pending pending = (*this)[i].pending; !tick_calls(i, step, pending)) return false;
  }
  return setup.has_ticks() && (*this)[no_server].due.empty();
}

bool Cluster::allows_delivery(std::size_t message) const {
  const auto is_wanted = [&](const Message& one) {
    return !one.is_lost && (!one.reply_to || messages[*one.reply_to].is_open);
  };
  const Message& own = messages[message];
  if (!is_wanted(own) || (own.deliveries > 0 && setup.faults_max[Fault::duplicate] == 0))
    return false;
  // A queue delivers only its first message.
  for (std::size_t k = message; k-- > 0 && setup.bounds.has_queues();) {
    const Message& earlier = messages[k];
    if (earlier.from != own.from || earlier.to != own.to) continue;
    if (earlier.deliveries > 0 || is_wanted(earlier)) return earlier.deliveries > 0;
  }
  return true;
}

bool Cluster::allows_store_step(const Step& step) const {
  const std::optional<std::size_t> slot = slot_of(step.message);
  if (!slot) return false;
  const node::Pending& pending = (*this)[step.node].pending;
  const node::OpenCall& call = pending.slots[*slot];
  if (step.kind == Kind::serve) {
    return call.phase == Phase::asked && pending.endings.is_empty() &&
           (!call.is_held ||
            std::ranges::count((*this)[no_server].due,
                               node::name_of_connection(step.node, call_names_[*slot])) > 0);
  }
  if (step.kind == Kind::deliver) return call.phase == Phase::answered;
  return calls().is_orphan(*slot) == (step.kind == Kind::drop);
}

// Returns whether the bounds on time allow the tick.
bool Cluster::tick_calls(ServerId i, const Step& tick, node::Pending& pending) const {
  const Party& party = (*this)[i];
  return (party.is_up || !tick.late.contains(i)) &&
         calls().tick(pending, party.has_due(), tick.late.contains(i)).empty();
}

std::string Cluster::head_of_request(const Step& step) {
  const node::Environment& environment = setup.program.environment();
  const auto input = [](const std::string& name) {
    return R"({"type":"input","name":)" + node::text_of_json(name);
  };
  const Party& party = (*this)[step.node];
  if (step.kind == Kind::start) {
    return fmt::format(R"({{"type":"start","node":"{}","disk":{})", environment.name_of(step.node),
                       party.disk);
  }
  if (step.kind == Kind::timer)
    return fmt::format(FMT_COMPILE(R"({{"type":"timer","timer":{})"), step.key);
  if (step.kind == Kind::input) return input(step.input);
  if (step.kind == Kind::receive) return connections->receive(static_cast<int>(step.key));
  if (step.is_of_client()) {
    std::string line = party.waiting.request_for(step.call(), clients.history).line();
    line.pop_back();
    return line;
  }
  if (step.kind == Kind::resume)
    return fmt::format(R"({{"type":"resume","thread":{})", party.preempted.at(step.cause));
  if (step.kind == Kind::close || step.kind == Kind::cut) {
    const nlohmann::json body = step.kind == Kind::cut
                                    ? calls().body_of_break(step.input)
                                    : calls().body_for(party.pending.endings, call_names_);
    return fmt::format(R"({{"type":"deliver","src":"n{}","body":{})", step.node,
                       node::text_of_json(body));
  }
  if (!step.has_message())
    return step.kind == Kind::tick ? R"({"type":"tick")" : R"({"type":"wait")";

  const Message& message = messages[step.message];
  const auto deliver = [&](ServerId from, std::string_view body, std::string_view name,
                           auto number) {
    std::string text = fmt::format(FMT_COMPILE(R"({{"type":"deliver","src":"{}","body":{})"),
                                   environment.name_of(from), body);
    if (number != 0)
      fmt::format_to(std::back_inserter(text), FMT_COMPILE(R"(,"{}":{})"), name, number);
    return text;
  };
  if (message.to == no_server) {
    const std::size_t slot = slot_of(step.message).value();
    const int age = party.pending.slots[slot].age;
    if (step.kind == Kind::serve) {
      std::string line = calls()
                             .request_for(message.from, party.pending, slot, step.may_stall)
                             .line(false, message.body);
      line.pop_back();
      return line;
    }
    const bool fails = step.kind == Kind::fail;
    return deliver(no_server, fails ? "null" : message.store_reply, "age", fails ? 0 : age) +
           R"(,"call":)" + message.call_name;
  }
  if (step.kind == Kind::fail) return deliver(message.to, "null", "reply_to", message.call_id);
  if (message.reply_to)
    return deliver(message.from, message.body, "reply_to", messages[*message.reply_to].call_id);
  return deliver(message.from, message.body, "id", message.call_id == 0 ? 0 : step.message + 1);
}

std::string Cluster::request_of(const Step& step) {
  std::string text = head_of_request(step);
  const auto out = std::back_inserter(text);
  const Twist& twist = step.twist;
  fmt::format_to(out, FMT_COMPILE(R"(,"seed":{})"), step.seed);
  if (!setup.has_ticks())
    fmt::format_to(out, FMT_COMPILE(R"(,"now":{})"), (step.time + step.skew).count());
  if (setup.has_ticks() && (step.kind == Kind::start || step.kind == Kind::input))
    fmt::format_to(out, FMT_COMPILE(R"(,"ticks":{})"), step.time / tick_time);
  if (twist.preempt != 0)
    fmt::format_to(out, R"(,"preempt":{},"one_in":{})", twist.preempt, twist.one_in);
  if (twist.lets_others_first) text += R"(,"others_first":true)";
  if (twist.failure != kit::StepVariant::none)
    fmt::format_to(out, R"(,"fail":"{}","at":{})", kit::operation_of(twist.failure),
                   twist.failure_at);
  if (twist.has_crash_point || step.kind == Kind::crash) text += R"(,"may_crash":true)";
  text += "}\n";
  return text;
}

}  // namespace scrutineer::simulation
