#include "traces/raft/check/guard_standing.h"

#include <deque>
#include <unordered_set>

#include <boost/container_hash/hash.hpp>

#include "model/kit/guard_watch.h"
#include "model/kit/packed/world.h"
#include "model/raft/guard_list.h"
#include "model/raft/packed_layout.h"
#include "model/raft/reduction/reducer.h"
#include "model/raft/setting_table.h"
#include "model/transition_system.h"
#include "traces/raft/check/search.h"
#include "traces/text/settings.h"

namespace scrutineer::raft {
namespace {

bool is_off(const Setting& setting, const Settings& settings) {
  return setting.key.starts_with(guard_prefix) && setting.get(settings) != setting.get(Settings{});
}

Settings with_guard_on(Settings settings, const Setting& setting) {
  setting.set(settings, setting.get(Settings{}));
  return settings;
}

// Visits the states of an election until every alternative has made a difference.
class Quest {
 public:
  Quest(const Settings& settings, const std::vector<Guards>& alternatives)
      : watch_(off_in(alternatives)),
        layout_(settings),
        premises_(premises_of(settings, alternatives)),
        reducer_(layout_,
                 {premises_.terms_only_rise && settings.network != Network::fifo, false, true},
                 premises_) {}

  /// Returns whether it came to its end: nothing is left to visit, or to find.
  bool run(std::uint64_t states_max, const std::atomic<bool>* stop_requested) {
    const kit::Machine& machine = layout_.tables->machine();
    reach(machine.initial());
    while (!frontier_.empty() && !watch_.have_all_differed()) {
      const bool is_stopped = stop_requested != nullptr && stop_requested->load();
      if (visited_.size() > states_max || is_stopped) return false;
      const kit::World world = kit::unpack(*layout_.tables, frontier_.front());
      frontier_.pop_front();
      machine.for_each_step(world, [&](const kit::Action& action, const kit::World& next) {
        for (const auto& [node, event] : machine.events_of(world, action)) {
          watch_.see(machine.protocol(), node, world.node[at(node)], event);
        }
        reach(next);
      });
    }
    return true;
  }

  [[nodiscard]] bool has_differed(std::size_t k) const { return watch_.has_differed(k); }

 private:
  using Packed = Words<kit::state_words_max>;

  static std::vector<kit::GuardSet> off_in(const std::vector<Guards>& alternatives) {
    std::vector<kit::GuardSet> off;
    for (const Guards& guards : alternatives) off.push_back(guards_off(guards));
    return off;
  }

  static Premises premises_of(Settings settings, const std::vector<Guards>& alternatives) {
    Premises common(settings);
    for (const Guards& guards : alternatives) {
      settings.guards = guards;
      common = common_premises(common, Premises(settings));
    }
    // With a single term no heartbeat is ever of an earlier one, so that none takes a term back.
    const bool forgets_terms = settings.max_crashes > 0 && !settings.guards.persist_term;
    common.terms_only_rise |= settings.max_term == 1 && !forgets_terms;
    return common;
  }

  void reach(const kit::World& world) {
    Packed packed{};
    kit::pack(*layout_.tables, world, packed);
    reducer_.represent(packed);
    if (visited_.insert(packed).second) frontier_.push_back(packed);
  }

  kit::GuardWatch watch_;
  PackedLayout layout_;
  Premises premises_;
  Reducer reducer_;
  std::unordered_set<Packed, boost::hash<Packed>> visited_;
  std::deque<Packed> frontier_;
};

class Inquest {
 public:
  Inquest(const Settings& settings, std::uint64_t states_max,
          const std::atomic<bool>* stop_requested)
      : settings_(settings.terms == Terms::relative ? with_old_term(settings) : settings),
        states_max_(states_max),
        stop_requested_(stop_requested) {
    // The environment gives no order that an election heeds, but for these.
    is_election_alone_ =
        settings.mitigations.max_repairs == 0 && settings.mitigations.max_removals == 0;
    settings_.mitigations = {};
  }

