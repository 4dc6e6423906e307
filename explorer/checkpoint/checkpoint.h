// A search on disk, from which it can go on after its process has ended in whatever way.
//
// Idea: a folder with two files. `states` has the states in the order in which they were found, as
// the log of levels has them (`store/level_log.h`); it only grows. `checkpoint.json` is small and
// says how far the search was and how many bytes of `states` belong to it, with their checksum. A
// checkpoint appends what is new, forces it to the disk, and then replaces the small file as a
// whole: there is no moment at which the folder does not hold a whole checkpoint, the new one or
// the one before. What a write that was cut off has left behind the bytes that count is
// overwritten by the next one. (Append first, then move one small pointer: as log-structured file
// systems do, and databases with a write-ahead log.)
//
// Ranks share the folder. Each appends the states that it holds to a file of its own (`states.1`,
// ...), and only when all have done so does the first one replace the small file. Any number of
// ranks can go on from there: they share out the files to be read. (One file for all would need a
// file system on which several machines may write to one block.)
//
// The visited set is not written: it is made of the states again, at some millions a second, which
// costs less than to write and read it, and takes no second format that could go wrong.
//
// Any build can go on from the states if they mean the same to it. If they do not, the search
// begins again. Its states then go to files of the other name (`states` or `states-b`), and the old
// files are removed once the small file refers to the new ones.
//
// What is refused rather than believed: a folder that holds something else, a file with a byte that
// is not as it was written (see `durable_file.h` for what that protects against), and a folder
// that another process works in (a lock of the system, which ends with its process).
//
// The folder is held open, not looked up again by its name. If it is moved, the search goes on
// writing to it in its new place. If it or a file in it is deleted, nothing more is written, and
// what was written is not claimed to be there: a new folder of the same name may be somebody
// else's.
//
// Rejected: a snapshot of the tables (as TLC does: larger than the states, and it has to be
// consistent with the queue); marks at the ends of levels only (a level may last half an hour);
// writing from a second thread while the search goes on (it would have to compete for two cores;
// what is written in one go takes about a second for each gigabyte).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <system_error>
#include <vector>

#include "explorer/base/durable_file.h"
#include "explorer/checkpoint/manifest.h"
#include "explorer/options.h"
#include "explorer/ranks/ranks.h"
#include "explorer/store/record_layout.h"

namespace scrutineer {

/// A checkpoint that cannot be begun or taken up. `what()` names the file or the folder, what is
/// wrong, and what is accepted.
class CheckpointError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The stored states are intact, but this search cannot go on from them; `what()` says why.
class UnusableStates : public CheckpointError {
 public:
  using CheckpointError::CheckpointError;
};

/// Whether the folder holds a checkpoint, of whatever search and in whatever condition.
[[nodiscard]] bool is_checkpoint(const std::string& folder);

/// One search at a time. Not for several threads. On several ranks `begin`, `open`,
/// `require_intact`, `write` and `complete` are collective; `ranks` must outlive it, and be those
/// of the search.
class Checkpoint {
 public:
  /// Begins one for a search that has not begun, and writes it. `folder` is made if there is none;
  /// `subject` is a JSON value that says what is checked. Throws CheckpointError if the folder
  /// holds anything, or cannot be written to.
  [[nodiscard]] static Checkpoint begin(const std::string& folder, const std::string& subject,
                                        Ranks& ranks = Ranks::alone());

  /// Opens one to go on from. Throws CheckpointError.
  [[nodiscard]] static Checkpoint open(const std::string& folder, Ranks& ranks = Ranks::alone());

  /// Where the folder is now.
  [[nodiscard]] std::string folder() const { return folder_.path(); }
  [[nodiscard]] int descriptor() const { return folder_.descriptor(); }
  [[nodiscard]] const std::string& subject() const { return manifest_.subject; }
  /// Of the last checkpoint that was written or opened; none before the first, or if it is lost.
  [[nodiscard]] const std::optional<SearchPosition>& position() const { return manifest_.position; }
  [[nodiscard]] bool is_complete() const { return manifest_.is_complete; }
  /// Whether it was opened in a format whose states cannot be read. It has no position then.
  [[nodiscard]] bool is_obsolete() const { return manifest_.is_obsolete; }
  /// Whether the last write found its files deleted, or others in their place.
  [[nodiscard]] bool is_lost() const { return is_lost_; }

