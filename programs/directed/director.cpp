#include "programs/directed/director.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>

namespace scrutineer::node {

// One run. Within a tick the nodes do all that the script wants by then. Then time passes, or, if a
// bound forbids that, something happens that was put off.
class Director::Performance {
 public:
  Performance(Director& director, Script script, ScriptDice dice)
      : director_(director), dice_(dice), script_(std::move(script)) {
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      actors_[at(i)].dice = {at(script_.nodes[at(i)].seed), 0};
      order_.insert(i == script_.victim ? order_.begin() : order_.end(), i);
    }
    if (script_.order == Script::Order::victim_last) std::ranges::reverse(order_);
    take_stock();
  }

  void run(FunctionRef<bool(const Steps&)> goes_on) {
    while (goes_on(steps_) && !is_over() && step()) take_stock();
  }

 private:
  using Act = Meaning::Step;
  using Stage = OpenCall::Phase;

  static constexpr int ticks_max = 1024;
  static constexpr int steps_in_tick_max = 128;  // a client may retry at once, for ever
  static constexpr int dull_ticks_max = 8;       // without a local state that is new in the run
  static constexpr int ticks_after_handover = 3;

  // What is to become of a call. Times count from the run's beginning.
  struct Fate {
    OpenCall call;
    int sent_at, served_at, ends_at;
    bool fails, takes_effect;
  };
  struct Actor {
    ScriptDice dice{0, 0};
    std::size_t mood = 0;
    int calls_in_mood = 0;
    int calls_since_input = 0;
    std::map<std::size_t, Fate> fates;  // by slot
    std::vector<std::size_t> orphans;   // their slots
    std::optional<int> wakes_at, restarts_at;
    std::set<std::string_view> taken;  // in this tick, of the inputs that it need not take
    bool leads = false;
    bool has_called = false;  // in this life
  };

  [[nodiscard]] const kit::World& world() const { return state_after(steps_, steps_.steps.size()); }
  [[nodiscard]] kit::Value node(ServerId i) const { return world().node[at(i)]; }
  [[nodiscard]] const std::vector<Mood>& moods(ServerId i) const {
    return script_.nodes[at(i)].moods;
  }
  [[nodiscard]] const Mood& mood(ServerId i) const { return moods(i)[actors_[at(i)].mood]; }
  [[nodiscard]] bool has_come(const Cue& cue) {
    if (cue.mood >= cued_at_.size()) return false;
    return !is_ahead(cued_at_[cue.mood] + cue.ticks);
  }
  // The run does not end for dullness while it waits for something.
  [[nodiscard]] bool is_ahead(int time) {
    lively_at_ = std::max(lively_at_, time);
    return time > now_;
  }

  [[nodiscard]] bool is_over() const {
    const int stretch = director_.span_ + longest_wait_;
    // The span may come from a leader that has given its lease back, so some runs do not trust it.
    const bool trusts_span = director_.has_seen_handover_ && director_.played_ % 4 != 1;
    const bool is_long = trusts_span && now_ > cued_at_.back() + 3 * stretch + dull_ticks_max;
    return is_long || now_ > std::min(ends_at_, lively_at_ + dull_ticks_max) ||
           steps_in_tick_ > steps_in_tick_max;
  }

  template <class T>
  static void rotate_by_chance(std::vector<T>& all, ScriptDice& dice) {
    std::rotate(all.begin(), all.begin() + dice.below(static_cast<int>(all.size())), all.end());
  }

  // ---- after each step

