#include "checks/recovery/fault_free_cluster.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer::recovery {
namespace {

// These limits end a round even if the code answers every message with another one, or retries a
// call without a pause.
constexpr int deliveries_max = 200;
constexpr int urgent_steps_max = 32;
constexpr std::size_t deferred_max = 32;

}  // namespace

World after_faults(const Nodes& nodes, const World& state_with_faults, ServerSet down) {
  const kit::Machine& machine = nodes.fault_free.machine;
  World world = state_with_faults;
  world.messages.clear();
  world = nodes.to_fault_free(world);
  world.cut = {};
  world.spent = {};
  for (ServerId i = 1; i <= nodes.fault_free.servers(); ++i) {
    if (machine.protocol().is_up(world.node[at(i)]) != down.contains(i)) continue;
    world.crashes = 0;
    const unsigned kind = down.contains(i) ? machine.kinds().crash : machine.kinds().restart;
    world = machine.after(world, {kind, i}).value_or(world);
    world.messages.clear();
  }
  return world;
}

FaultFreeCluster::FaultFreeCluster(const Nodes& its_nodes, const World& begin,
                                   const Scenario& its_scenario,
                                   std::optional<RandomSource> its_rng, bool explains)
    : nodes(its_nodes),
      scenario(its_scenario),
      rng(its_rng),
      machine_(its_nodes.fault_free.machine),
      explains_(explains) {
  for (ServerId i = 1; i <= nodes.fault_free.servers(); ++i) {
    if (!scenario.down.contains(i)) live.push_back(i);
  }
  adopt(begin);
}

Goal FaultFreeCluster::goal(bool has_commits) const {
  NodeStatuses all;
  for (const ServerId i : live) all[at(i)] = status(i);
  return goal_met(all, nodes.fault_free.servers(), scenario.down, has_commits);
}

// ---- single steps

std::vector<Action> FaultFreeCluster::inputs(ServerId i, Purpose purpose) const {
  const kit::Value node = world_.node[at(i)];
  std::vector<Action> all;
  for (const Action& input : nodes.fault_free.inputs[at(i)]) {
    const bool fits = !machine_.kinds().is_fault(input.kind) && nodes.offers(node, input) &&
                      nodes.purpose(node, input) == purpose;
    if (fits) all.push_back(input);
  }
  return all;
}

std::optional<World> FaultFreeCluster::peek(const Action& step) const {
  return machine_.after(world_, step);
}

void FaultFreeCluster::adopt(World next) {
  for (const kit::Value message : next.messages) {
    if (!scenario.down.contains(machine_.envelope_of(message).to)) in_flight_.push_back(message);
  }
  world_ = std::move(next);
  world_.messages.clear();
  world_.crashes = 0;
}

bool FaultFreeCluster::take(const Action& step) {
  std::optional<World> next = peek(step);
  if (!next) return false;
  if (explains_ && outcome.inconclusive_reason.empty()) {
    const std::string cut = nodes.cut_in(world_, step);
    if (!cut.empty()) outcome.inconclusive_reason = fmt::format("the run meets {}", cut);
  }
  if (explains_) outcome.last_round.push_back(step);
  adopt(*std::move(next));
  return true;
}

void FaultFreeCluster::note_bound(const Action& step) {
  if (bound.empty()) bound = nodes.bound_against(world_, step);
}

// ---- messages

// Removes and returns the oldest message of some link. The code may rely on the order within a
// connection, so a random run only chooses the link.
kit::Value FaultFreeCluster::next_message() {
  auto chosen = in_flight_.begin();
  if (rng) {
    const kit::Envelope link = machine_.envelope_of(in_flight_[rng->below(in_flight_.size())]);
    chosen = std::ranges::find_if(in_flight_, [&](kit::Value one) {
      const kit::Envelope other = machine_.envelope_of(one);
      return other.from == link.from && other.to == link.to;
    });
  }
  const kit::Value message = *chosen;
  in_flight_.erase(chosen);
  return message;
}

void FaultFreeCluster::deliver(kit::Value message) {
  const kit::Envelope envelope = machine_.envelope_of(message);
  const Action delivery{machine_.kinds().delivery_of(envelope.type), no_server, message};
  world_.messages = {message};
  if (take(delivery)) {
    if (status(envelope.to).follows(status(envelope.from))) heard.insert(envelope.to);
    return;
  }
  note_bound(delivery);
  world_.messages.clear();
  if (deferred_.size() < deferred_max) deferred_.push_back(message);
}

void FaultFreeCluster::drain() {
  in_flight_.insert(in_flight_.begin(), deferred_.begin(), deferred_.end());
  deferred_.clear();
  for (int k = 0; k < deliveries_max && !in_flight_.empty(); ++k) deliver(next_message());
}

// ---- urgent steps and open calls

void FaultFreeCluster::take_urgent_steps(ServerId i) {
  const kit::ActionKinds& kinds = machine_.kinds();
  if (status(i).role == Role::exited) (void)take({kinds.crash, i});
  if (!machine_.protocol().is_up(world_.node[at(i)])) (void)take({kinds.restart, i});
  for (int k = 0; k < urgent_steps_max; ++k) {
    drain();
    const auto takes_one = [&](Purpose purpose) {
      std::vector<Action> all = inputs(i, purpose);
      if (rng && all.size() > 1) std::swap(all[0], all[rng->below(all.size())]);
      return std::ranges::any_of(all, [&](const Action& input) { return take(input); });
    };
    if (!takes_one(Purpose::reply) && !takes_one(Purpose::resume) && !takes_one(Purpose::due))
      return;
  }
}

void FaultFreeCluster::fail_calls(ServerId i) {
  for (const Action& input : inputs(i, Purpose::failure)) (void)take(input);
}

void FaultFreeCluster::break_calls() {
  for (const ServerId i : live) fail_calls(i);
  // A down node may have left a call to a store open, and that call would block the next tick.
  for (ServerId i = 1; i <= nodes.fault_free.servers() && nodes.goes_by_ticks(); ++i) {
    if (scenario.down.contains(i)) fail_calls(i);
  }
}

void FaultFreeCluster::end_calls() {
  for (const ServerId i : live) {
    if (!scenario.down.is_empty()) fail_calls(i);
    for (const Action& input : inputs(i, Purpose::expiry)) {
      if (!one_in(2)) (void)take(input);
    }
  }
  drain();
}

RunOutcome FaultFreeCluster::end(std::string span) && {
  if (!explains_) return std::move(outcome);
  outcome.span = std::move(span);
  NodeEnds ends;
  for (const ServerId i : live) {
    const std::string view =
        kit::describe("", machine_.protocol().node_fields(), world_.node[at(i)]);
    ends.add(i, view.substr(view.starts_with(' ') ? 1 : 0), nodes.waits(world_, i));
  }
  ends.append_to(outcome.sentences);
  return std::move(outcome);
}

}  // namespace scrutineer::recovery
