// The bully algorithm: of the nodes that live, the one with the highest number is coordinator.
//
// H. Garcia-Molina, "Elections in a Distributed Computing System", IEEE Transactions on Computers
// C-31(1), 1982. A node that misses the coordinator asks the higher ones whether they live. If none
// answers, it makes the lower ones follow it, and is in office when they have answered.
//
// These are the rules of one node. The network, crashes and partitions are scrutineer's.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <string_view>
#include <tuple>

#include "model/kit/condition.h"
#include "model/kit/serve.h"
#include "model/settings.h"

namespace scrutineer::bully {

enum class Stage : std::uint8_t { normal, election, reorganisation };
inline constexpr std::array<std::string_view, 3> stage_names = {"normal", "election",
                                                                "reorganisation"};

enum class MessageType : std::uint8_t { election, answer, coordinator, probe };
inline constexpr std::array<std::string_view, 4> message_names = {"Election", "Answer",
                                                                  "Coordinator", "Probe"};

struct Message {
  MessageType type = MessageType::election;
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  static constexpr auto fields() {
    return std::tuple(kit::choice("type", &Message::type, message_names),
                      kit::peer("from", &Message::from), kit::peer("to", &Message::to));
  }
};

struct Node {
  Stage stage = Stage::normal;
  std::uint8_t coordinator = no_server;  // whom it follows; itself: it is in office
  ServerSet awaited;                     // whose answers it waits for
  bool up = true;
  static constexpr auto fields() {
    return std::tuple(kit::choice("stage", &Node::stage, stage_names),
                      kit::server("coordinator", &Node::coordinator),
                      kit::servers("awaited", &Node::awaited).called("awaits"),
                      kit::flag("up", &Node::up, up_words));
  }
  static constexpr std::array<std::string_view, 2> up_words = {"down", "up"};
};

class Bully {
 public:
  static constexpr std::string_view name = "bully";
  static constexpr std::string_view sentence =
      "the live server with the highest number is coordinator";
  static constexpr std::string_view source =
      "H. Garcia-Molina, Elections in a Distributed Computing System, 1982";

  using Node = bully::Node;
  using Message = bully::Message;
  using Turn = kit::Turn<Node, Message>;

  /// Rules that can be switched off, to see what they are for. Their places are their numbers.
  enum Rule : unsigned { await_answers };
  static auto guards() {
    return std::array{
        Guard{"await_answers", "a node is in office when the lower ones have answered"}};
  }

  enum Number : unsigned { probes };
  static auto settings() {
    return std::array{integer_setting("probes", 0, 1, 0, "1: a coordinator asks who follows it")};
  }
  static bool is_used(unsigned type, const kit::GuardList& set) {
    return static_cast<MessageType>(type) != MessageType::probe || set.settings.at(probes) != 0;
  }

  /// What a node does by itself; `true`: only when it hears nothing from those whom it `heeds`, if
  /// timeouts are to imply a crash.
  static auto inputs() { return std::array{kit::Input<Bully>{"Timeout", &Bully::time_out, true}}; }
  static kit::Heed heeds(ServerId, const Node& node) {
    ServerSet of = node.awaited;
    if (node.coordinator != no_server) of.insert(node.coordinator);
    return {1, of};
  }
  static int signal(const Node&) { return 1; }  // whoever lives is heard
  static constexpr std::string_view signaller = "node that it waits for";

  void receive(Turn& t, const Message& m) const {
    Node& me = t.node();
    switch (m.type) {
      case MessageType::election:
        send(t, MessageType::answer, m.from);
        if (me.stage == Stage::normal) hold_election(t);
        return;
      case MessageType::answer:
        if (!me.awaited.contains(m.from)) return;
        if (me.stage == Stage::election) {
          me = Node{};  // a higher node lives, and goes on
          return;
        }
        me.awaited.erase(m.from);
        if (me.awaited.is_empty()) take_office(t);
        return;
      case MessageType::coordinator:
        me = Node{};
        me.coordinator = m.from;
        send(t, MessageType::answer, m.from);
        return;
      case MessageType::probe:
        if (me.stage == Stage::normal && me.coordinator != m.from) hold_election(t);
        return;
    }
  }

  /// A crash leaves nothing but the number.
  void crash(Turn& t) const { t.node() = Node{}; }

 private:
  void time_out(Turn& t) const {
    const bool is_in_office = t.node().coordinator == t.me();
    if (is_in_office && t.setting(probes) != 0) return probe(t);
    if (!t.needs({t.that(!is_in_office, "n{} is [not|] in office", t.me())})) return;
    switch (t.node().stage) {
      case Stage::normal: return hold_election(t);
      case Stage::election: return reorganise(t);         // no higher node has answered
      case Stage::reorganisation: return take_office(t);  // who has not answered is down
    }
  }

  // So the groups of a partition find each other again.
  static void probe(Turn& t) {
    for (ServerId to = 1; to <= t.servers(); ++to) {
      if (to != t.me()) send(t, MessageType::probe, to);
    }
  }
  void hold_election(Turn& t) const {
    t.node() = Node{};
    t.node().stage = Stage::election;
    for (ServerId to = t.me() + 1; to <= t.servers(); ++to) ask(t, MessageType::election, to);
    if (t.node().awaited.is_empty()) reorganise(t);
  }
  void reorganise(Turn& t) const {
    t.node() = Node{};
    t.node().stage = Stage::reorganisation;
    for (ServerId to = 1; to < t.me(); ++to) ask(t, MessageType::coordinator, to);
    if (t.node().awaited.is_empty() || t.is_off(await_answers)) take_office(t);
  }
  static void take_office(Turn& t) {
    t.node() = Node{};
    t.node().coordinator = static_cast<std::uint8_t>(t.me());
  }

  static void ask(Turn& t, MessageType type, ServerId to) {
    t.node().awaited.insert(to);
    send(t, type, to);
  }
  static void send(Turn& t, MessageType type, ServerId to) {
    t.send({type, static_cast<std::uint8_t>(t.me()), static_cast<std::uint8_t>(to)});
  }
};

}  // namespace scrutineer::bully
