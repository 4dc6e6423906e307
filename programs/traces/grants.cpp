#include "programs/traces/grants.h"

#include <algorithm>
#include <limits>

#include <re2/re2.h>

namespace scrutineer::node {
namespace {

using Change = Grants::Change;

constexpr double no_end = std::numeric_limits<double>::infinity();
constexpr double instant = 0.002;  // The times of steps are rounded to milliseconds.

struct Record {
  ServerId holder = no_server;
  double end = no_end;
  bool is_after_write = true;
};

// A view may name the holder by an identity that only the writer of the lease reveals.
Record record_in_view(const LeaseRun& run, std::size_t k, Record record) {
  static const RE2 name(R"(^"?n(\d)(?:\D|$))");
  for (const kit::FieldPlace& field : run.rules.services()[0].fields) {
    const kit::Value store = run.world(k).service[0];
    const std::string text = kit::text_of(field, field.number_in(store));
    if (field.name == std::string_view("ttl") && run.has_ticks) {
      const auto ticks = static_cast<double>(std::atoi(text.c_str()));
      record.end =
          ticks > 0 ? run.seconds_at(k) + ticks * run.rules.environment().tick_seconds() : no_end;
    }
    if (field.name != std::string_view("holder") ||
        field.number_in(store) == field.number_in(run.world(k - 1).service[0]))
      continue;
    const StoryCall* const call = run.call_behind(k);
    int number = 0;
    record.holder = RE2::PartialMatch(text, name, &number) && number <= run.rules.servers() ? number
                    : text == "none" || text == "\"\"" || call == nullptr ? no_server
                                                                          : call->node;
  }
  return record;
}

// The old holder has last been granted its lease, or has renewed it, at `written`.
Change::Kind end_of_grant(const LeaseRun& run, const Record& old, const Record& now,
                          const StoryCall* call, double written) {
  using enum Change::Kind;
  if (call == nullptr) return ended;
  if (run.story.transits[call->request].label == end_of_connection) return lost;
  if (call->node == old.holder) return freed;
  // A rival may rightly see an earlier end than the store, since timestamps are rounded to seconds.
  const double seconds = run.seconds_at(call->served);
  const bool is_early = old.end == no_end
                            ? now.holder != call->node || seconds - written < 1
                            : old.end - seconds > std::min(1.0, (old.end - written) / 4);
  return is_early ? taken_away : replaced;
}

}  // namespace

Grants::Grants(const LeaseRun& run) : holders_(run.last() + 1) {
  using enum Change::Kind;
  if (run.rules.services().empty()) return;
  const bool is_recorded = std::ranges::any_of(
      run.exchanges, [](const Exchange& one) { return one.traffic.grant.has_value(); });
  const auto is_ambiguous = [](const Exchange& one) {
    return one.server == no_server && !one.traffic.grant;
  };
  if (is_recorded && std::ranges::any_of(run.exchanges, is_ambiguous)) return;
  Record record, live;
  auto exchange = run.exchanges.begin();
  for (std::size_t k = 1; k <= run.last(); ++k) {
    if (!is_recorded) record = record_in_view(run, k, record);
    for (; exchange != run.exchanges.end() && exchange->step <= k; ++exchange) {
      if (const auto& grant = exchange->traffic.grant) {
        record = {grant->holder, grant->end == 0 ? no_end : static_cast<double>(grant->end) / 1e6,
                  grant->is_after_write};
      }
    }
    const double seconds = run.seconds_at(k);
    const StoryCall* call = run.call_behind(k);
    if (call != nullptr && call->served != k) call = nullptr;
    if (live.holder != no_server && live.end <= seconds + instant)
      changes.push_back(
          {ended, std::exchange(live.holder, no_server), k, std::min(live.end, seconds)});
    const Record now = record.end > seconds + instant ? record : Record();
    if (live.holder != no_server && now.holder != live.holder) {
      const double written = last_of(live.holder, k, {granted, renewed, extended})->seconds;
      changes.push_back(
          {end_of_grant(run, live, now, call, written), live.holder, k, seconds, call});
    }
    if (now.holder != no_server && now.holder != live.holder) {
      changes.push_back({granted, now.holder, k, seconds, call});
    } else if (now.holder != no_server && call != nullptr && now.end > live.end + instant) {
      if (call->node == now.holder || now.is_after_write)
        changes.push_back(
            {call->node == now.holder ? renewed : extended, now.holder, k, seconds, call});
    } else if (now.holder != no_server && call != nullptr && call->node == now.holder &&
               now.end < live.end - 1 && now.end <= seconds + 1 + instant) {
      // Kubernetes allows no shorter lease than a second.
      changes.push_back({freed, now.holder, k, seconds, call});
    }
    live = now;
    holders_[k] = now.holder;
  }
}

const Change* Grants::first_wrong_call() const {
  const auto found = std::ranges::find_if(changes, [](const Change& one) {
    return one.kind == Change::Kind::taken_away || one.kind == Change::Kind::extended;
  });
  return found == changes.end() ? nullptr : &*found;
}

const Change* Grants::last_of(ServerId i, std::size_t k,
                              std::initializer_list<Change::Kind> kinds) const {
  const auto found = std::find_if(changes.rbegin(), changes.rend(), [&](const Change& one) {
    return one.holder == i && one.step <= k && std::ranges::count(kinds, one.kind) > 0;
  });
  return found == changes.rend() ? nullptr : &*found;
}

}  // namespace scrutineer::node
