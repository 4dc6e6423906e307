#include "programs/stores/postgres/engine.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/time_settings.h"
#include "programs/stores/postgres/journal.h"
#include "programs/stores/postgres/views.h"

namespace scrutineer::postgres {
namespace {

using Clock = std::chrono::steady_clock;

// The present of a search is the start of 2137. The other one differs in every unit, so a statement
// that rounds the time gives two different results.
constexpr Milliseconds usual_present = 5'270'054'400'000;
constexpr Milliseconds present_offset = 400 * one_day + 13 * 3'600'000 + 29 * 60'000 + 31'537;
constexpr Milliseconds long_ago = 300 * one_day;
constexpr int memory_max = 128;
// A search counts how often a session has taken a lock up to this number, which means "or more".
constexpr int times_max = 4;

using EachTime = FunctionRef<void(TimeVisitor)>;

// Returns the distinct old times, the youngest first.
std::vector<Milliseconds> old_times(EachTime each_time, const Timing& timing) {
  std::set<Milliseconds> all;
  each_time([&](Milliseconds& one) {
    if (is_old(one, timing)) all.insert(one);
  });
  return {all.rbegin(), all.rend()};
}

// Sets the ages of the old times to the memory plus `first`, plus `gap` for each younger one.
void space_old_times(EachTime each_time, const Timing& timing, Milliseconds first,
                     Milliseconds gap) {
  const std::vector<Milliseconds> old = old_times(each_time, timing);
  each_time([&](Milliseconds& one) {
    const auto rank = std::ranges::find(old, one) - old.begin();
    if (rank < std::ssize(old)) one = -(timing.memory * timing.tick + first + rank * gap);
  });
}

void for_each_time(Effect& effect, TimeVisitor visit) {
  for_each_time(effect.contents, visit);
  for (auto& [connection, reply] : effect.replies) {
    for (Reply::Part& part : reply.parts) for_each_time(part.rows, visit);
  }
}

template <class Holder>
auto times_in(Holder& holder) {
  return [&holder](TimeVisitor visit) { for_each_time(holder, visit); };
}

// Leaves out the times of the journal's last entry.
auto stored_times_in(Contents& contents) {
  return [&contents](TimeVisitor visit) {
    Entry last = std::move(contents.journal.back());
    contents.journal.pop_back();
    for_each_time(contents, visit);
    contents.journal.push_back(std::move(last));
  };
}

bool has_old_time(Contents contents, const Entry& entry, const Timing& timing) {
  contents.journal.push_back(entry);
  return !old_times(times_in(contents), timing).empty();
}

bool has_whole_ticks(EachTime each_time, const Timing& timing) {
  bool are_whole = true;
  each_time([&](Milliseconds& one) { are_whole &= one % timing.tick == 0; });
  return are_whole;
}

// A reply may say how much time is left. Such a number differs within a tick, but decides nothing.
Effect without_amounts(Effect effect) {
  for (auto& [connection, reply] : effect.replies) {
    for (Reply::Part& part : reply.parts) {
      for (Row& row : part.rows) {
        for (std::size_t k = 0; k < row.size(); ++k) {
          if (types::is_amount(part.columns.value()[k].second)) row[k] = {};
        }
      }
    }
  }
  return effect;
}

void limit_stacks(const Contents& before, Effect& effect) {
  for (auto& [connection, session] : effect.contents.latest.sessions) {
    const auto earlier = before.latest.sessions.find(connection);
    for (Session::Lock& lock : session.locks) {
      lock.times = std::min(lock.times, times_max);
      const Session::Lock full{lock.key, lock.is_shared, times_max};
      if (lock.times == times_max || earlier == before.latest.sessions.end() ||
          std::ranges::count(earlier->second.locks, full) == 0)
        continue;
      effect.bound = fmt::format(
          "a session never unlocks an advisory lock that it has taken {} times or more", times_max);
    }
  }
}

}  // namespace

bool is_old(Milliseconds from_now, const Timing& timing) {
  return !timing.present && from_now < -timing.memory * timing.tick;
}

void forget_old_ages(Contents& contents, const Timing& timing) {
  space_old_times(times_in(contents), timing, timing.tick, timing.tick);
}

// Asks the server for the effect of one entry.
class Engine::Question {
 public:
  Question(Database& database, Contents contents, const Entry& entry, const Timing& timing)
      : database_(database), timing_(timing), asked_(std::move(contents)) {
    asked_.journal.push_back(entry);
    old_stored_ = old_times(stored_times_in(asked_), timing);
    old_arguments_ = old_times(times_in(asked_.journal.back()), timing);
    place_old_arguments(asked_, 0);
  }

