// The rules of house style as pure functions from text to findings; tidy_test.cpp applies them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <initializer_list>
#include <regex>
#include <string>
#include <string_view>
#include <vector>

#include <re2/re2.h>

namespace scrutineer::tidy {

inline constexpr std::size_t max_file_lines = 600;
inline constexpr std::size_t max_columns = 100;

struct SourceFile {
  std::string path;  // relative to the root, with '/'
  std::string text;
};

struct Finding {
  std::string path;
  std::size_t line = 0;  // 0: the finding is about the name, not about a line
  std::string what;
};

using Findings = std::vector<Finding>;

enum class Literals { kept, blanked };

// Returns the lines without their comments and, on demand, with empty literals. It reads each line
// alone, so the inside of a raw string of several lines counts as code.
std::vector<std::string> code_lines(const std::string& text, Literals literals);

// Returns every text file beneath the root, except for git's own and build folders.
std::vector<SourceFile> read_tree(const std::filesystem::path& root);

// Returns the names of the root's entries, those of folders with a '/' at the end.
std::vector<std::string> read_top_level(const std::filesystem::path& root);

// Returns whether the word is one of the words listed.
inline bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// Returns whether the character can be part of an identifier or number (ASCII only).
inline bool is_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

// Returns whether the text ends with the suffix.
inline bool ends_with(std::string_view text, std::string_view suffix) {
  return text.size() >= suffix.size() && text.substr(text.size() - suffix.size()) == suffix;
}

// Returns the lines without their newlines; a last line without a newline counts as a line.
inline std::vector<std::string> split_lines(const std::string& text) {
  std::vector<std::string> lines;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t end = std::min(text.find('\n', from), text.size());
    lines.push_back(text.substr(from, end - from));
    from = end + 1;
  }
  return lines;
}

// Returns "path:line: what", or "path: what" for a finding without a line.
inline std::string to_text(const Finding& finding) {
  const std::string line = finding.line == 0 ? "" : ":" + std::to_string(finding.line);
  return finding.path + line + ": " + finding.what;
}

// Returns "count unit (at most limit)".
inline std::string measure(std::size_t count, const std::string& unit, std::size_t limit) {
  return std::to_string(count) + " " + unit + " (at most " + std::to_string(limit) + ")";
}

// Returns the top-level folder of a relative path, or "" for a top-level file.
inline std::string folder_of(const std::string& path) {
  const std::size_t slash = path.find('/');
  return slash == std::string::npos ? std::string() : path.substr(0, slash);
}

// Returns whether the top-level folder is part of the product.
inline bool is_layer(std::string_view folder) {
  return is_one_of(
      folder, {"model", "properties", "explorer", "traces", "checks", "programs", "audit", "cli"});
}

// Returns whether the path lies in a folder that is under house style.
inline bool is_ours(const std::string& path) {
  return is_layer(folder_of(path)) ||
         is_one_of(folder_of(path), {"adapters", "tests", "bench", "examples"});
}

// Returns whether the path is a C++ file, or a template of one, in a folder under house style.
inline bool is_cpp(const std::string& path) {
  const std::string name = ends_with(path, ".in") ? path.substr(0, path.size() - 3) : path;
  // Their headers are C.
  if (path.starts_with("examples/nodes/") || path.starts_with("adapters/")) return false;
  return is_ours(path) && (ends_with(name, ".h") || ends_with(name, ".hpp") ||
                           ends_with(name, ".cpp") || ends_with(name, ".inl"));
}

// Rule 1: length, width, tabs, trailing white space and the last newline of sources and scripts.
inline Findings check_shape(const SourceFile& file) {
  Findings found;
  const std::string name = file.path.substr(file.path.rfind('/') + 1);
  const bool script = is_one_of(name, {"bootstrap", "CMakeLists.txt"});
  const bool ours = is_ours(file.path) && (ends_with(name, ".sh") || ends_with(name, ".in"));
  const bool top_level = name == file.path;
  if (!is_cpp(file.path) && !ours && !(script && (top_level || is_ours(file.path)))) return found;
  const std::vector<std::string> lines = split_lines(file.text);
  const auto add = [&](std::size_t line, const std::string& what) {
    found.push_back({file.path, line, what});
  };
  // One class, which says at its top why it is so long.
  if (lines.size() > max_file_lines && file.path != "model/packed/model.h") {
    add(lines.size(), measure(lines.size(), "lines in the file", max_file_lines));
  }
  for (std::size_t at = 0; at < lines.size(); ++at) {
    const std::string& line = lines[at];
    const auto is_first_byte = [](char c) { return (static_cast<unsigned char>(c) >> 6U) != 2U; };
    const auto columns = std::count_if(line.begin(), line.end(), is_first_byte);
    const auto width = static_cast<std::size_t>(columns);
    if (width > max_columns) add(at + 1, measure(width, "columns", max_columns));
    if (line.find('\t') != std::string::npos) add(at + 1, "tab character");
    if (!line.empty() && is_one_of(line.substr(line.size() - 1), {" ", "\t", "\r"})) {
      add(at + 1, "trailing white space");
    }
  }
  const bool ends_well = !lines.empty() && !lines.back().empty() && file.text.back() == '\n';
  if (!ends_well) add(lines.size(), "the file does not end with exactly one newline");
  return found;
}

