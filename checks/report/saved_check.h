// A check as it stands in its checkpoint: all that has to be known to go on
// with it, and to tell it from another one.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "checks/report/text.h"
#include "properties/property_choice.h"

namespace scrutineer {

struct SavedCheck {
  std::string program;  // that wrote it, with the edition of a protocol file
  Check check;          // with the limits that the user gave
  bool continue_after_violation = false;
  std::chrono::milliseconds checkpoint_interval{0};
  /// See `cli/files/checkpoint_folder.h`. Version 0.1.0 did not always store it.
  std::string tables = {};
};

/// As one JSON object, for `Checkpoint::begin`.
[[nodiscard]] std::string saved_check_json(const SavedCheck& saved);

/// The protocol of a `reference()`, or null.
using ProtocolFinder = std::function<const Subject*(std::string_view reference)>;

/// The check of such an object. Throws std::runtime_error, "KEY ...", for one that this program
/// does not understand.
[[nodiscard]] SavedCheck saved_check_of(const std::string& json, const ProtocolFinder& find);

/// What makes the two different searches, "servers is 3, not 5" for the first; empty if nothing
/// does. Names, limits, intervals and programs do not.
[[nodiscard]] std::string difference(const SavedCheck& one, const SavedCheck& other);

}  // namespace scrutineer
