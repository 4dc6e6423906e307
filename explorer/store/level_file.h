// A file for the levels of a search.
//
// The file has no name: it is removed from its folder as soon as it is open, so that the system
// takes it away however the process ends, by SIGKILL too. It is made at the first `reserve`. Room
// is reserved before it is written to, so a full disk shows while nothing is half done. A folder
// that is itself in memory (tmpfs) is refused: the file would take the same memory, and nobody
// would count it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "explorer/base/durable_file.h"

namespace scrutineer {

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

}  // namespace scrutineer
