// Logs that were damaged on their way to us: reversed, wrapped, or cut off.
//
// A line is about elections if it contains its format's words for one, even when the rest is cut
// off. The audit cannot use that line if it matches no rule or lacks its server's name; if it is
// binary, cut off, invalid JSON, or several messages in one; or if it reaches 1 MiB, nests JSON
// more than 100 deep, or has 8 wrappings. Nor may the line end the file with a number or name and
// no line end, because `term 1` may be the start of `term 12`.
//
// The newest file of a rotation may be empty. A file without lines about elections cannot be
// checked unless some line lists the members. A compressed file may have several members or frames,
// skippable frames and trailing zeros.
//
// A reversed log that spans under three seconds, with whole seconds only, is not recognised.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "audit/reading/format.h"
#include "audit/reading/lines.h"
#include "audit/reading/message.h"
#include "audit/reading/stamp.h"

namespace scrutineer::audit {

// -------------------------------------------------------------------------------------------------
// Logs that begin with their newest line: so do most web pages export them.
//
// Read as they come, they would say that every term went back. The first few times tell which way a
// log goes; then either these lines are all that is kept, or the whole log is.

class LineOrder {
 public:
  struct Line {
    std::uint64_t number = 0;  // in the log, from 1
    std::string text;
  };

  /// The next line of the log. Whether it is kept: else it is to be read at once.
  [[nodiscard]] bool keeps(std::string_view line, std::uint64_t number);
  /// Whether what is kept waits for nothing more. Then all that comes can be read as it comes.
  [[nodiscard]] bool is_oldest_first() const { return is_known_ && !is_newest_first(); }
  [[nodiscard]] bool is_newest_first() const { return seconds_.go_back() || steps_.go_back(); }
  /// The log is newest first, and longer than what can be kept.
  [[nodiscard]] bool is_too_long() const { return bytes_ > bytes_max; }

  /// What is kept, the oldest line first; once.
  [[nodiscard]] std::vector<Line> take();

 private:
  struct Changes {
    int back = 0;
    int forth = 0;
    [[nodiscard]] bool go_back() const { return back >= 2 && back > 3 * forth; }
  };

  void note(const Stamp& stamp);

  static constexpr std::size_t bytes_max = std::size_t{1} << 29U;

  std::vector<Line> kept_;
  std::size_t bytes_ = 0;
  Stamp last_;
  // How often the time went back and forth, until the order is known. An export that sorts by a
  // coarser time than the lines have keeps their order within each of its steps.
  Changes steps_;
  Changes seconds_;
  bool is_known_ = false;
};

/// Looks at the lines of a log, one by one.
class LineSorting {
 public:
  void see(std::string_view line, Time time);
  /// Whether all lines are in the order of their letters, as a log can be by chance.
  [[nodiscard]] bool can_be_sorted() const {
    constexpr int asked = 5;
    return pairs_ >= asked && (unsorted_ == 0 || unsorted_words_ == 0);
  }
  /// The same, and that is no chance: many lines have the time of the one before them.
  [[nodiscard]] bool is_sorted() const {
    constexpr int asked = 10;
    return ties_ >= asked && can_be_sorted();
  }

 private:
  std::string last_;
  Time time_ = no_time;
  int pairs_ = 0;
  int ties_ = 0;
  int unsorted_ = 0;        // by their bytes
  int unsorted_words_ = 0;  // as most locales sort, which pass over what is no letter
};

// -------------------------------------------------------------------------------------------------
// Lines that a terminal broke at its width: so does a log come out of tmux, of `fold`, of a mail.
//
// "became leader at term 12" must not be read as "term 1". Such a log has a longest line of which
// there are several, and what follows each of them does not begin as other lines do. These are
// joined again. Lines that were broken at spaces cannot be told from others: they stay as they are,
// and what they say is counted as not understood.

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

// -------------------------------------------------------------------------------------------------
// Lines that are not what a program wrote: binary, cut off, or several in one. What they say is not
// trusted; they count as not understood.

[[nodiscard]] bool is_binary(std::string_view line);
/// Whether other data may have taken the place of log lines here.
[[nodiscard]] bool is_overwritten(std::string_view line);

/// The line has a JSON object without its end, or without its beginning.
[[nodiscard]] bool is_cut_json(std::string_view line);

/// Why the values that `rule` found in a message cannot be trusted; usually empty. `words` finds
/// the text of any rule. `is_unfinished`: the log ends in this line, without a line end.
[[nodiscard]] std::string_view fault_in(const MessageReader::Message& message, const LineRule& rule,
                                        const Values& values, const re2::RE2& words,
                                        bool is_unfinished);

}  // namespace scrutineer::audit
