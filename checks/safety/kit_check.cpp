#include "checks/safety/kit_check.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "checks/safety/learner.h"
#include "checks/safety/packed_check.h"
#include "checks/safety/thresholds.h"
#include "explorer/base/small_search.h"
#include "explorer/checkpoint/checkpoint.h"
#include "explorer/graph/graph_checkpoint.h"
#include "properties/property.h"
#include "traces/judge.h"

namespace scrutineer {

using kit::Cluster;
using kit::ReadableModel;

namespace {

using Found = Outcome<ReadableModel>;

// The rounds of one check, from its first tables to its result.
class Rounds {
 public:
  Rounds(PackedCheck check, const CheckOptions& options, const ReductionNames& names)
      : check_(std::move(check)), options_(options), names_(names), learner_(options) {}

  Found run() {
    // The states in a checkpoint come from a search that is past this stage, or is learning in it.
    const Checkpoint* const saved = options_.search.checkpoint;
    const auto has_states = [&] { return saved != nullptr && saved->position().has_value(); };
    const bool has_closure = has_states() && saved->learned().empty();
    if (options_.may_lack_tables && !options_.table_rows_max && !has_closure) {
      learner_.set_brief(true);
      if (search_with_tables()) return result();
      if (!has_states() && search_without_tables(states_before_tables())) return result();
      learner_.set_brief(false);
    }
    if (!search_with_tables() && options_.may_lack_tables) search_without_tables(std::nullopt);
    return result();
  }

 private:
  // Returns false if the tables have become too large.
  bool search_with_tables() {
    std::optional<StopReason> stop;
    while (!stop) {
      std::optional<Found> found;
      stop = learner_.run_round([&] {
        check_.tables = nullptr;  // two sets of tables need not be in memory at once
        check_.reductions = {};
        check_.tables = learner_.tables_of(check_.model.machine());
        check_.reductions = find_reductions(check_.tables, names_, asked());
        found = scrutineer::run(check_, learner_.options());
      });
      if (stop || !found) break;
      const kit::Tables& tables = *check_.tables;
      using Form = TableSummary::Form;
      found->tables = {tables.is_learned() ? Form::learned : Form::closure, learner_.rounds(),
                       tables.rows(), tables.has_marks()};
      found->switched_off = check_.reductions.switched_off;
      const std::uint64_t states = found->distinct;
      const auto depth = static_cast<std::uint32_t>(found->exact_depth());
      if (keep(*std::move(found))) return true;
      Learner::Lesson lesson = Learner::Lesson::none;
      std::function<void()> further;
      if (check_.model.machine().protocol().has_opaque_service()) further = [&] { scout(depth); };
      stop = learner_.limited([&] { lesson = learner_.learn(states, further); });
      if (lesson == Learner::Lesson::fault) return refuse_fault();
    }
    stop_ = stop.value_or(StopReason::interrupted);
    return stop_ != StopReason::outgrown;
  }

  // Time makes long chains of local states, so each level has a few new ones. This search passes
  // the edge of the tables, and one round learns what many levels lack.
  void scout(std::uint32_t depth) {
    CheckOptions options = learner_.options();
    options.search.levels_after_outgrown = threshold::scout_factor * depth;  // from the first on
    options.search.checkpoint = nullptr;
    options.has_traces = options.seeks_actions = false;
    options.graph_states_max.reset();
    (void)scrutineer::run(check_, options);
  }

  // Large tables take seconds, in which a search without any may come to its end.
  std::uint64_t states_before_tables() {
    const auto is_broken = [&](const kit::World& world) {
      return std::ranges::any_of(check_.properties, [&](const Property<Cluster>& one) {
        return one.kind == PropertyKind::invariant && one.stops_search && !one.holds(world);
      });
    };
    const auto see = [&](const kit::World& world) {
      if (is_broken(world)) throw WorkStopped{StopReason::violation};
    };
    const bool would_end = !options_.search.continue_after_violation && check_.within.empty();
    const kit::Machine& machine = check_.model.machine();
    const auto stop = learner_.limited([&] {
      if (!would_end) return;
      (void)kit::fault_in([&] {
        (void)learner_.visit(machine, std::array{machine.initial()}, threshold::short_hunt_width,
                             threshold::short_hunt_states, see, is_broken);
      });
    });
    return stop == StopReason::violation ? threshold::states_before_violation
                                         : threshold::states_before_tables;
  }

