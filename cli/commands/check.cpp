// `scrutineer check`. `CheckCommand::run` and `carry_out_check`, at the end of this file, take the
// five steps of `checks/check.h`. The functions before them give each step its options and outputs.
#include "cli/commands/check.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "checks/report/advice.h"
#include "checks/report/json.h"
#include "checks/report/text.h"
#include "checks/safety/learner.h"
#include "checks/subject/exit_status.h"
#include "checks/subject/outcome.h"
#include "cli/commands/commands.h"
#include "cli/commands/next_command.h"
#include "cli/files/checkpoint_folder.h"
#include "cli/files/coverage_file.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/protocols.h"
#include "cli/files/settings_file.h"
#include "cli/launch/job.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"
#include "explorer/store/level_log.h"
#include "model/kit/bounds.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "properties/lua/question_text.h"
#include "traces/formats/graph_file.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp check_help = {
    .name = "check",
    .summary = "Check your code or a model within bounds that you choose",
    .examples = R"(
  {0} check --continue --trace found.json
  {0} check my.toml --json result.json --time-limit 10m
  {0} check --checkpoint job    to continue it later: {0} resume job)",
    .ending = R"(
On several machines: mpirun -n 8 {0} check ...; see docs/large-searches.md

Exit status: 0 holds, 1 violated, 2 incomplete, 3 expectation not met; others: {0} help)"};

class SafetyCommand final : public CheckCommand {
 public:
  SafetyCommand() : CheckCommand(check_help) {
    add_property_options(*this, arguments.properties);
    add_sample_options(*this, arguments.properties);
    add_start_options(*this, arguments.target);
    add(option::search, &arguments.search);
    add(option::dry_run, &arguments.is_dry_run);
    add(option::estimate, &arguments.is_estimate);
    add(option::keep_going, &arguments.continue_after_violation);
    add(option::another, &arguments.others_max);
    add_search_options(*this, arguments, SearchKind::safety);
  }
};

// ---- 1. Settings

ProgressForm progress_form(const CheckArguments& arguments) {
  return arguments.progress.value_or(arguments.is_quiet ? ProgressForm::none : ProgressForm::text);
}

void take_cover(const CheckArguments& arguments, Check& check, Ranks& ranks) {
  require_one_rank(ranks, "--search cover");
  for (const auto& [name, is_given] : {std::pair("--checkpoint", !arguments.checkpoint.empty()),
                                       {"--graph", !arguments.graph.empty()},
                                       {"--spill", !arguments.level_folder.empty()},
                                       {"--estimate", arguments.is_estimate},
                                       {"--another", arguments.others_max > 0}}) {
    if (is_given) throw UsageError(fmt::format("--search cover and {} cannot go together", name));
  }
  check.method = Method::cover;
  try {
    require_method(check);
  } catch (const UnavailableProperty& error) {
    throw ConfigurationError(error.what());
  }
}

Check check_of_arguments(const CheckArguments& arguments, const Streams& streams) {
  if (arguments.target.start == "-") require_one_rank(*streams.ranks, "--start -");
  Check check = [&] {
    const NoteOfWait note(progress_form(arguments) == ProgressForm::text &&
                          !streams.is_err_terminal && streams.ranks->is_first());
    return check_of_target(arguments.target, streams);
  }();
  check.limits = arguments.limits;
  check.others_max = arguments.others_max;
  check.allowed.merge(allowed_words(arguments.allowed));
  take_properties(arguments.properties, check);
  require_heeded(arguments.target, check, true);
  if (arguments.search == name_of(Method::cover)) {
    take_cover(arguments, check, *streams.ranks);
  } else if (!arguments.search.empty() && arguments.search != "check") {
    throw UsageError(
        fmt::format("--search takes check or cover, not '{}'", printable(arguments.search)));
  }
  check.shown = shown_expressions(arguments.view.shown, check);
  return check;
}

// ---- 2. Plan

void plan_asked_reductions(const CheckArguments& arguments, Check& check) {
  if (arguments.is_without_reduction) return;
  const ReductionNames all = check.protocol->all_reductions();
  ReductionNames asked = all;
  if (!arguments.reductions.empty()) {
    try {
      asked = check.protocol->choose_reductions(arguments.reductions);
    } catch (const UnknownReduction& error) {
      throw UsageError(error.what());
    }
  }
  if (arguments.graph.empty() || asked.empty()) return plan_reductions(check, asked);
  for (const std::string& name : all) {
    check.reductions.switched_off.push_back({name, "--graph draws the states as they are"});
  }
}

