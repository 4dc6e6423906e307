#include "checks/recovery/walks.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <tuple>
#include <utility>

#include "explorer/paths/shortening.h"
#include "explorer/walks/random_walk.h"
#include "traces/story/sendings.h"

namespace scrutineer::recovery {
namespace {

// Skips a step in which a rule fails. The other searches report that failure, within smaller
// bounds.
std::optional<World> state_after(const Nodes& nodes, const World& before, const Action& step) try {
  return nodes.with_faults.machine.after(before, step);
} catch (const kit::RuleFault&) {
  if (nodes.are_stale()) throw;
  return std::nullopt;
}

std::tuple<unsigned, ServerId, ServerId> type_and_link_of(const kit::Machine& machine,
                                                          kit::Value message) {
  const kit::Envelope envelope = machine.envelope_of(message);
  return {envelope.type, envelope.from, envelope.to};
}

// All chances are in percent. Changing any number below changes which walks a seed gives.

// Each walk draws its own profile.
struct FaultProfile {
  std::uint64_t loss;              // A message is lost with this chance.
  std::uint64_t crash;             // With this chance, a node crashes instead of taking an input.
  std::uint64_t delivery;          // With this chance, a pending message goes before any input.
  std::uint64_t reordering;        // With this chance, a random message goes before the oldest one.
  std::uint64_t preemption;        // A step preempts a thread with this chance.
  std::uint64_t leader_isolation;  // With this chance, a new leader is isolated at once.
  std::uint64_t length;            // The length counts steps.
  std::uint64_t terms;             // The highest term may rise by this much.

  // Applies to each of a crash inside the step, a failed write and a failed dial.
  [[nodiscard]] std::uint64_t failure_inside_step() const { return crash / 4; }
  // The successor of an isolated leader usually stays connected, so that its log can diverge.
  [[nodiscard]] std::uint64_t successor_isolation() const { return leader_isolation / 3; }
};

FaultProfile random_profile(RandomSource& rng) {
  const auto one_of = [&](std::initializer_list<std::uint64_t> all) {
    return all.begin()[rng.below(all.size())];
  };
  return {.loss = one_of({0, 10, 30}),
          .crash = one_of({0, 0, 10, 30}),
          .delivery = one_of({60, 90, 97}),
          .reordering = one_of({0, 30, 100}),
          .preemption = one_of({0, 0, 5, 20}),
          .leader_isolation = one_of({0, 0, 50, 90}),
          .length = one_of({8, 16, 32, 64, 128}),
          .terms = one_of({1, 2, 3, 4, 5})};
}

// These chances are the same in all walks.
namespace chance {
constexpr std::uint64_t isolation_changes = 8;  // Before a step, the isolated node is drawn again.
// An isolation lasts longer if a lease has to expire, or a leader has to be replaced.
constexpr std::uint64_t long_isolation_changes = 3;
constexpr std::uint64_t duplicate = 3;  // A message stays in flight, if the network duplicates.
constexpr std::uint64_t restart = 60;   // A down node restarts when it is drawn.
constexpr std::uint64_t crash_not_cut = 50;   // If links may fail, a fault still is a crash.
constexpr std::uint64_t thread_is_held = 75;  // A preempted thread waits for a new role or term.
// The thread compares the role and term with their values before the preempted step.
constexpr std::uint64_t held_from_before = 50;
}  // namespace chance

// A node draws its next input with these relative weights.
namespace input_weight {
constexpr std::size_t urgent = 12;  // Due timers, replies and preempted threads are urgent.
constexpr std::size_t tick = 6;     // This weight applies to a tick in which no clock is late.
constexpr std::size_t isolated_failure = 6;  // The calls of the isolated node fail.
constexpr std::size_t ordinary = 3;
constexpr std::size_t fault = 1;
constexpr std::size_t loss_per_failure = 10;  // Each 10 % of loss adds 1 to a failed call's weight.
}  // namespace input_weight

constexpr std::uint64_t tries_per_step = 3;  // Many drawn steps turn out to be impossible.
constexpr int redraws_for_leader = 2;
constexpr std::uint64_t inputs_after_isolation_max = 3;

class Walker {
 public:
  Walker(const Nodes& nodes, const World& begin, RandomSource rng,
         const std::vector<Property<World>>& watched)
      : nodes_(nodes),
        machine_(nodes.with_faults.machine),
        watched_(watched),
        rng_(rng),
        walk_{.end = begin},
        pending_(begin.messages),
        last_term_(top_term(begin) + profile_.terms) {}

