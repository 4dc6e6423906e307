#include "traces/explain/slice.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/texts.h"
#include "traces/explain/causes.h"
#include "traces/explain/wording.h"

namespace scrutineer {
namespace {

// From the end backward.
std::vector<bool> causes_of_end(const Causes& causes, std::size_t length) {
  std::vector<bool> is_cause(length, false);
  for (const std::size_t k : causes.of_end()) is_cause[k - 1] = true;
  for (std::size_t k = length; k > 0; --k) {
    if (!is_cause[k - 1]) continue;
    for (const std::size_t cause : causes.of(k)) is_cause[cause - 1] = true;
  }
  return is_cause;
}

// By step of `path`, under the numbers of its steps; 0 alone where there is no cause.
std::vector<std::vector<std::size_t>> causes_by_step(const Causes& causes,
                                                     const std::vector<std::size_t>& numbers) {
  std::vector<std::vector<std::size_t>> all;
  for (std::size_t k = 1; k < numbers.size(); ++k) {
    std::vector<std::size_t>& these = all.emplace_back(causes.of(k));
    for (std::size_t& cause : these) cause = numbers[cause];
    if (these.empty()) these.push_back(0);
  }
  return all;
}

std::vector<std::size_t> indices_of(const std::vector<bool>& chosen) {
  std::vector<std::size_t> indices;
  for (std::size_t k = 0; k < chosen.size(); ++k) {
    if (chosen[k]) indices.push_back(k);
  }
  return indices;
}

// The kept steps as a behaviour of their own.
struct KeptPath {
  WorldPath path;
  std::vector<std::size_t> numbers = {0};
};

KeptPath kept_path(const WorldPath& path, const KeptSteps& kept) {
  KeptPath result;
  result.path.initial = path.initial;
  for (std::size_t j = 0; j < kept.indices.size(); ++j) {
    const std::size_t k = kept.indices[j];
    result.path.steps.emplace_back(path.steps[k].first, kept.states[j]);
    result.numbers.push_back(k + 1);
  }
  return result;
}

// Of a needed step the causes are those within the slice: it replays without the others.
void set_needed(const Trial& trial, KeptPath kept, Slice& slice) {
  slice.path = std::move(kept.path);
  slice.numbers = std::move(kept.numbers);
  slice.is_needed.assign(slice.is_needed.size(), false);
  const auto within = causes_by_step(Causes(trial, slice.path), slice.numbers);
  for (std::size_t j = 1; j < slice.numbers.size(); ++j) {
    slice.is_needed[slice.numbers[j] - 1] = true;
    slice.causes[slice.numbers[j] - 1] = within[j - 1];
  }
}

Slice whole_slice(const WorldPath& path) {
  Slice slice;
  slice.is_needed.assign(path.steps.size(), true);
  slice.is_cause = slice.is_needed;
  slice.path = path;
  for (std::size_t k = 0; k <= path.steps.size(); ++k) slice.numbers.push_back(k);
  return slice;
}

}  // namespace

Slice slice_of(const Trial& trial, const WorldPath& path, const ProofOf& proof_of,
               const SliceEffort& effort) {
  Slice slice = whole_slice(path);
  const std::size_t length = path.steps.size();
  if (length == 0) return slice;
  const Causes causes(trial, path);
  slice.causes = causes_by_step(causes, slice.numbers);

  if (proof_of) slice.proof = proof_of(path, slice.numbers);
  std::vector<bool> is_fixed(length, false);
  is_fixed[length - 1] = true;
  for (const Sentence& sentence : slice.proof) {
    for (const std::size_t k : sentence.steps) is_fixed[k - 1] = true;
  }
  const auto keeps_proof = [&](const KeptSteps& kept) {
    if (slice.proof.empty()) return true;
    const KeptPath part = kept_path(path, kept);
    return proof_of(part.path, part.numbers) == slice.proof;
  };
  std::vector<bool> is_cause = causes_of_end(causes, length);
  for (std::size_t k = 0; k < length; ++k) is_cause[k] = is_cause[k] || is_fixed[k];
  auto kept = kept_steps(trial, path, indices_of(is_cause));
  if (kept && keeps_proof(*kept)) {
    slice.is_cause = std::move(is_cause);
  } else {
    kept = kept_steps(trial, path, indices_of(slice.is_cause));
    if (!kept) return slice;
  }

  slice.grade = SliceGrade::verified;
  const std::vector<std::size_t> among = kept->indices;
  if (shrink(trial, path, is_fixed, keeps_proof, effort.steps, *kept)) {
    slice.grade = SliceGrade::minimal;
  }
  const std::size_t size = kept->indices.size();
  auto fewest = fewest_steps(trial, path, is_fixed, among, size, effort.states);
  if (fewest.smaller && !keeps_proof(*fewest.smaller)) {
    fewest = fewest_good_steps(trial, path, is_fixed, among, keeps_proof,
                               fewest.smaller->indices.size(), size, effort.steps);
  }
  if (fewest.smaller) kept = std::move(fewest.smaller);
  if (fewest.is_complete) slice.grade = SliceGrade::smallest;
  set_needed(trial, kept_path(path, *kept), slice);
  return slice;
}

namespace {

std::vector<kit::Action> actions_at(const WorldPath& path,
                                    const std::vector<std::size_t>& indices) {
  std::vector<kit::Action> actions;
  for (const std::size_t k : indices) actions.push_back(path.steps[k].first);
  return actions;
}

// `kept` without the steps in [begin, end) that are not fixed, if that still is a counterexample.
// The steps before `begin` lead to the same states as before and are not replayed.
std::optional<KeptSteps> without(const Trial& trial, const WorldPath& path,
                                 const std::vector<bool>& is_fixed, const KeptSteps& kept,
                                 std::size_t begin, std::size_t end) {
  std::vector<std::size_t> rest;
  for (std::size_t j = begin; j < kept.indices.size(); ++j) {
    if (j >= end || is_fixed[kept.indices[j]]) rest.push_back(kept.indices[j]);
  }
  if (rest.size() == kept.indices.size() - begin) return std::nullopt;
  const auto states =
      trial.proof(begin == 0 ? path.initial : kept.states[begin - 1], actions_at(path, rest));
  if (!states) return std::nullopt;
  KeptSteps result = kept;
  result.indices.resize(begin);
  result.states.resize(begin);
  result.indices.insert(result.indices.end(), rest.begin(), rest.end());
  result.states.insert(result.states.end(), states->begin(), states->end());
  return result;
}

// A choice among the first steps: the state that it leads to, and how it got there.
struct Choice {
  kit::World state;
  std::size_t before = 0;  // in the list of all choices
  std::size_t taken = 0;   // index of the step, counted from 1; 0 for the empty choice
  std::size_t size = 0;
};

std::vector<std::size_t> steps_of(const std::vector<Choice>& choices, std::size_t at) {
  std::vector<std::size_t> indices;
  for (; choices[at].taken != 0; at = choices[at].before) indices.push_back(choices[at].taken - 1);
  std::reverse(indices.begin(), indices.end());
  return indices;
}

// Depth first through the choices of one size: a step is taken, or left out unless it is fixed.
class ChoicesOfSize {
 public:
  ChoicesOfSize(const Trial& trial, const WorldPath& path, const std::vector<bool>& is_fixed,
                const std::vector<std::size_t>& from,
                const std::function<bool(const KeptSteps&)>& is_good, std::size_t& steps_left)
      : trial_(trial),
        path_(path),
        is_fixed_(is_fixed),
        from_(from),
        is_good_(is_good),
        steps_left_(steps_left) {}

