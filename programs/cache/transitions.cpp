#include "programs/cache/transitions.h"

#include <algorithm>
#include <utility>

namespace scrutineer::node {
namespace {

auto place_among(const std::vector<const History*>& rows, const Request& request) {
  return std::ranges::lower_bound(rows, request, {}, &History::request);
}

}  // namespace

const History* RowStore::history_of(std::uint64_t local) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) {
    const auto found = map.find(local);
    return found == map.end() ? nullptr : found->second.shortest;
  });
}

const History* RowStore::find(std::uint64_t local, const Request& request) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) -> const History* {
    const auto found = map.find(local);
    if (found == map.end()) return nullptr;
    const auto row = place_among(found->second.rows, request);
    return row != found->second.rows.end() && (*row)->request == request ? *row : nullptr;
  });
}

std::vector<const History*> RowStore::ways_out(std::uint64_t local) const {
  std::vector<const History*> rows;
  locals_.with(local, [&](const Shards<Local>::Map& map) {
    for (const History* row : map.at(local).rows) {
      if (row->local != 0 && row->local != local) rows.push_back(row);
    }
  });
  return rows;
}

bool RowStore::is_tested(std::uint64_t local) const {
  return locals_.with(local, [&](Shards<Local>::Map& map) { return map[local].is_tested; });
}

void RowStore::note_tested(std::uint64_t local) {
  locals_.with(local, [&](Shards<Local>::Map& map) { map[local].is_tested = true; });
}

std::vector<const History*> RowStore::untested() const {
  std::vector<const History*> all;
  locals_.for_each([&](std::uint64_t key, const Local& one) {
    if (key != 0 && !one.is_tested && !one.rows.empty()) all.push_back(one.shortest);
  });
  return all;
}

// The local state comes first, so that whoever finds the row finds that too.
const History* RowStore::add(const History& row, FunctionRef<void(const History&)> compare) {
  const History* const added = locals_.with(row.local, [&](Shards<Local>::Map& map) {
    Local& there = map[row.local];
    if (there.shortest != nullptr) compare(*there.shortest);
    const History* const kept = there.ways_in.emplace_back(std::make_unique<History>(row)).get();
    if (row.local == 0) return kept;
    if (there.shortest == nullptr) ++local_count_;
    if (there.shortest == nullptr || row.length < there.shortest->length) there.shortest = kept;
    return kept;
  });
  const std::uint64_t from = row.before == nullptr ? 0 : row.before->local;
  return locals_.with(from, [&](Shards<Local>::Map& map) {
    std::vector<const History*>& rows = map[from].rows;
    const auto place = place_among(rows, row.request);
    if (place != rows.end() && (*place)->request == row.request) return *place;
    ++size_;
    return *rows.insert(place, added);
  });
}

std::vector<const History*> RowStore::all() const {
  std::vector<std::pair<std::uint64_t, std::vector<const History*>>> by_local;
  locals_.for_each(
      [&](std::uint64_t key, const Local& one) { by_local.emplace_back(key, one.rows); });
  std::ranges::sort(by_local, {}, [](const auto& one) { return one.first; });
  std::vector<const History*> rows;
  for (const auto& [local, some] : by_local) rows.insert(rows.end(), some.begin(), some.end());
  return rows;
}

std::uint64_t RowStore::bytes() const {
  constexpr std::uint64_t beside_row = 112;  // its places in our lists, and in the rules' memory
  return size_ * (sizeof(History) + beside_row) + local_count_ * 2 * sizeof(Local);
}

}  // namespace scrutineer::node