  Walk run(const Deadline& deadline) && {
    const std::uint64_t length = nodes_.goes_by_ticks() ? 2 * profile_.length : profile_.length;
    for (std::uint64_t k = 0;
         k < tries_per_step * length && walk_.steps.size() < length && !walk_.violated; ++k) {
      WorkClock::charge(WorkClock::step);
      deadline.heed();
      const bool is_long = nodes_.goes_by_ticks() || is_leader_isolated_;
      if (has_chance(is_long ? chance::long_isolation_changes : chance::isolation_changes)) {
        isolated_ = any_node(2);
        is_leader_isolated_ = false;
      }
      if (machine_.bounds().has_queues()) pending_ = machine_.next_messages(walk_.end);
      if (inputs_after_isolation_ > 0) {
        --inputs_after_isolation_;
        take_own_input(isolated_);
      } else if (!pending_.empty() && has_chance(profile_.delivery)) {
        deliver();
      } else {
        act();
      }
    }
    std::ranges::reverse(walk_.waypoints);
    return std::move(walk_);
  }

 private:
  [[nodiscard]] bool has_chance(std::uint64_t percent) { return rng_.below(100) < percent; }
  // Returns a random node. With a `spread` of 2, half of the results are beyond the last node.
  [[nodiscard]] ServerId any_node(int spread = 1) {
    return 1 + static_cast<ServerId>(rng_.below(at(spread * nodes_.with_faults.servers())));
  }
  [[nodiscard]] NodeStatus status(const World& world, ServerId i) const {
    return nodes_.status(nodes_.with_faults, world.node[at(i)]);
  }
  [[nodiscard]] std::uint64_t top_term(const World& world) const {
    std::uint64_t top = 0;
    for (ServerId i = 1; i <= nodes_.with_faults.servers(); ++i)
      top = std::max(top, status(world, i).term);
    return top;
  }

  // ---- choices

  // Delivers or loses one pending message. A queue cannot skip a message, so there a "lost" message
  // is only delayed.
  void deliver() {
    const std::size_t k = has_chance(profile_.reordering) ? rng_.below(pending_.size()) : 0;
    const kit::Value message = pending_[k];
    const kit::Envelope envelope = machine_.envelope_of(message);
    const bool is_copied =
        machine_.bounds().network == kit::Network::duplicating && has_chance(chance::duplicate);
    if (!is_copied) pending_.erase(pending_.begin() + static_cast<std::ptrdiff_t>(k));
    if (envelope.from == isolated_ || envelope.to == isolated_ || has_chance(profile_.loss)) return;
    take_some_variant({machine_.kinds().delivery_of(envelope.type), no_server, message});
  }

  void act() {
    const kit::ActionKinds& kinds = machine_.kinds();
    ServerId i = any_node();
    for (int k = 0; k < redraws_for_leader && !nodes_.goes_by_ticks() && has_leader() &&
                    !status(walk_.end, i).leads();
         ++k) {
      i = any_node();  // Favour the leader, which needs many steps to replicate its log.
    }
    if (!machine_.protocol().is_up(walk_.end.node[at(i)]) && has_chance(chance::restart)) {
      return take_some_variant({kinds.restart, i});
    }
    if (has_chance(profile_.crash) && (take_link_fault() || take({kinds.crash, i}))) return;
    std::vector<Action> choices;
    for (const ServerId owner : {i, no_server}) {
      for (const Action& input : nodes_.with_faults.inputs[at(owner)]) {
        choices.insert(choices.end(), weight_of(i, input), input);
      }
    }
    if (!choices.empty()) take_some_variant(choices[rng_.below(choices.size())]);
  }

