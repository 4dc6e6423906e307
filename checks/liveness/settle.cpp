// Whether elections come to an end: see `checks/subject/liveness.h`.
//
// Idea: in the calm graph of a course (`course.h`) a state has settled if it is followed by no
// state without the goal and by no new term; for what has to come about again and again only, if it
// has the goal. Walks backwards from these tell which states may still settle. The others never do,
// whatever is assumed. Where chance decides, that is all. Else a loop may go on for ever though a
// way leads out of it, so each fair one counts too (`explorer/graph/step_graph.h`).
//
// Where terms may run away, a step can be a fork. It counts as a way to settle only if each of its
// ends is one, and as a way to unrest if any is.
//
// The counterexample is the shortest way onto any of these loops, and once around. It is taken
// again with real terms, and judged (`loop_judge.cpp`).
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/liveness/course.h"
#include "checks/liveness/judges.h"
#include "checks/liveness/term_classes.h"
#include "checks/safety/learner.h"
#include "explorer/graph/step_graph.h"
#include "model/kit/bounds.h"
#include "traces/judge.h"

namespace scrutineer::served {
namespace {

using Node = StepGraph::Node;
using Step = StepGraph::Step;

constexpr std::string_view narrowing_text =
    "the answer depends on a server that catches up with a term far ahead, and on how far that is";
constexpr std::string_view no_room_text =
    "the terms of a state are too many, or too far apart, for the members that hold them";

bool has_wide_values(const kit::Protocol& rules) {
  const auto is_wide_service = [](const kit::ServiceText& one) { return is_wide(one.fields); };
  return is_wide(rules.node_fields()) || is_wide(rules.message_fields()) ||
         is_wide(rules.mark_fields()) || std::ranges::any_of(rules.services(), is_wide_service);
}

bool is_any(const std::vector<bool>& all) { return std::ranges::count(all, true) > 0; }

// What the graphs of a course say, once they are whole.
class Settling {
 public:
  Settling(const Asked& asked, const Course& course, Workers& workers, bool may_run_away)
      : asked_(asked),
        is_recurring_(asked.question.kind == LivenessKind::recurs),
        may_run_away_(may_run_away),
        workers_(workers),
        course_(course),
        calm_(course.calm()),
        graph_(calm_.graph()),
        forked_(course.forks()) {}

  void answer(LivenessResult& found) {
    judge();
    const std::vector<bool> leads_to_unrest = graph_.leading_to(is_lost_);
    const std::vector<bool> leads_to_bound = forked_.all().leading_to(is_undecided_);
    const Course::Begin* first_open = nullptr;
    for (const Course::Begin& begin : course_.begins()) {
      if (leads_to_unrest[begin.calm]) {
        ++found.failing;
      } else if (leads_to_bound[begin.calm] && found.at_bound++ == 0) {
        first_open = &begin;
      }
    }
    if (course_.renames_servers() && found.failing > 0) {
      found.verdict = Verdict::violated;
    } else if (found.failing > 0) {
      tell_nearest(found);
    } else if (found.at_bound > 0 || course_.is_held_back()) {
      found.stop = StopReason::max_term;
      found.open_reason = open_reason();
      Path<Model> path{{asked_.settings.machine->initial(), {}}};
      if (first_open != nullptr && !course_.renames_servers() && course_.go_to(*first_open, path)) {
        found.first_open = actions_of(trace_of(asked_.settings, path));
      }
    } else {
      found.is_vacuous = course_.begins().empty() || (is_recurring_ && !is_any(without_goal_));
      found.verdict = found.is_vacuous ? Verdict::expectation_not_met : Verdict::holds;
    }
  }

 private:
  // Of each calm state, what may become of it.
  void judge() {
    const std::size_t size = calm_.size();
    const StepGraph& all = forked_.all();
    without_goal_ = calm_.has_goal();
    without_goal_.flip();
    const std::vector<bool> may_pass_bound = all.leading_to(calm_.is_at_bound());
    std::vector<bool> is_settled = calm_.has_goal();
    if (!is_recurring_) {
      is_settled = all.leading_to(restless_states(calm_));
      for (Node k = 0; k < size; ++k) is_settled[k] = !is_settled[k] && !may_pass_bound[k];
    }
    const std::vector<bool> settles = forked_.surely_leading_to(is_settled);
    is_lost_ = never_settling(calm_, forked_, is_recurring_);
    for (Node k = 0; k < size; ++k) is_undecided_.push_back(!settles[k]);
    std::vector<bool> inside = is_recurring_ ? without_goal_ : std::vector<bool>(size, true);
    add_loops(inside, 0);
    const LivenessQuestion& question = asked_.question;
    if (!question.assumes(Assumption::fast) || question.assumes(Assumption::chance)) return;
    // Where messages never end, no timer's turn ever comes.
    for (Node k = 0; k < size; ++k) inside[k] = inside[k] && !is_at_rest(graph_, k);
    add_loops(inside, first_delivery_task);
  }

