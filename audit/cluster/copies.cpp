#include "audit/cluster/copies.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <span>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {
namespace {

constexpr const char* repeated_line = "it repeats an earlier line";

struct FactRange {
  std::size_t begin = 0;
  std::size_t end = 0;
  [[nodiscard]] std::size_t size() const { return end - begin; }
};

bool is_same_line(const Fact& a, Fact b) {
  b.place = a.place;
  b.is_after_gap = a.is_after_gap;
  b.alive = a.alive;
  b.again = a.again;
  return a == b;
}

// How many of the last `kept` facts come again from `from` on; 0 if nothing shows that they do. A
// server neither stands for a term nor wins it twice, and its term does not go back.
std::size_t repeated_block(const std::vector<Fact>& facts, std::size_t kept, std::size_t from) {
  constexpr std::size_t block_max = 100;
  const std::size_t most = std::min({block_max, kept, facts.size() - from});
  for (std::size_t size = 1; size <= most; ++size) {
    if (facts[kept - size].time < facts[from].time) break;
    bool is_once = false;
    std::int64_t term = unknown;
    std::size_t same = 0;
    for (; same < size; ++same) {
      const Fact& fact = facts[from + same];
      if (!is_same_line(fact, facts[kept - size + same])) break;
      if (fact.term == unknown || fact.kind == FactKind::newer_term) continue;
      is_once = is_once || fact.kind == FactKind::candidate || fact.kind == FactKind::leader ||
                (term != unknown && fact.term > term);
      term = fact.term;
    }
    if (same == size && is_once) return size;
  }
  return 0;
}

// What a server can say again and again while nothing changes. The reader keeps it once, so that a
// part of a log can have it where the whole log has it earlier.
bool can_be_said_again(const Fact& fact) {
  return fact.kind == FactKind::follower || fact.kind == FactKind::pre_vote ||
         fact.kind == FactKind::log || fact.kind == FactKind::vote_held ||
         fact.kind == FactKind::members || fact.kind == FactKind::leader_seen;
}

// Finds the lines that two files share: those with which one begins are in the other one.
class SharedLines {
 public:
  explicit SharedLines(const Logs& logs) : logs_(logs), ranges_(logs.files.size()) {
    for (std::size_t k = 0; k < logs.facts.size(); ++k) {
      FactRange& range = ranges_[logs.facts[k].place.file];
      if (range.size() == 0) range.begin = k;
      range.end = k + 1;
      known_.insert(logs.facts[k].peer);
    }
    for (const Member& member : logs.members()) known_.insert(member.id);
  }

  [[nodiscard]] const FactRange& range(std::uint32_t file) const { return ranges_[file]; }

  /// Whether `file` goes on when `earlier` has said all, and both are of one server: they have a
  /// name that others know. (An address that nobody else has can be that of many: of each
  /// container.)
  [[nodiscard]] bool is_next_part(std::uint32_t file, std::uint32_t earlier) const {
    if (logs_.facts[ranges_[file].begin].time < logs_.facts[ranges_[earlier].end - 1].time) {
      return false;
    }
    const std::set<Name> names = names_of(earlier);
    return std::ranges::any_of(
        names_of(file), [&](Name name) { return names.contains(name) && known_.contains(name); });
  }

  /// How many of the first facts of `file` the file `earlier` has too. All of them, or all up to
  /// the end of `earlier`, or none.
  [[nodiscard]] std::size_t count(std::uint32_t file, std::uint32_t earlier) const {
    const FactRange& part = ranges_[file];
    const FactRange& whole = ranges_[earlier];
    const bool is_one = is_one_server(file, earlier);
    if (!is_one && is_other_server(file, earlier)) return 0;
    constexpr std::size_t said_max = 16;  // as many the reader keeps once
    const std::size_t last_first = std::min(part.end, part.begin + said_max + 1);
    for (std::size_t first = part.begin; first < last_first; ++first) {
      bool is_found = false;
      for (std::size_t at = whole.begin; at < whole.end; ++at) {
        if (!is_same_line(logs_.facts[at], logs_.facts[first])) continue;
        // Without times, only the same beginning is a sign of a copy.
        if (logs_.facts[at].time == no_time && at != whole.begin) return 0;
        is_found = true;
        const std::size_t end = end_of_run(part, first, whole, at);
        if (end != 0 && (is_one || is_of_one_server(first, end))) return end - part.begin;
      }
      if (is_found || !can_be_said_again(logs_.facts[first])) return 0;
    }
    return 0;
  }

