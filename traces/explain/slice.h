// The causal slice: the steps of a counterexample that its violation needs.
//
// Idea: dynamic slicing (B. Korel and J. Laski, "Dynamic Program Slicing", 1988) on the steps of a
// behaviour. From what makes the property fail backward, a step is kept if one that is kept would
// have gone otherwise without it (`causes.h`). Two things are added to the textbook. First, nothing
// is believed: the kept steps alone are replayed, and have to be a counterexample themselves.
// Second, a cause may have been avoidable, so steps are then left out one by one as long as the
// rest replays (delta debugging's last stage: A. Zeller and R. Hildebrandt, "Simplifying and
// Isolating Failure-Inducing Input", 2002), and at last the smallest choice of the remaining steps
// is searched for, if they are few enough.
//
// The last step is always kept, and the proof in words has to stay word for word what it is: the
// slice is of this violation as it came about. Without that the fewest steps sometimes tell another
// story (a message that arrived too late in this trace decides in the slice), and the reader would
// find steps of the proof among those that are not needed.
//
// No single needed step can be dropped, unless a very long trace exhausts the budget of 200,000
// replayed steps.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "traces/explain/trial.h"
#include "traces/explanation.h"

namespace scrutineer {

/// How sure it is that a slice is small. Each level implies those before it.
enum class SliceGrade {
  whole,     // not verified: all steps (the path itself does not replay to its claim)
  verified,  // the kept steps replay to the violation, with the same proof
  minimal,   // ... and with any single one left out they do not
  smallest,  // ... and no smaller choice among the steps that the violation depends on does
};

struct Slice {
  std::vector<Sentence> proof;  // that was kept
  // By step: index 0 is step 1.
  std::vector<bool> is_needed;
  /// The steps that the property's violation depends on, and the cited ones, before any is left
  /// out: a superset of the needed ones.
  std::vector<bool> is_cause;
  std::vector<std::vector<std::size_t>> causes;  // see Explanation
  SliceGrade grade = SliceGrade::whole;
  /// The needed steps as a behaviour of their own (the path itself if nothing is verified), and the
  /// number that each of its steps has in the path; `numbers[0]` is 0, for the initial state.
  WorldPath path;
  std::vector<std::size_t> numbers;
};

/// The effort: replayed steps when leaving out one by one, states when searching the smallest. Both
/// are counts, so that a slice is the same on every machine.
struct SliceEffort {
  std::size_t steps = 200'000;
  std::size_t states = 5'000;
};

/// What is proved of a behaviour in words, its steps called by these numbers (from 0 on).
using ProofOf = std::function<std::vector<Sentence>(const WorldPath& path,
                                                    const std::vector<std::size_t>& numbers)>;

/// The slice of `path`, a behaviour whose end decides the property of `trial` and nothing before.
/// `proof_of`: empty for a slice that need not keep any proof.
[[nodiscard]] Slice slice_of(const Trial& trial, const WorldPath& path,
                             const ProofOf& proof_of = {}, const SliceEffort& effort = {});

// -------------------------------------------------------------------------------------------------
// Fewer steps of a counterexample that still are one: three ways, all by replay alone.

/// Some steps of a path (indices from 0, ascending), which alone replay to its violation, and the
/// states that they lead to.
struct KeptSteps {
  std::vector<std::size_t> indices;
  std::vector<kit::World> states;
};

/// The steps of `path` with these indices, if they alone decide the property of `trial` with their
/// last step and not before.
[[nodiscard]] std::optional<KeptSteps> kept_steps(const Trial& trial, const WorldPath& path,
                                                  std::vector<std::size_t> indices);

/// Leaves steps out of `kept`, first in blocks, then one by one, as long as they alone decide the
/// property and `is_good`, until none but the fixed ones can be left out any more. Returns whether
/// it came that far before it had replayed `steps_max` steps. REQUIRES: the last step of the path
/// is fixed.
bool shrink(const Trial& trial, const WorldPath& path, const std::vector<bool>& is_fixed,
            const std::function<bool(const KeptSteps&)>& is_good, std::size_t steps_max,
            KeptSteps& kept);

struct FewestSteps {
  bool is_complete = false;          // false: the search gave up
  std::optional<KeptSteps> smaller;  // none: there is nothing smaller than what was known
};

/// Searches all choices among the steps `from` that have the fixed ones and decide the property,
/// for the first of the smallest with less than `size_known` steps. Choices that lead to the same
/// state are one. Gives up beyond `states_max` states. REQUIRES: the last step of the path is fixed
/// and in `from`.
[[nodiscard]] FewestSteps fewest_steps(const Trial& trial, const WorldPath& path,
                                       const std::vector<bool>& is_fixed,
                                       const std::vector<std::size_t>& from, std::size_t size_known,
                                       std::size_t states_max);

/// The same among the choices that are `is_good`, a predicate that may look at the whole behaviour:
/// so choices that lead to the same state stay apart, and their number doubles with every step that
/// is not fixed. Sizes are tried upward from `size_least`, below which there is nothing; gives up
/// beyond `steps_max` replayed steps. REQUIRES as above.
[[nodiscard]] FewestSteps fewest_good_steps(const Trial& trial, const WorldPath& path,
                                            const std::vector<bool>& is_fixed,
                                            const std::vector<std::size_t>& from,
                                            const std::function<bool(const KeptSteps&)>& is_good,
                                            std::size_t size_least, std::size_t size_known,
                                            std::size_t steps_max);

// -------------------------------------------------------------------------------------------------
// The needed steps of which a proof says nothing, told as what made its steps possible.
//
// Idea: a proof that knows no protocol follows messages back to their senders. What else a step
// needed (a tick, a look at a record, a partition) is no message, and may be the whole bug. The
// slice has these causes (`causes.h`), so each is named once, with the first cited step that needs
// it. Rejected: a sentence for each cause. Ten ticks would be the table again.

/// "Take(n2) at step 6 was made possible by Tick() at steps 3 and 4; by Tick(n1 late) at step 5.";
/// and a sentence on the last step, if the slice's proof has none. `slice`: that of `path`.
[[nodiscard]] std::vector<Sentence> uncited_causes(const kit::Machine& machine,
                                                   const WorldPath& path, const Slice& slice);

}  // namespace scrutineer