  void take_stock() {
    if (seen_.insert(world().service[0]).second) lively_at_ = std::max(lively_at_, now_);
    for (const ServerId i : order_) {
      Actor& actor = actors_[at(i)];
      if (seen_.insert(node(i)).second) lively_at_ = std::max(lively_at_, now_);
      // A node that makes no more calls would never come to its next mood.
      const bool is_stalled = now_ >= lively_at_ + dull_ticks_max;
      while (actor.mood + 1 < moods(i).size() &&
             (is_stalled || actor.calls_in_mood >= mood(i).calls)) {
        ++actor.mood;
        actor.calls_in_mood = 0;
      }
      if (i == script_.victim) give_cue(actor.mood);
      note_calls(i);
      const Answer* const answer = rules_.answer_in(node(i));
      if (answer == nullptr || answer->due.empty()) {
        actor.wakes_at.reset();
      } else if (!actor.wakes_at) {
        actor.wakes_at = now_ + wait(actor.dice, mood(i).pauses, director_.bounds_.max_pause);
        beat_timer(actor);
      }
      if (i == script_.victim && script_.cues_late_call) cue_late_call(actor);
      const bool has_led = std::exchange(actor.leads, rules_.leads(node(i)));
      if (actor.leads && !has_led) elected_at_ = now_;
      if (actor.leads) note_leader(i);
    }
  }

  // The timer may be the call's own timeout. The worst call then takes just that long, however long
  // the bound allows: a slower one is given up, and has no effect.
  void beat_timer(Actor& actor) const {
    for (auto& [slot, fate] : actor.fates) {
      if (fate.sent_at == now_ || !actor.dice.says(script_.beats_timer)) continue;
      fate.ends_at = std::min(fate.ends_at, *actor.wakes_at);
      fate.served_at = std::min(fate.served_at, fate.ends_at);
    }
  }

  void cue_late_call(const Actor& victim) {
    const auto is_due = [&](const auto& one) { return one.second.served_at <= now_; };
    const std::size_t all = moods(script_.victim).size();
    if (victim.mood + 1 == all && std::ranges::any_of(victim.fates, is_due)) give_cue(all);
  }

  void give_cue(std::size_t mood) {
    if (mood < cued_at_.size()) return;
    cued_at_.resize(mood + 1, now_);
    lively_at_ = std::max(lively_at_, now_);
  }

  [[nodiscard]] int wait(ScriptDice& dice, Often often, int bound, bool is_partial = false) {
    if (bound == 0 || !dice.says(often)) return 0;
    int most = bound == no_bound ? script_.endless : bound;
    if (!script_.takes_long_bounds && most > director_.span_)
      most = std::min(most, script_.endless);
    longest_wait_ = std::max(longest_wait_, most);
    return is_partial || dice.says(script_.is_partial) ? 1 + dice.below(most) : most;
  }

  void note_calls(ServerId i) {
    Actor& actor = actors_[at(i)];
    const Pending pending = rules_.pending_in(node(i));
    actor.orphans.clear();
    for (std::size_t slot = 0; slot < pending.slots.size(); ++slot) {
      const OpenCall& call = pending.slots[slot];
      if (call.phase == Stage::none) {
        actor.fates.erase(slot);
      } else if (rules_.calls().is_orphan(slot)) {
        actor.orphans.push_back(slot);
      } else if (actor.fates.contains(slot) && !replaces(call, actor.fates[slot].call)) {
        actor.fates[slot].call = call;
      } else {
        actor.fates[slot] = fate_of(i, call);
      }
    }
  }

  [[nodiscard]] static bool replaces(const OpenCall& call, const OpenCall& old) {
    return call.phase == Stage::asked && (call.body != old.body || call.waited < old.waited);
  }

  [[nodiscard]] Fate fate_of(ServerId i, const OpenCall& call) {
    Actor& actor = actors_[at(i)];
    const Mood& its = mood(i);
    actor.has_called = true;
    const int end =
        now_ + wait(actor.dice, its.is_slow, director_.bounds_.max_delay, its.is_partial);
    const bool fails = actor.calls_since_input++ >= its.spared && actor.dice.says(its.fails);
    return {call, now_,  actor.dice.says(its.is_served_late) ? end : now_,
            end,  fails, !fails || actor.dice.says(its.takes_effect)};
  }

