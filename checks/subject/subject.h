// What the program does with a protocol, whatever it is: the one class through which commands,
// suites and reports see it.
//
// A protocol of the kit gets all of this from its handlers (`served/services.h`), a model of any
// other kind from its texts (`own_model.h`).
//
// Rejected: templates over the protocol all the way up. A suite may have runs of several protocols,
// and all commands would be compiled once for each.
#pragma once

#include <atomic>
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
#include "explorer/walks/simulation.h"
#include "model/reductions.h"
#include "model/settings.h"
#include "properties/lua/question_text.h"
#include "properties/property_choice.h"
#include "traces/replay/exploration.h"
#include "traces/story/story.h"
#include "traces/trace.h"

namespace scrutineer {

/// A named configuration. A user's own settings are applied on top of it.
struct Variant {
  std::string_view name;
  Settings settings;
  std::string_view sentence;
  std::string_view source;
  // What its author expects, if that is said; see ServedVariant.
  bool is_expected = false;
  std::string_view violated = {};
  std::optional<std::size_t> length = {};
  std::string_view family = {};  // a heading in lists, where there are many
};

/// A state to begin with: that after these actions, as traces print them.
struct StartPoint {
  std::string called;  // "step 3 of trace.json"
  std::vector<std::string> actions;
  auto operator<=>(const StartPoint&) const = default;
};

/// What is known of a check beside its outcome.
struct Question {
  const Settings& settings;
  const PropertyChoice& properties;  // with `witnesses_for(properties)`
  const ReductionNames& reductions;  // in force
  std::set<std::string> allowed;     // subjects of remarks that the user accepts
  /// Seek the actions that a reduced search never took: some 50 ms each.
  bool seeks_actions = false;
  const std::atomic<bool>* stop_requested = nullptr;
};

/// Immutable; any thread. What it returns as a view lives as long as the program.
class ProtocolServices {
 public:
  ProtocolServices() = default;
  ProtocolServices(const ProtocolServices&) = delete;
  ProtocolServices& operator=(const ProtocolServices&) = delete;
  virtual ~ProtocolServices() = default;

  // ---- what there is to choose from

  [[nodiscard]] virtual std::string_view name() const = 0;      // "raft"
  [[nodiscard]] virtual std::string_view sentence() const = 0;  // without a full stop
  /// What traces and checkpoints call it: its name, or the file that describes it.
  [[nodiscard]] virtual std::string_view reference() const { return name(); }
  /// The line of that file which declares a property, a guard ("guards.KEY"), a variant (":NAME")
  /// or a step ("step ReceiveVote"); 0 for what no file declares.
  [[nodiscard]] virtual std::size_t line_of(std::string_view declared) const {
    (void)declared;
    return 0;
  }
  /// The function of that file which takes steps of this kind, "my-raft.lua:88"; empty for none.
  [[nodiscard]] std::string place_of_step(std::string_view kind) const {
    const std::size_t line = line_of("step " + std::string(kind));
    return line == 0 ? "" : std::string(reference()) + ":" + std::to_string(line);
  }
  /// What the user leaves out of a search, for its report: "only from states with a.up"; empty for
  /// nothing.
  [[nodiscard]] virtual std::string constraint() const { return {}; }
  /// Whether a search goes on only from some of the states that it reaches.
  [[nodiscard]] virtual bool leaves_states_out() const { return false; }
  /// Another one for each text of such a file. What is built in has none.
  [[nodiscard]] virtual std::string_view edition() const { return {}; }
  [[nodiscard]] virtual SettingTable settings() const = 0;
  /// The first is the protocol as it should be, and has its name.
  [[nodiscard]] virtual std::span<const Variant> variants() const = 0;
  [[nodiscard]] std::vector<std::string_view> variant_names() const {
    std::vector<std::string_view> names;
    for (const Variant& variant : variants()) names.push_back(variant.name);
    return names;
  }
  [[nodiscard]] virtual std::span<const PropertyText> properties() const = 0;
  /// The questions about what follows that have names of their own.
  [[nodiscard]] virtual std::span<const NamedQuestion> questions() const { return {}; }
  [[nodiscard]] virtual std::span<const ReductionText> reductions() const = 0;
  /// What `allow` may name: guards, properties, actions, bounds.
  [[nodiscard]] virtual std::vector<std::string> remark_subjects() const = 0;