  // Whether a good choice of `size` steps was found; it is `kept()` then.
  bool search(std::size_t size) { return descend(0, size); }
  [[nodiscard]] bool has_given_up() const { return has_given_up_; }
  [[nodiscard]] const KeptSteps& kept() const { return kept_; }

 private:
  bool descend(std::size_t j, std::size_t size) {
    if (has_given_up_ || from_.size() - j < size) return false;
    if (j == from_.size()) return is_good_(kept_);
    if (size > 0 && takes(j)) {
      if (descend(j + 1, size - 1)) return true;
      kept_.indices.pop_back();
      kept_.states.pop_back();
    }
    return !is_fixed_[from_[j]] && descend(j + 1, size);
  }

  // The step is enabled, changes something or is fixed, and decides if and only if it is the last.
  bool takes(std::size_t j) {
    if (steps_left_ == 0) has_given_up_ = true;
    if (has_given_up_) return false;
    --steps_left_;
    const kit::World& before = kept_.states.empty() ? path_.initial : kept_.states.back();
    auto next = trial_.successor(before, path_.steps[from_[j]].first);
    if (!next || (*next == before && !is_fixed_[from_[j]])) return false;
    if (trial_.decides(before, *next) != (j + 1 == from_.size())) return false;
    kept_.indices.push_back(from_[j]);
    kept_.states.push_back(*std::move(next));
    return true;
  }