  std::vector<GuardStanding> run() {
    for (const Setting& setting : setting_table()) {
      if (!is_off(setting, settings_)) continue;
      off_.push_back(&setting);
      all_.push_back(
          {std::string(setting.key.substr(guard_prefix.size())), known_effect(setting), {}});
    }
    ask_one_by_one();
    ask_together();
    return std::move(all_);
  }

 private:
  // What needs no search.
  [[nodiscard]] GuardEffect known_effect(const Setting& setting) const {
    const bool is_asked_in_crashes = setting.key.starts_with("guards.persist_");
    if (is_asked_in_crashes && settings_.max_crashes == 0) return GuardEffect::cannot_matter;
    const bool is_quorum = setting.key == "guards.quorum";
    const bool is_equal =
        quorum_size(settings_) == quorum_size(QuorumRule::majority, settings_.servers);
    return is_quorum && is_equal && is_election_alone_ ? GuardEffect::same_value
                                                       : GuardEffect::not_seen;
  }

  // The votes of a counter do not say whose they are. So what `count_voters_once` would do is asked
  // with the guard on: up to the first vote that is counted twice, it makes no other difference.
  [[nodiscard]] Settings with_voters() const {
    return with_guard_on(settings_, setting_named("guards.count_voters_once"));
  }

  void ask_one_by_one() {
    std::vector<std::size_t> places;
    std::vector<Guards> alternatives;
    for (std::size_t k = 0; k < all_.size(); ++k) {
      if (all_[k].effect != GuardEffect::not_seen) continue;
      if (all_[k].guard == "count_voters_once") {
        ask(with_voters(), {settings_.guards}, {k});
      } else {
        places.push_back(k);
        alternatives.push_back(with_guard_on(settings_, *off_[k]).guards);
      }
    }
    if (!places.empty()) ask(settings_, alternatives, places);
  }

  void ask(const Settings& settings, const std::vector<Guards>& alternatives,
           const std::vector<std::size_t>& places) {
    Quest quest(settings, alternatives);
    const bool is_complete = quest.run(states_max_, stop_requested_) && is_election_alone_;
    for (std::size_t k = 0; k < places.size(); ++k) {
      GuardEffect& effect = all_[places[k]].effect;
      if (quest.has_differed(k)) {
        effect = GuardEffect::matters;
      } else if (is_complete) {
        effect = GuardEffect::cannot_matter;
        searched_.push_back(places[k]);
      }
    }
  }

  // One guard may hide another: then neither makes a difference alone, and both do together.
  void ask_together() {
    if (searched_.size() < 2) return;
    Settings kept = settings_;
    for (const std::size_t k : searched_) kept = with_guard_on(kept, *off_[k]);
    const bool has_counter = kept.guards.count_voters_once != settings_.guards.count_voters_once;
    Quest quest(has_counter ? with_voters() : settings_, {kept.guards});
    const bool is_complete = quest.run(states_max_, stop_requested_);
    std::vector<std::string> names;
    for (const std::size_t k : searched_) names.push_back(all_[k].guard);
    for (const std::size_t k : searched_) {
      if (quest.has_differed(0)) {
        all_[k].effect = GuardEffect::matters;
      } else if (is_complete) {
        all_[k].together = names;
      } else {
        all_[k].effect = GuardEffect::not_seen;
      }
    }
  }

  Settings settings_;
  std::uint64_t states_max_;
  const std::atomic<bool>* stop_requested_;
  bool is_election_alone_ = true;
  std::vector<const Setting*> off_;
  std::vector<GuardStanding> all_;     // of off_
  std::vector<std::size_t> searched_;  // those that were found to make no difference
};

}  // namespace

std::vector<GuardStanding> standing_of_guards(const Settings& settings, std::uint64_t states_max,
                                              const std::atomic<bool>* stop_requested) {
  return Inquest(settings, states_max, stop_requested).run();
}

}  // namespace scrutineer::raft
