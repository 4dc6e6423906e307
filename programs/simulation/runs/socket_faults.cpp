#include "programs/simulation/runs/socket_faults.h"

#include "programs/simulation/runs/socket_driver.h"
#include "programs/simulation/runs/workload.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;
using Form = Trouble::Form;

// A fault of the table has these forms of trouble. The first is the one of an outage.
std::vector<Form> forms_of(Fault fault) {
  switch (fault) {
    case Fault::failed_call: return {Form::refused, Form::refused, Form::lost_reply};
    case Fault::slow_call:
      return {Form::silent,       Form::silent,       Form::silent_request,
              Form::silent_reply, Form::slow_request, Form::slow_reply,
              Form::dead};
    case Fault::store_error: return {Form::rejected};
    case Fault::broken_connection: return {Form::reset};
    case Fault::store_restart: return {Form::restart};
    case Fault::pause: return {Form::pause};
    case Fault::slow_clock: return {Form::drift};
    default: return {};
  }
}

class TroubleMaker : public SocketDriver {
 public:
  using SocketDriver::SocketDriver;

 protected:
  // Nodes that begin together poll together, so their calls overlap even if none is slow.
  void start_apart(Time spread) {
    start_all();
    for (ServerId i = 1; i <= setup.servers; ++i) {
      const bool is_late = spread > Time() && chance.percent(50);
      (void)cause(i, {Form::waits, chance.up_to(is_late ? spread : usual_latency)});
    }
  }
};

class SocketFaults final : TroubleMaker {
 public:
  SocketFaults(Cluster& its_cluster, Time its_election, std::uint64_t seed, const Avoided& avoided)
      : TroubleMaker(its_cluster, its_election, seed),
        workload_(its_cluster, seed),
        longest_(avoided.longest) {
    faults_max_ = avoided.faults_max;
    for (const Fault one : {Fault::failed_call, Fault::slow_call, Fault::pause, Fault::slow_clock,
                            Fault::crash, Fault::signal}) {
      if (chance.percent(50)) strikes_.push_back(one);
    }
    for (const Fault one : {Fault::broken_connection, Fault::store_error, Fault::store_restart}) {
      if (chance.percent(25)) strikes_.push_back(one);
    }
  }

  void run() {
    start_apart(chance.percent(70) ? election : Time());
    const Time end = election * chance.one_of({2, 4, 8, 12});
    Time next_strike = chance.up_to(election * strike_gap_), next_routine = election / 3;
    while (may_go_on(elections_of_random_run) && !cluster.is_over() && cluster.now < end) {
      step_before(std::min({end, next_strike, next_routine}));
      if (cluster.now >= next_strike) {
        strike(likely_leader(70));
        next_strike = cluster.now + chance.up_to(election * strike_gap_) + Time(1);
      }
      if (cluster.now < next_routine) continue;
      for (const Step& one : workload_.routine()) (void)take(one);
      next_routine += election / 3;
    }
  }

 private:
  [[nodiscard]] int maybe(std::initializer_list<int> odds) {
    return chance.percent(50) ? chance.one_of(odds) : 0;
  }

  // Most violations need the longest time that the bound allows.
  [[nodiscard]] Time time_within(Fault fault) {
    const Time most = longest_[fault];
    if (most == Time::max()) return chance.up_to(2 * election);
    return chance.percent(50) ? most : chance.up_to(most);
  }
  // With terms, no bound shortens a call that fails.
  [[nodiscard]] Time time_to_fail() {
    return setup.terms ? chance.up_to(2 * election) : time_within(Fault::slow_call);
  }

  void add_twist(Step& step) override {
    step.may_stall = step.kind == Kind::arrive && chance.percent(stall_);
    if (step.kind != Kind::input && step.kind != Kind::timer && step.kind != Kind::receive) return;
    if (may(Fault::preemption) && chance.percent(preemption_)) step.twist = {chance.seed(), 3};
    add_failure(step, failed_write_, 0);
    step.twist.has_crash_point = may(Fault::crash) && chance.percent(crash_inside_);
  }

  void step_before(Time end) {
    const recovery::NodeStatuses before = cluster.statuses;
    std::array<std::uint64_t, servers_max + 1> calls{};
    for (ServerId i = 1; i <= setup.servers; ++i) calls[at(i)] = cluster.connections->calls_of(i);
    if (!advance(end)) return;
    const ServerId i = cluster.steps.back().node;
    if (i == no_server) return;
    const bool is_served = cluster.steps.back().kind == Kind::arrive;
    const bool has_led = before[at(i)].leads();
    if (is_served || cluster.connections->calls_of(i) > calls[at(i)]) disturb_call(i, is_served);
    if (!has_led && cluster.leads(i) && chance.percent(at_leader_)) strike(i);
    // A node that changes the store without leading is half way through taking or freeing a lease.
    if (is_served && !has_led && cluster.connections->has_written && chance.percent(at_store_))
      strike(i);
    for (const Step& one : workload_.after_step(i, before[at(i)])) (void)take(one);
  }

  // Many leases break if their last renewal is slow, and the next ones fail.
  void disturb_call(ServerId i, bool is_reply) {
    const Time delay = time_within(Fault::slow_call);
    if (may(Fault::failed_call) && chance.percent(failed_call_)) {
      const bool is_rejected = may(Fault::store_error) && chance.percent(25);
      const Form form = is_reply ? Form::lost_reply : is_rejected ? Form::rejected : Form::refused;
      const bool is_slow = slow_call_ > 0 && may(Fault::slow_call) && chance.percent(50);
      (void)cause(i, {form, {}, is_slow ? (setup.terms ? time_to_fail() : delay) : Time()});
    } else if (delay > Time() && may(Fault::slow_call) && chance.percent(slow_call_)) {
      (void)cause(i, {is_reply ? Form::slow_reply : Form::slow_request, {}, delay});
      if (cluster.leads(i) && chance.percent(at_leader_ / 2)) strike(i);
    }
  }

