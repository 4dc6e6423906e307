#include "traces/packed/check.h"

namespace scrutineer {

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

}  // namespace scrutineer
