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
  std::optional<int> held = {};      // the greatest value that is proved; `no_bound` for any
  std::optional<int> estimate = {};  // a greater value at which directed runs found no violation
  std::optional<sweep::Finding> finding = {};  // the violation at the least failing value
  std::string text = {};  // "holds while a call takes at most 1 s; at 2 s, ..."
  bool is_joint = false;  // its finding needs other bounds to rise too
};

/// What is known about one bound on time. Each position is an index into the axis's values.
struct TimeResults {
  std::size_t first_open = 0;                // the lowest position without a finished search
  std::optional<std::size_t> finished = {};  // the highest position with a finished search
  bool holds = false;                        // that search has put all properties to the test
  std::optional<std::size_t> clean = {};     // a higher position where directed runs found nothing
  int clean_runs = 0;
  std::optional<std::size_t> violated = {};    // the lowest position with a known violation
  std::optional<sweep::Finding> finding = {};  // set together with `violated`
};

/// Writes, for example, "holds while a call takes at most 1 s; 2 s is undecided; at 5 s, ...".
[[nodiscard]] Margin time_margin(const sweep::Axis& axis, TimeResults known,
                                 const Environment& environment);

/// Writes "holds with a crash".
[[nodiscard]] Margin proved_margin(const sweep::Axis& condition, const sweep::Bounds& bounds);
/// Writes "with a crash, single_leader is violated in 9 steps".
[[nodiscard]] Margin violated_margin(const sweep::Axis& condition, const sweep::Finding& finding);
/// Writes "is undecided with a crash".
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
  sweep::Assignments passing;  // after a finding, settings under which the sweep would hold
};

}  // namespace scrutineer::node
