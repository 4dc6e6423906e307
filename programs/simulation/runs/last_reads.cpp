#include "programs/simulation/runs/last_reads.h"

#include <algorithm>

#include "programs/simulation/runs/recovery.h"

namespace scrutineer::simulation {
namespace {

class LastReader {
 public:
  LastReader(Driver& driver, Wait wait) : driver_(driver), wait_(wait) {}

  LastReads run() && {
    using Result = LastReads::Result;
    driver_.end_faults({});
    Time end = cluster_.now + Patience().span * driver_.election;
    while (cluster_.now < end && goes_on() && pass(driver_.election)) {
      const std::optional<std::string> value = read_at_steady_leader(false);
      if (!value) continue;
      reads_.value = *value;
      if (!cluster_.clients.history.is_replaced(*value)) return with(Result::kept);
      if (reads_.count++ == 0) since_ = cluster_.now;
      reads_.span = cluster_.now - since_;
      end = std::max(end, since_ + wanted_span() + 2 * driver_.election);
      if (reads_.span >= wanted_span()) break;
    }
    // The requests may run out before the longest timer has.
    if (reads_.count < reads_min || reads_.span < least_span()) return with(Result::undecided);
    (void)read_at_steady_leader(true);
    return with(Result::lost);
  }

 private:
  static constexpr int reads_min = 3;
  static constexpr std::uint64_t requests_of_reads = 30'000;

  [[nodiscard]] LastReads with(LastReads::Result result) {
    reads_.result = result;
    return reads_;
  }
  [[nodiscard]] bool goes_on() const {
    return !cluster_.is_over() && cluster_.requests < last_request_;
  }
  [[nodiscard]] Time least_span() const { return Patience::short_span * driver_.election; }
  [[nodiscard]] Time wanted_span() const {
    return std::max(least_span(), wait_ == Wait::thorough ? 3 * cluster_.longest_timer : Time());
  }

  // Returns false if the driver cannot let this time pass.
  bool pass(Time span, FunctionRef<bool()> is_enough = [] { return false; }) {
    const Time end = cluster_.now + span;
    driver_.restart_exited();
    while (!is_enough() && cluster_.requests < last_request_ + requests_of_reads &&
           driver_.advance(end)) {
    }
    return cluster_.now >= end;
  }

  // Returns nothing unless one node has led alone for a while, and its read succeeds in time.
  std::optional<std::string> read_at_steady_leader(bool is_last) {
    const std::vector<ServerId> leaders = cluster_.leaders();
    if (leaders.size() != 1 || cluster_.now < cluster_.changed_at + driver_.election) {
      reads_.count = 0;
      return std::nullopt;
    }
    reads_.leader = leaders[0];
    const node::WaitingClients& waiting = cluster_[leaders[0]].waiting;
    const std::size_t known = cluster_.results.size(), client = waiting.free_number();
    if (!driver_.read(leaders[0], is_last)) return std::nullopt;
    (void)pass(2 * driver_.election, [&] { return !waiting.has(client); });
    for (const Cluster::Result& one : std::span(cluster_.results).subspan(known)) {
      // An earlier read may end only now.
      if (!one.operation.is_put() && one.node == leaders[0] && one.client == client)
        return one.value;
    }
    return std::nullopt;
  }

  Driver& driver_;
  const Cluster& cluster_ = driver_.cluster;
  const Wait wait_;
  const std::uint64_t last_request_ = cluster_.requests + requests_of_reads;
  LastReads reads_;
  Time since_{};
};

}  // namespace

LastReads take_last_reads(Driver& driver, Wait wait) {
  SCRUTINEER_REQUIRES(driver.is_fault_free);
  return LastReader(driver, wait).run();
}

}  // namespace scrutineer::simulation
