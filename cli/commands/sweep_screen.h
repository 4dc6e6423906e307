// What a sweep prints: its progress, its news, and each finding as soon as it is known.
#pragma once

#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/sweep/report.h"
#include "checks/sweep/scheduler.h"
#include "cli/options/view.h"
#include "cli/system/streams.h"
#include "cli/terminal/alarm.h"
#include "cli/terminal/progress_report.h"

namespace scrutineer::cli {

class SweepScreen {
 public:
  struct Options {
    bool goes_to_stderr = false;  // Standard output carries JSON or another file.
    bool is_repeatable = false;   // The output must not depend on real time.
  };

  /// All references must outlive the screen. `check` has the sweep's first settings.
  SweepScreen(const Check& check, const sweep::Invocation& invocation, const ViewOptions& view,
              const Streams& streams, Options options);

  /// Installs the callbacks that print news while the sweep runs.
  void listen(sweep::SweepOptions& options);
  void show_progress(const std::string& name, Method method, const Progress& progress);
  /// The searches have ended, so no more news comes.
  void end_news();

  void print(const std::string& text);
  void print_command(std::string_view label, const std::vector<std::string>& words);
  /// Prints the finding's trace, unless the screen has it already.
  void print_once(const sweep::Finding& finding);

  /// Real code gets only a summary, so that the user's lines stay on the screen.
  const bool is_brief;
  ProgressLine progress;

 private:
  [[nodiscard]] RenderOptions view_of(const Check& check) const;
  void say(const std::string& line);
  bool say_found(const CheckedProperty& one, std::string_view sought);
  void take(const sweep::Finding& finding, bool is_worst);
  void print_if_slow(const sweep::Attempt& violation);

  const Check& check_;
  const sweep::Invocation& invocation_;
  const ViewOptions& view_;
  const Options options_;
  const Terminal terminal_;
  std::ostream& out_;
  const bool is_log_;
  bool has_finding_ = false;
  std::set<std::string> named_;  // A line has said that these properties are violated.
  std::vector<Cause> shown_;
  std::string early_text_;  // The alarm has printed this trace.
  std::mutex printing_;
  std::optional<Alarm> first_trace_;
};

}  // namespace scrutineer::cli