  // Each rank searches alone. Returns false if `states_max` came before the check's own limits.
  bool search_without_tables(std::optional<std::uint64_t> states_max) {
    check_.tables = nullptr;
    check_.reductions = {};
    CheckOptions options = alone(learner_.options());
    auto& own_max = options.search.limits.states_max;
    const bool is_capped = states_max && *states_max < own_max.value_or(~std::uint64_t{0});
    if (is_capped) own_max = states_max;
    Found found = scrutineer::run(check_, options);
    found.tables = {
        TableSummary::Form::none, learner_.rounds(), 0, false,
        states_max ? "they would be large, so the check begins without them" : learner_.obstacle()};
    for (const std::string& name : names_)
      found.switched_off.push_back({name, "there are no tables"});
    const bool has_fault = found.stop == StopReason::outgrown;
    const bool goes_on = is_capped && found.stop == StopReason::state_limit;
    const bool has_ended = !is_limit(found.stop);
    (void)keep(std::move(found));
    Ranks& ranks = *options_.search.ranks;
    if (!ranks.any(!has_fault)) return refuse_fault();
    if (!ranks.any(!has_ended)) complete(options_.search);
    if (!ranks.any(!goes_on)) return false;
    if (goes_on || has_fault) stop_ = StopReason::interrupted;  // another rank's clock or signal
    return true;
  }

  [[nodiscard]] static CheckOptions alone(CheckOptions options) {
    options.search.ranks = &Ranks::alone();
    options.search.checkpoint = nullptr;
    return options;
  }

  [[nodiscard]] std::vector<Property<Cluster>> asked() const {
    std::vector<Property<Cluster>> all = check_.properties;
    all.insert(all.end(), check_.within.begin(), check_.within.end());
    return all;
  }

  // Keeps the round that has come furthest. Returns whether the check ends with this round.
  bool keep(Found found) {
    stop_ = found.stop;
    const auto reach = [](const Found& one) {
      return std::tuple(one.verdict == Verdict::violated, one.exact_depth(), one.distinct);
    };
    const bool is_exact = !is_limit(stop_) || stop_ == StopReason::constraint;
    if (is_exact || !furthest_ || reach(found) >= reach(*furthest_)) furthest_ = std::move(found);
    return stop_ != StopReason::outgrown;
  }

  // A second search has the states in which a handler fails as its witnesses. It returns only if a
  // limit comes first.
  bool refuse_fault() {
    PackedCheck seeking = check_;
    seeking.seeks_fault = true;
    seeking.properties.assign(1, {});
    seeking.properties[0].name = "fault";
    seeking.properties[0].kind = PropertyKind::reachable;
    CheckOptions options = learner_.options();
    options.search.checkpoint = nullptr;
    options.search.continue_after_violation = false;
    options.has_traces = true;
    options.graph_states_max.reset();
    if (check_.tables == nullptr) options = alone(options);
    std::optional<Found> found;
    const auto stop = learner_.limited([&] { found = scrutineer::run(seeking, options); });
    if (found && found->properties[0].trace) {
      throw_fault_after(check_.model.machine(), *found->properties[0].trace);
    }
    if (!stop && found && !is_limit(found->stop)) throw TraceRejected("no way leads to the fault");
    stop_ = stop.value_or(found ? found->stop : StopReason::interrupted);
    return true;
  }

