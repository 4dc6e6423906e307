// `scrutineer audit`: what really happened in a cluster, from its logs.
#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "audit/model/run.h"
#include "audit/model/server.h"
#include "audit/reading/follower.h"
#include "audit/reports/report.h"
#include "audit/reports/run_trace.h"
#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/input.h"
#include "cli/files/output.h"
#include "cli/files/protocols.h"
#include "cli/files/settings_file.h"
#include "cli/files/toml_file.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "cli/system/signals.h"
#include "model/user_text.h"
#include "traces/formats/format_list.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp audit_help = {.name = "audit",
                                    .summary = "Say what happened in a cluster, from its logs",
                                    .examples = R"(
  {0} audit n1.log n2.log n3.log.gz
  journalctl -u etcd -o cat | {0} audit -)",
                                    .ending = R"(
Exit status:
  0 legal   1 a property is violated   2 the logs (with --strict: or any property) cannot be checked
  64 usage   65 a log cannot be read, or nothing in it is understood   74 output not written
  130, 143 after SIGINT, SIGTERM; what was read is reported first
With --follow, SIGUSR1 prints the report and the audit continues.)"};

// What is written beside the report; "-" is standard output.
struct AuditOutput {
  const char* option;
  const char* sentence;
  std::string (*text)(const audit::Audit&, const audit::AuditView&, bool is_strict);
};

template <auto render>
std::string picture(const audit::Audit& audit, const audit::AuditView& view, bool /*is_strict*/) {
  return render(audit::audit_story(audit, view), {});
}

constexpr std::array<AuditOutput, 7> audit_outputs = {{
    {"--json", "write the result as JSON; - for standard output",
     [](const audit::Audit& audit, const audit::AuditView&, bool) {
       return audit::audit_json(audit);
     }},
    {"--html", "write the timeline as a page that you can zoom",
     [](const audit::Audit& audit, const audit::AuditView& view, bool) {
       return audit::audit_page(audit, view);
     }},
    {"--svg", "draw the timeline as a picture of at most 150 events", picture<render_svg>},
    {"--mermaid", "write the timeline as a Mermaid sequence diagram", picture<render_mermaid>},
    {"--shiviz", "write the timeline as a log for ShiViz", picture<render_shiviz>},
    {"--junit", "write JUnit XML with one test case per property",
     [](const audit::Audit& audit, const audit::AuditView&, bool is_strict) {
       return audit::audit_junit(audit, is_strict);
     }},
    {"--sarif", "write SARIF: each violation at the log lines that show it",
     [](const audit::Audit& audit, const audit::AuditView&, bool) {
       return audit::audit_sarif(audit);
     }},
}};

class AuditCommand : public Command {
 public:
  AuditCommand() : Command(audit_help) {
    add(option::logs, &logs_);
    add(option::node_from, &node_from_);
    add(option::log_format, &format_);
    add(option::variant, &variant_);
    add(option::from_time, &from_);
    add(option::to_time, &to_);
    add(option::follow, &is_followed_);
    add(option::strict, &is_strict_, "exit with status 2 if the logs leave any property unchecked");
    for (std::size_t k = 0; k < audit_outputs.size(); ++k) {
      add(option::report_file, &files_[k], audit_outputs[k].sentence).name =
          audit_outputs[k].option;
    }
    add(option::trace, &trace_,
        "write a run of the model that explains the logs to a file, for 'replay'; the run ends "
        "where the logs become illegal, and covers the last 7 terms before that");
  }

  int run(const Streams& streams) override {
    bool is_beside = trace_ == "-";
    if (!trace_.empty() && trace_ != "-") require_output(trace_);
    for (const std::string& file : files_) {
      if (!file.empty() && file != "-") require_output(file);
      is_beside = is_beside || file == "-";
    }
    rules_ = rules();
    const SignalWatch signals;
    std::ostream& report = is_beside ? streams.err : streams.out;
    const audit::Audit audit = is_followed_
                                   ? follow(streams, report, signals)
                                   : audit::audit_logs(read_logs(streams, signals), rules_);
    require_facts(audit);

    const audit::AuditView view =
        view_of(audit, is_beside ? file_beside(streams.out_terminal) : streams.out_terminal);
    // Files first: whoever reads the report may stop, as `head` does, and that ends the program.
    std::string fault;
    try {
      write_outputs(audit, view, streams, false);
    } catch (const OutputError& error) {
      fault = error.what();
    }
    report << audit::audit_text(audit, view) << std::flush;
    if (!fault.empty()) throw OutputError(fault);
    write_outputs(audit, view, streams, true);
    if (signals.signal_number() != 0) return exit_signal_base + signals.signal_number();
    return exit_status(audit);
  }

 private:
  void require_output(const std::string& file) const {
    for (const std::string& log : logs_) {
      std::error_code error;
      if (std::filesystem::equivalent(log, file, error)) {
        throw UsageError(fmt::format("'{}' is both a log and an output", file));
      }
    }
    require_writable(file);
  }

