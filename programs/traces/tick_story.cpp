// Follows the calls and the ticks of a run, which is a search's or a simulation's in ticks.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/stores/postgres/labels.h"
#include "programs/traces/lease_story.h"
#include "traces/kit/uses.h"

namespace scrutineer::node {
namespace {

class TickStory {
 public:
  explicit TickStory(LeaseRun& lease) : lease_(lease) {}

  void describe() {
    for (std::size_t k = 0; k <= last_; ++k) {
      ticks_.push_back((k == 0 ? 0 : ticks_.back()) + (is_tick(k) ? 1 : 0));
      lease_.passes_time.push_back(is_tick(k));
      follow_calls(k);
      if (is_tick(k)) describe_tick(k);
    }
    explain_lease(lease_, [this](Citations& cite) { return needs_sentence(cite); });
  }

 private:
  using Call = StoryCall;

  [[nodiscard]] const kit::World& world(std::size_t k) const { return lease_.world(k); }
  [[nodiscard]] const kit::Action& action(std::size_t k) const {
    return lease_.trace.path.steps[k - 1].first;
  }
  [[nodiscard]] const Meaning* meaning_at(std::size_t k) const {
    const bool is_input = k > 0 && kinds_.is_input(action(k).kind);
    return is_input ? &rules_.meaning_of(kinds_.input_of(action(k).kind)) : nullptr;
  }
  [[nodiscard]] bool is(Meaning::Step step, std::size_t k) const {
    return meaning_at(k) != nullptr && meaning_at(k)->step == step;
  }
  [[nodiscard]] bool is_tick(std::size_t k) const { return is(Meaning::Step::tick, k); }
  [[nodiscard]] std::size_t store_lane() const { return lease_.store_lane(); }

  // ---- calls as messages

  std::size_t send(std::size_t k, std::size_t from, std::size_t to, const Sent& message) {
    const std::string rest = rules_.body_text(message.body);
    const bool has_type = message.type != "Message";
    std::string label = has_type ? message.type : to == store_lane() ? "call" : "reply";
    if (message.term > 0) label += fmt::format(" t{}", message.term);
    if (!rest.empty()) label += " " + rest;
    if (rules_.environment().has_connections)
      label = postgres::label_of(nlohmann::json::parse(kit::datum_of(message.body).json));
    return lease_.send(k, from, to, label);
  }

  // Returns the call that step `k` serves or answers.
  Call& call_of(std::size_t k) {
    const std::size_t slot = meaning_at(k)->slot;
    const ServerId i = action(k).server;
    const OpenCall open = rules_.pending_in(world(k - 1).node[at(i)]).slots[slot];
    return *std::ranges::find_if(calls_, [&](const Call& one) {
      if (one.node != i || one.ended) return false;
      return rules_.calls().is_orphan(slot) ? !one.slot && one.body == open.body : one.slot == slot;
    });
  }

  void follow_calls(std::size_t k) {
    Moment& moment = story_.moments[k];
    if (is(Meaning::Step::reply, k)) {
      Call& call = call_of(k);
      lease_.deliver(k, call.transit);
      std::tie(call.ended, call.is_answered) = std::pair(k, true);
    }
    if (meaning_at(k) != nullptr && meaning_at(k)->is_at_service()) moment.actor = store_lane();
    if (is(Meaning::Step::drop, k))
      moment.event = fmt::format("a call that n{} has given up is lost", action(k).server);
    for (Call& call : calls_)
      call.held_ticks += is_tick(k) && call.held_since > 0 && !call.ended ? 1U : 0U;
    for (const Exchange& one : run_) {
      if (one.step != k || one.is_preview) continue;
      if (one.server == no_server && meaning_at(k) != nullptr && meaning_at(k)->serves())
        serve(k, one);
      if (one.server == no_server && rules_.environment().has_connections) show_sql(k, one.note);
      const Answer& answer = *one.answer;
      const std::size_t count = one.crash_point == 0
                                    ? answer.sent.size()
                                    : answer.crash_points.at(one.crash_point - 1).sent;
      for (const Sent& sent : std::span(answer.sent).first(count)) {
        if (sent.to != no_server || rules_.calls().is_notice(sent)) continue;
        const std::size_t slot = rules_.calls().slot_of(sent.call);
        for (Call& old : calls_) {
          if (old.node == one.server && old.slot == slot && !old.ended) old.slot.reset();
        }
        const std::size_t transit = send(k, at(one.server) - 1, store_lane(), sent);
        calls_.push_back({one.server, slot, sent.body, transit, transit});
      }
    }
    for (ServerId i = 1; i <= rules_.servers(); ++i) settle(k, i);
    std::erase_if(moment.sent, [&](std::size_t t) {
      return story_.transits[t].to == store_lane() && story_.transits[t].lost;
    });
  }

