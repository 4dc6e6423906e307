#include "programs/stores/postgres/ties.h"

#include <algorithm>
#include <iterator>

#include "programs/stores/postgres/views.h"

namespace scrutineer::postgres {
namespace {

using Times = std::map<Milliseconds, std::set<int>>;
using Visitor = FunctionRef<void(Value&)>;

// From 500 microseconds on, a timestamp would belong to another millisecond.
constexpr int rank_max = 400;

// Each function visits the timestamps in its first argument, which may be constant.
void visit_rows(auto& rows, const auto& visit) {
  for (auto& row : rows) {
    for (auto& one : row) {
      if (one.is_time()) visit(one);
    }
  }
}

void visit_tables(auto& contents, const auto& visit) {
  for (auto* snapshot : {&contents.base, &contents.latest}) {
    for (auto& [name, rows] : snapshot->tables) visit_rows(rows, visit);
  }
}

void visit_arguments(Entry& entry, Visitor visit) {
  if (!entry.statement.arguments) return;
  for (Value& one : *entry.statement.arguments) {
    if (one.is_time()) visit(one);
  }
}

void visit_all(Contents& contents, Visitor visit) {
  visit_tables(contents, visit);
  for (Entry& one : contents.journal) visit_arguments(one, visit);
}

auto adding_to(Times& times) {
  return [&times](const Value& one) { times[one.from_now].insert(one.microseconds); };
}

Times stored_in(const Contents& contents) {
  Times all;
  visit_tables(contents, adding_to(all));
  return all;
}

int rank_of(int one, const std::set<int>& all) {
  const auto later = std::distance(all.upper_bound(one), all.end());
  return -std::min(static_cast<int>(later), rank_max);
}

auto ranking_by(const Times& times) {
  return [&times](Value& one) {
    one.microseconds = rank_of(one.microseconds, times.at(one.from_now));
  };
}

void sort_rows(Contents& contents) {
  for (Snapshot* snapshot : {&contents.base, &contents.latest}) {
    for (auto& [name, rows] : snapshot->tables) std::ranges::sort(rows);
  }
}

}  // namespace

// A timestamp replaces what the node has read of its millisecond, unless a row still has that.
void Ties::note_shown(const std::string& connection, const Reply& reply, const Contents& contents,
                      const Timing& timing) {
  Times read;
  for (const Reply::Part& part : reply.parts) visit_rows(part.rows, adding_to(read));
  if (read.empty()) return;
  Times stored = stored_in(contents);
  Times& own = shown[node_of(connection)];
  for (auto& [time, all] : read) {
    const auto is_gone = [&, &there = stored[time]](int one) { return !there.contains(one); };
    std::erase_if(all, is_gone);
    // A row of the node's open transaction has no rank yet, and will be the latest.
    if (all.empty() && contents.activity_of(connection) != nullptr) own.erase(time);
    if (all.empty() || is_old(time, timing)) continue;
    std::erase_if(own[time], is_gone);
    own[time].merge(all);
  }
  if (own.empty()) shown.erase(node_of(connection));
}

void Ties::place_arguments(Entry& entry, Contents& contents, const Timing& timing) {
  const auto own = shown.find(node_of(entry.connection));
  visit_arguments(entry, [&](Value& argument) {
    const Milliseconds time = argument.from_now;
    if (is_old(time, timing)) {
      // It has lost its age, so it may mean any old timestamp.
      visit_all(contents, [&](Value& one) {
        if (is_old(one.from_now, timing)) one.microseconds = 0;
      });
      return sort_rows(contents);
    }
    if (own == shown.end() || !own->second.contains(time)) {
      const Times stored = stored_in(contents);
      if (stored.contains(time)) argument.microseconds = *stored.at(time).rbegin();
      return;
    }
    const std::set<int> meant = own->second.at(time);
    const int first = argument.microseconds = *meant.begin();
    if (meant.size() == 1) return;
    visit_all(contents, [&](Value& one) {
      if (one.from_now == time && meant.contains(one.microseconds)) one.microseconds = first;
    });
    sort_rows(contents);
    for (auto& [node, times] : shown) {
      if (times.contains(time) &&
          std::erase_if(times[time], [&](int one) { return meant.contains(one); }) > 0)
        times[time].insert(first);
    }
  });
}

void Ties::rank(Contents& contents) {
  if (contents.base.tables != contents.latest.tables) return;
  Times all;
  visit_all(contents, adding_to(all));
  for (const auto& [node, times] : shown) {
    for (const auto& [time, own] : times) all[time].insert(own.begin(), own.end());
  }
  visit_all(contents, ranking_by(all));
  for (auto& [node, times] : shown) {
    for (auto& [time, own] : times) {
      std::set<int> ranks;
      for (const int one : own) ranks.insert(rank_of(one, all.at(time)));
      own = std::move(ranks);
    }
  }
}

// An argument means the latest timestamp of its millisecond anyway, so that needs no record.
void Ties::tick(const Contents& contents, const Timing& timing) {
  if (shown.empty()) return;
  const Times stored = stored_in(contents);
  for (auto& [node, times] : shown) {
    Times kept;
    for (const auto& [before, own] : times) {
      const auto there = stored.find(before - timing.tick);
      if (there != stored.end() && !is_old(there->first, timing) &&
          own != std::set{*there->second.rbegin()})
        kept.emplace(there->first, own);
    }
    times = std::move(kept);
  }
  std::erase_if(shown, [](const auto& one) { return one.second.empty(); });
}

Contents ranked(Contents contents) {
  Ties().rank(contents);
  return contents;
}

Tables ranked(Tables tables) {
  Times all;
  for (const auto& [name, rows] : tables) visit_rows(rows, adding_to(all));
  for (auto& [name, rows] : tables) visit_rows(rows, ranking_by(all));
  return tables;
}

std::vector<Row> ranked(std::vector<Row> rows) {
  return ranked(Tables{{"", std::move(rows)}}).at("");
}

void drop_microseconds(std::vector<Row>& rows) {
  visit_rows(rows, [](Value& one) { one.microseconds = 0; });
}

Reply without_microseconds(Reply reply) {
  for (Reply::Part& part : reply.parts) drop_microseconds(part.rows);
  return reply;
}

}  // namespace scrutineer::postgres
