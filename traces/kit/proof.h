// Why a behaviour of a served protocol breaks a property, or reaches it.
//
// Idea: a ready property has a proof in `traces/proofs/`. Any other has a proof by causes. For each
// server whose state decides the property: since when it is so, by which message, sent when; the
// messages that changed it before; and how it was elected, if it leads. The needed steps, the rule
// to blame and the contrast come from `traces/explain/`, and the texts from the lists of members.
#pragma once

#include <optional>
#include <string_view>

#include "traces/explain/slice.h"
#include "traces/explanation.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::served {

/// The schedule of a contrast as a behaviour: it keeps the property throughout.
struct PassingRun {
  Settings settings;  // with the guards on that the violation is due to
  Path<Model> path;
};

struct Explained {
  Explanation explanation;
  std::optional<PassingRun> passing;  // beside a contrast
};

/// Of `path`, whose end decides `property`. Without steps, only a ready property has a proof.
[[nodiscard]] Explained explain(const Settings& settings, std::string_view property,
                                const Path<Model>& path);

// -------------------------------------------------------------------------------------------------
// What the rules that are broken would have changed: the needed steps with them put right.

/// Adds the rule to blame, the contrast and the passing run. Nothing where no rule is broken, or
/// where those that are do not matter to this schedule. REQUIRES: `slice` violates the property.
void add_contrast(const Settings& settings, std::string_view property, const Slice& slice,
                  Explained& explained);

}  // namespace scrutineer::served