  Effect answer() {
    Outcome outcome = database_.play(asked_, {present_}, &may_shorten);
    if (Effect refused = obstacle_in(outcome); !refused.obstacle.empty()) return refused;
    usual_ = effect_in(outcome);
    if (Effect refused = doubt(); !refused.obstacle.empty()) return refused;
    Effect effect{{}, outcome.replies, changes_between(asked_, outcome.contents)};
    for (const auto& [name, value] : asked_.sequences) {
      const auto now = outcome.contents.sequences.find(name);
      if (now != outcome.contents.sequences.end() && now->second != value)
        outcome.contents.journal.back().sequences[name] = value;
    }
    effect.contents = shortened(outcome, database_, present_);
    if (!timing_.present) limit_stacks(asked_, effect);
    if (effect.contents.journal.empty()) effect.contents.base = effect.contents.latest;
    return effect;
  }

  bool depends_on_present = false;

 private:
  // An old argument and an old stored timestamp have both lost their ages, so nobody knows their
  // order. Place 0 is after all stored ones, 1 is equal to the youngest, and so on.
  void place_old_arguments(Contents& contents, std::size_t place) const {
    if (old_arguments_.empty() || old_stored_.empty()) return;
    const Milliseconds tick = timing_.tick;
    const auto count = static_cast<Milliseconds>(old_arguments_.size());
    space_old_times(stored_times_in(contents), timing_, (count + 1) * tick, 2 * count * tick);
    space_old_times(times_in(contents.journal.back()), timing_,
                    tick + static_cast<Milliseconds>(place) * count * tick, tick);
  }

  [[nodiscard]] Effect obstacle_in(const Outcome& outcome) const {
    if (outcome.has_departed) return age_obstacle(2 * timing_.memory + 1);
    for (const auto& [connection, reply] : outcome.replies) {
      const std::string why = reply.obstacle(asked_.journal.back().statement);
      if (!why.empty()) return {.obstacle = why};
    }
    const char* const randoms = "scrutineer.randoms";
    if (!timing_.present && outcome.contents.sequences.at(randoms) != asked_.sequences.at(randoms))
      return {.obstacle = "a search cannot try each value of random()"};
    return {.obstacle = outcome.obstacle};
  }

  [[nodiscard]] Effect age_obstacle(int memory) const {
    const bool may_grow = memory <= memory_max;
    const std::chrono::milliseconds needed(memory * timing_.tick);
    return {.obstacle = fmt::format(
                "the state forgets ages above {:g} s, but this statement depends on the age of an "
                "older timestamp{}",
                static_cast<double>(timing_.memory * timing_.tick) / 1000,
                may_grow ? "; try --set memory=" + spelled_time(needed) : ""),
            .needed_memory = may_grow ? memory : 0};
  }

  // Two effects are alike if they differ only in the ages of old timestamps.
  [[nodiscard]] Effect effect_in(const Outcome& outcome) const {
    Effect effect{outcome.contents, outcome.replies, {}, outcome.obstacle};
    const Milliseconds gap = old_arguments_.empty() ? timing_.tick : 0;
    space_old_times(times_in(effect), timing_, timing_.tick, gap);
    for (Snapshot* one : {&effect.contents.base, &effect.contents.latest}) {
      for (auto& [name, rows] : one->tables) std::ranges::sort(rows);
    }
    return effect;
  }

  [[nodiscard]] Effect effect_under(const Contents& contents, Circumstances circumstances) {
    return effect_in(database_.play(contents, circumstances, [](const Outcome&) { return false; }));
  }

  // A search runs each statement at the start of a tick. This runs it at the tick's last moment.
  [[nodiscard]] Effect effect_late_in_tick(Contents contents, Circumstances circumstances) {
    const Milliseconds lateness = timing_.tick - 1;
    for_each_time(contents, [&](Milliseconds& one) { one -= lateness; });
    contents.journal.back().from_now = 0;
    Outcome outcome = database_.play(contents, circumstances, [](const Outcome&) { return false; });
    Effect moved{std::move(outcome.contents), std::move(outcome.replies)};
    for_each_time(moved, [&](Milliseconds& one) {
      if ((one + lateness) % timing_.tick == 0) one += lateness;
    });
    return effect_in({.contents = std::move(moved.contents),
                      .replies = std::move(moved.replies),
                      .obstacle = outcome.obstacle});
  }

  [[nodiscard]] Effect tick_obstacle() const {
    return {.obstacle = fmt::format(
                "this statement has a time that is not a whole number of ticks of {:g} s, so a "
                "search would miss the moment; give the adapter a tick that divides it",
                static_cast<double>(timing_.tick) / 1000)};
  }

