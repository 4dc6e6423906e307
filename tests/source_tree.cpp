// Reads the source tree, and strips comments and literals from its lines.
#include "source_tree.h"

#include <fstream>
#include <iterator>
#include <stdexcept>
#include <utility>

namespace scrutineer::tidy {
namespace {

namespace fs = std::filesystem;

// Returns whether the entry is git's own or a folder of build products ("builder" inside is not).
bool is_foreign(const fs::directory_entry& entry, bool top_level) {
  const std::string name = entry.path().filename().string();
  if (name == ".git") return true;
  if (name.compare(0, 5, "build") != 0 || !entry.is_directory()) return false;
  return top_level || name.size() == 5 || is_one_of(name.substr(5, 1), {"-", "_", "."});
}

}  // namespace

std::vector<std::string> code_lines(const std::string& text, Literals literals) {
  static const std::string literal = R"re(R"\(.*?\)"|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)')re";
  static const RE2 comment("(" + literal + R"()|//.*|/\*.*?\*/)");
  static const RE2 quoted(literal);
  std::vector<std::string> lines = split_lines(text);
  for (std::string& line : lines) {
    RE2::GlobalReplace(&line, comment, R"(\1)");
    if (literals == Literals::blanked) RE2::GlobalReplace(&line, quoted, R"("")");
  }
  return lines;
}

std::vector<SourceFile> read_tree(const fs::path& root) {
  std::vector<SourceFile> files;
  for (auto at = fs::recursive_directory_iterator(root); at != fs::end(at); ++at) {
    if (is_foreign(*at, at.depth() == 0)) {
      at.disable_recursion_pending();
      continue;
    }
    if (!at->is_regular_file()) continue;
    std::ifstream in(at->path(), std::ios::binary);
    if (!in) throw std::runtime_error("cannot read " + at->path().string());
    SourceFile file{at->path().lexically_relative(root).generic_string(), {}};
    file.text.assign(std::istreambuf_iterator<char>(in), {});
    if (file.text.find('\0') == std::string::npos) files.push_back(std::move(file));
  }
  return files;
}

}  // namespace scrutineer::tidy
