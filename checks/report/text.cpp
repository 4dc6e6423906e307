#include "checks/report/text.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/advice.h"
#include "checks/report/coverage.h"
#include "checks/report/partitions.h"
#include "checks/subject/basis.h"
#include "checks/subject/liveness.h"
#include "checks/subject/subject.h"
#include "explorer/graph/step_graph.h"
#include "model/kit/bounds.h"
#include "model/user_text.h"
#include "traces/formats/format_list.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

using One = CheckedProperty;

bool is_violated(const One& one) { return one.verdict == PropertyVerdict::violated; }

// What an answer about the future rests on.
std::string future_text(const One& one) {
  const LivenessResult& future = *one.liveness;
  if (future.stop == StopReason::violation)
    return "undecided; the check ended before it came to this question";
  if (future.question.is_sampled()) return sample_text(one);
  const std::string all = fmt::format("{} situation{}", count_text(future.situations),
                                      future.situations == 1 ? "" : "s");
  const std::uint64_t answered = future.situations - future.at_bound - future.without_majority;
  std::string text;
  if (one.verdict == PropertyVerdict::violated) {
    text = fmt::format("violated in {}, and in {} of {}", length_text(one),
                       count_text(future.failing), all);
  } else if (future.visited > 0) {
    text = fmt::format("undecided; {} states were visited", count_text(future.visited));
  } else if (one.verdict == PropertyVerdict::undecided) {
    text = fmt::format("undecided; {} {} found", all, future.situations == 1 ? "was" : "were");
  } else if (future.is_vacuous) {
    text = answered == 0
               ? fmt::format("vacuous: the question applies to none of {}", all)
               : fmt::format("vacuous: the goal is always true, starting from each of {}", all);
  } else if (future.combinations > 0) {
    text = fmt::format(
        "holds from all {} combinations of live nodes' states, reachable or not, in {} cases",
        count_text(future.combinations), count_text(future.situations));
  } else if (answered == future.situations) {
    text = fmt::format("holds from each of {}", all);
  } else {
    text = fmt::format("holds from {} of {}", count_text(answered), all);
  }
  if (future.steps_at_most > 0) {
    text += fmt::format("; reaching the goal takes at most {}", steps_text(future.steps_at_most));
  }
  if (future.at_bound > 0) {
    text += fmt::format("; in {} of them a bound prevents an answer", count_text(future.at_bound));
  }
  if (!future.first_open.empty()) {
    text += fmt::format(", first after {}", fmt::join(future.first_open, ", "));
  }
  if (future.without_majority > 0) {
    text +=
        fmt::format("; in {} of them nobody has a majority", count_text(future.without_majority));
  }
  return text;
}

// What --another found. The walk is bounded, so nothing says that there are no more.
std::string others_text(const One& one, std::size_t asked) {
  if (asked == 0) return "";
  if (!one.shortest) return "; no other way was looked for: there are too many states";
  if (one.others.empty()) return "; no other way was found";
  return fmt::format("; {} other way{} shown too", one.others.size(),
                     one.others.size() == 1 ? " is" : "s are");
}

std::string result_text(const One& one, const CheckOutcome& outcome, std::size_t others_max) {
  if (one.liveness) return future_text(one);
  std::string text;
  switch (one.verdict) {
    case PropertyVerdict::holds:
      text = one.kind == PropertyKind::reachable
                 ? fmt::format("holds: witness after {}", steps_text(one.length()))
                 : "holds";
      break;
    case PropertyVerdict::violated:
      text = fmt::format("violated in {}", steps_text(one.length()));
      text += is_trace_shown(outcome.properties, one)
                  ? others_text(one, others_max)
                  : fmt::format("; --property {} shows them", one.name);
      break;
    case PropertyVerdict::undecided:
      text = outcome.stop != StopReason::constraint ? "undecided: the search ended early"
             : one.kind == PropertyKind::reachable  ? "undecided: no witness within the constraint"
                                                    : "undecided: holds within the constraint";
      break;
    case PropertyVerdict::expectation_not_met:
      text = "expectation not met: no reachable state is a witness";
      break;
    case PropertyVerdict::sampled: break;
    case PropertyVerdict::vacuous:
      text = "vacuous: the situation that it describes never happens";
      break;
  }
  return printable(text);
}

