#include "cli/commands/drafting.h"

#include <filesystem>
#include <ostream>

#include "checks/report/summary_lines.h"
#include "checks/subject/exit_status.h"
#include "cli/commands/adapter_report.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/runtimes.h"
#include "cli/system/errors.h"
#include "explorer/activity.h"

namespace scrutineer::cli {
namespace {

class Drafting {
 public:
  Drafting(const DraftRequest& request, const Streams& streams)
      : request_(request), streams_(streams), offer_(read_code()) {}

  // Returns false if a sweep could not check the election with this adapter.
  bool run() {
    std::optional<node::AdapterTrial> trial;
    const bool exists = is_name_taken(offer_.path) && !request_.skips_trial;
    if (exists) {
      say(fmt::format("{} exists, so init only tries it{}\n\n", printable(offer_.path),
                      request_.name.empty() ? "" : ". For a new draft, delete it first"));
      trial = try_file();
    } else {
      require_free(offer_.path, "init");
      if (!request_.skips_trial) find_store();
      write(offer_.drafts.at(0).text);
      streams_.out << fmt::format("wrote {}\n\n", printable(offer_.path));
      say(candidates_text());
      if (!request_.skips_trial) trial = keep_best_draft();
    }
    if (trial) say(trial_text(*trial, guesses()));
    const bool works = !trial || trial->stage == node::AdapterTrial::Stage::elected;
    if (trial && works) say(guesses_text("guessed", guesses(), SIZE_MAX));
    // Each machine needs its own setting, so a colleague gets it although the adapter exists.
    if (!offer_.gopls_setting.empty()) {
      streams_.out << labelled("editor", "for completion in the adapter, give gopls this setting:")
                   << "  " << offer_.gopls_setting << '\n';
    }
    const std::string_view mark = node::find_language(request_.code.language)->fill_in;
    const bool has_gaps = written_.find(mark) != std::string::npos;
    say("\n" + (has_gaps ? fmt::format("{}Replace each {} there, then check it:\n",
                                       trial ? unchecked : "", mark)
                         : advice_after(trial)));
    streams_.out << fmt::format("  scrutineer sweep --{} {}{}\n", request_.code.language,
                                printable(shell_word(offer_.target)),
                                servers_ > 3 ? fmt::format(" --servers {}", servers_) : "");
    return works && !(trial && has_gaps);
  }

 private:
  static constexpr const char* unchecked = "Scrutineer cannot check this election yet.\n";

  [[nodiscard]] std::string advice_after(const std::optional<node::AdapterTrial>& trial) const {
    if (!trial) return "Read its guesses, then check it:\n";
    if (trial->stage == node::AdapterTrial::Stage::elected) {
      return guesses().empty()
                 ? "Check it:\n"
                 : "A trial cannot confirm these guesses. Read them, then check it:\n";
    }
    return unchecked + std::string(trial->has_run() ? "Mend the adapter; the same init then tries "
                                                      "it again. If it is right, check it:\n"
                                                    : "Remove that obstacle; the same init then "
                                                      "tries the adapter again. Then check it:\n");
  }

  [[nodiscard]] AdapterDrafts read_code() const try {
    return draft_adapter(request_.code, request_.name);
  } catch (const ConfigurationError&) {
    // An adapter that does not compile must not hide this cause.
    if (const auto adapter = request_.code.adapter(); adapter != request_.code.path)
      require_free(adapter, "init");
    throw;
  }

  [[nodiscard]] node::Code drafted() const { return {request_.code.language, offer_.target}; }

  [[nodiscard]] node::Guesses guesses() const {
    node::Command command;
    command.code = drafted();
    return node::guesses_of(command);
  }

  void say(const std::string& text) const {
    streams_.out << fitted(text, streams_.out_terminal.columns, false, false) << std::flush;
  }

  void write(const std::string& text) {
    if (text != written_) write_file(offer_.path, text);
    written_ = text;
  }

  [[nodiscard]] std::string candidates_text() const {
    constexpr std::size_t shown_max = 6;
    const std::size_t shown = std::min(offer_.candidates.size(), shown_max);
    std::string text;
    for (std::size_t k = 0; k < shown; ++k) {
      const auto& [name, place, shape] = offer_.candidates[k];
      text += labelled(k == 0   ? "election"
                       : k == 1 ? "others"
                                : "",
                       fmt::format("{} ({}): {}", name, place, shape));
    }
    if (const std::size_t rest = offer_.candidates.size() - shown; rest > 0)
      text += labelled("", fmt::format("and {} more", rest));
    if (shown < 2) return text;
    return text + labelled("", "to draft another, delete the adapter, and add --from NAME");
  }

  [[nodiscard]] node::AdapterTrial try_file() try {
    const node::Code code = drafted();
    const node::ProgramSubject& subject = program_on_trial(code);
    if (!subject.has_simulator()) return {.summary = "this adapter has no real timers"};
    servers_ = subject.variants.front().settings["servers"];
    const Activity trying([] { return "trying an election without faults"; });
    return node::try_election(subject.program(), subject.variants.front().settings,
                              Deadline(Deadline::Clock::now() + std::chrono::minutes(2)));
  } catch (const ConfigurationError& error) {
    return {.summary = error.what()};
  } catch (const kit::Refusal& error) {
    return {.summary = error.what()};
  }

  // A client that the drafter does not know shows its store by the first bytes that it writes.
  void find_store() {
    if (offer_.probe.empty()) return;
    write(offer_.probe);
    const std::string store = try_file().store;
    // The drafter only tries an adapter that exists, and this one must not outlast a failure.
    std::filesystem::remove(offer_.path);
    written_.clear();
    if (!store.empty()) offer_ = draft_adapter(request_.code, request_.name, store);
  }

  // Tries the drafts in turn, and leaves the one that comes closest to an election.
  node::AdapterTrial keep_best_draft() {
    node::AdapterTrial best;
    const AdapterDrafts::Draft* kept = nullptr;
    for (const AdapterDrafts::Draft& draft : offer_.drafts) {
      write(draft.text);
      node::AdapterTrial trial = try_file();
      if (trial.stage == node::AdapterTrial::Stage::elected) {
        write(draft.confirmed);
        return trial;
      }
      if (kept != nullptr && trial.stage <= best.stage) continue;
      best = std::move(trial);
      kept = &draft;
    }
    if (kept != nullptr) write(kept->text);
    return best;
  }

  const DraftRequest& request_;
  const Streams& streams_;
  AdapterDrafts offer_;
  std::string written_;
  int servers_ = 0;  // The trial had this many. A sweep would also try fewer than a project lists.
};

}  // namespace

int write_and_try_draft(const DraftRequest& request, const Streams& streams) {
  return Drafting(request, streams).run() ? exit_holds : exit_incomplete;
}

}  // namespace scrutineer::cli
