// The subject of a check: a protocol, as commands, suites and reports see it.
//
// A subject is a Catalogue of plain data, with functions that validate settings, search, judge
// results and open traces. `checks/protocols/` has two kinds: KitSubject (Raft, the bully, protocol
// files, elections in C++) and OwnSubject (any other model in C++). A higher layer may add more.
// Callers ask a subject for an ability, and never for its kind. This interface is internal; a
// user's program gives a protocol to `scrutineer::run` (`cli/scrutineer.h`).
//
// Rejected: templates over the protocol all the way up. One suite may check several protocols, and
// every command would be compiled once for each.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "checks/subject/liveness.h"
#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "checks/subject/schedule.h"
#include "checks/subject/simulator.h"
#include "model/function_ref.h"
#include "properties/catalogue.h"
#include "traces/replay/trace_model.h"

namespace scrutineer {

class Subject;
namespace served {
class Rulebook;
}
namespace recovery {
struct Tally;
}
namespace sweep {
class Offer;
}

/// How the properties are decided: by every state or by a cover. A hunt and a simulation can only
/// refute them.
enum class Method : std::uint8_t { check, cover, hunt, simulate };
inline constexpr std::array<std::string_view, 4> method_names = {"check", "cover", "hunt",
                                                                 "simulate"};
[[nodiscard]] constexpr bool can_prove(Method method) { return method <= Method::cover; }
[[nodiscard]] constexpr std::string_view name_of(Method method) {
  return method_names.at(static_cast<std::size_t>(method));
}

/// All that the user asks of one check. `checks/check.h` has the steps that carry it out.
struct Check {
  const Subject* protocol = nullptr;
  std::string variant;      // a variant's name or a file's
  std::string description;  // may be empty
  Settings settings;
  PropertyChoice properties = {};
  ReductionPlan reductions = {};
  Limits limits = {};                   // as the user gave them
  std::size_t others_max = 0;           // see CheckOptions
  std::set<std::string> allowed = {};   // the subjects of remarks that the user accepts
  std::vector<std::string> shown = {};  // expressions whose values the traces show
  Method method = Method::check;
  simulation::Request simulation = {};
  /// What a settings file asks if the user names no property, and the questions that it defines.
  std::vector<std::string> properties_in_file = {};
  QuestionTable questions = {};
  std::set<std::string> keys_in_file = {};  // the settings that it sets
  std::string chosen_bound = {};            // says why a setting has a value that nobody gave it
  std::string asked_at_start = {};  // the question of the trace that the check starts from, if any
  std::uint64_t peak_memory_bytes = 0;  // of the process; for the report
};

/// The state after these actions, to begin a search with.
struct StartPoint {
  std::string called;  // "step 3 of trace.json"
  std::vector<std::string> actions;
  auto operator<=>(const StartPoint&) const = default;
};

/// What a hunt found. The verdict is violated or incomplete, and no trace is proved shortest. Of
/// the counts only `distinct` is set: the sum of the states that each width kept.
struct HuntOutcome : CheckOutcome {
  struct Width {
    std::uint64_t states;
    bool is_over;
  };
  std::vector<Width> widths;  // from width 1 on
  std::vector<int> found_at;  // by property: the width that found its trace
  /// It had a fixed number of runs, all of them ended, and they put the question.
  bool is_whole_sample = false;
};
/// The time limit of a hunt, unless the user sets one.
inline constexpr std::chrono::minutes usual_hunt_time{1};

/// Immutable; any thread. A subject lives as long as the program, since settings refer to it.
class Subject : public Catalogue {
 public:
  explicit Subject(Catalogue catalogue) : Catalogue(std::move(catalogue)) {}
  virtual ~Subject() = default;

  // ---- what only some subjects have

  /// Null unless it is made of nodes and messages. Only such a subject can be hunted.
  [[nodiscard]] virtual const served::Rulebook* rulebook() const { return nullptr; }
  /// The bounds and the strategies of its sweep; null if it has none.
  [[nodiscard]] virtual const sweep::Offer* sweep_offer() const { return nullptr; }
  /// Whether its rules are the user's real code, and not a model.
  [[nodiscard]] virtual bool runs_code() const { return false; }
  /// Whether that code can run with real timers (`simulator.h`).
  [[nodiscard]] virtual bool has_simulator() const { return false; }
  /// Whether its outcomes say which of the user's code has run.
  [[nodiscard]] virtual bool has_coverage() const { return false; }
  /// Returns the code that has run in the searches so far. A hunt's outcome does not have it.
  [[nodiscard]] virtual std::shared_ptr<const Coverage> coverage(const Settings& /*values*/) const {
    return nullptr;
  }

