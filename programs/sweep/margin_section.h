// The margins of a lease, and their sentences and JSON in the report.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checks/sweep/results.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// How far one bound may rise.
struct Margin {
  std::string key;
  std::optional<int> held = {};  // The proofs reach up to this value; `no_bound` means any value.
  std::optional<int> estimate = {};  // Directed runs found no violation at this greater value.
  // The finding shows the violation at the least failing value.
  std::optional<sweep::Finding> finding = {};
  // The report prints this text, as in "slow calls: proved safe up to 1 s; at 2 s, ...".
  std::string text = {};
  bool is_joint = false;  // The finding needs other bounds to rise too.
};

/// What is known about one bound on time. Each position is an index into the axis's values.
struct TimeResults {
  std::size_t first_open = 0;                // The positions without a finished search begin here.
  std::optional<std::size_t> finished = {};  // No higher position has a finished search.
  bool holds = false;                        // That search has put all properties to the test.
  std::optional<std::size_t> clean = {};     // Directed runs found nothing at this higher position.
  int clean_runs = 0;
  std::optional<std::size_t> violated = {};    // No lower position has a known violation.
  std::optional<sweep::Finding> finding = {};  // The finding is set together with `violated`.
};

/// Writes, for example, "slow calls: proved safe up to 1 s; undecided at 2 s; at 5 s, ...".
[[nodiscard]] Margin time_margin(const sweep::Axis& axis, TimeResults known,
                                 const Environment& environment);

/// Writes "proved safe with a crash".
[[nodiscard]] Margin proved_margin(const sweep::Axis& condition, const sweep::Bounds& bounds);
/// Writes "with a crash, single_leader is violated in 9 steps".
[[nodiscard]] Margin violated_margin(const sweep::Axis& condition, const sweep::Finding& finding);
/// Writes "undecided with a crash".
[[nodiscard]] Margin undecided_margin(const sweep::Axis& condition);
/// Adds "estimate: no violation in 500 runs" to an undecided margin. With `is_from_lowest`, it also
/// says that these runs had no delay, pause or drift.
[[nodiscard]] Margin estimated_margin(const sweep::Axis& condition, const sweep::Bounds& bounds,
                                      int runs, bool is_from_lowest);
/// Writes "with a signal and three servers, single_leader is violated in 9 steps".
[[nodiscard]] Margin joint_margin(std::span<const sweep::Axis* const> conditions,
                                  const sweep::Finding& finding);

struct MarginSection final : sweep::Section {
  [[nodiscard]] std::string text() const override;
  [[nodiscard]] std::vector<std::string> margin_texts() const override;
  void add_to(nlohmann::ordered_json& result, const sweep::Invocation& invocation) const override;

  sweep::Assignments varied;
  std::vector<Margin> margins;
  bool is_proof_refused = false;
  sweep::Assignments passing;  // After a finding, the sweep would hold under these settings.
  SettingTable settings;       // The table has the keys of `passing`.
};

}  // namespace scrutineer::node
