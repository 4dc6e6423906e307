#include "checks/liveness/futures.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "checks/safety/kit_check.h"
#include "checks/safety/learner.h"
#include "explorer/work_clock.h"
#include "model/kit/condition.h"
#include "model/kit/term_gaps.h"
#include "model/reduction/relative_terms.h"
#include "properties/lua/question_text.h"
#include "traces/judge.h"

namespace scrutineer::served {
namespace {

void require_askable(const Settings& settings, const LivenessQuestion& question, bool is_relative) {
  const Property<kit::Cluster> goal = goal_of(settings, question);
  if (goal.reads_messages) {
    throw SettingError("",
                       "a question about liveness can only read nodes, not messages in flight; "
                       "accepted: a goal without m");
  }
  const std::string_view history = settings.rules->record_name();
  if (is_relative && std::find(goal.reads.begin(), goal.reads.end(), history) != goal.reads.end()) {
    throw SettingError("", fmt::format("{} grows for ever, so it says nothing about what happens "
                                       "in the end; accepted: a goal without it",
                                       history));
  }
}

// `span`: of how many terms no node is behind another.
void require_span(int span) {
  if (span <= kit::span_max) return;
  throw SettingError("max_term",
                     fmt::format("the question is about any number of terms, and max_term says how "
                                 "far a node may lag behind; accepted: 1 to {}",
                                 kit::span_max));
}

Progress progress_of(const FoundGraph& found) {
  Progress progress;
  progress.distinct = found.size();
  progress.expanded = found.graph().size();
  progress.generated = std::max(found.graph().step_count(), found.size());
  if (found.size() == 0) return progress;
  const auto next = static_cast<StepGraph::Node>(std::min(found.graph().size(), found.size() - 1));
  progress.level = found.depth(next);
  for (StepGraph::Node k = 0; k < found.size(); ++k) {
    progress.level_sizes.resize(found.depth(k) + 1);
    ++progress.level_sizes.back();
    if (k >= progress.expanded && found.depth(k) == progress.level) ++progress.frontier_left;
  }
  progress.frontier = progress.level_sizes[progress.level];
  return progress;
}

}  // namespace

std::optional<StopReason> Effort::operator()(const FoundGraph& growing, std::size_t bytes,
                                             std::size_t earlier) const {
  const Limits& limits = options_.limits;
  if (limits.states_max && growing.size() > *limits.states_max) return StopReason::state_limit;
  if (limits.memory_bytes_max && bytes > *limits.memory_bytes_max) return StopReason::memory_limit;
  if (options_.on_progress && Clock::now() - told_ >= options_.progress_interval) {
    told_ = Clock::now();
    Progress progress = progress_of(growing);
    progress.distinct += earlier;
    progress.expanded += earlier;
    progress.generated += earlier;
    progress.memory_bytes = bytes;
    progress.elapsed = told_ - begin_ + options_.elapsed_before;
    options_.on_progress(progress);
  }
  return is_over();
}

Property<kit::Cluster> goal_of(const Settings& settings, const LivenessQuestion& question) {
  return settings.rulebook->property(settings, question.goal);
}

kit::TermRange terms_of_nodes(const kit::Protocol& rules, const kit::Cluster& state,
                              ServerSet parts) {
  kit::TermRange terms{kit::terms_max + 1, 0};
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (parts.contains(i)) terms = terms_in(rules.node_fields(), state.node[at(i)], terms);
  }
  return terms;
}

bool lags_less(const kit::Protocol& rules, const kit::Cluster& state, ServerSet parts, int span) {
  kit::TermRange latest{kit::terms_max, 0};
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (!parts.contains(i)) continue;
    const int own = terms_in(rules.node_fields(), state.node[at(i)], {0, 1}).greatest;
    latest = {std::min(latest.least, own), std::max(latest.greatest, own)};
  }
  return latest.greatest - latest.least < span;
}

