#include "programs/traces/lease_story.h"

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/properties/view_properties.h"
#include "programs/stores/postgres/labels.h"
#include "programs/wire/sites.h"
#include "properties/ready_premises.h"
#include "traces/explain/wording.h"
#include "traces/kit/phrases.h"
#include "traces/kit/uses.h"

namespace scrutineer::node {
namespace {

bool is_number(const kit::FieldPlace& field, kit::Value value) {
  return field.kind == kit::FieldKind::datum &&
         nlohmann::json::parse(kit::datum_of(field.number_in(value)).json).is_number();
}

// Returns whether nothing differs but hidden members and numbers, such as what is left of a lease.
bool is_countdown(std::span<const kit::FieldPlace> fields, kit::Value before, kit::Value after) {
  return std::ranges::all_of(fields, [&](const kit::FieldPlace& field) {
    return field.is_hidden || field.number_in(before) == field.number_in(after) ||
           (is_number(field, before) && is_number(field, after));
  });
}

class LeaseStory {
 public:
  LeaseStory(Story& story, const served::KitTrace& trace, const Rules& rules, const Run& run)
      : story_(story),
        path_(trace.path),
        run_(run),
        machine_(*trace.settings.machine),
        rules_(rules),
        last_(trace.path.steps.size()) {}

  void describe(std::string_view property) {
    for (std::size_t k = 0; k <= last_; ++k) {
      ticks_.push_back((k == 0 ? 0 : ticks_.back()) + (is_tick(k) ? 1 : 0));
      follow_calls(k);
      if (is_tick(k)) describe_tick(k);
      if (k > 0) describe_changes(k);
    }
    Sentences& proof = story_.explanation.proof;
    if (proof.empty() || last_ == 0) return;
    if (property == without_terms || property == handover) proof = tenures_proof();
    if (property == single_session_leader) proof = sessions_proof();
    if (property == fencing) proof = writes_proof();
    proof.push_back(needs_sentence());
    if (property == without_terms) add_overlap_by_design(proof);
  }

 private:
  // One call to the service. `request` and `transit` index Story::transits. `transit` is the
  // request until the call is served, and then the reply.
  struct Call {
    ServerId node;
    std::optional<std::size_t> slot;  // An orphan has no slot.
    std::uint64_t body;
    std::size_t request, transit;
    std::size_t served = 0;
    std::optional<std::size_t> ended = {};
    std::size_t held_since = 0, held_ticks = 0;  // A wait for a lock does not make the call slow.
  };

  [[nodiscard]] const kit::World& world(std::size_t k) const { return state_after(path_, k); }
  [[nodiscard]] const kit::Action& action(std::size_t k) const { return path_.steps[k - 1].first; }
  [[nodiscard]] const Meaning* meaning_at(std::size_t k) const {
    const bool is_input = k > 0 && kinds_.is_input(action(k).kind);
    return is_input ? &rules_.meaning_of(kinds_.input_of(action(k).kind)) : nullptr;
  }
  [[nodiscard]] bool is(Meaning::Step step, std::size_t k) const {
    return meaning_at(k) != nullptr && meaning_at(k)->step == step;
  }
  [[nodiscard]] bool is_tick(std::size_t k) const { return is(Meaning::Step::tick, k); }
  [[nodiscard]] bool leads(std::size_t k, ServerId i) const {
    return rules_.leads(world(k).node[at(i)]);
  }
  [[nodiscard]] std::size_t store_lane() const { return at(rules_.servers()); }
  [[nodiscard]] std::span<const kit::FieldPlace> fields_of(std::size_t lane) const {
    return lane == store_lane() ? rules_.services()[0].fields : rules_.node_fields();
  }
  [[nodiscard]] kit::Value value_of(std::size_t lane, std::size_t k) const {
    return lane == store_lane() ? world(k).service[0] : world(k).node[lane + 1];
  }

  // ---- calls as messages