  Found result() {
    const bool has_states = furthest_ && furthest_->distinct > 0;
    Found found = has_states ? *std::move(furthest_)
                             : after_limit(check_.model, check_.properties, stop_, check_.within);
    found.stop = stop_;
    if (!is_limit(stop_) || stop_ == StopReason::constraint) return found;
    if (!found.tables)
      found.tables = {TableSummary::Form::none, 0, 0, false, "they were not finished"};
    found.tables->widest = learner_.widest(check_.model.machine());
    return found;
  }

  PackedCheck check_;
  const CheckOptions& options_;
  const ReductionNames& names_;
  Learner learner_;
  std::optional<Found> furthest_;
  StopReason stop_ = StopReason::exhausted;
};

}  // namespace

Found after_limit(const ReadableModel& model, const std::vector<Property<Cluster>>& properties,
                  StopReason stop, const std::vector<Property<Cluster>>& within) {
  using std::chrono::milliseconds;
  // A node program that has answered few calls so far may be slow.
  const kit::Protocol& rules = model.machine().protocol();
  const kit::CostlyTurns* const costly = rules.abilities().costly_turns;
  const bool is_quick =
      rules.runaways() == 0 &&
      (costly == nullptr || costly->call_counts().calls > threshold::states_after_limit);
  CheckOptions brief;
  brief.search.threads = 1;
  brief.search.limits = {threshold::states_after_limit, {}, milliseconds(is_quick ? 100 : 0)};
  PackedCheck asked{model, properties};
  asked.within = within;
  Found found;
  for (const Property<Cluster>& one : properties) found.properties.push_back({summary_of(one)});
  try {
    if (stop != StopReason::outgrown) (void)kit::fails([&] { found = run(asked, brief); });
  } catch (const WorkStopped&) {
    // The rules have no time left even for these few states.
  }
  for (auto& one : found.properties) {
    if (!one.trace) one.verdict = PropertyVerdict::undecided;
  }
  if (found.verdict != Verdict::violated) found.verdict = Verdict::incomplete;
  found.stop = stop;
  return found;
}

Found check(const ReadableModel& model, const std::vector<Property<Cluster>>& properties,
            const CheckOptions& options, const ReductionNames& names,
            const std::vector<Property<Cluster>>& within) {
  PackedCheck asked{model, properties};
  asked.within = within;
  return Rounds(std::move(asked), options, names).run();
}

namespace {

using kit::Cluster;

constexpr std::array<ReductionText, 3> reduction_texts = {
    ReductionText{"dead-parts", "messages that can make no difference any more are dropped"},
    ReductionText{"facts", "messages that amount to the same are one"},
    ReductionText{"symmetry", "states that differ in the numbering of the servers are kept once"}};

// Empty if no property reads them.
std::string why_messages_stay(const std::vector<Property<Cluster>>& properties) {
  const auto reader = std::ranges::find_if(properties, &Property<Cluster>::reads_messages);
  return reader == properties.end() ? "" : reader->name + " speaks of messages in flight";
}

// Why a property needs servers to keep their names, by the first states that there are: "" if none
// does. (A search looks at all of them.)
std::string name_dependence(const kit::Machine& machine, const kit::Symmetry& symmetry,
                            const std::vector<Property<Cluster>>& properties) {
  constexpr std::size_t states_max = 100;
  if (machine.protocol().has_opaque_values()) return "";  // only packed states can be renamed
  const auto is_same = [&](const Property<Cluster>& property, const Cluster& before,
                           const Cluster& after) {
    const auto ask = [&](const Cluster& one, const Cluster& next) {
      return property.holds ? property.holds(next) : property.holds_on_step(one, next);
    };
    if (property.is_symmetric) return true;
    const bool answer = ask(before, after);
    if (property.tells_names && !property.tells_names()) return true;
    for (std::size_t k = 1; k < symmetry.count(); ++k) {
      const kit::NewNames& to = symmetry.names(k);
      const kit::Protocol& protocol = machine.protocol();
      if (ask(renamed(protocol, before, to), renamed(protocol, after, to)) != answer) return false;
    }
    return true;
  };
  std::string found;
  SmallSearch<kit::World> search(machine.initial());
  while (!properties.empty() && found.empty() && search.size() < states_max && search.next()) {
    std::vector<kit::World> successors;
    const auto add = [&](const kit::Action&, const kit::World& next) {
      successors.push_back(next);
    };
    (void)kit::fails([&] { machine.for_each_step(search.state(), add); });  // the search tells it
    for (const kit::World& next : successors) {
      if (!search.add(next)) continue;
      for (const auto& one : properties) {
        if (!is_same(one, search.state(), next)) found = one.name + " tells servers apart";
      }
    }
  }
  return found;
}

// The plan of a check finds its reductions, and the search would find the same ones again.
struct Planned {
  std::shared_ptr<const kit::Tables> tables;
  kit::Reductions reductions;
};
Planned& last_planned() {
  thread_local Planned last;
  return last;
}

template <class Reduction>
std::shared_ptr<const Reduction> known_or_new(const std::shared_ptr<const Reduction>& known,
                                              const auto&... arguments) {
  return known ? known : std::make_shared<const Reduction>(arguments...);
}

}  // namespace

kit::Reductions find_reductions(const std::shared_ptr<const kit::Tables>& tables,
                                const ReductionNames& names,
                                const std::vector<Property<Cluster>>& properties,
                                const kit::Withheld& withheld) {
  kit::Reductions found, known;
  if (Planned last = std::exchange(last_planned(), {}); !withheld && last.tables == tables)
    known = std::move(last.reductions);
  const std::string watched = why_messages_stay(properties);
  const auto decide = [&](const ReductionText& text, auto& reduction, std::string obstacle) {
    if (obstacle.empty()) return;
    reduction = nullptr;
    found.switched_off.push_back({std::string(text.name), std::move(obstacle)});
  };
  if (has_reduction(names, reduction_texts[0].name)) {
    auto& dead = found.dead_messages;
    if (watched.empty()) dead = known_or_new(known.dead_messages, *tables, withheld);
    decide(reduction_texts[0], dead, !dead || dead->is_any() ? watched : "no message ever dies");
  }
  if (has_reduction(names, reduction_texts[1].name)) {
    if (watched.empty()) found.facts = known_or_new(known.facts, *tables, withheld);
    decide(reduction_texts[1], found.facts, found.facts ? found.facts->obstacle() : watched);
  }
  if (has_reduction(names, reduction_texts[2].name)) {
    found.symmetry =
        known_or_new(known.facts == found.facts ? known.symmetry : nullptr, tables, found.facts);
    std::string obstacle = found.symmetry->obstacle();
    if (obstacle.empty())
      obstacle = name_dependence(tables->machine(), *found.symmetry, properties);
    decide(reduction_texts[2], found.symmetry, std::move(obstacle));
  }
  return found;
}

std::span<const ReductionText> kit_reductions() { return reduction_texts; }

ReductionPlan plan_reductions(const kit::Machine& machine,
                              const std::vector<Property<Cluster>>& properties,
                              const ReductionNames& names) {
  ReductionPlan plan;
  for (const ReductionText& text : reduction_texts) {
    if (has_reduction(names, text.name)) plan.in_force.emplace_back(text.name);
  }
  if (const std::string why = why_messages_stay(properties); !why.empty()) {
    plan.switch_off(
        {{std::string(reduction_texts[0].name), why}, {std::string(reduction_texts[1].name), why}});
  }
  std::shared_ptr<const kit::Tables> tables;
  // The search tells of a protocol that fails in its initial state.
  if (!names.empty() && !kit::fails([&] { tables = quick_closure(machine); }) && tables) {
    last_planned() = {tables, find_reductions(tables, names, properties)};
    plan.switch_off(last_planned().reductions.switched_off);
  }
  return plan;
}

}  // namespace scrutineer
