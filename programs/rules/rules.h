// A node program as a protocol of the kit, beside those in C++ and in Lua.
//
// Idea: a node's value has a member for each member of its view, so properties, texts and traces
// read it as any other. One hidden member names the local state, or the disk of a node that is
// down. A message is its envelope and its body.
//
// A service (`service.h`), the calls of it (`calls.h`) and time add five kinds of inputs: Serve,
// Return, Fail, Drop and Tick. `docs/leases.md` has their meaning.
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
#include "programs/rules/service.h"
#include "programs/rules/vocabulary.h"

namespace scrutineer::kit {
class Remembered;
}  // namespace scrutineer::kit

namespace scrutineer::node {

/// What withholds a step.
struct StepBounds {
  kit::Bounds cluster;
  int max_term = 0;
  int max_entries = -1;  // none
  CallBounds calls = {};
  bool keeps_leaders = false;     // states remember who has ever led, as sights
  bool has_local_tokens = false;  // a new token differs only from the ones that its node holds
  bool has_any_term = false;      // max_term only gives the rules their form
};

/// What an input of the kit is to the program.
struct Meaning {
  enum class Step : std::uint8_t { input, restart, serve, reply, fail, drop, tick };
  Step step = Step::input;
  std::string name = {};  // of an input, as the program knows it
  std::size_t slot = 0;   // of a call
  std::size_t crash_point = 0;
  std::size_t choice = 0;
  kit::StepVariant step_variant = kit::StepVariant::delay;
  std::uint64_t datum = 0;             // of the name
  std::string_view spent_budget = {};  // the key of its budget, if that is 0
};

/// Turns throw kit::RuleFault and kit::Refusal. Any thread.
class Rules final : public kit::Protocol,
                    public kit::OpaqueValues,
                    public kit::CostlyTurns,
                    public kit::CutLog,
                    public kit::Glances {
 public:
  /// The words of the first starts are added to `words`. `settings` is a hash of the settings; the
  /// parts of the extent are a hash of that, the terms and the words.
  Rules(std::shared_ptr<Program> program, StepBounds bounds, std::shared_ptr<NeededWords> needed,
        Vocabulary words, std::uint64_t settings);

  [[nodiscard]] Program& program() const { return *program_; }
  [[nodiscard]] const Vocabulary& words() const { return words_; }
  [[nodiscard]] const Environment& environment() const { return program_->dialect.environment; }
  [[nodiscard]] const CallRules& calls() const { return calls_; }
  [[nodiscard]] Pending pending_in(kit::Value node) const { return calls_.read(node_, node); }
  /// The shortest history of a node that runs, or for `no_server` of the service; else null.
  [[nodiscard]] const Transition* history_in(ServerId party, kit::Value value) const;
  /// The same rules for one story: with another source of answers, and other texts of bodies.
  [[nodiscard]] std::shared_ptr<const Rules> with(
      std::shared_ptr<Program> program, std::map<std::uint64_t, std::string> body_texts) const;
  /// The same rules and values, with any number of terms and entries.
  [[nodiscard]] std::shared_ptr<const Rules> unbounded() const;
  /// What an input does to a live node, although no answer offers it.
  [[nodiscard]] kit::Outcome after_input(ServerId me, kit::Value node,
                                         const std::string& name) const;
  /// Returns the member of nodes with this name in the view; null if there is none.
  [[nodiscard]] const kit::FieldPlace* member(std::string_view name) const;
  /// The requests behind the first starts, and behind one step.
  void add_exchanges(std::vector<Exchange>& run) const;
  void add_exchanges(std::size_t step, ServerId me, kit::Value node, const kit::Event& event,
                     std::vector<Exchange>& run) const;
  /// Returns how often in a row this input of the kit changes the node, up to `most`. With
  /// `only_state`, it stops where the steps begin to differ in anything but `state`.
  [[nodiscard]] std::size_t repetitions(kit::Value node, unsigned input, std::size_t most,
                                        bool only_state = false) const;
  [[nodiscard]] const Meaning& meaning_of(unsigned input) const { return meanings_[input]; }
  /// How many entries the log has, with the ones that a snapshot has replaced.
  [[nodiscard]] std::uint64_t log_length(const Answer& answer) const;

  /// A run from the first state on.
  using Steps = std::span<const std::pair<kit::Action, kit::World>>;
  /// The least bounds on calls and time that allow the run.
  [[nodiscard]] CallBounds least_bounds_of(Steps steps) const;

  // ---- see `ballots.h`

  /// Null unless these rules keep the announced ballots.
  [[nodiscard]] const kit::FieldPlace* announced_field() const;
  /// Whether a crash, an exit or a start takes back only what the node has not announced. REQUIRES:
  /// the rules keep that.
  [[nodiscard]] bool loses_unannounced_ballot(kit::Value before, kit::Value after) const;
  /// If the run ends with such a step, and these rules cannot tell, it asks for rules that can, as
  /// for a new word. Returns whether it has.
  bool asks_for_announced(Steps steps) const;

  // ---- as a protocol

  [[nodiscard]] std::size_t turns_max() const override { return std::size_t{1} << 17U; }
  [[nodiscard]] std::size_t runaways() const override { return program_->failure_score(); }
  [[nodiscard]] const kit::Extent& extent() const override { return extent_; }
  [[nodiscard]] const std::vector<kit::InputText>& inputs() const override { return inputs_; }
  [[nodiscard]] std::span<const kit::ServiceText> services() const override {
    return service_ ? std::span(&service_->text(), 1) : std::span<const kit::ServiceText>();
  }
  [[nodiscard]] std::span<const std::string_view> types() const override { return types_; }
  [[nodiscard]] unsigned records() const override;
  [[nodiscard]] std::string_view record_name() const override { return "elected"; }
  [[nodiscard]] std::string record_text(unsigned k) const override;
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
  /// The answer that describes a node which is up and has not panicked; else null.
  [[nodiscard]] const Answer* answer_in(kit::Value node) const;

  [[nodiscard]] int signal(ServerId, kit::Value node) const override { return leads(node) ? 1 : 0; }
  [[nodiscard]] bool tears(unsigned type) const override { return torn_types_[type]; }
  [[nodiscard]] std::string_view torn_name() const override { return "CrashInReceive"; }

  // ---- its abilities

  [[nodiscard]] bool shows_renamed(std::span<const kit::FieldPlace> fields, kit::Value value,
                                   kit::Value image,
                                   std::span<const std::uint8_t> to) const override;
  [[nodiscard]] std::set<kit::Value> sent_messages() const override;
  [[nodiscard]] std::string body_text(std::uint64_t body) const override;
  [[nodiscard]] std::uint64_t datum_number(std::string_view json) const override;
  [[nodiscard]] std::vector<Entry> entries_of_log(std::uint64_t datum) const override;

  void prepare(std::span<const kit::ComingTurn> turns, FunctionRef<void()> poll) const override;
  [[nodiscard]] kit::CallCounts call_counts() const override { return program_->counts(); }
  [[nodiscard]] std::uint64_t remembered_bytes() const override { return program_->bytes(); }

  [[nodiscard]] std::set<kit::Cut> known_cuts() const override;
  [[nodiscard]] std::string name_of_bound(const std::string& text) const override;

  /// The tokens of this node that anybody holds.
  [[nodiscard]] int glance(const kit::Cluster& cluster, ServerId me) const override;

 private:
  class HandlerCall;  // in `turns.cpp`, with all else that takes a step
  enum MessageMember : std::uint8_t { of_type, of_term, of_from, of_to, of_body };

  [[nodiscard]] Vocabulary with_first_words(Vocabulary words);
  [[nodiscard]] std::string bound_in(const Answer& answer) const;
  void add_input(Meaning meaning, std::string called, std::string_view budget);
  void declare_abilities();
  void list_inputs();
  void list_types();
  void list_members();
  [[nodiscard]] const kit::FieldPlace& panic() const { return node_.end()[-3]; }
  [[nodiscard]] const kit::FieldPlace& up() const { return node_.end()[-2]; }
  [[nodiscard]] const kit::FieldPlace& hidden() const { return node_.back(); }
  [[nodiscard]] Ballot ballot_in(kit::Value node) const;
  [[nodiscard]] Ballot announced_in(kit::Value node) const;
  [[nodiscard]] kit::Value with_announced(kit::Value node, kit::Value before, bool announces) const;
  [[nodiscard]] bool loses_ballot(kit::Value before, kit::Value after) const;
  [[nodiscard]] Tokens tokens_in(kit::Value node) const;
  /// Adds its preemptions to `known` and to the needed words, if they are new and make a
  /// difference.
  bool asks_for_choices_of_start(const Transition& start, Choices& known) const;
  [[nodiscard]] bool begins_down(const Answer& first) const;
  [[nodiscard]] Request first_request(ServerId party) const;
  [[nodiscard]] bool is_beyond_terms(const Answer& answer) const;
  [[nodiscard]] bool is_beyond_entries(const Answer& answer) const;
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
  std::uint64_t service_name_;  // a datum
  Vocabulary words_;
  CallRules calls_;
  std::optional<Service> service_;

  std::deque<std::string> texts_;  // of the views below
  std::vector<kit::InputText> inputs_;
  std::vector<Meaning> meanings_;  // by input
  std::vector<std::string_view> types_, roles_, sights_;
  std::vector<bool> torn_types_, leading_roles_;
  std::vector<std::string> members_;  // by member of a node: its name in the view
  std::vector<kit::FieldPlace> node_, message_, mark_;
  std::map<std::uint64_t, std::string> body_texts_;

  Shards<Tokens> tokens_;                        // by the value of a node
  std::shared_ptr<kit::Remembered> remembered_;  // its header has oneTBB
  mutable std::mutex sending_;
  mutable std::set<kit::Value> sent_;
};

}  // namespace scrutineer::node