  /// The choice that a user's names stand for, see `choose_properties`. Which are the defaults may
  /// depend on the settings. Throws UnknownProperty.
  [[nodiscard]] virtual PropertyChoice choose(const Settings&,
                                              std::span<const std::string> names) const {
    return choose_properties(properties(), names, questions());
  }
  /// The protocol with the questions among these names (`properties/lua/questions.h`) as further
  /// properties; itself if none is one. It lives as long as the program. Throws kit::RuleFault.
  [[nodiscard]] virtual const ProtocolServices& asking(std::span<const std::string> names) const {
    (void)names;
    return *this;
  }
  /// The protocol, searched from the state after these steps on; traces are told from the
  /// beginning. It lives as long as the program.
  [[nodiscard]] virtual const ProtocolServices& starting(const StartPoint& start) const = 0;
  /// Throws SettingError for settings that no search supports, though each is in its range.
  virtual void require_supported(const Settings& settings) const = 0;
  /// Throws UnavailableProperty if one of the chosen properties says nothing under these settings.
  virtual void require_available(const PropertyChoice& choice, const Settings& settings) const {
    (void)choice, (void)settings;
  }
  /// The reductions of these names and those that they need; "none" for none. Throws
  /// UnknownReduction.
  [[nodiscard]] virtual ReductionNames choose_reductions(
      std::span<const std::string> names) const = 0;
  /// Which of them are sound in this check, and why the others are not.
  [[nodiscard]] virtual ReductionPlan plan(const Settings& settings,
                                           const PropertyChoice& properties,
                                           const ReductionNames& asked) const = 0;
  /// What has to be asked beside the properties for the result to be weighed.
  [[nodiscard]] virtual std::vector<std::string_view> witnesses_for(
      const PropertyChoice& choice, const Settings& settings) const {
    (void)choice, (void)settings;
    return {};
  }

  /// The properties, then the witnesses, as an outcome has them before anything is known.
  [[nodiscard]] virtual std::vector<PropertySummary> asked(const PropertyChoice& choice) const = 0;

  // ---- a check

  /// The search, with exactly these reductions. Throws what the above throw, and std::logic_error
  /// for a fault of this program.
  [[nodiscard]] virtual ToldOutcome check(const Settings& settings,
                                          const PropertyChoice& properties,
                                          const CheckOptions& options,
                                          const ReductionNames& reductions) const = 0;
  /// The answer to a question about what follows from every state, with the reductions that `plan`
  /// has left. Throws SettingError where it cannot be asked.
  [[nodiscard]] virtual Future foresee(const Settings& settings, const FutureQuestion& question,
                                       const CheckOptions& options,
                                       const ReductionNames& reductions) const = 0;
  /// Takes the witnesses out of the outcome's properties, adds the remarks, and sets the verdict
  /// accordingly.
  virtual void weigh(ToldOutcome& outcome, const Question& question) const = 0;

  [[nodiscard]] virtual ToldSimulation simulate(const Settings& settings,
                                                const PropertyChoice& properties,
                                                const SimulationOptions& options) const = 0;
  /// Remarks where states were visited at random only.
  [[nodiscard]] virtual std::vector<Remark> remarks_on_walks(
      const Settings& settings, const std::atomic<bool>* stop_requested) const {
    (void)settings, (void)stop_requested;
    return {};
  }
  /// Whether actions of this kind, by its place in an outcome's list, are worth missing.
  [[nodiscard]] virtual bool is_expected(std::size_t kind, const Settings& settings) const = 0;

  // ---- telling it

  /// "servers 3, max_term 2, ...; network duplicating; timeouts any; all guards on".
  [[nodiscard]] virtual std::string bounds_text(const Settings& settings) const = 0;
  [[nodiscard]] virtual std::vector<Lane> lanes(const Settings& settings) const = 0;
  /// The trace, told and explained. REQUIRES: one that this protocol gave under these settings.
  [[nodiscard]] virtual Story tell(const TraceSubject& subject, const Trace& trace,
                                   std::optional<ShortestCount> shortest) const = 0;
  /// `initial` and `steps` of a trace of this property.
  [[nodiscard]] virtual nlohmann::ordered_json trace_json(const Settings& settings,
                                                          std::string_view property,
                                                          const Trace& trace) const = 0;
  /// The needed steps as text, one a line, the same under every renaming of interchangeable
  /// servers: see `suite/fingerprint.h`. `is_needed` has an element a step; empty: every one is.
  [[nodiscard]] virtual std::string canonical_slice(const Settings& settings,
                                                    std::string_view property, const Trace& trace,
                                                    const std::vector<bool>& is_needed) const = 0;

  // ---- traces from outside

  /// The trace with these actions, judged: it decides `property`, one of `choice`, by its last
  /// step. Throws TraceRejected.
  [[nodiscard]] virtual TracePointer replayed(const Settings& settings,
                                              const PropertyChoice& choice,
                                              std::string_view property,
                                              const std::vector<std::string>& actions) const = 0;
  /// What these expressions (`reader_of` in `properties/lua/questions.h`) are in the beginning
  /// and after each of these actions, which must be legal. Throws kit::RuleFault, and SettingError
  /// where there are no questions.
  [[nodiscard]] virtual std::vector<std::vector<Reading>> read(
      const Settings& settings, std::span<const std::string> expressions,
      const std::vector<std::string>& actions) const = 0;
  /// See `read_trace`. Throws NotATrace.
  [[nodiscard]] virtual std::unique_ptr<OpenedTrace> open(const nlohmann::json& document,
                                                          std::string_view property) const = 0;
  /// From the initial state.
  [[nodiscard]] virtual std::unique_ptr<Exploration> explore(const TraceSubject& subject) const = 0;
};

/// The names of all reductions that there are.
[[nodiscard]] inline ReductionNames all_reductions(const ProtocolServices& protocol) {
  ReductionNames names;
  for (const ReductionText& text : protocol.reductions()) names.emplace_back(text.name);
  return names;
}

}  // namespace scrutineer
