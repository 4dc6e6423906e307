// A toy that has all that a protocol of the kit may have beside its nodes: a service, a question
// about another node, a message to the service, a step in which one node is chosen, and history of
// all nodes together.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <tuple>
#include <vector>

#include "properties/served_protocol.h"

namespace scrutineer::test {

struct Chronicle {
  static constexpr std::string_view name = "chronicle";
  std::uint8_t last = no_server;  // who wrote the last line
  std::uint8_t motions = 0;
  bool is_settled = false;
  static constexpr auto fields() {
    return std::tuple(kit::server("last", &Chronicle::last),
                      kit::number("motions", &Chronicle::motions, 1),
                      kit::flag("is_settled", &Chronicle::is_settled));
  }
};

struct Master {
  bool speaks = false;
  bool has_written = false;
  std::uint8_t friend_of = no_server;
  bool up = true;
  static constexpr auto fields() {
    return std::tuple(kit::flag("speaks", &Master::speaks),
                      kit::flag("has_written", &Master::has_written),
                      kit::server("friend_of", &Master::friend_of), kit::flag("up", &Master::up));
  }
};

enum class NoteType : std::uint8_t { greeting, line };
inline constexpr std::array<std::string_view, 2> note_type_names = {"Greeting", "Line"};

struct Note {
  NoteType type = NoteType::greeting;
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  static constexpr auto fields() {
    return std::tuple(kit::choice("type", &Note::type, note_type_names),
                      kit::peer("from", &Note::from), kit::peer("to", &Note::to));
  }
};

class Guild {
 public:
  using Node = Master;
  using Message = Note;
  using Services = std::tuple<Chronicle>;
  using Turn = kit::Turn<Master, Note>;
  using Cluster = ClusterView<Master>;

  static constexpr std::string_view name = "guild";
  static constexpr std::string_view sentence = "whoever rises speaks, until one is kept";

  static auto inputs() {
    using Input = kit::Input<Guild>;
    return std::array{Input{"Rise", &Guild::rise}, Input{"Befriend", &Guild::befriend},
                      Input{"Write", &Guild::write},
                      Input{"Settle", &Guild::settle, &Guild::note_end, kit::Choice::one, "kept"}};
  }
  static auto posts() { return std::array{kit::Post<Guild>{NoteType::line, &Guild::receive_line}}; }
  void receive(Turn& t, const Note& m) const { t.node().friend_of = m.from; }
  void crash(Turn& t) const { t.node().speaks = false; }

  static int signal(const Master& one) { return one.speaks ? 1 : 0; }
  static kit::Heed heeds(ServerId, const Master&) { return {1, ServerSet::all()}; }
  static constexpr std::string_view signaller = "speaker";

  std::span<const std::string_view> sights() const {
    static constexpr std::array<std::string_view, 1> names = {"crowded"};
    return names;
  }
  unsigned seen_in(std::span<const int> signals) const {
    return std::count(signals.begin(), signals.end(), 1) >= 2 ? 1 : 0;
  }

  static std::vector<Property<Cluster>> properties() {
    Property<Cluster> calm;
    calm.name = "never_crowded";
    calm.sentence = "never did two speak at once";
    calm.holds = [](const Cluster& cluster) { return !cluster.has_seen(0); };
    Property<Cluster> befriended;
    befriended.name = "befriended";
    befriended.kind = PropertyKind::reachable;
    befriended.sentence = "somebody has a friend";
    befriended.holds = [](const Cluster& cluster) {
      for (ServerId i = 1; i <= cluster.servers(); ++i) {
        if (cluster.node(i).friend_of != no_server) return true;
      }
      return false;
    };
    return {calm, befriended};
  }

 private:
  void rise(Turn& t) const {
    if (t.needs({t.that(!t.node().speaks, "n{} is [silent|speaking]", t.me())})) {
      t.node().speaks = true;
    }
  }
  void befriend(Turn& t, Chronicle& chronicle, ServerId peer) const {
    if (!t.needs({t.that(peer != t.me(), "n{} is [another|oneself]", peer),
                  t.that(chronicle.motions == 0, "a motion is [|not ]left")})) {
      return;
    }
    chronicle.motions = 1;
    t.send(
        {NoteType::greeting, static_cast<std::uint8_t>(t.me()), static_cast<std::uint8_t>(peer)});
  }
  void write(Turn& t) const {
    if (!t.needs({t.that(!t.node().has_written, "n{} has [not |]written", t.me())})) return;
    t.node().has_written = true;
    const auto me = static_cast<std::uint8_t>(t.me());
    t.send({NoteType::line, me, me});
  }
  void receive_line(Turn&, Chronicle& chronicle, const Note& line) const {
    chronicle.last = line.from;
  }
  void settle(Turn& t, const kit::Chosen& kept) const {
    const bool speaks = t.node().up && t.node().speaks;
    const kit::Condition one = t.that(speaks, "n{} is [speaking|silent]", t.me());
    if (kept.is_me) {
      (void)t.needs({one});
    } else {
      t.wants({one});
      if (speaks) t.node().speaks = false;
    }
  }
  void note_end(kit::TurnBase& t, Chronicle& chronicle, const kit::Chosen&) const {
    if (t.needs({t.that(!chronicle.is_settled, "it is [not |]settled")})) {
      chronicle.is_settled = true;
    }
  }
};

}  // namespace scrutineer::test
