// Presents a node program as a protocol of the kit, like the protocols in C++ and Lua.
//
// A node's value has a field for each member of its view, so properties and traces read it like any
// other node. One hidden field identifies the local state, or the disk if the node is down. A
// message consists of its envelope and its body.
//
// A service (`service.h`), calls to it (`calls.h`) and time add five kinds of input: Serve, Return,
// Fail, Drop and Tick. `docs/stores.md` has their faults. Connections add Close and Break
// (`docs/stores.md#broken-connections`), and clients (`client_rules.h`) add Put, Get and Reply.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "model/kit/machine.h"
#include "programs/cache/program.h"
#include "programs/rules/ballots.h"
#include "programs/rules/calls.h"
#include "programs/rules/client_rules.h"
#include "programs/rules/service.h"
#include "programs/rules/vocabulary.h"

namespace scrutineer::kit {
class Remembered;
}  // namespace scrutineer::kit

namespace scrutineer::node {

/// The bounds that can disable a step, and the options that shape states.
struct StepBounds {
  kit::Bounds cluster;
  int max_term = 0;
  int max_entries = -1;  // -1 means no bound.
  CallBounds calls = {};
  bool keeps_leaders = false;  // States remember who has ever led (kit::Protocol::sights).
  /// A new token differs only from the tokens that its own node holds.
  bool has_local_tokens = false;
  bool has_any_term = false;  // Terms may exceed max_term, which then only sizes the fields.
  int max_puts = 0, max_gets = 0;
};

/// Says what one of the kit's inputs means for the node program.
struct Meaning {
  enum class Step : std::uint8_t {
    input,
    restart,
    serve,
    reply,
    fail,
    drop,
    tick,
    call,
    answer,
    close,
    cut,
    at_store,  // Any step of a store with sockets, which only a recorded simulation has.
    stall  // Like `serve`, but PostgreSQL may stop half way (`programs/stores/postgres/stalls.h`).
  };
  Step step = Step::input;
  std::string name = {};  // The program's own name for the input.
  std::size_t slot = 0;   // The slot of the call (`calls.h`).
  std::size_t crash_point = 0;
  std::size_t choice = 0;
  kit::StepVariant step_variant = kit::StepVariant::delay;
  std::uint64_t datum = 0;  // The datum of `name`.
  /// The key of the input's budget, if the user has set that to 0.
  std::string_view spent_budget = {};
  ClientCall call = ClientCall::get;  // A client begins this in `call`, and ends in `answer`.

