// Files that outlive a crash, and folders that stay the same whatever becomes of their names.
//
// A file is read only if it is a regular one: a pipe may never be written to, a device never end.
// What a program works in for hours is held open: its user may move the folder, delete it, and make
// a new one of the same name for something else, which a path alone would lead to.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "explorer/base/state_hash.h"

namespace scrutineer {

/// A thing that is no file to be read. `what()` completes "PATH: ": "is a directory", "is no
/// regular file", "is larger than 64 MiB".
class UnfitFile : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// An open regular file. Every function throws std::system_error for what the system refuses.
class DurableFile {
 public:
  enum class Mode { read, write };  // write: also read; the file is made if there is none

  /// `folder`: an open folder in which a relative path begins. Throws UnfitFile.
  DurableFile(const std::string& path, Mode mode, std::optional<int> folder = std::nullopt);
  /// Takes over a file that is open.
  explicit DurableFile(int descriptor) : file_(descriptor) {}
  ~DurableFile();
  DurableFile(DurableFile&& other) noexcept : file_(std::exchange(other.file_, -1)) {}
  DurableFile& operator=(DurableFile&& other) noexcept {
    std::swap(file_, other.file_);
    return *this;
  }

  [[nodiscard]] int descriptor() const { return file_; }
  [[nodiscard]] std::uint64_t size() const;
  /// All of the bytes, at `place`.
  void write(std::uint64_t place, std::span<const char> bytes);
  /// As many as there are from `place` on; returns how many.
  [[nodiscard]] std::size_t read(std::uint64_t place, std::span<char> bytes) const;
  void truncate(std::uint64_t size);
  /// Returns when all that was written is on the disk.
  void sync();
  /// Makes this file one's own as long as it is open. False if it is somebody else's.
  [[nodiscard]] bool lock();
  /// Whether the name in this open folder is that of this file.
  [[nodiscard]] bool is_named(const std::string& name, int folder) const;

 private:
  int file_ = -1;
};

/// The whole text of a regular file. Throws UnfitFile, also if it has more than `bytes_max`, and
/// std::system_error.
[[nodiscard]] std::string read_whole_file(const std::string& path, std::uint64_t bytes_max,
                                          std::optional<int> folder = std::nullopt);

/// The same, or nothing if there is no file of this name.
[[nodiscard]] std::optional<std::string> read_if_there(const std::string& path,
                                                       std::uint64_t bytes_max);

/// An open folder. Every function throws std::system_error for what the system refuses.
class HeldFolder {
 public:
  explicit HeldFolder(std::string path);
  ~HeldFolder();
  HeldFolder(HeldFolder&& other) noexcept
      : path_(std::move(other.path_)), folder_(std::exchange(other.folder_, -1)) {}
  HeldFolder& operator=(HeldFolder&&) = delete;

  [[nodiscard]] int descriptor() const { return folder_; }
  /// Where it is: as it was named, or where it was moved to if the system knows. The old name if it
  /// is nowhere.
  [[nodiscard]] std::string path() const;
  /// The names in it.
  [[nodiscard]] std::vector<std::string> names() const;
  [[nodiscard]] bool has(const std::string& name) const;
  /// Writes the text to `name`.tmp, forces it to the disk and renames it. After an error `name` is
  /// what it was. The name itself is on the disk only after `sync`.
  void replace(const std::string& name, const std::string& text) const;
  /// Returns whether there was such a file and it is gone. Throws nothing.
  [[nodiscard]] bool remove(const std::string& name) const;
  /// Returns when the names in it are on the disk.
  void sync() const;

 private:
  std::string path_;
  int folder_ = -1;
};

// -------------------------------------------------------------------------------------------------
// A checksum of bytes that are written, or read, piece by piece.
//
// Sixty-four bits, by the multiplications of `state_hash.h`, eight bytes at a time: faster than any
// disk, and the pieces need not be those of the writer. It protects against accidents: a disk or a
// copy that lost or changed bytes (one in 2^64 of them would go unseen), a file of another run.
// Against somebody who changes a file on purpose it does nothing. Rejected: CRC-32, which misses
// one accident in four billion of those that are no short bursts; a checksum for each piece, which
// is a list that grows and finds no more.

/// Of all bytes added so far, in their order. The value is that of a little-endian machine only on
/// one: files that carry it say so.
class FileChecksum {
 public:
  void add(std::span<const char> bytes) {
    size_ += bytes.size();
    while (begun_count_ != 0 && !bytes.empty()) {
      begin_word(bytes.front());
      bytes = bytes.subspan(1);
    }
    for (; bytes.size() >= sizeof(std::uint64_t); bytes = bytes.subspan(sizeof(std::uint64_t))) {
      std::uint64_t word = 0;
      std::memcpy(&word, bytes.data(), sizeof word);
      mix(word);
    }
    for (const char byte : bytes) begin_word(byte);
  }

  [[nodiscard]] std::uint64_t value() const {
    FileChecksum whole = *this;
    while (whole.begun_count_ != 0) whole.begin_word(0);
    whole.mix(size_);
    return detail::fold_multiply(whole.sum_, detail::hash_final);
  }

 private:
  void mix(std::uint64_t word) { sum_ = detail::fold_multiply(sum_ ^ word, detail::hash_factor); }
  void begin_word(char byte) {
    begun_[begun_count_++] = byte;
    if (begun_count_ < begun_.size()) return;
    std::uint64_t word = 0;
    std::memcpy(&word, begun_.data(), sizeof word);
    mix(word);
    begun_count_ = 0;
  }

  std::uint64_t sum_ = detail::hash_seed;
  std::uint64_t size_ = 0;
  std::array<char, sizeof(std::uint64_t)> begun_{};  // a word that is not complete yet
  std::size_t begun_count_ = 0;
};

}  // namespace scrutineer
