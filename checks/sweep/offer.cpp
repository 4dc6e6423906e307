#include "checks/sweep/offer.h"

#include <algorithm>

#include "checks/cover/cover_check.h"
#include "checks/sweep/rising_bounds.h"
#include "model/contract.h"
#include "properties/ready_premises.h"

namespace scrutineer::sweep {
namespace {

served::Settings rules_of(const Check& check) {
  SCRUTINEER_REQUIRES(check.protocol->rulebook() != nullptr);
  return check.protocol->rulebook()->configured(check.settings, check.properties.names);
}

}  // namespace

Strategies Offer::strategies() const { return {rising_bounds()}; }

BoundsPlan Offer::plan(PlanBuilder& builder, const Check& usual) const {
  builder.add(usual, "servers", &BoundsPreset::servers);
  builder.keep_servers(usual);
  const Assignments room = add_axes(builder, usual);
  if (kit::bounds_of(usual.settings).has_queues()) {
    builder.add(usual, "max_queue", &BoundsPreset::queue, usual.settings["max_queue"]);
  }
  const Check roomy = builder.check_with(room);
  builder.plan.lacks_terms = lacks_terms(roomy);
  if (!builder.plan.lacks_terms) builder.plan.unobservable_reason = unobservable_reason(roomy);
  builder.plan.has_covers = is_for_cover(roomy);
  return builder.finish(usual);
}

Assignments Offer::add_axes(PlanBuilder& builder, const Check& usual) const {
  builder.add(usual, "max_term", &BoundsPreset::terms);
  const Setting* const entries = find_setting(usual.settings.table(), "max_entries");
  if (entries != nullptr && usual.settings.get(*entries) > 0) {
    builder.add(usual, "max_entries", &BoundsPreset::entries);
  }
  builder.add(usual, Fault::crash);
  return {};
}

const Offer& offer_of(const Check& check) {
  const Offer* const offer = check.protocol->sweep_offer();
  if (offer == nullptr) throw kit::RuleFault("a sweep needs a protocol of nodes and messages");
  return *offer;
}

bool is_for_cover(const Check& check) {
  if (!check.protocol->obstacle_to_cover(check.settings, check.properties).empty()) return false;
  const served::Settings here = rules_of(check);
  return cover::is_promising(*here.machine, here.rulebook->chosen(check.properties, here));
}

bool shows_elections(const Check& check) {
  const std::vector<std::string_view> members = ready_members_in(*rules_of(check).rules);
  return std::ranges::count(members, "role") > 0 && std::ranges::count(members, "term") > 0;
}

std::vector<std::string> faults_left_out(std::span<const Check* const> checks) {
  std::vector<std::string> all;
  if (checks.empty()) return all;
  const auto any = [&](const auto& predicate) {
    return std::ranges::any_of(checks, [&](const Check* one) { return predicate(*one); });
  };
  for (const kit::FaultRow& row : kit::faults) {
    const auto allows = [&](const Check& one) {
      return one.settings.get(*row.setting_in(one.settings.table())) != 0;
    };
    if (any([&](const Check& one) { return offer_of(one).can_happen(row.fault, one); }) &&
        !any(allows))
      all.emplace_back(row.name);
  }
  // A cover proves all kinds of network, but a gate repeats it only with the network in its
  // settings.
  const auto has = [&](kit::Network network) {
    return any([&](const Check& one) { return kit::bounds_of(one.settings).network == network; });
  };
  if (!has(kit::Network::duplicating)) all.emplace_back(row_of(Fault::duplicate).name);
  if (has(kit::Network::fifo)) all.emplace_back(row_of(Fault::reordering).name);
  return all;
}

}  // namespace scrutineer::sweep
