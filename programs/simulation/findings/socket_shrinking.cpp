// Shrinks a run with sockets. Its script has only faults, so this drops some of them, and lets the
// others come sooner. The polls between them cannot go, since that would be a pause.
#include <algorithm>

#include "explorer/paths/shrinker.h"
#include "programs/simulation/findings/shrinking.h"
#include "programs/simulation/runs/socket_driver.h"

namespace scrutineer::simulation {
namespace {

class FaultShrinker final : Shrinker {
 public:
  FaultShrinker(const Setup& setup, Steps steps, std::uint64_t budget,
                FunctionRef<Trial(const Steps&)> try_steps)
      : setup_(setup), whole_(std::move(steps)), budget_(budget), try_steps_(try_steps) {}

  Steps run(bool has_idle_tail) && try {
    for (int round = 0; round < 2; ++round) {
      drop_chunks();
      for (std::size_t k = 0; k < size(); ++k) simplify(starts_ + k);
      for (std::size_t k = 0; k < size() + (has_idle_tail ? 1 : 0); ++k) bring_forward(starts_ + k);
    }
    return std::move(whole_);
  } catch (const WorkStopped&) {
    return std::move(whole_);
  }

 private:
  // The script's last step only marks its end.
  [[nodiscard]] std::size_t size() const override {
    return script_.size() - std::min(starts_ + 1, script_.size());
  }
  [[nodiscard]] bool is_over() const override { return cost_ >= budget_; }

  bool adopt(const Steps& script) {
    if (is_over()) return false;
    Trial trial = try_steps_(script);
    cost_ += trial.cost;
    if (!trial.taken) return false;
    whole_ = *std::move(trial.taken);
    script_ = scripted_steps(whole_);
    return true;
  }

  bool drop(std::size_t begin, std::size_t end, std::size_t /*also*/) override {
    Steps fewer = script_;
    const auto first = fewer.begin() + static_cast<std::ptrdiff_t>(starts_ + begin);
    const auto last = first + static_cast<std::ptrdiff_t>(end - begin);
    // The time of a jump goes with it. Otherwise the run would have to poll through all of it.
    Time skipped{};
    for (const Step& one : std::span(first, last))
      skipped += one.trouble.form == Trouble::Form::jump ? one.trouble.length : Time();
    for (Step& one : std::span(last, fewer.end()))
      one.time = std::max(one.time - skipped, first->time);
    fewer.erase(first, last);
    return adopt(fewer);
  }

  // A call that fails need not be slow too.
  void simplify(std::size_t k) {
    const Trouble::Form form = script_[k].trouble.form;
    if (form != Trouble::Form::refused && form != Trouble::Form::lost_reply) return;
    Steps prompt = script_;
    if (std::exchange(prompt[k].trouble.delay, {}) > Time()) (void)adopt(prompt);
  }

  // Moves step `k` and all later ones. Whole ticks keep their place between the polls.
  void bring_forward(std::size_t k) {
    for (auto ticks = (script_[k].time - script_[k - 1].time) / setup_.tick(); ticks > 0;) {
      Steps sooner = script_;
      for (Step& one : std::span(sooner).subspan(k)) one.time -= ticks * setup_.tick();
      const bool is_adopted = adopt(sooner);
      if (k >= script_.size()) return;
      ticks = std::min(is_adopted ? ticks : ticks / 2,
                       (script_[k].time - script_[k - 1].time) / setup_.tick());
    }
  }

  const Setup& setup_;
  const std::size_t starts_ = setup_.parties();
  Steps whole_;
  Steps script_ = scripted_steps(whole_);
  const std::uint64_t budget_;
  FunctionRef<Trial(const Steps&)> try_steps_;
  std::uint64_t cost_ = 0;
};

}  // namespace

Steps shrunk_faults(const Setup& setup, Steps steps, bool has_idle_tail, std::uint64_t budget,
                    FunctionRef<Trial(const Steps&)> try_steps) {
  return FaultShrinker(setup, std::move(steps), budget, try_steps).run(has_idle_tail);
}

}  // namespace scrutineer::simulation
