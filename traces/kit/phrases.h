// What a protocol says of its own traces, beyond the lists of its members.
//
// Idea: without a word of its own a protocol is told, and its counterexamples are explained, by
// what the kit knows of it. Whatever it can say better it says by overriding one of these
// functions; the search for needed steps, the rules to blame and the run that keeps the property
// are the same for all.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "traces/explain/slice.h"
#include "traces/explain/wording.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::served {

/// The needed steps of a counterexample under the rules that broke it, and with some put right.
struct Fork {
  const Settings& here;
  const Settings& there;
  const Slice& slice;  // here
  const Rerun& run;    // there
  std::string_view property;

  /// The first step of the slice that goes otherwise, and how far the other run is by then.
  [[nodiscard]] std::size_t step() const { return run.differs_at; }
  [[nodiscard]] const Action& action() const { return slice.path.steps[step() - 1].first; }
  [[nodiscard]] bool is_possible() const { return run.step_of[step() - 1] != 0; }
  [[nodiscard]] std::size_t steps_before() const;
  [[nodiscard]] const State& before() const { return state_after(run.path, steps_before()); }
  /// REQUIRES: is_possible().
  [[nodiscard]] const State& after() const {
    return state_after(run.path, run.step_of[step() - 1]);
  }
};

/// Immutable; any thread. REQUIRES of settings: they are of the protocol that has these phrases.
class Phrases {
 public:
  Phrases() = default;
  Phrases(const Phrases&) = delete;
  Phrases& operator=(const Phrases&) = delete;
  virtual ~Phrases() = default;

  // ---- the whole trace

  /// Returns "servers 3, max_term 2, ...; all guards on". A `max_lag` takes the place of max_term.
  [[nodiscard]] virtual std::string bounds_text(const scrutineer::Settings& values,
                                                std::optional<int> max_lag) const;
  /// Whether the list of bounds has this setting.
  [[nodiscard]] virtual bool matters(const Setting& /*row*/) const { return true; }
  /// Names the properties that a trace of `property` shows at each step, that one first.
  [[nodiscard]] virtual std::vector<std::string_view> shown_properties(
      const Catalogue& protocol, const scrutineer::Settings& values,
      std::string_view property) const;
  /// Returns a trace file or a result of an earlier release in today's form; nothing if it has that
  /// form already.
  [[nodiscard]] virtual std::optional<nlohmann::json> migrated(
      const nlohmann::json& document) const;

  /// Returns the trace with its explanation; by default as `tell_explained`.
  [[nodiscard]] virtual Story story(const KitTrace& trace) const { return tell_explained(trace); }
  /// See TraceModel::recording.
  [[nodiscard]] virtual nlohmann::ordered_json recording(const Settings& settings,
                                                         const Path<Model>& path) const;

  // ---- states and steps

  /// A message of a run that goes on from this trace, perhaps under other rules.
  [[nodiscard]] virtual std::string message_after(const KitTrace& /*trace*/,
                                                  const kit::Protocol& rules,
                                                  kit::Value message) const {
    return kit::describe(rules, message);
  }
  /// Returns the name that an action or a type of message has under other settings, or "". Both
  /// names are in lower case.
  [[nodiscard]] virtual std::string_view synonym_of(std::string_view /*name*/) const { return {}; }

  /// A member of a node or a service; "" for one that is not worth telling.
  [[nodiscard]] virtual std::string text_of(const Settings& settings, const kit::FieldPlace& field,
                                            kit::Value value) const;
  /// What a lane says of a node, and briefly; and how to read it.
  struct Signs {
    std::string text;
    std::string brief;
  };
  /// Whether its signs are short enough to show a whole state in each cell of a table.
  [[nodiscard]] virtual bool has_short_signs() const { return false; }
  [[nodiscard]] virtual Signs signs_of(const Settings& settings, kit::Value node) const;
  /// The same of a service, by its place.
  [[nodiscard]] virtual Signs signs_of_service(const Settings& settings, std::size_t service,
                                               kit::Value state) const;
  [[nodiscard]] virtual Signs key(const Settings& settings) const;
  /// Whether this service, by its place, has a lane: it may never do anything under such settings.
  [[nodiscard]] virtual bool has_lane(const Settings& settings, std::size_t service) const;
  /// What is to be said of a step beside its action: "elected in term 1: n1 n3".
  [[nodiscard]] virtual std::vector<std::string> remarks(const Settings& settings,
                                                         const State& before, const Action& action,
                                                         const State& after) const;
  /// What follows there those of whom something is recorded now; nothing by default.
  [[nodiscard]] virtual std::string_view remark_on_record(const ServerSet& servers) const;
  /// Variables of the protocol's specification that follow from the state and are no member of it.
  struct Derived {
    Variable variable;
    Value value;
  };
  [[nodiscard]] virtual std::vector<Derived> derived(const Settings& settings,
                                                     const State& state) const;

  // ---- counterexamples

  /// Why the end of a behaviour decides the trial's property, if that is a ready one; else nothing,
  /// and the proof goes by causes. `numbers`: what the steps are called.
  [[nodiscard]] virtual Sentences proof(const Settings& settings, const Trial& trial,
                                        const WorldPath& path,
                                        const std::vector<std::size_t>& numbers) const;

  /// The settings with every rule as it should be.
  [[nodiscard]] virtual scrutineer::Settings right(const scrutineer::Settings& values) const;
  /// A rule that is not, in words; `row`: its setting.
  [[nodiscard]] virtual BrokenRule broken(const Setting& row, const scrutineer::Settings& values,
                                          const scrutineer::Settings& right) const;
  /// A state as far as it can be compared under both rules.
  [[nodiscard]] virtual State comparable(const Settings& here, const Settings& there,
                                         State state) const;
  /// Whether a step is about something that the rules there do without.
  [[nodiscard]] virtual bool falls_away(const Settings& there, const State& before,
                                        const Action& action) const;
  /// What is said where the property falls although every rule is right; `is_right`: here already.
  /// Nothing by default.
  [[nodiscard]] virtual std::vector<Sentence> allowance(std::string_view property,
                                                        bool is_right) const;

  /// What happens at the fork under the other rules: "n2 denies n3 its vote at step 7". Goes on
  /// from "With persist_vote on, ". Cites the fork's step first.
  [[nodiscard]] virtual std::string difference(const Fork& fork, Citations& cite) const;
  /// How the schedule goes on there; a sentence.
  [[nodiscard]] virtual std::string consequence(const Fork& fork, Citations& cite) const;
};

/// The members that a lane shows. The role (or else the first choice) and the term lead.
struct ShownFields {
  explicit ShownFields(std::span<const kit::FieldPlace> all);

  /// "leader t1, heard {}": the leading members, then the others that differ or are named in
  /// `also`. Returns nothing if there is no change to show.
  [[nodiscard]] std::optional<std::string> change_text(
      kit::Value before, kit::Value after, const std::set<std::string_view>* also = nullptr) const;
  /// Sets `change` and `is_same_view` of the lane.
  void set_change(LaneState& lane, kit::Value before, kit::Value after,
                  const std::set<std::string_view>* also = nullptr) const;

  std::vector<kit::FieldPlace> fields;
  std::size_t leading = 0;
  /// If set, this may give a member's value a text of its own, such as one with a unit.
  std::function<std::optional<std::string>(const kit::FieldPlace&, kit::Value)> own_text;
};

/// The steps of the slice after the fork that are not possible there.
[[nodiscard]] std::vector<std::size_t> steps_left_out(const Fork& fork);

}  // namespace scrutineer::served
