#include "programs/simulation/runs/peer_driver.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;

// Each clock begins with another delay, as in a real cluster. Otherwise nodes with equal timeouts
// would split the vote for ever.
PeerDriver::PeerDriver(Cluster& its_cluster, Time its_election, std::uint64_t seed)
    : Driver(its_cluster, its_election, seed) {
  const Time slot = election / (2 * setup.servers);
  const int first = any_node();
  for (ServerId i = 1; i <= setup.servers; ++i) {
    clocks_[at(i)] = {cluster.now + slot * ((i + first) % setup.servers) + chance.up_to(slot / 2),
                      cluster[i].clock};
  }
}

void PeerDriver::impose(const Conditions& conditions) {
  Driver::impose(conditions);
  if (const ServerId i = conditions.slow_node; i != no_server)
    set_clock(i, clocks_[at(i)].at_time(cluster.now), conditions.slowdown);
  lose_calls([&](const Message& one) { return conditions.down.contains(one.to); });
}

void PeerDriver::set_clock(ServerId i, Time reading, int slowdown) {
  Clock& clock = clocks_[at(i)];
  clock = {std::max(clock.since, cluster.now), reading, slowdown, clock.paused_until};
}

bool PeerDriver::advance(Time end) {
  if (cluster.is_over()) return false;
  carry_new_messages();
  Time next = agenda_.empty() ? Time::max() : agenda_.begin()->first;
  ServerId woken = no_server;
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (!cluster[i].is_up || !cluster[i].next_timer) continue;
    if (const Time due = clocks_[at(i)].time_of(*cluster[i].next_timer); due < next)
      std::tie(next, woken) = std::pair(due, i);
  }
  if (next > end || next == Time::max()) {
    if (end != Time::max()) cluster.now = std::max(cluster.now, end);
    return false;
  }
  cluster.now = std::max(cluster.now, next);
  if (woken != no_server) {
    (void)fire_timer(woken);
  } else {
    agenda_.extract(agenda_.begin()).mapped()();
  }
  return true;
}

bool PeerDriver::fire_timer(ServerId i) {
  return take({.kind = Kind::timer, .node = i, .key = cluster[i].timer_key});
}

bool PeerDriver::take(Step step) {
  const ServerId i = step.node;
  step.skew = clocks_[at(i)].at_time(cluster.now) - cluster.now;
  if (conditions().lets_others_first && step.kind != Kind::start && step.kind != Kind::crash)
    step.twist = {.preempt = 1, .one_in = 1, .lets_others_first = true};
  if (!Driver::take(std::move(step))) return false;
  carry_new_messages();
  if (const Step& last = cluster.steps.back(); last.twist.lets_others_first) {
    constexpr Time switch_time{10};  // No message is as fast.
    after(switch_time, [this, i, cause = last.id] {
      (void)take({.kind = Kind::resume, .node = i, .cause = cause});
    });
  }
  if (cluster[i].is_up) return true;
  lose_calls([&](const Message& one) { return one.to == i && !one.is_answered; });
  after(downtime(), [this, i] { (void)take({Kind::start, i}); });
  return true;
}

void PeerDriver::after(Time delay, std::function<void()> action) {
  agenda_.emplace(cluster.now + delay, std::move(action));
}

// ---- messages

void PeerDriver::carry_new_messages() {
  while (carried_ < cluster.messages.size()) carry(carried_++);
}

void PeerDriver::carry(std::size_t message) {
  constexpr Time latency_min{50}, latency_max{500};
  after(in_order(cluster.messages[message], latency_min + chance.up_to(latency_max - latency_min)),
        [this, message] { arrive(message); });
}

Time PeerDriver::in_order(const Message& message, Time delay) {
  Time& last = last_arrival_[at(message.from)][at(message.to)];
  last = std::max(last, cluster.now + delay);
  return last - cluster.now;
}

void PeerDriver::arrive(std::size_t message) {
  const Message& one = cluster.messages[message];
  if (conditions().cut.contains(one.from, one.to) || !take({Kind::deliver, one.to, message}))
    lose(message);
}

void PeerDriver::lose(std::size_t message) {
  const std::size_t call = cluster.messages[message].reply_to.value_or(message);
  const Message& one = cluster.messages[call];
  if (!one.is_open || (conditions().is_silent && conditions().down.contains(one.to))) return;
  after(time_to_fail(),
        [this, call] { (void)take({Kind::fail, cluster.messages[call].from, call}); });
}

void PeerDriver::lose_calls(FunctionRef<bool(const Message&)> is_meant) {
  for (ServerId i = 1; i <= setup.servers; ++i) {
    for (const std::size_t call : cluster[i].open_calls) {
      if (is_meant(cluster.messages[call])) lose(call);
    }
  }
}

void PeerDriver::break_calls(ServerId i) {
  const auto hangs = [&](ServerId peer) {
    return conditions().is_silent && conditions().down.contains(peer);
  };
  for (const std::size_t call : std::vector(cluster[i].open_calls)) {
    if (!hangs(cluster.messages[call].to)) (void)take({Kind::fail, i, call});
  }
}

}  // namespace scrutineer::simulation
