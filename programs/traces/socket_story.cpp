// Follows the packets of a simulated run with sockets, and gives its steps their times.
//
// Most of such a run is polls. The short list of steps leaves out each greeting that succeeds, and
// each call that only repeats the one before it and the one after it.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "model/user_text.h"
#include "programs/traces/lease_story.h"

namespace scrutineer::node {
namespace {

class SocketStory {
 public:
  explicit SocketStory(LeaseRun& lease) : lease_(lease) {}

  void describe(const SimulatedRun& simulated) {
    lease_.has_ticks = false;
    lease_.times.resize(lease_.last() + 1);
    lease_.passes_time.resize(lease_.last() + 1);
    auto one = run_.begin();
    for (std::size_t k = 0; k <= lease_.last(); ++k) {
      if (k > 0) lease_.times[k] = lease_.times[k - 1];
      for (; one != run_.end() && one->step == k; ++one) follow(k, *one);
      for (const auto& [number, packet] : in_flight_) {
        story_.moments[k].in_flight.push_back(packet.transit);
        story_.transits[packet.transit].is_in_flight_at_end = k == lease_.last();
      }
    }
    fold();
    explain_lease(lease_, [&](Citations&) {
      const std::string faults = simulated.needs.empty() ? "no fault" : listed(simulated.needs);
      return Sentence{printable(fmt::format("A simulation has found this run. It has {}.", faults)),
                      {}};
    });
  }

 private:
  struct Packet {
    std::size_t transit;
    std::optional<std::size_t> call;  // It is this call's request or reply.
  };

  void follow(std::size_t k, const Exchange& one) {
    const Traffic& traffic = one.traffic;
    Moment& moment = story_.moments[k];
    lease_.times[k] =
        std::max(lease_.times[k], static_cast<std::size_t>(traffic.microseconds / 1000));
    for (const Traffic::Packet& packet : traffic.sent) send(k, packet);
    for (const int number : traffic.arrived) end(k, number, true);
    for (const int number : traffic.lost) end(k, number, false);
    if (k == 0 || one.is_preview) return;
    if (one.server != no_server) {
      lease_.passes_time[k] = one.request.what == number_of_text(R"("look")");
      if (!moment.event.empty()) moment.action = moment.event;
      if (!moment.delivered.empty())
        moment.action = "getting " + story_.transits[moment.delivered[0]].label;
      return;
    }
    moment.actor = lease_.store_lane();
    moment.is_fault = !traffic.event.empty();
    lease_.passes_time[k] = !moment.is_fault && moment.delivered.empty() && moment.lost.empty();
    moment.event = moment.is_fault        ? printable(traffic.event)
                   : !moment.lost.empty() ? "never gets " + story_.transits[moment.lost[0]].label
                                          : "time passes";
    if (moment.is_fault) lease_.faults.emplace(k, moment.event);
    moment.action = moment.delivered.empty() ? moment.event : "serves";
    lease_.show_lines(k, one.note);
  }

  void send(std::size_t k, const Traffic::Packet& packet) {
    const std::size_t own = at(packet.node) - 1, store = lease_.store_lane();
    const bool is_request = packet.request == 0;
    const std::size_t transit =
        lease_.send(k, is_request ? own : store, is_request ? store : own, printable(packet.label));
    if (is_request) {
      calls_[packet.number] = lease_.calls.size();
      lease_.calls.push_back({packet.node, 0, 0, transit, transit});
      is_greeting_.push_back(packet.is_greeting);
      for (StoryCall& one : lease_.calls) {
        if (packet.label == end_of_connection && one.node == packet.node) one.slot.reset();
      }
    }
    const auto call = calls_.find(is_request ? packet.number : packet.request);
    in_flight_[packet.number] = {transit,
                                 call == calls_.end() ? std::nullopt : std::optional(call->second)};
  }

  void end(std::size_t k, int number, bool arrives) {
    const auto found = in_flight_.extract(number);
    if (found.empty()) return;
    const auto [transit, index] = found.mapped();
    if (arrives) {
      lease_.deliver(k, transit);
    } else {
      story_.transits[transit].lost = k;
      story_.moments[k].lost.push_back(transit);
    }
    if (!index || lease_.calls[*index].ended) return;
    StoryCall& call = lease_.calls[*index];
    if (transit == call.request && arrives) {
      call.served = k;
      return;
    }
    std::tie(call.transit, call.ended) = std::pair(transit, k);
    call.is_answered = arrives && call.served > 0;
  }

  [[nodiscard]] bool is_prompt(const StoryCall& call) const {
    constexpr std::size_t milliseconds_max = 2;
    return call.is_answered && lease_.times[call.ended.value_or(0)] -
                                       lease_.times[story_.transits[call.request].sent] <=
                                   milliseconds_max;
  }

  // A poll may have several calls, so this looks a few calls back and ahead.
  [[nodiscard]] bool is_repeated(std::size_t index, std::ptrdiff_t direction) const {
    constexpr int calls_of_poll_max = 6;
    const auto head = [&](std::size_t transit) {
      const std::string& label = story_.transits[transit].label;
      return label.substr(0, label.find(' '));
    };
    const StoryCall& call = lease_.calls[index];
    for (int seen = 0; (index += static_cast<std::size_t>(direction)) < lease_.calls.size();) {
      const StoryCall& other = lease_.calls[index];
      if (other.node != call.node) continue;
      if (!is_prompt(other) || ++seen > calls_of_poll_max) break;
      if (head(other.request) == head(call.request) && head(other.transit) == head(call.transit))
        return true;
    }
    return false;
  }

  void fold() {
    std::vector<bool> is_routine(story_.transits.size());
    for (std::size_t index = 0; index < lease_.calls.size(); ++index) {
      const StoryCall& call = lease_.calls[index];
      is_routine[call.request] = is_routine[call.transit] =
          is_prompt(call) &&
          (is_greeting_[index] || (is_repeated(index, -1) && is_repeated(index, 1)));
    }
    const auto are_routine = [&](const std::vector<std::size_t>& transits) {
      return std::ranges::all_of(transits, [&](std::size_t one) { return is_routine[one]; });
    };
    std::size_t shown_time = 0;
    for (std::size_t k = 1; k <= lease_.last(); ++k) {
      Moment& moment = story_.moments[k];
      const bool has_packets = !moment.sent.empty() || !moment.delivered.empty();
      moment.is_folded =
          k < lease_.last() && !moment.is_fault && moment.twists.empty() && moment.lost.empty() &&
          (has_packets || lease_.passes_time[k]) && are_routine(moment.delivered) &&
          (!moment.delivered.empty() || are_routine(moment.sent)) && lease_.only_counts_down(k);
      if (moment.is_folded) moment.shown.clear();
      if (!moment.is_folded && lease_.times[k] > std::exchange(shown_time, lease_.times[k]) + 2)
        moment.twists.insert(moment.twists.begin(), "at " + lease_.time_at(k));
    }
  }

  LeaseRun& lease_;
  const Run& run_ = lease_.exchanges;
  Story& story_ = lease_.story;
  std::map<int, std::size_t>
      calls_;                      // The number of a request maps to its index in the run's calls.
  std::vector<bool> is_greeting_;  // Each call has one.
  std::map<int, Packet> in_flight_;
};

}  // namespace

void add_socket_story(LeaseRun& run) { SocketStory(run).describe(run.simulated.value()); }

}  // namespace scrutineer::node