// A result in the checkpoint folder could overwrite the checkpoint.
void require_outside(const std::filesystem::path& folder, std::string_view option,
                     const std::filesystem::path& file) {
  const auto inside = file.lexically_relative(folder);
  if (inside.empty() || *inside.begin() == "..") return;
  throw UsageError(
      fmt::format("{} is '{}', in the folder of the checkpoint; accepted: a file elsewhere", option,
                  file.string()));
}

void require_separate_files(const CheckArguments& arguments) {
  NamedFiles files;
  const std::string& target = arguments.target.name;
  if (is_file_name(target)) files.emplace_back("the settings file", target);
  for (const auto& [name, file] : arguments.files()) {
    if (!file.empty() && file != "-") files.emplace_back(name, file);
  }
  if (!arguments.view.output.empty()) files.emplace_back("--output", arguments.view.output);
  if (!arguments.checkpoint.empty()) {
    for (const auto& [option, file] : files) {
      require_outside(place_of(arguments.checkpoint), option, place_of(file));
    }
  }
  require_different_files(files);
}

void require_searchable(const CheckArguments& arguments, const Check& check) {
  if (!arguments.target.start.empty() && !arguments.checkpoint.empty()) {
    throw UsageError("--start and --checkpoint cannot go together");
  }
  if (!check.protocol->constraint.empty() && !arguments.checkpoint.empty()) {
    throw UsageError("--within and --checkpoint cannot go together");
  }
  require_start_for_at(arguments.target);
}

bool is_cut_short(const CheckOutcome& outcome) {
  return is_limit(outcome.stop) && outcome.stop != StopReason::state_limit &&
         outcome.stop != StopReason::constraint;
}

// A protocol file may have a function for crashes, which other settings leave alone. What else
// fails after a crash is no fault under these settings.
std::string try_crash(Check check, const CheckOptions& options) {
  Settings& settings = check.settings;
  const Setting* const crashes = find_setting(settings.table(), "max_crashes");
  if (crashes == nullptr || settings.get(*crashes) > 0) return "";
  if (!is_protocol_file(check.protocol->reference)) return "";
  settings.set(*crashes, 1);
  try {
    const bool is_cut =
        is_cut_short(check.protocol->rehearse(check, options, [](const std::string&) {}));
    return is_cut ? "  did not finish trying a crash\n" : "  tried the same with one crash\n";
  } catch (const CrashFault&) {
    throw;
  } catch (const kit::RuleFault& fault) {
    return fmt::format("  with one crash a rule would fail: {}\n", printable(fault.what()));
  }
}

int finish_dry_run(const Check& check, const CheckOptions& options, const Streams& streams) {
  const auto begin = std::chrono::steady_clock::now();
  std::string tried;
  try {
    const CheckOutcome outcome = check.protocol->rehearse(
        check, options, [&](const std::string& text) { streams.out << text << std::flush; });
    if (outcome.verdict == Verdict::violated) return exit_violated;
    tried = tried_text(outcome);
    tried += is_cut_short(outcome) ? fmt::format("  {}\n", stop_text(outcome, check.limits))
                                   : try_crash(check, options.left_since(begin));
  } catch (const kit::RuleFault& fault) {
    throw ConfigurationError(fault.what());
  }
  streams.out << fitted(fmt::format("{} can be checked\n  within {}\n{}", check.variant,
                                    check.protocol->bounds_text(check.settings), tried),
                        streams.out_terminal.columns, false, streams.out_terminal.is_terminal);
  if (!check.chosen_bound.empty()) streams.out << unasked_text(check);
  return exit_holds;
}

// ---- 3. Search

SavedCheck saved_check(const CheckArguments& arguments, const Check& check) {
  return {identity_with(*check.protocol), check, arguments.continue_after_violation,
          arguments.checkpoint_interval};
}

void require_same_on_all_ranks(const CheckArguments& arguments, const Check& check, Ranks& ranks) {
  if (ranks.is_alone()) return;
  const std::string& start = arguments.target.start;
  std::string identity = saved_check_json(saved_check(arguments, check));
  identity += check.protocol->constraint;
  if (!start.empty()) identity += read_whole_file(start, ~std::uint32_t{0});
  require_same_check(ranks, identity);
}

