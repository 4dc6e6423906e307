#include "checks/vacuity/cuts.h"

#include <algorithm>
#include <climits>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "checks/vacuity/small_searches.h"
#include "model/kit/texts.h"

namespace scrutineer::served {
namespace {

using kit::Cut;

// The same machine without budgets, and with queues that have room.
kit::Machine with_room(const kit::Machine& machine) {
  kit::Bounds bounds = machine.bounds();
  for (auto& [name, most] : bounds.max_inputs) most = INT_MAX;
  bounds.max_queue = INT_MAX;
  return machine.with(bounds);
}

// A protocol file bounds its log with a setting of its own, and only its text shows that.
std::string_view bound_behind(const kit::Condition& condition) {
  if (may_cut_behaviour(condition.setting)) return condition.setting;
  return condition.text.find("settings.max_entries") != std::string::npos ? "max_entries" : "";
}

class CutSearch {
 public:
  CutSearch(const kit::Machine& machine, const scrutineer::Settings& values, bool is_term_known)
      : machine_(machine),
        roomy_(with_room(machine)),
        values_(values),
        is_term_known_(is_term_known) {
    const bool known = log_ != nullptr;
    if (known) sought_ = log_->known_cuts();
    const Setting* const entries = find_setting(values.table(), "max_entries");
    if (!known && kit::max_term_of(values) > 0 && !is_term_known) sought_.insert({"max_term"});
    if (!known && entries != nullptr && values.get(*entries) > 0) sought_.insert({"max_entries"});
    for (unsigned kind = 0; kind < machine.kinds().count; ++kind) {
      if (machine.budgets_of(kind).empty() || is_event(kind)) continue;
      sought_.insert({budget_key(kind)});
    }
    if (machine.bounds().has_queues()) sought_.insert({"max_queue", Cut::Kind::drop});
    if (machine.bounds().has_queues() && !known) sought_.insert({"max_queue", Cut::Kind::burst});
    for (const Cut& one : std::set(sought_)) {
      if (one.kind == Cut::Kind::start) note(one, [] { return "a first start"; });
    }
  }

  std::vector<Remark> run(const kit::World& start, const std::atomic<bool>* stop_requested) {
    const auto look_at = [&](const kit::World& world) {
      for (const kit::Action& action : machine_.actions_to_try(world)) look(world, action);
      return sought_.empty();
    };
    // A log names the cuts to look for, so a longer search is seldom in vain.
    const Sought end = sought_.empty() ? Sought::found
                                       : seek_state(machine_, start, look_at, stop_requested,
                                                    log_ != nullptr ? 512 : 64);
    if (end == Sought::impossible) sought_.clear();
    const bool is_stopped = stop_requested != nullptr && stop_requested->load();
    std::vector<Remark> remarks;
    for (const auto& [cut, example] : found_) add(remarks, cut, text_of(cut, example));
    for (const Cut& cut : sought_) {
      const bool is_named = std::ranges::count(remarks, subject_of(cut), &Remark::subject) > 0;
      if (cut.kind == Cut::Kind::declared || !is_named) {
        add(remarks, {cut.bound, cut.kind == Cut::Kind::burst ? Cut::Kind::drop : cut.kind},
            "may leave out some runs, though a partial search did not see that");
      }
      if (cut.kind == Cut::Kind::burst && is_stopped) {
        std::ranges::find(remarks, cut.bound, &Remark::subject)->is_cut_short = true;
      }
    }
    return remarks;
  }

 private:
  // These are faults, and that a run has only so many is no news.
  [[nodiscard]] bool is_event(unsigned kind) const {
    return machine_.kinds().is_step_variant(kind) || machine_.spends(kind, kit::signal_budget) ||
           machine_.spends(kind, kit::break_budget) || machine_.spends(kind, kit::operation_budget);
  }

  // What one event does to one node, as far as bounds go.
  struct Turn {
    bool is_possible = false;
    std::string bound = {};    // that alone withholds it
    std::string cut = {};      // by a declared bound
    std::ptrdiff_t burst = 0;  // the most messages for one receiver
  };

  const Turn& turn_of(ServerId i, kit::Value node, const kit::Event& event) {
    const auto [place, is_new] = turns_.try_emplace({i, node, event});
    Turn& turn = place->second;
    if (!is_new) return turn;
    const kit::Protocol& rules = machine_.protocol();
    kit::TurnNotes notes;
    notes.has_texts = false;
    kit::Outcome outcome;
    // A step beyond a budget may fail, since no search has taken it.
    if (kit::fault_in([&] { outcome = rules.turn(i, node, event, &notes); })) return turn;
    turn = {outcome.is_possible, "", std::move(notes.cut)};
    std::map<ServerId, std::ptrdiff_t> counts;
    for (const kit::Value message : outcome.sent) {
      const kit::Envelope way = rules.envelope(message);
      if (rules.service_of(way.type) < 0) turn.burst = std::max(turn.burst, ++counts[way.to]);
    }
    std::erase_if(notes.needs, [](const kit::Condition& one) { return one.is_met(); });
    const auto is_rule = [](const kit::Condition& one) { return bound_behind(one).empty(); };
    if (!turn.is_possible && !notes.needs.empty() && std::ranges::none_of(notes.needs, is_rule)) {
      turn.bound = bound_behind(notes.needs.front());
    }
    return turn;
  }

