#include "programs/simulation/runs/worst_case.h"

#include "programs/simulation/runs/driver.h"
#include "programs/simulation/runs/rare_events.h"
#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

using Form = Trouble::Form;

class WorstCase {
 public:
  WorstCase(Driver& driver, const Lengths& lengths) : driver_(driver), lengths_(lengths) {}

  void run() {
    driver_.start_all();
    for (ServerId i = 2; i <= setup_.servers; ++i) (void)driver_.cause(i, {Form::waits, for_good});
    // Code may count a lease from the reply to the call that takes it, or only to a renewal.
    const bool is_first_write = chance_.percent(25);
    if (!is_first_write) {
      run_for(2 * election_, [&] { return cluster_.leads(leader); });
      run_for(chance_.up_to(election_), [] { return false; });
    }
    if (delay_ > Time() && cluster_.connections && cluster_.connections->has_seen_work &&
        chance_.percent(30))
      return delay_work();
    if (delay_ > Time() && chance_.percent(30)) {
      const Form form = chance_.percent(50) ? Form::slow_request : Form::slow_reply;
      (void)driver_.cause(leader, {form, for_good, delay_});
      run_for(chance_.up_to(election_), [] { return false; });
    }
    await_write();
    if (cluster_[leader].worked_at != Time::min() && !cluster_[leader].works && chance_.percent(40))
      await_job();
    strike();
  }

 private:
  static constexpr ServerId leader = 1;
  static constexpr Time for_good = Trouble::for_good;

  void await_write() {
    const std::size_t known = cluster_.steps.size();
    run_for(election_ + delay_,
            [&] { return cluster_.steps.size() > known && cluster_.has_written(); });
  }

  // A job that takes milliseconds outlasts the lease if a fault begins inside it.
  void await_job() {
    run_for(election_, [&] { return cluster_[leader].works; });
    if (cluster_[leader].works && lengths_[Fault::pause] > Time())
      (void)driver_.cause(leader, {Form::pause, lengths_[Fault::pause]});
  }

  // Only one write is slow, and its leader then stops.
  void delay_work() {
    const std::string name = cluster_.connections->grant().name;
    await_call(driver_, leader, [&](std::string_view call) {
      return call.starts_with('P') && call.find(name) == call.npos;  // It is a PUT, POST or PATCH.
    });
    (void)driver_.cause(leader, {Form::slow_request, {}, delay_});
    if (!driver_.give(leader, std::string(node::stop_signal))) driver_.crash(leader);
    for (ServerId i = 2; i <= setup_.servers; ++i) (void)driver_.cause(i, {Form::waits});
    run_for(delay_ + setup_.tick(), [] { return false; });
  }

  // Some rivals must see a lease stand still for its whole length, so they begin at once.
  void strike() {
    const Time written = cluster_.now, drift = lengths_[Fault::slow_clock];
    const ServerId last = setup_.servers;
    for (ServerId i = 2; i <= last; ++i) {
      if (i < last || chance_.percent(40)) (void)driver_.cause(i, {Form::waits});
    }
    if (delay_ > Time()) (void)driver_.cause(leader, {Form::slow_reply, {}, delay_});
    run_for(setup_.has_sockets ? usual_latency : Time(), [] { return false; });
    if (drift > Time()) (void)driver_.cause(leader, {Form::drift, drift});
    // A lost session would excuse the overlap.
    const bool has_session = setup_.terms && setup_.terms->goes_with_session;
    if (setup_.faults_max[Fault::failed_call] > 0 && chance_.percent(has_session ? 0 : 90))
      (void)driver_.cause(leader, {chance_.percent(60) ? Form::silent : Form::refused, for_good});

    is_pausing_ = lengths_[Fault::pause] > Time();
    const Time lease = setup_.terms ? std::min(setup_.terms->length, 2 * election_) : election_;
    run_for(written + lease - cluster_.now,
            [&] { return cluster_.overlaps && cluster_.overlaps->is_free(); });
    if (last > leader) (void)driver_.cause(last, {Form::waits});
    run_for(election_ + delay_,
            [&] { return cluster_.leader_changes > 0 && !cluster_.leads(leader); });
  }

  // A pause does the most harm if it begins just as a timer is due.
  void run_for(Time span, FunctionRef<bool()> is_enough) {
    const Time end = cluster_.now + std::max(span, Time());
    while (cluster_.violations.empty() && !is_enough() && driver_.may_go_on()) {
      if (is_pausing_ && driver_.comes_to_timer(leader, end))
        (void)driver_.cause(leader, {Form::pause, lengths_[Fault::pause]});
      if (!driver_.advance(end)) return;
    }
  }

  Driver& driver_;
  const Lengths& lengths_;
  Cluster& cluster_ = driver_.cluster;
  const Setup& setup_ = cluster_.setup;
  Chance& chance_ = driver_.chance;
  const Time election_ = driver_.election, delay_ = lengths_[Fault::slow_call];
  bool is_pausing_ = false;
};

}  // namespace

bool cause_worst_case(Cluster& cluster, Time election, std::uint64_t seed, const Lengths& lengths) {
  const auto driver = fault_free_driver(cluster, election, seed);
  WorstCase(*driver, lengths).run();
  return driver->may_go_on() || !cluster.is_within_bounds();
}

}  // namespace scrutineer::simulation
