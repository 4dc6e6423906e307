#include "programs/sweep/program_offer.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "checks/report/text.h"
#include "checks/sweep/refining.h"
#include "model/user_text.h"
#include "programs/directed/directed_hunt.h"
#include "programs/properties/view_properties.h"
#include "programs/sweep/margins.h"
#include "programs/sweep/time_axes.h"
#include "programs/traces/recording.h"

namespace scrutineer::node {
namespace {

using sweep::Assignments;
using sweep::BoundsPlan;
using sweep::BoundsPreset;
using sweep::Fault;
using sweep::PlanBuilder;
using sweep::row_of;

class ProgramOffer : public sweep::Offer {
 public:
  explicit ProgramOffer(std::shared_ptr<CheckedProgram> program) : program_(std::move(program)) {}

  [[nodiscard]] BoundsPlan plan(PlanBuilder& builder, const Check& usual) const override {
    begin_plan(builder.plan);
    BoundsPlan plan = Offer::plan(builder, usual);
    if (!usual.protocol->has_simulator()) return plan;
    // Few bugs need more than three servers, and each election then takes more events.
    const bool may_grow = plan.servers().values.size() > 1;
    // A program that usually has more may not work with fewer.
    const auto with_servers = [&](int count) {
      const std::string value = std::to_string(std::max(count, usual.settings["servers"]));
      return may_grow ? Assignments{{"servers", value}} : Assignments();
    };
    plan.simulations = {{.settings = with_servers(3), .weight = 5},
                        {.settings = with_servers(5), .is_extra = true}};
    if (const sweep::Axis* const axis = plan.axis_of(Fault::power_loss)) {
      plan.simulations[1].settings.emplace_back(axis->key(), "true");
      plan.simulations[1].switches = {Fault::power_loss};
    }
    if (plan.simulations[1].settings.empty()) plan.simulations.pop_back();
    return plan;
  }

  [[nodiscard]] std::optional<Cause> cause_of(const sweep::Attempt& violation) const override {
    const CheckedProperty& one = *violation.violated();
    const Explanation why = story_of(violation.check, one).explanation;
    Cause cause{.property = one.name, .line = why.site, .symptom = why.symptom, .panic = why.panic};
    if (one.liveness) {
      cause.harm =
          one.liveness->sequel.setback->has_two_leaders ? Harm::two_leaders : Harm::no_leader;
      return cause;
    }
    kit::ByFault<int> faults;
    for (const auto& [fault, least] : sweep::least_bounds_of(violation))
      faults[fault] = least != 0 ? 1 : 0;
    // A run can have the store's own error exactly if it has a failed call.
    faults[Fault::failed_call] = faults[Fault::store_error];
    classify(cause, faults);
    if (one.name == without_terms && cause.harm != Harm::lease_overlap &&
        may_be_limit(violation, faults))
      cause.doubt = Cause::Doubt::about_harm;
    if (one.name == linearizable && cause.symptom.empty() &&
        program_->environment() == Environment{})
      cause.doubt = Cause::Doubt::about_harm;
    return cause;
  }
  [[nodiscard]] bool lacks_terms(const Check& check) const override {
    return !check.properties.companions_stop &&
           is_election_without_terms(program_->rules(check.settings)->words());
  }

  // In a program without time or a service, a setting such as max_delay is its own, and not a
  // fault.
  [[nodiscard]] bool can_happen(Fault fault, const Check& check) const override {
    const kit::FaultRow& row = row_of(fault);
    if (row.setting_in(check.settings.table()) == nullptr) return false;
    if (fault == Fault::power_loss) return can_happen(Fault::failed_write, check);
    if (row.has_budget()) return program_of(check).has_event(row.budget);
    if (row.is_switch()) return can_happen(row.comes_with.value(), check);
    return fault == Fault::crash || program_->environment().meets(row.needs);
  }

  [[nodiscard]] Growth growth(const Check& check) const override {
    node::Growth found = program_->growth(check.settings);
    return {std::move(found.text), std::move(found.inputs),
            found.member.empty() ? "" : std::string(leave_out_prefix) + found.member};
  }

