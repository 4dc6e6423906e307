// Where the program writes and reads; tests give it strings.
#pragma once

#include <cstddef>
#include <iosfwd>
#include <mutex>
#include <ostream>
#include <string>

#include "explorer/ranks/ranks.h"
#include "traces/text/escaping.h"

namespace scrutineer::cli {

// -------------------------------------------------------------------------------------------------
// What the reader of an output can see: how wide it is, colors, glyphs beyond ASCII.

/// The defaults are those of tests: no terminal, 100 columns, all glyphs.
struct Terminal {
  bool is_terminal = false;
  std::size_t columns = 100;
  bool may_color = false;
  bool use_unicode = true;
};

/// What to assume of a file that is written beside an output at `terminal`.
[[nodiscard]] inline Terminal file_beside(const Terminal& terminal) {
  return {false, 100, false, terminal.use_unicode};
}

/// The terminal behind a file descriptor, or what to assume of a file or a pipe. Its width is the
/// system's or else that of $COLUMNS; 100 for what is no terminal, whatever $COLUMNS says, so that
/// a log does not depend on the window that it was made in. Colors on a terminal, unless $NO_COLOR
/// is set (no-color.org) or $TERM is "dumb". Glyphs beyond ASCII where the locale is UTF-8.
[[nodiscard]] Terminal describe_terminal(int descriptor);

struct Streams {
  std::ostream& out;
  std::ostream& err;
  bool is_err_terminal = false;
  std::istream* in = nullptr;   // null: nothing comes from there
  bool is_in_terminal = false;  // somebody is there to be prompted
  Terminal out_terminal = {};
  Ranks* ranks = &Ranks::alone();  // the processes of the job; only the first one is heard
};

// -------------------------------------------------------------------------------------------------
// Standard output and standard error pass through this stream, so that no command of the program
// can let a user's text become a workflow command.

/// It has no buffer and allocates nothing.
class InertStream : private std::streambuf, public std::ostream {
 public:
  explicit InertStream(std::ostream& target) : std::ostream(this), target_(target) {}

  /// The stream behind `out`, for the program's own workflow commands.
  static std::ostream& behind(std::ostream& out) {
    const auto* const inert = dynamic_cast<InertStream*>(&out);
    return inert == nullptr ? out : inert->target_;
  }

 private:
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    const std::lock_guard lock(writing_);
    std::streamsize done = 0;
    for (std::streamsize at = 0; at < size; ++at) {
      const std::string_view escape = filter_.escape_of(text[at]);
      if (escape.empty()) continue;
      target_.write(text + done, at - done) << escape;
      done = at + 1;
    }
    return target_.write(text + done, size - done) ? size : 0;
  }
  int overflow(int byte) override {
    const char c = static_cast<char>(byte);
    return xsputn(&c, 1) == 1 ? byte : std::char_traits<char>::eof();
  }
  int sync() override { return target_.flush() ? 0 : -1; }

  std::ostream& target_;
  std::mutex writing_;  // a search reports its progress from another thread
  CommandFilter filter_;
};

// -------------------------------------------------------------------------------------------------
// A report on the terminal of a person: no line wider than the window, and a verdict that stands
// out.

/// Breaks the lines of more than `columns` (0: none) at spaces, under the text that they begin
/// with, and colors the verdict if `use_color`. Lines that have colors already stay as they are.
/// Scripts read the verdict as one line, so only a terminal gets it broken.
[[nodiscard]] std::string fitted(const std::string& text, std::size_t columns, bool use_color,
                                 bool is_terminal);

}  // namespace scrutineer::cli
