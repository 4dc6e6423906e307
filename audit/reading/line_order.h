// Logs that begin with their newest line: so do most web pages export them.
//
// Read as they come, they would say that every term went back. The first few times tell which way a
// log goes; then either these lines are all that is kept, or the whole log is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "audit/reading/stamp.h"

namespace scrutineer::audit {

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

}  // namespace scrutineer::audit