  [[nodiscard]] std::uint64_t calls(const Check& check) const override {
    return program_of(check).counts().calls;
  }
  void limit_preparation(const Deadline& end) const override { program_->pool().walks_end = end; }

  [[nodiscard]] Assignments asked_settings(const Check& check) const override {
    Assignments asked;
    for (const auto& [key, least] : program_of(check).asked_values()) {
      const Setting* const setting = find_setting(own_settings(), key);
      if (setting == nullptr || setting->type != SettingType::integer) continue;
      const int value = std::min(least, setting->max);
      if (value > check.settings[key]) asked.emplace_back(key, std::to_string(value));
    }
    return asked;
  }

  [[nodiscard]] SettingTable own_settings() const override { return program_->own_settings(); }
  [[nodiscard]] std::vector<std::string> assumptions(const Check& check) const override {
    return program_of(check).caveats().assumptions;
  }
  [[nodiscard]] std::vector<std::string> relies_on(const Check& check) const override {
    return program_of(check).caveats().relies_on;
  }

  [[nodiscard]] std::vector<std::string> warnings(const Check& check) const override {
    std::vector<std::string> all = program_->pool().stores.failing_calls("");
    if (std::string text = program_of(check).warning_on_fencing(); !text.empty())
      all.push_back(std::move(text));
    return all;
  }

  [[nodiscard]] bool lacks_disk(const Check& check) const override {
    return !program_->uses_disk(check.settings);
  }
  [[nodiscard]] std::size_t first_pause(const served::Settings& settings,
                                        const Path<served::Model>& path) const override {
    return program_->reports_pauses() ? node::first_pause(run_of(*program_, settings, path)) : 0;
  }
  // Each new role, input or type of message changes the encoding of all states.
  [[nodiscard]] bool renumbers_states() const override { return true; }

 protected:
  [[nodiscard]] CheckedProgram& program() const { return *program_; }

  // Returns the faults that get an axis of their own kind. A switch gets none if the adapter has
  // already turned it on. Nor does it if the user has ruled out the fault whose effect it changes.
  [[nodiscard]] static std::vector<Fault> faults_to_raise(const Check& check,
                                                          const sweep::Target& target) {
    std::vector<Fault> all;
    for (const kit::FaultRow& row : kit::faults) {
      if (row.most == no_bound || !sweep::offer_of(check).can_happen(row.fault, check)) continue;
      const std::string cause(row_of(row.comes_with.value_or(row.fault)).key);
      if (!row.is_switch() || (check.settings[row.key] == 0 &&
                               (check.settings[cause] != 0 || !target.fixed.contains(cause))))
        all.push_back(row.fault);
    }
    return all;
  }

  static void begin_plan(BoundsPlan& plan) {
    plan.needs_trial = true;
    for (const auto& [key, value] : plan.raised) {
      // The sweep has only taken back a guess of its own, which the user has never seen.
      if (key.starts_with(leave_out_prefix)) continue;
      plan.notes.push_back(printable(fmt::format("the program needs {} {}", key, value)));
    }
  }

 private:
  // A lock goes with its connection. And a timer that is due at the end of a lease fires first,
  // although a search takes the steps of one tick in any order.
  [[nodiscard]] bool may_be_limit(const sweep::Attempt& violation,
                                  const kit::ByFault<int>& faults) const {
    if (!program_->environment().has_service() || !violation.check.protocol->has_simulator() ||
        violation.violated()->simulated_model)
      return false;
    if (faults[Fault::broken_connection] > 0) return true;
    const served::Model model(violation.check.protocol->rulebook()->for_traces(
        violation.check.settings, std::string(without_terms)));
    const Run run = run_of(*program_, model.settings(),
                           served::path_after(model, actions_of(*violation.violated()->trace)));
    std::map<ServerId, const Answer*> latest;
    for (const Exchange& one : run) latest[one.server] = one.answer;
    latest.erase(run.back().server);
    const auto words = program_->rules_of(model.settings().rules->extent());
    return std::ranges::any_of(latest, [&](const auto& one) {
      return words->words().leads(one.second->role) && !one.second->due.empty();
    });
  }