  // What the victim still has on its way may harm the new leader, so the run goes on for a while.
  void note_leader(ServerId i) {
    if (i == script_.victim) {
      victim_led_at_ = now_;
      calls_as_leader_ = actors_[at(i)].calls_in_mood;
    }
    if (i == script_.victim || !victim_led_at_ || std::exchange(has_changed_hands_, true)) return;
    director_.has_seen_handover_ = true;
    const Casting& rival = script_.nodes[at(i)];
    if (rival.moods.size() == 1 && rival.begin.ticks == 0)
      director_.span_ =
          std::max(director_.span_, now_ - std::max(victim_served_at_, cued_at_.back()));
    note_near_miss(now_ - *victim_led_at_);
    ends_at_ = now_ + ticks_after_handover + longest_wait_;
    if (!dice_.one_in(4)) return;
    ends_at_ += director_.span_;
    script_.nodes[at(script_.victim)].moods.back() = {};
  }

  // A leader that gives the lease back leaves no gap either, and that is harmless.
  void note_near_miss(int gap) {
    if (has_resigned_) return;
    const Mood& last = moods(script_.victim).back();
    const bool is_cut_off = last.fails == Often::always && last.takes_effect == Often::never;
    const int sort = is_cut_off ? last.spared : not_cut_off;
    auto& known = director_.near_misses_;
    if (!known.contains(sort) || gap <= known[sort].gap)
      known[sort] = {gap, calls_as_leader_, script_};
  }

  // ---- single steps; each function returns whether it has taken one

  bool take(const kit::Action& action) {
    std::optional<kit::World> next = machine_.after(world(), action);
    if (!next) return false;
    steps_.steps.emplace_back(action, *std::move(next));
    ++steps_in_tick_;
    return true;
  }

  // The usual way first, and then the detours and crash points.
  [[nodiscard]] std::vector<kit::Action> ways_of(ServerId i, Act act, std::size_t slot = 0,
                                                 std::string_view name = {}) const {
    std::vector<kit::Action> ways;
    for (unsigned input = 0; input < rules_.inputs().size(); ++input) {
      const Meaning& one = rules_.meaning_of(input);
      if (one.step == act && one.slot == slot && one.name == name)
        ways.push_back({machine_.kinds().kind_of(input), i});
    }
    return ways;
  }

  [[nodiscard]] bool deposes(ServerId i, const kit::Action& action) const {
    if (!actors_[at(i)].leads) return false;
    const std::optional<kit::World> next = machine_.after(world(), action);
    return next && !rules_.leads(next->node[at(i)]);
  }

  bool take_one_of(std::vector<kit::Action> ways) {
    if (ways.empty() || !machine_.after(world(), ways[0])) return false;
    if (!dice_.one_in(script_.steps_per_detour)) return take(ways[0]);
    std::erase_if(ways, [&](const kit::Action& one) { return !machine_.after(world(), one); });
    return take(ways[at(dice_.below(static_cast<int>(ways.size())))]);
  }

  [[nodiscard]] bool is_put_off(ServerId i, const std::vector<kit::Action>& ways) const {
    return script_.clings && !is_forced_ && !has_changed_hands_ && !ways.empty() &&
           deposes(i, ways[0]);
  }

  bool serve(ServerId i, std::size_t slot) {
    if (!take_one_of(ways_of(i, Act::serve, slot))) return false;
    if (i != script_.victim) return true;
    victim_served_at_ = now_;
    const Actor& actor = actors_[at(i)];
    if (actor.calls_in_mood + 1 == mood(i).calls) give_cue(actor.mood + 1);
    return true;
  }

  bool advance_call(ServerId i, std::size_t slot, Fate& fate) {
    if (fate.call.phase == Stage::asked && fate.takes_effect) {
      if (fate.served_at > now_ && !is_forced_) return false;
      if (serve(i, slot)) return true;
      fate.fails = true;  // max_term withholds the grant
    }
    if (fate.ends_at > now_ && !is_forced_) return false;
    const auto ways = ways_of(i, fate.fails ? Act::fail : Act::reply, slot);
    if (is_put_off(i, ways)) return false;
    if (!take_one_of(ways)) {
      // max_failures is spent.
      if (fate.call.phase == Stage::asked) return serve(i, slot);
      if (!take_one_of(ways_of(i, Act::reply, slot))) return false;
    }
    actors_[at(i)].fates.erase(slot);
    ++actors_[at(i)].calls_in_mood;
    return true;
  }

