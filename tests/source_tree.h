// The rules of house style as pure functions from text to findings; tidy_test.cpp applies them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <re2/re2.h>

namespace scrutineer::tidy {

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

// Finds includes of Raft's headers in code that serves every protocol.
inline Findings check_raft_includes(const SourceFile& file) {
  Findings found;
  if (!is_cpp(file.path) || !serves_every_protocol(file.path)) return found;
  const std::vector<std::string> lines = split_lines(file.text);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    if (lines[at].starts_with("#include") && lines[at].find("/raft/") != std::string::npos) {
      found.push_back({file.path, at + 1, "this code serves every protocol, but includes Raft"});
    }
  }
  return found;
}

// Finds a JSON value that becomes an object by its first member. If memory runs out at that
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

// Finds printing, leaving the program, or reading the environment in the layers below cli/.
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

// A header begins with a comment that says what it is for, and has its include guard.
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

}  // namespace scrutineer::tidy
