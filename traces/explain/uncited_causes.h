// The needed steps of which a proof says nothing, told as what made its steps possible.
//
// Idea: a proof that knows no protocol follows messages back to their senders. What else a step
// needed (a tick, a look at a record, a partition) is no message, and may be the whole bug. The
// slice has these causes (`causes.h`), so each is named once, with the first cited step that needs
// it. Rejected: a sentence for each cause. Ten ticks would be the table again.
#pragma once

#include <vector>

#include "traces/explain/slice.h"

namespace scrutineer {

/// "Take(n2) at step 6 was made possible by Tick() at steps 3 and 4; by Tick(n1 late) at step 5.";
/// and a sentence on the last step, if the slice's proof has none. `slice`: that of `path`.
[[nodiscard]] std::vector<Sentence> uncited_causes(const kit::Machine& machine,
                                                   const WorldPath& path, const Slice& slice);

}  // namespace scrutineer
