#include "programs/postgres/journal.h"

#include <algorithm>
#include <span>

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

Contents without_ended_entries(const Outcome& outcome) {
  Contents contents = outcome.contents;
  contents.base = contents.latest;
  contents.journal.clear();
  contents.ended_entries = 0;
  for (std::size_t k = 0; k < outcome.is_open.size(); ++k) {
    if (outcome.is_open[k]) contents.journal.push_back(outcome.contents.journal[k]);
  }
  return contents;
}

}  // namespace

bool may_shorten(const Outcome& outcome) {
  const Contents& contents = outcome.contents;
  return !contents.activities.empty() && outcome.has_rows &&
         ((contents.ended_entries > 0 && may_drop_ended_entries(outcome)) ||
          may_drop_last_entry(outcome));
}

Contents shortened(const Outcome& outcome, Database& database, Milliseconds present) {
  if (outcome.contents.activities.empty()) return without_ended_entries(outcome);
  if (!may_shorten(outcome)) return outcome.contents;
  Contents best = outcome.contents;
  const auto try_out = [&](Contents shorter) {
    const Outcome other = database.play(shorter, {present}, [](const Outcome&) { return true; });
    if (other.footprint == outcome.footprint && other.contents.latest.tables == best.latest.tables)
      best = std::move(shorter);
  };
  if (best.ended_entries > 0 && may_drop_ended_entries(outcome))
    try_out(without_ended_entries(outcome));
  if (may_drop_last_entry(outcome)) {
    Contents shorter = best;
    shorter.journal.pop_back();
    try_out(std::move(shorter));
  }
  return best;
}

}  // namespace scrutineer::postgres
