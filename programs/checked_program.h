// A node program, ready for the commands: its settings, and its rules under any values of them.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "explorer/options.h"
#include "model/contract.h"
#include "programs/rules/first_walks.h"
#include "programs/rules/rules.h"
#include "properties/served_protocol.h"

namespace scrutineer::node {

/// What traces and checkpoints call every node program: no file may say what to start.
inline constexpr std::string_view program_reference = "node program";
inline constexpr std::string_view leave_out_prefix = "leave_out.";
/// The setting that turns a hunt into directed runs (`directed/directed_hunt.h`).
inline constexpr std::string_view directed_runs_key = "directed_runs";
inline constexpr int directed_runs_of_gate = 500;  // they take seconds
/// 0 if the program has no such setting, or one of its own by that name.
[[nodiscard]] int directed_runs_in(const Settings& values);

/// The requests of a run with their answers, in the order of its steps.
using Run = std::vector<Exchange>;

/// Any thread. Its functions throw kit::Refusal.
class CheckedProgram {
 public:
  /// `copies`: null for a program that `keep` tells all it knows. `greeting`: its answer to hello.
  /// `keys`: the settings that the user names; budgets and members to leave out need a row each.
  CheckedProgram(std::shared_ptr<ProcessPool> pool, std::string greeting,
                 const std::set<std::string>& keys);
  /// Starts the program to ask for its greeting.
  [[nodiscard]] static std::shared_ptr<CheckedProgram> started(
      const std::shared_ptr<ProcessPool>& pool, const std::set<std::string>& keys);

  [[nodiscard]] bool is_live() const { return pool_ != nullptr; }
  [[nodiscard]] ProcessPool& pool() const {
    SCRUTINEER_REQUIRES(is_live());
    return *pool_;
  }
  [[nodiscard]] const Command& command() const { return pool().command; }
  [[nodiscard]] const std::string& greeting() const { return greeting_; }
  [[nodiscard]] const Environment& environment() const { return environment_; }
  /// The members of bodies that traces do not show.
  [[nodiscard]] const std::set<std::string>& hidden() const { return hidden_; }
  /// Whether a step without `pause` is known to need none.
  [[nodiscard]] bool reports_pauses() const { return reports_pauses_; }
  /// Whether it speaks the requests of real time; and the request `waits`.
  [[nodiscard]] bool has_real_time() const { return has_real_time_; }
  [[nodiscard]] bool reports_waits() const { return reports_waits_; }
  /// Whether its answers say which blocks of the user's code have run.
  [[nodiscard]] bool has_coverage() const { return !coverage_.empty(); }
  /// How its answers are read, if no member is left out.
  [[nodiscard]] Dialect dialect_for(int servers) const {
    return {servers, {}, !is_live(), environment_, has_events_, coverage_};
  }
  /// Asks the program to draw its random numbers as it did for a trace, before any search.
  void adopt_edition_of(const CheckedProgram& recorded);
  /// What is returned keeps `program` alive.
  [[nodiscard]] static ServedProtocol served(const std::shared_ptr<CheckedProgram>& program);

  /// Throws kit::RuleFault for a program that cannot even start under these settings.
  [[nodiscard]] std::shared_ptr<const Rules> rules(const Settings& values,
                                                   bool keeps_leaders = false);
  /// The rules that it has made with this extent.
  [[nodiscard]] std::shared_ptr<const Rules> rules_of(const kit::Extent& extent);
  /// Whether steps have needed words that the rules under these settings lack.
  [[nodiscard]] bool lacks_words(const Settings& values);
  /// Takes in the words that steps have needed under these settings. Returns whether there are any.
  bool learn_words(const Settings& values);
  /// Runs the work, and again whenever it has failed for want of a word (`rules/rules.h`). The
  /// states in the checkpoint of `options` are of no use to another run.
  void with_all_words(const Settings& values, const SearchOptions& options,
                      FunctionRef<void()> work);
  /// Throws what the walks under these settings have found wrong with the program.
  void require_unrefused(const Settings& values);
  /// Says what has no end in the local states under these settings, if a walk has seen that.
  [[nodiscard]] Growth growth(const Settings& values);
  /// Returns a max_entries for a log that has no end under these settings.
  [[nodiscard]] std::optional<int> needed_entries(const Settings& values);
  /// The greatest term and the longest log with which any node starts.
  struct FirstState {
    int term = 0;
    int entries = 0;
  };
  [[nodiscard]] FirstState first_state(const Settings& values);
  /// The settings that the program itself has declared.
  [[nodiscard]] std::span<const Setting> own_settings() const {
    return std::span(described_.settings).first(declared_);
  }
  /// Switches off what the program does only because it keeps safety.
  void fit_to_progress(Settings& values) const;
  [[nodiscard]] std::string hello_for(const Settings& values) const;
  [[nodiscard]] const std::shared_ptr<Program>& program_for(const Settings& values);

  /// Returns the run with the logs of its steps. A live program plays it in new processes, once,
  /// and has to answer as in its rows.
  [[nodiscard]] Run confirmed(const Rules& rules, Run run);
  /// Takes in what a trace file has recorded. The answers of the run are those of `program`.
  void keep(std::shared_ptr<Program> program, Vocabulary words, Run run);

 private:
  // What configurations share that differ in max_term alone, so that a state fits them all.
  struct Family {
    std::shared_ptr<NeededWords> needed = std::make_shared<NeededWords>();
    Vocabulary words = {};  // of the rules
    std::map<std::pair<int, bool>, std::shared_ptr<const Rules>> rules =
        {};  // by max_term, and leaders
    std::map<int, Growth> growth = {};
    std::string refusal = {};
    /// The `walks_end` that has cut its walks short. With another one they begin again.
    std::optional<Deadline::Clock::time_point> cut_at = {};
  };

  void read_settings(const nlohmann::json& hello);
  void add_settings(const std::set<std::string>& keys);
  [[nodiscard]] std::string_view kept(std::string text) {
    return texts_.emplace_back(std::move(text));
  }
  [[nodiscard]] std::shared_ptr<const Rules> make_rules(const Settings& values, Family& family,
                                                        bool keeps_leaders);
  [[nodiscard]] Growth walk(const std::shared_ptr<const Rules>& rules, const Settings& values,
                            Family& family) const;
  void share_words(const Settings& values, Family& family);
  void require_sensible(const Settings& values);

  std::shared_ptr<ProcessPool> pool_;
  std::string greeting_;
  Environment environment_;
  std::set<std::string> hidden_;
  bool reports_pauses_ = false;
  bool has_events_ = false;
  bool has_real_time_ = false;
  bool reports_waits_ = false;
  std::string coverage_;
  int edition_ = 1;
  bool is_of_other_edition_ = false;              // than the program's own
  std::map<std::string_view, int> for_progress_;  // by setting
  std::deque<std::string> texts_;
  ServedProtocol described_;
  std::map<std::string_view, std::string> choices_;  // by their printable forms
  std::size_t declared_ = 0;  // the first of its settings, which the program gets to know

  std::recursive_mutex mutex_;
  std::map<std::string, std::shared_ptr<Program>> programs_;  // by hello and what is left out
  std::map<std::string, Family> families_;
  std::map<std::string, std::shared_ptr<NeededWords>> directed_words_;  // for all bounds on time
  std::map<unsigned, std::shared_ptr<const Rules>> by_parts_;
  std::shared_ptr<Program> recorded_;
  Vocabulary recorded_words_;
  std::vector<std::pair<const Program*, Run>> runs_;
};

}  // namespace scrutineer::node
