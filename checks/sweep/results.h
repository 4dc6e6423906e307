// The results of a sweep. All strategies fill the same table, with one result per set of bounds.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "checks/subject/evidence.h"
#include "checks/sweep/plan.h"

namespace scrutineer::sweep {

struct Invocation;

/// One search, and what it has found.
struct Attempt {
  Assignments settings;
  Check check;
  CheckOutcome outcome = {};
  /// Higher values that the subject needs for its own settings. If there are any, ignore `outcome`.
  Assignments asked = {};
  bool has_new_calls = false;  // The search needed transitions that were not cached yet.

  /// Returns the violated property that a report shows; null if there is none.
  [[nodiscard]] const CheckedProperty* violated() const;
  [[nodiscard]] bool is_exhaustive() const { return outcome.stop == StopReason::exhausted; }
};

/// A search that has finished without a violation.
struct Proof {
  /// A proof counts only after validation: spot checks and vacuity checks (`judge_outcome`). These
  /// may take as long as the search.
  enum class Stage : std::uint8_t { searched, validated };

  explicit Proof(Attempt exhaustive);

  Attempt attempt;
  Stage stage = Stage::searched;
  /// True if some run has two elections. If the rules show no elections, true if max_term allows
  /// two.
  bool has_two_elections;
};

/// The order matters: a result keeps the highest status that it has reached.
enum class Status : std::uint8_t { not_tried, hunted, proved, violated, refused };

struct BoundsResult {
  struct Refusal {
    std::string what;  // The text names what was refused, such as "4 servers" or "some bounds".
    std::string why;
  };

  Bounds bounds;
  Status status = Status::not_tried;  // A proof of larger bounds also makes the status `proved`.
  std::uint64_t states = 0;  // The proof, or else the largest search, had this many states.
  double seconds = 0;        // All searches within these bounds took this long together.
  std::optional<Proof> proof = {};
  Refusal refusal = {};
  bool has_new_calls = false;  // The value comes from the latest Attempt.

  [[nodiscard]] bool is_validated() const {
    return proof && proof->stage == Proof::Stage::validated;
  }
  /// Marks the bounds as impossible to check, and discards their searches.
  void refuse(Refusal reason) {
    *this = {.bounds = bounds, .status = Status::refused, .refusal = std::move(reason)};
  }
};

/// A violation to report, simplified as far as the time has allowed.
struct Finding {
  Attempt attempt;  // This search reproduces the finding, with only the violated property.
  bool is_shortest = false;
  bool follows_panic = false;  // A panic was found first, so the command needs --continue.
  std::vector<Need> needs = {};
  std::string advice = {};  // The advice, if any, says what the user can do about the run's fault.
  std::optional<Cause> cause = {};  // Only a finding in real code has one.
  bool loses_state = false;         // See Postponed.

  /// Keeps the violation that a report shows, and drops the other properties.
  [[nodiscard]] static Finding of(Attempt violation, bool is_shortest);
  void add_need(std::string need, bool is_sure);
  /// If the fault is a switch, this also sets `advice` on how to turn it off.
  void add_need(Fault fault, bool is_sure);
  void add_need_of_servers(int servers, bool is_sure);
  /// Says that a node without a disk goes down by this fault.
  void note_lost_state(Fault fault);
  /// Of two equal harms, the one without a lost state comes first. REQUIRES: a cause.
  [[nodiscard]] std::pair<Harm, bool> rank() const { return {cause.value().harm, loses_state}; }
  [[nodiscard]] const CheckedProperty& property() const { return attempt.outcome.properties.at(0); }
};

/// A violation in which a node without a disk loses its state. Many deployments never restart a
/// node, so the sweep first looks for violations that need no restart.
struct Postponed {
  Attempt attempt;
  Bounds bounds;
  Fault fault;  // Later searches leave this fault out.
};

/// Further results of a strategy, such as margins. The report prints them below the table.
class Section {
 public:
  /// The page of a sweep keeps what was partly searched apart from what was sampled.
  enum class Topic : std::uint8_t { margins, partial_search, sample };

  virtual ~Section() = default;
  [[nodiscard]] virtual Topic topic() const { return Topic::margins; }
  [[nodiscard]] virtual std::string text() const = 0;
  [[nodiscard]] virtual std::string full_text() const { return text(); }
  /// Returns one sentence for each margin. The report shows these even after a finding.
  [[nodiscard]] virtual std::vector<std::string> margin_texts() const { return {}; }
  virtual void add_to(nlohmann::ordered_json& result, const Invocation& invocation) const = 0;
};

/// All results for one plan, and the evidence that they give for the verdict.
struct ResultTable {
  explicit ResultTable(BoundsPlan its_plan);

  /// Adds an empty result if these bounds have none. References to results stay valid.
  [[nodiscard]] BoundsResult& result_at(const Bounds& bounds);
  [[nodiscard]] std::vector<const BoundsResult*> validated_results() const;
  [[nodiscard]] bool has_partly_searched_bounds() const;

  BoundsPlan plan;
  std::deque<BoundsResult> results;
  std::vector<Postponed> postponed;
  std::vector<std::shared_ptr<const Section>> sections;
  // A recovery sample that has passed is kept, so that a gate can repeat it.
  std::optional<Attempt> sample;
  /// Hunts of a fixed size that have found nothing in bounds without a proof. A gate repeats them.
  std::vector<Attempt> clean_hunts;

  /// These simulations have found nothing. A gate repeats the ones whose verdict is *sampled*.
  std::vector<Attempt> simulations;
  std::string simulation_obstacle;  // If set, this says why no run can be simulated.
  std::string sample_shortcoming;   // If set, this says why the simulated runs are no pass.
  std::string view_error;           // If set, this mistake in the code invalidates all searches.
  SweepEvidence evidence;
  // The reason says why the evidence is not enough.
  std::string reason = "no proof came to its end in time";
  std::set<std::string> inconclusive;  // No proof has settled these properties and remarks.
};

struct SweepResult {
  std::vector<ResultTable> tables;  // Each choice of the varied settings has one table.
  std::vector<Finding> findings;
  /// Without `SweepOptions::continues`, all findings but one are here. For real code, the two lists
  /// together are ordered by harm.
  std::vector<Finding> others;
  std::set<std::string> closed;  // Later searches have left out these properties.
  Verdict verdict = Verdict::incomplete;
  std::string reason;           // The reason says why the sweep neither holds nor is violated.
  std::string search_obstacle;  // If set, this says why the sweep has only simulated.
  bool is_interrupted = false;
  bool wants_proof = false;  // See `SweepOptions`.
};

}  // namespace scrutineer::sweep
