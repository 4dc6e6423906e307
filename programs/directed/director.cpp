#include "programs/directed/director.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>

namespace scrutineer::node {

// Simulates one run. Within a tick, the nodes take all steps that the script has planned by then.
// Then time passes. If a bound forbids the tick, a postponed step happens instead.
class Director::Simulation {
 public:
  Simulation(Director& director, Script script, ScriptDice dice)
      : director_(director), dice_(dice), script_(std::move(script)) {
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      states_[at(i)].dice = {at(script_.nodes[at(i)].seed), 0};
      order_.insert(i == script_.victim ? order_.begin() : order_.end(), i);
    }
    if (script_.order == Script::Order::victim_last) std::ranges::reverse(order_);
    update_nodes();
  }

  void run(FunctionRef<bool(const Steps&)> goes_on) {
    while (goes_on(steps_) && !is_over() && step()) update_nodes();
  }

 private:
  using Act = Meaning::Step;
  using Stage = OpenCall::Phase;

  static constexpr int ticks_max = 1024;
  static constexpr int steps_in_tick_max = 128;  // A client may retry for ever without waiting.
  // A run ends after this many ticks without a new local state.
  static constexpr int idle_ticks_max = 8;
  static constexpr int ticks_after_handover = 3;
  static constexpr std::uint64_t runs_per_long_run = 4;

  // Says when a call is served and how it ends. Times are ticks since the start of the run.
  struct CallPlan {
    OpenCall call;
    int sent_at, served_at, ends_at;
    bool fails, takes_effect;
  };
  struct NodeState {
    ScriptDice dice{0, 0};
    std::size_t profile = 0;
    int calls_in_profile = 0;
    int calls_since_input = 0;
    std::map<std::size_t, CallPlan> plans;  // The key is the call's slot.
    std::vector<std::size_t> orphans;       // The slots that hold orphans.
    std::optional<int> wakes_at, restarts_at;
    std::set<std::string_view> taken;  // The optional inputs that the node has tried in this tick.
    bool leads = false;
    bool has_called = false;  // The node has called the service in this incarnation.
  };

  [[nodiscard]] const kit::World& world() const { return state_after(steps_, steps_.steps.size()); }
  [[nodiscard]] kit::Value node(ServerId i) const { return world().node[at(i)]; }
  [[nodiscard]] const std::vector<FaultProfile>& profiles(ServerId i) const {
    return script_.nodes[at(i)].profiles;
  }
  [[nodiscard]] const FaultProfile& profile(ServerId i) const {
    return profiles(i)[states_[at(i)].profile];
  }
  [[nodiscard]] bool has_come(const Trigger& trigger) {
    if (trigger.profile >= triggered_at_.size()) return false;
    return !is_ahead(triggered_at_[trigger.profile] + trigger.ticks);
  }
  // Returns whether `time` is in the future. It also keeps the run from ending as idle before then.
  [[nodiscard]] bool is_ahead(int time) {
    active_at_ = std::max(active_at_, time);
    return time > now_;
  }

  [[nodiscard]] bool is_over() const {
    const int stretch = director_.handover_ticks_ + longest_wait_;
    // The measured handover may be too short if a leader released its lease, so some runs ignore
    // it.
    const bool trusts_handover_ticks =
        director_.has_seen_handover_ && director_.runs_started_ % runs_per_long_run != 1;
    const bool is_long =
        trusts_handover_ticks && now_ > triggered_at_.back() + 3 * stretch + idle_ticks_max;
    return is_long || now_ > std::min(ends_at_, active_at_ + idle_ticks_max) ||
           steps_in_tick_ > steps_in_tick_max;
  }

  template <class T>
  static void rotate_randomly(std::vector<T>& all, ScriptDice& dice) {
    std::rotate(all.begin(), all.begin() + dice.below(static_cast<int>(all.size())), all.end());
  }

  // ---- after each step