 private:
  // Where the shared lines end in `part`; 0 if one of the files goes on with something else.
  [[nodiscard]] std::size_t end_of_run(const FactRange& part, std::size_t k, const FactRange& whole,
                                       std::size_t at) const {
    const auto& facts = logs_.facts;
    for (std::size_t before = part.begin; before < k; ++before) {
      if (!is_said_before(facts[before], whole, at)) return 0;
    }
    while (k < part.end && at < whole.end) {
      if (is_same_line(facts[at], facts[k])) {
        ++k;
        ++at;
      } else if (is_said_before(facts[k], whole, at)) {
        ++k;
      } else if (is_said_before(facts[at], part, k)) {
        ++at;
      } else {
        return 0;
      }
    }
    return k;
  }

  [[nodiscard]] bool is_said_before(const Fact& fact, const FactRange& range,
                                    std::size_t at) const {
    if (!can_be_said_again(fact)) return false;
    while (at > range.begin) {
      Fact earlier = logs_.facts[--at];
      if (earlier.time > fact.time) return false;
      earlier.time = fact.time;
      if (is_same_line(fact, earlier)) return true;
      if (!can_be_said_again(earlier)) return false;
    }
    return false;
  }

  // Whether lines or names tell that both files are of one server.
  [[nodiscard]] bool is_one_server(std::uint32_t a, std::uint32_t b) const {
    if (are_rotated(logs_.files[a].path, logs_.files[b].path)) return true;
    return std::any_of(logs_.own_names.begin(), logs_.own_names.end(), [&](const OwnName& own) {
      return own.file == a && logs_.own_names.contains({b, own.node, own.own});
    });
  }

  // Whether both say who they are, which is not the same.
  [[nodiscard]] bool is_other_server(std::uint32_t a, std::uint32_t b) const {
    const std::set<Name> names = names_of(a);
    const std::set<Name> others = names_of(b);
    return !names.empty() && !others.empty() &&
           std::none_of(names.begin(), names.end(),
                        [&](Name name) { return others.contains(name); });
  }

  // What a file without names in its lines calls itself.
  [[nodiscard]] std::set<Name> names_of(std::uint32_t file) const {
    std::set<Name> names;
    for (const OwnName& own : logs_.own_names) {
      if (own.file == file && own.node == 0) names.insert(id_of(own.own));
    }
    return names;
  }

  // Of the member that has this address, or the name itself.
  [[nodiscard]] Name id_of(Name name) const {
    for (const auto& list : logs_.member_lists) {
      for (const Member& member : list) {
        if (member.address == name) return member.id;
      }
    }
    return name;
  }

  // Two servers hardly do two things in the same microseconds, and never lead or count a vote in
  // the same millisecond.
  [[nodiscard]] bool is_of_one_server(std::size_t begin, std::size_t end) const {
    std::size_t exact = 0;
    Time last = no_time;
    for (std::size_t k = begin; k < end; ++k) {
      const Fact& fact = logs_.facts[k];
      if (fact.node != 0) return true;
      if (fact.time == no_time || fact.time % second == 0) continue;
      if (fact.kind == FactKind::leader || fact.kind == FactKind::vote_received) return true;
      if (fact.time % millisecond != 0 && fact.time != last) ++exact;
      if (exact >= 2) return true;
      last = fact.time;
    }
    return false;
  }

