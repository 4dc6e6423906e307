#include "programs/rules/calls.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/contract.h"
#include "model/kit/bounds.h"
#include "model/kit/condition.h"
#include "programs/rules/view_fields.h"

namespace scrutineer::node {
namespace {

using Phase = OpenCall::Phase;

// Returns whether the counter was below its bound.
bool counts_up(int& counter, int bound) { return bound == no_bound || counter++ < bound; }

// Returns the seconds from now to the latest timestamp in a body, if it has any.
std::optional<double> latest_timestamp_in(const nlohmann::json& value) {
  if (!value.is_structured()) return std::nullopt;
  if (value.contains("now") && value["now"].is_number()) return value["now"].get<double>();
  std::optional<double> latest;
  for (const nlohmann::json& part : value) latest = std::max(latest, latest_timestamp_in(part));
  return latest;
}

}  // namespace

std::string name_of_connection(ServerId node, std::string_view call) {
  return fmt::format("n{} {}", node, call);
}

std::vector<Setting> CallBounds::settings(const Environment& environment) {
  std::vector<Setting> all;
  using enum kit::Fault;
  for (const kit::FaultRow& row :
       kit::faults_in_stored_order({slow_call, pause, slow_clock, failed_call, orphan})) {
    if (row.fault == failed_call && environment.has_time())
      all.push_back(any_setting("max_ticks", no_bound, "ticks in a run, at most"));
    if (environment.meets(row.needs)) all.push_back(row.setting());
  }
  if (!environment.has_connections) return all;
  all.push_back(
      integer_setting(linger_key, 0, linger_max, 0,
                      "ticks for which the store keeps the locks of a broken connection"));
  return all;
}

CallBounds CallBounds::of(const Settings& values, const Environment& environment) {
  CallBounds bounds;
  if (environment.has_service()) bounds.max_orphans = values["max_orphans"];
  if (!environment.has_time()) return bounds;
  if (environment.has_service()) bounds.max_delay = values["max_delay"];
  bounds.max_pause = values["max_pause"];
  bounds.max_drift = values["max_drift"];
  if (environment.has_connections) {
    bounds.linger = values[linger_key];
    bounds.memory = find_setting(values.table(), "memory") == nullptr ? 0 : values["memory"];
    return bounds;
  }
  bounds.has_rejections = !environment.hosted.empty() &&
                          find_setting(values.table(), "store_errors") != nullptr &&
                          values["store_errors"] != 0;
  if (environment.age_max > 0 && bounds.max_drift == no_bound) {
    throw SettingError("max_drift",
                       "max_drift is any, and the node program asks for ages, which depend on how "
                       "far a clock is behind; accepted: a time");
  }
  if (environment.age_max == Environment::exact_ages && bounds.max_delay == no_bound) {
    throw SettingError("max_delay",
                       R"(max_delay is any, so ages have no end; accepted: a time, or "ages": N )"
                       "in the answer to hello, where N is the greatest age that matters");
  }
  return bounds;
}

CallRules::CallRules(const CallBounds& bounds, const Environment& environment,
                     const std::set<std::string>& names)
    : bounds_(bounds),
      age_max_(environment.age_max),
      has_connections_(environment.has_connections),
      tick_seconds_(environment.tick_seconds()),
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
  if (has_connections_) {
    const int all = (1 << std::max<std::size_t>(names_.size(), 1)) - 1;
    visit("closed", slots(), pending.endings.closed, 0, all);
    visit("broken", slots(), pending.endings.broken, 0, all);
    visit("crashed", slots(), pending.endings.has_crashed, 0, 1);
  }
  for (std::size_t slot = 0; slot < slots(); ++slot) {
    OpenCall& call = pending.slots[slot];
    visit("phase", slot, call.phase, 0, static_cast<int>(Phase::none));
    visit("body", slot, call.body, 0, no_bound);
    if (bounds_.max_delay > 0) visit("waited", slot, call.waited, 0, bounds_.max_delay);
    if (age_max_ > 0) visit("age", slot, call.age, -std::max(bounds_.max_drift, 0), age_max_);
    if (!has_connections_) continue;
    visit("held", slot, call.is_held, 0, 1);
    visit("cancelled", slot, call.is_cancelled, 0, 1);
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

// Most bodies have no timestamp, and their ages would only multiply the states.
int CallRules::age_max_of(std::uint64_t body) const {
  if (bounds_.memory == no_bound) return age_max_;
  const std::string& text = kit::datum_of(body).json;
  if (text.find(R"("now":)") == std::string::npos) return 0;
  const std::optional<double> latest = latest_timestamp_in(nlohmann::json::parse(text));
  if (!latest) return 0;
  const double ticks = std::ceil(*latest / tick_seconds_) + bounds_.memory + 1;
  return static_cast<int>(std::clamp<double>(ticks, 1, age_max_));
}

int CallRules::first_age_of(std::uint64_t body, int clock_offset) const {
  const int most = age_max_of(body);
  if (most == 0) return 0;
  if (bounds_.max_drift == no_bound) {
    throw kit::RuleFault(
        "max_drift is any, but a call has a timestamp, whose age depends on how "
        "far a clock is behind; accepted: a time");
  }
  return std::min(clock_offset, most);
}

// A client that closes a connection during a call has given up on the network.
void CallRules::take_notice(Pending& pending, const Sent& notice) const {
  const std::size_t slot = slot_of(notice.call);
  OpenCall& open = pending.slots[slot];
  if (notice.type == "Cancel") {
    open.is_held = false;
    open.is_cancelled = open.phase == Phase::asked;
  } else if (open.phase == Phase::none) {
    pending.endings.closed |= 1 << slot;
  } else {
    fail(pending, slot);
  }
}

void CallRules::send(Pending& pending, const Sent& call) const {
  if (is_notice(call)) return take_notice(pending, call);
  const std::size_t slot = slot_of(call.call);
  abandon(pending, slot);
  pending.slots[slot] = {Phase::asked, call.body, 0, first_age_of(call.body, pending.missed)};
}

Request CallRules::request_for(ServerId node, const Pending& pending, std::size_t slot,
                               bool may_stall) const {
  const OpenCall& call = pending.slots[slot];
  Request request{
      .kind = Request::Kind::deliver, .server = node, .what = call.body, .age = call.age};
  if (may_stall) request.caller = Request::Caller::lets_stall;
  if (call.is_cancelled) request.caller = Request::Caller::cancels;
  if (has_connections_ && is_orphan(slot)) request.caller = Request::Caller::is_gone;
  return request;
}

void CallRules::serve(Pending& pending, std::size_t slot,
                      std::optional<std::uint64_t> reply) const {
  OpenCall& call = pending.slots[slot];
  if (is_orphan(slot)) {
    call = {};
  } else if (reply) {
    call = {Phase::answered, *reply, call.waited, first_age_of(*reply, -pending.missed)};
  } else {
    call = {.phase = Phase::asked, .body = call.body, .waited = call.waited, .is_held = true};
  }
}

// The server keeps nothing of a connection without a session or a waiting call. A search saves the
// step that tells it of such an end; a simulation has no bodies here to look at.
void CallRules::fail(Pending& pending, std::size_t slot) const {
  const OpenCall& call = pending.slots[slot];
  if (has_connections_ &&
      (bounds_.memory == no_bound || call.is_held || call.is_cancelled ||
       kit::datum_of(call.body).json.find(R"("session":)") != std::string::npos))
    pending.endings.broken |= 1 << slot;
  abandon(pending, slot);
}

bool CallRules::is_read(const OpenCall& call) const {
  return std::ranges::any_of(reads_, [&](const std::string& type) {
    const auto body = nlohmann::json::parse(kit::datum_of(call.body).json);
    return body.contains("type") && body["type"] == nlohmann::json(type);
  });
}

void CallRules::abandon(Pending& pending, std::size_t slot) const {
  OpenCall call = std::exchange(pending.slots[slot], {});
  if (call.is_held) return;
  call.is_cancelled = false;
  const auto free =
      std::find(pending.slots.begin() + std::ssize(names_), pending.slots.end(), OpenCall{});
  if (call.phase == Phase::asked && free != pending.slots.end() && !is_read(call)) *free = call;
}

void CallRules::crash(Pending& pending) const {
  pending.overdue = 0;
  pending.endings.has_crashed = has_connections_;
  for (std::size_t slot = names_.size(); slot-- > 0;) abandon(pending, slot);
}

std::string_view CallRules::tick(Pending& pending, bool has_due, bool is_late) const {
  if (!pending.endings.is_empty()) return unheard_ending;
  if (is_late && !counts_up(pending.missed, bounds_.max_drift)) return "max_drift";
  for (OpenCall& call : pending.slots) {
    if (call.phase == Phase::none || call.is_held) continue;
    if (!counts_up(call.waited, bounds_.max_delay)) return "max_delay";
    if (call.age < age_max_of(call.body) && !(is_late && call.phase == Phase::answered)) ++call.age;
  }
  return has_due && !counts_up(pending.overdue, bounds_.max_pause) ? "max_pause" : "";
}

// ---- what the server hears of connections

nlohmann::json CallRules::body_for(const Endings& endings,
                                   std::span<const std::string> names) const {
  nlohmann::json body = {{"type", "Close"}, {"linger", bounds_.linger}};
  for (const auto& [member, mask] :
       {std::pair("closed", endings.closed), std::pair("broken", endings.broken)}) {
    std::set<std::string> chosen;
    for (std::size_t slot = 0; slot < names.size(); ++slot) {
      if ((mask >> slot & 1) != 0) chosen.insert(names[slot]);
    }
    if (!chosen.empty()) body[member] = chosen;
  }
  if (endings.has_crashed) body["crashed"] = true;
  return body;
}

nlohmann::json CallRules::body_of_break(const std::string& name) const {
  return {{"type", "Break"}, {"connection", name}, {"linger", bounds_.linger}};
}

}  // namespace scrutineer::node
