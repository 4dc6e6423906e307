// A node program as the commands see it. It declares its settings, and makes Rules for their
// values.
#pragma once

#include <atomic>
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

/// Traces and checkpoints use this name for every node program, because a stored file must never
/// choose a command to run.
inline constexpr std::string_view program_reference = "node program";
inline constexpr std::string_view leave_out_prefix = "leave_out.";
inline constexpr std::string_view local_tokens_key = "local_tokens";
/// The setting that turns a hunt into directed runs (`directed/directed_hunt.h`).
inline constexpr std::string_view directed_runs_key = "directed_runs";
inline constexpr int directed_runs_of_gate = 500;  // This many runs take seconds.
/// These settings bound the faults that only a simulation has.
inline constexpr std::string_view max_slowdown_key = "max_slowdown";
inline constexpr std::string_view pauses_key = "pauses";
inline constexpr std::string_view lasting_cuts_key = "lasting_cuts";
/// Returns the value of `directed_runs`, or 0 if the setting is absent or is the program's own.
[[nodiscard]] int directed_runs_in(const Settings& values);

/// The requests of a run with their answers, in the order of its steps.
using Run = std::vector<Exchange>;

/// What the trace of a simulated run has beside its exchanges.
struct SimulatedRun {
  std::string script;  // This is the JSON of `programs/simulation/findings/script.h`.
  std::vector<std::string> needs;
  std::optional<Site> site;  // The line to blame, if it runs after the last step.
  /// These sentences say what further runs have shown, such as that a write does not come back.
  std::vector<std::string> conclusions = {};
};
/// Returns bounds that allow every simulated run.
[[nodiscard]] inline kit::Bounds bounds_of_simulation(int servers) { return {servers, UINT8_MAX}; }

/// The class is thread-safe. Its functions throw kit::Refusal.
class CheckedProgram {
 public:
  /// `pool` is null for a recorded program, which gets its answers from `keep`. `greeting` is the
  /// answer to hello. `keys` are the settings that the user names: each `max_inputs.NAME` and
  /// `leave_out.NAME` among them is declared here.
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
  [[nodiscard]] const Environment& environment() const { return dialect_.environment; }
  /// Returns the members of bodies that traces do not show.
  [[nodiscard]] const std::set<std::string>& hidden() const { return dialect_.hidden; }
  /// Returns whether a step without `pause` is known to need none.
  [[nodiscard]] bool reports_pauses() const { return reports_pauses_; }
  /// Returns whether the program supports the request `waits`.
  [[nodiscard]] bool reports_waits() const { return reports_waits_; }
  [[nodiscard]] bool has_simulation() const { return has_simulation_; }
  /// Returns nothing unless this program is the recording of a simulated run.
  [[nodiscard]] const std::optional<SimulatedRun>& simulated_run() const { return simulated_run_; }
  /// Returns whether its answers say which blocks of the user's code have run.
  [[nodiscard]] bool has_coverage() const { return !dialect_.coverage.empty(); }
  /// Returns the options for reading answers, with no member left out.
  [[nodiscard]] Dialect dialect_for(int servers) const {
    Dialect dialect = dialect_;
    dialect.servers = servers;
    return dialect;
  }
  /// The result keeps `program` alive.
  [[nodiscard]] static ServedProtocol served(const std::shared_ptr<CheckedProgram>& program);