  void take_own_input(ServerId i) {
    if (i > nodes_.with_faults.servers()) return;
    std::vector<Action> choices = nodes_.with_faults.inputs[at(i)];
    const kit::Value node = walk_.end.node[at(i)];
    std::erase_if(choices, [&](const Action& input) {
      return !nodes_.offers(node, input) || nodes_.purpose(node, input) != Purpose::other ||
             nodes_.with_faults.is_timeout(input);
    });
    if (!choices.empty()) take_some_variant(choices[rng_.below(choices.size())]);
  }

  [[nodiscard]] bool has_leader() const {
    ServerId i = nodes_.with_faults.servers();
    while (i != no_server && (i == isolated_ || !status(walk_.end, i).leads())) --i;
    return i != no_server;
  }

  [[nodiscard]] std::size_t weight_of(ServerId i, const Action& input) const {
    const kit::ActionKinds& kinds = machine_.kinds();
    if (input.server == no_server)
      return input.chosen.is_empty() ? input_weight::tick : input_weight::fault;
    const kit::Value node = walk_.end.node[at(i)];
    if (!nodes_.offers(node, input)) return 0;
    switch (nodes_.purpose(node, input)) {
      case Purpose::due: return input_weight::urgent;
      case Purpose::reply: return i == isolated_ ? 0 : input_weight::urgent;
      case Purpose::resume: return is_held(i) ? 0 : input_weight::urgent;
      case Purpose::expiry: return input_weight::fault;
      case Purpose::failure:
        if (i == isolated_) return input_weight::isolated_failure;
        return input_weight::fault + profile_.loss / input_weight::loss_per_failure;
      case Purpose::other: break;
    }
    return kinds.is_fault(input.kind) ? input_weight::fault : input_weight::ordinary;
  }

  // Returns whether the node's preempted thread must keep waiting. Most races do harm only if the
  // role or the term has changed by the time the thread resumes.
  [[nodiscard]] bool is_held(ServerId i) const {
    const std::optional<NodeStatus>& then = preempted_in_[at(i)];
    return then && then->has_role_and_term_of(status(walk_.end, i));
  }

  bool take_link_fault() {
    if (machine_.bounds().max_cuts == 0 || has_chance(chance::crash_not_cut)) return false;
    std::vector<Action> all = machine_.actions_to_try(walk_.end);
    std::erase_if(all, [&](const Action& one) { return !machine_.kinds().is_of_links(one.kind); });
    return !all.empty() && take(all[rng_.below(all.size())]);
  }

  void take_some_variant(const Action& step) {
    const ServerId i = machine_.actor_of(step);
    const NodeStatus before = i == no_server ? NodeStatus() : status(walk_.end, i);
    if (has_chance(profile_.preemption) && take_variant(step, kit::StepVariant::delay)) {
      preempted_in_[at(i)].reset();
      if (has_chance(chance::thread_is_held))
        preempted_in_[at(i)] = has_chance(chance::held_from_before) ? before : status(walk_.end, i);
      return;
    }
    const auto fails = [&](kit::StepVariant variant) {
      return has_chance(profile_.failure_inside_step()) && take_variant(step, variant);
    };
    if (fails(kit::StepVariant::none) || std::ranges::any_of(kit::step_failures, fails)) return;
    (void)take(step);
  }

  // Takes a random variant of this kind, and returns false if none is possible. A step usually
  // supports only the first few variants, so each retry draws a lower index.
  bool take_variant(const Action& step, kit::StepVariant step_variant) {
    constexpr int tries = 32;
    RandomSource own(rng_.bits(), 0);
    const std::vector<Action> variants = nodes_.variants_of(step, step_variant);
    std::uint64_t count = tries;
    while (count > 0) {
      count = own.below(count);
      if (count < variants.size() && take(variants[count])) return true;
    }
    return false;
  }

  // ---- steps

  bool take(const Action& step) {
    std::optional<World> next = state_after(nodes_, walk_.end, step);
    if (!next) return false;
    for (std::size_t p = 0; p < watched_.size() && !walk_.violated; ++p) {
      if (is_decided(watched_[p], &walk_.end, *next)) walk_.violated = p;
    }
    const bool fits = top_term(*next) <= last_term_ && nodes_.is_realistic(walk_.end, step);
    if (!fits && !walk_.violated) return false;
    std::ranges::copy(sent_by(machine_, walk_.end, step), std::back_inserter(pending_));
    const ServerId i = machine_.actor_of(step);
    const bool is_elected =
        i != no_server && status(*next, i).leads() && !status(walk_.end, i).leads();
    walk_.steps.push_back(step);
    walk_.end = *std::move(next);
    note_waypoint();
    if (is_elected && has_chance(is_leader_isolated_ ? profile_.successor_isolation()
                                                     : profile_.leader_isolation)) {
      isolated_ = i;
      is_leader_isolated_ = true;
      inputs_after_isolation_ = rng_.below(inputs_after_isolation_max + 1);
    }
    return true;
  }

