// The margins of a lease, and their sentences and JSON in the report.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checks/sweep/results.h"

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
