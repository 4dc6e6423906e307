// What a handler of a protocol sees: its own node, and ways to ask, to decide, to send.
//
//   void Ring::receive(Turn& t, const Message& m) const {
//     if (!t.decides("passes_on", {t.that(...), t.that(...)}, "n{} passes it on", t.me())) return;
//     t.send({m.type, m.who, ...});
//   }
//
// Idea: a handler is an ordinary function on plain structs, read beside the specification. What it
// asks for through its turn returns a truth value and nothing more, unless somebody listens
// (`TurnNotes`): then the same calls leave every condition in words, with its value. So the rules
// are written once, for the search (which calls each handler once for each local state and event),
// for the judge, and for whoever asks why.
//
// Texts have both forms of a sentence in one: "n1 [is|is not] up". The first is taken for what
// holds. Rejected: rules that only compute, with a second text that explains them (they drift
// apart, and each new rule is written twice).
#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/container/small_vector.hpp>

#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "model/servers.h"

namespace scrutineer::kit {

/// What can be set in a protocol: the keys of its guards ("guards.persist_vote") and which of them
/// are off, and the values of its own settings.
struct GuardList {
  std::span<const std::string_view> keys;
  GuardSet off = 0;
  std::vector<int> settings = {};
};

/// What a turn has asked for, in its order.
struct TurnNotes {
  bool has_texts = true;            // else only the values are wanted
  std::vector<Condition> needs;     // without which the event is not possible
  std::vector<Condition> wants;     // see TurnBase::wants
  std::vector<Decision> decisions;  // what the event does
  std::string cut;                  // what a node program's own bound has left out of it
};

/// What is known of those who are chosen in an input that all nodes take together.
struct Chosen {
  bool is_me = false;
  int signal = 0;  // of the one who is, where there is one (see Protocol::signal)
  int latest = 0;  // for a service: the greatest record of any node, from 1 on; 0 for none
  auto operator<=>(const Chosen&) const = default;
};

/// The part of a turn that does not depend on the protocol's types. A service has no other.
class TurnBase {
 public:
  /// `notes`: null where nobody listens. All must outlive the turn.
  TurnBase(ServerId me, const Extent& extent, const GuardList& guards, TurnNotes* notes)
      : me_(me), extent_(extent), guards_(guards), notes_(notes) {}

  [[nodiscard]] ServerId me() const { return me_; }
  [[nodiscard]] int servers() const { return extent_.servers; }
  /// The greatest term that there may be.
  [[nodiscard]] int max_term() const { return extent_.terms; }
  /// The value of the protocol's own setting at this place of its list.
  [[nodiscard]] int setting(unsigned k) const { return guards_.settings[k]; }
  [[nodiscard]] bool is_possible() const { return is_possible_; }
  [[nodiscard]] bool is_wanted() const { return is_wanted_; }
  [[nodiscard]] std::uint32_t records() const { return records_; }

  // ---- conditions

  /// A condition; `text` has both forms of the sentence, "the term ({}) [is|is not] higher".
  template <class... Args>
  [[nodiscard]] Condition that(bool holds, fmt::format_string<Args...> text, Args&&... args) const {
    Condition one;
    one.holds = holds;
    if (has_texts()) put_texts(one, fmt::format(text, std::forward<Args>(args)...));
    return one;
  }
  /// That a guard is on; `unless` it is off.
  template <class... Args>
  [[nodiscard]] Condition is_on(unsigned guard, fmt::format_string<Args...> text,
                                Args&&... args) const {
    return under(guard, that(!is_off(guard), text, std::forward<Args>(args)...));
  }
  template <class... Args>
  [[nodiscard]] Condition is_off(unsigned guard, fmt::format_string<Args...> text,
                                 Args&&... args) const {
    return under(guard, that(is_off(guard), text, std::forward<Args>(args)...));
  }
  [[nodiscard]] bool is_off(unsigned guard) const { return ((guards_.off >> guard) & 1U) != 0; }

  /// A condition that need not hold where the guard is off (and `applies`).
  [[nodiscard]] Condition waived_without(unsigned guard, Condition one, bool applies = true) const;
  /// A condition that has another value where the guard is on, and where it is off.
  [[nodiscard]] Condition under(unsigned guard, Condition one) const;
  /// A condition behind which there is a setting.
  [[nodiscard]] static Condition by(std::string_view setting, Condition one) {
    one.setting = setting;
    return one;
  }