State lowered(const kit::Protocol& rules, State state, ServerSet parts) {
  if (!kit::has_terms(rules)) return state;
  kit::TermRange terms = terms_of_nodes(rules, state, parts);
  for (const kit::Value one : state.messages) {
    terms.least =
        least_entry_term(rules.message_fields(), one, rules.envelope(one).type, terms.least);
  }
  state.records = {};
  state.marks.clear();
  state.seen = 0;
  const int by = terms.least - kit::least_relative_term;
  if (by <= 0 || terms.greatest == 0) return state;
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    kit::Value& node = state.node[at(i)];
    if (parts.contains(i)) node = with_lower_terms(rules.node_fields(), node, by);
  }
  std::set<kit::Value> older;
  for (const kit::Value one : state.messages) {
    older.insert(aged(rules.message_fields(), one, rules.envelope(one).type, by));
  }
  state.messages.assign(older.begin(), older.end());
  return state;
}

void refuse_named_term() {
  throw SettingError(
      "",
      "the question is about any number of terms, but a rule or the goal names a fixed term, or "
      "goes back to one; accepted: terms that are compared with each other");
}

bool can_tell_links(const kit::Machine& machine) {
  return machine.bounds().needs_suspicion || machine.protocol().listens_to_any();
}

bool has_majority(const kit::Machine& machine, const State& state) {
  const kit::Protocol& rules = machine.protocol();
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (!rules.is_up(state.node[at(i)])) continue;
    if (rules.is_electable(state.node, i, machine.company_of(state, i))) return true;
  }
  return false;
}

kit::Value moved(std::span<const kit::FieldPlace> from, kit::Value value,
                 std::span<const kit::FieldPlace> to) {
  const std::vector<std::uint64_t> numbers = numbers_in(from, value);
  if (!std::ranges::equal(numbers, to, std::less_equal(), {}, &kit::FieldPlace::limit)) {
    throw PackedOverflow("a member is beyond the bounds");
  }
  return value_of(to, numbers);
}

State moved(const kit::Machine& from, State state, const kit::Machine& to) {
  const kit::Protocol& here = from.protocol();
  const kit::Protocol& there = to.protocol();
  if (&here == &there) return state;
  for (ServerId i = 1; i <= here.servers(); ++i) {
    state.node[at(i)] = moved(here.node_fields(), state.node[at(i)], there.node_fields());
  }
  for (std::size_t k = 0; k < here.services().size(); ++k) {
    state.service[k] =
        moved(here.services()[k].fields, state.service[k], there.services()[k].fields);
  }
  for (kit::Value& one : state.marks) one = moved(here.mark_fields(), one, there.mark_fields());
  for (kit::Value& one : state.messages) {
    one = moved(here.message_fields(), one, there.message_fields());
  }
  to.sort_messages(state);
  return state;
}

// An entry of a log has three bits for its term.
Settings with_many_terms(const Settings& settings) {
  const kit::Protocol& rules = *settings.rules;
  const auto has_log = [](std::span<const kit::FieldPlace> fields) {
    return std::ranges::any_of(fields, [](const kit::FieldPlace& one) {
      return one.kind == kit::FieldKind::entries && one.limit > 0;
    });
  };
  const bool takes_many =
      rules.takes_many_terms() && !has_log(rules.node_fields()) &&
      !has_log(rules.message_fields()) &&
      std::ranges::none_of(rules.services(), has_log, &kit::ServiceText::fields);
  try {
    const int last = takes_many ? kit::many_terms : kit::terms_max;
    return with_values(settings, kit::with_last_term(settings.values, last));
  } catch (const SettingError&) {  // a node has no room for more
    return settings;
  }
}

Settings as_assumed(const Settings& settings, const LivenessQuestion& question) {
  const Setting* const timeouts = find_setting(settings.values.table(), "timeouts");
  const bool has_to_wait = question.assumes(Assumption::fast) && timeouts != nullptr;
  if (!has_to_wait || settings.machine->bounds().needs_suspicion) return settings;
  scrutineer::Settings values = settings.values;
  values.set(*timeouts, 1);
  return with_values(settings, values);
}