  std::size_t send(std::size_t k, std::size_t from, std::size_t to, const Sent& message) {
    const std::string rest = rules_.body_text(message.body);
    const bool has_type = message.type != "Message";
    std::string label = has_type ? message.type : to == store_lane() ? "call" : "reply";
    if (message.term > 0) label += fmt::format(" t{}", message.term);
    if (!rest.empty()) label += " " + rest;
    if (rules_.environment().has_connections)
      label = postgres::label_of(nlohmann::json::parse(kit::datum_of(message.body).json));
    const std::string route = story_.lanes[from].name + ">" + story_.lanes[to].name;
    story_.transits.push_back({label + " " + route, label, from, to, k, {}, {}, {}});
    story_.moments[k].sent.push_back(story_.transits.size() - 1);
    return story_.transits.size() - 1;
  }

  void deliver(std::size_t k, const Call& call) {
    story_.transits[call.transit].delivered.push_back(k);
    story_.moments[k].delivered.push_back(call.transit);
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
      deliver(k, call_of(k));
      call_of(k).ended = k;
    }
    if (meaning_at(k) != nullptr && meaning_at(k)->is_at_service()) moment.actor = store_lane();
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
      deliver(k, call);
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

  // Even the short list of steps shows each statement, and the rows that it has changed.
  void show_sql(std::size_t k, const std::string& note) {
    constexpr std::size_t line_max = 84;
    Moment& moment = story_.moments[k];
    if (is(Meaning::Step::close, k) || is(Meaning::Step::cut, k)) {
      moment.event =
          fmt::format(fmt::runtime(is(Meaning::Step::cut, k) ? "a connection of n{} breaks"
                                                             : "a connection of n{} has ended"),
                      action(k).server);
    }
    std::istringstream lines(note);
    for (std::string line; std::getline(lines, line);) {
      if (!moment.delivered.empty() && story_.transits[moment.delivered[0]].label == line) continue;
      for (std::size_t end = 0;
           line.size() > line_max && (end = line.rfind(' ', line_max)) != line.npos && end > 2;) {
        moment.shown.push_back(line.substr(0, end));
        line.replace(0, end, " ");
      }
      moment.shown.push_back(line);
    }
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
    moment.action += " to " + time_at(k);
    moment.event = "time passes to " + time_at(k);
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      if (action(k).chosen.contains(i)) moment.event += fmt::format(", n{}'s clock stalls", i);
      if (!is_paused(k, i) || is_paused(k - 1, i)) continue;
      moment.twists.push_back(fmt::format("n{} pauses", i));
      moment.remarks.push_back(
          fmt::format("n{} pauses, although {} is due", i,
                      printable(*rules_.answer_in(world(k - 1).node[at(i)])->due.begin())));
    }
    bool is_idle = moment.remarks.empty() && moment.shown.empty() &&
                   moment.properties == story_.moments[k - 1].properties;
    for (std::size_t lane = 0; lane < story_.lanes.size(); ++lane) {
      is_idle = is_idle && is_countdown(fields_of(lane), value_of(lane, k - 1), value_of(lane, k));
    }
    moment.is_folded = is_idle && k < last_ && action(k) == action(k + 1);
  }

  // Ignores hidden members, which calls and ticks change all the time. If several ticks are folded
  // into one row of the table, that row shows all their changes.
  void describe_changes(std::size_t k) {
    std::size_t first = k - 1;
    while (story_.moments[first].is_folded && !story_.moments[k].is_folded) --first;
    for (std::size_t lane = 0; lane < story_.lanes.size(); ++lane) {
      const served::ShownFields shown = shown_fields(lane);
      LaneState& state = story_.moments[k].lanes[lane];
      state.is_changed = kit::numbers_in(shown.fields, value_of(lane, first)) !=
                         kit::numbers_in(shown.fields, value_of(lane, k));
      if (!state.is_read.empty()) continue;
      shown.set_change(state, value_of(lane, first), value_of(lane, k));
    }
  }

