#include "programs/stores/postgres/journal.h"

#include <algorithm>
#include <span>

#include "programs/stores/postgres/ties.h"

namespace scrutineer::postgres {
namespace {

bool is_read(std::string_view tag) {
  return tag.empty() || tag == "SHOW" || tag.starts_with("SELECT");
}

bool begins(std::string_view tag) {
  return tag == "BEGIN" || tag == "START TRANSACTION" || tag == "SET";
}

bool writes(const Reply& reply) {
  return reply.has_tag([](std::string_view tag) {
    return !is_read(tag) && !begins(tag) && !tag.ends_with(" 0") && tag != "COMMIT" &&
           tag != "ROLLBACK";
  });
}

// A footprint does not show what a snapshot will miss, nor what a serializable transaction has
// read.
bool may_drop_ended_entries(const Outcome& outcome) {
  const Contents& contents = outcome.contents;
  bool has_snapshot = outcome.waits_with_snapshot, has_write = false;
  for (std::size_t k = 0; k < contents.journal.size(); ++k) {
    const Reply& reply = outcome.replies_so_far[k];
    has_write |= !outcome.is_open[k] && writes(reply);
    if (!outcome.is_open[k]) continue;
    const std::string& isolation = contents.activities.at(contents.journal[k].connection).isolation;
    const bool has_read =
        reply.parts.empty() || reply.has_tag([](auto tag) { return !begins(tag); });
    if (has_read && isolation == "serializable") return false;
    has_snapshot |= (has_read && !isolation.empty()) ||
                    reply.has_tag([](std::string_view tag) { return tag == "DECLARE CURSOR"; });
  }
  return !has_snapshot || (!has_write && contents.base.tables == contents.latest.tables);
}

// A leader may hold a transaction for ever, and send "SELECT 1" in it at each tick.
bool may_drop_last_entry(const Outcome& outcome) {
  const Contents& contents = outcome.contents;
  const Entry& last = contents.journal.back();
  const Activity* const activity = contents.activity_of(last.connection);
  if (activity == nullptr || activity->waits() || last.kind != Entry::Kind::statement) return false;
  const Reply& reply = outcome.replies_so_far.back();
  if (!reply.error.empty()) return reply.error.at("code") == "25P02";
  const auto is_same = [&](const Entry& one) {
    return one.connection == last.connection && one.statement == last.statement;
  };
  const bool changes_session = last.statement.mentions("advisory_lock") ||
                               last.statement.mentions("advisory_unlock") ||
                               last.statement.mentions("set_config");
  return !reply.has_tag([](std::string_view tag) { return !is_read(tag); }) && !changes_session &&
         (activity->isolation.empty() || std::ranges::count_if(contents.journal, is_same) > 1);
}

// The positions of the entries that a shorter journal keeps, in its order.
using Selection = std::vector<std::size_t>;

// The transactions may then stand one after the other, however their statements have alternated.
// Of two statements that wait, the order decides which one goes on first.
bool may_sort(const Outcome& outcome) {
  const auto& all = outcome.contents.activities;
  return std::ranges::all_of(all, [](const auto& one) { return one.second.isolation.empty(); }) &&
         std::ranges::count_if(all, [](const auto& one) { return one.second.waits(); }) <= 1;
}

Selection sorted(Selection kept, const Contents& contents) {
  std::ranges::stable_sort(kept, {}, [&](std::size_t k) {
    const std::string& connection = contents.journal[k].connection;
    return std::pair(contents.activities.at(connection).waits(), connection);
  });
  return kept;
}

// Returns the journals that are worth a try, the best first.
std::vector<Selection> selections_for(const Outcome& outcome) {
  const Contents& contents = outcome.contents;
  if (contents.activities.empty() || !outcome.has_rows) return {};
  Selection whole, open;
  for (std::size_t k = 0; k < contents.journal.size(); ++k) {
    whole.push_back(k);
    if (outcome.is_open[k]) open.push_back(k);
  }
  std::vector<Selection> all;
  const auto add = [&](const Selection& one) {
    if (one != whole && std::ranges::count(all, one) == 0) all.push_back(one);
  };
  const bool drops_last = may_drop_last_entry(outcome);
  if (open == whole || may_drop_ended_entries(outcome)) {
    for (const bool drops : {drops_last, false}) {
      const Selection kept(open.begin(), open.end() - (drops ? 1 : 0));
      if (may_sort(outcome)) add(sorted(kept, contents));
      add(kept);
    }
  }
  if (drops_last) add({whole.begin(), whole.end() - 1});
  return all;
}

Contents contents_with(const Outcome& outcome, const Selection& kept) {
  Contents contents = outcome.contents;
  if (std::ranges::all_of(kept, [&](std::size_t k) { return outcome.is_open[k]; })) {
    contents.base = contents.latest;
    contents.ended_entries = 0;
  }
  contents.journal.clear();
  for (const std::size_t k : kept) contents.journal.push_back(outcome.contents.journal[k]);
  return contents;
}

// A statement that has stalled, and has gone on before anything else happened, need not stall
// there.
Contents without_idle_stalls(Contents contents) {
  std::vector<Entry>& journal = contents.journal;
  for (std::size_t k = journal.size(); k-- > 1 && contents.ended_entries == 0;) {
    if (journal[k].kind != Entry::Kind::resume || journal[k - 1].stall == Stall::none ||
        journal[k - 1].connection != journal[k].connection)
      continue;
    journal[k - 1].stall = journal[k].stall;
    journal[k - 1].sequences.merge(journal[k].sequences);
    journal.erase(journal.begin() + static_cast<std::ptrdiff_t>(k));
  }
  return contents;
}

}  // namespace

bool may_shorten(const Outcome& outcome) { return !selections_for(outcome).empty(); }

Contents shortened(const Outcome& outcome, Database& database, Milliseconds present) {
  if (outcome.contents.activities.empty()) return contents_with(outcome, {});
  for (const Selection& kept : selections_for(outcome)) {
    Contents shorter = contents_with(outcome, kept);
    const Outcome other =
        database.play(ranked(shorter), {present}, [](const Outcome&) { return true; });
    // A footprint does not say who has locked which row, but the replies do.
    const auto reply_at = [&](std::size_t k) {
      return without_microseconds(outcome.replies_so_far[k]);
    };
    if (ranked(other.footprint) == ranked(outcome.footprint) &&
        ranked(other.contents.latest.tables) == ranked(outcome.contents.latest.tables) &&
        (std::ranges::is_sorted(kept) ||
         std::ranges::equal(kept, other.replies_so_far, {}, reply_at, &without_microseconds)))
      return without_idle_stalls(std::move(shorter));
  }
  return without_idle_stalls(outcome.contents);
}

}  // namespace scrutineer::postgres
