#include "programs/simulation/runs/lease_driver.h"

#include <algorithm>

#include "programs/simulation/runs/workload.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;
using Form = Trouble::Form;
using Phase = node::OpenCall::Phase;

namespace {

bool is_held(const Cluster& cluster, const Step& step) {
  return step.kind == Kind::serve &&
         std::ranges::any_of(cluster[step.node].pending.slots, [&](const node::OpenCall& call) {
           return call.is_held && call.body == step.message;
         });
}

}  // namespace

bool LeaseDriver::advance(Time end) {
  if (cluster.is_over()) return false;
  while (delivered_ < cluster.messages.size()) {
    const std::size_t k = delivered_++;
    const ServerId to = cluster.messages[k].to;
    if (to != no_server && take({Kind::deliver, to, k})) return true;
  }
  Steps ready;
  for (ServerId i = 1; i <= setup.servers; ++i) {
    add_call_steps(i, ready);
    add_own_steps(i, ready);
  }
  while (!ready.empty()) {
    const auto chosen = ready.begin() + chance.below(static_cast<int>(ready.size()));
    // Other nodes need several steps to overtake a statement that has stalled.
    if (is_held(cluster, *chosen) && chance.percent(75)) continue;
    if (take(*chosen)) return true;
    ready.erase(chosen);
  }
  if (cluster.now >= end) return false;
  for (Client& one : clients_) one.calls_in_tick = 0;
  return tick();
}

void LeaseDriver::add_call_steps(ServerId i, Steps& ready) const {
  if (!cluster[i].pending.endings.is_empty()) ready.push_back({Kind::close, i});
  const auto& slots = cluster[i].pending.slots;
  for (std::size_t slot = 0; slot < slots.size(); ++slot) {
    if (slots[slot].phase == Phase::none) continue;
    const std::size_t call = slots[slot].body;
    const Fate& fate = fates_[call];
    if (slots[slot].phase == Phase::asked && !fate.is_lost && fate.served <= cluster.now) {
      ready.push_back({Kind::serve, i, call});
    } else if (setup.calls.is_orphan(slot)) {
      if (fate.is_lost) ready.push_back({Kind::drop, i, call});
    } else if (fate.ended <= cluster.now) {
      ready.push_back({fate.fails ? Kind::fail : Kind::deliver, i, call});
    }
  }
}

void LeaseDriver::add_own_steps(ServerId i, Steps& ready) const {
  const Party& party = cluster[i];
  const Client& client = clients_[at(i)];
  if (!party.is_up && client.down_until <= cluster.now) ready.push_back({Kind::start, i});
  if (!party.is_up || cluster.now < client.paused_until) return;
  for (const auto& [cause, thread] : party.preempted)
    ready.push_back({.kind = Kind::resume, .node = i, .cause = cause});
  for (const std::string& name : party.due)
    ready.push_back({.kind = Kind::input, .node = i, .input = name});
  for (const std::string& name : party.inputs) {
    const bool is_fault = name == "fail" || name == "expire";
    if (!is_fault && client.next_input <= cluster.now && std::ranges::count(party.due, name) == 0)
      ready.push_back({.kind = Kind::input, .node = i, .input = name});
  }
}

bool LeaseDriver::take(Step step) {
  Client& client = clients_[at(step.node)];
  const Party& party = cluster[step.node];
  const bool is_optional =
      step.kind == Kind::input && std::ranges::count(party.due, step.input) == 0;
  if (!Driver::take(std::move(step))) return false;
  if (is_optional) client.next_input = cluster.now + tick_time;
  if (!party.is_up) client.down_until = std::max(client.down_until, cluster.now + tick_time);
  while (fates_.size() < cluster.messages.size()) {
    const ServerId i = cluster.messages[fates_.size()].from;
    ++clients_[at(i)].calls_in_tick;
    fates_.push_back(fate_of_call(i));
  }
  return true;
}

bool LeaseDriver::is_spinning(ServerId i) const {
  constexpr int calls_max = 24;
  return clients_[at(i)].calls_in_tick > calls_max;
}

LeaseDriver::Fate LeaseDriver::fate_of_call(ServerId i) {
  const Client& client = clients_[at(i)];
  const Form form = cluster.now < client.troubled_until ? client.trouble.form : Form::none;
  const Time end =
      cluster.now + std::max(client.trouble.delay, is_spinning(i) ? tick_time : Time());
  if (form == Form::slow_request || form == Form::slow_reply)
    return {form == Form::slow_request ? end : cluster.now, end};
  if (form != Form::none && spend(Fault::failed_call))
    return {cluster.now, is_silence(form) ? client.troubled_until : end, true, true};
  const bool is_cut = conditions().cut.contains(i, no_server);
  return {cluster.now, cluster.now + (is_spinning(i) ? tick_time : Time()), is_cut, is_cut};
}

