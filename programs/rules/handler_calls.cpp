// The handler calls of a node program. Each one translates an event of the kit into a request, and
// lets `outcomes.cpp` translate the answer.
#include "programs/rules/rules.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/remembered.h"
#include "model/kit/why.h"

namespace scrutineer::node {
namespace {

using Kind = kit::Event::Kind;
using Step = Meaning::Step;

Request without_variant(Request request) {
  request.choice = 0;
  request.step_variant = kit::StepVariant::delay;
  return request;
}

}  // namespace

// ---- one handler call

// Handles one event at a node or at the service. The constructor chooses the request and updates
// the open calls, and `outcome` applies the answer.
class Rules::HandlerCall {
 public:
  HandlerCall(const Rules& rules, ServerId me, kit::Value node, const kit::Event& event,
              kit::TurnNotes* notes = nullptr)
      : rules_(rules), node_(node), event_(event), notes_(notes), me_(me) {
    if (me == no_server) {
      // A call that has got its lock ends its wait before time goes on.
      is_possible_ = ask(no_server, {Request::Kind::tick}) &&
                     (!rules.environment().has_connections || from_->answer->due.empty() ||
                      needs(false, "", "first ends a call that waits for no lock"));
      return;
    }
    is_possible_ = !rules.has_panicked(node) || needs(false, "runs", "has panicked");
    if (is_possible_ && rules.clients_) is_possible_ = do_clients_allow_step();
    if (!is_possible_) return;
    now_ = rules.history_in(me, node);
    pending_ = rules.pending_in(node);
    if (event.kind == Kind::input) {
      is_possible_ = begin_input(rules.meanings_[event.number]);
    } else {
      is_possible_ = event.kind == Kind::restart ? begin_restart() : begin_other();
    }
  }

  /// Returns the step's request without `taken`, or nothing if the step is disabled or needs none.
  [[nodiscard]] std::optional<Exchange> exchange() const {
    return is_possible_ ? asked_ : std::nullopt;
  }
  /// Returns the transition for the request. It sets `taken` only if the step would otherwise draw
  /// a token that still exists, which is rare. A trace file has only the final request, so the
  /// first lookup may fail.
  [[nodiscard]] const Transition* transition_of(Request request) const {
    const Transition* const transition = transition_with_tokens(request);
    if (transition != nullptr || request.caller != Request::Caller::was_served) return transition;
    request.caller = Request::Caller::waits;  // A simulation in ticks records its failures so.
    return transition_with_tokens(request);
  }
  [[nodiscard]] const Transition* transition_with_tokens(Request request) const {
    const Transition* const transition = rules_.program_->transition_for(from_, request);
    if (asked_->server == no_server ||
        (transition != nullptr && transition->answer->tokens.empty()))
      return transition;
    request.taken =
        static_cast<std::uint8_t>(event_.amount) | tokens_of_node(rules_.tokens_in(node_), me_);
    const auto is_taken = [&](const DrawnToken& one) {
      return (unsigned{request.taken} >> one.number & 1U) != 0;
    };
    if (transition != nullptr && std::ranges::none_of(transition->answer->tokens, is_taken))
      return transition;
    return rules_.program_->transition_for(from_, request);
  }
  /// Returns the history that precedes the request, or null for a start.
  [[nodiscard]] const Transition* from() const { return from_; }

  [[nodiscard]] kit::Outcome outcome() {
    if (!is_possible_) return impossible();
    const Transition* const transition = asked_ ? transition_within_bounds() : nullptr;
    if (asked_ && transition == nullptr) return impossible();
    kit::Outcome outcome = outcome_without_clients(transition);
    if (outcome.is_possible && rules_.clients_ && me_ != no_server)
      update_clients(transition, outcome);
    return outcome;
  }

 private:
  [[nodiscard]] kit::Outcome outcome_without_clients(const Transition* transition) {
    if (event_.kind == Kind::crash)
      return rules_.gone_down(me_, node_, now_->answer->disk, pending_);
    kit::Outcome outcome;
    if (asked_ && asked_->server != no_server) return outcome_at_node(*transition);
    if (asked_) outcome.service = rules_.service_->value_after(*transition);
    if (me_ == no_server) return outcome;
    for (const Meaning* const served : {meaning_if(Step::serve), meaning_if(Step::stall)}) {
      if (served == nullptr) continue;
      const std::vector<Sent>& sent = transition->answer->sent;
      rules_.calls_.serve(pending_, served->slot,
                          sent.empty() ? std::nullopt : std::optional(sent[0].body));
    }
    outcome.node = rules_.with_pending(kit::ValueEditor(node_), pending_);
    return outcome;
  }