  [[nodiscard]] bool serves() const { return step == Step::serve || step == Step::stall; }
  [[nodiscard]] bool is_at_service() const {
    return serves() || step == Step::close || step == Step::cut || step == Step::at_store;
  }
};

/// The class is thread-safe. Handler calls (`turn`) throw kit::RuleFault and kit::Refusal.
class Rules final : public kit::Protocol,
                    public kit::OpaqueValues,
                    public kit::CostlyTurns,
                    public kit::CutLog,
                    public kit::Glances {
 public:
  /// Adds the names from the first starts to `words`. `settings` is a hash of the settings.
  /// Extent::parts becomes a hash of the settings, the terms and the vocabulary.
  Rules(std::shared_ptr<Program> program, StepBounds bounds, std::shared_ptr<NeededWords> needed,
        Vocabulary words, std::uint64_t settings);

  [[nodiscard]] Program& program() const { return *program_; }
  [[nodiscard]] const Vocabulary& words() const { return words_; }
  [[nodiscard]] const Environment& environment() const { return program_->dialect.environment; }
  [[nodiscard]] const CallRules& calls() const { return calls_; }
  [[nodiscard]] Pending pending_in(kit::Value node) const { return calls_.read(node_, node); }
  /// Returns null if the program has no clients, or the bounds allow them no operation.
  [[nodiscard]] const ClientRules* clients() const { return clients_ ? &*clients_ : nullptr; }
  /// REQUIRES: the rules have clients.
  [[nodiscard]] const WaitingClients& waiting_in(kit::Value node) const {
    return clients_->waiting_in(waiting().number_in(node));
  }
  /// Returns the shortest history of a node, or of the service for `no_server`. Returns null if the
  /// node is not running.
  [[nodiscard]] const Transition* history_in(ServerId party, kit::Value value) const;
  /// Returns a copy for showing one trace, with another source of answers and other texts for
  /// bodies.
  [[nodiscard]] std::shared_ptr<const Rules> with(
      std::shared_ptr<Program> program, std::map<std::uint64_t, std::string> body_texts) const;
  /// Returns a copy with the same layout of values, but without bounds on terms and entries.
  [[nodiscard]] std::shared_ptr<const Rules> unbounded() const;
  /// Returns the member of nodes with this name in the view, or null if there is none.
  [[nodiscard]] const kit::FieldPlace* member(std::string_view name) const;
  /// Returns a value of the node or the service that has only the answer's view, for a property to
  /// read. Returns nothing if the view has a role that these rules do not know.
  [[nodiscard]] std::optional<kit::Value> value_showing(ServerId party, const Answer& answer,
                                                        bool runs) const;
  /// Appends the requests of the first starts to `run`. The second overload appends the requests of
  /// one step.
  void add_exchanges(std::vector<Exchange>& run) const;
  void add_exchanges(std::size_t step, ServerId me, kit::Value node, const kit::Event& event,
                     std::vector<Exchange>& run) const;
  /// Returns how many consecutive times this input changes the node, up to `most`. With
  /// `only_state`, it stops when the steps differ in anything but `state`.
  [[nodiscard]] std::size_t repetitions(kit::Value node, unsigned input, std::size_t most,
                                        bool only_state = false) const;
  [[nodiscard]] const Meaning& meaning_of(unsigned input) const { return meanings_[input]; }
  /// Returns the log's length, including the entries that a snapshot has replaced.
  [[nodiscard]] std::uint64_t log_length(const Answer& answer) const;

  /// The steps of a run, from the initial state.
  using Steps = std::span<const std::pair<kit::Action, kit::World>>;
  /// Returns the smallest bounds on calls and time that allow the run.
  [[nodiscard]] CallBounds least_bounds_of(Steps steps) const;

  // ---- see `ballots.h`

  /// Returns null unless these rules track announced ballots.
  [[nodiscard]] const kit::FieldPlace* announced_field() const;
  /// Returns whether a crash, an exit or a start loses a ballot, but only one that the node has not
  /// announced. REQUIRES: the rules track announced ballots.
  [[nodiscard]] bool loses_unannounced_ballot(kit::Value before, kit::Value after) const;
  /// Returns true if the run ends by losing an unannounced ballot, and these rules do not track
  /// announcements. It then sets `keeps_announced` in the needed vocabulary, so that the next rules
  /// do.
  bool asks_for_announced(Steps steps) const;

  // ---- as a protocol

  [[nodiscard]] std::size_t turns_max() const override { return std::size_t{1} << 17U; }
  [[nodiscard]] std::size_t runaways() const override { return program_->failure_score(); }
  [[nodiscard]] const kit::Extent& extent() const override { return extent_; }
  [[nodiscard]] const std::vector<kit::InputText>& inputs() const override { return inputs_; }
  [[nodiscard]] std::span<const kit::ServiceText> services() const override { return services_; }
  [[nodiscard]] std::span<const std::string_view> types() const override { return types_; }
  [[nodiscard]] unsigned records() const override;
  [[nodiscard]] std::string_view record_name() const override { return "elected"; }
  [[nodiscard]] std::string record_text(unsigned k) const override;
  [[nodiscard]] int term_of_record(unsigned k) const override;
  [[nodiscard]] std::span<const std::string_view> sights() const override { return sights_; }
  [[nodiscard]] unsigned seen_in(std::span<const int> signals) const override;
  [[nodiscard]] std::span<const kit::FieldPlace> mark_fields() const override { return mark_; }
  [[nodiscard]] std::string_view mark_name() const override { return "decided"; }
  [[nodiscard]] std::span<const kit::FieldPlace> node_fields() const override { return node_; }
  [[nodiscard]] std::span<const kit::FieldPlace> message_fields() const override {
    return message_;
  }

  [[nodiscard]] kit::Value initial(ServerId i) const override { return begin(i).node; }
  [[nodiscard]] kit::Outcome begin(ServerId i) const override;
  [[nodiscard]] bool is_up(kit::Value node) const override { return up().number_in(node) != 0; }
  [[nodiscard]] bool has_panicked(kit::Value node) const { return panic().number_in(node) != 0; }
  [[nodiscard]] bool leads(kit::Value node) const;
  [[nodiscard]] kit::Envelope envelope(kit::Value message) const override;
  [[nodiscard]] kit::Outcome turn(ServerId me, kit::Value node, const kit::Event& event,
                                  kit::TurnNotes* notes = nullptr) const override;
  /// Returns the answer that describes the node, or null if the node is down or has panicked.
  [[nodiscard]] const Answer* answer_in(kit::Value node) const;

  [[nodiscard]] int signal(ServerId, kit::Value node) const override { return leads(node) ? 1 : 0; }
  [[nodiscard]] bool tells_sendings_apart() const override { return words().is_of_simulation(); }
  [[nodiscard]] bool tears(unsigned type) const override { return torn_types_[type]; }
  [[nodiscard]] std::string_view torn_name() const override { return "CrashInReceive"; }

  // ---- its abilities

  [[nodiscard]] bool shows_renamed(std::span<const kit::FieldPlace> fields, kit::Value value,
                                   kit::Value image,
                                   std::span<const std::uint8_t> to) const override;
  [[nodiscard]] std::set<kit::Value> sent_messages() const override;
  [[nodiscard]] std::string body_text(std::uint64_t body) const override;
  [[nodiscard]] std::string shown_body_text(std::uint64_t body) const override;
  [[nodiscard]] std::uint64_t datum_number(std::string_view json) const override;
  [[nodiscard]] std::vector<Entry> entries_of_log(std::uint64_t datum) const override;

  void prepare(std::span<const kit::ComingTurn> turns, FunctionRef<void()> poll) const override;
  [[nodiscard]] kit::CallCounts call_counts() const override { return program_->counts(); }
  [[nodiscard]] std::uint64_t remembered_bytes() const override { return program_->bytes(); }

  [[nodiscard]] std::set<kit::Cut> known_cuts() const override;
  [[nodiscard]] std::string name_of_bound(const std::string& text) const override;

  /// Returns a bit for each token of this node that any node or the service still holds.
  [[nodiscard]] int glance(const kit::Cluster& cluster, ServerId me) const override;

 private:
  class HandlerCall;  // See `handler_calls.cpp`.
  enum MessageMember : std::uint8_t { of_type, of_term, of_from, of_to, of_body };

  [[nodiscard]] Vocabulary with_first_words(Vocabulary words);
  [[nodiscard]] std::string bound_in(const Answer& answer) const;
  void add_input(Meaning meaning, std::string called, std::string_view budget);
  void declare_abilities();
  void add_variants(const Meaning& usual, const std::string& called, std::string_view budget,
                    std::size_t points);
  void list_services();
  void list_inputs();
  void list_client_inputs();
  void list_connection_inputs();
  void list_types();
  void list_members();
  [[nodiscard]] const kit::FieldPlace& waiting() const { return node_.end()[-4]; }
  [[nodiscard]] const kit::FieldPlace& panic() const { return node_.end()[-3]; }
  [[nodiscard]] const kit::FieldPlace& up() const { return node_.end()[-2]; }
  [[nodiscard]] const kit::FieldPlace& hidden() const { return node_.back(); }
  [[nodiscard]] Ballot ballot_in(kit::Value node) const;
  [[nodiscard]] Ballot announced_in(kit::Value node) const;
  [[nodiscard]] kit::Value with_announced(kit::Value node, kit::Value before, bool announces) const;
  [[nodiscard]] bool loses_ballot(kit::Value before, kit::Value after) const;
  [[nodiscard]] Tokens tokens_in(kit::Value node) const;
  /// If a start has new preemptions that change its result, adds them to `known` and to the needed
  /// vocabulary, and returns true.
  bool asks_for_choices_of_start(const Transition& start, Choices& known) const;
  [[nodiscard]] bool begins_down(const Answer& first) const;
  [[nodiscard]] Request first_request(ServerId party) const;
  [[nodiscard]] bool is_beyond_terms(const Answer& answer) const;
  [[nodiscard]] bool is_beyond_entries(const Answer& answer) const;
  [[nodiscard]] static kit::Outcome impossible();
  [[nodiscard]] kit::Outcome outcome_of(const Transition& transition, kit::Value node,
                                        Pending pending) const;
  void add_decided(const Answer& answer, kit::Value node, kit::Outcome& outcome) const;
  [[nodiscard]] kit::Outcome gone_down(ServerId me, kit::Value node, std::uint64_t disk,
                                       Pending pending) const;
  [[nodiscard]] kit::Outcome ended(const Transition& transition, std::size_t sent,
                                   std::uint64_t disk, kit::Value node, Pending pending) const;
  [[nodiscard]] kit::ValueEditor viewed(const Answer& answer) const;
  [[nodiscard]] kit::Value with_pending(kit::ValueEditor node, const Pending& pending) const;
  void add_calls(const Transition& transition, std::size_t count, Pending& pending) const;
  void add_sent(const Transition& transition, std::size_t count, kit::Outcome& outcome) const;
  using AddWords = void (Vocabulary::*)(const Transition&, const kit::Bounds&);
  void require_words(const Transition& transition, AddWords add = &Vocabulary::add) const;

  std::shared_ptr<Program> program_;
  StepBounds bounds_;
  std::shared_ptr<NeededWords> needed_;
  std::uint64_t settings_;
  kit::Extent extent_;
  std::uint64_t service_name_;  // This is a datum.
  Vocabulary words_;
  CallRules calls_;
  std::optional<Service> service_;
  std::optional<ClientRules> clients_;
  std::vector<kit::ServiceText> services_;  // The store comes before the clients.

  std::deque<std::string> texts_;  // Owns the strings behind the string views below.
  std::vector<kit::InputText> inputs_;
  std::vector<Meaning> meanings_;  // It has one element per input.
  std::vector<std::string_view> types_, roles_, sights_;
  std::vector<bool> torn_types_, leading_roles_;
  std::vector<std::string> members_;  // The name in the view for each visible field of a node.
  std::vector<kit::FieldPlace> node_, message_, mark_;
  std::map<std::uint64_t, std::string> body_texts_;

  Shards<Tokens> tokens_;                        // Caches `tokens_in` by the node's value.
  std::shared_ptr<kit::Remembered> remembered_;  // A pointer keeps oneTBB out of this header.
  mutable std::mutex sending_;
  mutable std::set<kit::Value> sent_;
};

}  // namespace scrutineer::node