CheckOutcome search(const CheckArguments& arguments, Check& check, CheckOptions options,
                    CheckpointFolder* folder, const SignalWatch& signals, const Streams& streams) {
  auto memory_of_all = options.search.limits.memory_bytes_max;
  if (memory_of_all) *memory_of_all *= streams.ranks->count();
  ProgressReport progress(streams, progress_form(arguments), memory_of_all);
  if (streams.ranks->is_first())
    options.search.on_progress = [&](const Progress& p) { progress.show(p); };
  options.search.progress_requested = &signals.status_requested();
  if (folder != nullptr) {
    options.search.checkpoint = &folder->checkpoint();
    options.search.checkpoint_interval = arguments.checkpoint_interval;
    options.search.on_checkpoint = [&](const CheckpointNote& note) {
      folder->note(note);
      progress.show(note, folder->checkpoint().folder());
    };
  }
  if (!arguments.graph.empty()) options.graph_states_max = arguments.graph_states_max;
  try {
    return run_searches(check, options);
  } catch (const SettingError& error) {  // a question that cannot be asked under these settings
    throw ConfigurationError(error.what());
  } catch (const kit::RuleFault& fault) {
    throw ConfigurationError(with_place(fault.what(), check.questions));
  }
}

// ---- 5. Report

void write_graph(const std::string& path, const ReachedGraph& graph, const Streams& streams) {
  std::ostringstream text;
  graph_format_for(path)->write(text, graph);
  write_file(path, text.str());
  if (graph.is_whole()) return;
  streams.err << fmt::format("scrutineer: {} has the first {} of {} states (--graph-states)\n",
                             path, graph.states.size(), graph.states_reached);
}

void finish_graph(const std::string& path, const CheckOutcome& outcome, const SignalWatch& signals,
                  const Streams& streams) {
  if (outcome.graph) {
    write_graph(path, *outcome.graph, streams);
  } else if (signals.stop_requested()) {
    streams.err << fmt::format("scrutineer: {} was not written: interrupted\n", path);
  } else {
    throw OutputError(fmt::format("{} was not written: memory ran out", path));
  }
}

std::string report(const CheckArguments& arguments, const Check& check, const CheckOutcome& outcome,
                   const CheckpointFolder* folder, const Terminal& terminal) {
  const RenderOptions view =
      render_options(arguments.view, terminal, check.protocol->lanes(check.settings));
  const auto fit = [&](const std::string& text) {
    const bool is_for_scripts = arguments.is_quiet && !terminal.is_terminal;
    return fitted(text, is_for_scripts ? 0 : view.columns, view.use_color, terminal.is_terminal);
  };
  const std::string checkpoint =
      folder ? folder->report(arguments.is_quiet, arguments.level_folder) : "";
  if (arguments.is_quiet) return fit(verdict_line(check, outcome)) + checkpoint;
  std::vector<std::string> sought;  // who asks for a state wants the way there
  for (const std::string& text : arguments.properties.names()) {
    if (is_sought(text)) sought.push_back(read_question(text).name);
  }
  return fit(is_view_printed(arguments.view) ? report_text(check, outcome, {}, view)
                                             : render_report(check, outcome, view, sought)) +
         checkpoint +
         command_text("next        ", next_after_search(arguments, check, outcome.verdict),
                      view.columns);
}

void write_results(const CheckArguments& arguments, const Check& check, const CheckOutcome& outcome,
                   const CheckpointFolder* folder, const Streams& streams) {
  // With something for programs on standard output, the report for people goes beside it.
  const bool is_beside =
      arguments.json == "-" || arguments.trace == "-" || is_view_printed(arguments.view);
  (is_beside ? streams.err : streams.out)
      << report(arguments, check, outcome, folder,
                is_beside ? file_beside(streams.out_terminal) : streams.out_terminal)
      << std::flush;
  if (!arguments.json.empty()) {
    write_text(arguments.json, report_json(check, outcome), streams);
  }
  write_coverage(arguments.coverage, outcome.coverage, streams);
  write_traces(arguments.trace, arguments.view, check,
               traced_property(outcome.properties, check.properties.companions_stop), streams);
}

int status_after(int signal, int status) {
  return signal != 0 ? exit_signal_base + signal : status;
}

}  // namespace

CheckOptions options_of(const CheckArguments& arguments, const SignalWatch& signals, Ranks& ranks) {
  CheckOptions options;
  options.search.limits = arguments.limits;
  auto& time_max = options.search.limits.time_max;
  // An estimate is about the search alone.
  if (!arguments.is_estimate) time_max = arguments.deadline().time_max();
  options.search.continue_after_violation = arguments.continue_after_violation;
  options.others_max = arguments.others_max;
  options.seeks_actions = arguments.seeks_actions;
  options.search.stop_requested = &signals.stop_requested();
  options.search.threads = arguments.threads;
  options.search.uses_sleep_sets = !arguments.is_without_sleep_sets;
  options.search.level_folder = arguments.level_folder;
  options.search.spills = !arguments.level_folder.empty();
  options.search.ranks = &ranks;
  share_machine(options.search);
  return options;
}

