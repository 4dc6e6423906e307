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

// Words of elections that are no setting, property or option, and where their subject is.
std::string_view hint_at_subject(std::string_view given) {
  constexpr std::string_view of_progress =
      ", but 'possible' and 'settle --fairness' ask about liveness (see docs/models.md)";
  constexpr std::string_view of_members =
      ", but 'init raft-members' writes a Raft whose members change (see docs/models.md)";
  constexpr std::string_view absent = ", which is not modelled (see docs/models.md)";
  constexpr std::array<std::pair<std::string_view, std::string_view>, 9> hints = {
      {{"liveness", of_progress},
       {"fairness", of_progress},
       {"membership", of_members},
       {"learner", of_members},
       {"reconfig", of_members},
       {"jointconsensus", of_members},
       {"snapshot", absent},
       {"compaction", absent},
       {"readindex", absent}}};
  const std::string letters = letters_of(given);
  for (const auto& [part, hint] : hints) {
    if (letters.find(part) != std::string::npos) return hint;
  }
  return {};
}

}  // namespace

std::string letters_of(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    const char small = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (small >= 'a' && small <= 'z') letters += small;
  }
  return letters;
}

bool speaks_of_full_disk(std::string_view message) {
  constexpr std::array<std::string_view, 4> phrases = {
      "No space left on device", "Disk quota exceeded", "File too large", "Check free disk space"};
  return std::ranges::any_of(phrases, [&](auto one) { return message.find(one) != message.npos; });
}

// Any other word beside "leader" may deny it: "not_leader", "PreLeader", "leaderless".
bool is_leader_word(std::string_view role) {
  constexpr std::array<std::string_view, 11> fillers = {
      "state", "role", "raft", "node", "server", "status", "type", "peer", "member", "mode", "is"};
  const std::string letters = letters_of(role);
  std::string_view rest = letters;
  bool has_leader = false;
  while (!rest.empty()) {
    const auto filler =
        std::ranges::find_if(fillers, [&](auto one) { return rest.starts_with(one); });
    const std::string_view word = filler == fillers.end() ? "leader" : *filler;
    if (!rest.starts_with(word)) return false;
    has_leader = has_leader || filler == fillers.end();
    rest.remove_prefix(word.size());
  }
  return has_leader;
}

std::string_view nearest_name(std::string_view given, std::span<const std::string_view> accepted) {
  constexpr std::size_t length_max = 100;  // of what can be a slip
  if (given.size() > length_max) return {};
  std::string_view best;
  std::pair<std::size_t, std::size_t> best_distance;
  for (const std::string_view name : accepted) {
    const auto distance = distance_to(name, given);
    if (best.empty() || distance.first < best_distance.first) {
      best = name;
      best_distance = distance;
    }
  }
  return best_distance.first * 3 > best_distance.second ? std::string_view() : best;
}

std::string did_you_mean(std::string_view given, std::span<const std::string_view> accepted) {
  const std::string_view name = nearest_name(given, accepted);
  return name.empty() ? std::string(hint_at_subject(given))
                      : fmt::format(", did you mean '{}'?", name);
}

std::string shell_word(std::string_view word) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=./:,@";
  if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return std::string(word);
  std::string text = "'";
  for (const char c : word) text += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return text + "'";
}

}  // namespace scrutineer