bool LeaseDriver::cause(ServerId i, Trouble trouble) {
  Client& client = clients_[at(i)];
  const Time end = cluster.now + trouble.length;
  if (trouble.form == Form::waits) {
    client.next_input = end;
  } else if (trouble.form == Form::pause || trouble.form == Form::drift) {
    (trouble.form == Form::pause ? client.paused_until : client.late_until) = end;
  } else if (trouble.length > Time()) {
    std::tie(client.trouble, client.troubled_until) = std::pair(trouble, end);
  } else {
    for (const node::OpenCall& call : cluster[i].pending.slots) {
      if (call.phase != Phase::none)
        fates_[call.body].ended = cluster.messages[call.body].sent + trouble.delay;
    }
  }
  return true;
}

bool LeaseDriver::tick() {
  Step step{Kind::tick};
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (cluster.now < clients_[at(i)].late_until) step.late.insert(i);
  }
  return take(step);
}

void LeaseDriver::break_calls(ServerId i) {
  for (const node::OpenCall& call : cluster[i].pending.slots) {
    if (call.phase != Phase::none) fates_[call.body] = {.fails = true, .is_lost = true};
  }
}

// ---- faults

namespace {

class LeaseFaults final : LeaseDriver {
 public:
  LeaseFaults(Cluster& its_cluster, Time its_election, std::uint64_t seed, const Avoided& avoided)
      : LeaseDriver(its_cluster, its_election, seed),
        workload_(its_cluster, seed),
        longest_(avoided.longest) {
    faults_max_ = avoided.faults_max;
    for (const Fault one : {Fault::failed_call, Fault::slow_call, Fault::pause, Fault::slow_clock,
                            Fault::crash, Fault::signal}) {
      if (chance.percent(50)) strikes_.push_back(one);
    }
    if (may(Fault::broken_connection) && chance.percent(50))
      strikes_.push_back(Fault::broken_connection);
  }

  void run() {
    start_all();
    for (Client& one : clients_)
      one.next_input = chance.percent(50) ? Time() : chance.up_to(election);
    const Time end = election * chance.one_of({2, 4, 8, 12});
    while (may_go_on(elections_of_random_run) && advance(end)) {
    }
  }

 private:
  [[nodiscard]] int maybe(std::initializer_list<int> odds) {
    return chance.percent(50) ? chance.one_of(odds) : 0;
  }

  // Most violations need the longest time that the bound allows.
  [[nodiscard]] Time time_within(Time bound) {
    const int most =
        bound == Time::max() ? 2 * election_ticks_ : static_cast<int>(bound / tick_time);
    return tick_time * (bound != Time::max() && chance.percent(50) ? most : chance.below(most + 1));
  }

  [[nodiscard]] bool lasts(Fault fault, ServerId i) { return cluster.now < until_[{fault, i}]; }

  Fate fate_of_call(ServerId i) override {
    Fate fate{cluster.now, cluster.now};
    if (lasts(Fault::slow_call, i) || chance.percent(slow_call_) || is_spinning(i)) {
      const Time delay = time_within(longest_[Fault::slow_call]);
      if (delay > Time() && spend(Fault::slow_call)) fate.ended += delay;
      if (chance.percent(50)) fate.served = fate.ended;
    }
    fate.fails = (lasts(Fault::failed_call, i) || chance.percent(failed_call_)) &&
                 !is_spinning(i) && spend(Fault::failed_call);
    fate.is_lost = fate.fails && chance.percent(lost_call_);
    if (fate.fails && chance.percent(30)) fate.ended = cluster.now;
    // With terms, no bound shortens a call that fails.
    if (fate.fails && setup.terms && chance.percent(hanging_call_))
      fate.ended = cluster.now + time_within(Time::max());
    return fate;
  }

  bool take(Step step) override {
    const ServerId i = step.node;
    const bool runs_code = step.kind == Kind::input || step.kind == Kind::deliver ||
                           step.kind == Kind::fail || step.is_of_client();
    if (runs_code) {
      if (may(Fault::preemption) && chance.percent(preemption_)) step.twist = {chance.seed(), 3};
      add_failure(step, failed_write_, failed_write_);
      step.twist.has_crash_point = may(Fault::crash) && chance.percent(crash_inside_);
    }
    const recovery::NodeStatus before = cluster.statuses[at(i)];
    const bool has_led = before.leads(), is_served = step.kind == Kind::serve;
    step.may_stall = is_served && stall_ > 0 && chance.percent(stall_);
    const std::string store = cluster[no_server].view.text;
    if (!LeaseDriver::take(std::move(step))) return false;
    if (!has_led && cluster.leads(i) && chance.percent(at_leader_)) strike(i);
    // A node that changes the store without leading is half way through taking or freeing a lease.
    const bool is_half_way = is_served && !has_led && store != cluster[no_server].view.text;
    if (is_half_way && chance.percent(at_store_)) strike(i);
    take_operations(workload_.after_step(i, before));
    return true;
  }

  // A client may reach a node just as its pause ends, before any timer has fired.
  void take_operations(const Steps& steps) {
    for (const Step& one : steps) (void)take(one);
  }

