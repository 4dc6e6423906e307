#include "checks/sweep/ladder.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/protocols/kit_subject.h"
#include "checks/sweep/faults.h"
#include "checks/sweep/searches.h"
#include "model/user_text.h"
#include "programs/checked_program.h"

namespace scrutineer::sweep {
namespace {

enum Column : std::uint8_t {
  of_servers,
  of_terms,
  of_entries,
  of_crashes,
  of_budgets,
  of_queue,
  of_delays,
  of_events  // one for each of `events()`
};

// Servers; terms and entries beyond the first state; crashes; the budget of an endless input; the
// room of a queue beyond the target's own; and where a row has any, delays, signals, failed writes
// and failed dials. Such a row follows its twin without them, so a target that has none loses only
// these rows. A failed write comes with a crash, since only a restart reads the disk. Two terms
// with a crash come early: that one proof saves the spot checks of the two rows before it.
// clang-format off
constexpr std::array<std::array<int, 10>, 40> table = {{
    {3, 1, 1, 0,  2, 0}, {2, 2, 2, 0,  4, 1}, {3, 1, 1, 1,  2, 0}, {3, 2, 1, 0,  3, 0},
    {3, 2, 1, 1,  3, 0}, {3, 1, 1, 0,  2, 0, 1},
    {3, 1, 1, 0,  2, 0, 0, 1}, {3, 1, 1, 1,  2, 0, 0, 0, 1}, {3, 1, 1, 0,  2, 0, 0, 0, 0, 1},
    {4, 1, 1, 0,  2, 0}, {5, 1, 1, 0,  2, 0}, {3, 1, 1, 0,  2, 2}, {2, 3, 2, 1,  8, 0},
    {3, 2, 2, 0,  4, 0}, {3, 3, 1, 0,  4, 0},
    {3, 2, 1, 0,  3, 0, 1},
    {3, 2, 1, 0,  3, 0, 0, 1}, {3, 2, 1, 1,  3, 0, 0, 0, 1}, {3, 2, 1, 0,  3, 0, 0, 0, 0, 1},
    {3, 1, 3, 1, 12, 1},
    {4, 2, 1, 0,  3, 0}, {3, 2, 2, 0, 24, 1}, {3, 4, 1, 0,  6, 0}, {3, 3, 2, 0,  6, 0},
    {3, 2, 3, 0,  8, 2}, {3, 2, 2, 1,  4, 0}, {3, 2, 1, 2,  3, 0}, {3, 3, 1, 1,  6, 0},
    {3, 3, 1, 0,  4, 0, 1}, {3, 2, 1, 1, 3, 0, 1}, {3, 2, 1, 0, 3, 0, 2},
    {3, 2, 1, 0,  3, 0, 0, 2, 0, 2}, {3, 2, 1, 1,  3, 0, 0, 1, 2, 1},
    {5, 2, 1, 0,  3, 0}, {3, 4, 2, 0,  8, 1}, {2, 4, 3, 2, 48, 2}, {3, 3, 3, 1, 12, 1},
    {4, 3, 2, 1,  8, 1}, {5, 3, 2, 1,  8, 1}, {3, 4, 3, 2, 48, 2}}};
// clang-format on

// The values of a column, moved by `first`, as far as the setting accepts them.
Axis axis_of(const Setting& row, std::size_t column, int first = 0) {
  Axis axis{{std::string(row.key)}, {}, column};
  for (const auto& rung : table) {
    axis.values.push_back(std::clamp(first + rung.at(column), row.min, row.max));
  }
  std::ranges::sort(axis.values);
  axis.values.erase(std::unique(axis.values.begin(), axis.values.end()), axis.values.end());
  return axis;
}

class LadderMaker {
 public:
  LadderMaker(const Target& target, Assignments varied, Assignments raised)
      : target_(target), ladder_{.varied = std::move(varied), .raised = std::move(raised)} {
    for (const auto& [key, value] : ladder_.raised) {
      ladder_.notes.push_back(printable(fmt::format("the program needs {} {}", key, value)));
    }
    for (const auto& [key, value] : ladder_.varied) fixed_.insert(key);
  }

