#include "programs/rules/calls.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/contract.h"
#include "programs/rules/view_fields.h"

namespace scrutineer::node {
namespace {

using Phase = OpenCall::Phase;

// Returns whether the counter was below its bound.
bool counts_up(int& counter, int bound) { return bound == no_bound || counter++ < bound; }

}  // namespace

std::vector<Setting> CallBounds::settings(const Environment& environment) {
  std::vector<Setting> all;
  if (environment.has_time()) {
    if (environment.has_service()) {
      all.push_back(any_setting("max_delay", no_bound, "ticks from a call to its reply, at most"));
    }
    all.push_back(any_setting("max_pause", 0, "ticks in a row that a node stands still, at most"));
    all.push_back(any_setting("max_drift", 0, "ticks that each clock misses in a run, at most"));
    all.push_back(any_setting("max_ticks", no_bound, "ticks in a run, at most"));
  }
  if (!environment.has_service()) return all;
  all.push_back(any_setting("max_failures", no_bound, "calls that fail in a run, at most"));
  all.push_back(integer_setting("max_orphans", 0, 3, 0,
                                "calls that a node has given up and that may still land, at most"));
  return all;
}

CallBounds CallBounds::of(const Settings& values, const Environment& environment) {
  CallBounds bounds;
  if (environment.has_service()) bounds.max_orphans = values["max_orphans"];
  if (!environment.has_time()) return bounds;
  if (environment.has_service()) bounds.max_delay = values["max_delay"];
  bounds.max_pause = values["max_pause"];
  bounds.max_drift = values["max_drift"];
  if (environment.age_max > 0 && bounds.max_drift == no_bound) {
    throw SettingError("max_drift",
                       "max_drift is any, and the node program asks for ages, which depend on how "
                       "far a clock is behind; accepted: a number");
  }
  if (environment.age_max == Environment::exact_ages && bounds.max_delay == no_bound) {
    throw SettingError("max_delay",
                       R"(max_delay is any, so ages have no end; accepted: a number, or "ages": N )"
                       "in the answer to hello, where N is the greatest age that matters");
  }
  return bounds;
}

CallRules::CallRules(const CallBounds& bounds, const Environment& environment,
                     const std::set<std::string>& names)
    : bounds_(bounds),
      age_max_(environment.age_max),
      reads_(environment.reads),
      names_(names.begin(), names.end()) {
  for (const std::string& name : names_) data_.push_back(number_of_json(name));
}

std::size_t CallRules::slot_of(const std::string& name) const {
  const auto found = std::ranges::find(names_, name);
  SCRUTINEER_REQUIRES(found != names_.end());
  return static_cast<std::size_t>(found - names_.begin());
}

std::string CallRules::suffix_of(std::size_t slot) const {
  if (!is_orphan(slot)) return names_[slot].empty() ? "" : identifier_of("_" + names_[slot]);
  return slot == names_.size() ? "Orphan" : fmt::format("Orphan_{}", slot - names_.size() + 1);
}

// ---- in a node's value

// Calls visit(name, slot, number, least, greatest) for each number that these bounds need.
template <class Visit>
void CallRules::for_each_number(Pending& pending, const Visit& visit) const {
  pending.slots.resize(slots());
  if (bounds_.max_pause > 0) visit("overdue", slots(), pending.overdue, 0, bounds_.max_pause);
  if (bounds_.max_drift > 0) visit("missed", slots(), pending.missed, 0, bounds_.max_drift);
  for (std::size_t slot = 0; slot < slots(); ++slot) {
    OpenCall& call = pending.slots[slot];
    visit("phase", slot, call.phase, 0, static_cast<int>(Phase::none));
    visit("body", slot, call.body, 0, no_bound);
    if (bounds_.max_delay > 0) visit("waited", slot, call.waited, 0, bounds_.max_delay);
    if (age_max_ > 0) visit("age", slot, call.age, -bounds_.max_drift, age_max_);
  }
}

void CallRules::add_fields(std::vector<kit::FieldPlace>& fields) {
  first_field_ = fields.size();
  Pending none;
  for_each_number(none, [&](std::string name, std::size_t slot, auto&, int least, int greatest) {
    if (slot < slots()) name = fmt::format("call{}_{}", suffix_of(slot), name);
    const bool is_datum = greatest == no_bound;
    kit::FieldPlace field = field_of(texts_.emplace_back(field_name(name, fields)),
                                     is_datum ? kit::FieldKind::datum : kit::FieldKind::number, {});
    if (!is_datum) field.limit = field.most = at(greatest - least);
    field.is_hidden = true;
    fields.push_back(field);
  });
}

Pending CallRules::read(std::span<const kit::FieldPlace> fields, kit::Value node) const {
  Pending pending;
  auto field = fields.subspan(first_field_).begin();
  for_each_number(pending, [&](const char*, std::size_t, auto& number, int least, int) {
    kit::assign(number, field++->number_in(node) + static_cast<std::uint64_t>(least));
  });
  return pending;
}

void CallRules::write(std::span<const kit::FieldPlace> fields, Pending pending,
                      kit::ValueEditor& node) const {
  pending.slots.resize(slots());
  std::sort(pending.slots.begin() + std::ssize(names_), pending.slots.end());
  auto field = fields.subspan(first_field_).begin();
  for_each_number(pending, [&](const char*, std::size_t, auto& number, int least, int) {
    node.set(*field++, static_cast<std::uint64_t>(number) - static_cast<std::uint64_t>(least));
  });
}

// ---- steps

void CallRules::send(Pending& pending, const Sent& call) const {
  const std::size_t slot = slot_of(call.call);
  abandon(pending, slot);
  pending.slots[slot] = {Phase::asked, call.body, 0, std::min(pending.missed, age_max_)};
}

void CallRules::serve(Pending& pending, std::size_t slot, std::uint64_t reply) const {
  OpenCall& call = pending.slots[slot];
  call = is_orphan(slot)
             ? OpenCall{}
             : OpenCall{Phase::answered, reply, call.waited, age_max_ > 0 ? -pending.missed : 0};
}

bool CallRules::is_read(const OpenCall& call) const {
  return std::ranges::any_of(reads_, [&](const std::string& type) {
    const auto body = nlohmann::json::parse(kit::datum_of(call.body).json);
    return body.contains("type") && body["type"] == nlohmann::json(type);
  });
}

void CallRules::abandon(Pending& pending, std::size_t slot) const {
  const OpenCall call = std::exchange(pending.slots[slot], {});
  const auto free =
      std::find(pending.slots.begin() + std::ssize(names_), pending.slots.end(), OpenCall{});
  if (call.phase == Phase::asked && free != pending.slots.end() && !is_read(call)) *free = call;
}

void CallRules::crash(Pending& pending) const {
  pending.overdue = 0;
  for (std::size_t slot = names_.size(); slot-- > 0;) abandon(pending, slot);
}

std::string_view CallRules::tick(Pending& pending, bool has_due, bool is_late) const {
  if (is_late && !counts_up(pending.missed, bounds_.max_drift)) return "max_drift";
  for (OpenCall& call : pending.slots) {
    if (call.phase == Phase::none) continue;
    if (!counts_up(call.waited, bounds_.max_delay)) return "max_delay";
    if (call.age < age_max_ && !(is_late && call.phase == Phase::answered)) ++call.age;
  }
  return has_due && !counts_up(pending.overdue, bounds_.max_pause) ? "max_pause" : "";
}

}  // namespace scrutineer::node