  void look(const kit::World& world, const kit::Action& action) {
    const kit::ActionKinds& kinds = machine_.kinds();
    if (kinds.is_of_links(action.kind) || kinds.is_crash[action.kind]) return;
    const kit::Machine& judge = is_event(action.kind) ? machine_ : roomy_;
    if (!judge.is_allowed(world, action)) return;
    const auto example = [&] { return kit::describe_for_report(machine_, action); };
    Turn all;
    for (const auto& [i, event] : machine_.events_of(world, action)) {
      const Turn& turn = turn_of(i, world.node[at(i)], event);
      if (!turn.is_possible && turn.bound.empty() && turn.cut.empty()) return;
      if (!turn.bound.empty()) all.bound = turn.bound;
      if (!turn.cut.empty()) all.cut = turn.cut;
      all.burst = std::max(all.burst, turn.burst);
    }
    if (all.bound.empty() && machine_.is_spent(world, action.kind))
      all.bound = budget_key(action.kind);
    if (!all.bound.empty()) {
      const bool is_delivery = kinds.is_delivery(action.kind);
      return note({all.bound, is_delivery ? Cut::Kind::delivery : Cut::Kind::input}, example);
    }
    if (!all.cut.empty()) note({all.cut, Cut::Kind::declared}, example);
    if (!machine_.bounds().has_queues() || all.burst == 0) return;
    if (all.burst > machine_.bounds().max_queue &&
        !found_.contains({"max_queue", Cut::Kind::burst})) {
      burst_ = all.burst;
      note({"max_queue", Cut::Kind::burst}, example);
    }
    const Cut drop{"max_queue", Cut::Kind::drop};
    if (found_.contains(drop)) return;
    const auto next = machine_.after(world, action);
    if (next && next->messages != roomy_.after(world, action)->messages) note(drop, example);
  }

  template <class Example>
  void note(const Cut& cut, const Example& example) {
    sought_.erase(cut);
    // Without a log, any example of a bound ends the search for it.
    if (log_ == nullptr && cut.kind == Cut::Kind::delivery) sought_.erase({cut.bound});
    if (found_.contains(cut) || (is_term_known_ && cut.bound == "max_term")) return;
    found_.emplace(cut, example());
  }

  [[nodiscard]] std::string budget_key(unsigned kind) const {
    return kit::budget_key(machine_.bounds().max_inputs[machine_.budgets_of(kind).front()].first);
  }

  // ---- words

  [[nodiscard]] static std::string subject_of(const Cut& cut) {
    return cut.is_declared() ? "bound" : cut.bound;
  }

  [[nodiscard]] std::string text_of(const Cut& cut, const std::string& example) const {
    switch (cut.kind) {
      case Cut::Kind::input: return "withholds inputs, such as " + example;
      case Cut::Kind::delivery: return "withholds deliveries, such as " + example;
      case Cut::Kind::drop: return "drops messages that find their queue full, as in " + example;
      case Cut::Kind::declared:
      case Cut::Kind::start: return "leaves out some runs, as in " + example;
      case Cut::Kind::burst: break;
    }
    return fmt::format(
        "always drops a message of {0}, which sends {1} to one receiver; try "
        "max_queue = {1}",
        example, burst_);
  }

  void add(std::vector<Remark>& remarks, const Cut& cut, const std::string& text) const {
    const std::string subject = subject_of(cut);
    const std::string name = cut.is_declared() ? log_->name_of_bound(cut.bound)
                                               : fmt::format("{} {}", subject, values_[subject]);
    Remark& one = remarks.emplace_back(notice(subject, fmt::format("{} {}", name, text)));
    one.is_decisive = cut.kind == Cut::Kind::burst;
    one.is_notice = !one.is_decisive;
    if (!cut.is_declared()) return;
    one.kind = Remark::Kind::caveat;
    one.topic = name;
  }

  const kit::Machine& machine_;
  kit::Machine roomy_;
  const scrutineer::Settings& values_;
  bool is_term_known_;
  const kit::CutLog* log_ = machine_.protocol().abilities().cut_log;
  std::set<Cut> sought_;
  std::map<Cut, std::string> found_;  // with a step that shows it
  std::ptrdiff_t burst_ = 0;          // of that step
  std::map<std::tuple<ServerId, kit::Value, kit::Event>, Turn> turns_;
};

}  // namespace

bool may_cut_behaviour(std::string_view key) {
  return key == "max_term" || key == "max_entries" || key == "max_queue" || key == "max_failures" ||
         key == "max_ticks" || key == "max_puts" || key == "max_gets" ||
         key.starts_with(kit::budget_prefix);
}

std::vector<Remark> remarks_on_cuts(const kit::Machine& machine, const kit::World& start,
                                    const scrutineer::Settings& values, bool is_term_known,
                                    const std::atomic<bool>* stop_requested) {
  return CutSearch(machine, values, is_term_known).run(start, stop_requested);
}

}  // namespace scrutineer::served