  Ladder make() {
    const Check check = check_with({});
    const auto* const subject = dynamic_cast<const served::KitSubject*>(check.protocol);
    if (subject == nullptr) throw kit::RuleFault("a sweep needs a protocol of nodes and messages");
    const auto& program = subject->rulebook().described.program;
    if (program != nullptr && program->environment().has_service()) {
      return make_for_service(check, *program);
    }
    if (!add(check, "servers", of_servers)) {
      ladder_.axes.push_back({{"servers"}, {check.settings["servers"]}, of_servers});
      firsts_.push_back(0);
    }
    Assignments room;
    if (program != nullptr) {
      room = add_axes_of_program(check, *program);
    } else {
      (void)add(check, "max_term", of_terms);
      const Setting* const entries = find_setting(check.settings.table(), "max_entries");
      if (entries != nullptr && check.settings.get(*entries) > 0) {
        (void)add(check, "max_entries", of_entries);
      }
      (void)add(check, "max_crashes", of_crashes);
    }
    if (kit::bounds_of(check.settings).has_queues()) {
      (void)add(check, "max_queue", of_queue, check.settings["max_queue"]);
    }
    const Check roomy = check_with(room);
    ladder_.is_blind =
        program != nullptr && !check.properties.companions_stop && !shows_elections(roomy);
    ladder_.has_covers = is_for_cover(roomy);
    list_fixed(check);
    list_rungs();
    return std::move(ladder_);
  }

 private:
  [[nodiscard]] Check check_with(Assignments more) const {
    std::erase_if(more, [&](const auto& one) { return fixed_.contains(one.first); });
    more.insert(more.begin(), ladder_.varied.begin(), ladder_.varied.end());
    more.insert(more.end(), ladder_.raised.begin(), ladder_.raised.end());
    return target_.check_with(more);
  }

  Ladder make_for_service(const Check& usual, node::CheckedProgram& program) {
    const auto add_side = [&](const std::string& key, std::vector<int> values) {
      if (!fixed_.contains(key)) ladder_.axes.push_back({{key}, std::move(values), 0});
    };
    add_side("servers", {2, 3});
    if (ladder_.axes.empty()) ladder_.axes.push_back({{"servers"}, {usual.settings["servers"]}, 0});
    for (const std::string key : {"max_delay", "max_pause", "max_drift"}) {
      const bool is_varied = fixed_.contains(key) && !target_.fixed.contains(key);
      if (!program.environment().has_time() || is_varied) continue;
      Axis& axis = ladder_.axes.emplace_back(Axis{{key}, {}, 0, true});
      for (int ticks = 0; ticks <= setting_named(usual.settings.table(), key).max; ++ticks) {
        axis.values.push_back(ticks);
      }
      axis.values.push_back(no_bound);
    }
    add_side("max_orphans", {0, 1});
    add_side("max_crashes", {0, 1});
    if (program.program_for(usual.settings)->has_choices(kit::Detour::delay)) {
      add_side("max_delays", {0, 1});
    }
    for (const Fault& one : events()) {
      if (can_happen(one, usual)) add_side(std::string(one.key), {0, 1});
    }
    ladder_.rungs = {Rung(ladder_.axes.size())};
    ladder_.has_margins = true;
    const Check first = target_.check_with(ladder_.settings_of(ladder_.rungs[0], target_));
    if (const std::string growth = program.growth(first.settings).text; !growth.empty()) {
      ladder_.notes.push_back("nothing ends the growth of " + growth);
    }
    const node::Vocabulary& words = program.rules(first.settings)->words();
    if (words.has("term") || words.service_members.contains("term")) fixed_.insert("max_term");
    list_fixed(usual);
    return std::move(ladder_);
  }

