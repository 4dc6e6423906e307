// Where in the user's source a step has done something.
//
// A site carries its own lines of source. So a trace still shows the bug after the file is mended,
// and whoever opens a trace reads no other file.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace scrutineer {

/// One call of a stack. Its function and its excerpt are safe to print.
struct SourceLine {
  std::string file;  // as it opens from the working folder
  std::size_t line = 0;
  std::string function = {};
  std::map<std::size_t, std::string> excerpt = {};  // by number; empty if the file was not readable

  [[nodiscard]] bool is_at(const SourceLine& other) const {
    return file == other.file && line == other.line;
  }
};

struct Site : SourceLine {
  std::string source_event = {};          // "n.term = 2"
  std::vector<SourceLine> callers = {};   // the innermost first
  std::vector<std::string> changes = {};  // members of the view, "(state)", "(disk)", "(network)"
  std::size_t step = 0;
  std::size_t lane = 0;
  /// These lines of the same file define the script or the statement that the site sends.
  std::map<std::size_t, std::string> definition = {};

  /// Says whether a thread only waits at this line.
  [[nodiscard]] bool is_wait() const { return changes == std::vector<std::string>{"(waits)"}; }
};

}  // namespace scrutineer
