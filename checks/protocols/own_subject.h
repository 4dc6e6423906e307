// What the program knows of a model of one's own. `checks/protocols/own_model.h` makes it of the
// author's types.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "checks/safety/simulation.h"
#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/settings.h"
#include "properties/property_choice.h"

namespace scrutineer {

/// One configuration of such a model in texts. Any thread.
class OwnModel {
 public:
  struct Step {
    std::string action;
    std::string next;
  };

  OwnModel() = default;
  OwnModel(const OwnModel&) = delete;
  OwnModel& operator=(const OwnModel&) = delete;
  virtual ~OwnModel() = default;

  [[nodiscard]] virtual std::string initial() const = 0;
  /// The enabled actions, in their order. REQUIRES: a state that was told before; else it throws
  /// std::logic_error.
  [[nodiscard]] virtual std::vector<Step> steps(const std::string& state) const = 0;
  [[nodiscard]] virtual std::vector<std::string_view> action_kinds() const = 0;
  /// The actions that were told so far.
  [[nodiscard]] virtual std::vector<std::string> known_actions() const = 0;
  /// REQUIRES of their arguments: as `steps`.
  [[nodiscard]] virtual std::vector<Property<std::string>> properties() const = 0;

  /// Whether a search can be written down: states are no more than their bytes.
  [[nodiscard]] virtual bool can_be_saved() const = 0;
  [[nodiscard]] virtual CheckOutcome check(const PropertyChoice& choice,
                                           const CheckOptions& options) const = 0;
  [[nodiscard]] virtual WalkOutcome simulate(const PropertyChoice& choice,
                                             const SimulationOptions& options) const = 0;
};

/// What an author says of a model, and how to make one.
struct OwnDescription {
  std::string_view name;
  std::string_view sentence;
  std::string_view source;
  std::vector<Setting> settings;
  std::function<std::shared_ptr<const OwnModel>(const Settings&)> model;
};

class Subject;

namespace own {
/// What asks about nodes and messages throws kit::RuleFault: liveness, expressions, `--start`.
[[nodiscard]] std::unique_ptr<const Subject> make_subject(OwnDescription own);
}  // namespace own

}  // namespace scrutineer