  // What goes to standard output, or what goes to files.
  void write_outputs(const audit::Audit& audit, const audit::AuditView& view,
                     const Streams& streams, bool is_standard) const {
    for (std::size_t k = 0; k < files_.size(); ++k) {
      if (files_[k].empty() || (files_[k] == "-") != is_standard) continue;
      write_text(files_[k], audit_outputs[k].text(audit, view, is_strict_), streams);
    }
    if (!trace_.empty() && (trace_ == "-") == is_standard) write_trace(audit, streams);
  }

  void write_trace(const audit::Audit& audit, const Streams& streams) const {
    const Subject* const protocol = find_protocol(audit::traced_protocol);
    if (protocol == nullptr) {
      throw UsageError(
          fmt::format("--trace needs the protocol {}, which this program does not have",
                      audit::traced_protocol));
    }
    const audit::RunTrace trace = audit::run_trace(audit, *protocol, rules_);
    const std::string name = trace_ == "-" ? "the trace" : trace_;
    if (trace.steps == 0) {
      streams.err << fmt::format(
          "scrutineer: {} was not written: {}\n", printable(name),
          trace.end.empty() ? "there was no election" : printable(trace.end));
      return;
    }
    write_text(trace_, trace.text, streams);
    if (trace.end.empty()) return;
    streams.err << fmt::format("scrutineer: {} ends before {}\n", printable(name),
                               printable(trace.end));
  }

  // Those of a protocol file.
  [[nodiscard]] audit::ModelRules own_rules(const Subject& protocol,
                                            const Settings& settings) const {
    if (!trace_.empty()) throw UsageError("--trace does not work with a protocol file");
    audit::ModelRules rules{std::string(protocol.reference), {}, rules_of_file(protocol, settings)};
    audit::require_known_names(rules);
    return rules;
  }

  [[nodiscard]] audit::ModelRules rules() const {
    const std::vector<std::string_view> names = audit::model_variants();
    if (variant_.empty()) return {};
    if (std::find(names.begin(), names.end(), variant_) != names.end()) {
      return audit::rules_of(variant_);
    }
    if (is_protocol_file(variant_)) {
      const FoundVariant found = variant_in_file(variant_);
      return own_rules(*found.protocol, found.variant->settings);
    }
    if (!has_ending(variant_, ".toml")) {
      throw UsageError(fmt::format(
          "--variant is '{}'{}; accepted: {}, or a file: settings *.toml of {}, a protocol *.lua",
          variant_, did_you_mean(variant_, names), fmt::join(names, ", "), audit::traced_protocol));
    }
    const FileSettings file = read_settings_file(variant_);
    if (is_protocol_file(file.protocol->reference)) {
      return own_rules(*file.protocol, file.settings);
    }
    if (file.protocol->name != audit::traced_protocol) {
      throw ConfigurationError(fmt::format("{}: the protocol is {}; accepted: {}", variant_,
                                           file.protocol->name, audit::traced_protocol));
    }
    return audit::rules_from(file.variant->name, file.settings);
  }

  [[nodiscard]] std::vector<audit::LogFormat> formats() const {
    const auto& known = audit::known_log_formats();
    if (format_.empty()) return known;
    std::vector<std::string_view> names;
    for (const audit::LogFormat& format : known) {
      if (format.name == format_) return {format};
      names.push_back(format.name);
    }
    if (!has_ending(format_, ".toml")) {
      throw UsageError(fmt::format("--log-format is '{}'{}; accepted: {}, or a mapping file *.toml",
                                   format_, did_you_mean(format_, names), fmt::join(names, ", ")));
    }
    constexpr std::uint64_t bytes_max = std::uint64_t{1} << 20U;
    const std::string text = read_input(format_, "a mapping file", bytes_max);
    if (const auto fault = toml_fault(text)) {
      throw ConfigurationError(fmt::format("{}:{}: {}", format_, fault->line, fault->reason));
    }
    try {
      return {audit::parse_log_format(text, format_)};
    } catch (const audit::FormatFault& fault) {
      throw ConfigurationError(fault.what());
    }
  }

  [[nodiscard]] std::unique_ptr<audit::LogReader> make_reader() const {
    try {
      return std::make_unique<audit::LogReader>(formats(), node_from_);
    } catch (const audit::FormatFault& fault) {
      throw UsageError(fmt::format("--node-from is '{}': {}", node_from_, fault.what()));
    }
  }

  static std::ifstream opened(const std::string& log) {
    std::error_code error;
    if (std::filesystem::is_directory(log, error)) {
      throw ConfigurationError(fmt::format("{} is a folder; accepted: a log", log));
    }
    errno = 0;
    std::ifstream in(log, std::ios::binary);
    if (!in) throw ConfigurationError(fmt::format("{}: {}", log, std::strerror(errno)));
    return in;
  }

  void require_different_logs() const {
    std::set<std::string> known;
    for (const std::string& log : logs_) {
      if (!known.insert(log).second) throw UsageError(fmt::format("'{}' is given twice", log));
    }
  }