  const Logs& logs_;
  std::vector<FactRange> ranges_;  // by file
  std::set<Name> known_;           // what servers call others
};

// Where a file is the next one of a rotation, no lines are missing before it. `files`: those of
// the facts, in order.
void join_rotated(const Logs& logs, const std::vector<std::uint32_t>& files,
                  std::vector<Fact>& facts) {
  for (std::size_t k = 1; k < files.size(); ++k) {
    const LogFile& before = logs.files[files[k - 1]];
    const LogFile& next = logs.files[files[k]];
    const bool is_next = before.is_former
                             ? before.path == next.path
                             : stem_of(before.path) == stem_of(next.path) &&
                                   rotation_of(before.path) == rotation_of(next.path) + 1;
    if (!is_next || before.is_emptied || !before.damage.empty()) continue;
    const auto first = std::find_if(facts.begin(), facts.end(),
                                    [&](const Fact& fact) { return fact.place.file == files[k]; });
    if (first == facts.end()) continue;
    const bool is_read =
        std::none_of(next.unread.begin(), next.unread.end(), [&](const auto& unread) {
          return unread.second.formats != 0 && unread.second.line < first->place.line;
        });
    if (is_read) first->is_after_gap = false;
  }
}

}  // namespace

std::vector<std::uint32_t> drop_copies(Logs& logs) {
  const SharedLines shared(logs);
  std::vector<std::uint32_t> order;
  std::vector<std::uint32_t> first_of(logs.files.size());
  std::iota(first_of.begin(), first_of.end(), 0);
  for (const std::uint32_t file : first_of) {
    if (shared.range(file).size() > 0) order.push_back(file);
  }
  // What began earlier, or is longer, is no copy.
  const auto rank = [&](std::uint32_t file) {
    return std::tuple(logs.facts[shared.range(file).begin].time,
                      -static_cast<std::int64_t>(shared.range(file).size()),
                      -static_cast<std::int64_t>(logs.files[file].lines));
  };
  std::stable_sort(order.begin(), order.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return rank(a) < rank(b); });
  // Of parts that begin in the same moment, the lines tell which one is the first.
  for (std::size_t k = 1; k < order.size(); ++k) {
    const auto time = [&](std::size_t of) { return std::get<0>(rank(order[of])); };
    const bool is_open = time(k - 1) == time(k) && shared.count(order[k], order[k - 1]) == 0;
    if (is_open && shared.count(order[k - 1], order[k]) > 0) std::swap(order[k - 1], order[k]);
  }
  std::vector<bool> is_dropped(logs.facts.size());
  for (auto file = order.begin(); file != order.end(); ++file) {
    const FactRange& range = shared.range(*file);
    for (auto earlier = order.begin(); earlier != file; ++earlier) {
      if (logs.files[*earlier].copy_of) continue;
      const std::size_t count = shared.count(*file, *earlier);
      if (count == 0 && !shared.is_next_part(*file, *earlier)) continue;
      first_of[*file] = first_of[*earlier];
      std::fill_n(is_dropped.begin() + static_cast<std::ptrdiff_t>(range.begin), count, true);
      if (count < range.size()) continue;
      logs.files[*file].copy_of = *earlier;
      break;
    }
  }
  std::size_t k = 0;
  std::erase_if(logs.facts, [&](const Fact& fact) {
    const bool is_part = is_dropped[k] && !logs.files[fact.place.file].copy_of;
    if (is_part) logs.leave_out(fact, "another file has the same line", false);
    return is_dropped[k++];
  });
  std::erase_if(logs.own_names,
                [&](const OwnName& own) { return logs.files[own.file].copy_of.has_value(); });
  return first_of;
}