  /// Throws kit::RuleFault for a program that cannot even start under these settings.
  [[nodiscard]] std::shared_ptr<const Rules> rules(const Settings& values,
                                                   bool keeps_leaders = false);
  /// Returns the rules with this extent. REQUIRES: `rules` has made them.
  [[nodiscard]] std::shared_ptr<const Rules> rules_of(const kit::Extent& extent);
  /// Returns whether steps have needed words that the rules under these settings lack.
  [[nodiscard]] bool lacks_words(const Settings& values);
  /// Adds the words that steps have needed to the vocabulary. Returns whether any were new.
  bool learn_words(const Settings& values);
  /// Runs `work`, and restarts it whenever the vocabulary has to grow (`rules/vocabulary.h`). A
  /// restart also resets the checkpoint in `options`, whose states no longer fit.
  void with_all_words(const Settings& values, const SearchOptions& options,
                      FunctionRef<void()> work);
  /// Throws kit::Refusal if the first walks under these settings have refused the program.
  void require_unrefused(const Settings& values);
  /// The same, but it ignores a refusal that stops only a search.
  void require_runnable(const Settings& values);
  /// Returns whether only a simulation can start a node. It takes no walks.
  [[nodiscard]] bool is_only_simulated(const Settings& values);
  /// Gives all later rules the roles and the members that a simulation has shown.
  void learn_views(Vocabulary words);
  /// Returns what the first walks saw growing without limit under these settings.
  [[nodiscard]] Growth growth(const Settings& values);
  /// Suggests a value for max_entries if the log grows without limit under these settings.
  [[nodiscard]] std::optional<int> needed_entries(const Settings& values);
  /// The greatest term and the longest log with which any node starts.
  struct FirstState {
    int term = 0;
    int entries = 0;
  };
  [[nodiscard]] FirstState first_state(const Settings& values);
  /// Returns the settings that the program itself has declared.
  [[nodiscard]] std::span<const Setting> own_settings() const {
    return std::span(described_.settings).first(declared_);
  }
  /// Returns the value of a setting that Scrutineer has added. Returns nothing if the key is absent
  /// or is the program's own.
  [[nodiscard]] std::optional<int> added_value(const Settings& values, std::string_view key) const;
  /// Returns whether the user has ruled out that a node pauses.
  [[nodiscard]] bool rules_out_pauses(const Settings& values) const;
  /// Returns whether any rules so far have had a node that takes clients.
  [[nodiscard]] bool has_shown_clients() const { return has_shown_clients_; }
  [[nodiscard]] bool is_bound_of_clients(const Setting& row) const {
    return (row.key == max_puts_key || row.key == max_gets_key) &&
           find_setting(own_settings(), row.key) == nullptr;
  }
  /// Switches off the shortcuts that are sound only for safety properties.
  void fit_to_progress(Settings& values) const;
  [[nodiscard]] std::string hello_for(const Settings& values) const;
  [[nodiscard]] const std::shared_ptr<Program>& program_for(const Settings& values);

  /// Returns the run with the logs of its steps. A live program executes the run once in new
  /// processes, and its answers must match the cache.
  [[nodiscard]] Run confirmed(const Rules& rules, Run run);
  /// Stores the recording of a trace file. `program` owns the answers of `run`.
  void keep(std::shared_ptr<Program> program, Vocabulary words, Run run,
            std::optional<SimulatedRun> simulated = {});
  /// Returns the first steps of the one run that the recording of a simulation has.
  [[nodiscard]] Run kept_run(std::size_t steps);

  /// Says whether a node has stored something, in a search or a simulation with these settings.
  [[nodiscard]] bool uses_disk(const Settings& values);
  /// A simulation calls this, since no Program keeps its answers.
  void note_disk(const Settings& values);

 private:
  // Configurations that differ only in max_term share a vocabulary, so that a state fits them all.
  struct Family {
    std::shared_ptr<NeededWords> needed = std::make_shared<NeededWords>();
    Vocabulary words = {};  // The vocabulary of the current rules.
    /// The key is max_term and `keeps_leaders`.
    std::map<std::pair<int, bool>, std::shared_ptr<const Rules>> rules = {};
    std::map<int, Growth> growth = {};
    std::string refusal = {};
    /// The `walks_end` that cut the first walks short. They run again when that deadline changes.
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
  [[nodiscard]] std::vector<std::shared_ptr<const Rules>> rules_so_far();
  void require_sensible(const Settings& values);

  std::shared_ptr<ProcessPool> pool_;
  std::string greeting_;
  Dialect dialect_;  // It has no number of servers.
  bool reports_pauses_ = false;
  bool reports_waits_ = false;
  bool has_simulation_ = false;
  std::atomic<bool> has_shown_clients_ = false;
  std::map<std::string_view, int> for_progress_;  // The settings that `fit_to_progress` assigns.
  std::deque<std::string> texts_;
  ServedProtocol described_;
  /// Maps the printable form of each choice to its original text.
  std::map<std::string_view, std::string> choices_;
  /// The number of leading settings that the program declared and gets in `hello`.
  std::size_t declared_ = 0;

  std::recursive_mutex mutex_;
  /// There is one cache for each `hello` and set of omitted members.
  std::map<std::string, std::shared_ptr<Program>> programs_;
  std::map<std::string, Family> families_;
  std::set<std::vector<int>> with_disk_;  // Each element has the values of the own settings.
  /// Directed runs share these words across all bounds on time.
  std::map<std::string, std::shared_ptr<NeededWords>> directed_words_;
  std::map<unsigned, std::shared_ptr<const Rules>> by_parts_;
  std::shared_ptr<Program> recorded_;
  Vocabulary recorded_words_, simulated_words_;
  std::optional<SimulatedRun> simulated_run_;
  std::vector<std::pair<const Program*, Run>> runs_;
};

}  // namespace scrutineer::node