  [[nodiscard]] audit::Logs read_logs(const Streams& streams, const SignalWatch& signals) const {
    const std::unique_ptr<audit::LogReader> reader = make_reader();
    require_different_logs();
    for (const std::string& log : logs_) {
      if (log == "-") {
        if (streams.in == nullptr) throw ConfigurationError("-: nothing comes from standard input");
        const InterruptedReads interrupted;  // a pipe can be quiet for long
        reader->read(*streams.in, log, &signals.stop_requested());
        continue;
      }
      std::ifstream in = opened(log);
      reader->read(in, log, &signals.stop_requested());
    }
    return reader->take();
  }

  // Only what is new is read. The judgement is made anew, from all facts; where these are many, it
  // has at most a fifth of the time. Returns the last audit when a signal comes.
  [[nodiscard]] audit::Audit follow(const Streams& streams, std::ostream& report,
                                    const SignalWatch& signals) const {
    using Clock = std::chrono::steady_clock;
    if (std::find(logs_.begin(), logs_.end(), "-") != logs_.end()) {
      throw UsageError("--follow cannot read standard input; accepted: names of files, not -");
    }
    const std::unique_ptr<audit::LogReader> reader = make_reader();
    require_different_logs();
    for (const std::string& log : logs_) (void)opened(log);
    audit::LogFollower follower(*reader, logs_);
    audit::Audit audit;
    std::string answer;
    bool has_news = true;
    Clock::time_point due = Clock::now();
    const auto judge = [&] {
      const Clock::time_point begin = Clock::now();
      audit = audit::audit_logs(reader->copy(), rules_);
      has_news = false;
      due = Clock::now() + 4 * (Clock::now() - begin);
      const std::string now =
          audit.first_line() == nullptr ? "nothing yet" : audit::audit_answer(audit);
      if (now != answer) report << printable(now) << std::endl;
      answer = now;
    };
    // If nobody reads the answers any more, it ends, and files are written.
    const auto usual_handler = std::signal(SIGPIPE, SIG_IGN);
    while (!signals.stop_requested() && report) {
      has_news = follower.read_news(&signals.stop_requested()) || has_news;
      const bool is_asked = signals.status_requested().exchange(false);
      if (has_news && (is_asked || Clock::now() >= due)) judge();
      if (is_asked && audit.first_line() != nullptr) {
        report << audit::audit_text(audit, view_of(audit, streams.out_terminal)) << std::flush;
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
    if (follower.read_news(nullptr, true) || has_news) judge();
    std::signal(SIGPIPE, usual_handler);
    return audit;
  }

  // A gate that understood nothing must not be green.
  void require_facts(const audit::Audit& audit) const {
    if (audit.first_line() != nullptr) return;
    if (!node_from_.empty() && !audit.cluster.strays.empty()) {
      throw UsageError(fmt::format(
          "--node-from is '{}', but it finds no name in any line about elections (the first line "
          "is {}); accepted: an expression whose first group is the server's name in each line",
          node_from_, audit.text_of(audit.cluster.strays.front().place)));
    }
    throw ConfigurationError(audit::nothing_read_text(audit.logs));
  }

  [[nodiscard]] audit::AuditView view_of(const audit::Audit& audit,
                                         const Terminal& terminal) const {
    const audit::Time near = audit.cluster.common_time(*audit.first_line());
    const auto time = [&](const char* option, const std::string& text) {
      if (text.empty()) return audit::no_time;
      const audit::Time typed = audit::typed_time(text, near);
      if (typed != audit::no_time) return typed;
      throw UsageError(fmt::format(
          "{} is '{}'; accepted: a time in UTC, 04:27:13 or 2026-11-23T04:27:13Z", option, text));
    };
    const audit::Time from = time("--from", from_);
    const audit::Time to = time("--to", to_);
    if (to != audit::no_time && from > to) {
      throw UsageError(fmt::format("--from {} is later than --to {}", from_, to_));
    }
    return {terminal.columns, terminal.may_color, terminal.use_unicode, from, to};
  }

  [[nodiscard]] int exit_status(const audit::Audit& audit) const {
    if (audit.verdict == audit::LogVerdict::illegal) return exit_violated;
    const bool is_open = std::any_of(
        audit.judgements.begin(), audit.judgements.end(), [](const audit::Judgement& one) {
          return one.standing == audit::Standing::unchecked && !one.is_beyond_logs;
        });
    const bool is_undecided =
        audit.verdict == audit::LogVerdict::unchecked || (is_strict_ && is_open);
    return is_undecided ? exit_incomplete : exit_holds;
  }

  std::vector<std::string> logs_;
  std::string node_from_;
  std::string format_;
  std::string variant_;
  audit::ModelRules rules_;  // what it stands for
  std::string from_;
  std::string to_;
  std::array<std::string, audit_outputs.size()> files_;  // as `audit_outputs`
  std::string trace_;
  bool is_strict_ = false;
  bool is_followed_ = false;
};

}  // namespace

std::unique_ptr<Command> make_audit_command() { return std::make_unique<AuditCommand>(); }

}  // namespace scrutineer::cli
