// The lines of a log as it comes: plain, or packed by gzip or zstd, from a file or a pipe. Logs are
// read once from front to end, and no more than a line and a block of them is in memory.
#pragma once

#include <cstddef>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "traces/text/decoding.h"

namespace scrutineer::audit {

/// A longer line comes in pieces of this size, and then its shorter rest.
inline constexpr std::size_t line_bytes_max = std::size_t{1} << 20U;

/// Whether a file with this beginning is packed by gzip or zstd.
[[nodiscard]] bool is_packed(std::string_view begin);

/// Bytes as they were before they were packed.
class Unpacker;

class LogLines {
 public:
  /// `in` outlives this object.
  explicit LogLines(std::istream& in);
  ~LogLines();
  LogLines(const LogLines&) = delete;
  LogLines& operator=(const LogLines&) = delete;

  /// The next line without its end, valid until the next call; false after the last one.
  [[nodiscard]] bool next(std::string_view& line);

  /// The lines that come next, as far as they are in memory; nothing is taken from them.
  [[nodiscard]] std::string_view peek();

  /// Whether the last line had no end: the log may have been cut off there.
  [[nodiscard]] bool is_unfinished() const { return is_unfinished_; }

  /// Nothing more is read than what is in memory already.
  void end_here() { is_ended_ = true; }

  /// Why the rest of the log could not be unpacked or decoded; empty if it could.
  [[nodiscard]] const std::string& damage() const;

 private:
  bool fill();

  std::unique_ptr<Unpacker> unpacker_;
  TextDecoder decoder_;
  std::vector<char> text_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  bool is_ended_ = false;
  bool is_unfinished_ = false;
};

}  // namespace scrutineer::audit