  // The stores of our runtimes count a key's lifetime in ticks, but the user's code has seconds.
  [[nodiscard]] served::ShownFields shown_fields(std::size_t lane) const {
    served::ShownFields shown(fields_of(lane));
    if (lane != store_lane() || !story_.has_sites || !rules_.environment().has_time()) return shown;
    shown.own_text = [this](const kit::FieldPlace& field,
                            kit::Value store) -> std::optional<std::string> {
      const std::string_view name = field.name;
      if ((name != "ttl" && !name.ends_with("_ttl")) || !is_number(field, store)) return {};
      const std::int64_t ticks = scrutineer::count_in(&field, store);
      if (ticks < 0) return {};
      return rules_.environment().time_text(static_cast<std::size_t>(ticks));
    };
    return shown;
  }

  [[nodiscard]] std::string time_at(std::size_t k) const {
    return rules_.environment().time_text(ticks_[k]);
  }

  // ---- the explanation

  // Returns a text such as "4 s (step 10)".
  std::string when(std::size_t k) {
    if (k == 0 || !rules_.environment().has_time()) return cite_.step(k);
    return fmt::format("{} ({})", time_at(k), cite_.step(k));
  }

  // Returns the call that the store serves at this step, or whose reply arrives, or null if there
  // is none.
  [[nodiscard]] const Call* call_behind(std::size_t k) const {
    const auto call = std::ranges::find_if(calls_, [&](const Call& one) {
      return one.served == k || (one.ended == k && one.served > 0 && is(Meaning::Step::reply, k));
    });
    return k == 0 || call == calls_.end() ? nullptr : &*call;
  }

  [[nodiscard]] Culprit sending_of(const Call& call) const {
    return {story_.transits[call.request].sent, changes_network, false, call.node};
  }

  [[nodiscard]] bool changes_store(std::size_t k) const {
    return !rules_.services().empty() &&
           !is_countdown(fields_of(store_lane()), world(k - 1).service[0], world(k).service[0]);
  }

  // Returns whether step `k` erases the lease, which is the store's `holder`, or else what step
  // `grant` has written. A number does not count, since a lease without a time to live is not free.
  [[nodiscard]] bool frees_lease(std::size_t k, std::size_t grant) const {
    return std::ranges::any_of(fields_of(store_lane()), [&](const kit::FieldPlace& field) {
      const auto number_at = [&](std::size_t j) { return field.number_in(world(j).service[0]); };
      const auto changes_at = [&](std::size_t j) {
        return j > 0 && number_at(j) != number_at(j - 1);
      };
      return !field.is_hidden && (field.name == std::string_view("holder") || changes_at(grant)) &&
             changes_at(k) && kit::text_of(field, number_at(k)) == "none" &&
             !is_number(field, world(k - 1).service[0]);
    });
  }

  // A holder that waits for a slow call cannot notice that its lease has ended at step `k`.
  void add_slow_renewal(ServerId holder, std::size_t k, Sentences& proof) {
    for (const Call& call : calls_) {
      const Transit& request = story_.transits[call.request];
      if (call.node != holder || call.ended || !call.slot || call.held_since > 0 ||
          ticks_[request.sent] >= ticks_[k])
        continue;
      const std::string sent = when(request.sent);
      return proof.push_back(cite_.sentence(
          fmt::format("n{} still waited for the answer to {}, which it had sent at {}.", holder,
                      request.label, sent)));
    }
  }

  // Blames a step for two simultaneous leaders. Either the first holder led after its lease expired
  // or after it released the lease, or another node's call took the lease away. `began` has the
  // step at which each node began to lead.
  Culprit culprit_among(const std::map<ServerId, std::size_t>& began, Sentences& proof) {
    const auto granted = [&](const auto& one) {
      const Call* const call = call_behind(one.second);
      return call != nullptr ? call->served : one.second;
    };
    const auto [first, second] = std::ranges::minmax_element(began, {}, granted);
    const Call* release = nullptr;
    for (std::size_t k = granted(*first) + 1; k <= last_; ++k) {
      if (!changes_store(k)) continue;
      const Call* const call = call_behind(k);
      if (call != nullptr && call->node == first->first) {
        release = frees_lease(k, granted(*first)) ? call : nullptr;
      } else if (release != nullptr) {
        proof.push_back(
            cite_.sentence(fmt::format("n{} gave the lease back at {}, but led after that.",
                                       release->node, when(release->served))));
        return sending_of(*release);
      } else {
        add_slow_renewal(first->first, k, proof);
        return call != nullptr ? sending_of(*call)
                               : Culprit{first->second, "role", false, first->first};
      }
    }
    return {second->second, "role", false, second->first};
  }