  // ---- what follows from them

  /// Whether all are met; if not, the event is not possible, and the handler has to return.
  bool needs(std::initializer_list<Condition> conditions);

  /// Of an input that all nodes take together: it is possible only if one of them has a use for it,
  /// that is, if all of this is met there.
  void wants(std::initializer_list<Condition> conditions);

  /// Whether all are met; `text` says what the step then does.
  template <class... Args>
  bool decides(std::string_view name, std::initializer_list<Condition> conditions,
               fmt::format_string<Args...> text, Args&&... args) {
    if (notes_ == nullptr) return are_met(conditions);
    Decision one{name, {}, conditions};
    if (has_texts()) one.text = fmt::format(text, std::forward<Args>(args)...);
    notes_->decisions.push_back(std::move(one));
    return notes_->decisions.back().is_taken();
  }

  /// History: something that happened to this node, and is never forgotten.
  void record(unsigned what) { records_ |= std::uint32_t{1} << what; }

  /// Whether a signal that the node heeds reaches it (see Protocol::signal): for deliveries of
  /// messages for which it listens.
  [[nodiscard]] bool hears() const { return hears_; }
  void set_hears(bool hears) { hears_ = hears; }

 protected:
  /// Of another turn that is a part of this one.
  void take_over(const TurnBase& part) {
    is_possible_ = is_possible_ && part.is_possible_;
    records_ |= part.records_;
  }
  template <class Inner>
  [[nodiscard]] Inner begin_part(const typename Inner::Node& node) const {
    return Inner(node, me_, extent_, guards_, notes_);
  }

 private:
  [[nodiscard]] bool has_texts() const { return notes_ != nullptr && notes_->has_texts; }
  [[nodiscard]] static bool are_met(std::initializer_list<Condition> conditions) {
    for (const Condition& one : conditions) {
      if (!one.is_met()) return false;
    }
    return true;
  }
  static void put_texts(Condition& one, const std::string& both);

  ServerId me_;
  Extent extent_;
  const GuardList& guards_;
  TurnNotes* notes_;
  bool is_possible_ = true;
  bool is_wanted_ = false;
  bool hears_ = false;
  std::uint32_t records_ = 0;
};

/// For protocols whose nodes send none.
struct NoMessage {
  bool type = false;
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  static constexpr auto fields() {
    return std::tuple(flag("type", &NoMessage::type), peer("from", &NoMessage::from),
                      peer("to", &NoMessage::to));
  }
};

/// For protocols that leave no marks.
struct NoMark {
  static constexpr std::string_view name = {};
  bool is_any = false;
  static constexpr auto fields() { return std::tuple(flag("is_any", &NoMark::is_any)); }
};

/// One event at one node, whose type of state is `Node`. `Message` has members `from` and `to`.
template <class NodeType, class Message = NoMessage, class MarkType = NoMark>
class Turn : public TurnBase {
 public:
  using Node = NodeType;
  using Mark = MarkType;

  Turn(const Node& node, ServerId me, const Extent& extent, const GuardList& guards,
       TurnNotes* notes)
      : TurnBase(me, extent, guards, notes), node_(node) {}

  /// The node, to read and to change.
  [[nodiscard]] Node& node() { return node_; }
  [[nodiscard]] const Node& node() const { return node_; }

  void send(const Message& message) { sent_.push_back(message); }
  /// History of the whole, whoever it happened to: a struct with fields(), which is kept for ever.
  void leave(const Mark& mark) { marks_.push_back(mark); }

  /// The turn of a protocol that is a part of this one: `handler` runs it on its part of the node.
  /// What it sends is for the caller to pass on.
  template <class Inner, class F>
  [[nodiscard]] Inner with_part(const typename Inner::Node& part, const F& handler) {
    Inner turn = begin_part<Inner>(part);
    handler(turn);
    take_over(turn);
    return turn;
  }
  [[nodiscard]] std::span<const Message> sent() const { return {sent_.data(), sent_.size()}; }
  [[nodiscard]] std::span<const Mark> marks() const { return {marks_.data(), marks_.size()}; }

 private:
  Node node_;
  boost::container::small_vector<Message, servers_max> sent_;
  boost::container::small_vector<Mark, Entries::usual_room> marks_;
};

}  // namespace scrutineer::kit
