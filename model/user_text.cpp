#include "model/user_text.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>
#include <vector>

namespace scrutineer {
namespace {

// Levenshtein's distance with one row of the table.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t substituted = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, substituted});
    }
  }
  return row[b.size()];
}

// "guards.quorum" is "quorum" to those who remember only that.
std::string_view last_part(std::string_view name) { return name.substr(name.rfind('.') + 1); }

// "PreVote" and "pre_vote" are one word to those who write it down from memory.
std::string letters_of(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    const char small = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (small >= 'a' && small <= 'z') letters += small;
  }
  return letters;
}

// How far `given` is from `name`, and of how many letters.
std::pair<std::size_t, std::size_t> distance_to(std::string_view name, std::string_view given) {
  const std::string_view last = last_part(name);
  const std::string letters = letters_of(last);
  if (given == last || (!letters.empty() && letters_of(given) == letters)) return {0, last.size()};
  const std::size_t whole = edit_distance(given, name);
  // A name's end is a near miss too, but not as near as a slip of one letter.
  if (given.size() >= 4 && name.ends_with(given)) return {std::min<std::size_t>(whole, 1), 9};
  const std::size_t part = edit_distance(given, last);
  return part < whole ? std::pair(part, last.size()) : std::pair(whole, name.size());
}

// Words of elections that this model has nothing of: docs/verdicts.md has the reasons.
bool is_not_modelled(std::string_view given) {
  static constexpr std::array<std::string_view, 9> parts = {
      "membership", "liveness", "fairness",  "snapshot",      "learner",
      "compaction", "reconfig", "readindex", "jointconsensus"};
  const std::string letters = letters_of(given);
  return std::any_of(parts.begin(), parts.end(), [&](std::string_view part) {
    return letters.find(part) != std::string::npos;
  });
}

}  // namespace

std::string did_you_mean(std::string_view given, std::span<const std::string_view> accepted) {
  constexpr std::size_t length_max = 100;  // of what can be a slip
  if (given.size() > length_max) return {};
  if (is_not_modelled(given)) return ", which is not modelled (see docs/verdicts.md)";
  std::string_view best;
  std::pair<std::size_t, std::size_t> best_distance;
  for (const std::string_view name : accepted) {
    const auto distance = distance_to(name, given);
    if (best.empty() || distance.first < best_distance.first) {
      best = name;
      best_distance = distance;
    }
  }
  if (best.empty() || best_distance.first * 3 > best_distance.second) return {};
  return ", did you mean '" + std::string(best) + "'?";
}

}  // namespace scrutineer
