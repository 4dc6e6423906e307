#include "checks/sweep/results.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "model/contract.h"
#include "properties/ready_premises.h"

namespace scrutineer::sweep {
namespace {

// This must run before validation, which removes the witnesses from the outcome.
bool shows_two_elections(const Attempt& proof) {
  const auto& all = proof.outcome.properties;
  const auto witness = std::ranges::find(all, premise_of_sweep, &CheckedProperty::name);
  if (witness != all.end()) return witness->verdict == PropertyVerdict::holds;
  return kit::max_term_of(proof.check.settings) != 1;
}

}  // namespace

const CheckedProperty* Attempt::violated() const {
  const CheckedProperty* found = nullptr;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.verdict != PropertyVerdict::violated) continue;
    if (found == nullptr || (one.stops_search && !found->stops_search)) found = &one;
  }
  return found;
}

Proof::Proof(Attempt exhaustive)
    : attempt(std::move(exhaustive)), has_two_elections(shows_two_elections(attempt)) {
  SCRUTINEER_REQUIRES(attempt.is_exhaustive() && attempt.violated() == nullptr);
}

Finding Finding::of(Attempt violation, bool is_shortest) {
  SCRUTINEER_REQUIRES(violation.violated() != nullptr);
  const std::string name = violation.violated()->name;
  std::erase_if(violation.outcome.properties,
                [&](const CheckedProperty& one) { return one.name != name; });
  violation.check.properties.witnesses.clear();
  return {std::move(violation), is_shortest};
}

void Finding::add_need(std::string need, bool is_sure) {
  needs.push_back({std::move(need), is_sure});
}

void Finding::add_need(Fault fault, bool is_sure) {
  const kit::FaultRow& row = row_of(fault);
  needs.push_back(Need::of(fault, is_sure));
  if (row.is_switch()) advice = fmt::format("{}, say --set {}=false", row.advice, row.key);
}

void Finding::add_need_of_servers(int servers, bool is_sure) {
  constexpr std::array<std::string_view, servers_max + 1> words = {"no",   "one",  "two", "three",
                                                                   "four", "five", "six", "seven"};
  add_need(fmt::format("{} servers", words.at(at(servers))), is_sure);
}

void Finding::note_lost_state(Fault fault) {
  loses_state = true;
  advice = advice_on_lost_state(fault);
}

ResultTable::ResultTable(BoundsPlan its_plan) : plan(std::move(its_plan)) {
  SCRUTINEER_REQUIRES(!plan.bounds_to_try.empty());
  for (const Bounds& bounds : plan.bounds_to_try) results.push_back({bounds});
}

BoundsResult& ResultTable::result_at(const Bounds& bounds) {
  const auto found = std::ranges::find(results, bounds, &BoundsResult::bounds);
  return found != results.end() ? *found : results.emplace_back(BoundsResult{bounds});
}

std::vector<const BoundsResult*> ResultTable::validated_results() const {
  std::vector<const BoundsResult*> all;
  for (const BoundsResult& one : results) {
    if (one.is_validated()) all.push_back(&one);
  }
  return all;
}

bool ResultTable::has_partly_searched_bounds() const {
  return std::ranges::any_of(
      results, [](const BoundsResult& one) { return one.status == Status::hunted && !one.proof; });
}

}  // namespace scrutineer::sweep
