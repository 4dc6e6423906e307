#include "audit/cluster/sorted_lines.h"

#include <algorithm>
#include <cctype>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {
namespace {

std::string words_of(std::string_view line) {
  std::string words;
  for (const char c : line) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0) words += static_cast<char>(std::tolower(byte));
  }
  return words;
}

// The order of what happens at once: a term is heard of, taken, and won.
int rank_of(FactKind kind) {
  switch (kind) {
    case FactKind::newer_term: return 0;
    case FactKind::candidate: return 2;
    case FactKind::vote_received: return 3;
    case FactKind::leader: return 4;
    case FactKind::leader_seen: return 5;
    default: return 1;
  }
}

// No run has these two lines in this order. (Votes can come late.)
bool is_wrong(const Fact& a, const Fact& b) {
  if (a.time == no_time || b.time == no_time) return false;
  if (b.time < a.time) return true;
  if (a.time != b.time || a.term == unknown || b.term == unknown) return false;
  const bool is_win_first = a.kind == FactKind::leader && b.kind == FactKind::candidate;
  return b.term < a.term || (b.term == a.term && is_win_first);
}

}  // namespace

void LineSorting::see(std::string_view line, Time time) {
  if (unsorted_ > 0 && unsorted_words_ > 0) return;
  if (time != no_time && time_ != no_time && line != last_) {
    ++pairs_;
    if (time == time_) ++ties_;
    const bool is_unsorted = line < last_;
    if (is_unsorted) ++unsorted_;
    const bool can_differ = is_unsorted || time == time_;  // else the time decides in both orders
    if (can_differ && words_of(line) < words_of(last_)) ++unsorted_words_;
  }
  time_ = time;
  last_ = line;
}

// A leader has stood, a candidate has voted for itself, and whoever hears of a term takes it.
void distrust_chosen_lines(const Logs& logs, ClusterNode& node) {
  const auto count = [&](FactKind kind) {
    return std::ranges::count(node.facts, kind, &Fact::kind);
  };
  if (node.facts.empty() || !logs.formats[node.facts[0].format].has_exact_steps) return;
  for (const auto& [kind, needed] : {std::pair(FactKind::leader, FactKind::candidate),
                                     {FactKind::candidate, FactKind::vote_received},
                                     {FactKind::newer_term, FactKind::follower},
                                     {FactKind::start, FactKind::follower}}) {
    constexpr int asked = 2;  // a single one can be false
    if (count(kind) < asked || count(needed) > 0) continue;
    node.distrust = fmt::format(
        "the log of {} has {} lines of the kind '{}' and none of the kind '{}', so that others are "
        "missing too",
        node.name, count(kind), fact_name(kind), fact_name(needed));
  }
}

void order_sorted_lines(const Logs& logs, ClusterNode& node) {
  auto& facts = node.facts;
  const auto wrong = std::adjacent_find(facts.begin(), facts.end(), is_wrong);
  const bool is_wrong_by_order = wrong != facts.end() && [&] {
    const LogFile& file = logs.files[wrong->place.file];
    return file.is_newest_first || file.can_be_sorted;
  }();
  const bool is_sorted = std::ranges::any_of(
      node.files, [&](std::uint32_t file) { return logs.files[file].is_sorted; });
  if (!is_wrong_by_order && !is_sorted) return;
  node.distrust = fmt::format(
      "the lines of {} are sorted, and what happened at the same time has lost its order",
      node.name);
  std::stable_sort(facts.begin(), facts.end(), [](const Fact& a, const Fact& b) {
    return std::tuple(a.time, a.term, rank_of(a.kind)) <
           std::tuple(b.time, b.term, rank_of(b.kind));
  });
  for (std::size_t k = 1; k < facts.size(); ++k) {
    if (facts[k].time == facts[k - 1].time) facts[k].is_after_gap = true;
  }
}

void put_starts_first(const Logs& logs, ClusterNode& node) {
  auto& facts = node.facts;
  for (std::size_t k = 1; k < facts.size(); ++k) {
    if (facts[k].kind != FactKind::start || !logs.formats[facts[k].format].has_late_start) {
      continue;
    }
    std::size_t first = k;
    const auto skip_members = [&] {
      constexpr Time start_max = 1'000'000;  // earlier ones are of the time before
      while (first > 0 && facts[first - 1].kind == FactKind::members &&
             facts[k].time - facts[first - 1].time <= start_max) {
        --first;
      }
    };
    skip_members();
    const bool is_state = first > 0 && facts[first - 1].kind == FactKind::follower &&
                          facts[first - 1].term == facts[k].term;
    if (!is_state) continue;
    --first;
    skip_members();
    const auto at = [&](std::size_t place) {
      return facts.begin() + static_cast<std::ptrdiff_t>(place);
    };
    std::rotate(at(first), at(k), at(k + 1));
  }
}

}  // namespace scrutineer::audit
