#include "programs/simulation/runs/call_sites.h"

#include <algorithm>
#include <map>
#include <set>

#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;
using Form = Trouble::Form;

constexpr std::uint64_t seed_of_tour = 1;
constexpr std::size_t sites_max = 64;

// A leader is elected, and takes a write. A lease then passes to a rival, which takes other calls.
// Peers may lack a disk, so none of them crashes.
void take_tour(Driver& driver, FunctionRef<bool()> is_enough) {
  const Cluster& cluster = driver.cluster;
  bool is_over = false;
  const auto run = [&](Time span, FunctionRef<bool()> is_met) {
    (void)driver.run_until(span, [&] { return (is_over = is_over || is_enough()) || is_met(); });
    return !is_over;
  };
  driver.start_all();
  if (!run(4 * driver.election,
           [&] { return !cluster.leaders().empty() && cluster.is_formed(); }) ||
      !run(driver.election / 2, [] { return false; }) || cluster.leaders().empty())
    return;
  const ServerId leader = cluster.leaders()[0];
  (void)driver.write(leader);
  if (!run(driver.election / 2, [] { return false; }) || !driver.setup.is_lease) return;
  driver.crash(leader);
  if (run(2 * driver.election, [&] { return cluster.elections > 1; }))
    (void)run(driver.election / 4, [] { return false; });
}

bool may_write(const Step& step) {
  return step.kind != Kind::start && step.kind != Kind::crash && step.kind != Kind::tick &&
         step.kind != Kind::wait && step.kind != Kind::drop && !step.is_at_store();
}

class SiteLister {
 public:
  explicit SiteLister(Driver& driver) : driver_(driver) {}

  std::vector<SiteFault> run() && {
    // No step has so many writes, so the node only says how many it has.
    driver_.prepare = [&](Step& step) {
      if (!may_write(step)) return;
      step.twist.failure = kit::StepVariant::failed_write;
      step.twist.failure_at = 1'000'000;
    };
    take_tour(driver_, [&] {
      if (std::exchange(steps_, cluster_.steps.size()) < steps_) look();
      return false;
    });
    // Each kind of fault gets its share of a long list.
    std::multimap<std::pair<int, Fault>, SiteFault> in_turns;
    FaultCounts counts;
    for (auto& [kind, one] : all_)
      in_turns.emplace(std::pair(counts[kind]++, kind), std::move(one));
    std::vector<SiteFault> first;
    for (auto& [turn, one] : in_turns) {
      if (first.size() < sites_max) first.push_back(std::move(one));
    }
    return first;
  }

 private:
  void look() {
    const Step& step = cluster_.steps.back();
    const ServerId i = step.node;
    if (i == no_server || !cluster_[i].is_up || step.kind == Kind::start) return;
    const std::uint64_t role = kit::hash_of_text(cluster_[i].view.role);
    const std::uint64_t message = step.has_message() ? cluster_.messages[step.message].kind : 0;
    if (may_write(step)) add_writes(hash_of(step.kind, message, role), i);
    if (cluster_.connections) return look_at_call(step, role);
    if (step.has_message() || cluster_.sent() > sent_)
      add_inputs(hash_of(step.kind, message, role), i);
    sent_ = cluster_.sent();
  }

  // A call is known by its first word, and by how many others have come since the node's timer.
  void look_at_call(const Step& step, std::uint64_t role) {
    const ServerId i = step.node;
    const Connections& connections = cluster_.connections.value();
    if (step.kind == Kind::timer) calls_at_timer_[at(i)] = calls_[at(i)];
    const bool has_sent =
        std::exchange(calls_[at(i)], connections.calls_of(i)) < connections.calls_of(i);
    if (calls_[at(i)] == 0 ||
        !(has_sent || step.kind == Kind::arrive || step.kind == Kind::receive))
      return;
    const std::string label = connections.last_call_of(i);
    const std::uint64_t site =
        hash_of(has_sent ? Kind::timer : step.kind, role,
                kit::hash_of_text(label.substr(0, label.find(' '))),
                std::min<std::uint64_t>(calls_[at(i)] - calls_at_timer_[at(i)], 4));
    add_inputs(site, i);
    const auto add_trouble = [&](Fault fault, Trouble trouble) {
      add(fault, hash_of(site, trouble.form), {steps_, i, trouble});
    };
    if (step.kind == Kind::arrive) add_trouble(Fault::failed_call, {Form::lost_reply});
    if (!has_sent) return;
    add_trouble(Fault::failed_call, {Form::refused});
    add_trouble(Fault::store_error, {Form::rejected});
    add_trouble(Fault::broken_connection, {Form::dead});
  }

  void add_writes(std::uint64_t site, ServerId i) {
    constexpr std::uint64_t writes_max = 4;
    for (std::uint32_t k = 1; k <= std::min(cluster_[i].writes, writes_max); ++k) {
      for (const bool crashes : {true, false})
        add(Fault::failed_write, hash_of(site, k, crashes), {steps_, i, {}, "", k, crashes});
    }
  }

  // The moment of a leader's stop decides the fate of its lease, so those stops get more turns.
  void add_inputs(std::uint64_t site, ServerId i) {
    std::vector<std::string> inputs = cluster_[i].operations;
    std::ranges::copy_if(cluster_[i].signals, std::back_inserter(inputs),
                         [](const std::string& one) { return one == node::stop_signal; });
    for (const std::string& input : inputs) {
      if (node::changes_members(input)) continue;
      const Fault fault = node::fault_of_input(input).value();
      if (driver_.setup.faults_max[fault] > 0 &&
          seen_.insert(hash_of(site, kit::hash_of_text(input))).second)
        all_.emplace_back(cluster_.leads(i) ? Fault::signal : Fault::operation,
                          SiteFault{steps_, i, {}, input});
    }
  }

  void add(Fault fault, std::uint64_t key, SiteFault one) {
    if (driver_.setup.faults_max[fault] > 0 && seen_.insert(key).second)
      all_.emplace_back(fault, std::move(one));
  }

  Driver& driver_;
  const Cluster& cluster_ = driver_.cluster;
  std::size_t steps_ = 0;
  std::uint64_t sent_ = 0;
  std::array<std::uint64_t, servers_max + 1> calls_{}, calls_at_timer_{};
  std::set<std::uint64_t> seen_;
  std::vector<std::pair<Fault, SiteFault>> all_;
};

}  // namespace

std::vector<SiteFault> list_site_faults(Cluster& cluster, Time election) {
  return SiteLister(*fault_free_driver(cluster, election, seed_of_tour)).run();
}

void cause_site_fault(Cluster& cluster, Time election, const SiteFault& fault) {
  const auto driver = fault_free_driver(cluster, election, seed_of_tour);
  driver->prepare = [&](Step& step) {
    if (fault.failing_write == 0 || cluster.steps.size() + 1 != fault.steps) return;
    step.twist.failure = kit::StepVariant::failed_write;
    step.twist.failure_at = fault.failing_write;
  };
  take_tour(*driver, [&] { return cluster.steps.size() >= fault.steps; });
  if (!fault.input.empty()) (void)driver->give(fault.node, fault.input);
  if (fault.trouble != Trouble()) (void)driver->cause(fault.node, fault.trouble);
  if (fault.crashes) {
    driver->run_for(election / 100);
    driver->crash(fault.node);
  }
  driver->run_for(2 * election);
}

}  // namespace scrutineer::simulation
