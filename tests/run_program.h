// Starting the real program, or another one, from a test.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace scrutineer::test {

struct ProgramResult {
  int exit_status = -1;  // as a shell tells it: 128 plus the signal's number if it was killed
  std::string out;
  std::string err;
};

/// Runs a shell command line to its end, with standard output and standard error caught apart.
[[nodiscard]] ProgramResult run_shell(const std::string& command_line);

/// Runs the scrutineer program under test with these words, as a shell would take them.
[[nodiscard]] ProgramResult run_scrutineer(const std::string& words);

/// The same within this process, through cli::run: faster, without signals. `input`: what comes
/// on standard input, from no terminal.
[[nodiscard]] ProgramResult run_inside(const std::vector<std::string>& words,
                                       const std::string& input = "");

/// A fresh empty folder, removed with all it holds at the end of its life.
class TemporaryFolder {
 public:
  TemporaryFolder();
  ~TemporaryFolder();
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  [[nodiscard]] const std::string& path() const { return path_; }
  /// Writes a file in it and returns its path.
  std::string write(const std::string& name, const std::string& text) const;

 private:
  std::string path_;
};

/// The whole text of a file; fails the test if there is none.
[[nodiscard]] std::string read_file(const std::string& path);

/// The names of what is in a folder.
[[nodiscard]] inline std::set<std::string> names_in(const std::string& folder) {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    names.insert(entry.path().filename().string());
  }
  return names;
}

/// A report whose lines are whole again, as they were before they were broken at 100 columns.
[[nodiscard]] std::string unbroken(const std::string& report);
/// A report without the command that it ends with, which repeats what was typed.
[[nodiscard]] std::string without_next(const std::string& report);
/// The same, and without its line of costs: what is the same in every run.
[[nodiscard]] std::string steady_part(const std::string& report);

}  // namespace scrutineer::test