  // Returns false if the user has set this bound, or if there is none.
  bool add(const Check& check, std::string_view key, std::size_t column, int first = 0) {
    const Setting* const row = find_setting(check.settings.table(), key);
    if (row == nullptr || fixed_.contains(std::string(key))) return false;
    ladder_.axes.push_back(axis_of(*row, column, first));
    firsts_.push_back(first);
    return true;
  }

  // Returns bounds that have room for the first state, which may lie beyond the usual bounds.
  Assignments add_axes_of_program(const Check& usual, node::CheckedProgram& program) {
    const auto first = program.first_state(usual.settings);
    Assignments probe;
    if (program.rules(usual.settings)->words().has("term")) {
      (void)add(usual, "max_term", of_terms, first.term);
      probe.emplace_back("max_term", std::to_string(std::min(first.term + 2, kit::terms_max)));
    }
    if (!check_with(probe).chosen_bound.empty()) {
      (void)add(usual, "max_entries", of_entries, first.entries);
      probe.emplace_back("max_entries", std::to_string(first.entries + 2));
    }
    const Check bounded = check_with(probe);
    (void)add(usual, "max_crashes", of_crashes);
    if (program.program_for(bounded.settings)->has_choices(kit::Detour::delay))
      (void)add(usual, "max_delays", of_delays);
    for (std::size_t k = 0; k < events().size(); ++k) {
      if (can_happen(events()[k], bounded)) (void)add(usual, events()[k].key, of_events + k);
    }
    add_budgets(probe);
    return probe;
  }

  // Once an input has a budget, another one may show that it has no end either.
  void add_budgets(Assignments probe) {
    Axis axis = axis_of(kit::budget_setting(kit::budget_prefix), of_budgets);
    axis.keys.clear();
    std::string growth;
    for (std::size_t known = SIZE_MAX;
         std::exchange(known, axis.keys.size()) != axis.keys.size();) {
      const Check check = check_with(probe);
      const auto& subject = static_cast<const served::KitSubject&>(*check.protocol);
      const node::Growth found = subject.rulebook().described.program->growth(check.settings);
      // A counter that is left out saves far more than a budget.
      if (known == 0 && !found.inputs.empty())
        ladder_.notes.push_back("what grows is " + found.text);
      growth = found.text;
      for (const std::string& input : found.inputs) {
        const std::string key = fmt::format("{}{}", kit::budget_prefix, input);
        const std::size_t budgets = kit::bounds_of(check.settings).max_inputs.size();
        if (fixed_.contains(key) || std::ranges::count(axis.keys, key) > 0 ||
            budgets + axis.keys.size() - known >= kit::budgets_max) {
          continue;
        }
        axis.keys.push_back(key);
        probe.emplace_back(key, "8");
        ladder_.notes.push_back(fmt::format("the input {} has no end, so {} bounds it",
                                            printable(input), printable(key)));
      }
    }
    if (!growth.empty()) ladder_.notes.push_back("nothing ends the growth of " + growth);
    if (axis.keys.empty()) return;
    ladder_.axes.push_back(std::move(axis));
    firsts_.push_back(0);
  }

  void list_fixed(const Check& check) {
    for (const Setting& row : check.settings.table()) {
      const std::string key(row.key);
      const auto has_it = [&](const Axis& axis) { return std::ranges::count(axis.keys, key) > 0; };
      const bool is_varied =
          std::ranges::count(ladder_.varied, key, &Assignments::value_type::first) > 0;
      const bool matters =
          key == "network" || key == "max_cuts" || key == "timeouts" || row.says_any ||
          (key.starts_with("max_") && fixed_.contains(key)) ||
          (key.starts_with(kit::budget_prefix) && check.settings.get(row) != no_bound);
      if (!matters || is_varied || std::ranges::any_of(ladder_.axes, has_it)) continue;
      ladder_.fixed.emplace_back(key, value_text(row, check.settings));
    }
  }

