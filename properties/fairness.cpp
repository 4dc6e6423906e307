#include "properties/fairness.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/nearest_name.h"

namespace scrutineer {
namespace {

constexpr std::string_view no_assumption = "nothing";

Assumption assumption_named(std::string_view name) {
  std::vector<std::string_view> names;
  for (const AssumptionText& one : assumption_texts) names.push_back(one.name);
  const auto place = std::find(names.begin(), names.end(), name);
  if (place != names.end()) return static_cast<Assumption>(place - names.begin());
  throw UnknownFairness(fmt::format("unknown assumption '{}'{}; accepted: some of {}, or {}", name,
                                    did_you_mean(name, names), fmt::join(names, ", "),
                                    no_assumption));
}

}  // namespace

Fairness::Fairness(std::initializer_list<Assumption> some) {
  for (const Assumption one : some) add(one);
}

void Fairness::add(Assumption one) {
  bits_ |= bit_of(one);
  if (one == Assumption::chance) add(Assumption::fast);
  if (one == Assumption::fast) add(Assumption::delivery);
  if (one == Assumption::quiet) add(Assumption::alone);
}

Fairness Fairness::named(std::string_view names) {
  using enum Assumption;
  Fairness all(std::initializer_list<Assumption>{});
  if (names == no_assumption) return all;
  constexpr std::string_view between = " and ";
  while (true) {
    const std::size_t end = std::min(names.find(','), names.find(between));
    all.add(assumption_named(names.substr(0, end)));
    if (end == names.npos) break;
    names.remove_prefix(end + (names[end] == ',' ? 1 : between.size()));
    if (names.starts_with(' ')) names.remove_prefix(1);
  }
  if (all.has(chance) && (all.has(timers) || all.has(heartbeats))) {
    throw UnknownFairness(
        "chance lets everything happen that stays possible; accepted with it: restart, mutual");
  }
  if (all.has(quiet) && !all.has(delivery)) {
    throw UnknownFairness(
        "quiet waits for messages, which then have to arrive; accepted: with delivery");
  }
  if (all.has(fast) && all.has(alone)) {
    throw UnknownFairness(
        "alone and quiet are about messages that take any time; accepted: without fast and chance");
  }
  return all;
}

bool Fairness::is_told(Assumption one) const {
  const bool is_included = (one == Assumption::delivery && has(Assumption::fast)) ||
                           (one == Assumption::alone && has(Assumption::quiet));
  return has(one) && !is_included;
}

std::string Fairness::names() const {
  std::vector<std::string_view> all;
  for (std::size_t k = 0; k < assumption_texts.size(); ++k) {
    if (is_told(static_cast<Assumption>(k))) all.push_back(assumption_texts[k].name);
  }
  return all.empty() ? std::string(no_assumption) : fmt::format("{}", fmt::join(all, " and "));
}

std::string Fairness::sentences() const {
  std::vector<std::string_view> all;
  for (std::size_t k = 0; k < assumption_texts.size(); ++k) {
    if (is_told(static_cast<Assumption>(k))) all.push_back(assumption_texts[k].sentence);
  }
  return all.empty() ? "nothing has to happen" : fmt::format("{}", fmt::join(all, "; "));
}

}  // namespace scrutineer
