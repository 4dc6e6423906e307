#include "cli/files/checkpoint_folder.h"

#include <filesystem>
#include <string_view>

#include <fmt/format.h>

#include "cli/files/output.h"
#include "cli/files/output_names.h"
#include "cli/files/protocols.h"
#include "cli/files/stored_check.h"
#include "cli/system/errors.h"
#include "model/printable.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

// A word as a shell takes it.
std::string shell_word(const std::string& text) {
  constexpr std::string_view plain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/._-+=:,@%";
  if (!text.empty() && text.find_first_not_of(plain) == std::string::npos) return text;
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return printable(word + "'");
}

std::string states_text(const Checkpoint& checkpoint) {
  if (!checkpoint.position()) return "no states yet";
  const std::uint64_t states = checkpoint.position()->states_found();
  return fmt::format("{} {} ({})", count_text(states), states == 1 ? "state" : "states",
                     size_text(checkpoint.states_bytes()));
}

std::string resume_text(const std::string& folder) {
  return fmt::format("{} resume {}", program_name(), shell_word(folder));
}

[[noreturn]] void refuse(const std::string& folder, const SavedCheck& check) {
  const Checkpoint there = Checkpoint::open(folder);
  std::string difference;
  try {
    const SavedCheck stored = saved_check_of(there.subject(), find_protocol);
    difference = scrutineer::difference(stored, check);
    if (difference.empty() && has_changed_file(stored)) difference = "the protocol file differs";
  } catch (const std::exception& error) {
    difference = fmt::format("this program understands nothing: {}", error.what());
  }
  if (difference.empty()) {
    throw ConfigurationError(
        fmt::format("{} holds this check already, with {}; '{}' goes on with it; to begin anew, "
                    "choose another folder",
                    folder, states_text(there), resume_text(folder)));
  }
  throw ConfigurationError(fmt::format("{} holds another check, of which {}; choose another folder",
                                       folder, difference));
}

}  // namespace

Checkpoint begin_checkpoint(const std::string& folder, SavedCheck check, Ranks& ranks) {
  if (ranks.is_first()) {
    const std::filesystem::path place = place_of(folder);
    std::error_code unknown;  // then it says itself what is wrong
    if (!std::filesystem::exists(place, unknown)) require_writable(place.string());
    if (is_checkpoint(folder)) refuse(folder, check);
  }
  check.tables = tables_identity(check);
  return Checkpoint::begin(folder, saved_check_json(check), ranks);
}

void CheckpointFolder::note(const CheckpointNote& note) {
  if (note.failure.empty()) return;
  ++failures_;
  last_failure_ = note.failure;
}

std::string CheckpointFolder::report(bool is_quiet, const std::string& spill_folder) const {
  const std::string folder = checkpoint_.folder();
  std::string text;
  if (checkpoint_.is_lost()) {
    return fmt::format("checkpoint  {} is lost: its files were deleted or replaced meanwhile\n",
                       printable(folder));
  }
  if (!checkpoint_.is_complete()) {
    text = fmt::format("checkpoint  {} has {}; to go on: {}{}\n", printable(folder),
                       states_text(checkpoint_), resume_text(folder),
                       spill_folder.empty() ? "" : " --spill " + shell_word(spill_folder));
  } else if (!is_quiet) {
    text = fmt::format("checkpoint  {} is of a search that is complete; it may be removed\n",
                       printable(folder));
  }
  if (failures_ > 0) {
    text += fmt::format("            {} could not be written{}: {}\n",
                        failures_ == 1 ? "one" : fmt::format("{} of them", failures_),
                        checkpoint_.failure().empty() ? "" : ", the last one among them",
                        last_failure_);
  }
  return text;
}

}  // namespace scrutineer::cli