  bool needs(bool holds, std::string_view text, std::string_view denial,
             std::string_view setting = {}) {
    if (notes_ == nullptr) return holds;
    const std::string who = rules_.environment().name_of(me_);
    notes_->needs.push_back(kit::told(fmt::format("{} {}", who, text),
                                      fmt::format("{} {}", who, denial), holds, setting));
    return holds;
  }

  // Records the request. Returns false if the local state is unknown, as it can be with a trace
  // file.
  bool ask(ServerId party, const Request& request) {
    asked_ = {0, party, request};
    if (request.kind == Request::Kind::start) return true;
    from_ = party == no_server ? rules_.history_in(no_server, event_.service) : now_;
    return is_possible_ = from_ != nullptr;
  }

  bool begin_restart() {
    return !rules_.is_up(node_) &&
           ask(me_, {Request::Kind::start, me_, rules_.hidden().number_in(node_)});
  }

  bool begin_other() {
    if (event_.kind == Kind::crash) return now_ != nullptr;
    const bool is_asked = ask(me_, {Request::Kind::deliver, rules_.envelope(event_.message).from,
                                    rules_.message_[of_body].number_in(event_.message)});
    std::size_t ordinal = event_.kind == Kind::torn ? event_.number + 1 : 0;
    if (ordinal <= rules_.abilities().crash_points) {
      asked_->crash_point = ordinal;
      return is_asked;
    }
    ordinal -= rules_.abilities().crash_points;
    for (const kit::StepVariant one : kit::step_variants) {
      asked_->request.step_variant = one;
      asked_->request.choice = ordinal;
      if (ordinal <= rules_.abilities().step_variants[one]) break;
      ordinal -= rules_.abilities().step_variants[one];
    }
    return is_asked;
  }

  bool begin_input(const Meaning& meaning) {
    if (meaning.step == Step::input) {
      if (!ask(me_, {Request::Kind::input, no_server, meaning.datum}) ||
          !needs(now_->answer->inputs.contains(meaning.name) ||
                     now_->answer->signals.contains(meaning.name),
                 "offers this input", "does not offer this input")) {
        return false;
      }
    } else if (meaning.step == Step::answer) {
      return true;
    } else if (meaning.step == Step::at_store) {
      return tell_service(nlohmann::json::object());
    } else if (meaning.step == Step::close || meaning.step == Step::cut) {
      return meaning.step == Step::close ? begin_close() : begin_break(meaning.slot);
    } else if (!(meaning.step == Step::restart ? begin_restart()
                 : meaning.step == Step::tick  ? begin_tick()
                 : meaning.step == Step::call  ? begin_client(meaning.call)
                                               : begin_call(meaning))) {
      return false;
    }
    if (asked_) {
      asked_->crash_point = meaning.crash_point;
      asked_->request.choice = meaning.choice;
      asked_->request.step_variant = meaning.step_variant;
    }
    // Never run an input that the user has ruled out, since the code may not support it.
    return meaning.spent_budget.empty() ||
           needs(false, "", "has no budget for this input", meaning.spent_budget);
  }

  bool begin_tick() {
    const bool is_late = event_.chosen.is_me;
    const bool is_up = rules_.is_up(node_);
    if (is_up ? now_ == nullptr : is_late && !needs(false, "", "is down")) return false;
    const std::string_view bound =
        rules_.calls_.tick(pending_, is_up && !now_->answer->due.empty(), is_late);
    if (bound == unheard_ending) return are_endings_heard();
    if (!bound.empty()) return needs(false, "", fmt::format("would go beyond {}", bound), bound);
    if (notes_ != nullptr && me_ == 1) notes_->wants.push_back(kit::told("time passes", "", true));
    return !is_up || is_late || ask(me_, {Request::Kind::tick});
  }

  bool begin_call(const Meaning& meaning) {
    using Phase = OpenCall::Phase;
    const OpenCall call = pending_.slots[meaning.slot];
    if (!needs(call.phase != Phase::none, "has this call open", "has no such call open")) {
      return false;
    }
    if (meaning.serves()) {
      return needs(call.phase == Phase::asked, "has not been served", "has been served") &&
             are_endings_heard() &&
             ask(no_server, rules_.calls_.request_for(me_, pending_, meaning.slot,
                                                      meaning.step == Step::stall)) &&
             (!call.is_held || needs(from_->answer->due.contains(connection_of(meaning.slot)),
                                     "has got its lock", "still waits for a lock"));
    }
    if (meaning.step == Step::fail) rules_.calls_.fail(pending_, meaning.slot);
    pending_.slots[meaning.slot] = {};
    if (meaning.step == Step::drop) return true;
    Request reply{.kind = Request::Kind::deliver,
                  .service = rules_.service_name_,
                  .call = rules_.calls_.datum_of(meaning.slot)};
    if (meaning.step == Step::fail) {
      reply.caller = rules_.calls_.caller_of_failed(call);
      return ask(me_, reply);
    }
    reply.what = call.body;
    reply.age = call.age;
    return needs(call.phase == Phase::answered, "has been served", "has not been served") &&
           ask(me_, reply);
  }