// Nothing is said of a closure: it is the usual case, and it takes no time to speak of.
std::string tables_text(const CheckOutcome& outcome) {
  if (!outcome.tables || outcome.tables->form == TableSummary::Form::closure) return "";
  const TableSummary& tables = *outcome.tables;
  if (tables.form == TableSummary::Form::none) {
    return fmt::format("tables      none: {}\n", tables.obstacle);
  }
  return fmt::format("tables      {} of single servers, learned once and then reused\n",
                     count_text(tables.rows, "step", "steps"));
}

std::string basis_text(const CheckOutcome& outcome, bool is_brief = false) {
  return outcome.basis == nullptr ? "" : outcome.basis->text(is_brief);
}

std::string cover_text(const CheckOutcome& outcome) {
  if (!outcome.cover) return "";
  const CoverSummary& cover = *outcome.cover;
  if (!cover.suspected.empty()) {
    return fmt::format("cover       cannot decide {}, so the exact search went on\n",
                       printable(fmt::format("{}", fmt::join(cover.suspected, ", "))));
  }
  return fmt::format("cover       {}{}\n", count_text(cover.members, "state", "states"),
                     cover.is_certified
                         ? "; an independent check confirms that no run leads beyond them"
                         : " so far; not finished");
}

std::string counts_text(const Check& check, const CheckOutcome& outcome, bool is_brief) {
  if (outcome.cover && outcome.cover->suspected.empty()) {
    return cover_text(outcome) +
           fmt::format("cost        {:.2f} s, {} at the peak\n", outcome.seconds,
                       size_text(check.peak_memory_bytes)) +
           basis_text(outcome, is_brief) + advice_text(outcome);
  }
  const bool may_cover =
      is_limit(outcome.stop) && check.protocol != nullptr &&
      check.protocol->obstacle_to_cover(check.settings, check.properties).empty();
  std::vector<std::string> actions;
  for (const auto& [name, count] : outcome.actions) {
    if (count > 0) actions.push_back(fmt::format("{} {}", name, count_text(count)));
  }
  const double rate =
      outcome.seconds > 0 ? static_cast<double>(outcome.distinct) / outcome.seconds : 0;
  std::string text =
      cover_text(outcome) + fmt::format(
                                "states      {} distinct{}, {} generated, depth {}\n"
                                "cost        {:.2f} s ({} states/s), {} at the peak\n",
                                count_text(outcome.distinct),
                                check.reductions.in_force.empty() ? "" : " up to reductions",
                                count_text(outcome.generated), outcome.depth, outcome.seconds,
                                count_text(static_cast<std::uint64_t>(rate)),
                                size_text(check.peak_memory_bytes));
  if (outcome.distinct == 0) return text + tables_text(outcome) + advice_text(outcome);
  if (outcome.stop == StopReason::constraint) {
    text += "covered     every state within the constraint, and the first ones outside\n";
  } else if (outcome.stop != StopReason::exhausted) {
    text += fmt::format("covered     {} of the {} states were expanded\n",
                        count_text(outcome.expanded), count_text(outcome.distinct));
    if (is_limit(outcome.stop)) {
      text += fmt::format("levels      up to depth {} are exact\n", outcome.exact_depth());
    }
  }
  text += tables_text(outcome) + basis_text(outcome, is_brief);
  if (!is_brief) text += fmt::format("actions     {}\n", fmt::join(actions, ", "));
  if (outcome.graph) {
    const GraphAnalysis analysis = analyse(*outcome.graph);
    text += fmt::format(
        "graph       {} of {} states, {} transitions, {} strongly connected "
        "components, {} terminal states\n",
        count_text(outcome.graph->states.size()), count_text(outcome.graph->states_reached),
        count_text(outcome.graph->transitions.size()), count_text(analysis.strong_components),
        count_text(analysis.terminal_states));
  }
  return text + advice_text(outcome, may_cover);
}

