#include "programs/simulation/findings/shrinking.h"

#include <algorithm>
#include <set>

#include "explorer/paths/shrinker.h"

namespace scrutineer::simulation {
namespace {

class ScriptShrinker final : Shrinker {
 public:
  ScriptShrinker(Steps steps, std::size_t starts, std::uint64_t budget,
                 FunctionRef<Trial(const Steps&)> try_steps)
      : steps_(std::move(steps)), starts_(starts), budget_(budget), try_steps_(try_steps) {}

  Steps run(bool has_idle_tail) && try {
    if (has_idle_tail && !drop(0, size(), size())) drop_tail();
    for (std::size_t before = SIZE_MAX; !is_over() && std::exchange(before, size()) > size();) {
      drop_heads();
      drop_classes();
      drop_twists();
      drop_chunks();
      drop_twists();
      if (size() == before && !drop_a_stretch()) (void)drop_a_pair();
    }
    return std::move(steps_);
  } catch (const WorkStopped&) {
    return std::move(steps_);
  }

 private:
  [[nodiscard]] std::size_t size() const override {
    return steps_.size() - std::min(starts_, steps_.size());
  }
  [[nodiscard]] bool is_over() const override { return cost_ >= budget_; }

  bool adopt(const Steps& other) {
    std::uint64_t hash = 0;
    for (const Step& one : other) hash = hash_of(hash, one.id, one.cause, one.twist == Twist());
    if (is_over() || !tried_.insert(hash).second) return false;
    Trial trial = try_steps_(other);
    cost_ += trial.cost;
    if (trial.taken) steps_ = *std::move(trial.taken);
    return trial.taken.has_value();
  }

  bool drop_if(FunctionRef<bool(std::size_t, const Step&)> is_meant) {
    if (is_over()) return false;  // Even the copies take minutes if a run is long.
    Steps fewer;
    for (std::size_t k = 0; k < steps_.size(); ++k) {
      if (k < starts_ || !is_meant(k - starts_, steps_[k])) fewer.push_back(steps_[k]);
    }
    return fewer.size() < steps_.size() && adopt(fewer);
  }

  bool drop(std::size_t begin, std::size_t end, std::size_t also) override {
    return drop_if(
        [&](std::size_t k, const Step&) { return (k >= begin && k < end) || k == also; });
  }

  // Most bugs need only the last few elections, and a short rest is quick to replay.
  void drop_heads() {
    for (std::size_t rest = 8; rest < size() && !drop(0, size() - rest, size());) rest += rest / 4;
  }

  // A class is, for example, all heartbeats of one node. The largest go first.
  void drop_classes() {
    const auto class_of = [](const Step& one) { return hash_of(one.kind, one.node, one.key); };
    std::map<std::uint64_t, int> counts;
    for (const Step& one : steps_) ++counts[class_of(one)];
    std::multimap<int, std::uint64_t, std::greater<>> by_size;
    for (const auto& [hash, count] : counts) by_size.emplace(count, hash);
    for (const auto& one : by_size) {
      if (one.first > 1)
        (void)drop_if([&](std::size_t, const Step& step) { return class_of(step) == one.second; });
    }
  }

  void drop_twists() {
    for (std::size_t k = 0; k < steps_.size() && !is_over(); ++k) {
      if (steps_[k].twist == Twist()) continue;
      Steps plain = steps_;
      plain[k].twist = {};
      if (!adopt(plain)) delay_until_resume(std::move(plain), k);
    }
  }

  // A preemption may only have delayed step k, which can then come whole in place of its resume.
  void delay_until_resume(Steps plain, std::size_t k) {
    const auto resume = std::ranges::find_if(plain, [&](const Step& one) {
      return one.kind == Step::Kind::resume && one.cause == plain[k].id;
    });
    if (resume == plain.end() || k < starts_) return;
    Step whole = plain[k];
    std::tie(whole.id, whole.time, whole.skew) = std::tie(resume->id, resume->time, resume->skew);
    *resume = std::move(whole);
    plain.erase(plain.begin() + static_cast<std::ptrdiff_t>(k));
    (void)adopt(plain);
  }

  // An election or a renewal can go only as a whole, and seldom matches a chunk.
  bool drop_a_stretch() {
    constexpr std::size_t length_max = 16;
    const std::size_t before = size();
    for (std::size_t begin = 0; begin < size(); ++begin) {
      for (std::size_t length = length_max; length > 1; --length) {
        if (begin + length < size()) (void)drop(begin, begin + length, size());
      }
    }
    return size() < before;
  }

  Steps steps_;
  const std::size_t starts_;
  const std::uint64_t budget_;
  FunctionRef<Trial(const Steps&)> try_steps_;
  std::set<std::uint64_t> tried_;
  std::uint64_t cost_ = 0;
};

}  // namespace

Steps shrunk_steps(Steps steps, std::size_t starts, bool has_idle_tail, std::uint64_t budget,
                   FunctionRef<Trial(const Steps&)> try_steps) {
  return ScriptShrinker(std::move(steps), starts, budget, try_steps).run(has_idle_tail);
}

Steps shrunk(const Setup& setup, Steps steps, bool has_idle_tail, std::uint64_t budget,
             FunctionRef<Trial(const Steps&)> try_steps) {
  if (setup.has_sockets)
    return shrunk_faults(setup, std::move(steps), has_idle_tail, budget, try_steps);
  return shrunk_steps(std::move(steps), setup.parties(), has_idle_tail, budget, try_steps);
}

}  // namespace scrutineer::simulation
