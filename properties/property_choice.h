// Which properties a check has, out of those that its protocol offers.
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "properties/liveness.h"
#include "properties/property.h"

namespace scrutineer {

/// What `list properties` shows.
struct PropertyText {
  std::string_view name;
  PropertyKind kind = PropertyKind::invariant;
  bool is_default = true;     // checked where none is named
  bool is_companion = false;  // see Property::stops_search
  std::string_view sentence;
  std::string_view source;
};

/// A property name that the list does not have; `what()` names the nearest and all accepted.
class UnknownProperty : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// A property that reads what is switched off, so that it would hold of nothing; `what()` says what
/// has to be set.
class UnavailableProperty : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// `Property::premise_of` of a witness that every search seeks: a state in which max_term alone
/// forbids a step. No property can have this name.
inline constexpr std::string_view premise_of_term_bound = "(max_term)";

/// Which properties a check has, and which of them end the search.
struct PropertyChoice {
  std::vector<std::string_view> names;  // in the order of the list
  bool companions_stop = true;          // false in a check that names no property
  /// Asked for beside the properties, whose outcomes theirs follow; in the order of their list.
  std::vector<std::string_view> witnesses;
  /// Questions about what follows, as they were named. Each has a search of its own.
  std::vector<LivenessQuestion> liveness;

  /// Whether there is the ordinary search, which is for all else.
  [[nodiscard]] bool has_search() const { return liveness.empty() || !names.empty(); }
  /// The question `recovers`; null if it is not asked.
  [[nodiscard]] const LivenessQuestion* recovery() const {
    const auto found = std::ranges::find_if(liveness, &LivenessQuestion::is_sampled);
    return found == liveness.end() ? nullptr : &*found;
  }
  /// Sets what is given, if `recovers` is asked.
  void set_sample(std::optional<std::uint64_t> seed, std::optional<std::uint64_t> situations) {
    for (LivenessQuestion& one : liveness) {
      one.seed = seed.value_or(one.seed);
      one.situations = situations.value_or(one.situations);
    }
  }
  /// What the ordinary search looks at, in the order of its outcomes.
  [[nodiscard]] std::vector<std::string_view> names_and_witnesses() const {
    std::vector<std::string_view> all = names;
    all.insert(all.end(), witnesses.begin(), witnesses.end());
    return all;
  }
  /// What the outcome has a verdict for.
  [[nodiscard]] std::vector<std::string> asked() const {
    std::vector<std::string> all(names.begin(), names.end());
    for (const LivenessQuestion& one : liveness) all.push_back(one.name());
    return all;
  }
};

/// The question of this name, one of `questions`; nothing for any other name.
[[nodiscard]] std::optional<LivenessQuestion> named_question(
    std::span<const NamedQuestion> questions, std::string_view name);

/// The choice that a user's names stand for: nothing for the defaults, "none" for no property,
/// else each name once. In the defaults the companions do not stop the search, so that a broken
/// variant is shown with the election that it breaks.
/// `questions`: those of the protocol that have names. Throws UnknownProperty.
[[nodiscard]] PropertyChoice choose_properties(std::span<const PropertyText> known,
                                               std::span<const std::string> names,
                                               std::span<const NamedQuestion> questions = {});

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

}  // namespace scrutineer
