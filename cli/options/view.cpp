#include "cli/options/view.h"

#include <algorithm>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/files/settings_file.h"
#include "cli/system/errors.h"
#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::cli {
namespace {

constexpr std::size_t columns_min = 40;
constexpr std::size_t columns_max = 1000;
constexpr std::size_t steps_max = 1'000'000;

std::size_t lane_named(const std::string& name, const ViewOptions& view,
                       const std::vector<Lane>& lanes) {
  std::vector<std::string> names;
  names.reserve(lanes.size());
  for (const Lane& lane : lanes) names.push_back(lane.name);
  const auto found = std::find(names.begin(), names.end(), name);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  throw UsageError(fmt::format("--server is '{}'; accepted: any of {}, separated by commas",
                               view.servers, fmt::join(names, ", ")));
}

bool use_color(const ViewOptions& view, const Terminal& terminal) {
  if (view.color == "always") return true;
  if (view.color == "auto") return terminal.may_color;
  if (view.color == "never") return false;
  throw UsageError(fmt::format("--color is '{}'; accepted: auto, always, never", view.color));
}

// Without --format, by the name of the file; one without an ending gets text, as the terminal does.
const TraceFormat& format_of_output(const ViewOptions& view) {
  if (const TraceFormat* const format = trace_format_for(view.output)) return *format;
  if (std::filesystem::path(view.output).extension().empty()) return *find_trace_format("text");
  std::vector<std::string_view> endings;
  for (const TraceFormat& format : trace_formats()) {
    const bool is_new =
        std::find(endings.begin(), endings.end(), format.extension) == endings.end();
    if (is_new) endings.push_back(format.extension);
  }
  throw UsageError(
      fmt::format("--output is '{}', and no --format says what to write; accepted: a name that "
                  "ends in one of {}, or --format",
                  view.output, fmt::join(endings, ", ")));
}

void report_no_trace(const std::string& file, const Streams& streams) {
  streams.err << fmt::format("scrutineer: {} was not written: no property is violated\n",
                             file == "-" ? "the trace" : file);
}

}  // namespace

void add_view_options(Command& command, ViewOptions& view) {
  command.add(option::show, &view.shown);
  command.add(option::format, &view.format);
  command.add(option::output, &view.output);
  command.add(option::full, &view.is_full);
  command.add(option::server, &view.servers);
  command.add(option::from, &view.from);
  command.add(option::to, &view.to);
  command.add(option::color, &view.color);
  command.add(option::columns, &view.columns);
  command.add(option::ascii, &view.is_ascii);
}

const TraceFormat& chosen_format(const ViewOptions& view) {
  if (view.format.empty()) return format_of_output(view);
  const std::string& name = view.format;
  if (const TraceFormat* const format = find_trace_format(name)) return *format;
  std::vector<std::string_view> names;
  for (const TraceFormat& format : trace_formats()) names.push_back(format.name);
  throw UsageError(fmt::format("--format is '{}'{}; accepted: {}", name, did_you_mean(name, names),
                               fmt::join(names, ", ")));
}

std::vector<std::string> shown_expressions(const std::vector<std::string>& typed,
                                           const Subject& protocol, const Settings& settings) {
  if (typed.empty()) return {};
  try {
    (void)protocol.model(settings)->evaluate(typed, {});
  } catch (const SettingError& error) {
    throw ConfigurationError(error.what());
  }
  return typed;
}

std::vector<std::string> shown_expressions(const std::vector<std::string>& typed,
                                           const Check& check) {
  try {
    return shown_expressions(typed.empty() ? check.shown : typed, *check.protocol, check.settings);
  } catch (const kit::RuleFault& fault) {
    throw ConfigurationError(with_place(fault.what(), check.questions));
  }
}

bool is_viewed(const ViewOptions& view) { return !view.format.empty() || !view.output.empty(); }

bool is_view_printed(const ViewOptions& view) {
  return view.output == "-" || (view.output.empty() && is_viewed(view));
}

RenderOptions render_options(const ViewOptions& view, const Terminal& terminal,
                             const std::vector<Lane>& lanes) {
  RenderOptions options;
  options.is_full = view.is_full;
  options.use_unicode = terminal.use_unicode && !view.is_ascii;
  options.use_color = use_color(view, terminal);
  options.columns = terminal.columns;
  if (!view.columns.empty()) {
    options.columns = parse_integer("--columns", view.columns, columns_min, columns_max);
  }
  if (!view.from.empty()) options.from = parse_integer("--from", view.from, 0, steps_max);
  if (!view.to.empty()) options.to = parse_integer("--to", view.to, 0, steps_max);
  if (options.to && *options.to < options.from) {
    throw UsageError(fmt::format("--from is {} and --to is {}; accepted: --from at most --to",
                                 view.from, view.to));
  }
  if (view.servers.empty()) return options;
  std::size_t begin = 0;
  for (std::size_t comma = 0; comma != std::string::npos; begin = comma + 1) {
    comma = view.servers.find(',', begin);
    options.lanes.insert(lane_named(view.servers.substr(begin, comma - begin), view, lanes));
  }
  return options;
}

void require_usable_outputs(NamedFiles files, const ViewOptions& view, const Check& check,
                            const Streams& streams) {
  std::vector<std::string> printed;
  for (const auto& [name, file] : files) {
    if (file == "-") printed.push_back(name);
  }
  if (is_view_printed(view)) printed.emplace_back("--format");
  if (printed.size() > 1) {
    throw UsageError(
        fmt::format("{} and {} cannot both go to standard output", printed[0], printed[1]));
  }
  (void)chosen_format(view);
  (void)render_options(view, streams.out_terminal, check.protocol->lanes(check.settings));
  files.emplace_back("--output", view.output);
  for (const auto& [name, file] : files) {
    if (!file.empty() && file != "-" && streams.ranks->is_first()) require_writable(file);
  }
}

const CheckedProperty* traced_property(const std::vector<CheckedProperty>& properties,
                                       bool is_named) {
  const CheckedProperty* violated = nullptr;
  const CheckedProperty* witnessed = nullptr;
  for (const auto& one : properties) {
    const bool is_violated = one.verdict == PropertyVerdict::violated;
    if (is_violated && (violated == nullptr || (!violated->stops_search && one.stops_search))) {
      violated = &one;
    }
    if (one.trace && !is_violated && witnessed == nullptr) witnessed = &one;
  }
  if (violated != nullptr) return violated;
  return is_named ? witnessed : nullptr;
}

void write_text(const std::string& file, const std::string& text, const Streams& streams) {
  if (file == "-") {
    streams.out << text << std::flush;
  } else {
    write_file(file, text);
  }
}

void write_traces(const std::string& file, const ViewOptions& view, const Check& check,
                  const CheckedProperty* traced, const Streams& streams,
                  std::vector<std::string> margins) {
  if (file.empty() && !is_viewed(view)) return;
  const std::string view_file = view.output.empty() ? "-" : view.output;
  if (traced == nullptr) {
    if (!file.empty()) report_no_trace(file, streams);
    if (is_viewed(view)) report_no_trace(view_file, streams);
    return;
  }
  Story story = story_of(check, *traced);
  story.margins = std::move(margins);
  if (!file.empty()) write_text(file, story.document(), streams);
  if (!is_viewed(view)) return;
  const Terminal& terminal = streams.out_terminal;
  const RenderOptions options =
      render_options(view, view_file == "-" ? terminal : file_beside(terminal), story.lanes);
  write_text(view_file, chosen_format(view).render(story, options), streams);
}

}  // namespace scrutineer::cli