void order_files(const Logs& logs, ClusterNode& node) {
  const auto& files = logs.files;
  // The newest one of a leader may tell nothing of elections, but that it is alive.
  for (std::uint32_t file = 0; file < files.size() && !node.files.empty(); ++file) {
    const bool is_quiet = files[file].facts == 0 && !files[file].copy_of;
    if (is_quiet && are_rotated(files[node.files[0]].path, files[file].path)) {
      node.files.push_back(file);
    }
  }
  const auto age = [&](std::uint32_t file) {
    const LogFile& log = files[file];
    return std::tuple(log.first / second, log.last / second, -rotation_of(log.path),
                      log.resolution < second ? log.first : 0);
  };
  std::stable_sort(node.files.begin(), node.files.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return age(a) < age(b); });
  const auto rank = [&](const Fact& fact) {
    return std::find(node.files.begin(), node.files.end(), fact.place.file);
  };
  if (node.files.size() > 1) {
    std::stable_sort(node.facts.begin(), node.facts.end(),
                     [&](const Fact& a, const Fact& b) { return rank(a) < rank(b); });
    join_rotated(logs, node.files, node.facts);
  }
  for (const std::uint32_t file : node.files) {
    if (files[file].first == no_time) continue;
    if (node.first == no_time) node.first = files[file].first;
    node.last = files[file].last;
    node.resolution = std::max(node.resolution, files[file].resolution);
  }
}

void order_parts(Logs& logs, std::vector<Fact>& facts) {
  std::vector<FactRange> parts(1);
  std::size_t back = 0;  // where the stamps went back, until a term tells what that means
  Time time = no_time;
  std::int64_t term = unknown;
  for (std::size_t k = 0; k < facts.size(); ++k) {
    const Fact& fact = facts[k];
    if (fact.time != no_time) {
      if (time != no_time && fact.time + second < time) back = k;
      time = fact.time;
    }
    if (fact.term == unknown || fact.kind == FactKind::newer_term) continue;
    if (back != 0 && fact.term < term) {
      parts.back().end = back;
      parts.push_back({back, 0});
    }
    back = 0;
    term = fact.term;
  }
  if (parts.size() == 1) return;
  parts.back().end = facts.size();
  // Within a second, stamps can say nothing: then the shorter part is older, or else the later one.
  std::reverse(parts.begin(), parts.end());
  const auto age = [&](const FactRange& part) {
    return std::pair(facts[part.begin].time / second, facts[part.end - 1].time / second);
  };
  std::stable_sort(parts.begin(), parts.end(),
                   [&](const FactRange& a, const FactRange& b) { return age(a) < age(b); });
  std::vector<Fact> ordered;
  std::unordered_multimap<Time, std::size_t> known;
  for (const FactRange& part : parts) {
    for (std::size_t k = part.begin; k < part.end; ++k) {
      const auto [from, to] = known.equal_range(facts[k].time);
      const bool is_copy = std::any_of(
          from, to, [&](const auto& one) { return is_same_line(facts[k], ordered[one.second]); });
      if (is_copy) {
        logs.leave_out(facts[k], repeated_line, false);
        continue;
      }
      known.emplace(facts[k].time, ordered.size());
      ordered.push_back(facts[k]);
    }
  }
  facts = std::move(ordered);
}

void drop_repeats(Logs& logs, std::vector<Fact>& facts) {
  constexpr std::size_t looked_at_max = 1000;
  std::size_t kept = 0;
  for (std::size_t k = 0; k < facts.size(); ++k) {
    const Fact fact = facts[k];
    bool is_repeat = false;
    const bool is_fine = fact.time != no_time && fact.time % second != 0;
    if (fact.time != no_time && !is_fine) {
      if (const std::size_t again = repeated_block(facts, kept, k); again != 0) {
        for (const Fact& one : std::span(facts).subspan(k, again)) {
          logs.leave_out(one, repeated_line, false);
        }
        k += again - 1;
        continue;
      }
    }
    for (std::size_t other = kept; is_fine && !is_repeat && other > 0; --other) {
      const Fact& earlier = facts[other - 1];
      if (earlier.time < fact.time || kept - other > looked_at_max) break;
      is_repeat = is_same_line(fact, earlier);
      // At a start, members come and go again within a moment.
      if (fact.kind == FactKind::members && earlier.kind == fact.kind) break;
    }
    if (is_repeat) logs.leave_out(fact, repeated_line, false);
    if (!is_repeat) facts[kept++] = fact;
  }
  facts.resize(kept);
}

}  // namespace scrutineer::audit