bool extend(const kit::Machine& machine, Path<Model>& path, const StepCondition& is_right) {
  std::optional<std::pair<Action, State>> step;
  machine.for_each_step(end_of(path), [&](const Action& action, State next) {
    if (!step && is_right(action, next)) step.emplace(action, std::move(next));
  });
  if (!step) return false;
  path.steps.push_back(*std::move(step));
  return true;
}

std::size_t last_fault(const kit::Machine& machine, const Path<Model>& path, std::size_t step) {
  while (step > 0 && !machine.kinds().is_fault(path.steps[step - 1].first.kind)) --step;
  return step;
}

kit::Reductions reductions_for(const Asked& asked, const Settings& settings,
                               const std::shared_ptr<const kit::Tables>& tables,
                               const kit::Withheld& withheld) {
  kit::Reductions found =
      find_reductions(tables, asked.reductions, {goal_of(settings, asked.question)}, withheld);
  asked.options.learner->switch_off(found.switched_off);
  return found;
}

// The top of `futures.h` has the reason for each line.
ReductionPlan plan_liveness(const Settings& settings, const LivenessQuestion& question,
                            const ReductionNames& names) {
  ReductionPlan plan;
  ReductionNames kept;
  const Property<kit::Cluster> goal = goal_of(settings, question);
  const bool has_copies = settings.machine->bounds().network == kit::Network::duplicating;
  for (const std::string& name : names) {
    if (question.assumes(Assumption::fast)) {
      plan.switched_off.push_back({name, "a timer waits for every message"});
    } else if (question.is_of_end() && !has_copies && name != "symmetry") {
      plan.switched_off.push_back({name, "a loop has to deliver each message"});
    } else if (name == "symmetry" && question.kind != LivenessKind::possible &&
               settings.rules->has_own_quorums()) {
      plan.switched_off.push_back({name, "who is electable may tell servers apart"});
    } else if (name == "symmetry" && !goal.is_symmetric && !goal.tells_names) {
      plan.switched_off.push_back({name, goal.name + " may tell servers apart"});
    } else {
      kept.push_back(name);
    }
  }
  ReductionPlan own = plan_reductions(*settings.machine, {goal}, kept);
  plan.in_force = std::move(own.in_force);
  for (SwitchedOff& one : own.switched_off) plan.switched_off.push_back(std::move(one));
  if (question.is_of_end() &&
      std::count(plan.in_force.begin(), plan.in_force.end(), "symmetry") > 0) {
    plan.switched_off.push_back({"symmetry in loops", "fairness speaks of each server"});
  }
  return plan;
}