  void strike(ServerId i) {
    if (strikes_.empty()) return;
    const Fault fault = chance.one_of(strikes_);
    if (!may(fault)) return;
    if (fault == Fault::signal) return send_signal(i);
    if (fault == Fault::crash) {
      (void)take({.kind = Kind::crash,
                  .node = i,
                  .twist = {.has_crash_point = chance.percent(50)},
                  .trouble = {.length = chance.percent(30) ? Time() : chance.up_to(2 * election)}});
      return;
    }
    Trouble trouble{chance.one_of(forms_of(fault)), chance.between(election / 4, 3 * election)};
    if (fault == Fault::pause) trouble.length = time_within(fault);
    if (fault == Fault::slow_clock && setup.terms)
      trouble.length = std::min(trouble.length, longest_[fault] - cluster[i].lag);
    if (fault == Fault::slow_call || (may(Fault::slow_call) && chance.percent(30)))
      trouble.delay = fault == Fault::failed_call ? time_to_fail() : time_within(Fault::slow_call);
    // A short outage of the store leaves the leases alive.
    if (fault == Fault::store_restart && chance.percent(50)) trouble.length /= 16;
    if (is_silence(trouble.form) && !may(Fault::failed_call) &&
        (setup.terms || setup.call_bounds.max_delay != no_bound))
      trouble.form = Form::slow_request;
    (void)cause(i, trouble);
  }

  Workload workload_;
  const Lengths longest_;
  // These members are the fault profile of this run. All chances are in percent.
  const int slow_call_ = maybe({2, 10}), failed_call_ = maybe({2, 10});
  const int preemption_ = maybe({5, 30}), failed_write_ = maybe({0, 5}),
            crash_inside_ = maybe({0, 2});
  const int at_leader_ = maybe({30, 80}), at_store_ = chance.one_of({0, 30, 80});
  const int strike_gap_ = chance.one_of({1, 2, 6});
  const int stall_ = setup.program.environment().has_connections ? chance.one_of({0, 30, 80}) : 0;
  std::vector<Fault> strikes_;
};

class SocketOutage final : TroubleMaker {
 public:
  using TroubleMaker::TroubleMaker;

  ServerId run(Outage outage) {
    const ServerId leader = await_leader(outage.fault == Fault::pause);
    const ServerId i =
        outage.scope == Outage::Scope::follower ? leader % setup.servers + 1 : leader;
    Time length = outage.fault == Fault::store_restart ? election / 8 : 2 * election;
    // A leader whose session has ended must have the time to show that it does not stop.
    if (setup.terms && setup.terms->goes_with_session && outage.fault != Fault::pause &&
        outage.fault != Fault::store_restart)
      length += (leases_to_stop + 1) * setup.terms->length;
    const auto strike = [&] {
      for (ServerId j = 1; j <= setup.servers; ++j) {
        if (j == i || outage.scope == Outage::Scope::all)
          (void)cause(j, {forms_of(outage.fault)[0], length});
      }
    };
    const auto has_called = [&, before = all_calls()] { return all_calls() > before; };
    strike();
    await_successor(leader);
    // An hourly job makes no call in so short an outage. Its outage lasts until the next call.
    if (outage.fault == Fault::failed_call && !has_called() && cluster.longest_timer > length) {
      length += cluster.longest_timer;
      strike();
      run_for(cluster.longest_timer, has_called);
      run_for(2 * election, [] { return false; });
    }
    return i;
  }

 private:
  [[nodiscard]] std::uint64_t all_calls() const {
    std::uint64_t sum = 0;
    for (ServerId i = 1; i <= setup.servers; ++i) sum += cluster.connections->calls_of(i);
    return sum;
  }

  ServerId await_leader(bool will_pause) {
    start_apart(election);  // Otherwise the first leader would always poll just before its rivals.
    const auto is_led = [&] { return !cluster.leaders().empty(); };
    run_for(2 * election, is_led);
    // A new leader has its first work still to do.
    if (chance.percent(65)) run_for(chance.up_to(election), [] { return false; });
    if (will_pause) {
      run_for(election, is_led);  // Nobody holds the lock of a job between two of its runs.
      run_for(setup.tick() / 50, [] { return false; });  // A node cannot pause as it begins.
    }
    return likely_leader(100);
  }

  // An outage ends early once another node has taken over, and has ended its calls. But a late
  // write of the old leader does harm only after the new one has written.
  void await_successor(ServerId leader) {
    if (setup.reads_store) return run_for(3 * election, [] { return false; });
    run_for(2 * election,
            [&] { return cluster.leaders().size() > (cluster.leads(leader) ? 1U : 0U); });
    run_for(setup.tick() / 10, [] { return false; });
  }

  void run_for(Time span, FunctionRef<bool()> is_enough) {
    const Time end = cluster.now + span;
    while (!is_enough() && may_go_on() && advance(end)) {
    }
  }
};

}  // namespace

void cause_socket_faults(Cluster& cluster, Time election, std::uint64_t seed,
                         const Avoided& avoided) {
  SocketFaults(cluster, election, seed, avoided).run();
}

ServerId cause_socket_outage(Cluster& cluster, Time election, std::uint64_t seed, Outage outage) {
  return SocketOutage(cluster, election, seed).run(outage);
}

}  // namespace scrutineer::simulation
