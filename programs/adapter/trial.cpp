#include "programs/adapter/trial.h"

#include <algorithm>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "programs/properties/view_properties.h"
#include "programs/simulation/runs/driver.h"
#include "programs/stores/first_bytes.h"
#include "programs/wire/plain_text.h"
#include "traces/explain/wording.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

using simulation::Message;
using simulation::Time;
using Stage = AdapterTrial::Stage;

constexpr std::uint64_t requests_max = 6000;
constexpr std::uint64_t requests_after_election = 150;
constexpr std::uint64_t requests_with_logs = 200;
constexpr Time usual_spread = std::chrono::milliseconds(20);

// One run without faults.
class TrialRun {
 public:
  /// The nodes start at different times within `spread`.
  TrialRun(const simulation::Setup& setup, const Deadline& deadline, Time spread,
           std::uint64_t seed)
      : setup_(setup),
        cluster_(setup, deadline),
        driver_(fault_free_driver(cluster_, 2 * spread, seed)) {
    cluster_.leave_bounds();
  }

  AdapterTrial take() try {
    driver_->start_all();
    do {
      note_leaders();
      note_views();
    } while (!is_settled() && cluster_.requests < requests_max && !cluster_.fails_each_start() &&
             driver_->advance(Time::max()));
    note_opening();
    AdapterTrial trial = result();
    trial.store = stores::store_addressed_by(opening_);
    trial.words = words_;
    if (trial.stage != Stage::elected && !cluster_.is_over()) describe_nodes(trial.nodes);
    // A search also asks whether the term has another name, but a trial has no vocabulary.
    if (trial.stage == Stage::elected && !setup_.is_lease && !cluster_[1].view.has_term)
      trial.warning = warning_without_terms;
    return trial;
  } catch (const WorkStopped& stopped) {
    if ((election_ || !rivals_.empty()) && cluster_.sent() > 0) return result();
    return {.summary = "nobody has led yet, but " + stopped.text()};
  }

 private:
  struct Election {
    ServerId leader;
    Time time;
    std::uint64_t requests;
  };

  // A leader of an older term is no rival, since it may merely not have heard of the new one.
  void note_leaders() {
    const std::vector<ServerId> leaders = cluster_.leaders();
    std::set<std::uint64_t> terms;
    for (const ServerId i : leaders)
      terms.insert(setup_.is_lease ? 0 : cluster_.statuses[at(i)].term);
    if (terms.size() < leaders.size()) {
      rivals_ = leaders;
      election_.reset();
    } else if (leaders.size() == 1 && !election_) {
      election_ = {leaders[0], cluster_.now, cluster_.requests};
    }
    note_opening();
  }

  void note_views() {
    for (ServerId i = 1; i <= setup_.servers; ++i) {
      const simulation::View& view = cluster_[i].view;
      if (!cluster_[i].is_up || !views_.insert(view.text).second) continue;
      words_.roles.insert(view.role);
      const nlohmann::json members = object_in(view.text);
      for (const auto& one : members.items()) words_.members.insert(one.key());
    }
  }

  // A service may set up its database before it elects, and a leader's work may call anything. So
  // the last connection before a node leads is the likeliest to be the election's.
  void note_opening() {
    if (cluster_.connections && (opening_.empty() || (!election_ && rivals_.empty())))
      opening_ = cluster_.connections->first_bytes;
  }

  // With a wrong list of peers, each node leads alone. That shows only after its own timeout.
  [[nodiscard]] bool is_settled() const {
    return election_ && cluster_.sent() > 0 && cluster_.now >= 3 * election_->time &&
           (!cluster_.connections || cluster_.now >= election_->time + std::chrono::seconds(1)) &&
           cluster_.requests >= election_->requests + requests_after_election;
  }

  [[nodiscard]] AdapterTrial result() const {
    const std::string_view link = setup_.is_lease ? "store" : "network";
    const bool is_silent = cluster_.sent() == 0 && setup_.parties() > 1;
    if (cluster_.is_refused)
      return {is_silent ? Stage::refused : Stage::refused_late, cluster_.void_reason};
    if (!cluster_.void_reason.empty())
      return {Stage::unheard, cluster_.void_reason, {}, {link, "peers", "start"}};
    if (election_ && cluster_.now < 10 * setup_.tick() && !cluster_.crash_loop().empty())
      return {Stage::panicked, cluster_.crash_loop(), {}, {"start", link}};
    for (ServerId i = 1; i <= setup_.servers; ++i) {
      if (cluster_[i].panic.empty()) continue;
      return {is_silent ? Stage::silent : Stage::panicked,
              fmt::format("n{} fails {}: {}", i,
                          is_silent ? "before any node has sent anything" : "after " + now_text(),
                          cluster_[i].panic),
              {},
              {"start", "peers", link, "disk", "time"}};
    }
    if (is_silent) {
      return {Stage::silent,
              fmt::format("no node {}{}", setup_.is_lease ? "calls the store" : "sends anything",
                          span_text()),
              {},
              {"start", link, "peers", "time"}};
    }
    if (election_) {
      return {Stage::elected,
              fmt::format("n{} leads {}", election_->leader,
                          election_->time == Time() ? "at once"
                                                    : "after " + setup_.text_of(election_->time))};
    }
    if (rivals_.empty())
      return {Stage::no_leader,
              "nobody leads" + span_text(),
              {},
              {"view", link, "peers", "start", "time"}};
    std::vector<std::string> names;
    for (const ServerId i : rivals_) names.push_back(fmt::format("n{}", i));
    return {Stage::several_leaders,
            listed(names) + " lead at the same time",
            {},
            {"view", "peers", link, "start"}};
  }