  [[nodiscard]] const Program& program_of(const Check& check) const {
    return *program_->program_for(check.settings);
  }

  // Returns budgets of 0 for the inputs that only leaders have offered so far.
  [[nodiscard]] Assignments budgets_of_leaders(const Check& check,
                                               const sweep::Target& target) const {
    const std::shared_ptr<const Rules> rules = program_->rules(check.settings);
    std::map<std::string, bool> is_of_others;
    for (const Transition* transition : rules->program().transitions()) {
      const bool leads = rules->words().leads(transition->answer->role);
      for (const std::string& input : transition->answer->inputs) is_of_others[input] |= !leads;
    }
    Assignments all;
    for (const auto& [input, is_of_other] : is_of_others) {
      const std::string key = std::string(kit::budget_prefix) + input;
      const bool has_room = all.size() < kit::budgets_max / 2;
      if (!is_of_other && has_room && !is_resume(input) && !target.fixed.contains(key))
        all.emplace_back(key, "0");
    }
    return all;
  }

  // Terms and entries count from the first state, which may lie beyond the usual bounds.
  Assignments add_axes(PlanBuilder& builder, const Check& usual) const override {
    const auto first = program_->first_state(usual.settings);
    Assignments room;
    if (program_->rules(usual.settings)->words().has("term")) {
      builder.add(usual, "max_term", &BoundsPreset::terms, first.term);
      room.emplace_back("max_term", std::to_string(std::min(first.term + 2, kit::terms_max)));
    }
    if (!builder.check_with(room).chosen_bound.empty()) {
      builder.add(usual, "max_entries", &BoundsPreset::entries, first.entries);
      room.emplace_back("max_entries", std::to_string(first.entries + 2));
    }
    if (program_->rules(usual.settings)->words().has_clients) {
      for (const std::string_view key : {max_puts_key, max_gets_key}) {
        if (program_->added_value(usual.settings, key))
          builder.add(usual, key, &BoundsPreset::clients);
      }
    }
    builder.leave_out_counters(room);
    for (const Fault one : faults_to_raise(builder.check_with(room), builder.target))
      builder.add(usual, one);
    builder.plan.elections_only = budgets_of_leaders(usual, builder.target);
    builder.add_budgets(room);
    builder.plan.has_short_headings =
        std::ranges::any_of(builder.plan.axes, &sweep::Axis::is_event);
    return room;
  }

  [[nodiscard]] std::string unobservable_reason(const Check& check) const override {
    if (check.properties.companions_stop || sweep::shows_elections(check)) return "";
    return "the view shows no election; give it a role and a term, or name what to check with "
           "--property or --holds";
  }

  std::shared_ptr<CheckedProgram> program_;
};

class LeaseOffer final : public ProgramOffer {
 public:
  using ProgramOffer::ProgramOffer;

  [[nodiscard]] sweep::Strategies strategies() const override {
    const bool can_direct = program().environment().has_time() &&
                            find_setting(own_settings(), directed_runs_key) == nullptr;
    return {margins(program().environment(), can_direct ? this : nullptr)};
  }
  [[nodiscard]] bool finds_margins() const override { return true; }

  [[nodiscard]] sweep::LeastBounds own_least_bounds(
      const served::Settings& settings, const Path<served::Model>& path) const override {
    const CallBounds least =
        program().rules_of(settings.rules->extent())->least_bounds_of(path.steps);
    const kit::ActionKinds& kinds = settings.machine->kinds();
    const auto spent = [&](std::string_view budget) {
      return static_cast<int>(std::ranges::count_if(path.steps, [&](const auto& step) {
        return kinds.is_input(step.first.kind) &&
               settings.rules->inputs()[kinds.input_of(step.first.kind)].budget == budget;
      }));
    };
    return {{Fault::slow_call, least.max_delay},
            {Fault::pause, least.max_pause},
            {Fault::slow_clock, least.max_drift},
            {Fault::orphan, least.max_orphans},
            {Fault::broken_connection, spent(kit::break_budget)},
            {Fault::store_error, std::min(spent(kit::failure_budget), 1)}};
  }

