// The rules of a protocol file as a protocol of the kit: another implementation of its one class.
//
// Idea: a search asks for what each event does to each local state once (`tables.h`). So it does
// not matter how slowly a rule runs, and an interpreted one is searched at the speed of a compiled
// one. Whoever runs rules on whole states (the judge, walks, explanations) asks again and again, so
// the answers are remembered.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "model/kit/protocol.h"
#include "model/kit/remembered.h"
#include "model/lua/declarations.h"
#include "model/lua/interpreter.h"

namespace scrutineer::script {

/// Where members lie in a value, the first on top.
[[nodiscard]] std::vector<kit::FieldPlace> places_of(const std::vector<kit::FieldText>& fields,
                                                     const kit::Extent& extent);
/// Pushes a list with one number a member.
void push_numbers(lua_State* state, std::span<const kit::FieldPlace> places, kit::Value value);
/// Shows a node to the next question, as the k-th one from 0. `places` end with `up`.
void show_node(Interpreter& lua, std::size_t k, ServerId id, std::uint32_t records,
               std::span<const kit::FieldPlace> places, kit::Value node);

/// Turns throw kit::RuleFault. Any thread.
class ScriptedProtocol final : public kit::Protocol {
 public:
  ScriptedProtocol(const std::shared_ptr<const Script>& script, const Configuration& configuration);

  /// What the file says of its protocol under this configuration.
  [[nodiscard]] const Declarations& said() const { return said_; }

  [[nodiscard]] bool has_looked_beyond_last_term() const override { return has_looked_beyond_; }
  [[nodiscard]] std::size_t turns_max() const override { return std::size_t{1} << 19U; }
  [[nodiscard]] std::size_t runaways() const override;
  [[nodiscard]] const kit::Extent& extent() const override { return extent_; }
  [[nodiscard]] const std::vector<kit::InputText>& inputs() const override { return said_.inputs; }
  [[nodiscard]] std::span<const kit::ServiceText> services() const override { return services_; }
  [[nodiscard]] std::span<const std::string_view> types() const override { return said_.types; }
  [[nodiscard]] int service_of(unsigned) const override { return -1; }
  [[nodiscard]] unsigned orders() const override { return 0; }
  [[nodiscard]] unsigned records() const override;
  [[nodiscard]] std::string_view record_name() const override { return said_.history; }
  [[nodiscard]] std::string record_text(unsigned k) const override;
  [[nodiscard]] std::span<const std::string_view> sights() const override { return {}; }
  [[nodiscard]] unsigned seen_in(std::span<const int>) const override { return 0; }
  [[nodiscard]] std::span<const kit::FieldPlace> mark_fields() const override { return {}; }
  [[nodiscard]] std::string_view mark_name() const override { return {}; }
  [[nodiscard]] std::span<const kit::FieldPlace> node_fields() const override { return node_; }
  [[nodiscard]] std::span<const kit::FieldPlace> message_fields() const override { return shown_; }

  [[nodiscard]] kit::Value initial(ServerId node) const override { return begin(node).node; }
  [[nodiscard]] kit::Outcome begin(ServerId node) const override;
  [[nodiscard]] bool is_up(kit::Value node) const override {
    return node_.back().number_in(node) != 0;
  }
  [[nodiscard]] kit::Envelope envelope(kit::Value message) const override;
  [[nodiscard]] kit::Outcome turn(ServerId me, kit::Value node, const kit::Event& event,
                                  kit::TurnNotes* notes = nullptr) const override;

  [[nodiscard]] int signal(ServerId me, kit::Value node) const override;
  [[nodiscard]] kit::Heed heeds(ServerId me, kit::Value node) const override;
  [[nodiscard]] std::string_view signaller() const override { return said_.signaller; }
  [[nodiscard]] bool listens(unsigned type) const override { return said_.hears[type]; }
  [[nodiscard]] int company(kit::Value) const override { return said_.company; }
  [[nodiscard]] bool is_electable(std::span<const kit::Value> nodes, ServerId me,
                                  ServerSet company) const override;
  [[nodiscard]] bool has_own_quorums() const override { return said_.has_own_quorums; }
  [[nodiscard]] int term_period() const override { return term_period_; }
  [[nodiscard]] int terms_ahead() const override { return terms_ahead_; }
  [[nodiscard]] bool takes_many_terms() const override { return true; }
  [[nodiscard]] std::string line_of(ServerId me, kit::Value node, const kit::Event& event,
                                    std::string_view member) const override;
  [[nodiscard]] bool tears(unsigned) const override { return false; }
  [[nodiscard]] std::string_view torn_name() const override { return {}; }
  [[nodiscard]] bool is_used(unsigned) const override { return true; }

 private:
  // A turn that failed at a limit. Every turn that agrees with it in the members that its handler
  // read fails in the same way, and need not run.
  struct Runaway {
    kit::FieldSet of_node, of_message, of_service;
    ServerId me;
    kit::Value node;
    kit::Event event;
    std::string fault;
  };

  [[nodiscard]] kit::Outcome own_turn(const kit::Event& given) const;
  [[nodiscard]] kit::Outcome run(ServerId me, kit::Value node, const kit::Event& event,
                                 kit::TurnNotes* notes) const;
  [[nodiscard]] bool run_handler(Interpreter& lua, ServerId me, kit::Value node,
                                 const kit::Event& event) const;
  [[nodiscard]] const Runaway* runaway_like(ServerId me, kit::Value node,
                                            const kit::Event& event) const;
  [[nodiscard]] std::span<const kit::FieldPlace> service_in(const kit::Event& event) const;
  void note_terms_ahead(const Interpreter& lua) const;
  void read_outcome(const Interpreter& lua, kit::Outcome& outcome) const;
  [[nodiscard]] kit::Value pack_sent(lua_State* state) const;
  void read_notes(const Interpreter& lua, kit::TurnNotes& notes) const;
  [[nodiscard]] std::string told(ServerId me, kit::Value node, const kit::Event& event) const;

  kit::Extent extent_;
  mutable InterpreterPool interpreters_;
  Declarations said_;
  std::vector<kit::FieldPlace> node_;
  std::vector<kit::FieldPlace> message_;  // as the prelude has them
  std::vector<kit::FieldPlace> shown_;    // the same as texts have them
  std::vector<std::vector<kit::FieldPlace>> service_fields_;
  std::vector<kit::ServiceText> services_;
  std::vector<std::string> site_names_;  // "line 12"
  int term_period_ = 1;

  mutable std::atomic<int> terms_ahead_ = 1;
  mutable std::atomic<bool> has_looked_beyond_ = false;
  mutable kit::Remembered remembered_;
  mutable std::mutex runaways_mutex_;
  mutable std::vector<Runaway> runaways_;
};

}  // namespace scrutineer::script