  [[nodiscard]] std::string now_text() const { return setup_.text_of(cluster_.now); }
  [[nodiscard]] std::string span_text() const {
    if (cluster_.fails_each_start()) return ", since each node keeps exiting";
    return cluster_.requests < requests_max ? ", and no timer is left" : " within " + now_text();
  }

  [[nodiscard]] std::string traffic_of(ServerId i) const {
    if (cluster_.connections && cluster_.connections->calls_of(i) > 0) {
      return fmt::format("has made {}; its last one is {}",
                         count_text(cluster_.connections->calls_of(i), "call", "calls"),
                         beginning_of(cluster_.connections->last_call_of(i), 100));
    }
    std::uint64_t sent = 0, got = 0;
    const Message* last = nullptr;
    for (const Message& one : cluster_.messages) {
      sent += one.from == i ? 1 : 0;
      got += one.to == i && one.deliveries > 0 ? 1 : 0;
      if (one.from == i) last = &one;
    }
    if (last == nullptr)
      return fmt::format("has sent nothing{}", got > 0 ? ", but has got messages" : "");
    const auto text_of = [](const std::string& body) {
      return beginning_of(members_text(object_in(body)), 100);
    };
    if (last->store_reply.empty()) {
      return fmt::format("has sent {} and got {}; its last one is {}",
                         count_text(sent, "message", "messages"), count_text(got),
                         text_of(last->body));
    }
    return fmt::format("has made {}; its last one is {}, with the reply {}",
                       count_text(sent, "call", "calls"), text_of(last->body),
                       text_of(last->store_reply));
  }

  void describe_nodes(std::vector<std::string>& lines) {
    std::vector<std::string> known;
    for (ServerId i = 1; i <= setup_.servers; ++i) {
      lines.push_back(
          fmt::format("n{} shows {}, and {}", i, cluster_[i].view.summary(), traffic_of(i)));
      std::vector<std::string> details = cluster_.waits(i);
      if (!cluster_[i].last_exit.empty())
        details.push_back("it has ended: " + cluster_[i].last_exit);
      if (details.empty()) details = {"none of its threads is left"};
      if (std::exchange(known, details) == details)
        details = {fmt::format("the same as n{}", i - 1)};
      for (const std::string& one : details) lines.push_back("  " + one);
    }
  }

  const simulation::Setup& setup_;
  simulation::Cluster cluster_;
  const std::unique_ptr<simulation::Driver> driver_;
  std::optional<Election> election_;
  std::vector<ServerId> rivals_;
  std::string opening_;
  std::set<std::string> views_;
  Vocabulary words_;
};

// Code often catches the error that an adapter causes, and only logs it. Logs slow a run down, so
// this repeats just its beginning.
std::vector<std::string> last_log_lines(const simulation::Setup& setup,
                                        const Deadline& deadline) try {
  constexpr std::size_t lines_max = 3, size_max = 200;
  simulation::Cluster cluster(setup, deadline, simulation::Use::explanation);
  cluster.leave_bounds();
  const auto driver = fault_free_driver(cluster, 2 * usual_spread, 1);
  driver->start_all();
  // A restart would push the cause of an exit out of these lines.
  while (cluster.requests < requests_with_logs && cluster[1].last_exit.empty() &&
         driver->advance(Time::max())) {
  }
  const bool has_ended = (cluster.has_panic || cluster.is_refused) && !cluster.events.empty();
  const ServerId i = has_ended ? cluster.events.back().party : 1;
  std::vector<std::string> lines;
  for (const simulation::Event& event : cluster.events) {
    std::istringstream log(event.party == i ? event.log : "");
    for (std::string line; std::getline(log, line);) {
      if (line.empty() || line[0] == ' ' || line[0] == '\t')
        continue;  // Stack traces are indented.
      line = fmt::format("n{} logs: {}", i, beginning_of(line, size_max));
      std::erase(lines, line);
      lines.push_back(line);
      if (lines.size() > lines_max) lines.erase(lines.begin());
    }
  }
  return lines;
} catch (const WorkStopped&) {
  return {};
}

}  // namespace

// Nodes with equal timeouts may split the vote for ever if they start together.
AdapterTrial try_election(CheckedProgram& program, const Settings& values,
                          const Deadline& deadline) {
  SCRUTINEER_REQUIRES(program.has_simulation());
  const simulation::Setup setup(program, values, {});
  AdapterTrial trial = TrialRun(setup, deadline, usual_spread, 1).take();
  if (trial.stage == Stage::no_leader && !setup.is_lease) {
    AdapterTrial second = TrialRun(setup, deadline, 16 * usual_spread, 2).take();
    if (second.stage > trial.stage) trial = std::move(second);
  }
  if (trial.stage != Stage::not_started && trial.stage <= Stage::no_leader)
    trial.log = last_log_lines(setup, deadline);
  return trial;
}

void require_working_draft(CheckedProgram& program, const Settings& values) {
  const Guesses guesses =
      guesses_about(guesses_of(program.command()), {"start", "network", "store", "peers"});
  if (guesses.empty() || !program.has_simulation()) return;
  const AdapterTrial trial = try_election(program, values, program.pool().deadline);
  if (trial.stage != Stage::silent) return;
  std::vector<std::string> places;
  for (const Guess& one : guesses) places.push_back(one.line());
  throw kit::Refusal(
      fmt::format("the adapter does not work yet: without any fault, {}. Change each of these "
                  "guesses, or delete "
                  "its comment if it is right: {}",
                  trial.summary, fmt::join(places, next_obstacle)));
}

}  // namespace scrutineer::node
