#include "traces/packed/check_of_width.h"

namespace scrutineer {
namespace {

template <std::size_t Count>
SimulationOutcome<kit::ReadableModel> walk_of_width(const PackedCheck& check,
                                                    const SimulationOptions& options) {
  kit::PackedModel<Count> packed(check.tables);
  const auto within = on_packed<Count>(check.tables, nullptr, check.within);
  if (!within.empty()) {
    packed.constrain([&within](const Words<Count>& state) { return holds_all(within, state); });
  }
  const auto unpack = [&check](const auto& thing) { return kit::unpack(*check.tables, thing); };
  return simulate_translated(packed, asked_of_packed<Count>(check), check.model, check.properties,
                             unpack, options);
}

}  // namespace

SimulationOutcome<kit::ReadableModel> walk(const PackedCheck& check,
                                           const SimulationOptions& options) {
  const bool is_narrow = check.tables->layout().bits.word_count() <= 4;
  return is_narrow ? walk_of_width<4>(check, options)
                   : walk_of_width<kit::state_words_max>(check, options);
}

}  // namespace scrutineer