std::string finding_text(const CheckOutcome& outcome, PropertyVerdict verdict,
                         bool is_witness = false) {
  std::vector<std::string> parts;
  for (const One& one : outcome.properties) {
    if (one.verdict != verdict || (one.kind == PropertyKind::reachable) != is_witness) continue;
    if (one.liveness && verdict == PropertyVerdict::holds) continue;  // it has a claim of its own
    parts.push_back(is_violated(one) ? violation_text(one) : one.name);
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

// "HOLDS: election_safety, vote_once; witnessed: leader_elected".
std::string holds_text(const CheckOutcome& outcome) {
  if (outcome.properties.empty()) {
    return "HOLDS, vacuously: no property was checked, every state was visited";
  }
  std::vector<std::string> claims = {finding_text(outcome, PropertyVerdict::holds)};
  const std::string seen = finding_text(outcome, PropertyVerdict::holds, true);
  if (!seen.empty()) claims.push_back("witnessed: " + seen);
  for (const One& one : outcome.properties) {
    if (one.liveness && one.verdict != PropertyVerdict::sampled)
      claims.push_back(one.liveness->question.claim());
  }
  const std::string sampled = finding_text(outcome, PropertyVerdict::sampled);
  if (!sampled.empty()) claims.push_back("only sampled: " + sampled);
  std::erase(claims, "");
  if (!claims.empty()) return fmt::format("HOLDS: {}", fmt::join(claims, "; "));
  return fmt::format("HOLDS, though it says nothing here: {}",
                     finding_text(outcome, PropertyVerdict::vacuous));
}

// "dead-parts, symmetry (facts off: ...)".
std::string reductions_text(const ReductionPlan& plan) {
  std::string text =
      plan.in_force.empty() ? "none" : fmt::format("{}", fmt::join(plan.in_force, ", "));
  std::vector<std::string> parts;
  for (std::size_t k = 0; k < plan.switched_off.size();) {
    const std::string& reason = plan.switched_off[k].reason;
    std::vector<std::string> off;
    for (; k < plan.switched_off.size() && plan.switched_off[k].reason == reason; ++k) {
      off.push_back(plan.switched_off[k].name);
    }
    parts.push_back(fmt::format("{} off: {}", fmt::join(off, ", "), reason));
  }
  if (!parts.empty()) text += fmt::format(" ({})", fmt::join(parts, "; "));
  return text;
}

// The terms of a trace may be higher than max_term, which then is about the distance between them.
std::string future_bounds(const Check& check, const LivenessResult& future) {
  if (future.simulated) return simulated_bounds_text(future);
  if (future.question.is_sampled()) {
    return fmt::format("random runs with seed {} within {}\n", future.question.seed,
                       check.protocol->bounds_text(future.settings));
  }
  const int terms = future.span > 0 ? future.span : kit::max_term_of(check.settings);
  const Settings settings = kit::with_last_term(future.settings, terms);
  const auto max_lag = future.span > 0 ? std::optional(future.span - 1) : std::nullopt;
  std::vector<std::string> parts = {check.protocol->bounds_text(settings, max_lag)};
  const std::string constraint = check.protocol->constraint;
  if (!constraint.empty()) parts.push_back(printable(constraint));
  if (future.span > 0) {
    const std::string distance = fmt::format(", while no server{} is more than max_lag behind{}",
                                             !future.question.assumes(Assumption::fast) ? ""
                                             : future.has_services ? ", service or message"
                                                                   : " or message",
                                             future.has_far_gaps ? " until failures stop" : "");
    parts.push_back("any number of terms" + (future.is_cut ? distance : ""));
  }
  if (future.question.is_of_end()) {
    parts.push_back(future.question.fairness.sentences());
    if (settings["max_crashes"] + kit::bounds_of(settings).max_cuts > 0) {
      parts.emplace_back(
          "who is down or unheard in the end counts as down, with the state that it began in");
    }
  } else {
    parts.push_back(fmt::format("max_losses {}", settings["max_losses"]));
  }
  return fmt::format("within {}; reductions {}; no sleep sets\n", fmt::join(parts, "; "),
                     printable(reductions_text(future.reductions)));
}

Story story_with(const Check& check, const One& one, const Trace& trace,
                 const std::optional<ShortestCount>& shortest) {
  const TraceFile file = trace_file_of(check, one, trace);
  Story story = file.model->story(file);
  story.explanation.shortest = shortest;
  story.failing_shapes = blamed_shapes(one);
  add_shown_values(story, file, check.shown);
  return story;
}

}  // namespace

std::string length_text(const One& one) {
  return steps_text(one.length(), one.liveness ? one.liveness->sequel.losses() : 0);
}

// "VIOLATED: recovers" would read as if the cluster did.
std::string violation_text(const One& one) {
  return one.name == recovers_name ? "no recovery after " + length_text(one)
                                   : fmt::format("{} in {}", one.name, length_text(one));
}

std::string simulated_bounds_text(const LivenessResult& sample) {
  return fmt::format(
      "simulated runs of {} with seed {}, with each fault that you have not bounded\n",
      count_text(at(sample.settings["servers"]), "server", "servers"), sample.question.seed);
}

std::string recovered_text(std::uint64_t situations) {
  return fmt::format("the cluster recovered from {} situation{}", count_text(situations),
                     situations == 1 ? "" : "s");
}

std::string sample_text(const One& one) {
  const std::string recovered = recovered_text(one.liveness->recovered());
  if (is_violated(one))
    return fmt::format("violated in {}; before that, {}", length_text(one), recovered);
  if (one.verdict == PropertyVerdict::vacuous)
    return "vacuous: its short runs without faults elect no leader";
  return fmt::format("{}: {}", verdict_name(one.verdict), recovered);
}

std::string stop_text(const CheckOutcome& outcome, const Limits& limits, bool is_budget) {
  const auto spent = [&](std::string_view what, const std::string& amount) {
    return fmt::format("the {}{} of {} was {}", what, is_budget ? "budget" : "limit", amount,
                       is_budget ? "used up" : "reached");
  };
  switch (outcome.stop) {
    case StopReason::state_limit:
      return spent("", count_text(limits.states_max.value_or(outcome.distinct)) + " states");
    case StopReason::memory_limit:
      if (!limits.memory_bytes_max) return "memory ran out";
      return spent("memory ", size_text(*limits.memory_bytes_max));
    case StopReason::time_limit: {
      const std::chrono::duration<double> seconds =
          limits.time_max.value_or(std::chrono::milliseconds(0));
      return spent("time ", fmt::format("{:g} s", seconds.count()));
    }
    case StopReason::disk_full: return "the disk is full";
    case StopReason::interrupted: return "the search was interrupted";
    case StopReason::constraint: return "only states within the constraint were expanded";
    case StopReason::max_term: return open_text(outcome);
    case StopReason::outgrown:
      return has_search(outcome) && outcome.distinct == 0
                 ? "relative terms need tables, and these would be too large; lower the bounds"
                 : open_text(outcome);
    case StopReason::exhausted:
    case StopReason::witnessed:
    case StopReason::violation: break;
  }
  return "";
}

std::string verdict_line(const Check& check, const CheckOutcome& outcome) {
  const bool is_by_cover = outcome.cover && outcome.cover->suspected.empty();
  const auto is_unproved = [](const One& one) { return is_violated(one) && !one.shortest; };
  std::string head;
  switch (outcome.verdict) {
    case Verdict::holds:
      head = holds_text(outcome);
      if (outcome.stop == StopReason::exhausted && check.protocol->leaves_states_out) {
        head += " (no state was outside of the constraint)";
      }
      break;
    case Verdict::sampled:
      head = fmt::format("SAMPLED: {}; that proves nothing",
                         recovered_text(outcome.properties.back().liveness->recovered()));
      break;
    case Verdict::violated:
      head = fmt::format("VIOLATED: {}", finding_text(outcome, PropertyVerdict::violated));
      if (is_by_cover && std::ranges::any_of(outcome.properties, is_unproved)) {
        head += "; not proved shortest";
      }
      if (is_limit(outcome.stop)) head += fmt::format(" ({})", stop_text(outcome, check.limits));
      break;
    case Verdict::incomplete:
      if (outcome.stop == StopReason::constraint) {
        head =
            "INCOMPLETE: nothing was violated within the constraint; what is outside was left out";
        break;
      }
      head = fmt::format("INCOMPLETE: {}; nothing is proved", stop_text(outcome, check.limits));
      break;
    case Verdict::expectation_not_met:
      head = fmt::format("EXPECTATION NOT MET: {}", unmet_text(outcome));
      break;
  }
  std::string text = printable(head) + "\n";
  if (has_search(outcome)) {
    const std::string constraint = check.protocol->constraint;
    text += fmt::format("  within {}{}; reductions {}; storage exact{}\n",
                        check.protocol->bounds_text(check.settings),
                        constraint.empty() ? "" : "; " + printable(constraint),
                        printable(reductions_text(check.reductions)),
                        is_by_cover ? "; search cover" : "");
  }
  for (const One& one : outcome.properties) {
    if (!one.liveness || one.liveness->stop == StopReason::violation) continue;
    text += outcome.properties.size() > 1 ? fmt::format("  {}: ", printable(one.name)) : "  ";
    text += future_bounds(check, *one.liveness);
  }
  return text;
}

std::string tried_text(const CheckOutcome& outcome) {
  if (!outcome.tables) return "";
  if (outcome.basis != nullptr) {
    return fmt::format(
        "  tried all runs{}\n{}{}",
        is_limit(outcome.stop) ? " of up to " + steps_text(outcome.exact_depth()) : "",
        basis_text(outcome), outcome.tables->endless.empty() ? "" : advice_text(outcome));
  }
  if (outcome.tables->is_whole()) {
    return "  tried every rule on every local state and event that might meet; none fails\n";
  }
  if (outcome.stop == StopReason::exhausted) {
    return "  tried every rule wherever a run reaches it; none fails there\n";
  }
  return fmt::format("  tried the rules in all runs of up to {}; one may still fail later\n",
                     steps_text(outcome.exact_depth()));
}

std::string properties_text(const PropertyResults& results) {
  constexpr std::size_t names_size_max = 55;
  std::string text = results.empty() ? "" : "properties\n";
  std::map<std::string, std::vector<std::string>> undecided;  // by reason
  const auto add = [&](const std::string& name, const std::string& result) {
    text += fmt::format("  {:<18} {}\n", printable(name), result);
  };
  for (const auto& [name, result, is_undecided, is_below_name] : results) {
    if (is_below_name) {
      text += fmt::format("  {}\n    {}\n", printable(name), result);
    } else if (is_undecided) {
      undecided[result].push_back(name);
    } else {
      add(name, result);
    }
  }
  for (const auto& [reason, names] : undecided) {
    const std::string all = fmt::format("{}", fmt::join(names, ", "));
    const bool fits = names.size() == 1 || all.size() <= names_size_max;
    add(fits ? all : fmt::format("{} properties", names.size()), reason);
  }
  return text;
}

std::string remarks_text(const std::vector<Remark>& remarks) {
  std::string text = remarks.empty() ? "" : "remarks\n";
  for (const Remark& remark : remarks) {
    text += fmt::format("  {}{}\n", printable(remark.text), remark.is_allowed ? " (allowed)" : "");
  }
  return text;
}

std::string unmet_text(const CheckOutcome& outcome) {
  std::vector<std::string> reasons;
  for (const One& one : outcome.properties) {
    if (!one.liveness || one.verdict != PropertyVerdict::vacuous) continue;
    reasons.push_back(fmt::format("within the bounds nothing ever puts {} to the test", one.name));
  }
  const std::string unseen = finding_text(outcome, PropertyVerdict::expectation_not_met, true);
  if (!unseen.empty()) {
    reasons.push_back(fmt::format("no state within the bounds is a witness of {}", unseen));
  }
  std::string_view last_why;  // several properties may wait for one premise
  for (const Remark& remark : outcome.remarks) {
    if (!remark.is_decisive || remark.is_allowed) continue;
    if (std::find(reasons.begin(), reasons.end(), remark.text) != reasons.end()) continue;
    const bool is_idle = remark.kind == Remark::Kind::vacuous;
    const auto why = is_idle ? std::string_view(remark.text).substr(remark.subject.size()) : "";
    const bool is_same = is_idle && last_why.starts_with(why);
    reasons.push_back(is_same ? "likewise " + remark.subject : remark.text);
    if (!is_same) last_why = why;
  }
  return fmt::format("{}", fmt::join(reasons, "; "));
}

Story story_of(const Check& check, const One& one) {
  return story_with(check, one, *one.trace, one.shortest);
}

bool is_trace_shown(const std::vector<One>& properties, const One& one) {
  if (!is_violated(one)) return false;
  return one.stops_search ||
         std::none_of(properties.begin(), properties.end(),
                      [](const One& other) { return is_violated(other) && other.stops_search; });
}

std::vector<Story> counterexample_stories(const Check& check, const std::vector<One>& properties) {
  std::vector<Story> stories;
  for (const One& one : properties) {
    if (!is_trace_shown(properties, one)) continue;
    stories.push_back(story_of(check, one));
    for (const Trace& other : one.others) {
      stories.push_back(story_with(check, one, other, std::nullopt));
      stories.back().is_another = true;
    }
  }
  return stories;
}

std::string report_head(const Check& check, const std::vector<Story>& stories,
                        const RenderOptions& view) {
  std::string text = text_of_head(
      check.variant, stories.empty() ? check.description : stories[0].description, view);
  for (const Story& story : stories) text += "\n" + text_of_trace(story, view);
  text += "\n";
  return text;
}

std::optional<std::string> brief_finding(const Check& check, const std::vector<Story>& stories,
                                         const RenderOptions& view, const std::string& verdict,
                                         const std::string& hints) {
  if (stories.empty() || stories[0].kind == PropertyKind::reachable || !view.is_brief(stories[0]))
    return std::nullopt;
  return report_head(check, stories, view) + hints + verdict.substr(0, verdict.find('\n') + 1);
}

std::string report_text(const Check& check, const CheckOutcome& outcome,
                        const std::vector<Story>& stories, const RenderOptions& view) {
  const std::string verdict = verdict_line(check, outcome);
  if (auto brief = brief_finding(check, stories, view, verdict, masked_text(check, outcome)))
    return *brief;
  // The code that never ran needs the room, and the verdict names what holds.
  const bool is_one_screen =
      outcome.verdict == Verdict::holds && outcome.coverage != nullptr && !view.is_full;
  std::string text = report_head(check, stories, view);
  PropertyResults results;
  for (const One& one : outcome.properties) {
    if (is_one_screen && one.verdict == PropertyVerdict::holds && !one.liveness) continue;
    results.push_back({.name = one.name,
                       .result = result_text(one, outcome, check.others_max),
                       .is_undecided = one.verdict == PropertyVerdict::undecided,
                       .is_below_name = one.liveness && !one.liveness->question.is_sampled()});
  }
  text += properties_text(results) + remarks_text(outcome.remarks);
  // What a search has covered, and what that rests on, matters where something is said to hold.
  const bool is_brief = outcome.verdict == Verdict::violated && !view.is_full &&
                        outcome.basis != nullptr &&
                        std::ranges::none_of(outcome.properties, [](const One& one) {
                          return one.verdict == PropertyVerdict::holds && !one.trace;
                        });
  text += has_search(outcome)
              ? counts_text(check, outcome, is_brief || is_one_screen)
              : basis_text(outcome, is_brief || is_one_screen) + advice_text(outcome);
  if (outcome.verdict == Verdict::holds) {
    text += coverage_text(outcome.coverage, std::string_view("rests on    ").size(),
                          is_one_screen ? 3 : 5);
  }
  std::string_view label = "partitions";
  for (const std::string& line : partition_lines(check, outcome))
    text += fmt::format("{:<12}{}\n", std::exchange(label, ""), line);
  return text + masked_text(check, outcome) + unasked_text(check) + verdict;
}

// Idea: a value that is repeated at each step hides the step that matters, as the columns of the
// servers would. As remarks, the values get into every format. Rejected: a column of its own, which
// leaves less room for the servers, and is empty almost everywhere.
void add_shown_values(Story& story, const TraceFile& trace,
                      const std::vector<std::string>& expressions) {
  if (expressions.empty()) return;
  story.timeline.reset();  // The values belong to steps.
  const auto readings = trace.model->evaluate(expressions, actions_of(trace.path));
  for (std::size_t k = 0; k < readings.size(); ++k) {
    for (std::size_t e = 0; e < expressions.size(); ++e) {
      if (k > 0 && readings[k][e] == readings[k - 1][e]) continue;
      Moment& moment = story.moments[k];
      moment.shown.push_back(fmt::format("{}: {}", expressions[e], readings[k][e].text));
      moment.remarks.push_back(moment.shown.back());
    }
  }
}

}  // namespace scrutineer