// Whether the file serves every protocol: the search, the kit, suites and reports, the commands.
// (An audit reads the logs of clusters that run Raft, and speaks of their elections.)
inline bool serves_every_protocol(const std::string& path) {
  // The last two read the roles, terms and logs of each protocol that has Raft's members.
  for (const char* own : {"cli/files/protocols.", "traces/raft/", "checks/protocols/raft/",
                          "traces/proofs/", "checks/recovery/"}) {
    if (path.starts_with(own)) return false;
  }
  return is_one_of(folder_of(path), {"explorer", "traces", "checks", "cli"}) ||
         path.starts_with("model/kit/") || path.starts_with("model/packed/") ||
         path.starts_with("model/reduction/");
}

// Rule 3: what serves every protocol does not name one, nor has its words.
inline Findings check_protocol_words(const SourceFile& file) {
  Findings found;
  if (!serves_every_protocol(file.path)) return found;
  const auto names_protocol = [](const std::string& text) {
    for (std::size_t at = 1; at + 4 <= text.size(); ++at) {
      const std::string word = text.substr(at, 4);
      const bool small = text[at - 1] >= 'a' && text[at - 1] <= 'z';
      const bool large = text[at - 1] >= 'A' && text[at - 1] <= 'Z';
      if (word == "raft" && !small && !large) return true;  // "draft" is another word
      if ((word == "Raft" || word == "RAFT") && !large) return true;
    }
    return false;
  };
  const std::vector<std::string> lines = code_lines(file.text, Literals::kept);
  if (names_protocol(file.path)) {
    found.push_back({file.path, 0, "the name of a protocol, in what serves every one"});
  }
  for (std::size_t at = 0; at < lines.size() && is_cpp(file.path); ++at) {
    // Also as a part of a name. (The search has candidates of its own: states that may be new.)
    static const std::regex words("(^|[^a-z])(vote|leader)|Vote|Leader");
    static const std::regex role("[Cc]andidate");
    if (std::regex_search(lines[at], words) ||
        (is_one_of(folder_of(file.path), {"traces", "checks"}) &&
         std::regex_search(lines[at], role))) {
      found.push_back({file.path, at + 1, "a protocol's word, in what serves every one"});
    }
    if (!names_protocol(" " + lines[at])) continue;
    found.push_back({file.path, at + 1, "a protocol's name, in what serves every one"});
  }
  return found;
}

// Rule 10: a JSON value that becomes an object by its first member. If memory runs out at that
// moment, nlohmann-json 3.11 leaves an object without members' memory, and its end is a crash.
inline Findings check_json(const SourceFile& file) {
  Findings found;
  if (!is_cpp(file.path) || folder_of(file.path) == "tests") return found;
  const std::vector<std::string> lines = code_lines(file.text, Literals::blanked);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    if (lines[at].find("Json json;") == std::string::npos) continue;
    found.push_back({file.path, at + 1, "begins as null; begin with Json::object()"});
  }
  return found;
}

// Rule 4: printing, leaving the program, or reading the environment in the layers below cli/.
inline Findings check_calls(const SourceFile& file) {
  Findings found;
  const std::string folder = folder_of(file.path);
  if (!is_cpp(file.path) || is_one_of(folder, {"cli", "tests", "bench", "examples"})) return found;
  static const RE2 barred(
      // A stream; a function of a library; or a call that is neither a member's nor a declaration.
      R"(\b((?:std::)?(?:w?(?:cout|cerr|clog)|stdout|stderr)|(?:std|fmt)::print(?:ln)?)\b|)"
      R"((?:^|[^\w .>]|\b(?:return|else|do|throw)) *((?:std::)?)"
      R"((?:v?f?printf|puts|putchar|perror|(?:quick_|_)?exit|_Exit|abort|terminate|\w*getenv))\()");
  const std::vector<std::string> lines = code_lines(file.text, Literals::blanked);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    std::string stream;
    std::string call;
    if (!RE2::PartialMatch(lines[at], barred, &stream, &call)) continue;
    found.push_back({file.path, at + 1, stream + call + ": only cli/ may print or exit"});
  }
  return found;
}

