// `scrutineer grow`: how far a check can go in a given time, bound by bound.
#include <algorithm>
#include <cmath>
#include <map>
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/check.h"
#include "checks/forecast/growth.h"
#include "checks/report/text.h"
#include "checks/subject/exit_status.h"
#include "checks/subject/outcome.h"
#include "cli/commands/commands.h"
#include "cli/commands/growth/growing_search.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/settings_file.h"
#include "cli/options/quantities.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/signals.h"
#include "cli/terminal/progress_report.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp grow_help = {.name = "grow",
                                   .summary = "See how far a check can go, bound by bound",
                                   .notes = R"(
Runs the check with growing bounds, the cheapest first, until the time is spent. Then it predicts
the cost of the next bounds from what it measured.)",
                                   .examples = R"(
  {0} grow --time-limit 10m --plot growth.svg)",
                                   .ending = R"(
Exit status: 0 some search holds, 1 a property is violated, 2 no search finished, 3 no finished
search could test the question; others: {0} help)"};

using Bounds = GrowingSearch::Bounds;

struct Searched {
  Bounds bounds;
  CheckOutcome outcome;
};
using Foreseen = std::vector<std::pair<Bounds, ExpectedCost>>;

std::string verdict_text(const CheckOutcome& outcome) {
  std::vector<std::string> parts;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.verdict != PropertyVerdict::violated) continue;
    parts.push_back(fmt::format("{} in {}", one.name, length_text(one)));
  }
  if (!parts.empty()) return fmt::format("violated: {}", fmt::join(parts, ", "));
  if (is_limit(outcome.stop)) {
    return fmt::format("incomplete ({})", stop_reason_name(outcome.stop));
  }
  return std::string(verdict_name(outcome.verdict));
}

class GrowCommand final : public Command {
 public:
  GrowCommand() : Command(grow_help) {
    add(option::target, &target_.name);
    add_node_options(*this);
    add(option::by, &keys_);
    add(option::set, &target_.assignments,
        "change a setting (see 'list settings'), or give a bound its first value; repeatable");
    add_property_options(*this, properties_);
    add(option::time_limit, &budget_,
        "the time for all searches together: 30s, 10m, 1h; default: 1m");
    add(option::max_memory, &options_.search.limits.memory_bytes_max,
        "the memory for each search: 512M, 4G; default: 90% of the machine's");
    add(option::threads, &options_.search.threads);
    add(option::allow, &allowed_);
    add(option::json, &json_);
    add(option::plot, &plot_);
  }

  [[nodiscard]] bool is_search() const override { return true; }

  // `run` reports a fault in the target before one in a value.
  void prepare() override { parse_sound_values(); }

  int run(const Streams& streams) override {
    const Deadline deadline = Deadline::after(budget_, begun_);
    limit_programs(deadline, options_.search.limits.memory_bytes_max);
    if (was_typed(option::time_limit)) limit_builds(deadline);
    check_ = check_of_target(target_, streams);
    begun_ += unlimited_build_time();
    take_properties(properties_, check_);
    if (!check_.properties.liveness.empty())
      throw UsageError("grow cannot check a liveness question");
    require_heeded(target_, check_, true);
    check_.allowed.merge(allowed_words(allowed_));
    add_premises(check_);
    take_options();
    const SignalWatch signals;
    options_.search.stop_requested = &signals.stop_requested();
    std::ostream& out = json_ == "-" ? streams.err : streams.out;
    tell_header(out);
    const Foreseen next = search_all(out, streams);
    for (const auto& [bounds, cost] : next) {
      tell(out, bounds, cost, true, cost.is_rough ? "foreseen, roughly" : "foreseen");
    }
    if (exit_status() == exit_expectation_not_met) {
      const auto last =
          std::ranges::find(searched_.rbegin(), searched_.rend(), Verdict::expectation_not_met,
                            [](const Searched& one) { return one.outcome.verdict; });
      out << fmt::format("\nEXPECTATION NOT MET: {}\n", printable(unmet_text(last->outcome)));
    }
    write_files(next, streams);
    if (signals.signal_number() != 0) return exit_signal_base + signals.signal_number();
    return exit_status();
  }

 private:
  using Clock = std::chrono::steady_clock;

