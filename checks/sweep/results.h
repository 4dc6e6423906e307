// The one table of a sweep, which all its strategies fill: a row for each rung that they try.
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
  /// The subject needs these greater values of its own settings, so the outcome is void.
  Assignments asked = {};
  bool has_new_calls = false;  // it has asked costly rules something that no search had asked

  /// The violated property that a report shows; null if there is none.
  [[nodiscard]] const CheckedProperty* violated() const;
  [[nodiscard]] bool is_exhaustive() const { return outcome.stop == StopReason::exhausted; }
};

/// A search that has come to its end.
struct Proof {
  /// Only a judged proof counts (`judge_outcome`). That may take as long as the search.
  enum class Stage : std::uint8_t { searched, validated };

  explicit Proof(Attempt exhaustive);

  Attempt attempt;
  Stage stage = Stage::searched;
  /// Whether a run has two elections. Where the rules show no elections, whether the bound on terms
  /// allows two.
  bool has_two_elections;
};

/// In rising order: a row keeps the highest status.
enum class Status : std::uint8_t { not_tried, hunted, proved, violated, refused };

struct BoundsResult {
  struct Refusal {
    std::string what;  // "4 servers", or "some bounds"
    std::string why;
  };

  Bounds bounds;
  Status status = Status::not_tried;  // also a larger rung's proof makes it `proved`
  std::uint64_t states = 0;           // of its proof, or of its largest other search
  double seconds = 0;                 // of all its searches
  std::optional<Proof> proof = {};
  Refusal refusal = {};
  bool has_new_calls = false;  // in its last search

  [[nodiscard]] bool is_validated() const {
    return proof && proof->stage == Proof::Stage::validated;
  }
  /// Forgets its searches.
  void refuse(Refusal reason) {
    *this = {.bounds = bounds, .status = Status::refused, .refusal = std::move(reason)};
  }
};

/// Something unusual in the run of a finding.
struct Need {
  std::string text;  // "a crash", "a duplicate", "reordering", "five servers"
  bool is_sure;      // a search has shown that the property holds without it
  std::string in_json = text;
};

/// A violation, made as plain as the time has allowed.
struct Finding {
  Attempt attempt;  // the search that repeats it; its outcome has the one property
  bool is_shortest = false;
  bool follows_panic = false;  // so its command has to continue after that
  std::vector<Need> needs = {};
  std::string advice = {};  // the ways on, if the user may not count the run's fault as one

  /// Keeps the violation that a report shows, and drops the other properties.
  [[nodiscard]] static Finding of(Attempt violation, bool is_shortest);
  void add_need(std::string need, bool is_sure);
  /// Also says how to switch the fault off, if it is a switch.
  void add_need(const Fault& fault, bool is_sure);
  [[nodiscard]] const CheckedProperty& property() const { return attempt.outcome.properties.at(0); }
};

/// A violation after a node without a disk has gone down. Many nodes never restart, so it waits for
/// the violations that need no restart.
struct Postponed {
  Attempt attempt;
  Bounds bounds;
  const Fault* fault;  // no further search has it
};

/// What a strategy has found out beside the rows. A report has it below them.
class Section {
 public:
  virtual ~Section() = default;
  [[nodiscard]] virtual std::string text() const = 0;
  /// A sentence for each margin that it has. These matter beside a finding too.
  [[nodiscard]] virtual std::vector<std::string> margin_texts() const { return {}; }
  virtual void add_to(nlohmann::ordered_json& result, const Invocation& invocation) const = 0;
};

/// The rows of one ladder, and what they are worth.
struct ResultTable {
  explicit ResultTable(BoundsPlan its_plan);

  /// Adds the row if there is none. References to rows stay valid.
  [[nodiscard]] BoundsResult& result_at(const Bounds& bounds);
  [[nodiscard]] std::vector<const BoundsResult*> validated_results() const;

  BoundsPlan plan;
  std::deque<BoundsResult> results;
  std::vector<Postponed> postponed;
  std::vector<std::shared_ptr<const Section>> sections;
  std::optional<Attempt> sample;  // of recovery, if the cluster has recovered; a gate repeats it
  /// Hunts of a fixed size that have found nothing in bounds without a proof. A gate repeats them.
  std::vector<Attempt> clean_hunts;

  std::string view_error;  // of the rules; it makes every search worthless
  SweepEvidence evidence;
  std::string reason = "no proof came to its end in time";  // why the evidence is not enough
  std::set<std::string> inconclusive;  // the subjects of remarks that no proof has cleared
};

struct SweepResult {
  std::vector<ResultTable> tables;  // one for each choice of the varied settings
  std::vector<Finding> findings;
  std::vector<Finding> others;   // of the moment after a finding; they are not refined
  std::set<std::string> closed;  // the properties that later searches have left out
  Verdict verdict = Verdict::incomplete;
  std::string reason;  // why it neither holds nor is violated
  bool is_interrupted = false;
};

}  // namespace scrutineer::sweep