  /// How a suite's file names a subject.
  struct Origin {
    enum class Form : std::uint8_t { name, folder, command };  // a name may be that of a file
    std::string_view key;
    Form form = Form::name;
    std::vector<std::string> words;
    std::string working_folder = {};  // of a command; empty for the current one
  };
  [[nodiscard]] virtual Origin origin() const {
    return {"protocol", Origin::Form::name, {std::string(reference)}};
  }

  // ---- settings

  /// Returns the subject with the questions among these names (`properties/lua/question_text.h`)
  /// as further properties; itself if there is no question. Throws kit::RuleFault.
  [[nodiscard]] virtual const Subject& asking(std::span<const std::string> names) const = 0;
  /// Returns the subject whose searches begin there. Its traces still begin in the initial state.
  [[nodiscard]] virtual const Subject& starting(const StartPoint& start) const = 0;
  /// Throws SettingError for settings that no search supports, though each is in its range.
  virtual void require_supported(const Settings& values) const = 0;
  /// Throws UnavailableProperty, or kit::RuleFault for a question, if a chosen property says
  /// nothing under these settings.
  virtual void require_available(const PropertyChoice& choice, const Settings& values) const = 0;

  /// Under the usual settings.
  struct Standing {
    bool is_default = false;
    std::string obstacle = {};  // why it cannot be asked; empty if it can
  };
  [[nodiscard]] virtual Standing standing_of(const PropertyText& property) const {
    return {property.is_default};
  }

  /// Returns the further default properties that only a simulation can decide.
  [[nodiscard]] virtual std::vector<std::string_view> simulated_defaults(
      const Settings& /*values*/) const {
    return {};
  }

  /// Sets a bound that the user has left open, if no search would end without it. Returns a
  /// sentence about that, or "".
  virtual std::string add_needed_bound(Settings& /*values*/) const { return ""; }
  /// Changes the settings that are sound only for safety.
  virtual void fit_to_progress(Settings& /*values*/) const {}

  // ---- searches

  /// While the result lives, a rule that is still running well after the deadline ends with
  /// WorkStopped. Only a node program can be stopped in this way.
  [[nodiscard]] virtual std::shared_ptr<void> limit_rules(const Deadline& /*deadline*/) const {
    return nullptr;
  }

  /// Says which of the asked reductions are sound in this check, and why the others are not.
  [[nodiscard]] virtual ReductionPlan plan(const Settings& values, const PropertyChoice& choice,
                                           const ReductionNames& asked) const = 0;
  /// Whether it is certain that neither the rules nor these properties tell the servers apart.
  [[nodiscard]] virtual bool are_servers_alike(const Settings& /*values*/,
                                               const PropertyChoice& /*choice*/) const {
    return false;
  }
  /// Searches for violations and witnesses, with exactly these reductions.
  [[nodiscard]] virtual CheckOutcome check(const Settings& values, const PropertyChoice& choice,
                                           const CheckOptions& options,
                                           const ReductionNames& in_force) const = 0;
  /// Says why a covering search cannot decide this check; empty if it can.
  [[nodiscard]] virtual std::string obstacle_to_cover(const Settings& /*values*/,
                                                      const PropertyChoice& /*choice*/) const {
    return "this model is not made of nodes and messages";
  }
  /// Does the work of `check` with a cover (`checks/cover/cover.h`), if there is no obstacle.
  [[nodiscard]] virtual CheckOutcome cover(const Settings& values, const PropertyChoice& choice,
                                           const CheckOptions& options,
                                           const ReductionNames& in_force) const {
    return check(values, choice, options, in_force);
  }
  /// Throws SettingError where the question cannot be asked.
  [[nodiscard]] virtual LivenessResult check_liveness(const Settings& values,
                                                      const LivenessQuestion& question,
                                                      const CheckOptions& options,
                                                      const ReductionNames& in_force) const = 0;
  /// Says why `recovers` cannot be asked; empty if it can.
  [[nodiscard]] virtual std::string obstacle_to_recovery(const Settings& /*values*/) const {
    return "this model is not made of nodes and messages";
  }
  /// Goes on with the sample of `tally` (`checks/recovery/sampling.h`), if there is no obstacle and
  /// the choice has `recovers`. Its walks also test the chosen invariants. The answer comes last.
  [[nodiscard]] virtual CheckOutcome sample_recovery(const Settings& values,
                                                     const PropertyChoice& choice,
                                                     const SearchOptions& options,
                                                     recovery::Tally& tally) const;
  [[nodiscard]] virtual WalkOutcome simulate(const Settings& values, const PropertyChoice& choice,
                                             const SimulationOptions& options) const = 0;
  /// REQUIRES: `has_simulator`. Other subjects have only the walks of `simulate`.
  [[nodiscard]] virtual std::unique_ptr<simulation::Simulator> simulator(
      const Check& /*check*/) const {
    return nullptr;
  }
  /// Searches by novelty (`checks/safety/novelty.h`). The `level` of its progress is the width.
  /// Throws kit::RuleFault, also for a model that is not of the kit.
  [[nodiscard]] virtual HuntOutcome hunt(const Settings& values, const PropertyChoice& choice,
                                         const SearchOptions& options) const = 0;

