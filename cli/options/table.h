// The table of options. Each option of the program has one row here: its name, its kind of value,
// its group and text in --help, and its parser if it has one. Help, the manual page, completion and
// error messages all read these rows.
//
// A command takes a row with `Command::add`. It passes its own help text only where the option
// means something else for it.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/options/quantities.h"
#include "cli/terminal/progress_report.h"

namespace scrutineer::cli {

using Choices = std::vector<std::string>;

/// What the parser demands of an option beyond its kind of value.
struct OptionRules {
  bool is_required = false;
  bool shows_default = false;  // --help prints the variable's first value
  bool takes_only_choices = false;
  bool splits_at_commas = false;
  std::array<const char*, 3> excludes = {};  // options that the command has added before
};

struct Option {
  const char* name;   // "--json", with aliases after commas; "TARGET" for a positional
  const char* value;  // the kind of value, such as "SIZE"; empty for a flag
  const char* group;  // the heading in --help; empty for a positional
  const char* help;
  Choices (*choices)() = nullptr;  // the values that completion and the manual page offer
  OptionRules rules = {};
};

/// An option whose text becomes a T. The parser throws UsageError.
template <class T>
struct ParsedOption {
  T (*parse)(const std::string& name, const std::string& text);
  Option row;
};

/// A setting's key and its named values. An integer setting has none.
struct SettingWords {
  std::string key;
  std::vector<std::string> values;
};
[[nodiscard]] std::vector<SettingWords> setting_words();

namespace option {

// The lists that depend on the protocols, formats and commands of this program.
Choices variant_choices();
Choices setting_choices();
Choices property_choices();
Choices reduction_choices();
Choices fairness_choices();
Choices format_choices();
Choices command_choices();

ProgressForm parse_progress(const std::string& name, const std::string& text);

template <std::uint64_t most, class T = std::uint64_t>
T count_up_to(const std::string& name, const std::string& text) {
  return static_cast<T>(parse_count_up_to(most, name, text));
}

using Count = ParsedOption<std::uint64_t>;
using Duration = ParsedOption<std::chrono::milliseconds>;

// clang-format off

// ---- Positionals

inline constexpr Option target{"TARGET", "FILE", "",
    "a variant (see 'list variants'), a settings file *.toml, or a protocol file *.lua (see "
    "'init')", variant_choices, {.shows_default = true}};
inline constexpr Option trace_file{"TRACE", "FILE", "",
    "a trace file, or the result of check --json; - for standard input",
    nullptr, {.is_required = true}};
inline constexpr Option trace_or_last{"TRACE", "FILE", "",
    "a trace file, or the result of check --json; - for standard input; default: the last finding "
    "of a sweep"};
inline constexpr Option action{"ACTION", "", "",
    "an action as traces print it, in one word or in several", nullptr, {.is_required = true}};
inline constexpr Option checkpoint_folder{"FOLDER", "FOLDER", "",
    "the folder that was given to check --checkpoint", nullptr, {.is_required = true}};
inline constexpr Option suite_file{"FILE", "FILE", "",
    "a suite file *.toml, or a protocol file *.lua with variants", nullptr, {.is_required = true}};
inline constexpr Option logs{"LOG", "FILE", "",
    "one or more logs per server: text or JSON; plain, gzip or zstd; - for standard input",
    nullptr, {.is_required = true}};
inline constexpr Option topic{"WHAT", "", "",
    "models, variants, settings, properties, reductions, formats, or functions (of protocol files)",
    [] { return Choices{"models", "variants", "settings", "properties", "reductions", "formats",
                        "functions"}; }, {.takes_only_choices = true}};
inline constexpr Option protocol{"PROTOCOL", "FILE", "",
    "a built-in protocol, or a protocol file *.lua; default: all built-in protocols"};
inline constexpr Option template_name{"NAME", "", "",
    "default: new, a small election with comments"};
inline constexpr Option own_code{"PATH", "FILE", "",
    "of 'init go', 'python' and 'java': your project, or the package or file of its election"};
inline constexpr Option shell{"SHELL", "", "", "bash, zsh or fish",
    [] { return Choices{"bash", "zsh", "fish"}; },
    {.is_required = true, .takes_only_choices = true}};
inline constexpr Option command_name{"COMMAND", "", "",
    "the command; default: the whole program", command_choices};

// ---- What is checked

inline constexpr const char* checked = "What is checked";

inline constexpr Option servers{"--servers", "N", checked,
    "the number of servers; same as --set servers=N"};
inline constexpr Option max_term{"--max-term", "N", checked,
    "the highest term; same as --set max_term=N"};
inline constexpr Option set{"--set", "KEY=VALUE", checked,
    "change a setting (see 'list settings'); repeatable", setting_choices};
inline constexpr Option node{"--node", "COMMAND", checked,
    "your own code: a node program, such as 'python3 node.py'"};
inline constexpr Option go{"--go", "DIR", checked,
    "your own code: a package in ordinary Go, with the adapter that 'init go' drafts", nullptr,
    {.excludes = {"--node"}}};
inline constexpr Option python{"--python", "FILE", checked,
    "your own code: ordinary Python, by the adapter that 'init python' drafts", nullptr,
    {.excludes = {"--node", "--go"}}};
inline constexpr Option java{"--java", "PATH", checked,
    "your own code: a project in ordinary Java, or the adapter that 'init java' drafts", nullptr,
    {.excludes = {"--node", "--go", "--python"}}};
inline constexpr Duration node_timeout{parse_duration, {"--node-timeout", "DURATION", checked,
    "how long a node program may take for one step; default: 2s"}};
inline constexpr Option language{"--language", "NAME", checked,
    "of 'init node': go, python, c or js", [] { return Choices{"go", "python", "c", "js"}; },
    {.takes_only_choices = true}};
inline constexpr Option into{"--into", "FOLDER", checked,
    "of 'init node': write your page and the library as separate files into this folder"};
inline constexpr Option from_name{"--from", "NAME", checked,
    "of 'init go', 'python' and 'java': the type or function that runs your election"};
inline constexpr Option start{"--start", "FILE", checked,
    "start from the end of this trace file, with its settings; new traces include its steps",
    nullptr, {.excludes = {"TARGET"}}};
inline constexpr Option at{"--at", "N", checked,
    "with --start: start after this step; 0 is the initial state"};
inline constexpr Option property{"--property", "NAME", checked,
    "a property to check (see 'list properties'), or 'none' to explore only; repeatable; default: "
    "the properties that the list marks with *", property_choices};
inline constexpr Option holds{"--holds", "EXPR", checked,
    "your own invariant: it must be true for all distinct nodes a, b and c, and for each message m "
    "in flight; repeatable"};
inline constexpr Option reaches{"--reaches", "EXPR", checked,
    "look for a state in which this is true, and show the path to it; repeatable"};
inline constexpr Option within{"--within", "EXPR", checked,
    "expand only the states in which this is true; the verdict is then incomplete at best"};
inline constexpr Option property_of_trace{"--property", "NAME", checked,
    "which trace to take from a result of check --json; default: the first violated property",
    property_choices};
inline constexpr Option dry_run{"--dry-run", "", checked,
    "try the functions of a protocol without a full search, and say what was tried"};
inline constexpr Option search{"--search", "KIND", checked,
    "check (the default) visits every state; cover proves the same with far fewer",
    [] { return Choices{"check", "cover"}; }};
inline constexpr Option vary{"--vary", "NAME", checked,
    "also try the other values of this setting; repeatable"};
inline constexpr Option prove{"--prove", "", checked,
    "demand a proof: enough random runs of real code are not a pass"};
inline constexpr Option accept{"--accept", "CAUSE", checked,
    "do not report the cause of this name, and only simulate; repeatable", nullptr,
    {.excludes = {"--prove"}}};
inline constexpr Option keep_going{"--continue", "", checked,
    "continue after a violation, to find the shortest counterexample for each property"};
inline constexpr Count another{count_up_to<9>, {"--another", "N", checked,
    "find N more shortest counterexamples that take different steps; at most 9"}};
inline constexpr Option reduction{"--reduction", "NAMES", checked,
    "the reductions to use, separated by commas (see 'list reductions'), or 'none'; default: all "
    "that preserve the verdict", reduction_choices};
inline constexpr Option no_reduction{"--no-reduction", "", checked,
    "search without reductions; same as --reduction none"};
inline constexpr Option no_sleep_sets{"--no-sleep-sets", "", checked,
    "also take the steps that only repeat others in another order; the result is the same"};
inline constexpr Option no_repairs{"--no-repairs", "", checked,
    "servers that are down or cut off stay so; ask only where a majority is connected"};
inline constexpr Count within_steps{count_up_to<1'000'000>, {"--within", "N", checked,
    "the goal must be reachable in N steps, after the messages in flight are lost"}};
inline constexpr Option again{"--again", "", checked,
    "ask whether the goal is reached again and again; it need not stay true"};
inline constexpr Option fairness{"--fairness", "NAMES", checked,
    "the assumptions, separated by commas (see below); default: chance", fairness_choices};
inline constexpr Option by{"--by", "KEYS", checked,
    "the bounds to raise; default: servers,max_term", nullptr, {.splits_at_commas = true}};
inline constexpr Option only{"--only", "PATTERN", checked,
    "only the runs whose names contain this pattern; * and ? are wildcards"};
inline constexpr Option list_runs{"--list", "", checked,
    "print the names of the runs, and run nothing"};
inline constexpr Option node_from{"--node-from", "REGEX", checked,
    "for a log that mixes servers: the first group of this regular expression finds the server's "
    "name in each line"};
inline constexpr Option log_format{"--log-format", "NAME", checked,
    "read only this format, or the format in a mapping file *.toml; default: detect it"};
inline constexpr Option variant{"--variant", "NAME", checked,
    "check the logs against this variant (see 'list variants'), a settings file *.toml, or a "
    "protocol file *.lua that started from 'init'; default: the correct variant"};
inline constexpr Option follow{"--follow", "", checked,
    "keep reading as the logs grow, and report each change of the answer at once"};

// ---- Limits and resources

inline constexpr const char* effort = "Limits and resources";

inline constexpr Option estimate{"--estimate", "", effort,
    "predict the states, memory and time of this check, within ten seconds"};
inline constexpr ParsedOption<unsigned> threads{count_up_to<1024, unsigned>, {"--threads", "N",
    effort, "the number of worker threads; default: one per processor"}};
inline constexpr ParsedOption<unsigned> jobs{threads.parse, {"--jobs", "N", effort,
    "the total number of threads: small runs go side by side, a large run gets them all; default: "
    "one per processor"}};
inline constexpr Count max_states{parse_count, {"--max-states", "N", effort,
    "stop as incomplete at N states: 500000, 5M"}};
inline constexpr Count max_memory{parse_size, {"--max-memory", "SIZE", effort,
    "stop as incomplete when a rank uses this much memory: 512M, 4G; default: 90% of the "
    "machine's"}};
inline constexpr Duration time_limit{parse_duration, {"--time-limit", "DURATION", effort,
    "stop as incomplete after this time: 30s, 10m, 1h"}};
inline constexpr Duration deadline{parse_duration, {"--deadline", "DURATION", effort,
    "the time for all runs together: 30s, 10m; runs that have not finished by then are undecided"}};
inline constexpr Option spill{"--spill,--level-dir", "FOLDER", effort,
    "keep only the visited set in memory, as small as possible, and the rest in this folder"};
inline constexpr Option checkpoint{"--checkpoint", "FOLDER", effort,
    "save the search in this new folder, so that 'resume' can continue it"};
inline constexpr Duration checkpoint_every{parse_duration, {"--checkpoint-every", "DURATION",
    effort, "the time between checkpoints: 30s, 10m (the default), 1h"}};
inline constexpr Option cache{"--cache", "FOLDER", effort,
    "the folder for cached results; default: $XDG_CACHE_HOME/scrutineer"};
inline constexpr Option no_cache{"--no-cache", "", effort,
    "search everything again, and cache nothing"};
inline constexpr Count seed{
    [](const std::string& name, const std::string& text) {
      return parse_integer(name, text, 0, UINT64_MAX); },
    {"--seed", "N", effort,
    "the same seed gives the same walks; default: a random seed, which the report names"}};
inline constexpr Count recovery_seed{
    [](const std::string& name, const std::string& text) {
      return parse_integer(name, text, 0, INT64_MAX); },
    {"--seed", "N", checked, "the same seed gives recovers the same situations; default: 1"}};
inline constexpr Count situations{parse_count, {"--situations", "N", checked,
    "how many situations the property recovers samples; default: 500"}};
inline constexpr Option no_recovery{"--no-recovery", "", checked,
    "do not sample whether the cluster recovers from faults", nullptr, {.excludes = {"--seed"}}};
inline constexpr Count walks{parse_count, {"--walks", "N", effort,
    "the maximum number of walks; default: 10000"}};
// A path of a million steps still fits into memory.
inline constexpr Count depth{count_up_to<1'000'000>, {"--depth", "N", effort,
    "the maximum number of steps per walk; default: 1000"}};

// ---- Results

inline constexpr const char* results = "Results";

inline constexpr ParsedOption<ProgressForm> progress{parse_progress, {"--progress", "KIND", results,
    "progress lines on standard error: none, text (the default, unless --quiet) or json",
    [] { return Choices{"none", "text", "json"}; }}};
inline constexpr Option json{"--json", "FILE", results,
    "write the result as JSON to a file; - for standard output"};
inline constexpr Option json_answer{"--json", "", results, "print the answer as JSON"};
inline constexpr Option trace{"--trace", "FILE", results,
    "write the trace of the first violated property to a file, for 'replay'; - for standard "
    "output"};
inline constexpr Option coverage{"--coverage", "FILE", results,
    "write which of your code ran: for Go a profile for 'go tool cover -html', else LCOV"};
inline constexpr Option graph{"--graph", "FILE", results,
    "draw the graph of the reached states: FILE.dot or FILE.graphml"};
inline constexpr Count graph_states{parse_count, {"--graph-states", "N", results,
    "draw at most N states; default: 10000"}};
inline constexpr Option plot{"--plot", "FILE", results,
    "plot the number of states against the last bound of --by: FILE.svg"};
// Suites and audits list their report formats. Each format gives this row a name and a text.
inline constexpr Option report_file{"", "FILE", results, ""};
inline constexpr Option html{"--html", "FOLDER", results,
    "write an index, and one page per run"};
inline constexpr Option write_suite{"--write-suite", "FILE", results,
    "write the proved bounds as a suite, a gate for CI"};
inline constexpr Option add_to_suite{"--add-to-suite", "FILE", results,
    "add the finding to a suite as a regression test, with its trace beside the file"};
inline constexpr Option baseline{"--baseline", "FILE", results,
    "a file with the fingerprints of known bugs; these bugs do not fail a run"};
inline constexpr Option update_baseline{"--update-baseline", "", results,
    "write the bugs that were found to the baseline"};
inline constexpr Option github{"--github", "", results,
    "write annotations and a job summary for GitHub Actions; default: on if GITHUB_ACTIONS is set"};
inline constexpr Option strict{"--strict", "", results,
    "fail a run that has a remark which 'allow' does not list"};
inline constexpr Option allow{"--allow", "NAME", results,
    "accept the remark about this name: a guard that cannot matter, a property that says nothing, "
    "an action, or max_term; repeatable"};
inline constexpr Option remarks{"--remarks", "", results,
    "look for the actions that a reduced search did not take"};
inline constexpr Option quiet{"--quiet", "", results,
    "print no progress, and only the verdict"};

// ---- How a trace is shown

inline constexpr const char* shown = "How a trace is shown";

inline constexpr Option show{"--show", "EXPR", shown,
    "show the value of an expression over nodes a, b and c, such as 'a.term', at each step where "
    "it changes; repeatable"};
inline constexpr Option format{"--format", "NAME", shown,
    "the format of the trace (see 'list formats'); default: by the extension of --output, or text",
    format_choices};
inline constexpr Option output{"--output", "FILE", shown,
    "write the trace to a file; default: standard output"};
inline constexpr Option full{"--full", "", shown,
    "text: show all servers, messages in flight and properties at every step; for your own code, "
    "also the bounds and the assumptions"};
inline constexpr Option server{"--server", "NAMES", shown,
    "text: show only these columns, such as n1,n2; requests: the node that gets them"};
inline constexpr Option from{"--from", "N", shown,
    "text: the first step shown; 0 is the initial state"};
inline constexpr Option to{"--to", "N", shown, "text: the last step shown"};
inline constexpr Option color{"--color", "WHEN", shown,
    "text: auto (on a terminal, unless NO_COLOR is set), always or never",
    [] { return Choices{"auto", "always", "never"}; }};
inline constexpr Option columns{"--columns", "N", shown,
    "text: the width; default: the terminal's width, or 100 without a terminal"};
inline constexpr Option ascii{"--ascii", "", shown,
    "text: use only ASCII characters, whatever the locale"};
inline constexpr Option outlook{"--outlook", "", shown,
    "show how near the violation was at each step; this runs one search per step"};
inline constexpr Option step{"--step", "N", shown,
    "ask about the state after this step; 0 is the initial state; default: the last step"};
inline constexpr Option debug{"--debug", "", shown,
    "open Delve or pdb on your own code, at the step that the report blames", nullptr,
    {.excludes = {"--json"}}};
inline constexpr Option from_time{"--from", "TIME", shown,
    "start the timeline at this time: 04:27:13, or with a date"};
inline constexpr Option to_time{"--to", "TIME", shown, "end the timeline at this time"};

// clang-format on

}  // namespace option
}  // namespace scrutineer::cli
