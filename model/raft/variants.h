// Named configurations: correct Raft, the incident, its proposed fix, and one variant a guard.
#pragma once

#include <span>
#include <string_view>

#include "model/raft/settings.h"

namespace scrutineer::raft {

/// What a bug is about; lists have these as headings.
namespace family {
inline constexpr std::string_view incident = "the incident";
inline constexpr std::string_view counting = "counting votes";
inline constexpr std::string_view voting = "giving votes, and terms";
inline constexpr std::string_view crashes = "what survives a crash";
inline constexpr std::string_view parts = "pre-vote, check-quorum, transfers";
inline constexpr std::string_view logs = "logs";
}  // namespace family

/// A variant changes guards, and the bounds where the defaults are too small to show its fault.
/// A user's own settings are applied on top of it.
struct Variant {
  std::string_view name;
  Settings settings;
  std::string_view sentence;
  std::string_view source;
  std::string_view family = {};
  std::string_view violated = {};  // a property that falls within its bounds, if that is recorded
};

/// Those of the election alone; the first is correct Raft. A new variant is one more entry. Any
/// thread.
[[nodiscard]] std::span<const Variant> variants();
/// Those of what Raft has beside it, and around it.
[[nodiscard]] std::span<const Variant> full_variants();

/// The variant of this name, or null.
[[nodiscard]] const Variant* find_variant(std::string_view name);

}  // namespace scrutineer::raft
