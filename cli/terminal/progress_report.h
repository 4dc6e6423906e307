// How a check shows that it lives: as a line for people, or as JSON lines for programs.
#pragma once

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>

#include "checks/forecast/growth.h"
#include "cli/system/streams.h"
#include "explorer/options.h"

namespace scrutineer::cli {

// -------------------------------------------------------------------------------------------------
// Progress of a search as a line on standard error.
//
// On a terminal one line, rewritten about once a second; elsewhere a plain line every ten
// seconds, so that a log shows life without being flooded.

/// "12.3 s  level 17  1,234,567 states  1.2 M/s  frontier 45,678 (60% left)  45.6 MiB", and what
/// the outlook adds to it. Parts that would go beyond `columns` are left out, the least important
/// ones first to go; 0 for no such limit.
[[nodiscard]] std::string progress_text(const Progress& progress, const Outlook& outlook = {},
                                        std::size_t columns = 0);

/// "40 s", "12 min", "3.5 h", "2.1 days".
[[nodiscard]] std::string span_text(double seconds);

class ProgressLine {
 public:
  /// `columns` of the terminal; 0 for those of standard error's.
  ProgressLine(std::ostream& out, bool is_terminal, std::size_t columns = 0)
      : out_(out), is_terminal_(is_terminal), columns_(columns) {}
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;
  /// Clears the line from the terminal.
  ~ProgressLine();

  /// `name` goes before it: which of several searches it is.
  void show(const Progress& progress, const std::string& name = "", const Outlook& outlook = {});
  void show_text(const std::string& text);
  /// Takes the line off the terminal until it is shown again.
  void clear();
  [[nodiscard]] std::chrono::milliseconds interval() const {
    return std::chrono::seconds(is_terminal_ ? 1 : 10);
  }

 private:
  [[nodiscard]] std::size_t columns() const;  // 0: no limit

  std::ostream& out_;
  bool is_terminal_;
  std::size_t columns_;
  bool is_shown_ = false;
};

enum class ProgressForm { none, text, json };

/// One JSON object on one line, without a newline; `docs/schemas/progress.json` describes it.
[[nodiscard]] std::string progress_json(const Progress& progress, const Outlook& outlook);
[[nodiscard]] std::string checkpoint_json(const CheckpointNote& note);

/// Of one search. What it prints goes to the streams' standard error.
class ProgressReport {
 public:
  /// `memory_bytes_max`: the limit in force.
  ProgressReport(const Streams& streams, ProgressForm form,
                 std::optional<std::uint64_t> memory_bytes_max)
      : streams_(streams),
        form_(form),
        forecast_(memory_bytes_max),
        line_(streams.err, streams.is_err_terminal) {}

  /// About once a second; shows it as often as the form has it, and at once if it was requested,
  /// even if nothing else is to be shown.
  void show(const Progress& progress);

  /// A checkpoint that was written is shown in JSON only; one that could not be written always, as
  /// a warning too.
  void show(const CheckpointNote& note, const std::string& folder);

 private:
  const Streams& streams_;
  ProgressForm form_;
  Forecast forecast_;
  ProgressLine line_;
  std::optional<std::chrono::duration<double>> last_shown_;
};

}  // namespace scrutineer::cli