  bool advance_calls(ServerId i) {
    for (auto& [slot, fate] : actors_[at(i)].fates) {
      if (advance_call(i, slot, fate)) return true;
    }
    return std::ranges::any_of(actors_[at(i)].orphans, [&](std::size_t slot) {
      const bool lands =
          script_.saves_orphans ? elected_at_ == now_ : dice_.one_in(4 * script_.steps_per_detour);
      if (!is_forced_ && !lands) return false;
      return take_one_of(ways_of(i, Act::serve, slot)) || take_one_of(ways_of(i, Act::drop, slot));
    });
  }

  bool give(ServerId i, std::string_view input) {
    const bool may_resign =
        rules_.leads(node(i)) && !rules_.answer_in(node(i))->due.contains(std::string(input));
    if (!take_one_of(ways_of(i, Act::input, 0, input))) return false;
    has_resigned_ |= may_resign;
    actors_[at(i)].calls_since_input = 0;
    return true;
  }

  // Names of jitter differ in a number, so the shorter name has the shorter wait.
  bool wake(ServerId i, const Answer& answer) {
    if (answer.due.empty() || (*actors_[at(i)].wakes_at > now_ && !is_forced_)) return false;
    std::vector<std::string_view> due(answer.due.begin(), answer.due.end());
    std::ranges::stable_sort(due, {}, [](std::string_view name) { return name.size(); });
    const Casting::Jitter jitter = script_.nodes[at(i)].jitter;
    if (jitter == Casting::Jitter::most) std::ranges::reverse(due);
    if (jitter == Casting::Jitter::any) rotate_by_chance(due, actors_[at(i)].dice);
    return std::ranges::any_of(due, [&](std::string_view name) {
      return !is_put_off(i, ways_of(i, Act::input, 0, name)) && give(i, name);
    });
  }

  // Nothing tells an event of a watch from a shutdown. So each run likes some names, which a node
  // takes whenever it can, unless it leads.
  [[nodiscard]] bool likes(ServerId i, const std::string& input) const {
    ScriptDice dice(kit::hash_of_text(input), at(script_.nodes[at(i)].seed));
    return dice.one_in(rules_.leads(node(i)) ? 8 : 2);
  }

  bool volunteer(ServerId i, const Answer& answer) {
    Actor& actor = actors_[at(i)];
    if (!has_come(script_.nodes[at(i)].begin)) return false;
    const bool must_begin = !actor.has_called && answer.inputs.size() == 1;
    return std::ranges::any_of(answer.inputs, [&](const std::string& name) {
      return !answer.due.contains(name) && (must_begin || likes(i, name)) &&
             actor.taken.insert(name).second && give(i, name);
    });
  }

  bool restart(ServerId i) {
    Actor& actor = actors_[at(i)];
    if (!actor.restarts_at) actor.restarts_at = now_ + (actor.has_called ? script_.downtime : 0);
    if (is_ahead(*actor.restarts_at)) return false;
    std::vector<kit::Action> ways = ways_of(i, Act::restart);
    ways.insert(ways.begin(), {machine_.kinds().restart, i});
    if (!take_one_of(std::move(ways))) return false;
    actor.restarts_at.reset();
    actor.taken.clear();
    actor.has_called = false;
    return true;
  }

  bool act(ServerId i) {
    if (advance_calls(i)) return true;
    if (!rules_.is_up(node(i))) return restart(i);
    const Answer* const answer = rules_.answer_in(node(i));
    return answer != nullptr && (wake(i, *answer) || volunteer(i, *answer));
  }