  // ---- connections

  [[nodiscard]] std::string connection_of(std::size_t slot) const {
    return name_of_connection(me_, rules_.calls_.names()[slot]);
  }

  bool are_endings_heard() {
    return pending_.endings.is_empty() || needs(false, "", "closes a connection first");
  }

  bool tell_service(const nlohmann::json& body) {
    return ask(no_server, {Request::Kind::deliver, me_, number_of_json(body)});
  }

  bool begin_close() {
    const Endings endings = std::exchange(pending_.endings, {});
    return needs(!endings.is_empty(), "has ended a connection", "has ended no connection") &&
           tell_service(rules_.calls_.body_for(endings, rules_.calls_.names()));
  }

  bool begin_break(std::size_t slot) {
    return are_endings_heard() &&
           tell_service(rules_.calls_.body_of_break(rules_.calls_.names()[slot])) &&
           needs(from_->answer->inputs.contains(connection_of(slot)),
                 "holds a lock or a transaction there", "holds no lock or transaction there");
  }

  // ---- clients

  [[nodiscard]] const Meaning* meaning_if(Step step) const {
    const bool is_it = event_.kind == Kind::input && rules_.meanings_[event_.number].step == step;
    return is_it ? &rules_.meanings_[event_.number] : nullptr;
  }

  [[nodiscard]] bool takes_history() const {
    return meaning_if(Step::call) != nullptr || meaning_if(Step::answer) != nullptr;
  }

  bool do_clients_allow_step() {
    const WaitingClients& waiting = rules_.waiting_in(node_);
    const bool has_replies = waiting.has_replies();
    if (takes_history() && !waiting.fit(rules_.clients_->register_in(event_.service).history))
      return false;
    if (meaning_if(Step::answer) != nullptr)
      return needs(has_replies, "has a reply for a client", "has no reply for a client");
    return !has_replies || needs(false, "", "replies to its client first");
  }

  bool begin_client(ClientCall call) {
    const History history = rules_.clients_->register_in(event_.service).history;
    const bool is_put = call == ClientCall::put;
    const std::string_view key =
        bound_against(history, is_put, rules_.bounds_.max_puts, rules_.bounds_.max_gets);
    return now_ != nullptr &&
           needs(now_->answer->takes_clients, "takes clients", "takes no clients") &&
           (key.empty() || needs(false, "", fmt::format("would go beyond {}", key), key)) &&
           ask(me_, rules_.waiting_in(node_).request_for(call, history));
  }

  void update_clients(const Transition* transition, kit::Outcome& outcome) const {
    const ClientRules& clients = *rules_.clients_;
    const Meaning* const call = meaning_if(Step::call);
    const bool has_history = takes_history();
    WaitingClients waiting = rules_.waiting_in(node_);
    Register state = has_history ? clients.register_in(event_.service) : Register();
    if (call != nullptr) waiting.begin(call->call, state.history);
    if (transition != nullptr && asked_->server != no_server) {
      const Answer& answer = *transition->answer;
      waiting.hear(replies_before(answer, asked_->crash_point), answer.term);
    }
    if (!rules_.is_up(outcome.node)) waiting.hang_up();
    const bool has_reply = waiting.has_replies();
    if (has_history) (void)waiting.finish(state);
    outcome.node = kit::ValueEditor(outcome.node)
                       .set(rules_.waiting(), number_of_json(waiting.json()))
                       .value();
    if (!has_history) return;
    // An operation that fails at once and leaves no trace, as at a follower, uses up no bound.
    const bool is_void = !has_reply && outcome.node == node_ && outcome.sent.empty();
    outcome.service = is_void ? event_.service : clients.value_of(state);
  }

  // ---- requests

