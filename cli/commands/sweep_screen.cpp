#include "cli/commands/sweep_screen.h"

#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "checks/report/hunt.h"
#include "checks/report/text.h"
#include "checks/sweep/offer.h"
#include "cli/commands/next_command.h"
#include "model/user_text.h"
#include "traces/formats/text/line.h"

namespace scrutineer::cli {

SweepScreen::SweepScreen(const Check& check, const sweep::Invocation& invocation,
                         const ViewOptions& view, const Streams& streams, Options options)
    : is_brief(check.protocol->runs_code() && !view.is_full),
      progress(streams.err, streams.is_err_terminal),
      check_(check),
      invocation_(invocation),
      view_(view),
      options_(options),
      terminal_(options.goes_to_stderr ? file_beside(streams.out_terminal) : streams.out_terminal),
      out_(options.goes_to_stderr ? streams.err : streams.out),
      is_log_(!streams.is_err_terminal) {}

RenderOptions SweepScreen::view_of(const Check& check) const {
  return render_options(view_, terminal_, check.protocol->lanes(check.settings));
}

void SweepScreen::print(const std::string& text) {
  const RenderOptions view = view_of(check_);
  out_ << fitted(text, view.columns, view.use_color, terminal_.is_terminal) << std::flush;
}

void SweepScreen::print_command(std::string_view label, const std::vector<std::string>& words) {
  out_ << command_text(label, words, view_of(check_).columns) << std::flush;
}

void SweepScreen::print_once(const sweep::Finding& finding) {
  if (const std::optional<Cause>& cause = finding.cause) {
    const auto is_it = [&](const Cause& one) {
      return one.is_same(*cause) && !cause->replaces(one);
    };
    if (std::ranges::any_of(shown_, is_it)) return;
    shown_.push_back(*cause);
  }
  const RenderOptions view = view_of(finding.attempt.check);
  const Story story = story_of(finding.attempt.check, finding.property());
  progress.clear();
  const std::string text = text_of_trace(story, view);
  if (!is_view_printed(view_) && text != early_text_) out_ << "\n" << text;
  // A timeline shows its faults itself.
  const bool lists_needs = !is_brief || (!finding.needs.empty() && !view.shows_timeline(story));
  print("\n" + (lists_needs ? needs_text(finding) : ""));
  if (is_brief) return;
  print_command("repeat       ", command_for(finding, invocation_));
  out_ << std::endl;
}

void SweepScreen::show_progress(const std::string& name, Method method, const Progress& one) {
  // In a log, these lines would push the trace off the last screen.
  if (is_log_ && !shown_.empty()) return;
  const std::lock_guard lock(printing_);
  if (one.situations || one.runs) return progress.show_text(hunt_progress_text(one));
  constexpr std::size_t columns_of_name = 32;  // It lists all bounds.
  const std::string head = cut_to(name, columns_of_name);
  if (method == Method::hunt) return progress.show_text(head + "  " + hunt_progress_text(one));
  progress.show(one, head);
}

void SweepScreen::end_news() {
  first_trace_.reset();
  progress.clear();
}

void SweepScreen::say(const std::string& line) {
  const std::lock_guard lock(printing_);
  progress.clear();
  print(printable(line) + "\n");
}

// A simulation and a search may both find the violation, and it is named once.
bool SweepScreen::say_found(const CheckedProperty& one, std::string_view sought) {
  if (!named_.insert(one.name).second) return false;
  say(fmt::format("found        {} is violated in {}; looking for {}", one.name, length_text(one),
                  sought));
  return true;
}

// The search for a simpler run may take long, and the user can read this one meanwhile.
void SweepScreen::print_if_slow(const sweep::Attempt& violation) try {
  if (!is_brief || is_view_printed(view_) || first_trace_ || options_.is_repeatable) return;
  const std::string text =
      text_of_trace(story_of(violation.check, *violation.violated()), view_of(violation.check));
  first_trace_.emplace(std::chrono::seconds(4), [this, text] {
    const std::lock_guard lock(printing_);
    progress.clear();
    early_text_ = text;
    out_ << "\n" << text << "\ngoing on     to look for a simpler run" << std::endl;
  });
} catch (const kit::Refusal&) {
  // The final trace reports what is wrong.
} catch (const WorkStopped&) {
}

// The user can read a first trace while the sweep goes on. Only a worse one follows it.
void SweepScreen::take(const sweep::Finding& finding, bool is_worst) {
  first_trace_.reset();
  if (!check_.protocol->runs_code()) return print_once(finding);
  if (is_brief && is_worst && finding.cause) print_once(finding);
  if (std::exchange(has_finding_, true)) return;
  const bool seeks_margins = sweep::offer_of(check_).finds_margins() &&
                             !finding.property().liveness &&
                             !finding.attempt.check.simulation.allows_limits;
  const std::string sought =
      fmt::format("{}other causes (Ctrl-C skips them)", seeks_margins ? "margins and " : "");
  if (is_brief || !say_found(finding.property(), sought)) say("going on     to look for " + sought);
}

void SweepScreen::listen(sweep::SweepOptions& options) {
  options.on_violation = [this](const sweep::Attempt& one) {
    // Recovery has already shrunk its own run.
    if (!one.violated()->liveness && say_found(*one.violated(), "a simpler run") && !has_finding_)
      print_if_slow(one);
  };
  options.on_postponed = [this] {
    say("found        a violation after a restart without a disk; looking for one without a "
        "restart first");
  };
  options.on_finding = [this](const sweep::Finding& one, bool is_worst) { take(one, is_worst); };
  options.on_search_obstacle = [this] {
    say("no search    can run this code, so the sweep only simulates it");
  };
  options.on_enough_proofs = [this] {
    say("so far       it holds; Ctrl-C skips larger bounds and prints the verdict");
  };
}

}  // namespace scrutineer::cli
