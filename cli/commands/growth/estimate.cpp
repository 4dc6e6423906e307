// `scrutineer check --estimate`: what a check would take, instead of the check.
//
// The search itself runs for five seconds, and searches with smaller bounds for up to five more. If
// it comes to its end meanwhile, the numbers are exact. They say nothing about the properties.
#include <algorithm>
#include <cmath>
#include <ostream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/subject/exit_status.h"
#include "cli/commands/check.h"
#include "cli/commands/growth/growing_search.h"
#include "cli/files/output.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "cli/terminal/progress_report.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

using Clock = std::chrono::steady_clock;

struct Estimate {
  std::optional<ExpectedCost> cost;  // nothing if it is too early to say
  bool is_exact = false;
  std::uint64_t seen = 0;         // states of the search itself
  std::size_t smaller_count = 0;  // searches that came to their end
};

// A bound that can be lower, and the least value that it can have while the others stay.
struct Lowered {
  const Setting* row;
  int least;
};

// Servers and terms, and whatever was raised for this check.
std::vector<Lowered> lowered_bounds(const Check& check) {
  std::vector<Lowered> all;
  const GrowingSearch::Rows usual = usual_bounds(check.settings.table());
  for (const Setting& row : check.settings.table()) {
    const int value = check.settings.get(row);
    const bool is_usual = std::find(usual.begin(), usual.end(), &row) != usual.end();
    const bool is_bound = row.type == SettingType::integer && is_in_use(row, check.settings);
    if (!is_bound || !(is_usual || value > row.usual)) continue;
    Settings settings = check.settings;
    int least = least_of(row);
    for (; least < value; ++least) {
      settings.set(row, least);
      if (is_supported(*check.protocol, check.properties, settings)) break;
    }
    if (least < value) all.push_back({&row, least});
  }
  return all;
}

Estimate estimated(const Check& check, const std::vector<Lowered>& lowered, CheckOptions options) {
  constexpr std::chrono::milliseconds time_max = std::chrono::seconds(10);
  const auto time = std::min(options.search.limits.time_max.value_or(time_max), time_max);
  GrowingSearch::Rows rows;
  GrowingSearch::Bounds first, last;
  for (const auto& [row, least] : lowered) {
    rows.push_back(row);
    first.push_back(least);
    last.push_back(check.settings.get(*row));
  }
  GrowingSearch growing(check, check.reductions.in_force, rows, first, last);
  Estimate estimate;
  options.search.limits.time_max = time / 2;
  const auto itself = growing.search(last, options);
  if (!itself) return estimate;
  estimate.seen = itself->distinct;
  estimate.is_exact = has_ended(*itself);
  if (estimate.is_exact) {
    estimate.cost = ExpectedCost{{static_cast<double>(itself->distinct), itself->seconds,
                                  static_cast<double>(itself->search_bytes)}};
    return estimate;
  }
  const Clock::time_point end = Clock::now() + time / 2;
  options.search.continue_after_violation = true;  // else a smaller one says nothing of the size
  while (!options.search.stop_requested->load()) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now());
    const auto next = growing.next(std::chrono::duration<double>(left).count());
    if (!next || left.count() <= 0) break;
    options.search.limits.time_max = left;
    const auto outcome = growing.search(*next, options);
    if (outcome && has_ended(*outcome)) ++estimate.smaller_count;
  }
  estimate.cost = growing.foresee(last);
  return estimate;
}

// `text` writes a number; `doubt` is 1 for one that is exact.
template <class Text>
std::string row_text(const char* name, double number, double doubt, const Text& text) {
  if (doubt == 1) return fmt::format("{:<7}{:>14}\n", name, text(number));
  return fmt::format("{:<7}{:>14}   {} to {}\n", name, "~" + text(number), text(number / doubt),
                     text(number * doubt));
}

// So many ranks hold these bytes, each with the memory that this process may use.
std::uint64_t ranks_for(double bytes, const Limits& limits) {
  const auto each = static_cast<double>(limits.memory_bytes_max.value_or(~std::uint64_t{0}));
  return static_cast<std::uint64_t>(std::clamp(std::ceil(bytes / each), 1.0, 1e15));
}

// The limits at which the check itself would end.
std::string limits_text(const ExpectedCost& cost, const Limits& limits) {
  std::string text;
  const auto add = [&](double number, double doubt, double limit, const std::string& name) {
    if (number * doubt <= limit) return;
    text += fmt::format("It {} end incomplete, at {}.\n",
                        number > limit * doubt ? "would" : "might", name);
  };
  if (limits.states_max) {
    add(cost.states, cost.doubt, static_cast<double>(*limits.states_max),
        fmt::format("{} states", count_text(*limits.states_max)));
  }
  if (limits.memory_bytes_max) {
    add(cost.bytes, cost.doubt_of_bytes, static_cast<double>(*limits.memory_bytes_max),
        fmt::format("{} of memory", size_text(*limits.memory_bytes_max)));
  }
  if (limits.time_max) {
    const double seconds = std::chrono::duration<double>(*limits.time_max).count();
    add(cost.seconds, cost.doubt, seconds, span_text(seconds));
  }
  return text;
}

