// A whole check of a model as it is: search, derive the traces, have them judged.
#pragma once

#include <optional>
#include <vector>

#include "checks/safety/shortest.h"
#include "checks/safety/translated.h"

namespace scrutineer {

/// Tells a model that is searched as it is. Who acts and what is a fault is not known of it: the
/// tidiest path is the least in the order of actions.
template <class Model>
class AsItIs {
 public:
  using State = typename Model::State;

  AsItIs(const Model& model, const std::vector<Property<State>>& properties)
      : model_(model), properties_(properties) {}

  template <class T>
  const T& operator()(const T& value) const {
    return value;
  }
  [[nodiscard]] std::optional<Shortest<Model>> tidiest(std::size_t property,
                                                       const ShortestGraph<State>& graph,
                                                       const WalkLimits& limits) const {
    return shortest_of(model_, view_of(model_, properties_[property], graph), ActionTerms<Model>{},
                       limits);
  }

 private:
  const Model& model_;
  const std::vector<Property<State>>& properties_;
};

/// Of a user's own model, for example. Throws as `check_translated`.
template <TransitionSystem Model>
Outcome<Model> check(const Model& model, std::vector<Property<typename Model::State>> properties,
                     const CheckOptions& options = {}) {
  const AsItIs<Model> teller(model, properties);
  return check_translated(model, properties, model, properties, teller, options);
}

}  // namespace scrutineer