  bool tick() override {
    Step step{Kind::tick};
    for (ServerId i = 1; i <= setup.servers; ++i) {
      if (!lasts(Fault::slow_clock, i) ||
          cluster.longest(Fault::slow_clock, i) + tick_time > longest_[Fault::slow_clock])
        continue;
      step.late.insert(i);
      if (!cluster.allows(step) || !spend(Fault::slow_clock)) step.late.erase(i);
    }
    if (!take(step)) return false;
    if (chance.below(election_ticks_ * strike_gap_ / 2) == 0) strike(likely_leader(70));
    if (cluster.now / tick_time % (1 + election_ticks_ / 3) == 0)
      take_operations(workload_.routine());
    return true;
  }

  void break_connection(ServerId i) {
    const std::string prefix = node::name_of_connection(i, "");
    std::vector<std::string> own = cluster[no_server].inputs;
    std::erase_if(own, [&](const std::string& one) { return !one.starts_with(prefix); });
    if (own.empty()) return;
    (void)take({.kind = Kind::cut, .node = i, .input = chance.one_of(own).substr(prefix.size())});
  }

  void strike(ServerId i) {
    if (strikes_.empty()) return;
    const Fault fault = chance.one_of(strikes_);
    Client& client = clients_[at(i)];
    until_[{fault, i}] = cluster.now + chance.between(election / 4, 3 * election);
    if (fault == Fault::signal) send_signal(i);
    if (fault == Fault::broken_connection && may(fault)) break_connection(i);
    if (fault == Fault::crash) {
      crash(i);
      client.down_until = cluster.now + (chance.percent(30) ? Time() : chance.up_to(2 * election));
    }
    if (fault != Fault::pause || client.paused_until >= cluster.now) return;
    if (const Time length = time_within(longest_[Fault::pause]); length > Time() && spend(fault))
      client.paused_until = cluster.now + length;
  }

  Workload workload_;
  const Lengths longest_;
  const int election_ticks_ = static_cast<int>(election / tick_time);
  // These members are the fault profile of this run. All chances are in percent.
  const int slow_call_ = maybe({3, 20}), failed_call_ = maybe({3, 20});
  const int lost_call_ = chance.one_of({0, 50, 100});
  const int preemption_ = maybe({5, 30}), failed_write_ = maybe({0, 5}),
            crash_inside_ = maybe({0, 2});
  const int at_leader_ = maybe({30, 80}), at_store_ = chance.one_of({0, 30, 80});
  const int strike_gap_ = chance.one_of({1, 2, 6});
  const int stall_ = setup.program.environment().has_connections ? chance.one_of({0, 30, 80}) : 0;
  const int hanging_call_ = setup.terms ? maybe({20, 100}) : 0;
  std::vector<Fault> strikes_;
  std::map<std::pair<Fault, ServerId>, Time> until_;
};

class LeaseOutage final : LeaseDriver {
 public:
  LeaseOutage(Cluster& its_cluster, Time its_election, std::uint64_t seed)
      : LeaseDriver(its_cluster, its_election, seed) {}

  ServerId run(Outage outage) {
    start_all();
    run_for(2 * election, [&] { return !cluster.leaders().empty(); });
    run_for(chance.up_to(election / 2), [] { return false; });
    const ServerId leader = likely_leader(100);
    const ServerId i =
        outage.scope == Outage::Scope::follower ? leader % setup.servers + 1 : leader;
    Time length = 2 * election;
    if (outage.fault == Fault::failed_call) {
      for (ServerId j = 1; j <= setup.servers; ++j) {
        if (j == i || outage.scope == Outage::Scope::all) cut_off_.insert(j);
      }
    } else if (spend(Fault::pause)) {
      const int bound = setup.call_bounds.max_pause;
      if (bound != no_bound) length = std::min(length, bound * tick_time);
      clients_[at(i)].paused_until = cluster.now + length;
    }
    // The outage ends early once another node has taken over, and has ended its calls.
    run_for(length, [&] { return cluster.leaders().size() > (cluster.leads(leader) ? 1U : 0U); });
    run_for(Time(), [] { return false; });
    return i;
  }

 private:
  void run_for(Time span, FunctionRef<bool()> is_enough) {
    const Time end = cluster.now + span;
    while (!is_enough() && may_go_on() && advance(end)) {
    }
  }

  Fate fate_of_call(ServerId i) override {
    Fate fate = LeaseDriver::fate_of_call(i);
    fate.fails = fate.is_lost = cut_off_.contains(i) && spend(Fault::failed_call);
    return fate;
  }

  ServerSet cut_off_;
};

}  // namespace

ServerId cause_lease_outage(Cluster& cluster, Time election, std::uint64_t seed, Outage outage) {
  return LeaseOutage(cluster, election, seed).run(outage);
}

void cause_lease_faults(Cluster& cluster, Time election, std::uint64_t seed,
                        const Avoided& avoided) {
  LeaseFaults(cluster, election, seed, avoided).run();
}

}  // namespace scrutineer::simulation