  [[nodiscard]] Runs take_runs(const Check& check, const Deadline& end) const override {
    PropertyChoice choice = check.properties;
    std::erase_if(choice.names, asks_for_handover);
    SearchOptions options;
    options.limits.memory_bytes_max = program().pool().memory_bytes_max;
    Runs runs;
    program().with_all_words(check.settings, options, [&] {
      const auto here = check.protocol->rulebook()->configured(check.settings, choice.names);
      const DirectedHunt hunt(program(), here, here.machine->initial(), choice, options, end,
                              false);
      runs = {hunt.runs, hunt.is_conclusive};
      for (const auto& one : hunt.found) {
        if (one.verdict != PropertyVerdict::violated) continue;
        runs.violated = one.name;
        runs.least = sweep::least_bounds_of(check, here, {*one.trace});
      }
    });
    return runs;
  }

  // The plan lists only the lowest bounds. The search for margins chooses the others as it goes.
  [[nodiscard]] BoundsPlan plan(PlanBuilder& builder, const Check& usual) const override {
    begin_plan(builder.plan);
    builder.plan.has_short_headings = true;
    builder.add({{"servers"}, {2, 3}});
    builder.keep_servers(usual);
    if (program().environment().has_time()) add_time_axes(builder, usual.settings);
    for (const Fault one : faults_to_raise(usual, builder.target))
      builder.add(
          {{std::string(row_of(one).setting_in(usual.settings.table())->key)}, {0, 1}, one});
    const sweep::Bounds lowest(builder.plan.axes.size());
    builder.leave_out_counters(builder.plan.settings_of(lowest, builder.target));
    const Check first = builder.target.check_with(builder.plan.settings_of(lowest, builder.target));
    if (const std::string text = sweep::offer_of(first).growth(first).text; !text.empty()) {
      builder.plan.notes.push_back("nothing ends the growth of " + text);
    }
    const Vocabulary& words = program().rules(usual.settings)->words();
    if (words.has("term") || words.service_members.contains("term"))
      builder.show_as_fixed("max_term");
    BoundsPlan plan = builder.finish(usual);
    widen_recovery(plan, builder.target, usual.settings);
    plan.has_margins = true;
    if (!usual.protocol->has_simulator()) return plan;
    Assignments& settings = plan.simulations.emplace_back().settings;
    if (plan.servers().values.size() > 1) settings.emplace_back("servers", "3");
    // With sockets, any number of calls may arrive late.
    const std::string orphans(row_of(Fault::orphan).key);
    if (!builder.target.fixed.contains(orphans) && !program().environment().has_sockets)
      settings.emplace_back(orphans, "1");
    return plan;
  }

 private:
  // Allows delays, pauses and crashes in the walks of recovery. These walks test no invariant,
  // since a long pause breaks every lease, and the margins already report that.
  static void widen_recovery(BoundsPlan& plan, const sweep::Target& target, const Settings& usual) {
    BoundsPlan::Recovery& recovery = *plan.recovery;
    recovery.tests_invariants = false;
    const std::array<std::pair<Fault, int>, 6> wanted = {{{Fault::slow_call, 2},
                                                          {Fault::pause, no_bound},
                                                          {Fault::slow_clock, 0},
                                                          {Fault::orphan, 1},
                                                          {Fault::crash, 1},
                                                          {Fault::preemption, 1}}};
    for (const auto& [fault, value] : wanted) {
      const sweep::Axis* const axis = plan.axis_of(fault);
      if (axis == nullptr) continue;
      const auto position = std::ranges::find(
          axis->values, target.fixed.contains(axis->key()) ? usual[axis->key()] : value);
      recovery.bounds =
          recovery.bounds.with(*axis, static_cast<std::size_t>(position - axis->values.begin()));
    }
  }
};

}  // namespace

std::shared_ptr<const sweep::Offer> sweep_offer_of(const std::shared_ptr<CheckedProgram>& program) {
  if (program->environment().has_service()) return std::make_shared<const LeaseOffer>(program);
  return std::make_shared<const ProgramOffer>(program);
}

}  // namespace scrutineer::node
