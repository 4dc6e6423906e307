// The four networks, told apart by what can happen to the messages of a toy.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <tuple>

#include "checks/safety/kit_check.h"
#include "properties/served_protocol.h"

namespace scrutineer {
namespace {

enum class Type : std::uint8_t { first, second, greeting };
constexpr std::array<std::string_view, 3> type_names = {"First", "Second", "Greeting"};

struct Letter {
  Type type = Type::first;
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  static constexpr auto fields() {
    return std::tuple(kit::choice("type", &Letter::type, type_names),
                      kit::peer("from", &Letter::from), kit::peer("to", &Letter::to));
  }
};

// n1 sends two letters, and a greeting when it has been down. n2 notes what is odd.
struct Person {
  std::uint8_t sent = 0;
  bool was_down = false;
  bool has_first = false;
  bool has_second = false;
  bool is_greeted = false;
  bool doubled = false;   // the first letter came twice
  bool swapped = false;   // the second letter came before the first
  bool outlived = false;  // a letter came after the greeting of its sender's next life
  bool up = true;
  static constexpr auto fields() {
    return std::tuple(
        kit::number("sent", &Person::sent, 2), kit::flag("was_down", &Person::was_down),
        kit::flag("has_first", &Person::has_first), kit::flag("has_second", &Person::has_second),
        kit::flag("is_greeted", &Person::is_greeted), kit::flag("doubled", &Person::doubled),
        kit::flag("swapped", &Person::swapped), kit::flag("outlived", &Person::outlived),
        kit::flag("up", &Person::up));
  }
};

class Post {
 public:
  using Node = Person;
  using Message = Letter;
  using Turn = kit::Turn<Person, Letter>;

  static auto inputs() {
    return std::array{kit::Input<Post>{"Write", &Post::write},
                      kit::Input<Post>{"Greet", &Post::greet}};
  }
  void receive(Turn& t, const Letter& letter) const {
    Person& me = t.node();
    if (letter.type == Type::greeting) {
      me.is_greeted = true;
      return;
    }
    me.outlived |= me.is_greeted;
    const bool is_first = letter.type == Type::first;
    me.doubled |= is_first && me.has_first;
    me.swapped |= is_first && me.has_second;
    (is_first ? me.has_first : me.has_second) = true;
  }
  void crash(Turn& t) const { t.node().was_down = true; }

 private:
  void write(Turn& t) const {
    Person& me = t.node();
    if (!t.needs({t.that(t.me() == 1 && me.sent < 2 && !me.was_down, "")})) return;
    t.send({me.sent++ == 0 ? Type::first : Type::second, 1, 2});
  }
  void greet(Turn& t) const {
    if (t.needs({t.that(t.me() == 1 && t.node().was_down, "")})) t.send({Type::greeting, 1, 2});
  }
};

bool can_happen(kit::Network network, bool Person::* oddity) {
  kit::Bounds bounds;
  bounds.servers = 2;
  bounds.max_crashes = 1;
  bounds.network = network;
  Property<ClusterView<Person>> property;
  property.name = "oddity";
  property.kind = PropertyKind::reachable;
  property.holds = [oddity](const ClusterView<Person>& all) { return all.node(2).*oddity; };
  const kit::ReadableModel model(kit::serve(Post{}, {{2, 0}}), bounds);
  return check(model, on_clusters<Person>({property}, {2, 0})).verdict == Verdict::holds;
}

TEST_CASE("networks: what can happen to messages tells them apart") {
  struct Row {
    kit::Network network;
    bool doubles, swaps, outlives;
  };
  for (const Row& row :
       {Row{kit::Network::duplicating, true, true, true},
        Row{kit::Network::at_most_once, false, true, true},
        Row{kit::Network::rpc, false, true, false}, Row{kit::Network::fifo, false, false, false}}) {
    CAPTURE(static_cast<int>(row.network));
    CHECK(can_happen(row.network, &Person::doubled) == row.doubles);
    CHECK(can_happen(row.network, &Person::swapped) == row.swaps);
    CHECK(can_happen(row.network, &Person::outlived) == row.outlives);
  }
}

}  // namespace
}  // namespace scrutineer
