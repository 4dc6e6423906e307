// The properties that a check has, out of all that its protocol declares.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "checks/subject/outcome.h"
#include "properties/property.h"
#include "properties/property_choice.h"

namespace scrutineer {

/// The chosen ones among `all`, in the order of `all`.
template <class State>
[[nodiscard]] std::vector<Property<State>> chosen_among(std::vector<Property<State>> all,
                                                        const PropertyChoice& choice) {
  const auto is_in = [](const std::vector<std::string_view>& names, const auto& one) {
    return std::find(names.begin(), names.end(), one.name) != names.end();
  };
  std::erase_if(all, [&](const auto& one) {
    return !is_in(one.premise_of.empty() ? choice.names : choice.witnesses, one);
  });
  std::stable_partition(all.begin(), all.end(),
                        [](const auto& one) { return one.premise_of.empty(); });
  // A witness that is the premise of several properties is sought once.
  const auto is_same = [](const auto& a, const auto& b) { return a.name == b.name; };
  all.erase(std::unique(all.begin(), all.end(), is_same), all.end());
  for (auto& one : all) {
    one.stops_search = one.premise_of.empty() && (one.stops_search || choice.companions_stop);
  }
  return all;
}

/// What is known of them before the check.
template <class State>
[[nodiscard]] std::vector<PropertySummary> summaries_of(
    const std::vector<Property<State>>& properties) {
  std::vector<PropertySummary> all;
  for (const Property<State>& one : properties) all.push_back(summary_of(one));
  return all;
}

}  // namespace scrutineer