  void take_options() {
    if (keys_.empty()) {
      for (const Setting* const row : usual_bounds(check_.settings.table())) {
        keys_.emplace_back(row->key);
      }
    }
    for (std::string& key : keys_) key = usual_key(check_.settings.table(), key);
    std::vector<std::string_view> numbers;
    for (const Setting& row : check_.settings.table()) {
      if (row.type == SettingType::integer) numbers.push_back(row.key);
    }
    for (const std::string& key : keys_) {
      const bool is_known = std::find(numbers.begin(), numbers.end(), key) != numbers.end();
      if (!is_known || std::count(keys_.begin(), keys_.end(), key) > 1) {
        throw UsageError(fmt::format("--by has '{}'{}; accepted: {}, each at most once", key,
                                     did_you_mean(key, numbers), fmt::join(numbers, ", ")));
      }
      rows_.push_back(find_setting(check_.settings.table(), key));
    }
    if (rows_.empty()) {
      throw UsageError(fmt::format("--by is needed here; accepted: {}", fmt::join(numbers, ", ")));
    }
    parse_values();
    options_.search.level_folder = default_level_folder();
    auto& memory = options_.search.limits.memory_bytes_max;
    if (!memory) memory = default_memory_limit(options_.search.threads);
    // A violation is no reason to know less of the size.
    options_.search.continue_after_violation = true;
    for (const auto& [option, file] : {std::pair("--json", json_), {"--plot", plot_}}) {
      refuse_option_as_file(option, file);
      if (!file.empty() && file != "-") require_writable(file);
    }
    if (!plot_.empty() && !has_ending(plot_, ".svg")) {
      throw UsageError(fmt::format("--plot is '{}'; accepted: a file *.svg", plot_));
    }
    if (!plot_.empty() && !json_.empty()) {
      require_different_files({{"--json", json_}, {"--plot", plot_}});
    }
  }

  // Where a bound begins: as it was typed, or with the least that says something.
  [[nodiscard]] Bounds first_bounds() const {
    Bounds first;
    for (const Setting* const row : rows_) {
      const bool is_typed = std::ranges::any_of(target_.assignments, [&](const std::string& word) {
        return find_setting(check_.settings.table(), word.substr(0, word.find('='))) == row;
      });
      first.push_back(is_typed ? check_.settings.get(*row) : least_of(*row));
    }
    return first;
  }

