#include "programs/properties/logs.h"

#include <algorithm>
#include <span>

namespace scrutineer::node {
namespace {

// `side_by_side` aligns two logs at the first index that neither has compacted.
using Entries = std::span<const LogEntry>;
std::pair<Entries, Entries> side_by_side(const Logs& one, ServerId i, const Logs& other,
                                         ServerId j) {
  const std::uint64_t first = std::max(one.start(i), other.start(j));
  const auto rest = [&](const Logs& all, ServerId k) {
    const Entries log = all.log(k);
    return log.subspan(std::min<std::uint64_t>(first - all.start(k), log.size()));
  };
  return {rest(one, i), rest(other, j)};
}

}  // namespace

bool do_logs_match(const Logs& all) {
  const auto differ = [&](ServerId i, ServerId j) {
    const auto [one, other] = side_by_side(all, i, all, j);
    bool has_differed = false;
    for (std::size_t k = 0; k < std::min(one.size(), other.size()); ++k) {
      has_differed = has_differed || one[k] != other[k];
      if (has_differed && one[k].term == other[k].term) return true;
    }
    return false;
  };
  return 0 == all.count([&](ServerId i) {
    return all.count([&](ServerId j) { return i < j && differ(i, j); }) > 0;
  });
}

bool are_leaders_complete(const Logs& all) {
  return std::ranges::all_of(all.decided, [&](const Logs::Decided& one) {
    return 0 == all.count([&](ServerId i) {
      return all.leads(i) && one.by < all.term(i) && !all.has(i, one);
    });
  });
}

bool is_data_the_same(const Logs& all) {
  std::uint64_t last_decided = 0;
  for (const Logs::Decided& one : all.decided) last_decided = std::max(last_decided, one.index);
  // A snapshot may contain only decided entries. A restarted node may have forgotten its commit
  // index, so that index alone proves nothing.
  const auto is_early = [&](ServerId i) {
    return all.start(i) > last_decided && all.start(i) > all.commit(i);
  };
  if (all.count(is_early) > 0) return false;
  return std::ranges::all_of(all.decided, [&](const Logs::Decided& one) {
    const auto conflicts = [&](const Logs::Decided& other) {
      return other.index == one.index && other.entry != one.entry;
    };
    return std::ranges::none_of(all.decided, conflicts) && 0 == all.count([&](ServerId i) {
      return one.index <= all.commit(i) && !all.has(i, one);
    });
  });
}

bool does_committed_stay(const Logs& all) {
  return std::ranges::all_of(all.decided, [&](const Logs::Decided& one) {
    return all.count([&](ServerId i) { return all.has(i, one); }) > all.servers() / 2;
  });
}

// Ignores a leader that crashes, since it may lose entries that it has not stored yet.
bool do_leaders_only_append(const Logs& before, const Logs& after) {
  return 0 == before.count([&](ServerId i) {
    if (!before.leads(i) || !after.is_up(i)) return false;
    if (before.term(i) != after.term(i)) return false;
    const auto [old, now] = side_by_side(before, i, after, i);
    return after.length(i) < before.length(i) || std::ranges::mismatch(old, now).in1 != old.end();
  });
}

bool do_commits_stay(const Logs& before, const Logs& after) {
  return 0 == before.count(
                  [&](ServerId i) { return after.is_up(i) && after.commit(i) < before.commit(i); });
}

}  // namespace scrutineer::node