std::string estimate_text(const Estimate& estimate, const Limits& limits, bool is_continued) {
  const std::string seen = fmt::format("{} states of this search, and {} smaller searches",
                                       count_text(estimate.seen), estimate.smaller_count);
  if (!estimate.cost) {
    return fmt::format("It is too early to say how many states there are. Seen: {}.\n", seen);
  }
  const ExpectedCost& cost = *estimate.cost;
  const auto bytes_text = [](double bytes) { return size_text(static_cast<std::uint64_t>(bytes)); };
  const auto states_text = [&](double states) {
    return estimate.is_exact ? count_text(static_cast<std::uint64_t>(states)) : about_text(states);
  };
  std::string text = row_text("states", cost.states, cost.doubt, states_text) +
                     row_text("memory", cost.bytes, cost.doubt_of_bytes, bytes_text) +
                     row_text("time", cost.seconds, cost.doubt, time_text);
  if (limits.memory_bytes_max && ranks_for(cost.bytes * cost.doubt_of_bytes, limits) > 1) {
    const auto ranks_text = [&](double bytes) { return count_text(ranks_for(bytes, limits)); };
    text += row_text("ranks", cost.bytes, cost.doubt_of_bytes, ranks_text);
    text += fmt::format("\nEach rank has {}. The time is for this machine alone.",
                        size_text(*limits.memory_bytes_max));
  }
  text += "\n";
  if (estimate.is_exact) {
    text += "These numbers are exact: the search has come to its end.\n";
  } else {
    text += "Nine in ten of these ranges are right.";
    if (cost.is_rough) text += " This one is wide: there are too few smaller searches.";
    text += "\nSeen: " + seen + ".\n";
    if (!is_continued) text += "A violation would end the check earlier.\n";
  }
  return text + limits_text(cost, limits);
}

std::string estimate_json(const Check& check, const Estimate& estimate, const Limits& limits) {
  using Json = nlohmann::ordered_json;
  const Json json = {
      {"schema", "scrutineer-estimate"},
      {"version", 1},
      {"variant", check.variant},
      {"is_exact", estimate.is_exact},
      {"expected", estimate.cost ? expected_json(*estimate.cost) : Json()},
      {"ranks", estimate.cost ? Json(ranks_for(estimate.cost->bytes, limits)) : Json()},
      {"seen", estimate.seen},
      {"smaller_searches", estimate.smaller_count}};
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace

void require_estimable(const CheckArguments& arguments, const PropertyChoice& properties) {
  const std::initializer_list<std::pair<const char*, bool>> others = {
      {"--dry-run", arguments.is_dry_run},     {"--checkpoint", !arguments.checkpoint.empty()},
      {"--graph", !arguments.graph.empty()},   {"--trace", !arguments.trace.empty()},
      {"--another", arguments.others_max > 0}, {"--remarks", arguments.seeks_actions},
      {"--format", is_viewed(arguments.view)}};
  for (const auto& [option, is_given] : others) {
    if (is_given) throw UsageError(fmt::format("--estimate and {} cannot go together", option));
  }
  if (!properties.liveness.empty()) {
    throw UsageError("--estimate cannot predict the cost of a liveness question");
  }
}

int print_estimate(const CheckArguments& arguments, const Check& check, CheckOptions options,
                   const Streams& streams) {
  const Limits limits = options.search.limits;
  options.search.limits.states_max.reset();
  // From a trace on there are no smaller bounds: the trace has those of its settings.
  const auto lowered =
      arguments.target.start.empty() ? lowered_bounds(check) : std::vector<Lowered>{};
  ProgressLine progress(streams.err, streams.is_err_terminal);
  if (!arguments.is_quiet &&
      arguments.progress.value_or(ProgressForm::text) == ProgressForm::text) {
    options.search.progress_interval = progress.interval();
    options.search.on_progress = [&](const Progress& one) { progress.show(one, "estimate"); };
  }
  const Estimate estimate = estimated(check, lowered, std::move(options));
  progress.clear();
  (arguments.json == "-" ? streams.err : streams.out)
      << check.variant << ": " << check.description << "\n\n"
      << estimate_text(estimate, limits, arguments.continue_after_violation) << std::flush;
  if (!arguments.json.empty())
    write_text(arguments.json, estimate_json(check, estimate, limits), streams);
  return estimate.cost ? exit_holds : exit_incomplete;
}

}  // namespace scrutineer::cli
