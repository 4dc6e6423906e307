#include "traces/progress/futures.h"

#include <algorithm>

#include <fmt/format.h>

#include "traces/replay_definitions.h"
#include "traces/served/services.h"

namespace scrutineer::served {
namespace {

// With one term more, in which somebody can still be elected.
scrutineer::Settings with_a_term(scrutineer::Settings values) {
  const Setting* const row = find_setting(values.table(), "max_term");
  if (row != nullptr) values.set(*row, std::min(values["max_term"] + 1, row->max));
  return values;
}

}  // namespace

Effort::Effort(const SearchOptions& options, std::size_t state_bytes)
    : stop_requested_(options.stop_requested),
      states_max_(options.limits.states_max),
      held_max_(options.limits.memory_bytes_max.value_or(std::uint64_t{2} << 30U) / state_bytes) {
  if (options.limits.time_max) end_ = std::chrono::steady_clock::now() + *options.limits.time_max;
}

std::optional<StopReason> Effort::reached(std::size_t states) const {
  if (states_max_ && states > *states_max_) return StopReason::state_limit;
  if (states > held_max_) return StopReason::memory_limit;
  if (stop_requested_ != nullptr && stop_requested_->load()) return StopReason::interrupted;
  if (end_ && std::chrono::steady_clock::now() > *end_) return StopReason::time_limit;
  return std::nullopt;
}

bool has_majority(const kit::Machine& machine, const State& state) {
  const int servers = machine.bounds().servers;
  const auto is_up = [&](ServerId i) { return machine.protocol().is_up(state.node[at(i)]); };
  for (ServerId i = 1; i <= servers; ++i) {
    int linked = 0;
    for (ServerId j = 1; j <= servers; ++j) {
      const bool is_linked = j == i || (!state.cut.contains(i, j) && !state.cut.contains(j, i));
      linked += is_linked && is_up(j) ? 1 : 0;
    }
    if (is_up(i) && 2 * linked > servers) return true;
  }
  return false;
}

std::vector<std::string> refusals_at(const Settings& settings, const State& state,
                                     std::string_view when) {
  std::vector<std::string> texts;
  const kit::ActionKinds& kinds = settings.machine->kinds();
  for (unsigned kind = 0; kind < kinds.count; ++kind) {
    if (!kinds.is_input(kind)) continue;
    for (const Action& action : settings.machine->all_of(kind)) {
      const kit::ActionConditions conditions = conditions_of(settings, state, action);
      if (conditions.is_enabled()) continue;
      texts.push_back(
          fmt::format("{}{}: {}", describe(action, settings), when, conditions.refusal()));
    }
  }
  return texts;
}

Path<Model> path_after(const Model& model, const std::vector<std::string>& actions) {
  const auto trace = replayed_trace(model, std::vector<Property<State>>{}, no_property, actions);
  return path_of<Model>(*trace);
}

Future Services::foresee(const scrutineer::Settings& values, const FutureQuestion& question,
                         const CheckOptions& options) const {
  const bool asks_for_end = question.is_of_end();
  if (protocol_.within) {
    throw SettingError("", "what can follow is asked of all states; accepted: no --within");
  }
  if (asks_for_end && !start_.actions.empty()) {
    throw SettingError("",
                       "whether elections settle is asked from the first state on; accepted "
                       "with a trace to start from: what is always possible");
  }
  if (asks_for_end) return foresee_under(with_fast_messages(values), values, question, options);
  // A leader may need one term more; where the way has a bound, each step may begin a term. That
  // takes longer, so it is tried only if something depends on it.
  Future found = foresee_under(values, values, question, options);
  scrutineer::Settings wide = values;
  const std::uint32_t terms_more = std::max(1U, question.steps_max);
  for (std::uint32_t k = 0; k < terms_more && found.stop == StopReason::max_term; ++k) {
    const scrutineer::Settings later = with_a_term(wide);
    if (later == wide) break;
    wide = later;
    try {
      require_supported(wide);
    } catch (const SettingError&) {
      break;  // no search has room for it
    }
    found = foresee_under(wide, values, question, options);
  }
  found.has_higher_terms = with_a_term(values) != values;
  return found;
}

Future Services::foresee_under(const scrutineer::Settings& values,
                               const scrutineer::Settings& asked, const FutureQuestion& question,
                               const CheckOptions& options) const {
  Settings settings = configured(values);
  const Model model(settings);
  const Path<Model> way = path_after(model, start_.actions);
  settings.machine = std::make_shared<const kit::Machine>(machine_after(settings, way));
  const Property<kit::Cluster> goal = cluster_property(settings, question.goal);
  if (goal.reads_messages) {
    throw SettingError("",
                       "what can follow is asked of nodes, whatever is in flight; accepted: a goal "
                       "without m");
  }
  const std::string_view history = settings.rules->record_name();
  const bool reads_history = !history.empty() && std::find(goal.reads.begin(), goal.reads.end(),
                                                           history) != goal.reads.end();
  const Visit visit = visit_of(values);
  if ((question.is_of_end() || visit) && reads_history) {
    throw SettingError("", fmt::format("{} grows for ever, so it says nothing of what comes about "
                                       "in the end; accepted: a goal without it",
                                       history));
  }
  const int terms = kit::max_term_of(asked);
  const bool has_repairs = question.kind == FutureKind::possible;
  Future found =
      question.is_of_end()
          ? find_unrest(settings, goal, terms, question, options)
          : find_traps(settings, {goal, terms, has_repairs, question.steps_max, visit}, options);
  if (found.trace == nullptr || way.steps.empty()) return found;
  Path<Model> whole = way;
  const Path<Model>& rest = path_of<Model>(*found.trace);
  whole.steps.insert(whole.steps.end(), rest.steps.begin(), rest.steps.end());
  found.trace = std::make_shared<TraceOf<Model>>(model, std::move(whole));
  return found;
}

}  // namespace scrutineer::served
