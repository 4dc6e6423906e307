#include "programs/recovery/program_nodes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "programs/simulation/cluster/cluster.h"
#include "programs/wire/members.h"
#include "programs/wire/operations.h"

namespace scrutineer::node {
namespace {

using recovery::Purpose;
using Step = Meaning::Step;

recovery::NodeStatus status_of(const Answer& answer, const Rules& rules) {
  const std::vector<LogEntry>& log = log_of(answer.log);
  const auto members = answer.view.find("members");
  return {recovery::role_of(answer.role, rules.words().leads(answer.role)),
          answer.term,
          rules.log_length(answer),
          log.empty() ? 0 : log.back().term,
          answer.commit,
          answer.inputs.contains("fail"),
          members == answer.view.end() || members->second == 0
              ? std::nullopt
              : members_in(kit::datum_of(members->second).json)};
}

class ProgramNodes final : public recovery::Nodes {
 public:
  ProgramNodes(CheckedProgram& program, const served::Settings& its_settings,
               std::shared_ptr<const Rules> rules)
      : Nodes(its_settings, rules->unbounded()), program_(program), rules_(std::move(rules)) {}

  [[nodiscard]] bool goes_by_ticks() const override {
    return program_.environment() != Environment{};
  }

  [[nodiscard]] bool has_store() const override { return program_.environment().has_service(); }

  [[nodiscard]] recovery::NodeStatus status(const recovery::Stage&,
                                            kit::Value node) const override {
    if (const recovery::NodeStatus* const known = statuses_.find(node)) return *known;
    const Answer* const answer = rules_->answer_in(node);
    const recovery::NodeStatus made =
        answer == nullptr ? recovery::NodeStatus() : status_of(*answer, *rules_);
    statuses_.with(node, [&](auto& map) { map.emplace(node, made); });
    return made;
  }

  // The bounded and the unbounded rules encode states alike, so nothing needs converting.
  [[nodiscard]] kit::World to_fault_free(const kit::World& state_with_faults) const override {
    return state_with_faults;
  }

  [[nodiscard]] kit::World without_stopped(kit::World end,
                                           std::span<const kit::Action> steps) const override {
    const kit::ActionKinds& kinds = with_faults.machine.kinds();
    ServerSet stopped;
    for (const kit::Action& step : steps) {
      if (step.kind == kinds.restart) stopped.erase(step.server);
      if (!kinds.is_input(step.kind) || step.server == no_server) continue;
      if (meaning_of(step).step == Step::restart) stopped.erase(step.server);
      if (is_stop(meaning_of(step).name)) stopped.insert(step.server);
    }
    for (ServerId i = 1; i <= fault_free.servers(); ++i) {
      if (!stopped.contains(i)) continue;
      end.crashes = 0;
      end = fault_free.machine.after(end, {fault_free.machine.kinds().crash, i}).value_or(end);
    }
    return end;
  }

  // ---- inputs

  [[nodiscard]] Purpose purpose(kit::Value node, const kit::Action& input) const override {
    const Meaning& meaning = meaning_of(input);
    if (meaning.step == Step::serve || meaning.step == Step::reply || meaning.step == Step::answer)
      return Purpose::reply;
    // A node that stays down takes only the inputs that end its calls.
    if (meaning.step == Step::close && rules_->is_up(node)) return Purpose::reply;
    if (meaning.step == Step::cut || meaning.step == Step::stall) return Purpose::other;
    if (meaning.step != Step::input) return Purpose::failure;
    if (is_resume(meaning.name)) return Purpose::resume;
    if (meaning.name == "fail") return Purpose::failure;
    if (meaning.name == "expire" && !goes_by_ticks()) return Purpose::expiry;
    const bool is_due =
        meaning.name == "begin" || rules_->answer_in(node)->due.contains(meaning.name);
    return is_due ? Purpose::due : Purpose::other;
  }