  // Returns null if the step is disabled.
  const Transition* transition_within_bounds() {
    const Request& request = asked_->request;
    // The plain step says which variants exist. A trace file lacks it, so skip the check there.
    if (request.choice > 0 && rules_.program_->is_live() &&
        !needs(request.choice <=
                   transition_of(without_variant(request))->answer->choices[request.step_variant],
               "has this choice here", "has no such choice here")) {
      return nullptr;
    }
    const Transition* const transition = transition_of(request);
    if (transition == nullptr) return nullptr;
    const Answer& answer = *transition->answer;
    if (request.kind == Request::Kind::start && request.choice == 0) {
      Choices known = rules_.words_.choices[kit::StepVariant::delay];
      if (rules_.asks_for_choices_of_start(*transition, known))
        throw kit::RuleFault("a race decides this start; only a search can go on");
    }
    // A bound may disable the plain step but allow its variants, so learn the variants first.
    const auto has_variant = [&](kit::StepVariant one) {
      return answer.choices[one] > 0 && rules_.bounds_.cluster.allows(one);
    };
    if (std::ranges::any_of(kit::step_variants, has_variant)) {
      rules_.require_words(*transition, &Vocabulary::add_choices);
    }
    if (!needs(!rules_.is_beyond_terms(answer), "stays within max_term", "would go beyond max_term",
               "max_term") ||
        (rules_.is_beyond_entries(answer) &&
         !needs(false, "", "would go beyond max_entries", "max_entries"))) {
      return nullptr;
    }
    if (notes_ != nullptr) notes_->cut = rules_.bound_in(answer);
    // The server cannot go on from a state that it has not kept whole.
    if (asked_->server == no_server && rules_.environment().has_connections &&
        !answer.bound.empty()) {
      (void)needs(false, "", "would go beyond what the store can keep");
      return nullptr;
    }
    rules_.require_words(*transition);
    return transition;
  }

  kit::Outcome outcome_at_node(const Transition& transition) {
    const std::size_t crash_point = asked_->crash_point;
    if (crash_point == 0) return rules_.outcome_of(transition, node_, pending_);
    if (!needs(crash_point <= transition.answer->crash_points.size(), "has this crash point here",
               "has no such crash point here")) {
      return impossible();
    }
    const CrashPoint& point = transition.answer->crash_points[crash_point - 1];
    return rules_.ended(transition, point.sent, point.disk, node_, pending_);
  }

  const Rules& rules_;
  kit::Value node_;
  const kit::Event& event_;
  kit::TurnNotes* notes_;
  ServerId me_;
  bool is_possible_ = true;
  const Transition* now_ = nullptr;  // The node's history, or null if it is not running.
  const Transition* from_ = nullptr;
  std::optional<Exchange> asked_;
  Pending pending_;
};

kit::Outcome Rules::turn(ServerId me, kit::Value node, const kit::Event& event,
                         kit::TurnNotes* notes) const {
  const auto run = [&] { return HandlerCall(*this, me, node, event, notes).outcome(); };
  return notes != nullptr ? run() : remembered_->turn(me, node, event, run);
}

// Requests only the transitions that the handler calls would request. Plain steps go first, because
// their answers say which variants exist.
void Rules::prepare(std::span<const kit::ComingTurn> turns, FunctionRef<void()> poll) const {
  std::vector<Program::Call> calls, choices;
  for (const kit::ComingTurn& one : turns) {
    const HandlerCall call(*this, one.me, one.node, one.event);
    const std::optional<Exchange> asked = call.exchange();
    if (!asked || call.from() == nullptr) continue;
    calls.push_back({call.from(), asked->request, one.guess});
    if (asked->request.choice == 0) continue;
    choices.push_back(calls.back());
    calls.back() = {call.from(), without_variant(asked->request)};
  }
  program_->ask(std::move(calls), poll);
  std::erase_if(choices, [&](const Program::Call& one) {
    const Transition* const usual =
        program_->cached_transition(*one.from, without_variant(one.request));
    return usual == nullptr ||
           one.request.choice > usual->answer->choices[one.request.step_variant];
  });
  program_->ask(std::move(choices), poll);
}

// ---- runs

void Rules::add_exchanges(std::vector<Exchange>& run) const {
  for (ServerId i = service_ ? no_server : 1; i <= extent_.servers; ++i) {
    const Answer* const first = program_->transition_for(nullptr, first_request(i))->answer;
    run.push_back({0, i, first_request(i), begins_down(*first), 0, first});
  }
}

void Rules::add_exchanges(std::size_t step, ServerId me, kit::Value node, const kit::Event& event,
                          std::vector<Exchange>& run) const {
  const auto add = [&](Exchange one, const Transition* transition) {
    one.step = step;
    one.request = transition->request;
    one.answer = transition->answer;
    run.push_back(std::move(one));
  };
  const HandlerCall taken(*this, me, node, event);
  if (const auto asked = taken.exchange()) add(*asked, taken.transition_of(asked->request));
  const bool takes_no_part = event.kind == Kind::input && inputs_[event.number].is_for_all;
  if (me == no_server || takes_no_part) return;
  const kit::Value next = turn(me, node, event).node;
  if (is_up(next)) return;
  add({0, me, {}, true},
      program_->transition_for(nullptr, {Request::Kind::start, me, hidden().number_in(next)}));
}

}  // namespace scrutineer::node
