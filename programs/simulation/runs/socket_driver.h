// Drives whole clients of a store, on real timers. It causes no fault, and only takes the steps
// that follow by themselves. So the same faults at the same times always give the same run.
#pragma once

#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

class SocketDriver : public Driver {
 public:
  using Driver::Driver;

  bool advance(Time end) override;
  void impose(const Conditions& conditions) override;
  bool cause(ServerId i, Trouble trouble) override;
  bool comes_to_timer(ServerId i, Time end) override;

  /// Takes the steps of a script, at their times. It runs on until the time of the last one.
  void replay(const Steps& steps, FunctionRef<bool()> is_enough);

 protected:
  /// May add faults to a step that comes by itself.
  virtual void add_twist(Step& step);
  // The step `lose` has already ended what hangs.
  void break_calls(ServerId /*i*/) override {}

 private:
  void take_automatic(Step step);

  std::size_t delivered_ = cluster.messages.size();  // Earlier messages to peers have arrived.
  std::optional<Step> twisted_;  // The next such step of its node gets the twist of this one.
};

/// Returns the steps that a replay needs: the faults, the clients' operations, and the last step.
[[nodiscard]] Steps scripted_steps(const Steps& steps);

}  // namespace scrutineer::simulation