  // Returns a text such as "on Take, which n1 had sent at 0 s (step 1)".
  std::string cause_of(std::size_t k) {
    const Call* const call = call_behind(k);
    if (call == nullptr) return is_tick(k) ? "as time passed" : "by " + story_.moments[k].action;
    const Transit& request = story_.transits[call->request];
    const std::string sent = when(request.sent);
    if (call->served == k) {
      return fmt::format("on {}, which n{} had sent at {}", request.label, call->node, sent);
    }
    return fmt::format("on the reply to {}, which it had sent at {} and the {} had served at {}",
                       request.label, sent, rules_.environment().service, when(call->served));
  }

  Sentence change_of_store(std::size_t k) {
    const std::string time = when(k);
    const std::string change = shown_fields(store_lane())
                                   .change_text(world(k - 1).service[0], world(k).service[0])
                                   .value_or("the same view");
    return cite_.sentence(fmt::format("At {} the {} changed to {}, {}.", time,
                                      rules_.environment().service, change, cause_of(k)));
  }

  // Returns the last half-open range of steps in which the predicate held, if it ever did.
  template <class Predicate>
  [[nodiscard]] std::optional<std::pair<std::size_t, std::size_t>> last_stretch(
      const Predicate& predicate) const {
    std::size_t end = last_ + 1;
    while (end > 0 && !predicate(end - 1)) --end;
    if (end == 0) return std::nullopt;
    std::size_t begin = end - 1;
    while (begin > 0 && predicate(begin - 1)) --begin;
    return std::pair(begin, end);
  }

  std::string stretch_text(const std::pair<std::size_t, std::size_t>& stretch) {
    const std::string begin = when(stretch.first);
    if (stretch.second <= last_) return fmt::format("from {} to {}", begin, when(stretch.second));
    const bool has_time = rules_.environment().has_time();
    return fmt::format("from {} to the end of the run{}", begin,
                       has_time ? " at " + time_at(last_) : "");
  }

  Sentences tenures_proof() {
    constexpr std::size_t changes_max = 3;  // A longer list would only repeat the table.
    std::multimap<std::size_t, Sentence> by_step;
    std::vector<std::string> both;
    std::map<ServerId, std::size_t> began;
    const auto two = last_stretch([&](std::size_t k) {
      int count = 0;
      for (ServerId i = 1; i <= rules_.servers(); ++i) count += leads(k, i) ? 1 : 0;
      return count > 1;
    });
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      const auto led = last_stretch([&](std::size_t k) { return leads(k, i); });
      if (!led || (two && !leads(two->first, i))) continue;
      both.push_back(fmt::format("n{}", i));
      began[i] = led->first;
      std::string text = fmt::format("n{} led {}.", i, stretch_text(*led));
      if (led->first > 0) text += fmt::format(" It began {}.", cause_of(led->first));
      by_step.emplace(led->first, cite_.sentence(std::move(text)));
    }
    const std::size_t known = by_step.size();
    const std::size_t first = by_step.empty() ? last_ : by_step.begin()->first;
    for (std::size_t k = last_; k > 0; --k) {
      if (by_step.size() == known + changes_max || (k < first && by_step.size() > known)) break;
      if (changes_store(k)) by_step.emplace(k, change_of_store(k));
    }
    Sentences proof;
    for (auto& [step, sentence] : by_step) proof.push_back(std::move(sentence));
    if (!two) return proof;
    cite_.blame(culprit_among(began, proof));
    proof.push_back(
        cite_.sentence(fmt::format("So {} both led {}.", listed(both), stretch_text(*two))));
    return proof;
  }

  [[nodiscard]] bool has_session(std::size_t k, ServerId i) const {
    return number_at_store(rules_, world(k).service[0], session_member(i)) > 0;
  }