  void serve(std::size_t k, const Exchange& exchange) {
    Call& call = call_of(k);
    if (std::exchange(call.held_since, 0) == 0) {
      lease_.deliver(k, call.transit);
    } else {
      story_.moments[k].event =
          fmt::format("{} n{}'s {}", exchange.answer->sent.empty() ? "goes on with" : "answers",
                      call.node, story_.transits[call.request].label);
    }
    call.served = k;
    if (call.slot && exchange.answer->sent.empty()) {
      call.held_since = k;
      const bool has_stalled = exchange.answer->due.contains(
          name_of_connection(call.node, rules_.calls().names()[*call.slot]));
      story_.moments[k].twists.emplace_back(has_stalled ? "and has not finished it yet"
                                                        : "and waits for a lock");
      return;
    }
    if (call.slot) {
      call.transit = send(k, store_lane(), at(call.node) - 1, exchange.answer->sent.at(0));
      return;
    }
    call.ended = k;
    story_.moments[k].twists.emplace_back("after its caller gave up");
    story_.moments[k].remarks.push_back(
        fmt::format("n{} has given this call up, and it arrives now", call.node));
  }

  void show_sql(std::size_t k, const std::string& note) {
    Moment& moment = story_.moments[k];
    if (is(Meaning::Step::close, k) || is(Meaning::Step::cut, k)) {
      moment.event =
          fmt::format(fmt::runtime(is(Meaning::Step::cut, k) ? "a connection of n{} breaks"
                                                             : "a connection of n{} has ended"),
                      action(k).server);
      if (is(Meaning::Step::cut, k)) lease_.faults.emplace(k, moment.event);
    }
    lease_.show_lines(k, note);
  }

  // Marks the node's calls as in flight or lost. A call that has left its slot is lost, unless it
  // has become an orphan.
  void settle(std::size_t k, ServerId i) {
    Pending now = rules_.pending_in(world(k).node[at(i)]);
    const auto orphans =
        std::span(now.slots.data(), now.slots.size()).subspan(rules_.words().calls.size());
    for (Call& call : calls_) {
      if (call.node != i || call.ended) continue;
      if (call.slot && now.slots[*call.slot] == OpenCall{}) call.slot.reset();
      const auto orphan = std::ranges::find(orphans, call.body, &OpenCall::body);
      const bool is_orphan = !call.slot && call.served == 0 && orphan != orphans.end();
      if (is_orphan) *orphan = {};
      if (call.held_since > 0) {
        if (!call.slot) call.ended = k;
        continue;
      }
      if (call.slot || is_orphan) {
        story_.moments[k].in_flight.push_back(call.transit);
        story_.transits[call.transit].is_in_flight_at_end = k == last_;
        continue;
      }
      call.ended = story_.transits[call.transit].lost = k;
      story_.moments[k].lost.push_back(call.transit);
    }
  }

  // ---- time

  [[nodiscard]] bool is_paused(std::size_t k, ServerId i) const {
    const Answer* const before = is_tick(k) ? rules_.answer_in(world(k - 1).node[at(i)]) : nullptr;
    return before != nullptr && !before->due.empty();
  }