  const Trial& trial_;
  const WorldPath& path_;
  const std::vector<bool>& is_fixed_;
  const std::vector<std::size_t>& from_;
  const std::function<bool(const KeptSteps&)>& is_good_;
  std::size_t& steps_left_;
  bool has_given_up_ = false;
  KeptSteps kept_;
};

}  // namespace

std::optional<KeptSteps> kept_steps(const Trial& trial, const WorldPath& path,
                                    std::vector<std::size_t> indices) {
  auto states = trial.proof(path.initial, actions_at(path, indices));
  if (!states) return std::nullopt;
  return KeptSteps{std::move(indices), *std::move(states)};
}

bool shrink(const Trial& trial, const WorldPath& path, const std::vector<bool>& is_fixed,
            const std::function<bool(const KeptSteps&)>& is_good, std::size_t steps_max,
            KeptSteps& kept) {
  std::size_t replayed = 0;
  for (std::size_t block = std::max<std::size_t>(kept.indices.size() / 2, 1);;) {
    bool is_shorter = false;
    // From the end, where replay is short; the last step is fixed.
    for (std::size_t end = kept.indices.size() - 1; end > 0;) {
      const std::size_t begin = end > block ? end - block : 0;
      replayed += kept.indices.size() - begin;
      if (replayed > steps_max) return false;
      auto rest = without(trial, path, is_fixed, kept, begin, end);
      if (rest && is_good(*rest)) {
        kept = *std::move(rest);
        is_shorter = true;
      }
      end = begin;
    }
    if (block > 1) {
      block /= 2;
    } else if (!is_shorter) {
      return true;
    }
  }
}

FewestSteps fewest_steps(const Trial& trial, const WorldPath& path,
                         const std::vector<bool>& is_fixed, const std::vector<std::size_t>& from,
                         std::size_t size_known, std::size_t states_max) {
  std::vector<Choice> choices = {{path.initial, 0, 0, 0}};
  std::map<kit::World, std::size_t> best = {{path.initial, 0}};  // by state the smallest choice
  auto fixed_left = static_cast<std::size_t>(
      std::count_if(from.begin(), from.end(), [&](std::size_t k) { return is_fixed[k]; }));
  for (std::size_t j = 0; j + 1 < from.size(); ++j) {
    std::vector<Choice> longer;
    const bool is_forced = is_fixed[from[j]];
    if (is_forced) --fixed_left;
    for (const auto& [state, at] : best) {
      if (choices[at].size + 1 + fixed_left >= size_known) continue;  // no smaller
      auto next = trial.successor(state, path.steps[from[j]].first);
      if (!next || trial.decides(state, *next)) continue;
      if (*next == state && !is_forced) continue;
      longer.push_back({*std::move(next), at, from[j] + 1, choices[at].size + 1});
    }
    if (is_forced) best.clear();  // to leave it out is no choice
    for (Choice& choice : longer) {
      const auto [place, is_new] = best.try_emplace(choice.state, choices.size());
      if (!is_new && choices[place->second].size <= choice.size) continue;
      place->second = choices.size();
      choices.push_back(std::move(choice));
      if (choices.size() > states_max) return {};
    }
  }
  std::optional<std::size_t> fewest;
  for (const auto& [state, at] : best) {
    const auto next = trial.successor(state, path.steps[from.back()].first);
    if (!next || !trial.decides(state, *next)) continue;
    const bool is_smaller = choices[at].size + 1 < size_known;
    if (is_smaller && (!fewest || choices[at].size < choices[*fewest].size)) fewest = at;
  }
  if (!fewest) return {true, std::nullopt};
  auto indices = steps_of(choices, *fewest);
  indices.push_back(from.back());
  return {true, kept_steps(trial, path, std::move(indices))};
}

FewestSteps fewest_good_steps(const Trial& trial, const WorldPath& path,
                              const std::vector<bool>& is_fixed,
                              const std::vector<std::size_t>& from,
                              const std::function<bool(const KeptSteps&)>& is_good,
                              std::size_t size_least, std::size_t size_known,
                              std::size_t steps_max) {
  std::size_t steps_left = steps_max;
  for (std::size_t size = size_least; size < size_known; ++size) {
    ChoicesOfSize choices(trial, path, is_fixed, from, is_good, steps_left);
    if (choices.search(size)) return {true, choices.kept()};
    if (choices.has_given_up()) return {};
  }
  return {true, std::nullopt};
}

namespace {

// The causes of a step and theirs in turn, as far as they are not `told`; they are so afterwards.
std::set<std::size_t> untold_causes(const Slice& slice, std::size_t step,
                                    std::set<std::size_t>& told) {
  std::set<std::size_t> found;
  for (std::vector<std::size_t> rest = {step}; !rest.empty();) {
    const std::size_t k = rest.back();
    rest.pop_back();
    for (const std::size_t cause : slice.causes[k - 1]) {
      if (cause == 0 || !told.insert(cause).second) continue;
      found.insert(cause);
      rest.push_back(cause);
    }
  }
  return found;
}

// Equal actions stand together. Of many the latest are named.
std::string named_steps(const std::set<std::size_t>& steps, const std::vector<std::string>& actions,
                        Citations& cite) {
  constexpr std::size_t named_max = 4;
  std::vector<std::pair<std::string, std::vector<std::size_t>>> groups;
  for (const std::size_t k : steps) {
    auto group = std::ranges::find_if(groups, [&](auto& one) { return one.first == actions[k]; });
    if (group == groups.end()) group = groups.insert(group, {actions[k], {}});
    group->second.push_back(k);
  }
  const std::size_t first = groups.size() - std::min(groups.size(), named_max);
  std::vector<std::size_t> earlier;
  std::vector<std::string> parts;
  for (std::size_t g = 0; g < groups.size(); ++g) {
    const auto& [action, where] = groups[g];
    if (g < first) earlier.insert(earlier.end(), where.begin(), where.end());
    if (g >= first) parts.push_back(fmt::format("{} at {}", action, cite.steps(where)));
  }
  std::ranges::sort(earlier);
  if (!earlier.empty()) parts.insert(parts.begin(), cite.steps(earlier));
  return fmt::format("{}", fmt::join(parts, "; by "));
}

}  // namespace

namespace {

// "the term of n2 from 1 to 0"; empty unless the step is a crash that loses something.
std::string lost_in_crash(const kit::Machine& machine, const WorldPath& path, std::size_t k) {
  if (path.steps[k - 1].first.kind != machine.kinds().crash) return "";
  const kit::World& before = state_after(path, k - 1);
  kit::World after = before;
  after.node = state_after(path, k).node;
  std::vector<std::string> parts;
  for (const kit::Change& one : kit::changes_between(machine, before, after)) {
    if (one.before == "up") continue;
    parts.push_back(fmt::format("{} from {} to {}", one.what, one.before, one.after));
  }
  return parts.empty() ? "" : listed(parts);
}

}  // namespace

std::vector<Sentence> uncited_causes(const kit::Machine& machine, const WorldPath& path,
                                     const Slice& slice) {
  std::vector<std::string> actions = {""};  // by step
  for (const auto& step : path.steps) actions.push_back(kit::describe(machine, step.first));
  std::set<std::size_t> cited;
  for (const Sentence& one : slice.proof) cited.insert(one.steps.begin(), one.steps.end());
  std::set<std::size_t> told = cited;
  const std::size_t last = path.steps.size();
  const bool is_last_untold = told.insert(last).second;
  std::vector<Sentence> sentences;
  Citations cite;
  for (const std::size_t k : std::set(told)) {
    const std::set<std::size_t> causes = untold_causes(slice, k, told);
    if (causes.empty()) continue;
    const std::string step = cite.step(k);
    sentences.push_back(cite.sentence(fmt::format("{} at {} was made possible by {}.", actions[k],
                                                  step, named_steps(causes, actions, cite))));
  }
  // A cause may be hidden behind later writes to its node; that it is needed was tried.
  std::set<std::size_t> rest;
  for (std::size_t k = 1; k < last && slice.grade >= SliceGrade::minimal; ++k) {
    if (slice.is_needed[k - 1] && !told.contains(k)) rest.insert(k);
  }
  if (!rest.empty()) {
    sentences.push_back(cite.sentence(
        fmt::format("All this was also made possible by {}.", named_steps(rest, actions, cite))));
  }
  for (std::size_t k = 1; k < last; ++k) {
    const std::string lost =
        slice.is_needed[k - 1] && !cited.contains(k) ? lost_in_crash(machine, path, k) : "";
    if (lost.empty()) continue;
    const std::string step = cite.step(k);
    sentences.push_back(cite.sentence(fmt::format("The crash at {} reset {}.", step, lost)));
  }
  if (!is_last_untold) return sentences;
  const std::string step = cite.step(last);
  sentences.push_back(cite.sentence(fmt::format("{} at {} decides it.", actions[last], step)));
  return sentences;
}

}  // namespace scrutineer
