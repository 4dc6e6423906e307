#include "checks/safety/packed_check.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <utility>
#include <vector>

#include "checks/safety/kit_check.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/model_check.h"
#include "checks/safety/tidiest_trace.h"

namespace scrutineer {
namespace {

// The properties as a search of packed states asks them; they must not outlive `check`.
template <std::size_t Count>
std::vector<Property<Words<Count>>> asked_of_packed(const PackedCheck& check) {
  return on_packed<Count>(check.tables, check.names ? check.names : check.reductions.symmetry,
                          check.properties);
}

// Tells what was found on packed states in readable terms.
template <std::size_t Count>
class Unpacked {
 public:
  Unpacked(const kit::RepresentedModel<Count>& packed, const PackedCheck& check)
      : packed_(packed), tidiest_(check) {}

  template <class T>
  auto operator()(const T& packed_thing) const {
    return kit::unpack(packed_.tables(), packed_thing);
  }
  [[nodiscard]] std::optional<Shortest<kit::ReadableModel>> tidiest(
      std::size_t property, const ShortestGraph<Words<Count>>& graph,
      const WalkLimits& limits) const {
    const auto contains = [&](std::size_t level, const PackedSpace::State& wide) {
      Words<Count> state;
      std::copy_n(wide.begin(), Count, state.begin());
      return graph.levels[level].contains(packed_.representative(state));
    };
    return tidiest_.of(property, graph.length, contains, limits);
  }

 private:
  const kit::RepresentedModel<Count>& packed_;
  TidiestTraces tidiest_;
};

// What was found is true; what was not found may be outside.
void admit_constraint(Outcome<kit::ReadableModel>& outcome) {
  if (outcome.stop != StopReason::exhausted) return;
  outcome.stop = StopReason::constraint;
  outcome.verdict = Verdict::incomplete;
  for (auto& one : outcome.properties) {
    if (!one.trace) one.verdict = PropertyVerdict::undecided;
    if (one.verdict == PropertyVerdict::violated) outcome.verdict = Verdict::violated;
  }
}

template <std::size_t Count>
Outcome<kit::ReadableModel> run_of_width(const PackedCheck& check, const CheckOptions& options) {
  std::atomic<bool> is_any_outside{false};
  std::function<bool(const Words<Count>&)> is_expanded;
  const auto within = on_packed<Count>(check.tables, check.reductions.symmetry, check.within);
  if (!within.empty()) {
    is_expanded = [&](const Words<Count>& state) {
      const bool is_inside = holds_all(within, state);
      if (!is_inside) is_any_outside = true;
      return is_inside;
    };
  }
  CheckOptions own = options;
  if (is_expanded) {  // an earlier run has asked these, and its answers are gone
    own.search.on_restored = [&](std::span<const std::uint64_t> words) {
      Words<Count> state;
      std::copy(words.begin(), words.end(), state.begin());
      (void)is_expanded(state);
    };
  }
  const kit::RepresentedModel<Count> packed(check.tables, check.reductions, is_expanded);
  auto outcome = check_translated(packed, asked_of_packed<Count>(check), check.model,
                                  on_worlds(check.properties), Unpacked<Count>(packed, check), own);
  if (options.search.ranks->any(is_any_outside.load())) admit_constraint(outcome);
  return outcome;
}

}  // namespace

template std::vector<Property<Words<kit::state_words_max>>> on_packed<kit::state_words_max>(
    const std::shared_ptr<const kit::Tables>&, const std::shared_ptr<const kit::Symmetry>&,
    const std::vector<Property<kit::Cluster>>&);

// A width that no count has is rounded up. The words beyond the layout stay zero and cost no memory
// in the store, which keeps significant bits only. A state of 4 or 8 is half of a vector register
// or a whole one; one of 7 or 10 takes a quarter longer.
Outcome<kit::ReadableModel> run(const PackedCheck& check, const CheckOptions& options) {
  const std::size_t words = check.tables->layout().bits.word_count();
  if (words <= 2) return run_of_width<2>(check, options);
  if (words <= 4) return run_of_width<4>(check, options);
  return words <= 8 ? run_of_width<8>(check, options)
                    : run_of_width<kit::state_words_max>(check, options);
}

PackedSpace::PackedSpace(const std::shared_ptr<const kit::Tables>& tables,
                         kit::Reductions reductions)
    : model_(std::make_unique<const kit::PackedModel<kit::state_words_max>>(tables)),
      reductions_(std::move(reductions)) {}

PackedSpace::~PackedSpace() = default;

std::vector<PackedSpace::State> PackedSpace::initial_states() const {
  return model_->initial_states();
}

void PackedSpace::for_each_successor(const State& state, SuccessorSink<State, Action> sink) const {
  model_->for_each_successor(state, sink);
}

PackedSpace::State PackedSpace::pack(const kit::World& world) const {
  State words{};
  kit::pack(model_->tables(), world, words);
  return words;
}

kit::World PackedSpace::unpack(const State& state) const {
  return kit::unpack(model_->tables(), state);
}

kit::Action PackedSpace::unpack(const Action& action) const {
  return kit::unpack(model_->tables(), action);
}

}  // namespace scrutineer