  void note_waypoint() {
    NodeStatuses all;
    for (ServerId i = 1; i <= nodes_.with_faults.servers(); ++i) all[at(i)] = status(walk_.end, i);
    std::uint64_t shape = 0;
    for (ServerId i = 1; i <= nodes_.with_faults.servers(); ++i) {
      const NodeStatus& one = all[at(i)];
      std::uint64_t own = 2 * static_cast<std::uint64_t>(one.role) + (one.has_open_calls ? 1 : 0);
      for (const auto member :
           {&NodeStatus::term, &NodeStatus::entries, &NodeStatus::last_term, &NodeStatus::commit}) {
        const auto is_behind = [&](const NodeStatus& other) { return other.*member < one.*member; };
        own = 16 * own + static_cast<std::uint64_t>(std::ranges::count_if(all, is_behind));
      }
      shape += scrambled(own + 1);
    }
    std::erase_if(walk_.waypoints, [&](const Waypoint& one) { return one.shape == shape; });
    walk_.waypoints.push_back({shape, walk_.steps.size(), walk_.end});
  }

  const Nodes& nodes_;
  const kit::Machine& machine_;
  const std::vector<Property<World>>& watched_;
  RandomSource rng_;
  const FaultProfile profile_ = random_profile(rng_);
  Walk walk_;
  // These messages are neither delivered nor lost. The oldest comes first.
  std::vector<kit::Value> pending_;
  const std::uint64_t last_term_;
  ServerId isolated_ = no_server;
  bool is_leader_isolated_ = false;  // The node `isolated_` was cut off right after its election.
  // The isolated leader takes this many more inputs before any other node acts.
  std::uint64_t inputs_after_isolation_ = 0;
  std::array<std::optional<NodeStatus>, servers_max + 1> preempted_in_;
};

}  // namespace

Walk take_walk(const Nodes& nodes, const World& begin, std::uint64_t seed, std::uint64_t number,
               const std::vector<Property<World>>& watched, const Deadline& deadline) {
  if (number > 0) return Walker(nodes, begin, {seed, number}, watched).run(deadline);
  Walk none{.end = begin};
  for (std::size_t p = 0; p < watched.size() && !none.violated; ++p) {
    if (is_decided<World>(watched[p], nullptr, begin)) none.violated = p;
  }
  return none;
}

Walk walk_again(const Nodes& nodes, const World& begin, const Steps& steps) {
  Walk walk{.end = begin};
  const kit::Machine& machine = nodes.with_faults.machine;
  std::vector<kit::Value> sent;
  for (Action step : steps) {
    if (machine.kinds().is_delivery(step.kind) &&
        std::ranges::count(walk.end.messages, step.message) == 0) {
      const auto like = std::find_if(sent.rbegin(), sent.rend(), [&](kit::Value one) {
        return type_and_link_of(machine, one) == type_and_link_of(machine, step.message);
      });
      if (like != sent.rend()) step.message = *like;
    }
    std::optional<World> next = state_after(nodes, walk.end, step);
    if (!next || !nodes.is_realistic(walk.end, step)) continue;
    std::ranges::copy(sent_by(machine, walk.end, step), std::back_inserter(sent));
    walk.steps.push_back(step);
    walk.end = *std::move(next);
  }
  return walk;
}

World situation_after(const Nodes& nodes, const Path<served::Model>& prefix, const Walk& walk) {
  Steps all;
  for (const auto& [step, state] : prefix.steps) all.push_back(step);
  all.insert(all.end(), walk.steps.begin(), walk.steps.end());
  return nodes.without_stopped(walk.end, all);
}

}  // namespace scrutineer::recovery