  void update_nodes() {
    if (seen_.insert(world().service[0]).second) active_at_ = std::max(active_at_, now_);
    for (const ServerId i : order_) {
      NodeState& state = states_[at(i)];
      if (seen_.insert(node(i)).second) active_at_ = std::max(active_at_, now_);
      // Skip to the last profile if the run stalls, since a node that makes no calls never
      // advances.
      const bool is_stalled = now_ >= active_at_ + idle_ticks_max;
      while (state.profile + 1 < profiles(i).size() &&
             (is_stalled || state.calls_in_profile >= profile(i).calls)) {
        ++state.profile;
        state.calls_in_profile = 0;
      }
      if (i == script_.victim) fire_trigger(state.profile);
      note_calls(i);
      const Answer* const answer = rules_.answer_in(node(i));
      if (answer == nullptr || answer->due.empty()) {
        state.wakes_at.reset();
      } else if (!state.wakes_at) {
        state.wakes_at = now_ + wait(state.dice, profile(i).pauses, director_.bounds_.max_pause);
        beat_timer(state);
      }
      if (i == script_.victim && script_.triggers_on_late_call) trigger_on_late_call(state);
      const bool has_led = std::exchange(state.leads, rules_.leads(node(i)));
      if (state.leads && !has_led) elected_at_ = now_;
      if (state.leads) note_leader(i);
    }
  }

  // Lets slow calls end just before the node's timer fires. The timer may be the call's own
  // timeout. A slower call would then be given up and have no effect, however much the bound
  // allows.
  void beat_timer(NodeState& state) const {
    for (auto& [slot, plan] : state.plans) {
      if (plan.sent_at == now_ || !state.dice.happens(script_.beats_timer)) continue;
      plan.ends_at = std::min(plan.ends_at, *state.wakes_at);
      plan.served_at = std::min(plan.served_at, plan.ends_at);
    }
  }

  void trigger_on_late_call(const NodeState& victim) {
    const auto is_due = [&](const auto& one) { return one.second.served_at <= now_; };
    const std::size_t all = profiles(script_.victim).size();
    if (victim.profile + 1 == all && std::ranges::any_of(victim.plans, is_due)) fire_trigger(all);
  }

  void fire_trigger(std::size_t profile) {
    if (profile < triggered_at_.size()) return;
    triggered_at_.resize(profile + 1, now_);
    active_at_ = std::max(active_at_, now_);
  }

  [[nodiscard]] int wait(ScriptDice& dice, Frequency frequency, int bound,
                         bool is_partial = false) {
    if (bound == 0 || !dice.happens(frequency)) return 0;
    int most = bound == no_bound ? script_.unbounded_wait : bound;
    if (!script_.takes_long_bounds && most > director_.handover_ticks_)
      most = std::min(most, script_.unbounded_wait);
    longest_wait_ = std::max(longest_wait_, most);
    return is_partial || dice.happens(script_.is_partial) ? 1 + dice.below(most) : most;
  }

  void note_calls(ServerId i) {
    NodeState& state = states_[at(i)];
    const Pending pending = rules_.pending_in(node(i));
    state.orphans.clear();
    for (std::size_t slot = 0; slot < pending.slots.size(); ++slot) {
      const OpenCall& call = pending.slots[slot];
      if (call.phase == Stage::none) {
        state.plans.erase(slot);
      } else if (rules_.calls().is_orphan(slot)) {
        state.orphans.push_back(slot);
      } else if (state.plans.contains(slot) && !replaces(call, state.plans[slot].call)) {
        state.plans[slot].call = call;
      } else {
        state.plans[slot] = plan_for(i, call);
      }
    }
  }

  [[nodiscard]] static bool replaces(const OpenCall& call, const OpenCall& old) {
    return call.phase == Stage::asked && (call.body != old.body || call.waited < old.waited);
  }

  [[nodiscard]] CallPlan plan_for(ServerId i, const OpenCall& call) {
    NodeState& state = states_[at(i)];
    const FaultProfile& its = profile(i);
    state.has_called = true;
    const int end =
        now_ + wait(state.dice, its.is_slow, director_.bounds_.max_delay, its.is_partial);
    const bool fails = state.calls_since_input++ >= its.spared && state.dice.happens(its.fails);
    return {call, now_,  state.dice.happens(its.is_served_late) ? end : now_,
            end,  fails, !fails || state.dice.happens(its.takes_effect)};
  }

