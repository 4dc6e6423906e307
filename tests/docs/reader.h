// The commands of documents as a reader runs them, and which of them need not run again.
#pragma once

#include <algorithm>
#include <filesystem>
#include <functional>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "tests/cli/json_run.h"
#include "tests/docs/markdown.h"
#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {

/// A command among those of its document.
struct ReaderCommand : ConsoleCommand {
  std::set<std::size_t> needs;  // the earlier commands whose files reach it, by their index
  /// Equal for two commands if their words, exit statuses and example files are, and also those of
  /// the commands that they need.
  std::string key;
};

/// README.md and the Markdown files in docs/ and examples/; relative to the tree, sorted.
inline std::vector<std::string> documents_in(const std::filesystem::path& tree) {
  std::vector<std::string> paths = {"README.md"};
  for (const char* folder : {"docs", "examples"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(tree / folder)) {
      if (entry.path().extension() != ".md") continue;
      paths.push_back(entry.path().lexically_relative(tree).string());
    }
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

/// The first group of every match.
inline std::set<std::string> matches_in(const std::string& text, const std::regex& form) {
  std::set<std::string> found;
  for (std::sregex_iterator at(text.begin(), text.end(), form), end; at != end; ++at) {
    found.insert(at->str(1));
  }
  return found;
}

/// A digest of the names and texts of the files at a path, which may be a pattern or a folder. A
/// package of Go stands for its module, and a suite brings the files that it names.
inline std::string digest_of_example(const std::filesystem::path& tree, const std::string& path) {
  namespace fs = std::filesystem;
  static const std::regex neighbour(R"("(\.\./[^":]+))");
  std::string paths = path;
  for (fs::path folder = path; !folder.empty(); folder = folder.parent_path()) {
    if (fs::exists(tree / folder / "go.mod")) paths = folder.string();
  }
  if (path.ends_with(".toml") && fs::exists(tree / path)) {
    for (const std::string& named : matches_in(read_file((tree / path).string()), neighbour)) {
      paths += " " + (fs::path(path).parent_path() / named).string();
    }
  }
  return run_shell("cd '" + tree.string() + "' && find -L " + paths +
                   " -type f -exec cksum {} + | LC_ALL=C sort | cksum")
      .out;
}

/// The names in the reader's folder that a command may write. A name too many costs only time.
inline std::set<std::string> names_written_by(const std::filesystem::path& tree,
                                              const std::string& command) {
  static const std::regex script(R"(< ?(examples/\S+))");
  static const std::regex file(R"((?:> ?|--[a-z-]+ |save!? )([\w-]+\.[\w.]+)(?=\s|$))");
  static const std::regex folder(
      R"((?:--checkpoint|--cache|--into|--html|resume|init go) ([\w-]+))");
  std::string text = command;
  for (const std::string& path : matches_in(command, script)) {
    text += "\n" + read_file((tree / path).string());
  }
  std::set<std::string> names = matches_in(text, file);
  names.merge(matches_in(text, folder));
  return names;
}

/// The commands of a document that begin with `start`.
inline std::vector<ReaderCommand> reader_commands(const std::filesystem::path& tree,
                                                  const std::string& document,
                                                  const std::string& start = "scrutineer ") {
  static const std::regex example(R"((examples/[^ :']+))");
  static const std::regex word(R"(([\w.-]+))");
  std::vector<ReaderCommand> commands;
  std::vector<std::string> own_keys;
  std::vector<std::set<std::string>> written;
  for (const ConsoleCommand& read : console_commands(read_file((tree / document).string()))) {
    if (!read.text.starts_with(start)) continue;
    ReaderCommand command{read, {}, {}};
    own_keys.push_back(read.text + " # exit " + std::to_string(read.exit_status) + "\n");
    for (const std::string& path : matches_in(read.text, example)) {
      own_keys.back() += digest_of_example(tree, path);
    }
    for (const std::string& name : matches_in(read.text, word)) {
      for (std::size_t k = 0; k < commands.size(); ++k) {
        if (!written[k].contains(name)) continue;
        command.needs.insert(k);
        command.needs.insert(commands[k].needs.begin(), commands[k].needs.end());
      }
    }
    for (const std::size_t k : command.needs) command.key += own_keys[k];
    command.key += own_keys.back();
    written.push_back(names_written_by(tree, read.text));
    commands.push_back(command);
  }
  return commands;
}

/// Remembers which commands have run, so that each runs once.
class CommandsSeen {
 public:
  using Filter = std::function<bool(const ReaderCommand&)>;

  /// The wanted commands of a document that are new, with those that they need, in order. From now
  /// on they count as seen.
  std::vector<ReaderCommand> take_new(const std::vector<ReaderCommand>& commands,
                                      const Filter& is_wanted = {}) {
    std::set<std::size_t> chosen;
    for (std::size_t k = 0; k < commands.size(); ++k) {
      if ((is_wanted && !is_wanted(commands[k])) || keys_.contains(commands[k].key)) continue;
      chosen.insert(k);
      chosen.insert(commands[k].needs.begin(), commands[k].needs.end());
    }
    std::vector<ReaderCommand> taken;
    for (const std::size_t k : chosen) {
      keys_.insert(commands[k].key);
      taken.push_back(commands[k]);
    }
    return taken;
  }

 private:
  std::set<std::string> keys_;
};

/// The XDG_CACHE_HOME for a command. Go code is built where all tests build it, so that the
/// rewriter and the runtime are compiled once. Results of suites must not outlast the test.
inline std::string cache_for(const std::string& command, const std::string& fresh_folder) {
  const bool builds_go = has(command, " --go ") || has(command, " init go ");
  return builds_go ? test_paths::artefacts() + "/go-cache" : fresh_folder;
}

/// Returns the folder of a Go that is newer than Debian's, or "" if none can be had. The slow
/// commands need it for their current client libraries.
inline const std::string& new_go_folder() {
  static const std::string folder = [] {
    const ProgramResult go = run_shell("'" + test_paths::source() + "/tests/go/toolchain.sh' 26 '" +
                                       test_paths::artefacts() + "/go-cache/toolchains'");
    if (go.exit_status != 0) return std::string();
    return std::filesystem::path(lines_of(go.out).back()).parent_path().string();
  }();
  return folder;
}

/// The shell's line for a command of a document. A budget in calls replaces a sweep's time limit,
/// except at full size. A first build of Go code could use up that limit, so a dry run comes first.
/// It refuses code that can only be simulated, but has built it by then.
inline std::string reader_line(const std::string& command, const std::string& fresh_folder) {
  static const std::regex swept(R"(^scrutineer sweep .*(--go \S+))");
  std::string line = "export XDG_CACHE_HOME='" + cache_for(command, fresh_folder) + "' && ";
  // A sweep that holds uses up its budget, and its page sets --time-limit. The others end early.
  const std::string calls = has(command, "--time-limit") ? "60k" : "600k";
  if (!runs_all()) return line + "SCRUTINEER_SWEEP_CALLS=" + calls + " timeout 1200 " + command;
  for (const std::string& package : matches_in(command, swept)) {
    line += "scrutineer check --dry-run " + package + " >/dev/null 2>&1; ";
  }
  return line + "timeout 1200 " + command;
}

/// A working folder of a reader of today's manual: the examples in it, the program on the path.
class ReaderFolder : public TemporaryFolder {
 public:
  // A report names a file by its real place, so a link to the examples would not do.
  ReaderFolder() {
    std::filesystem::copy(test_paths::source() + "/examples", path() + "/examples",
                          std::filesystem::copy_options::recursive);
  }

  /// Once a command has built Go, the later ones share its cache, which has the last finding.
  [[nodiscard]] ProgramResult run(const std::string& command) {
    cache_ = cache_for(command, cache_);
    return run_shell("cd '" + path() + "' && export PATH=\"" + programs_ + ":$PATH\" && " +
                     reader_line(command, cache_));
  }

  void put_on_path(const std::string& folder) { programs_ += ":" + folder; }

 private:
  std::string cache_ = path() + "/cache";
  std::string programs_ = std::filesystem::path(test_paths::program()).parent_path().string();
};

namespace manual {
namespace fs = std::filesystem;
inline const fs::path root = test_paths::source();
}  // namespace manual

}  // namespace scrutineer::test