  // Returns what comes next.
  Foreseen search_all(std::ostream& out, const Streams& streams) {
    const Clock::time_point end = begun_ + budget_;
    Bounds last;
    for (const Setting* const row : rows_) last.push_back(row->max);
    GrowingSearch growing(check_, check_.protocol->all_reductions(), rows_, first_bounds(), last);
    while (!options_.search.stop_requested->load()) {
      const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now());
      const auto next = growing.next(std::chrono::duration<double>(left).count());
      if (!next || left.count() <= 0) break;
      ProgressLine progress(streams.err, streams.is_err_terminal);
      options_.search.progress_interval = progress.interval();
      options_.search.on_progress = [&](const Progress& one) {
        progress.show(one, bounds_text(rows_, *next));
      };
      options_.search.limits.time_max = left;
      auto outcome = growing.search(*next, options_, true);
      if (!outcome) continue;
      progress.clear();
      searched_.push_back({*next, *std::move(outcome)});
      tell(out, searched_.back());
    }
    constexpr std::size_t shown_max = 4;
    Foreseen foreseen = growing.foreseen();
    if (foreseen.size() > shown_max) foreseen.resize(shown_max);
    return foreseen;
  }

  // ---- telling

  void tell_header(std::ostream& out) const {
    out << printable(check_.variant + ": " + check_.description) << "\n\n";
    for (const Setting* const row : rows_) out << fmt::format("{:>{}}  ", row->key, width_of(*row));
    out << fmt::format("{:>15}  {:>9}  {:>10}\n", "states", "time", "memory") << std::flush;
  }
  static std::size_t width_of(const Setting& row) {
    return std::max<std::size_t>(row.key.size(), 3);
  }

  void tell(std::ostream& out, const Bounds& bounds, const SearchCost& cost, bool is_foreseen,
            const std::string& verdict) const {
    for (std::size_t a = 0; a < bounds.size(); ++a) {
      out << fmt::format("{:>{}}  ", bounds[a], width_of(*rows_[a]));
    }
    const std::string mark = is_foreseen ? "~" : "";
    const std::string states =
        is_foreseen ? about_text(cost.states) : count_text(static_cast<std::uint64_t>(cost.states));
    // The plot: one character for each factor of five.
    const auto length =
        static_cast<std::size_t>(std::log(std::max(cost.states, 1.0)) / std::log(5));
    out << fmt::format("{:>15}  {:>9}  {:>10}  {:<10}  {}\n", mark + states,
                       mark + time_text(cost.seconds),
                       mark + size_text(static_cast<std::uint64_t>(cost.bytes)),
                       std::string(length, is_foreseen ? '-' : '='), verdict)
        << std::flush;
  }
  void tell(std::ostream& out, const Searched& one) const {
    const CheckOutcome& outcome = one.outcome;
    tell(out, one.bounds,
         {static_cast<double>(outcome.distinct), outcome.seconds,
          static_cast<double>(outcome.search_bytes)},
         false, verdict_text(outcome));
  }

  void write_files(const Foreseen& next, const Streams& streams) const {
    if (!json_.empty()) write_text(json_, json_text(next), streams);
    if (plot_.empty()) return;
    const std::vector<PlottedSearch> searches = plotted(next);
    if (searches.empty()) {
      streams.err << fmt::format("scrutineer: {} was not written: there is nothing to draw\n",
                                 plot_);
      return;
    }
    write_file(plot_,
               growth_svg(check_.variant + ": states", std::string(rows_.back()->key), searches));
  }
  [[nodiscard]] std::string json_text(const Foreseen& next) const {
    using Json = nlohmann::ordered_json;
    Json json = {{"schema", "scrutineer-growth"}, {"version", 1}, {"variant", check_.variant}};
    const auto bounds_json = [&](const Bounds& bounds) {
      Json object = Json::object();
      for (std::size_t a = 0; a < bounds.size(); ++a) {
        object[std::string(rows_[a]->stored_key())] = bounds[a];
      }
      return object;
    };
    json["searched"] = Json::array();
    for (const auto& [bounds, outcome] : searched_) {
      json["searched"].push_back({{"bounds", bounds_json(bounds)},
                                  {"verdict", verdict_name(outcome.verdict)},
                                  {"is_complete", !is_limit(outcome.stop)},
                                  {"distinct", outcome.distinct},
                                  {"generated", outcome.generated},
                                  {"depth", outcome.depth},
                                  {"seconds", outcome.seconds},
                                  {"memory_bytes", outcome.search_bytes}});
    }
    json["foreseen"] = Json::array();
    for (const auto& [bounds, cost] : next) {
      Json one = {{"bounds", bounds_json(bounds)}};
      one.update(expected_json(cost));
      json["foreseen"].push_back(std::move(one));
    }
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
  }
  // By line, and on each line by the bound below.
  [[nodiscard]] std::vector<PlottedSearch> plotted(const Foreseen& next) const {
    std::map<Bounds, PlottedSearch> all;
    const auto add = [&](const Bounds& bounds, double states, bool is_foreseen) {
      const Bounds others(bounds.begin(), bounds.end() - 1);
      const std::string line = others.empty() ? "" : bounds_text(rows_, others);
      all[bounds] = {line, bounds.back(), states, is_foreseen};
    };
    for (const auto& [bounds, outcome] : searched_) {
      if (!is_limit(outcome.stop)) add(bounds, static_cast<double>(outcome.distinct), false);
    }
    if (all.empty()) return {};
    for (const auto& [bounds, cost] : next) add(bounds, cost.states, true);
    std::vector<PlottedSearch> searches;
    for (const auto& [bounds, one] : all) searches.push_back(one);
    return searches;
  }

  [[nodiscard]] int exit_status() const {
    for (const Verdict verdict :
         {Verdict::violated, Verdict::holds, Verdict::expectation_not_met}) {
      const auto has_it = [&](const Searched& one) { return one.outcome.verdict == verdict; };
      if (std::ranges::any_of(searched_, has_it)) return exit_status_of(verdict);
    }
    return exit_incomplete;
  }

  Target target_;
  std::vector<std::string> keys_, allowed_;
  PropertyWords properties_;
  std::string json_, plot_;

  Check check_;
  GrowingSearch::Rows rows_;  // of `keys_`
  std::chrono::milliseconds budget_ = std::chrono::minutes(1);
  Clock::time_point begun_ = Clock::now();
  CheckOptions options_;
  std::vector<Searched> searched_;
};

}  // namespace

std::unique_ptr<Command> make_grow_command() { return std::make_unique<GrowCommand>(); }

}  // namespace scrutineer::cli
