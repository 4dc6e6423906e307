// The folder of a check's checkpoints, as its user is told of it.
//
// Files. `checkpoint.json` has the check, a digest of its closure or the values of its learned
// tables, the position and checksums. `states` has the states in the order of discovery, and only
// grows; `states-b` alternates with it when a check is searched again. The process that uses the
// folder locks `lock`. Further ranks have `states.1`, `lock.1` and so on. The byte order is fixed.
//
// A checkpoint pauses the search, appends the new states, syncs them to disk, and then replaces
// `checkpoint.json`. So the folder always holds one whole checkpoint.
//
// `resume` verifies every byte, against accidents but not tampering, and rebuilds the visited set.
// It compares the digest and finds the first 16,384 states again; for `settle` it expands a sample
// again. It then evaluates every invariant and reachable property on all stored states, so a later
// version may check more properties. It starts afresh for format 1; for other tables, states, steps
// or reductions; for a new step invariant, which has not seen the stored steps; for another build
// with learned tables or a user's C++ functions; and for another version with real code.
//
// The program also refuses `--checkpoint` with a folder that is not empty, a later format, results
// written into the folder, and a limit on states or memory below what the checkpoint holds. If the
// folder is moved, the program keeps writing to it and reports its new place. If the folder or one
// of its files is deleted, the report says that the checkpoint is lost. The program never writes
// into a new folder of the same name.
#pragma once

#include <cstdint>
#include <string>

#include "checks/report/saved_check.h"
#include "explorer/checkpoint/checkpoint.h"
#include "explorer/options.h"

namespace scrutineer::cli {

/// Begins a checkpoint for the check. Throws ConfigurationError if the folder holds one already,
/// saying of what, and CheckpointError for any other folder that is neither new nor empty.
[[nodiscard]] Checkpoint begin_checkpoint(const std::string& folder, SavedCheck saved,
                                          const CheckOptions& options);

/// What became of a check's checkpoints.
class CheckpointFolder {
 public:
  /// `checkpoint` must outlive it.
  explicit CheckpointFolder(Checkpoint& checkpoint) : checkpoint_(checkpoint) {}

  [[nodiscard]] Checkpoint& checkpoint() const { return checkpoint_; }
  void note(const CheckpointNote& note);

  /// After the search: a line that tells what the folder has and how to go on from it, and one for
  /// checkpoints that could not be written. `is_quiet`: only what one has to know.
  [[nodiscard]] std::string report(bool is_quiet, const std::string& spill_folder) const;

 private:
  Checkpoint& checkpoint_;
  std::uint64_t failures_ = 0;
  std::string last_failure_;
};

// -------------------------------------------------------------------------------------------------
// Whether the check in a checkpoint means to this program what it meant to the one that stored it.
//
// A stored state is a row of numbers that the tables of its model give a meaning to. So a
// checkpoint has a digest of these tables, and any build with the same tables can go on from it.
// The search itself compares what tables do not hold (`explorer/search/search_checkpoint.h`).
//
// Learned tables have no digest. The checkpoint has the values that they cover, and only the same
// program makes the same tables of these.
//
// A checkpoint of format 2 without a digest has the closure of version 0.1.0, and its states are of
// no use with learned tables. `tests/released` pins the digests of closures: whoever changes a
// closure must make `bring_up_to_date` refuse such states.

/// The digest of the model's closure, if that is small. For other tables, and for a model that a
/// user compiled into a program, it has the identity of the program: any of its functions may have
/// changed with a build. Empty if the time limit or a signal has come first.
[[nodiscard]] std::string tables_identity(const SavedCheck& saved, const CheckOptions& options);

/// Whether the check is of a protocol file whose text has changed since it was stored.
[[nodiscard]] bool has_changed_file(const SavedCheck& stored);

/// Gives a stored check the program, tables and reductions of today. Returns why its states cannot
/// be used with these; empty if nothing here speaks against them.
[[nodiscard]] std::string bring_up_to_date(SavedCheck& stored, const CheckOptions& options);

}  // namespace scrutineer::cli
