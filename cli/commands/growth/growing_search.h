// Searches of one check with growing bounds, and what they say of those that were not searched, or
// not to their end.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "checks/forecast/growth.h"
#include "checks/report/text.h"
#include "checks/subject/options.h"
#include "properties/property_choice.h"

namespace scrutineer::cli {

class GrowingSearch {
 public:
  using Bounds = Growth::Bounds;
  using Rows = std::vector<const Setting*>;

  /// The settings of `rows` are raised from `first` to `last`; the others are the subject's, which
  /// must outlive this. `reductions`: those to search with, where they are sound.
  GrowingSearch(const Check& check, ReductionNames reductions, Rows rows, Bounds first,
                Bounds last);

  /// Searches the bounds. Nothing if no search supports them. Only a judged outcome has a verdict
  /// to show; an estimate needs the size alone.
  std::optional<CheckOutcome> search(const Bounds& bounds, const CheckOptions& options,
                                     bool is_judged = false);

  /// The cheapest bounds that were not searched, but all of whose lower neighbours were; nothing if
  /// none is known to fit into so many seconds, and none is worth a try.
  [[nodiscard]] std::optional<Bounds> next(double seconds_left) const;

  /// From the smaller searches, or else from the levels of one that did not come to its end.
  [[nodiscard]] std::optional<ExpectedCost> foresee(const Bounds& bounds) const;

  /// What comes next, the cheapest first.
  [[nodiscard]] std::vector<std::pair<Bounds, ExpectedCost>> foreseen() const;

 private:
  [[nodiscard]] Settings settings_within(const Bounds& bounds) const;
  void open_next(const Bounds& bounds);
  [[nodiscard]] std::optional<double> states_below(const Bounds& bounds) const;

  const Check& check_;
  ReductionNames reductions_;
  Rows rows_;
  Bounds first_, last_;
  std::map<Bounds, std::optional<BegunSearch>> open_;  // reached, and not searched to the end
  Growth growth_;
  std::set<Bounds> too_small_;  // for these settings
};

/// Whether a search supports these settings, and the properties say something under them.
[[nodiscard]] bool is_supported(const Subject& protocol, const PropertyChoice& properties,
                                const Settings& settings);

/// Whether no limit ended it. One within a constraint has come to its end too.
[[nodiscard]] bool has_ended(const CheckOutcome& outcome);

/// "servers 3, max_term 2". REQUIRES: no more bounds than rows.
[[nodiscard]] std::string bounds_text(const GrowingSearch::Rows& rows,
                                      const GrowingSearch::Bounds& bounds);

/// Where a bound begins: with the least that says something.
[[nodiscard]] int least_of(const Setting& bound);

/// The bounds that every check has which has them at all: servers and terms.
[[nodiscard]] GrowingSearch::Rows usual_bounds(SettingTable table);

/// Two digits and zeros: "410,000".
[[nodiscard]] std::string about_text(double states);

/// "0.25 s", "12 min".
[[nodiscard]] std::string time_text(double seconds);

/// What is expected, as `docs/schemas/common.json` describes it.
[[nodiscard]] nlohmann::ordered_json expected_json(const ExpectedCost& cost);

}  // namespace scrutineer::cli
