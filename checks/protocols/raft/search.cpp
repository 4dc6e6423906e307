#include "checks/protocols/raft/search.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "checks/safety/packed_check.h"
#include "model/raft/packed_layout.h"
#include "model/raft/protocols.h"
#include "model/raft/reduction/normal_form.h"
#include "model/raft/reduction/reducer.h"
#include "model/raft/setting_table.h"
#include "model/reduction/relative_terms.h"
#include "properties/ready_premises.h"

namespace scrutineer::raft {
namespace {

// One configuration as a search has it.
class Searched {
 public:
  // Nothing is asked of it yet.
  Searched(const Settings& settings, const mitigations::History& history)
      : layout_(settings, history) {
    check_.tables = layout_.tables;
    // (Whoever removed peers is no longer like the others.)
    if (settings.mitigations.max_removals > 0) return;
    check_.orbits = std::make_shared<const Reducer>(layout_, ReductionNames{"symmetry"});
  }
  Searched(const Settings& settings, const PropertyChoice& properties)
      : Searched(settings, history_for(properties.names)) {
    check_.properties = cluster_properties(settings, layout_.codec.extent(), properties);
    const std::shared_ptr<const kit::Protocol> rules(layout_.tables, &layout_.tables->protocol());
    for (auto& one : ready_premises(rules, properties.witnesses)) {
      check_.properties.push_back(std::move(one));
    }
  }
  void ask(const std::vector<Property<kit::Cluster>>& questions, std::size_t witnesses,
           bool compares_names) {
    auto& all = check_.properties;
    all.insert(all.end() - static_cast<std::ptrdiff_t>(witnesses), questions.begin(),
               questions.end());
    if (compares_names) check_.names = std::make_shared<const kit::Symmetry>(layout_.tables);
  }
  Searched(const Searched&) = delete;
  Searched& operator=(const Searched&) = delete;

  void visit(const std::function<bool(const kit::Cluster&)>& visit) {
    Property<kit::Cluster> all;
    all.name = "visited";
    all.is_symmetric = true;
    all.holds = visit;
    check_.within = {std::move(all)};
  }

  void reduce(const ReductionNames& choice) {
    if (choice.empty() && layout_.settings.terms == Terms::bounded) return;
    check_.reductions.own = std::make_shared<const Reducer>(layout_, choice);
  }

  [[nodiscard]] const PackedCheck& check() const { return check_; }

 private:
  PackedLayout layout_;
  PackedCheck check_{kit::ReadableModel(kit::Machine(layout_.tables->machine()))};
};

// The search that has any number of terms cannot tell a way through them: there a state is in other
// terms than the one before it. So what it finds is told by a search up to max_term.
Outcome<kit::ReadableModel> search_relative(Settings settings, const PropertyChoice& properties,
                                            CheckOptions options,
                                            const ReductionNames& reductions) {
  Searched searched(with_old_term(settings), properties);
  searched.reduce(reductions);
  options.has_traces = false;
  auto all = run(searched.check(), options);
  if (is_limit(all.stop) && all.verdict != Verdict::violated) {
    for (auto& one : all.properties) one.verdict = PropertyVerdict::undecided;  // there is no trace
    return all;
  }
  settings.terms = Terms::bounded;
  options.has_traces = true;
  options.search.checkpoint = nullptr;
  options.graph_states_max.reset();
  auto first = search(settings, properties, options, reductions);
  if (first.verdict == Verdict::violated || is_limit(first.stop)) return first;
  all.seconds += first.seconds;
  all.search_bytes = std::max(all.search_bytes, first.search_bytes);
  for (std::size_t p = 0; p < all.properties.size(); ++p) {
    const bool is_same = all.properties[p].verdict == first.properties[p].verdict;
    all.properties[p] = std::move(first.properties[p]);
    if (is_same) continue;
    all.properties[p].verdict = PropertyVerdict::undecided;
    all.verdict = Verdict::incomplete;
    all.stop = StopReason::max_term;
  }
  return all;
}

}  // namespace

Settings with_old_term(Settings settings) {
  settings.max_term += least_relative_term - 1;
  return settings;
}

StopReason visit_relative(const Settings& settings, const ReductionNames& reductions,
                          const CheckOptions& options,
                          const std::function<bool(const kit::Cluster&)>& visit) {
  require_comparable_terms(settings);
  Searched searched(settings, mitigations::History{});
  searched.reduce(plan_reductions(settings, reductions, {}).in_force);
  searched.visit(visit);
  return run(searched.check(), options).stop;
}

void require_comparable_terms(const Settings& settings) {
  if (settings.terms == Terms::bounded) return;
  const auto refuse = [](std::string_view why) {
    throw SettingError("terms", fmt::format("terms is relative; accepted {}: bounded", why));
  };
  if (is_full(settings)) refuse("with logs, pre-vote and Raft's other extensions");
  if (mitigations::is_active(settings.mitigations)) refuse("with mitigations");
  if (settings.network != Network::duplicating) refuse("in networks that count messages");
  const Premises premises(settings);
  if (!premises.terms_only_rise) {  // the tables know by which step
    Settings small = settings;
    small.max_term = kit::terms_for_span(2);
    kit::Bounds bounds = surroundings_of(small);
    bounds.has_relative_terms = true;
    (void)kit::RelativeTerms(kit::tables_of(kit::Machine(protocol_of(small, {}), bounds)));
    refuse("where terms may fall");
  }
  const bool do_old_denials_count = !premises.denials_only_tell && !premises.old_votes_die;
  if (do_old_denials_count && !settings.guards.vote_once_per_term) {
    refuse("where denials of old terms count as votes, and each server votes for all");
  }
  if (settings.max_term < 2 || settings.max_term >= terms_max) {  // nobody could go on alone
    refuse(fmt::format("with max_term {}", settings.max_term));
  }
}

Outcome<kit::ReadableModel> search(const Settings& settings, const PropertyChoice& properties,
                                   const CheckOptions& options, const ReductionNames& reductions,
                                   const std::vector<Property<kit::Cluster>>& questions) {
  require_available(properties, settings);
  const ReductionPlan plan = plan_reductions(settings, reductions, needs_of(properties));
  if (plan.in_force != reductions) {
    const SwitchedOff& off = plan.switched_off.front();
    throw std::invalid_argument("no reduction " + off.name + " here: " + off.reason);
  }
  if (settings.terms == Terms::relative) {
    require_comparable_terms(settings);
    return search_relative(settings, properties, options, reductions);
  }
  Searched searched(settings, properties);
  if (!questions.empty()) {
    searched.ask(questions, properties.witnesses.size(), has_reduction(reductions, "symmetry"));
  }
  searched.reduce(reductions);
  return run(searched.check(), options);
}

}  // namespace scrutineer::raft
