// Checks of the election model as the program has them, for tests that have its own settings.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checks/protocols/raft/subject.h"
#include "checks/report/text.h"
#include "model/raft/setting_table.h"
#include "properties/raft/property_list.h"
#include "tests/election/variants.h"

namespace scrutineer::test {

inline Check subject_of(std::string_view name, std::string_view sentence,
                        const raft::Settings& settings) {
  Check subject;
  subject.protocol = &raft::subject();
  subject.variant = name;
  subject.description = sentence;
  subject.settings = raft::values_of(settings);
  return subject;
}
inline Check subject_of_variant(std::string_view name) {
  const raft::Variant* const variant = raft::find_variant(name);
  return subject_of(variant->name, variant->sentence, variant->settings);
}

/// Of these properties, with all reductions that are sound.
inline CheckOutcome outcome_of(const Check& subject, const std::vector<std::string>& properties,
                               const CheckOptions& options = {}) {
  const PropertyChoice choice = raft::choose_properties(properties);
  const ReductionPlan plan =
      subject.protocol->plan(subject.settings, choice, subject.protocol->all_reductions());
  return subject.protocol->check(subject.settings, choice, options, plan.in_force);
}

}  // namespace scrutineer::test
