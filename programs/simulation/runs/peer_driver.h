// Drives peers without faults: timers fire on time, and messages arrive in order within half a
// millisecond. `peer_faults.h` adds the faults.
#pragma once

#include <array>
#include <functional>
#include <map>

#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

class PeerDriver : public Driver {
 public:
  PeerDriver(Cluster& its_cluster, Time its_election, std::uint64_t seed);

  void impose(const Conditions& conditions) override;
  bool advance(Time end) override;

 protected:
  /// A node's clock. It shows `reading` until the time `since`, and then runs.
  struct Clock {
    Time since{}, reading{};
    int slowdown = 100;   // See Conditions.
    Time paused_until{};  // The clock runs on in a pause, but no timer fires.

    [[nodiscard]] Time at_time(Time now) const {
      return reading + std::max(now - since, Time()) * 100 / slowdown;
    }
    [[nodiscard]] Time time_of(Time later) const {
      return std::max(since + ((later - reading) * slowdown + Time(99)) / 100,
                      std::max(since, paused_until));
    }
  };

  bool take(Step step) override;
  void break_calls(ServerId i) override;
  /// Plans the arrival of a new message.
  virtual void carry(std::size_t message);
  /// Returns how long a lost call waits until it fails. A retry without a pause must not stop time.
  [[nodiscard]] virtual Time time_to_fail() { return election / 16; }
  [[nodiscard]] virtual Time downtime() { return election / 4; }

  void after(Time delay, std::function<void()> action);
  /// Lengthens the delay so that the message overtakes no other on its link.
  [[nodiscard]] Time in_order(const Message& message, Time delay);
  void arrive(std::size_t message);
  /// If the message is a call or a reply, its call fails after a while.
  void lose(std::size_t message);
  bool fire_timer(ServerId i);
  void set_clock(ServerId i, Time reading, int slowdown);

  std::array<Clock, servers_max + 1> clocks_;

 private:
  void lose_calls(FunctionRef<bool(const Message&)> is_meant);
  void carry_new_messages();

  std::multimap<Time, std::function<void()>> agenda_;  // Equal times keep their order.
  std::array<std::array<Time, servers_max + 1>, servers_max + 1> last_arrival_{};
  std::size_t carried_ = cluster.messages.size();
};

}  // namespace scrutineer::simulation