  [[nodiscard]] bool offers(kit::Value node, const kit::Action& input) const override {
    using Phase = OpenCall::Phase;
    const Meaning& meaning = meaning_of(input);
    if (meaning.choice > 0 || meaning.crash_point > 0 || !meaning.spent_budget.empty())
      return false;
    if (meaning.step == Step::input) {
      const Answer* const answer = rules_->answer_in(node);
      return answer != nullptr &&
             (answer->inputs.contains(meaning.name) || answer->signals.contains(meaning.name));
    }
    // Recovery needs no client and no stall, but the trace that it begins in may have one.
    if (meaning.step == Step::call || meaning.step == Step::stall) return false;
    if (meaning.step == Step::answer) return rules_->waiting_in(node).has_replies();
    if (meaning.step == Step::close) return !rules_->pending_in(node).endings.is_empty();
    if (meaning.step == Step::cut) return true;
    const Phase phase = rules_->pending_in(node).slots.at(meaning.slot).phase;
    if (meaning.step == Step::serve) return phase == Phase::asked;
    return meaning.step == Step::reply ? phase == Phase::answered : phase != Phase::none;
  }

  [[nodiscard]] std::vector<kit::Action> variants_of(const kit::Action& step,
                                                     kit::StepVariant step_variant) const override {
    const kit::ActionKinds& kinds = with_faults.machine.kinds();
    if (kinds.is_delivery(step.kind) || step.server == no_server)
      return Nodes::variants_of(step, step_variant);
    const Meaning usual = step.kind == kinds.restart ? Meaning{Step::restart} : meaning_of(step);
    std::vector<kit::Action> all;
    for (const kit::Action& input : with_faults.inputs[at(step.server)]) {
      const Meaning& other = meaning_of(input);
      const bool is_same =
          other.step == usual.step && other.name == usual.name && other.slot == usual.slot;
      const bool fits = step_variant == kit::StepVariant::none
                            ? other.crash_point > 0
                            : other.choice > 0 && other.step_variant == step_variant;
      if (is_same && fits) all.push_back(input);
    }
    return all;
  }

  // ---- reasons why a run is inconclusive

  // Walks also avoid steps that panic, since the property `no_panic` reports these.
  [[nodiscard]] bool is_realistic(const kit::World& before,
                                  const kit::Action& step) const override {
    Run run;
    for (const auto& [i, event] : with_faults.machine.events_of(before, step)) {
      rules_->add_exchanges(1, i, before.node[at(i)], event, run);
    }
    return std::ranges::none_of(
        run, [](const Exchange& one) { return one.answer->abandons || one.answer->panic; });
  }

  [[nodiscard]] std::string bound_against(const kit::World&,
                                          const kit::Action& step) const override {
    const bool is_tick =
        step.server == no_server && !fault_free.machine.kinds().is_delivery(step.kind);
    return is_tick ? "a call or a timer that holds up the clock" : "";
  }
  [[nodiscard]] bool are_stale() const override { return program_.lacks_words(settings.values); }

  [[nodiscard]] std::vector<std::string> waits(const kit::World& world, ServerId i) const override {
    const Transition* const history = rules_->history_in(i, world.node[at(i)]);
    if (history == nullptr) return {"it has panicked, or does not start"};
    if (program_.reports_waits())
      return simulation::waits_after({program_, settings.values, {}}, *history);
    const std::set<std::string>& inputs = history->answer->inputs;
    if (!inputs.empty()) return {fmt::format("it offers {}", fmt::join(inputs, ", "))};
    return {"it offers no input"};
  }

 private:
  [[nodiscard]] const Meaning& meaning_of(const kit::Action& input) const {
    return rules_->meaning_of(with_faults.machine.kinds().input_of(input.kind));
  }

  CheckedProgram& program_;
  std::shared_ptr<const Rules> rules_;
  Shards<recovery::NodeStatus> statuses_;  // The result of `status` is cached for each local state.
};

}  // namespace

std::unique_ptr<const recovery::Nodes> recovery_nodes(CheckedProgram& program,
                                                      const served::Settings& settings) {
  return std::make_unique<const ProgramNodes>(program, settings,
                                              program.rules_of(settings.rules->extent()));
}

}  // namespace scrutineer::node