  // Of one kind.
  struct Loops {
    std::vector<Node> components;
    StepGraph::Task first_demanded;
    std::vector<bool> is_on_fair_one;
  };
  [[nodiscard]] LoopQuestion asking(const Loops& loops, const std::vector<bool>& sought) const {
    return {graph_, loops.components, sought,
            [&](StepGraph::Task task) { return course_.ages(task); }, loops.first_demanded};
  }

  // Those that need not be left. Where the bound on terms withholds what somebody waits for, nobody
  // knows.
  void add_loops(const std::vector<bool>& inside, StepGraph::Task first_demanded) {
    Loops& loops = loops_.emplace_back(Loops{strong_components(graph_, inside, workers_),
                                             first_demanded, std::vector<bool>(calm_.size())});
    if (asked_.question.assumes(Assumption::chance)) return;
    const LoopQuestion question = asking(loops, without_goal_);
    const std::vector<bool> fair = fair_loops(question);
    const std::vector<Node> wider =
        forked_.has_forks() ? strong_components(forked_.all(), inside, workers_) : loops.components;
    const std::vector<bool> perhaps =
        fair_loops({forked_.all(), wider, without_goal_, question.ages, first_demanded, false});
    for (Node k = 0; k < calm_.size(); ++k) {
      if (!inside[k]) continue;  // though it may have a step to itself
      loops.is_on_fair_one[k] = fair[k];
      is_lost_[k] = is_lost_[k] || fair[k];
      is_undecided_[k] = is_undecided_[k] || perhaps[k];
    }
  }

  [[nodiscard]] std::string open_reason() const {
    if (course_.is_held_back()) return std::string(held_back_text);
    const std::vector<std::string> untaken = course_.untaken();
    if (!untaken.empty()) {
      return fmt::format(
          "{} is refused and stays in flight, its old term with it, so that no max_lag is enough; "
          "a function that returns takes a message, one that `needs` something else does not",
          fmt::join(untaken, ", "));
    }
    if (may_run_away_) {
      return std::string(is_any(calm_.is_at_bound()) ? no_room_text : narrowing_text);
    }
    return asked_.terms < kit::span_max
               ? "the way may go beyond max_lag; a higher one may decide it, and fast messages "
                 "need none"
               : "the way may go beyond max_lag, and no higher one can be asked for; fast messages "
                 "need none";
  }

  // What is known of a component, at its least state.
  struct Traits {
    bool is_left = false;
    bool has_goal = false;
    bool has_rest = false;  // a state where messages do not keep timers waiting
    bool has_later_terms = false;
  };
  [[nodiscard]] std::vector<Traits> traits() const {
    const std::vector<Node>& components = loops_.front().components;
    std::vector<Traits> all(calm_.size());
    for (Node k = 0; k < calm_.size(); ++k) {
      Traits& one = all[components[k]];
      one.has_goal = one.has_goal || !without_goal_[k];
      one.has_rest = one.has_rest || is_at_rest(graph_, k);
      for (const Step& step : graph_.steps(k)) {
        const bool stays = components[step.to] == components[k];
        one.is_left = one.is_left || !stays;
        one.has_later_terms = one.has_later_terms || (stays && step.is_marked);
      }
    }
    return all;
  }