  /// Takes the steps of an earlier finding, as far as the rules still have them. Returns nothing
  /// unless a chosen property falls on the way; that proves nothing. Throws ScheduleUndecided.
  [[nodiscard]] virtual std::optional<CheckOutcome> follow(const Settings& values,
                                                           const PropertyChoice& choice,
                                                           const Schedule& schedule) const;

  /// Tries the rules in a short search, for a dry run. `show` hears what the user should see of it.
  [[nodiscard]] virtual CheckOutcome rehearse(Check trial, CheckOptions options,
                                              FunctionRef<void(const std::string&)> show) const;

  // ---- what a result is worth

  /// Takes the witnesses out of the outcome, and adds remarks on what the check could not test.
  virtual void check_vacuity(const Check& check, const CheckOptions& options,
                             CheckOutcome& outcome) const = 0;
  struct WalkRemarks {
    std::vector<Remark> remarks;
    std::vector<bool> is_expected;  // by kind of action: whether the settings allow it at all
  };
  [[nodiscard]] virtual WalkRemarks remark_on_walks(const Settings& values,
                                                    const WalkOutcome& outcome,
                                                    const std::atomic<bool>* stop) const = 0;
  /// Returns what `allow` may name beside actions: guards, properties and bounds.
  [[nodiscard]] virtual std::vector<std::string> remark_subjects() const = 0;
  /// A program has only the actions that its searches have met so far.
  [[nodiscard]] virtual std::vector<std::string> action_names() const = 0;

  // ---- traces

  /// Returns the model for traces of this property. Some history exists only for its sake.
  [[nodiscard]] virtual std::shared_ptr<const TraceModel> model(
      const Settings& values, std::string_view property = no_property) const = 0;
  [[nodiscard]] virtual std::vector<Lane> lanes(const Settings& values) const = 0;
  /// Returns "servers 3, max_term 2, ...; all guards on". A `max_lag` takes the place of max_term.
  [[nodiscard]] virtual std::string bounds_text(const Settings& values,
                                                std::optional<int> max_lag = {}) const = 0;
  /// Reads a trace file or a result, as `read_trace` does. Throws NotATrace.
  [[nodiscard]] virtual TraceFile open(const nlohmann::json& document,
                                       std::string_view property) const;

  /// Returns a trace without steps: the initial state.
  [[nodiscard]] TraceFile first_trace(std::string variant, std::string description,
                                      const Settings& values) const;
  /// The actions that lead to where searches begin; see `starting`.
  [[nodiscard]] const std::vector<std::string>& start() const { return start_; }
  /// Whether they begin in a trace, if only at its step 0.
  [[nodiscard]] bool starts_in_trace() const { return !start_name_.empty(); }

 protected:
  std::vector<std::string> start_;
  std::string start_name_;
};

/// Returns one of a property's traces with all that its file would say.
[[nodiscard]] TraceFile trace_file_of(const Check& check, const CheckedProperty& one,
                                      const Trace& trace);

}  // namespace scrutineer
