// The steps of a finding without its states, so that they can be taken again after a change.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "traces/story/sequel.h"

namespace scrutineer {

struct Schedule {
  std::vector<std::string> actions;   // as a trace has their texts
  std::optional<Sequel> sequel = {};  // of a finding that the cluster does not recover
  std::string script = {};            // of a simulated run, whose actions do not say enough
};

/// The code still has the steps of a schedule, but we cannot tell whether they still do harm.
struct ScheduleUndecided : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace scrutineer
