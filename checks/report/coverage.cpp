#include "checks/report/coverage.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "traces/text/amounts.h"
#include "traces/text/paths.h"

namespace scrutineer {
namespace {

// Blocks of one function that follow each other, and of which none has run.
struct UnrunCode {
  std::string path;
  int line, end_line;
  std::string function;
  bool is_branch;  // its function has run
  bool is_repeat;  // an earlier entry names the same function
};

struct BlockCounts {
  std::size_t all = 0, ran = 0;
};

BlockCounts block_counts(const Coverage& coverage) {
  BlockCounts counts;
  for (const CoveredFile& file : coverage.files) {
    counts.all += file.blocks.size();
    for (const CodeBlock& block : file.blocks) counts.ran += block.has_run ? 1 : 0;
  }
  return counts;
}

void add_unrun_code(const CoveredFile& file, std::vector<UnrunCode>& all) {
  std::vector<const CodeBlock*> blocks;
  for (const CodeBlock& block : file.blocks) blocks.push_back(&block);
  std::ranges::stable_sort(blocks, {},
                           [](const CodeBlock* one) { return std::pair(one->line, one->column); });
  const std::string path = path_from_here(file.path);
  const CodeBlock* last = nullptr;
  std::set<const CodeBlock*> named;
  for (const CodeBlock* block : blocks) {
    const bool goes_on = last != nullptr && !last->has_run && last->entry == block->entry;
    last = block;
    if (block->has_run) continue;
    if (goes_on) {
      all.back().end_line = std::max(all.back().end_line, block->end_line);
    } else {
      const CodeBlock& entry = file.blocks[block->entry];
      const bool is_repeat = !named.insert(&entry).second;
      all.push_back(
          {path, block->line, block->end_line, block->function, entry.has_run, is_repeat});
    }
  }
}

// A branch that never ran says more than a whole function, such as `main`. So branches come first.
std::vector<UnrunCode> unrun_code(const Coverage& coverage) {
  std::vector<UnrunCode> all;
  for (const CoveredFile& file : coverage.files) add_unrun_code(file, all);
  std::ranges::stable_sort(all, {}, [](const UnrunCode& one) { return !one.is_branch; });
  return all;
}

// Without objects an operator elects, but its leader never writes.
bool is_idle_operator(const Coverage& coverage) {
  bool has_reconciler = false;
  for (const CoveredFile& file : coverage.files) {
    for (const CodeBlock& block : file.blocks) {
      if (!block.function.ends_with(".Reconcile")) continue;
      if (block.has_run) return false;
      has_reconciler = true;
    }
  }
  return has_reconciler;
}

std::string go_profile(const Coverage& coverage) {
  std::string text = "mode: set\n";
  for (const CoveredFile& file : coverage.files) {
    for (const CodeBlock& one : file.blocks) {
      text += fmt::format(
          "{}:{}.{},{}.{} {} {}\n", file.profile_name.empty() ? file.path : file.profile_name,
          one.line, one.column, one.end_line, one.end_column, one.statements, one.has_run ? 1 : 0);
    }
  }
  return text;
}

std::string lcov_record(const CoveredFile& file) {
  std::map<int, bool> lines;
  for (const CodeBlock& block : file.blocks) {
    for (const int line : block.lines.empty() ? std::vector{block.line} : block.lines) {
      lines[line] = lines[line] || block.has_run;
    }
  }
  std::string text = fmt::format("SF:{}\n", path_from_here(file.path));
  std::size_t hit = 0;
  for (const auto& [line, has_run] : lines) {
    text += fmt::format("DA:{},{}\n", line, has_run ? 1 : 0);
    hit += has_run ? 1 : 0;
  }
  return text + fmt::format("LF:{}\nLH:{}\nend_of_record\n", lines.size(), hit);
}

// Afterwards a block has run if it has in either.
void merge(Coverage& all, const Coverage& other) {
  std::vector<CoveredFile>& files = all.files;
  all.is_of_go = other.is_of_go && (all.is_of_go || files.empty());
  for (const CoveredFile& file : other.files) {
    const auto place = std::ranges::lower_bound(files, file.path, {}, &CoveredFile::path);
    if (place == files.end() || place->path != file.path) {
      files.insert(place, file);
      continue;
    }
    for (std::size_t k = 0; k < std::min(file.blocks.size(), place->blocks.size()); ++k) {
      place->blocks[k].has_run |= file.blocks[k].has_run;
    }
  }
}

}  // namespace

SharedCoverage coverage_in(std::span<const CheckOutcome* const> outcomes) {
  std::shared_ptr<Coverage> all;
  for (const CheckOutcome* one : outcomes) {
    if (one->coverage == nullptr) continue;
    if (all == nullptr) all = std::make_shared<Coverage>();
    merge(*all, *one->coverage);
  }
  return all;
}

std::string coverage_text(const SharedCoverage& coverage, std::size_t indent, std::size_t shown_max,
                          std::string_view searches) {
  const auto [all, ran] = coverage == nullptr ? BlockCounts() : block_counts(*coverage);
  if (all == 0) return "";
  std::string text = fmt::format("{:<{}}{} of {} of your code ran{}{} ({} %)\n", "coverage", indent,
                                 count_text(ran), count_text(all, "block", "blocks"),
                                 searches.empty() ? "" : " in ", searches, 100 * ran / all);
  if (is_idle_operator(*coverage)) {
    text += fmt::format("{:<{}}no reconcile ever ran; name objects in the adapter's Objects\n",
                        "warning", indent);
  }
  const char* const label = searches.empty() ? "never ran" : "they missed";
  std::vector<UnrunCode> unrun = unrun_code(*coverage);
  // A closure splits the function around it, but "all of main" is said once.
  std::erase_if(unrun, [](const UnrunCode& one) { return one.is_repeat && !one.is_branch; });
  for (std::size_t k = 0; k < std::min(unrun.size(), shown_max); ++k) {
    const UnrunCode& one = unrun[k];
    text += printable(fmt::format("{:<{}}{}:{}, {} {}", k == 0 ? label : "", indent, one.path,
                                  one.line, one.is_branch ? "a branch of" : "all of",
                                  one.function.empty() ? "a function" : one.function)) +
            '\n';
  }
  if (unrun.size() <= shown_max) return text;
  return text + fmt::format("{:<{}}and {} more, which --json and --coverage list\n", "", indent,
                            count_text(unrun.size() - shown_max));
}

nlohmann::ordered_json coverage_json(const Coverage& coverage) {
  const auto [all, ran] = block_counts(coverage);
  nlohmann::ordered_json json = {
      {"blocks", all}, {"ran", ran}, {"never_ran", nlohmann::ordered_json::array()}};
  for (const UnrunCode& one : unrun_code(coverage)) {
    json["never_ran"].push_back({{"path", one.path},
                                 {"line", one.line},
                                 {"end_line", one.end_line},
                                 {"function", one.function},
                                 {"function_ran", one.is_branch}});
  }
  return json;
}

std::string coverage_file(const Coverage& coverage) {
  if (coverage.is_of_go) return go_profile(coverage);
  std::string text;
  for (const CoveredFile& file : coverage.files) text += lcov_record(file);
  return text;
}

}  // namespace scrutineer