  // Where a round may begin. With fast messages that is a state of rest, and one with the goal: so
  // the round shows how it is lost.
  [[nodiscard]] std::vector<bool> entries(const std::vector<Traits>& all) const {
    const std::vector<Node>& components = loops_.front().components;
    const bool is_fast = asked_.question.assumes(Assumption::fast);
    std::vector<bool> is_best(calm_.size());  // of components
    std::vector<bool> found(calm_.size());
    for (const bool is_choosy : {true, false}) {
      for (Node k = 0; k < calm_.size(); ++k) {
        const Traits& one = all[components[k]];
        if (!loops_.front().is_on_fair_one[k] && (!is_lost_[k] || one.is_left)) continue;
        if (is_fast && is_at_rest(graph_, k) != one.has_rest) continue;
        if (is_choosy ? is_fast && without_goal_[k] == one.has_goal : is_best[components[k]])
          continue;
        found[k] = true;
        if (is_choosy) is_best[components[k]] = true;
      }
    }
    return found;
  }

  void tell_nearest(LivenessResult& found) const {
    const std::vector<Traits> all = traits();
    const std::vector<bool> is_first_kind = entries(all);
    std::vector<bool> is_entry = is_first_kind;
    for (Node k = 0; k < calm_.size() && loops_.size() > 1; ++k) {
      is_entry[k] = is_entry[k] || loops_.back().is_on_fair_one[k];
    }
    // Real gaps may be wider than plain ones, and then a way through a fork is none.
    constexpr int tries_max = 16;
    bool has_room = true;
    for (int tries = 0; tries < (may_run_away_ ? tries_max : 1); ++tries) {
      const std::vector<std::uint32_t> steps = graph_.steps_to(is_entry);
      const auto length = [&](const Course::Begin& one) {
        return std::uint64_t{course_.troubled().depth(one.troubled)} + steps[one.calm];
      };
      const Course::Begin& begin = *std::ranges::min_element(course_.begins(), {}, length);
      if (steps[begin.calm] == StepGraph::never) break;
      const std::vector<Node> way = graph_.way(begin.calm, [&](Node k) { return is_entry[k]; });
      // What is never left is shown with the terms that it begins.
      const Node entry = way.back();
      const Loops& loops = is_first_kind[entry] ? loops_.front() : loops_.back();
      const bool seeks_term =
          !loops.is_on_fair_one[entry] && all[loops.components[entry]].has_later_terms;
      const std::vector<bool> sought = seeks_term ? std::vector<bool>(calm_.size()) : without_goal_;
      const FairRound round = fair_round(asking(loops, sought), entry);
      found.sequel.chosen = begin.chosen;
      found.sequel.is_shortest = round.is_shortest;
      Path<Model> path;
      if (tell(begin, way, round.steps, path, found)) return count_sure_ones(entry, found);
      const kit::Orderly real(*asked_.settings.machine, kit::terms_max);
      has_room = has_room && real.latest_term(end_of(path), ServerSet::all()) < kit::terms_max;
      is_entry[entry] = false;
    }
    found.stop = StopReason::max_term;
    found.open_reason = has_room && forked_.has_forks()
                            ? std::string(narrowing_text)
                            : fmt::format(
                                  "a loop was found, but a trace of it needs more than {} "
                                  "terms, so it was not judged",
                                  kit::terms_max);
    // Under chance, and without forks, the loop is certain though nobody can be shown it.
    if (forked_.has_forks() && (has_room || !asked_.question.assumes(Assumption::chance))) {
      found.at_bound += std::exchange(found.failing, 0);
    }
  }

  // Beyond a fork, only a judged loop is certain; where chance decides, all that is lost is.
  void count_sure_ones(Node entry, LivenessResult& found) const {
    if (!forked_.has_forks()) return;
    std::vector<bool> is_sure = is_lost_;
    if (!asked_.question.assumes(Assumption::chance)) is_sure.assign(calm_.size(), false);
    is_sure[entry] = true;
    is_sure = forked_.surely_leading_to(is_sure);
    const auto count = std::ranges::count_if(
        course_.begins(), [&](const Course::Begin& one) -> bool { return is_sure[one.calm]; });
    const std::uint64_t failing = std::max<std::uint64_t>(static_cast<std::uint64_t>(count), 1);
    found.at_bound += std::exchange(found.failing, failing) - failing;
  }