void require_places(const CheckArguments& arguments, const Check& check, const Streams& streams) {
  for (const LivenessQuestion& one : check.properties.liveness) {
    const std::string name = fmt::format("'{}'", one.name());
    if (one.is_of_end() || one.is_sampled()) require_one_rank(*streams.ranks, name);
    if (one.is_sampled() && !arguments.checkpoint.empty()) {
      throw UsageError(name + " is a sample, which keeps no checkpoint; accepted: one of the two");
    }
    if (!arguments.graph.empty()) throw UsageError(name + " does not go with --graph");
    if (!arguments.checkpoint.empty() && check.properties.asked().size() > 1) {
      throw UsageError(name +
                       " needs its own search, and a checkpoint holds only one search; "
                       "accepted with --checkpoint: that property alone");
    }
  }
  if (!arguments.graph.empty()) require_one_rank(*streams.ranks, "--graph");
  require_coverage(arguments.coverage, {&check.protocol, 1});
  if (streams.ranks->is_first()) require_separate_files(arguments);
  require_usable_outputs(arguments.files(), arguments.view, check, streams);
  if (arguments.level_folder.empty()) return;
  require_writable_folder(arguments.level_folder);
  LevelFile trial(arguments.level_folder);
  if (trial.reserve(1)) return;
  streams.err << fmt::format("scrutineer: warning: nothing can be spilled to {}: {}\n",
                             printable(arguments.level_folder), trial.failure());
}

std::unique_ptr<Command> make_check_command() { return std::make_unique<SafetyCommand>(); }

void CheckCommand::prepare() {
  take_search_options(*this, arguments);
  arguments.typed = command_line;
  if (arguments.target.name.empty()) throw UsageError("the name of the variant is empty");
}

int CheckCommand::run(const Streams& streams) try {
  Ranks& ranks = *streams.ranks;
  const auto starting = watch_while_program_starts(true);

  // 1. Settings
  Check check = check_of_arguments(arguments, streams);

  // 2. Plan, and refuse what would fail later
  plan_asked_reductions(arguments, check);
  require_places(arguments, check, streams);
  if (arguments.is_estimate) {
    require_one_rank(ranks, "--estimate");
    require_estimable(arguments, check.properties);
  }
  const SignalWatch signals(true);
  if (arguments.is_dry_run) {
    const int status = finish_dry_run(check, options_of(arguments, signals, ranks), streams);
    return status_after(signals.signal_number(), status);
  }
  require_searchable(arguments, check);
  if (arguments.is_estimate) {
    const int status =
        print_estimate(arguments, check, options_of(arguments, signals, ranks), streams);
    return status_after(signals.signal_number(), status);
  }
  std::optional<Checkpoint> checkpoint;
  if (!arguments.checkpoint.empty()) {
    checkpoint.emplace(begin_checkpoint(arguments.checkpoint, saved_check(arguments, check),
                                        options_of(arguments, signals, ranks)));
  }
  return carry_out_check(arguments, std::move(check), checkpoint ? &*checkpoint : nullptr, signals,
                         streams);
} catch (const WorkStopped& stopped) {
  if (!streams.ranks->is_alone()) throw;
  return end_without_result(stopped, arguments.limits, arguments.json, streams);
}

int carry_out_check(const CheckArguments& arguments, Check check, Checkpoint* checkpoint,
                    const SignalWatch& signals, const Streams& streams) {
  Ranks& ranks = *streams.ranks;
  require_same_on_all_ranks(arguments, check, ranks);
  std::optional<CheckpointFolder> kept;
  CheckpointFolder* const folder = checkpoint != nullptr ? &kept.emplace(*checkpoint) : nullptr;

  // 3. Search, on all ranks
  add_premises(check);
  const CheckOptions options = options_of(arguments, signals, ranks);
  CheckOutcome outcome = search(arguments, check, options, folder, signals, streams);
  const JobUsage usage = usage_of(options.search, outcome, arguments.is_quiet);
  const int signal_to_any = ranks.any(signals.signal_number());
  if (!ranks.is_first()) return exit_holds;

  // 4. Judge
  judge_outcome(check, options, outcome);

  // 5. Report
  const std::chrono::duration<double> whole = std::chrono::steady_clock::now() - arguments.begun;
  outcome.seconds = outcome.seconds_before + whole.count();
  check.peak_memory_bytes = std::max(usage.peak_memory_bytes, peak_memory_bytes());
  write_results(arguments, check, outcome, folder, streams);
  streams.err << usage.notes;
  if (!arguments.graph.empty()) finish_graph(arguments.graph, outcome, signals, streams);
  return status_after(signal_to_any != 0 ? signal_to_any : signals.signal_number(),
                      exit_status_of(outcome.verdict));
}

}  // namespace scrutineer::cli
