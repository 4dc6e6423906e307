#include "model/kit/bounds.h"

#include <algorithm>

#include <fmt/format.h>

#include "model/kit/links.h"
#include "model/kit/renaming.h"
#include "model/kit/shapes.h"
#include "model/servers.h"

namespace scrutineer::kit {
namespace {

Setting choice(std::string_view key, std::vector<std::string_view> choices,
               std::string_view sentence) {
  const int last = static_cast<int>(choices.size()) - 1;
  return {key, SettingType::choice, 0, last, std::move(choices), sentence, 0};
}

Setting optional(Setting setting) {
  setting.is_optional = true;
  return setting;
}

bool is_own_budget(std::string_view name) { return !own_budget_key(name).empty(); }

int value_or_0(const Settings& settings, std::string_view key) {
  return find_setting(settings.table(), key) == nullptr ? 0 : settings[key];
}

}  // namespace

Setting max_queue_setting() {
  return optional(integer_setting("max_queue", 1, 7, Bounds{}.max_queue, queue_sentence));
}
Setting budget_setting(std::string_view key) {
  return bound_setting(key, "how often this input happens in a run, at all nodes together");
}
std::string_view own_budget_key(std::string_view name) {
  for (const FaultRow& row : faults) {
    if (row.has_budget() && row.budget == name) return row.key;
  }
  if (name == failure_budget) return row_of(Fault::failed_call).key;
  return name == tick_budget ? "max_ticks" : "";
}
std::string budget_key(std::string_view name) {
  return is_own_budget(name) ? std::string(own_budget_key(name))
                             : fmt::format("{}{}", budget_prefix, name);
}
std::string budget_text(const std::string& name) {
  if (!is_own_budget(name)) return "inputs " + name;
  std::string text = name.substr(1, name.size() - 2);
  std::ranges::replace(text, '_', ' ');
  return text;
}
Setting FaultRow::setting() const {
  if (most == no_bound) return any_setting(key, usual, sentence);
  Setting row = integer_setting(key, 0, most, usual, sentence);
  row.is_optional = row.is_off_at_0 = has_budget();
  row.alias = alias;
  return row;
}
const Setting* FaultRow::setting_in(SettingTable table) const {
  const Setting* const row = find_setting(table, alias.empty() ? key : alias);
  if (row == nullptr || (has_budget() && !row->is_off_at_0)) return nullptr;
  return is_switch() && row->type != SettingType::boolean ? nullptr : row;
}
std::vector<FaultRow> faults_in_stored_order(std::initializer_list<Fault> first) {
  std::vector<FaultRow> all(faults.begin(), faults.end());
  std::ranges::stable_sort(all, {}, [&](auto& one) { return std::ranges::find(first, one.fault); });
  return all;
}
bool Bounds::has_budget(std::string_view name) const {
  return std::ranges::any_of(max_inputs, [&](const auto& one) { return one.first == name; });
}
Setting terms_setting() {
  return optional(choice("terms", {"bounded", "relative"},
                         "bounded: terms up to max_term; relative: any number of terms, while no "
                         "server is max_term behind another"));
}
Setting max_lag_setting() {
  return optional(integer_setting("max_lag", 0, span_max - 1, 0,
                                  "any number of terms, with servers at most this many terms "
                                  "apart; 0: use terms and max_term"));
}
Setting max_losses_setting() {
  return optional(integer_setting(
      "max_losses", 0, 7, 1,
      "most losses before a trap; a loss takes all messages in flight, or all on one link"));
}

const Setting& failing_links_setting() {
  static const Setting row = [] {
    Setting one = bound_setting("failing_links", "the only links that fail, all at once");
    one.type = SettingType::text;
    one.min = one.max = no_bound;
    one.form =
        "none; each; each-one-way; groups, as n1,n2/n3; or links, as n1-n2 (both ways) and "
        "n1>n2, with commas";
    one.spelled = spelled_links;
    return one;
  }();
  return row;
}

Bounds with_failing_links(Bounds bounds, int value) {
  if (value == no_bound) return bounds;
  bounds.failing_links = value_text(failing_links_setting(), value);
  bounds.cut = CutKind::groups;
  bounds.max_cuts = std::max(bounds.max_cuts, 1);
  if (names_every_set(bounds.failing_links)) {
    require_few_sets(bounds);
    return bounds;
  }
  const LinkSet links = splits_of(bounds).back();
  for (const auto& [from, to] : all_links(servers_max)) {
    if (std::max(from, to) <= bounds.servers || !links.contains(from, to)) continue;
    throw SettingError(
        "failing_links",
        fmt::format("failing_links names n{}, and servers is {}; accepted: n1 to n{}",
                    std::max(from, to), bounds.servers, bounds.servers));
  }
  return bounds;
}

std::vector<Setting> surrounding_settings(const Surroundings& of) {
  std::vector<Setting> all = {
      integer_setting("servers", 1, servers_max, 3, "how many servers, n1 to nN"),
      integer_setting("max_term", 1, terms_max, 2, "the greatest term"),
      row_of(Fault::crash).setting(),
      row_of(Fault::partition).setting(),
      choice("network", {"duplicating", "at-most-once", "rpc", "fifo"}, network_sentence),
      max_queue_setting(),
      choice("cut", {"groups", "links"},
             "a partition into groups, or one direction of one link at a time"),
      choice("cut_messages", {"lost", "held"}, "what a failed link does to its messages"),
      choice("timeouts", {"any", "suspect"},
             "at any moment, or only when the server hears nobody that it waits for")};
  if (!of.has_suspicion) all.pop_back();
  if (of.has_terms) {
    all.insert(all.end(), {terms_setting(), max_lag_setting()});
  } else {
    all.erase(all.begin() + 1);
  }
  all.insert(all.end(), {max_losses_setting(), failing_links_setting()});
  return all;
}

Bounds bounds_of(const Settings& settings) {
  const auto is_second = [&](std::string_view key) { return value_or_0(settings, key) == 1; };
  Bounds bounds;
  bounds.servers = settings["servers"];
  bounds.max_crashes = settings["max_crashes"];
  bounds.max_cuts = settings["max_cuts"];
  bounds.network = static_cast<Network>(settings["network"]);
  bounds.cut = is_second("cut") ? CutKind::links : CutKind::groups;
  bounds.cut_messages = is_second("cut_messages") ? CutMessages::held : CutMessages::lost;
  bounds.needs_suspicion = is_second("timeouts");
  bounds.max_queue = settings["max_queue"];
  const auto add_budget = [&](const Setting& row, std::string_view name) {
    if (bounds.max_inputs.size() == budgets_max) {
      throw SettingError(std::string(row.key),
                         std::string(row.key) + " is one budget too many; accepted: 8");
    }
    bounds.max_inputs.emplace_back(name, settings.get(row));
  };
  for (const Setting& row : settings.table()) {
    if (settings.get(row) == no_bound) continue;
    if (row.key.starts_with(budget_prefix)) add_budget(row, row.key.substr(budget_prefix.size()));
    for (const std::string_view name : {failure_budget, tick_budget}) {
      if (row.says_any && row.key == budget_key(name)) add_budget(row, name);
    }
  }
  static const std::vector<FaultRow> in_order = faults_in_stored_order(
      {Fault::signal, Fault::failed_write, Fault::failed_dial, Fault::preemption});
  for (const FaultRow& fault : in_order) {
    const Setting* const row = fault.has_budget() ? fault.setting_in(settings.table()) : nullptr;
    if (row != nullptr && settings.get(*row) > 0) add_budget(*row, fault.budget);
  }
  const Setting* const failing = find_setting(settings.table(), failing_links_setting().key);
  return with_failing_links(bounds, failing == nullptr ? no_bound : settings.get(*failing));
}

int max_term_of(const Settings& settings) { return value_or_0(settings, "max_term"); }

bool has_relative_terms(const Settings& settings) {
  return value_or_0(settings, "terms") == 1 || value_or_0(settings, "max_lag") > 0;
}

int span_of(const Settings& settings) {
  const int lag = value_or_0(settings, "max_lag");
  return lag > 0 ? lag + 1 : max_term_of(settings);
}

Settings with_last_term(Settings settings, int term) {
  for (const auto& [key, value] : {std::pair("max_term", term), {"terms", 0}, {"max_lag", 0}}) {
    if (const Setting* row = find_setting(settings.table(), key)) settings.set(*row, value);
  }
  return settings;
}

}  // namespace scrutineer::kit