namespace {

// Its machine begins where the user wants it.
Settings for_traps(const LivenessCheck& check, const scrutineer::Settings& values) {
  Settings settings = check.rulebook.configured(values);
  kit::Bounds bounds = settings.machine->bounds();
  bounds.has_relative_terms = kit::has_relative_terms(values);
  settings.machine = std::make_shared<const kit::Machine>(
      settings.rules, bounds, end_of(path_after(Model(settings), check.subject.start())));
  return settings;
}

void put_start_first(const LivenessCheck& check, LivenessResult& found) {
  std::vector<std::string> actions = check.subject.start();
  if (!found.trace || actions.empty()) return;
  if (check.question.is_of_end()) found.sequel.calm_from += actions.size();
  for (const auto& step : found.trace->steps) actions.push_back(step.first.text);
  found.trace = replayed(*check.subject.model(found.settings), no_property, actions);
}

LivenessResult check_traps(const LivenessCheck& check, const Visit& visit) {
  const scrutineer::Settings& values = check.values;
  const LivenessQuestion& question = check.question;
  const CheckOptions& options = check.options;
  const ReductionNames& reductions = check.reductions;
  const std::vector<std::string>& start = check.subject.start();
  const bool is_relative = kit::has_relative_terms(values);
  const bool is_lowered = is_relative && !visit;  // by the kit
  const int terms = kit::span_of(values);
  if (is_lowered && !start.empty()) {
    throw SettingError("terms",
                       "max_lag makes terms relative, and a trace has real ones; accepted when "
                       "starting from a trace: max_term");
  }
  if (is_lowered) require_span(terms);
  const int span = is_lowered ? terms : terms - kit::least_relative_term + 1;
  const auto lowering = [&] {
    scrutineer::Settings own = kit::with_last_term(values, kit::terms_for_span(span));
    assign_text(own, "terms", "relative");  // which a judge has to know
    return for_traps(check, own);
  };
  const Settings settings =
      is_lowered ? lowering() : for_traps(check, kit::with_last_term(values, terms));
  require_askable(settings, question, is_relative);
  if (is_lowered) kit::require_copies(*settings.machine);
  // A leader may need one term more; where the way has a bound, each step may begin a term.
  const auto widened = [&](const Settings& narrow) -> std::optional<Settings> {
    const int last = kit::max_term_of(narrow.values);
    const bool is_enough = last - terms >= static_cast<int>(std::max(1U, question.steps_max));
    if (is_lowered || last == 0 || is_enough || last == kit::terms_max) return std::nullopt;
    const scrutineer::Settings wide = kit::with_last_term(values, last + 1);
    try {
      check.subject.require_supported(wide);
      Settings wider = for_traps(check, wide);
      // A handler may fail in the further term, which the user has not asked about.
      const auto tables = options.learner->tables_of(*wider.machine);
      if (tables->is_learned() || !tables->has_marks()) return wider;
    } catch (const SettingError&) {
    } catch (const kit::TablesTooLarge&) {
    }
    return std::nullopt;  // no search has room for it
  };
  // This too is a reduction, so it is off with all others.
  const bool may_combine = is_relative && question.kind == LivenessKind::possible &&
                           question.steps_max == 0 && !reductions.empty() && start.empty() &&
                           span > 1 && span <= kit::span_max;
  std::optional<LivenessResult> proved;
  CheckOptions left = options;
  if (may_combine) {
    const auto begin = WorkClock::now();
    proved = judge_combinations(
        {is_lowered ? settings : lowering(), question, options, reductions, span});
    left = options.left_since(begin);
  }
  LivenessResult found =
      proved ? *std::move(proved)
             : find_traps({settings, question, left, reductions, terms}, visit, widened);
  if (is_relative) found.span = span;
  found.is_cut = is_relative;

  put_start_first(check, found);
  return found;
}

// The settings of a trace that begins with the steps before `--start`. Their timers need not wait.
scrutineer::Settings allowing_start(const LivenessCheck& check, scrutineer::Settings values) {
  std::string reason;
  for (const bool keeps_timeouts : {false, true}) {
    const Setting* const timeouts = find_setting(values.table(), "timeouts");
    if (keeps_timeouts && timeouts != nullptr) values.set(*timeouts, check.values["timeouts"]);
    try {
      (void)replayed(*check.subject.model(values), no_property, check.subject.start());
      return values;
    } catch (const TraceRejected& error) {
      reason = error.what();
    }
  }
  throw SettingError(
      "network", fmt::format("fast messages arrive once, and the trace is not a valid run then: "
                             "{}; accepted: a trace with network=at-most-once, or assumptions "
                             "without fast and chance",
                             reason));
}

LivenessResult check_loops(const LivenessCheck& check) {
  if (check.rulebook.described.has_last_term || !kit::bounds_of(check.values).max_inputs.empty()) {
    throw SettingError("",
                       "a question about what goes on for ever needs relative terms and endless "
                       "inputs, so it goes with neither a node program nor max_inputs; accepted: "
                       "an 'always possible' question");
  }
  const std::vector<std::string>& start = check.subject.start();
  // A trace has room for all terms, which says nothing about how far apart servers may be.
  const bool is_of_trace =
      check.subject.starts_in_trace() && !kit::has_relative_terms(check.values);
  const int span = kit::span_of(check.values);
  if (!is_of_trace) require_span(span);
  Settings settings = check.rulebook.configured(for_loops(check.values, check.question));
  require_askable(settings, check.question, true);
  scrutineer::Settings values = settings.values;
  if (!start.empty()) {
    values = allowing_start(check, values);
    const Settings told = check.rulebook.configured(values);
    settings.machine = std::make_shared<const kit::Machine>(
        settings.rules, settings.machine->bounds(), end_of(path_after(Model(told), start)));
  }
  LivenessResult found =
      find_unrest({settings, check.question, check.options, check.reductions,
                   span > kit::span_max ? 2 : span, kit::has_relative_terms(check.values)});
  if (found.trace) found.settings = values;
  put_start_first(check, found);
  return found;
}

LivenessResult answer_once(const LivenessCheck& check, const Visit& visit) {
  return check.question.is_of_end() ? check_loops(check) : check_traps(check, visit);
}

// A check of no property finds a shortest way to the failure, unless that needs lost messages or
// more terms than the settings have.
[[noreturn]] void refuse_fault(const LivenessCheck& check, Learner& learner) {
  CheckOptions options = learner.options();
  options.search.checkpoint = nullptr;
  options.search.limits.states_max = 2'000'000;
  const Settings settings = check.rulebook.configured(check.values);
  const State start = end_of(path_after(Model(settings), check.subject.start()));
  const kit::ReadableModel model(kit::Machine(settings.rules, settings.machine->bounds(), start));
  (void)scrutineer::check(model, {}, options, check.reductions);
  learner.throw_fault();
}

// A round that has met the edge of its tables lacks steps. So its answer is never believed, and
// neither is its failure.
LivenessResult answer_in_rounds(const LivenessCheck& check, const Visit& visit) {
  Learner learner(check.options);
  LivenessResult found;
  std::optional<StopReason> stop;
  for (auto lesson = Learner::Lesson::values; !stop && lesson != Learner::Lesson::none;) {
    if (lesson == Learner::Lesson::fault) refuse_fault(check, learner);
    const CheckOptions options = learner.options();
    found = {};
    found.stop = StopReason::outgrown;
    stop = learner.run_round([&] {
      try {
        found = answer_once({check.subject, check.rulebook, check.values, check.question, options,
                             check.reductions},
                            visit);
      } catch (const std::exception&) {
        if (!learner.is_outgrown()) throw;
      }
    });
    const bool is_users = is_limit(found.stop) && found.stop != StopReason::outgrown &&
                          found.stop != StopReason::max_term;
    if (!stop && options.search.ranks->any(is_users)) break;
    if (!stop) stop = learner.limited([&] { lesson = learner.learn(found.situations); });
  }
  if (check.options.search.ranks->any(learner.is_outgrown()) || stop) {
    LivenessResult open;
    open.stop = stop.value_or(found.stop);
    open.situations = found.situations;
    open.settings = check.values;
    if (stop == StopReason::outgrown) {
      open.open_reason = fmt::format(
          "a question about liveness needs tables, and {}; lower the bounds", learner.obstacle());
    }
    found = std::move(open);
  }
  found.reductions.switched_off = learner.switched_off();
  return found;
}

}  // namespace

LivenessResult check_liveness(const LivenessCheck& check, const Visit& visit) {
  const LivenessQuestion& question = check.question;
  if (check.rulebook.described.within) {
    throw SettingError("", "a question about liveness covers all states; accepted: no --within");
  }
  LivenessResult found = answer_in_rounds(check, visit);
  LivenessQuestion spelled = question;
  spelled.goal = asked_as(check.subject.properties, question.goal);
  found.sequel.question = spelled.spelled_out();
  found.sequel.name = question.name();
  return found;
}

}  // namespace scrutineer::served