  void list_rungs() {
    for (const auto& row : table) {
      Rung rung;
      for (std::size_t a = 0; a < ladder_.axes.size(); ++a) {
        const Axis& axis = ladder_.axes[a];
        const auto place = std::ranges::lower_bound(axis.values, firsts_[a] + row.at(axis.column));
        rung.push_back(std::min<std::size_t>(at(static_cast<int>(place - axis.values.begin())),
                                             axis.values.size() - 1));
      }
      if (std::ranges::count(ladder_.rungs, rung) == 0) ladder_.rungs.push_back(std::move(rung));
    }
  }

  const Target& target_;
  std::set<std::string> fixed_ = target_.fixed;
  Ladder ladder_;
  std::vector<int> firsts_;  // by axis: where its count begins
};

// A number has too many values, so it gets its neighbours.
std::vector<int> values_to_try(const Setting& row, int usual) {
  constexpr int few = 4;
  std::vector<int> values = {usual};
  const bool has_few = row.type != SettingType::integer || row.max - row.min < few;
  const int last = has_few || usual >= row.max ? row.max : usual + 1;
  for (int value = has_few ? row.min : std::max(usual - 1, row.min); value <= last; ++value) {
    if (value != usual) values.push_back(value);
  }
  return values;
}

}  // namespace

bool includes(const Rung& outer, const Rung& inner) {
  return outer[0] == inner[0] && std::ranges::equal(outer, inner, std::greater_equal<>());
}

Assignments Ladder::settings_of(const Rung& rung, const Target& target) const {
  Assignments all = varied;
  for (std::size_t a = 0; a < axes.size(); ++a) {
    for (const std::string& key : axes[a].keys) {
      const bool is_varied = std::ranges::count(varied, key, &Assignments::value_type::first) > 0;
      if (is_varied || (target.fixed.contains(key) && !axes[a].is_of_time)) continue;
      all.emplace_back(key, axes[a].text_at(rung[a]));
    }
  }
  all.insert(all.end(), raised.begin(), raised.end());
  return all;
}

bool Ladder::is_of_fault(std::size_t axis) const {
  const std::string& key = axes[axis].keys[0];
  return key == "max_crashes" || std::ranges::count(events(), key, &Fault::key) > 0;
}

bool Ladder::has_fault(const Rung& rung) const {
  for (std::size_t a = 0; a < axes.size(); ++a) {
    if (rung[a] > 0 && is_of_fault(a)) return true;
  }
  return false;
}

std::optional<std::size_t> Ladder::place_of(std::string_view key) const {
  for (std::size_t a = 0; a < axes.size(); ++a) {
    if (axes[a].keys[0] == key) return a;
  }
  return std::nullopt;
}

Ladder ladder_for(const Target& target, Assignments varied, Assignments raised) {
  return LadderMaker(target, std::move(varied), std::move(raised)).make();
}

std::vector<Assignments> variations(const Settings& settings,
                                    const std::vector<std::string>& keys) {
  constexpr std::size_t variations_max = 64;
  std::vector<Assignments> all = {{}};
  for (const std::string& key : keys) {
    const Setting& row = setting_named(settings.table(), key);
    if (row.type == SettingType::text) {
      throw SettingError(key, fmt::format("{} is a text, whose values nobody can list", key));
    }
    std::vector<Assignments> longer;
    for (const Assignments& known : all) {
      for (const int value : values_to_try(row, settings.get(row))) {
        longer.emplace_back(known).emplace_back(key, value_text(row, value));
      }
    }
    all = std::move(longer);
    if (all.size() <= variations_max) continue;
    throw SettingError(key, fmt::format("the settings to vary have {} combinations; accepted: {}",
                                        all.size(), variations_max));
  }
  return all;
}

}  // namespace scrutineer::sweep