  bool strike() {
    if (!has_come(script_.blow) || has_struck_ || script_.steps_before_blow-- > 0) return false;
    const ServerId i = script_.struck;
    const Answer* const answer = rules_.answer_in(node(i));
    if (answer == nullptr) return false;
    const auto may_give = [&](const std::string& name) {
      return !answer->due.contains(name) && !dice_.one_in(4) && give(i, name);
    };
    has_struck_ = (script_.may_signal && std::ranges::any_of(answer->signals, may_give)) ||
                  (script_.may_crash && take({machine_.kinds().crash, i})) ||
                  (script_.may_resign && std::ranges::any_of(answer->inputs, may_give));
    return has_struck_;
  }

  // A message between nodes comes at once, unless its receiver's calls fail.
  bool deliver() {
    return std::ranges::any_of(machine_.next_messages(world()), [&](kit::Value message) {
      const kit::Envelope way = machine_.envelope_of(message);
      return delivered_.insert(message).second && !dice_.says(mood(way.to).fails) &&
             take({machine_.kinds().delivery_of(way.type), no_server, message});
    });
  }

  bool tick() {
    const kit::Action plain = ways_of(no_server, Act::tick).at(0);
    kit::Action late = plain;
    for (const ServerId i : order_) {
      if (director_.bounds_.max_drift == 0) break;
      kit::Action later = late;
      later.chosen.insert(i);
      const bool is_wanted =
          actors_[at(i)].dice.says(mood(i).misses_ticks) || is_put_off(i, {plain});
      if (is_wanted && machine_.after(world(), later)) late = later;
    }
    if (!take(late)) return false;
    // A wait without a bound has no counter, and so looks dull.
    if (now_ < cued_at_.back() + 2 * longest_wait_) lively_at_ = std::max(lively_at_, now_);
    ++now_;
    steps_in_tick_ = 0;
    delivered_.clear();
    for (Actor& one : actors_) one.taken.clear();
    return true;
  }

  [[nodiscard]] bool holds_up_time(ServerId i) const {
    Pending pending = rules_.pending_in(node(i));
    return !rules_.calls().tick(pending, actors_[at(i)].wakes_at.has_value(), false).empty();
  }

  bool step() {
    if (script_.order == Script::Order::any) rotate_by_chance(order_, dice_);
    is_forced_ = false;
    if (strike() || std::ranges::any_of(order_, [&](ServerId i) { return act(i); })) return true;
    if (deliver() || tick()) return true;
    is_forced_ = true;
    return std::ranges::any_of(order_, [&](ServerId i) { return holds_up_time(i) && act(i); });
  }

  Director& director_;
  const kit::Machine& machine_ = director_.machine_;
  const Rules& rules_ = director_.rules_;
  ScriptDice dice_;
  Script script_;
  Steps steps_{{machine_.initial(), {}}};
  std::vector<ServerId> order_;
  std::array<Actor, servers_max + 1> actors_;
  std::vector<int> cued_at_;  // by mood of the victim
  std::unordered_set<kit::Value> seen_, delivered_;
  int now_ = 0, lively_at_ = 0, victim_served_at_ = 0, ends_at_ = ticks_max;
  int steps_in_tick_ = 0, longest_wait_ = 0, calls_as_leader_ = 0;
  std::optional<int> victim_led_at_, elected_at_;
  bool has_struck_ = false, has_resigned_ = false, has_changed_hands_ = false;
  bool is_forced_ = false;  // time cannot pass, so nothing is put off
};

Script Director::next_script(ScriptDice& dice) const {
  if (played_ % 2 != 0 || near_misses_.empty()) return Script::drawn(dice, rules_.servers(), span_);
  const auto& [sort, miss] =
      *std::next(near_misses_.begin(), dice.below(static_cast<int>(near_misses_.size())));
  // What a leader does as it gives up shows only if its calls get through again just then.
  if (sort != not_cut_off && dice.one_in(5))
    return miss.script.healed_after(miss.calls - dice.below(3));
  return miss.script.varied(dice, rules_.servers(), span_);
}

void Director::play(FunctionRef<bool(const Steps&)> goes_on) {
  ScriptDice dice(0, played_++);
  Script script = next_script(dice);
  Performance(*this, std::move(script), dice).run(goes_on);
}

}  // namespace scrutineer::node