// Rule 5: a header begins with a comment that says what it is for, and has its include guard.
inline Findings check_header(const SourceFile& file) {
  Findings found;
  const bool unit = ends_with(file.path, ".cpp") || ends_with(file.path, ".cpp.in");
  if (!is_cpp(file.path) || unit) return found;
  const std::string first = file.text.substr(0, file.text.find('\n'));
  const bool says = first.compare(0, 2, "//") == 0 &&
                    std::any_of(first.begin(), first.end(), [](char c) { return is_word(c); });
  if (!says) found.push_back({file.path, 1, "the header's first line is not a comment"});
  if (("\n" + file.text).find("\n#pragma once\n") != std::string::npos) return found;
  found.push_back({file.path, 1, "the header has no #pragma once"});
  return found;
}

// Rule 6: entries of the top level that have no place there; a folder's name ends with '/'.
inline Findings check_top_level(const std::vector<std::string>& entries) {
  Findings found;
  for (const std::string& entry : entries) {
    const bool folder = ends_with(entry, "/");
    const bool known =
        folder ? is_ours(entry) || entry == "docs/" || entry.rfind("build", 0) == 0
               : is_one_of(entry, {"CMakeLists.txt", "CMakePresets.json", "README.md", "LICENSE",
                                   "CHANGELOG.md", "bootstrap", "Dockerfile"});
    if (!known && entry[0] != '.') found.push_back({entry, 0, "has no place at the top level"});
  }
  return found;
}

// Returns whether the path found at `at` begins there, and is not the rest of a relative path.
inline bool begins_path(const std::string& line, std::size_t at) {
  std::size_t from = at;
  while (from > 0 && (is_word(line[from - 1]) ||
                      std::string_view("./-~})").find(line[from - 1]) != std::string_view::npos)) {
    --from;
  }
  const std::string before = line.substr(from, at - from);
  if (before.find_first_not_of('/') == std::string::npos) return true;
  return before[0] == '-' && before.find_first_of("./~})") == std::string::npos;  // as in -I
}

// Rule 7: traces of the machine it was written on, and marks of unfinished work.
inline Findings check_marks(const SourceFile& file) {
  Findings found;
  const std::string library = std::string(".lib") + "rary";
  const std::vector<std::string> roots = {"work", "home", "root"};
  const std::vector<std::string> marks = {std::string("TO") + "DO", std::string("FIX") + "ME",
                                          std::string("XX") + "X", std::string("HA") + "CK"};
  const std::vector<std::string> lines = split_lines(file.text);
  for (std::size_t number = 1; number <= lines.size(); ++number) {
    const std::string line = " " + lines[number - 1] + " ";
    const auto search = [&](const std::string& needle, const auto& counts) {
      for (auto at = line.find(needle); at != std::string::npos; at = line.find(needle, at + 1)) {
        if (counts(at)) return found.push_back({file.path, number, "contains " + needle});
      }
    };
    search(library, [](std::size_t) { return true; });
    for (const std::string& root : roots) {
      search("/" + root + "/", [&](std::size_t at) { return begins_path(line, at); });
    }
    for (const std::string& mark : marks) {
      search(mark, [&](std::size_t at) {
        return !is_word(line[at - 1]) && !is_word(line[at + mark.size()]);
      });
    }
  }
  return found;
}

// Rule 8: vague words in the names of the files and folders of a layer.
inline Findings check_name(const SourceFile& file) {
  Findings found;
  const std::string folder = folder_of(file.path);
  // A stand-in must lie at the path of its real package.
  if (file.path.starts_with("adapters/go/standin/")) return found;
  if (!is_layer(folder) && folder != "adapters") return found;
  std::string name = file.path.substr(folder.size());
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  std::transform(name.begin(), name.end(), name.begin(), lower);
  for (const char* vague : {"manager", "handler", "helper", "util", "info", "process", "data"}) {
    if (name.find(vague) == std::string::npos) continue;
    found.push_back({file.path, 0, std::string("vague name, it contains ") + vague});
  }
  return found;
}

}  // namespace scrutineer::tidy