  Sentences sessions_proof() {
    const Call* const call = call_behind(last_);
    for (ServerId i = 1; i <= rules_.servers() && call != nullptr; ++i) {
      if (!leads(last_, i) || !has_session(last_ - 1, i) || has_session(last_, i)) continue;
      cite_.blame(sending_of(*call));
      const std::string time = when(last_);
      return {cite_.sentence(fmt::format("At {} the session of n{} ended {}. But n{} still led.",
                                         time, i, cause_of(last_), i))};
    }
    return tenures_proof();
  }

  // No change of the code can remove this overlap, so the reader needs another question to ask.
  void add_overlap_by_design(Sentences& proof) {
    for (ServerId i = 1; i <= rules_.servers() && has_sessions(rules_.words()); ++i) {
      const auto session = last_stretch([&](std::size_t k) { return has_session(k, i); });
      if (!leads(last_, i) || !session || session->second > last_ || !is_tick(session->second))
        continue;
      const std::string end = when(session->second);
      proof.push_back(cite_.sentence(fmt::format(
          "Sessions have this overlap by design: the session of n{} expired at {}, and a client "
          "learns of that only later. So the leader's writes need fencing.",
          i, end)));
      const bool can_fence = obstacle_to(rules_.words(), fencing).empty();
      return proof.push_back(
          {fmt::format(
               "To accept only this overlap, sweep with --property {}{}", single_session_leader,
               can_fence ? " --property fencing."
                         : ". To check fencing too, name the protected keys in the adapter."),
           {}});
    }
  }

  Sentences writes_proof() {
    const auto field =
        std::ranges::find(fields_of(store_lane()), write_term, &kit::FieldPlace::name);
    const auto term_at = [&](std::size_t k) {
      return kit::text_of(*field, field->number_in(world(k).service[0]));
    };
    Sentences proof;
    for (std::size_t k = last_; k > 0 && proof.size() < 2; --k) {
      if (term_at(k) == term_at(k - 1)) continue;
      if (proof.empty() && call_behind(k) != nullptr) cite_.blame(sending_of(*call_behind(k)));
      const std::string time = when(k);
      proof.insert(
          proof.begin(),
          cite_.sentence(fmt::format("At {} the {} accepted a write of the holder of term {}, {}.",
                                     time, rules_.environment().service, term_at(k), cause_of(k))));
    }
    return proof;
  }

  [[nodiscard]] bool has_fault(std::size_t k, kit::Fault fault) const {
    if (fault == kit::Fault::failed_call) return is(Meaning::Step::fail, k);
    if (fault == kit::Fault::broken_connection) return is(Meaning::Step::cut, k);
    if (fault != kit::Fault::orphan) return served::is_fault(machine_, action(k).kind, fault);
    return is(Meaning::Step::serve, k) && rules_.calls().is_orphan(meaning_at(k)->slot);
  }

  // Returns a sentence such as "This run has a call that takes 2 s (step 1) and a crash (step 5)."
  Sentence needs_sentence() {
    const Environment& environment = rules_.environment();
    std::vector<std::string> parts;
    const auto add = [&](std::string what, std::size_t step) {
      parts.push_back(fmt::format("{} ({})", what, cite_.step(step)));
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
        parts.push_back(fmt::format("{} ({} times, first at {})", row.name, steps.size(),
                                    cite_.step(steps[0])));
      }
    }
    return cite_.sentence(
        fmt::format("This run has {}.",
                    parts.empty() ? "no slow call, pause, drift or failure" : listed(parts)));
  }

  Story& story_;
  const Path<served::Model>& path_;
  const Run& run_;
  const kit::Machine& machine_;
  const kit::ActionKinds& kinds_ = machine_.kinds();
  const Rules& rules_;
  std::size_t last_;
  std::vector<std::size_t> ticks_;  // The number of ticks up to each step.
  std::vector<Call> calls_;
  Citations cite_;
};

}  // namespace

void add_lease_story(Story& story, const served::KitTrace& trace, const Rules& rules,
                     const Run& run) {
  LeaseStory(story, trace, rules, run).describe(trace.property);
}

}  // namespace scrutineer::node
