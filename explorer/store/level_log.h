// The records of states in the order in which they were found: the levels.
//
// Idea: the visited set knows only whether a state is there. The frontier, the drawn graph and the
// way to a counterexample need the states of a level, in an order that is the same in every run. So
// each new state is also written here. The log is written in sequence and read in sequence, so a
// file serves nearly as well as memory. It is a row of chunks, each in memory or in the file.
//
// Rejected: parent pointers (4 to 8 bytes a state for good); marks of the level in the table (the
// least predecessor cannot be told from them in a directed graph, where edges lead back over any
// number of levels); a mapped file (its pages count as the process's, and a fault is a signal).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "explorer/base/durable_file.h"
#include "explorer/store/mapped_pages.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// A file for the levels of a search.
//
// The file has no name: it is removed from its folder as soon as it is open, so that the system
// takes it away however the process ends, by SIGKILL too. It is made at the first `reserve`. Room
// is reserved before it is written to, so a full disk shows while nothing is half done. A folder
// that is itself in memory (tmpfs) is refused: the file would take the same memory, and nobody
// would count it.

/// Several threads may `read` and `write` at once.
class LevelFile {
 public:
  /// `folder`: where to make the file.
  explicit LevelFile(std::string folder) : folder_(std::move(folder)) {}

  /// The place of so many new bytes, or nothing if there is none, now and from then on. The last
  /// twentieth of a disk, at most 1 GiB, is left to others.
  [[nodiscard]] std::optional<std::uint64_t> reserve(std::uint64_t bytes);
  /// From now on it leaves so many bytes more, if this open folder is on the same disk.
  void leave_room(int folder, std::uint64_t bytes) {
    other_folder_ = folder;
    other_bytes_ = bytes;
  }

  /// Both throw std::runtime_error if the disk fails.
  void write(std::uint64_t place, std::span<const char> bytes);
  void read(std::uint64_t place, std::span<char> bytes) const;

  /// Bytes in the file.
  [[nodiscard]] std::uint64_t size() const { return size_; }
  /// Why nothing more is reserved; empty while all is well.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  /// Whether that is for want of room.
  [[nodiscard]] bool is_full() const { return is_full_; }

 private:
  void grow(std::uint64_t bytes);

  std::string folder_;
  std::optional<DurableFile> file_;
  std::uint64_t size_ = 0;
  int other_folder_ = -1;
  std::uint64_t other_bytes_ = 0;
  std::string failure_;
  bool is_full_ = false;
};

/// Places count bytes from the beginning of the log. Several threads may `read` and `write`
/// different bytes at once; both throw as LevelFile does.
class LevelLog {
 public:
  /// `file` must outlive it.
  explicit LevelLog(LevelFile& file) : file_(file) {}

  /// Makes room for the bytes below `end`. Throws std::bad_alloc.
  void extend_to(std::uint64_t end);
  void write(std::uint64_t place, std::span<const char> bytes);
  void read(std::uint64_t place, std::span<char> bytes) const;

  /// The bytes below `end` are not read again; their room serves for later ones.
  void forget_below(std::uint64_t end);
  /// Forgets all bytes, and frees their memory.
  void clear();
  /// Moves all bytes to the file, later ones too. Those that the file refuses stay in memory.
  void move_to_file();

  /// In memory.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  struct Chunk {
    std::uint64_t begin = 0;
    std::size_t bytes = 0;
    std::unique_ptr<MappedPages> pages = nullptr;  // null: it is in the file
    std::uint64_t place_in_file = 0;
  };
  template <class Byte, class F>
  void for_each_piece(std::uint64_t place, std::span<Byte> bytes, const F& f) const;

  LevelFile& file_;
  bool is_in_file_ = false;
  std::deque<Chunk> chunks_;
  std::uint64_t end_ = 0;  // of the last chunk
  std::uint64_t bytes_ = 0;
};

}  // namespace scrutineer
