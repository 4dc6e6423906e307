#include "checks/suite/baseline.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <unordered_map>
#include <vector>

#include <fmt/format.h>

namespace scrutineer {
namespace {

constexpr std::string_view baseline_head =
    "# Known bugs, one a line: fingerprint, run, steps. Written by suite --update-baseline.\n";

BaselineEntry entry_of(std::string_view line, std::size_t number) {
  const std::size_t first = line.find('\t');
  const std::size_t second = first == std::string_view::npos ? first : line.find('\t', first + 1);
  if (second == std::string_view::npos) {
    throw NotABaseline(
        fmt::format("line {}: accepted: a fingerprint, a run and its steps, "
                    "separated by tabs",
                    number));
  }
  return {std::string(line.substr(0, first)),
          std::string(line.substr(first + 1, second - first - 1)),
          std::string(line.substr(second + 1))};
}

std::string one_line(const std::string& slice) {
  std::string text;
  for (const char c : slice) text += c == '\n' ? std::string(" | ") : std::string(1, c);
  if (text.ends_with(" | ")) text.resize(text.size() - 3);
  return text;
}

// The results by the names of their runs.
class NamedResults {
 public:
  NamedResults(const Suite& suite, const std::vector<RunResult>& results) {
    for (std::size_t k = 0; k < results.size(); ++k) by_name_[suite.runs[k].name] = &results[k];
  }

  // The property of an entry as its run found it; null if the run took no part.
  [[nodiscard]] const CheckedProperty* property_of(const BaselineEntry& entry) const {
    const auto found = by_name_.find(entry.run);
    if (found == by_name_.end() || !found->second->outcome) return nullptr;
    for (const CheckedProperty& one : found->second->outcome->properties) {
      if (entry.fingerprint.starts_with(one.name + "-")) return &one;
    }
    return nullptr;
  }

 private:
  std::unordered_map<std::string_view, const RunResult*> by_name_;
};

}  // namespace

Baseline::Baseline(std::string_view text) {
  std::size_t number = 0;
  while (!text.empty()) {
    ++number;
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = text.substr(0, end);
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line[0] == '#') continue;
    entries_.push_back(entry_of(line, number));
    fingerprints_.insert(entries_.back().fingerprint);
  }
}

bool Baseline::has(const std::string& fingerprint) const {
  return fingerprints_.count(fingerprint) == 1;
}

std::vector<BaselineEntry> Baseline::fixed(const Suite& suite,
                                           const std::vector<RunResult>& results) const {
  const NamedResults named(suite, results);
  std::vector<BaselineEntry> gone;
  for (const BaselineEntry& entry : entries_) {
    const CheckedProperty* const property = named.property_of(entry);
    if (property == nullptr) continue;
    // The same seed has found the bug, so the same sample shows that it is gone.
    if (property->verdict == PropertyVerdict::holds ||
        property->verdict == PropertyVerdict::sampled)
      gone.push_back(entry);
  }
  return gone;
}

std::string Baseline::updated(const Suite& suite, const std::vector<RunResult>& results) const {
  const NamedResults named(suite, results);
  std::set<std::string> lines;
  const auto add = [&](const BaselineEntry& entry) {
    lines.insert(fmt::format("{}\t{}\t{}\n", entry.fingerprint, entry.run, entry.slice));
  };
  for (const BaselineEntry& entry : entries_) {
    const CheckedProperty* const property = named.property_of(entry);
    if (property == nullptr || property->verdict == PropertyVerdict::undecided) add(entry);
  }
  for (std::size_t k = 0; k < results.size(); ++k) {
    for (const Bug& bug : results[k].bugs) {
      if (bug.standing == BugStanding::expected) continue;
      add({bug.fingerprint, suite.runs[k].name, one_line(bug.slice)});
    }
  }
  std::string text(baseline_head);
  for (const std::string& line : lines) text += line;
  return text;
}

namespace {

// The words of each step that both forms have, with server nK renamed to names[K - 1].
std::multiset<std::vector<std::string>> renamed_steps(std::string text, std::string_view names) {
  std::ranges::replace(text, '|', '\n');
  for (const std::string_view filler : {" late", " kept", " number", ">store mark", "#"}) {
    for (std::size_t at = 0; (at = text.find(filler)) != text.npos;) text.erase(at, filler.size());
  }
  for (std::size_t k = 1; k < text.size(); ++k) {
    const auto server = static_cast<std::size_t>(text[k] - '1');
    if (text[k - 1] == 'n' && server < names.size()) text[k] = names[server];
  }
  std::multiset<std::vector<std::string>> steps;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream stream(line);
    std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
    if (line.find("Tick") != line.npos || line.find('/') != line.npos) std::ranges::sort(words);
    steps.insert(std::move(words));
  }
  return steps;
}

}  // namespace

bool is_first_form_of(std::string_view steps, std::string_view property, std::string_view slice) {
  const std::string stored(steps);
  const auto has = [&](const char* word) { return stored.find(word) != std::string::npos; };
  const auto actions = {"Acquire", "RegisterToken", "SendWrite", "RemovePeer", "Repair"};
  if (property.find("alarm") == property.npos && std::ranges::none_of(actions, has)) return false;
  const auto found = renamed_steps(std::string(slice), "");
  std::string names = "1234567";
  do {
    if (renamed_steps(stored, names) == found) return true;
  } while (std::ranges::next_permutation(names).found);
  return false;
}

std::string fingerprint(std::string_view property, std::string_view slice) {
  return fmt::format("{}-{:016x}", property, text_hash(fmt::format("{}\n{}", property, slice)));
}

}  // namespace scrutineer
