// Lines that a terminal broke at its width: so does a log come out of tmux, of `fold`, of a mail.
//
// "became leader at term 12" must not be read as "term 1". Such a log has a longest line of which
// there are several, and what follows each of them does not begin as other lines do. These are
// joined again. Lines that were broken at spaces cannot be told from others: they stay as they are,
// and what they say is counted as not understood.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "audit/reading/lines.h"

namespace scrutineer::audit {

class WrappedLines {
 public:
  /// `sample` is the beginning of the log, or empty to join nothing. `lines` outlives this object.
  WrappedLines(LogLines& lines, std::string_view sample);

  /// The next line as its program wrote it, valid until the next call; false after the last one.
  [[nodiscard]] bool next(std::string_view& line);
  /// How many lines of the log it was.
  [[nodiscard]] std::uint64_t pieces() const { return pieces_; }
  /// Whether it had no end (`LogLines::is_unfinished`).
  [[nodiscard]] bool is_unfinished() const { return is_unfinished_; }

  /// At how many characters lines were broken; 0 if they were not.
  [[nodiscard]] std::size_t width() const { return width_; }

 private:
  [[nodiscard]] bool is_beginning(std::string_view line) const;

  LogLines& lines_;
  std::size_t width_ = 0;
  std::vector<std::string> usual_;  // how lines begin
  std::string line_;
  std::string ahead_;  // the line after it
  bool has_ahead_ = false;
  std::uint64_t pieces_ = 0;
  bool is_unfinished_ = false;
};

}  // namespace scrutineer::audit