  bool tell(const Course::Begin& begin, const std::vector<Node>& way,
            const std::vector<Step>& round, Path<Model>& path, LivenessResult& found) const {
    path.initial = asked_.settings.machine->initial();
    Node at = way.front();
    const auto take = [&](const Step& step) {
      const bool stays = step == Step{std::exchange(at, step.to)};
      return stays || course_.take(step, path);
    };
    if (!course_.go_to(begin, path)) return false;
    Sequel& sequel = found.sequel;
    sequel.calm_from = path.steps.size();
    for (std::size_t k = 1; k < way.size(); ++k) {
      const auto steps = graph_.steps(at);
      if (!take(*std::ranges::find(steps, way[k], &Step::to))) return false;
    }
    // A message that the graph takes for another may be one that only the first round has.
    std::optional<Objection> objection;
    for (int rounds = 0; rounds < kit::terms_max; ++rounds) {
      const std::size_t before = path.steps.size();
      if (!std::all_of(round.begin(), round.end(), take)) return false;
      sequel.round = path.steps.size() - before;
      sequel.terms_later = terms_between(asked_.settings, state_after(path, before), end_of(path));
      objection = objection_to_loop(asked_.settings, path, asked_.question, sequel);
      if (objection) continue;
      const kit::ActionKinds& kinds = asked_.settings.machine->kinds();
      while (sequel.chosen == no_server && sequel.calm_from > 0 &&
             kinds.is_calm(path.steps[sequel.calm_from - 1].first.kind)) {
        --sequel.calm_from;
      }
      found.verdict = Verdict::violated;
      found.trace = trace_of(asked_.settings, path);
      return true;
    }
    if (may_run_away_) return false;
    throw TraceRejected("the supposed loop is not a loop: " + objection->text);
  }

  const Asked& asked_;
  bool is_recurring_, may_run_away_;
  Workers& workers_;
  const Course& course_;
  const FoundGraph& calm_;
  const StepGraph& graph_;
  ForkedGraph forked_;
  std::vector<bool> without_goal_;
  std::vector<bool> is_lost_;  // never to settle again, or not for certain
  std::vector<bool> is_undecided_;
  std::vector<Loops> loops_;  // all; with fast messages and no chance, then those without a rest
};

// Asks within the bound on the lag, and again without it if that was in the way.
class UnrestSearch {
 public:
  explicit UnrestSearch(const Asked& asked)
      : asked_(asked), effort_(asked.options.search), workers_(asked.options.search.threads) {}

  LivenessResult run() {
    if (!asked_.question.assumes(Assumption::fast)) return answer(*free_course(asked_), true);
    if (asked_.options.may_rename_servers && asked_.question.assumes(Assumption::chance)) {
      // Any other answer needs a trace.
      const LivenessResult found = answer_fast(true);
      if (found.verdict == Verdict::holds || has_ended(found)) return found;
      within_lag_.reset();
    }
    return answer_fast(false);
  }

 private:
  LivenessResult answer_fast(bool renames_servers) {
    const kit::Protocol& rules = *asked_.settings.rules;
    for (int width = rules.term_period() > 1 ? 1 : 0;;) {
      try {
        // Readable states are stored as their values, and a wide value means nothing to a later
        // run.
        return answer(*fast_course(asked_, effort_, width, renames_servers),
                      width == 0 && !has_wide_values(rules));
      } catch (const NarrowGaps& narrow) {
        width = width == 0 && narrow.needs_only_room ? 1 : std::max(width, 1) + 1;
        if (width <= gap_width_max) continue;
        if (!within_lag_) {
          throw SettingError("", fmt::format("the question is about any number of terms, and {}; "
                                             "accepted: rules that look fewer than {} terms ahead, "
                                             "and name no term",
                                             narrow.what(), gap_width_max));
        }
        LivenessResult open = *within_lag_;
        open.verdict = Verdict::incomplete;
        open.stop = StopReason::max_term;
        open.open_reason = fmt::format("the way may go beyond max_lag, where {}", narrow.what());
        return falling_back(std::move(open));
      }
    }
  }

  LivenessResult answer(Course& course, bool is_saved) {
    SearchOptions saving = asked_.options.search;
    if (!is_saved) saving.checkpoint = nullptr;
    GraphCheckpoint saved(saving);
    within_lag_ = answer_once(course, saved, false);
    const bool is_open = within_lag_->verdict != Verdict::violated && !has_ended(*within_lag_) &&
                         is_any(course.calm().is_at_bound());
    if (!is_open || !course.let_terms_run_away()) return *within_lag_;
    return falling_back(answer_once(course, saved, true));
  }

