// An election in a ring: the greatest number that comes round is that of the leader.
//
// E. Chang and R. Roberts, "An Improved Algorithm for Decentralized Extrema-Finding in Circular
// Configurations of Processes", Communications of the ACM 22(5), 1979. Each node sends its number
// to the next one. A node passes on what is greater than its own number, and nothing else. So only
// the greatest number comes back to its node.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <vector>

#include <scrutineer/scrutineer.h>

namespace ring {

namespace kit = scrutineer::kit;
using scrutineer::no_server;
using scrutineer::ServerId;

enum class MessageType : std::uint8_t { candidate, elected };
inline constexpr std::array<std::string_view, 2> message_names = {"Candidate", "Elected"};

struct Message {
  MessageType type = MessageType::candidate;
  std::uint8_t who = 0;  // whose number travels
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  static constexpr auto fields() {
    return std::tuple(kit::choice("type", &Message::type, message_names),
                      kit::peer("who", &Message::who), kit::peer("from", &Message::from),
                      kit::peer("to", &Message::to));
  }
};

struct Node {
  std::uint8_t leader = no_server;
  bool up = true;
  static constexpr auto fields() {
    return std::tuple(kit::server("leader", &Node::leader), kit::flag("up", &Node::up, up_words));
  }
  static constexpr std::array<std::string_view, 2> up_words = {"down", "up"};
};

class Ring {
 public:
  using Node = ring::Node;
  using Message = ring::Message;
  using Turn = kit::Turn<Node, Message>;
  using Cluster = scrutineer::ClusterView<Node>;

  static constexpr std::string_view name = "ring";
  static constexpr std::string_view sentence = "the greatest number that comes round wins";
  static constexpr std::string_view source = "Chang and Roberts, 1979";

  /// Rules that can be switched off, to see what they are for. Their places are their numbers.
  enum Rule : unsigned { pass_on_greater_only };
  static auto guards() {
    return std::array{scrutineer::Guard{"pass_on_greater_only",
                                        "a node passes on only what is greater than its number"}};
  }

  /// What a node does by itself.
  static auto inputs() { return std::array{kit::Input<Ring>{"Stand", &Ring::stand}}; }

  void receive(Turn& t, const Message& m) const {
    if (m.type == MessageType::elected) {
      t.node().leader = m.who;
      if (m.who != t.me()) send(t, MessageType::elected, m.who);
    } else if (t.decides(
                   "wins",
                   {t.that(m.who == t.me(), "the number is [that of|not that of] n{}", t.me())},
                   "n{} is elected", t.me())) {
      t.node().leader = m.who;
      send(t, MessageType::elected, m.who);
    } else if (t.decides("passes_on",
                         {t.waived_without(pass_on_greater_only,
                                           t.that(m.who > t.me(), "n{} is [greater|less] than n{}",
                                                  m.who, t.me()))},
                         "n{} passes it on", t.me())) {
      send(t, MessageType::candidate, m.who);
    }
  }

  /// A crash leaves nothing but the number.
  void crash(Turn& t) const { t.node() = Node{}; }

  static std::vector<scrutineer::Property<Cluster>> properties() {
    scrutineer::Property<Cluster> one_leader;
    one_leader.name = "one_leader";
    one_leader.sentence = "at most one node takes itself for the leader";
    one_leader.holds = [](const Cluster& cluster) { return leaders_in(cluster) <= 1; };

    scrutineer::Property<Cluster> some_leader;
    some_leader.name = "some_leader";
    some_leader.kind = scrutineer::PropertyKind::reachable;
    some_leader.sentence = "somebody is elected";
    some_leader.holds = [](const Cluster& cluster) { return leaders_in(cluster) > 0; };
    return {one_leader, some_leader};
  }

 private:
  void stand(Turn& t) const {
    const bool is_open = t.node().leader == no_server;
    if (!t.needs({t.that(is_open, "n{} knows [no|a] leader", t.me())})) return;
    send(t, MessageType::candidate, static_cast<std::uint8_t>(t.me()));
  }

  static int leaders_in(const Cluster& cluster) {
    int count = 0;
    for (ServerId i = 1; i <= cluster.servers(); ++i) count += cluster.node(i).leader == i ? 1 : 0;
    return count;
  }

  // To the next one in the ring.
  static void send(Turn& t, MessageType type, std::uint8_t who) {
    const int next = t.me() % t.servers() + 1;
    t.send({type, who, static_cast<std::uint8_t>(t.me()), static_cast<std::uint8_t>(next)});
  }
};

}  // namespace ring
