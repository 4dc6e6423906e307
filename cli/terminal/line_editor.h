// A line typed at a terminal, with history and Tab. (libedit, and not readline: its licence leaves
// this program under its own.)
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace scrutineer::cli {

class LineEditor {
 public:
  /// Reads from standard input. `offers` are the lines that Tab completes, asked at each Tab.
  explicit LineEditor(std::function<std::vector<std::string>()> offers);
  LineEditor(const LineEditor&) = delete;
  LineEditor& operator=(const LineEditor&) = delete;
  ~LineEditor();

  /// The next line without its end; nothing at the end of input. Ctrl-C empties the line.
  [[nodiscard]] std::optional<std::string> read();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

/// What Tab makes of a line: the longest beginning that all offers of this beginning share; the
/// line itself if there is none.
[[nodiscard]] std::string completed(const std::string& line,
                                    const std::vector<std::string>& offers);

}  // namespace scrutineer::cli