  [[nodiscard]] Contents aged_by(Milliseconds more, Milliseconds gap) const {
    Contents aged = asked_;
    space_old_times(times_in(aged), timing_, timing_.tick + more, gap);
    return aged;
  }

  // Returns an obstacle if the effect depends on anything that the contents leave out.
  [[nodiscard]] Effect doubt() {
    const Circumstances other{present_ + present_offset, true};
    const Contents aged = aged_by(long_ago, one_day);
    const Effect late = timing_.present ? Effect() : effect_late_in_tick(aged, other);
    if (!timing_.present && late == usual_) return doubt_about_times();
    const Effect ancient = effect_under(aged, other);
    if (ancient == usual_ && timing_.present) return {};
    if (ancient == usual_)
      return without_amounts(late) == without_amounts(usual_) ? doubt_about_times()
                                                              : tick_obstacle();
    if (effect_under(asked_, {present_, true}) != usual_) {
      return {.obstacle =
                  "this statement gives different results for the same rows; does it store or "
                  "return a value such as pg_backend_pid() or txid_current()?"};
    }
    depends_on_present = true;
    if (timing_.present) return {};
    if (effect_under(asked_, other) != usual_) {
      return {.obstacle =
                  "this statement rounds the time, or turns it into a number or a text, which "
                  "cannot age in a search; keep it as a timestamp"};
    }
    int least = 1, most = memory_max + 1;
    while (least < most) {
      const int ticks = (least + most) / 2;
      const Milliseconds more = ticks * timing_.tick;
      const bool is_enough =
          effect_under(aged_by(more, more + timing_.tick), {present_}) == ancient;
      std::tie(least, most) = is_enough ? std::pair(least, ticks) : std::pair(ticks + 1, most);
    }
    return age_obstacle(timing_.memory + least);
  }

  [[nodiscard]] Effect doubt_about_times() {
    const auto each_time = [&](TimeVisitor visit) {
      for_each_time(asked_, visit);
      for_each_time(usual_, visit);
    };
    if (!has_whole_ticks(each_time, timing_)) return tick_obstacle();
    const std::size_t places = old_arguments_.empty() ? 0 : 2 * old_stored_.size();
    for (std::size_t place = 1; place <= places; ++place) {
      Contents placed = asked_;
      place_old_arguments(placed, place);
      if (effect_under(placed, {present_}) != usual_) return age_obstacle(2 * timing_.memory + 1);
    }
    return {};
  }

  Database& database_;
  const Timing& timing_;
  const Milliseconds present_ = timing_.present.value_or(usual_present);
  Contents asked_;  // The entry ends the journal.
  std::vector<Milliseconds> old_stored_, old_arguments_;
  Effect usual_;
};

Database& Engine::database() {
  if (database_) return *database_;
  const auto begin = Clock::now();
  Database& made = database_.emplace(Server::Use::search);
  costs_.start = Clock::now() - begin;
  return made;
}

Contents Engine::create(const std::vector<Script>& scripts, const Timing& timing) {
  std::string key = fmt::format("{}", timing.present.value_or(0));
  for (const Script& one : scripts) key += '\0' + one.sql;
  const std::lock_guard lock(mutex_);
  if (!created_.contains(key))
    created_[key] = database().create(scripts, timing.present.value_or(usual_present));
  Contents contents = created_[key];
  forget_old_ages(contents, timing);
  return contents;
}

std::shared_ptr<const Effect> Engine::effect_of(const Contents& contents, const Entry& entry,
                                                const Timing& timing) {
  // A sweep may raise the memory, which changes no answer to a question without old times.
  const int memory = timing.present                          ? -1
                     : has_old_time(contents, entry, timing) ? timing.memory
                                                             : -2;
  const std::string key = nlohmann::json::array({contents, entry, timing.tick, memory})
                              .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  const std::string dated_key = fmt::format("{} {}", key, timing.present.value_or(0));
  const std::lock_guard lock(mutex_);
  for (const std::string* one : {&key, &dated_key}) {
    if (const auto known = effects_.find(*one); known != effects_.end()) return known->second;
  }
  Question question(database(), contents, entry, timing);
  const auto begin = Clock::now();
  auto effect = std::make_shared<const Effect>(question.answer());
  costs_.work += Clock::now() - begin;
  ++costs_.effects;
  return effects_[question.depends_on_present ? dated_key : key] = std::move(effect);
}

bool Engine::has_own_sql(const Contents& contents) {
  const std::lock_guard lock(mutex_);
  return database().schema(contents.latest.schema).has_own_sql;
}

Engine::Costs Engine::costs() {
  const std::lock_guard lock(mutex_);
  return costs_;
}

}  // namespace scrutineer::postgres