  [[nodiscard]] const auto& learned() const { return manifest_.learned; }

  /// These change the folder only with the next write. `begin_again` gives up the position, and
  /// what was learned.
  void set_learned(std::vector<std::vector<std::uint64_t>> all) {
    manifest_.learned = std::move(all);
  }
  void set_subject(std::string subject) { manifest_.subject = std::move(subject); }
  void begin_again();

  /// Call it before any `read`. Throws CheckpointError unless the states are as they were written.
  void require_intact();
  /// The positions [from, to) of an opened checkpoint, each slab with the rank that is to read it.
  /// REQUIRES: they are there, by `position()`.
  [[nodiscard]] std::vector<SlabRange> slabs(std::uint64_t from, std::uint64_t to) const;
  /// The records of one of this rank's slabs. Throws CheckpointError if they cannot be read.
  [[nodiscard]] Bytes read(const SlabRange& slab);
  /// A CheckpointError for states that cannot be what was written, for the reason given.
  [[nodiscard]] CheckpointError damage(const std::string& reason, std::size_t file = 0) const;

  using Sink = std::function<void(std::span<const char>)>;
  /// Writes a checkpoint: `records` is called with a sink that takes, in order and in pieces of any
  /// size, the records of this rank that the last checkpoint does not have. Returns whether it is
  /// there; if not, `failure` says why, and the last one is as it was unless it is lost. Throws
  /// std::logic_error if the records are not as many as the position tells.
  bool write(const SearchPosition& position, const std::function<void(const Sink&)>& records);
  /// Notes that the search came to its end by itself; as `write`.
  bool complete();
  /// Why the last write did not succeed; empty if it did.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  [[nodiscard]] std::uint64_t states_bytes() const { return manifest_.states_bytes; }

 private:
  // A file of states that this rank reads; the one of its own number it writes too.
  struct StatesFile {
    DurableFile file;
    FileChecksum sum = {};  // of the states read, or written
  };

  Checkpoint(HeldFolder folder, Ranks& ranks);
  [[nodiscard]] static Checkpoint join(const std::string& folder, Ranks& ranks);
  void admit_others();

  [[nodiscard]] std::string manifest_path() const { return folder() + "/checkpoint.json"; }
  [[nodiscard]] CheckpointError unreadable(std::size_t file, const std::system_error& error) const;
  [[nodiscard]] bool is_own() const;
  void read_manifest();
  void open_states();
  [[nodiscard]] StatesFile& states(std::size_t file);
  [[nodiscard]] Bytes read_bytes(std::size_t file, std::uint64_t place, std::size_t size);
  void forget_states();
  [[nodiscard]] std::uint64_t append(const std::function<void(const Sink&)>& records,
                                     FileChecksum& sum);
  [[nodiscard]] bool replace_manifest(CheckpointManifest next);
  void attempt(const std::function<void()>& step);
  [[nodiscard]] bool end_attempts();

  HeldFolder folder_;
  Ranks* ranks_;
  DurableFile lock_;
  std::map<std::size_t, StatesFile> states_;  // by number
  CheckpointManifest manifest_;               // what the folder has
  std::string failure_;
  bool is_lost_ = false;
};

// -------------------------------------------------------------------------------------------------
// What a search tells of its checkpoint.

/// Tells whoever watches a search what its checkpoint has, after a write that took so long.
/// REQUIRES: the options have one.
inline void tell_of_checkpoint(const SearchOptions& options, std::chrono::duration<double> seconds,
                               bool is_last) {
  if (!options.on_checkpoint) return;
  const Checkpoint& folder = *options.checkpoint;
  CheckpointNote note;
  note.states = folder.position() ? folder.position()->states_found() : 0;
  note.bytes = folder.states_bytes();
  note.seconds = seconds;
  note.is_last = is_last;
  note.failure = folder.failure();
  options.on_checkpoint(note);
}

}  // namespace scrutineer
