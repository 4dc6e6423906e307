// Standard output and standard error pass through this stream, so that no command of the program
// can let a user's text become a workflow command.
#pragma once

#include <mutex>
#include <ostream>

#include "traces/text/escaping.h"

namespace scrutineer::cli {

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

}  // namespace scrutineer::cli
