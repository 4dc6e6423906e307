// What follows from the lists of members alone. (Proofs by causes are in `proof.cpp`.)
#include "traces/kit/phrases.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/texts.h"
#include "traces/kit/rulebook.h"
#include "traces/proofs/ready.h"
#include "traces/text/amounts.h"

namespace scrutineer::served {
namespace {

// "the role of n2 is leader and ..."; the first few.
std::string differences(const Settings& there, const State& here, const State& other) {
  constexpr std::size_t shown_max = 2;
  std::vector<std::string> parts;
  for (const kit::Change& change : changes_between(here, other, there)) {
    if (parts.size() == shown_max) break;
    parts.push_back(fmt::format("{} is {}", change.what, change.after));
  }
  return fmt::format("{}", fmt::join(parts, " and "));
}

// Both ways.
Phrases::Signs signs_by_members(std::span<const kit::FieldPlace> fields, kit::Value value) {
  const std::string text = kit::describe("", ShownFields(fields).fields, value);
  return text.empty() ? Phrases::Signs{"-", "-"} : Phrases::Signs{text.substr(1), text.substr(1)};
}

}  // namespace

ShownFields::ShownFields(std::span<const kit::FieldPlace> all) {
  std::ranges::remove_copy_if(all, std::back_inserter(fields), &kit::FieldPlace::is_hidden);
  const auto lead_with = [&](kit::FieldKind kind, std::string_view name) {
    const auto rest = fields.begin() + static_cast<std::ptrdiff_t>(leading);
    const auto found = std::find_if(rest, fields.end(), [&](const kit::FieldPlace& one) {
      return one.kind == kind && one.member.empty() &&
             (name.empty() ? !one.is_quiet : one.name == name);
    });
    if (found == fields.end()) return false;
    std::rotate(rest, found, found + 1);
    ++leading;
    return true;
  };
  if (!lead_with(kit::FieldKind::choice, "role")) lead_with(kit::FieldKind::choice, "");
  lead_with(kit::FieldKind::term, "term");
}

void ShownFields::set_change(LaneState& lane, kit::Value before, kit::Value after,
                             const std::set<std::string_view>* also) const {
  const std::optional<std::string> text = change_text(before, after, also);
  lane.is_same_view = !text;
  lane.change = text.value_or("(same view)");
}

std::optional<std::string> ShownFields::change_text(kit::Value before, kit::Value after,
                                                    const std::set<std::string_view>* also) const {
  const std::span<const kit::FieldPlace> all = fields;
  std::vector<std::string> parts;
  bool is_changed = also != nullptr && leading > 0;
  for (std::size_t k = 0, end = 0; k < all.size(); k = end) {
    const kit::FieldPlace& first = all[k];
    const bool is_whole = first.member.empty();
    end = k + 1;
    while (!is_whole && end < all.size() && all[end].member == first.member) ++end;
    const auto member = all.subspan(k, end - k);
    const bool is_named = also != nullptr && std::ranges::any_of(member, [&](const auto& part) {
                            return also->contains(part.name);
                          });
    if (!is_named && kit::numbers_in(member, before) == kit::numbers_in(member, after)) continue;
    is_changed = true;
    if (k < leading) continue;
    if (const auto own = own_text && is_whole ? own_text(first, after) : std::nullopt) {
      parts.push_back(fmt::format("{} {}", first.called(), *own));
      continue;
    }
    // describe() leaves out a member that is back at its initial value.
    std::string text = kit::describe("", member, after);
    if (text.empty()) {
      const bool says_all = is_whole && first.kind == kit::FieldKind::flag && !first.words.empty();
      if (!says_all) text = fmt::format(" {}", is_whole ? first.called() : first.member);
      text += (is_whole && first.kind == kit::FieldKind::term ? " t" : " ") +
              kit::text_of(member, 0, after);
    }
    parts.insert(first.name == "up" ? parts.begin() : parts.end(), text.substr(1));
  }
  if (!is_changed) return std::nullopt;
  if (leading > 0)
    parts.insert(parts.begin(), kit::describe("", all.first(leading), after).substr(1));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::size_t Fork::steps_before() const {
  const auto end = run.step_of.begin() + static_cast<std::ptrdiff_t>(step() - 1);
  return run.step_of.begin() == end ? 0 : *std::max_element(run.step_of.begin(), end);
}

std::vector<std::size_t> steps_left_out(const Fork& fork) {
  std::vector<std::size_t> steps;
  for (std::size_t k = fork.step() + 1; k <= fork.run.step_of.size(); ++k) {
    if (fork.run.step_of[k - 1] == 0) steps.push_back(k);
  }
  return steps;
}

// One that is as in the beginning says nothing, unless it is a choice or a term.
std::string Phrases::text_of(const Settings&, const kit::FieldPlace& field,
                             kit::Value value) const {
  const std::uint64_t number = field.number_in(value);
  const bool is_always = !field.is_quiet && (field.kind == kit::FieldKind::choice ||
                                             field.kind == kit::FieldKind::term);
  return !is_always && number == field.made ? "" : kit::text_of(field, number);
}

Phrases::Signs Phrases::signs_of(const Settings& settings, kit::Value node) const {
  return signs_by_members(settings.rules->node_fields(), node);
}
Phrases::Signs Phrases::signs_of_service(const Settings& settings, std::size_t service,
                                         kit::Value state) const {
  return signs_by_members(settings.rules->services()[service].fields, state);
}

Phrases::Signs Phrases::key(const Settings&) const {
  constexpr std::string_view text = "members that have their initial value are not shown";
  return {std::string(text), std::string(text)};
}

bool Phrases::has_lane(const Settings&, std::size_t) const { return true; }

std::vector<Phrases::Derived> Phrases::derived(const Settings&, const State&) const { return {}; }

std::string_view Phrases::remark_on_record(const ServerSet&) const { return ""; }

// What became history: "elected in term 1: n1 n3", "decided index 1 ...".
std::vector<std::string> Phrases::remarks(const Settings& settings, const State& before,
                                          const Action&, const State& after) const {
  const kit::Protocol& protocol = *settings.rules;
  std::vector<std::string> texts;
  for (unsigned k = 0; k < protocol.records(); ++k) {
    const ServerSet now = recorded(after, k);
    if (now == recorded(before, k)) continue;
    const std::string names = kit::names_in(now);  // in braces
    texts.push_back(fmt::format("{}: {}{}", protocol.record_text(k),
                                names.substr(1, names.size() - 2), remark_on_record(now)));
  }
  for (const kit::Value mark : after.marks) {
    if (std::binary_search(before.marks.begin(), before.marks.end(), mark)) continue;
    texts.push_back(kit::describe(protocol.mark_name(), protocol.mark_fields(), mark));
  }
  return texts;
}

scrutineer::Settings Phrases::right(const scrutineer::Settings& values) const {
  scrutineer::Settings right = values;
  for (const Setting& row : values.table()) {
    if (row.key.starts_with(guard_prefix)) right.set(row, row.usual);
  }
  return right;
}

BrokenRule Phrases::broken(const Setting& row, const scrutineer::Settings& values,
                           const scrutineer::Settings& right) const {
  const std::string name(row.key.substr(row.key.find('.') + 1));
  const bool is_choice = row.type == SettingType::choice;
  return {std::string(row.key), name,
          fmt::format("The guard {} is {}", name, is_choice ? value_text(row, values) : "off"),
          std::string(row.sentence), is_choice ? value_text(row, right) : "on"};
}

// Without what only broken rules look at.
State Phrases::comparable(const Settings&, const Settings& there, State state) const {
  for (ServerId i = 1; i <= there.machine->bounds().servers; ++i) {
    state.node[at(i)] = without_aside(*there.rules, state.node[at(i)]);
  }
  return state;
}

Sentences Phrases::proof(const Settings& settings, const Trial& trial, const WorldPath& path,
                         const std::vector<std::size_t>& numbers) const {
  return proofs::ready_proof({settings.rulebook->catalogue, trial.machine(), path, numbers},
                             trial.property().name);
}

nlohmann::ordered_json Phrases::recording(const Settings&, const Path<Model>&) const { return {}; }

bool Phrases::falls_away(const Settings&, const State&, const Action&) const { return false; }

std::vector<Sentence> Phrases::allowance(std::string_view, bool) const { return {}; }

std::string Phrases::difference(const Fork& fork, Citations& cite) const {
  const std::string when = cite.step(fork.step());
  if (!fork.is_possible()) {
    return fmt::format("{} is not possible: {}", when,
                       conditions_of(fork.there, fork.before(), fork.action()).refusal());
  }
  const State& here = state_after(fork.slice.path, fork.step());
  return fmt::format("after {} {}", when,
                     differences(fork.there, comparable(fork.here, fork.there, here),
                                 comparable(fork.here, fork.there, fork.after())));
}

std::string Phrases::consequence(const Fork& fork, Citations& cite) const {
  const std::vector<std::size_t> missing = steps_left_out(fork);
  const std::string then =
      missing.empty() ? "In the end"
                      : fmt::format("Then {} {} not possible, and in the end", cite.steps(missing),
                                    missing.size() == 1 ? "is" : "are");
  return fmt::format("{} {} holds.", then, fork.property);
}

std::string Phrases::bounds_text(const scrutineer::Settings& values,
                                 std::optional<int> max_lag) const {
  const kit::Bounds bounds = kit::bounds_of(values);
  return settings_text(values, [&](const Setting& row, std::string usual) {
    if (row.key == "max_term" && max_lag) return fmt::format("max_lag {}", *max_lag);
    if (row.key == "max_cuts") return fmt::format("max_cuts {}", bounds.max_cuts);
    const bool is_of_terms = row.key == "terms" || row.key == "max_lag";
    const bool is_idle = row.key == "max_losses" || (is_of_terms && values.get(row) == 0) ||
                         (bounds.max_cuts == 0 && row.key.starts_with("cut")) ||
                         (!bounds.failing_links.empty() && row.key == "cut") ||
                         (!bounds.has_queues() && row.key == "max_queue") ||
                         (row.is_off_at_0 && values.get(row) == 0) || !matters(row);
    return is_idle ? std::string() : std::move(usual);
  });
}

std::vector<std::string_view> Phrases::shown_properties(const Catalogue& protocol,
                                                        const scrutineer::Settings&,
                                                        std::string_view property) const {
  std::vector<std::string_view> names = protocol.property_names();
  const auto found = std::find(names.begin(), names.end(), property);
  if (found != names.end()) std::rotate(names.begin(), found, found + 1);
  return names;
}

std::optional<nlohmann::json> Phrases::migrated(const nlohmann::json&) const {
  return std::nullopt;
}

}  // namespace scrutineer::served