  void describe_tick(std::size_t k) {
    Moment& moment = story_.moments[k];
    moment.action += " to " + lease_.time_at(k);
    moment.event = "time passes to " + lease_.time_at(k);
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      if (action(k).chosen.contains(i)) moment.event += fmt::format(", n{}'s clock stalls", i);
      if (action(k).chosen.contains(i) && !(is_tick(k - 1) && action(k - 1).chosen.contains(i)))
        lease_.faults.emplace(k - 1, fmt::format("the clock of n{} stands still", i));
      if (!is_paused(k, i) || is_paused(k - 1, i)) continue;
      lease_.faults.emplace(k - 1, fmt::format("n{} pauses", i));
      moment.twists.push_back(fmt::format("n{} pauses", i));
      moment.remarks.push_back(
          fmt::format("n{} pauses, although {} is due", i,
                      printable(*rules_.answer_in(world(k - 1).node[at(i)])->due.begin())));
    }
    const bool is_idle =
        moment.remarks.empty() && moment.shown.empty() && lease_.only_counts_down(k);
    moment.is_folded = is_idle && k < last_ && action(k) == action(k + 1);
  }

  [[nodiscard]] bool has_fault(std::size_t k, kit::Fault fault) const {
    if (fault == kit::Fault::failed_call) return is(Meaning::Step::fail, k);
    if (fault == kit::Fault::broken_connection) return is(Meaning::Step::cut, k);
    if (fault != kit::Fault::orphan) return served::is_fault(machine_, action(k).kind, fault);
    return is(Meaning::Step::serve, k) && rules_.calls().is_orphan(meaning_at(k)->slot);
  }

  // Returns a sentence such as "This run has a call that takes 2 s (step 1) and a crash (step 5)."
  Sentence needs_sentence(Citations& cite) const {
    const Environment& environment = rules_.environment();
    std::vector<std::string> parts;
    const auto add = [&](std::string what, std::size_t step) {
      parts.push_back(fmt::format("{} ({})", what, cite.step(step)));
    };
    const auto ticks_of = [&](const Call& one) {
      return ticks_[one.ended.value_or(last_)] - ticks_[story_.transits[one.request].sent] -
             one.held_ticks;
    };
    const auto slowest = std::ranges::max_element(calls_, {}, ticks_of);
    if (slowest != calls_.end() && ticks_of(*slowest) > 0) {
      add("a call that takes " + environment.time_text(ticks_of(*slowest)),
          story_.transits[slowest->request].sent);
    }
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      std::vector<std::size_t> pause, longest, late;
      for (std::size_t k = 1; k <= last_; ++k) {
        const Answer* const now = rules_.answer_in(world(k).node[at(i)]);
        if (is_paused(k, i)) pause.push_back(k);
        if (pause.size() > longest.size()) longest = pause;
        if (now == nullptr || now->due.empty()) pause.clear();
        if (is_tick(k) && action(k).chosen.contains(i)) late.push_back(k);
      }
      const auto add_ticks = [&](std::string_view form, const std::vector<std::size_t>& steps) {
        if (steps.empty()) return;
        add(fmt::format(fmt::runtime(form), i, environment.time_text(steps.size())), steps[0]);
      };
      add_ticks("a pause of n{} for {}", longest);
      add_ticks("a clock of n{} that loses {}", late);
    }
    for (const kit::FaultRow& row : kit::faults) {
      std::vector<std::size_t> steps;
      for (std::size_t k = 1; k <= last_; ++k) {
        if (has_fault(k, row.fault)) steps.push_back(k);
      }
      if (steps.size() == 1) add(std::string(row.name), steps[0]);
      if (steps.size() > 1) {
        parts.push_back(
            fmt::format("{} ({} times, first at {})", row.name, steps.size(), cite.step(steps[0])));
      }
    }
    return cite.sentence(
        fmt::format("This run has {}.",
                    parts.empty() ? "no slow call, pause, drift or failure" : listed(parts)));
  }

  LeaseRun& lease_;
  const Run& run_ = lease_.exchanges;
  Story& story_ = lease_.story;
  const Rules& rules_ = lease_.rules;
  const kit::Machine& machine_ = *lease_.trace.settings.machine;
  const kit::ActionKinds& kinds_ = machine_.kinds();
  const std::size_t last_ = lease_.last();
  std::vector<std::size_t>& ticks_ = lease_.times;
  std::vector<Call>& calls_ = lease_.calls;
};

}  // namespace

void add_tick_story(LeaseRun& run) { TickStory(run).describe(); }

}  // namespace scrutineer::node