  // After a handover the run goes on for a while, since the victim's open calls may harm the new
  // leader.
  void note_leader(ServerId i) {
    if (i == script_.victim) {
      victim_led_at_ = now_;
      calls_as_leader_ = states_[at(i)].calls_in_profile;
    }
    if (i == script_.victim || !victim_led_at_ || std::exchange(has_changed_hands_, true)) return;
    director_.has_seen_handover_ = true;
    const NodeScript& rival = script_.nodes[at(i)];
    if (rival.profiles.size() == 1 && rival.begin.ticks == 0)
      director_.handover_ticks_ = std::max(
          director_.handover_ticks_, now_ - std::max(victim_served_at_, triggered_at_.back()));
    note_near_miss(now_ - *victim_led_at_);
    ends_at_ = now_ + ticks_after_handover + longest_wait_;
    if (!dice_.one_in(odds::heal_after_handover)) return;
    ends_at_ += director_.handover_ticks_;
    script_.nodes[at(script_.victim)].profiles.back() = {};
  }

  // Ignores a leader that may have released its lease, because that small gap is harmless.
  void note_near_miss(int gap) {
    if (has_resigned_) return;
    const FaultProfile& last = profiles(script_.victim).back();
    const bool is_cut_off =
        last.fails == Frequency::always && last.takes_effect == Frequency::never;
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

  // Returns the actions for one step: first the plain one, then its crash points and step variants.
  [[nodiscard]] std::vector<kit::Action> variants_of(ServerId i, Act act, std::size_t slot = 0,
                                                     std::string_view name = {}) const {
    std::vector<kit::Action> variants;
    for (unsigned input = 0; input < rules_.inputs().size(); ++input) {
      const Meaning& one = rules_.meaning_of(input);
      if (one.step == act && one.slot == slot && one.name == name)
        variants.push_back({machine_.kinds().kind_of(input), i});
    }
    return variants;
  }

  [[nodiscard]] bool deposes(ServerId i, const kit::Action& action) const {
    if (!states_[at(i)].leads) return false;
    const std::optional<kit::World> next = machine_.after(world(), action);
    return next && !rules_.leads(next->node[at(i)]);
  }

  bool take_one_of(std::vector<kit::Action> variants) {
    if (variants.empty() || !machine_.after(world(), variants[0])) return false;
    if (!dice_.one_in(script_.steps_per_variant)) return take(variants[0]);
    std::erase_if(variants, [&](const kit::Action& one) { return !machine_.after(world(), one); });
    return take(variants[at(dice_.below(static_cast<int>(variants.size())))]);
  }

  [[nodiscard]] bool is_put_off(ServerId i, const std::vector<kit::Action>& variants) const {
    return script_.steps_down_late && !is_forced_ && !has_changed_hands_ && !variants.empty() &&
           deposes(i, variants[0]);
  }

  bool serve(ServerId i, std::size_t slot) {
    if (!take_one_of(variants_of(i, Act::serve, slot))) return false;
    if (i != script_.victim) return true;
    victim_served_at_ = now_;
    const NodeState& state = states_[at(i)];
    if (state.calls_in_profile + 1 == profile(i).calls) fire_trigger(state.profile + 1);
    return true;
  }

  bool advance_call(ServerId i, std::size_t slot, CallPlan& plan) {
    if (plan.call.phase == Stage::asked && plan.takes_effect) {
      if (plan.served_at > now_ && !is_forced_) return false;
      if (serve(i, slot)) return true;
      if (plan.call.is_held) return false;
      plan.fails = true;  // The bound max_term forbids the service to grant the lease.
    }
    if (plan.ends_at > now_ && !is_forced_) return false;
    const auto variants = variants_of(i, plan.fails ? Act::fail : Act::reply, slot);
    if (is_put_off(i, variants)) return false;
    if (!take_one_of(variants)) {
      // max_failures is used up, so the call has to succeed.
      if (plan.call.phase == Stage::asked) return serve(i, slot);
      if (!take_one_of(variants_of(i, Act::reply, slot))) return false;
    }
    states_[at(i)].plans.erase(slot);
    ++states_[at(i)].calls_in_profile;
    return true;
  }

  bool advance_calls(ServerId i) {
    for (auto& [slot, plan] : states_[at(i)].plans) {
      if (advance_call(i, slot, plan)) return true;
    }
    return std::ranges::any_of(states_[at(i)].orphans, [&](std::size_t slot) {
      const bool lands = script_.saves_orphans
                             ? elected_at_ == now_
                             : dice_.one_in(odds::orphan_lands * script_.steps_per_variant);
      if (!is_forced_ && !lands) return false;
      return take_one_of(variants_of(i, Act::serve, slot)) ||
             take_one_of(variants_of(i, Act::drop, slot));
    });
  }

  bool give(ServerId i, std::string_view input) {
    const bool may_resign =
        rules_.leads(node(i)) && !rules_.answer_in(node(i))->due.contains(std::string(input));
    if (!take_one_of(variants_of(i, Act::input, 0, input))) return false;
    has_resigned_ |= may_resign;
    states_[at(i)].calls_since_input = 0;
    return true;
  }

  // Takes a due input. Inputs for a jittered timer differ only in a number, so a shorter name means
  // a shorter wait.
  bool wake(ServerId i, const Answer& answer) {
    if (answer.due.empty() || (*states_[at(i)].wakes_at > now_ && !is_forced_)) return false;
    std::vector<std::string_view> due(answer.due.begin(), answer.due.end());
    std::ranges::stable_sort(due, {}, [](std::string_view name) { return name.size(); });
    const NodeScript::Jitter jitter = script_.nodes[at(i)].jitter;
    if (jitter == NodeScript::Jitter::most) std::ranges::reverse(due);
    if (jitter == NodeScript::Jitter::any) rotate_randomly(due, states_[at(i)].dice);
    return std::ranges::any_of(due, [&](std::string_view name) {
      return !is_put_off(i, variants_of(i, Act::input, 0, name)) && give(i, name);
    });
  }

  // An input's name does not say whether it is a harmless watch event or a shutdown. So each run
  // favours a random set of inputs, which a node takes whenever it can. A leader favours fewer.
  [[nodiscard]] bool is_favoured(ServerId i, const std::string& input) const {
    ScriptDice dice(kit::hash_of_text(input), at(script_.nodes[at(i)].seed));
    return dice.one_in(rules_.leads(node(i)) ? odds::leader_favours_input
                                             : odds::follower_favours_input);
  }

  bool take_optional_input(ServerId i, const Answer& answer) {
    NodeState& state = states_[at(i)];
    if (!has_come(script_.nodes[at(i)].begin)) return false;
    const bool must_begin = !state.has_called && answer.inputs.size() == 1;
    return std::ranges::any_of(answer.inputs, [&](const std::string& name) {
      return !answer.due.contains(name) && (must_begin || is_favoured(i, name)) &&
             state.taken.insert(name).second && give(i, name);
    });
  }

  bool restart(ServerId i) {
    NodeState& state = states_[at(i)];
    if (!state.restarts_at) state.restarts_at = now_ + (state.has_called ? script_.downtime : 0);
    if (is_ahead(*state.restarts_at)) return false;
    std::vector<kit::Action> variants = variants_of(i, Act::restart);
    variants.insert(variants.begin(), {machine_.kinds().restart, i});
    if (!take_one_of(std::move(variants))) return false;
    state.restarts_at.reset();
    state.taken.clear();
    state.has_called = false;
    return true;
  }

  bool close(ServerId i) {
    return rules_.environment().has_connections && take_one_of(variants_of(i, Act::close));
  }

  bool break_connection(ServerId i) {
    for (std::size_t slot = 0; slot < rules_.calls().names().size(); ++slot) {
      const std::vector<kit::Action> variants = variants_of(i, Act::cut, slot);
      if (!variants.empty() && take(variants[0])) return true;
    }
    return false;
  }

  bool act(ServerId i) {
    if (close(i) || advance_calls(i)) return true;
    if (!rules_.is_up(node(i))) return restart(i);
    const Answer* const answer = rules_.answer_in(node(i));
    return answer != nullptr && (wake(i, *answer) || take_optional_input(i, *answer));
  }

  bool disrupt() {
    if (!has_come(script_.disruption) || has_disrupted_ || script_.steps_before_disruption-- > 0)
      return false;
    const ServerId i = script_.disrupted_node;
    const Answer* const answer = rules_.answer_in(node(i));
    if (answer == nullptr) return false;
    const auto may_give = [&](const std::string& name) {
      return !answer->due.contains(name) && !dice_.one_in(odds::skip_disrupting_input) &&
             give(i, name);
    };
    has_disrupted_ = break_connection(i) ||
                     (script_.may_signal && std::ranges::any_of(answer->signals, may_give)) ||
                     (script_.may_crash && take({machine_.kinds().crash, i})) ||
                     (script_.may_resign && std::ranges::any_of(answer->inputs, may_give));
    return has_disrupted_;
  }

  // A message between nodes arrives at once, unless its receiver's calls fail.
  bool deliver() {
    return std::ranges::any_of(machine_.next_messages(world()), [&](kit::Value message) {
      const kit::Envelope envelope = machine_.envelope_of(message);
      return delivered_.insert(message).second && !dice_.happens(profile(envelope.to).fails) &&
             take({machine_.kinds().delivery_of(envelope.type), no_server, message});
    });
  }

  bool tick() {
    const kit::Action plain = variants_of(no_server, Act::tick).at(0);
    kit::Action late = plain;
    for (const ServerId i : order_) {
      if (director_.bounds_.max_drift == 0) break;
      kit::Action later = late;
      later.chosen.insert(i);
      const bool is_wanted =
          states_[at(i)].dice.happens(profile(i).misses_ticks) || is_put_off(i, {plain});
      if (is_wanted && machine_.after(world(), later)) late = later;
    }
    if (!take(late)) return false;
    // An unbounded wait has no counter in the state, so the run would wrongly look idle.
    if (now_ < triggered_at_.back() + 2 * longest_wait_) active_at_ = std::max(active_at_, now_);
    ++now_;
    steps_in_tick_ = 0;
    delivered_.clear();
    for (NodeState& one : states_) one.taken.clear();
    return true;
  }

  [[nodiscard]] bool holds_up_time(ServerId i) const {
    Pending pending = rules_.pending_in(node(i));
    return !rules_.calls().tick(pending, states_[at(i)].wakes_at.has_value(), false).empty();
  }

  bool step() {
    if (script_.order == Script::Order::any) rotate_randomly(order_, dice_);
    is_forced_ = false;
    if (disrupt() || std::ranges::any_of(order_, [&](ServerId i) { return act(i); })) return true;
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
  std::array<NodeState, servers_max + 1> states_;
  // The tick at which each of the victim's profiles fired its trigger.
  std::vector<int> triggered_at_;
  std::unordered_set<kit::Value> seen_, delivered_;
  int now_ = 0, active_at_ = 0, victim_served_at_ = 0, ends_at_ = ticks_max;
  int steps_in_tick_ = 0, longest_wait_ = 0, calls_as_leader_ = 0;
  std::optional<int> victim_led_at_, elected_at_;
  bool has_disrupted_ = false, has_resigned_ = false, has_changed_hands_ = false;
  bool is_forced_ = false;  // Time cannot pass, so no step may be postponed.
};

Script Director::next_script(ScriptDice& dice) const {
  if (runs_started_ % 2 != 0 || near_misses_.empty())
    return Script::drawn(dice, rules_.servers(), handover_ticks_);
  const auto& [sort, miss] =
      *std::next(near_misses_.begin(), dice.below(static_cast<int>(near_misses_.size())));
  // A leader's last actions as it steps down show only if its calls succeed again just then.
  if (sort != not_cut_off && dice.one_in(odds::heal_near_miss))
    return miss.script.healed_after(miss.calls - dice.below(3));
  return miss.script.varied(dice, rules_.servers(), handover_ticks_);
}

void Director::simulate(FunctionRef<bool(const Steps&)> goes_on) {
  ScriptDice dice(0, runs_started_++);
  Script script = next_script(dice);
  Simulation(*this, std::move(script), dice).run(goes_on);
}

}  // namespace scrutineer::node