  // The answer within the lag answers only a user who has set that bound, and only if the search
  // beyond it has ended undecided. After a limit, that search might still have found a loop.
  [[nodiscard]] LivenessResult falling_back(LivenessResult beyond) const {
    const bool says_less = beyond.stop == StopReason::max_term && beyond.failing == 0 &&
                           within_lag_->verdict != Verdict::incomplete;
    if (!says_less) return beyond;
    if (asked_.is_lag_set) return *within_lag_;
    beyond.open_reason +=
        fmt::format("; --set max_lag={} asks only within that lag", std::max(asked_.terms - 1, 1));
    return beyond;
  }

  LivenessResult answer_once(Course& course, GraphCheckpoint& saved, bool may_run_away) {
    // The graphs of a course are in memory together.
    std::size_t earlier_bytes = may_run_away ? bytes_so_far_ : 0;
    const auto limit = [&](std::size_t, std::size_t bytes) {
      const bool is_calm = course.calm().size() > 0;
      bytes += is_calm ? earlier_bytes : 0;
      bytes_so_far_ = bytes;
      if (!is_calm) earlier_bytes = bytes;
      const std::optional<StopReason> stop =
          is_calm ? effort_(course.calm(), bytes, course.troubled().size())
                  : effort_(course.troubled(), bytes);
      // A checkpoint would forget that steps are missing.
      if (!asked_.options.learner->is_outgrown()) saved.write_if_due(stop.has_value());
      return stop;
    };
    LivenessResult found;
    found.settings = asked_.settings.values;
    found.span = asked_.terms;
    found.has_services = !asked_.settings.rules->services().empty();
    found.stop = course.find(workers_, limit, saved).value_or(StopReason::exhausted);
    found.without_majority = course.without_majority();
    found.situations = course.begins().size() + found.without_majority;
    if (has_ended(found)) {
      found.visited = course.troubled().size() + course.calm().size();
      return found;
    }
    const bool is_calm_cut = is_any(course.calm().is_at_bound());
    found.has_far_gaps = may_run_away && !is_calm_cut;
    found.is_cut = is_calm_cut || (is_any(course.troubled().is_at_bound()) &&
                                   (!found.has_far_gaps || has_trouble()));
    Settling(asked_, course, workers_, may_run_away).answer(found);
    return found;
  }

  // Without any, each state follows calmly from the first one.
  [[nodiscard]] bool has_trouble() const {
    const kit::Machine& machine = *asked_.settings.machine;
    return machine.bounds().max_crashes + machine.bounds().max_cuts > 0 ||
           is_any(machine.kinds().is_no_help) ||
           std::ranges::any_of(machine.protocol().inputs(), &kit::InputText::is_crash);
  }

  [[nodiscard]] bool has_ended(const LivenessResult& found) const {
    return (is_limit(found.stop) && found.stop != StopReason::max_term) ||
           asked_.options.learner->is_outgrown();
  }

  const Asked& asked_;
  Effort effort_;
  Workers workers_;
  std::optional<LivenessResult> within_lag_;
  std::size_t bytes_so_far_ = 0;
};

}  // namespace

scrutineer::Settings for_loops(const scrutineer::Settings& given,
                               const LivenessQuestion& question) {
  scrutineer::Settings values = kit::with_last_term(given, kit::terms_max);
  const Setting* const timeouts = find_setting(values.table(), "timeouts");
  const bool is_fast = question.assumes(Assumption::fast);
  if (timeouts == nullptr && (is_fast || question.assumes(Assumption::alone))) {
    throw SettingError(
        "",
        "the protocol does not say which timers wait while a node hears another; accepted: a "
        "protocol with waits_for_silence, or the assumptions delivery and timers");
  }
  if (is_fast) {
    values.set(*timeouts, 1);
    if (kit::bounds_of(values).network == kit::Network::duplicating) {
      assign_text(values, "network", "at-most-once");
    }
  } else if (question.kind == LivenessKind::settles && timeouts != nullptr &&
             values.get(*timeouts) == 0) {
    throw SettingError("timeouts",
                       "timeouts is any, so whoever is elected may always be deposed again; "
                       "accepted when somebody must lead for good: suspect");
  }
  return values;
}

LivenessResult find_unrest(const Asked& asked) {
  LivenessResult found = UnrestSearch(asked).run();
  if (found.visited == 0) complete(asked.options.search);
  return found;
}

}  // namespace scrutineer::served
