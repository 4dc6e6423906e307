// What a protocol's author is told where a description is at fault, or a guard is for nothing.
#include <doctest/doctest.h>

#include <array>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "checks/check.h"
#include "checks/protocols/kit_subject.h"
#include "examples/ring/ring.h"
#include "properties/served_protocol.h"

namespace scrutineer::test {
namespace {

enum class MessageType : std::uint8_t { call };

struct CallMessage {
  MessageType type = MessageType::call;
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  static constexpr std::array<std::string_view, 1> names = {"Call"};
  static constexpr auto fields() {
    return std::tuple(kit::choice("type", &CallMessage::type, names),
                      kit::peer("from", &CallMessage::from), kit::peer("to", &CallMessage::to));
  }
};

struct CallNode {
  bool up = true;
  static constexpr std::array<std::string_view, 2> words = {"down", "up"};
  static constexpr auto fields() { return std::tuple(kit::flag("up", &CallNode::up, words)); }
};

// Each node sends the one message that is given here, as if it came from `from`; 0 is the node.
template <int from, int to, bool is_named_twice = false>
class Caller {
 public:
  using Node = CallNode;
  using Message = CallMessage;
  using Turn = kit::Turn<Node, Message>;

  static constexpr std::string_view name = "caller";
  static constexpr std::string_view sentence = "everybody calls";
  static constexpr std::string_view source = "";

  static auto guards() { return std::array{Guard{"polite", "a rule that no handler asks"}}; }
  static auto inputs() { return std::array{kit::Input<Caller>{"Call", &Caller::call}}; }
  void receive(Turn& /*t*/, const Message& /*m*/) const {}
  void crash(Turn& /*t*/) const {}

  static std::vector<Property<ClusterView<Node>>> properties() {
    Property<ClusterView<Node>> one;
    one.name = is_named_twice ? "polite" : "anything";
    one.sentence = "anything goes";
    one.holds = [](const ClusterView<Node>&) { return true; };
    return {one};
  }

 private:
  void call(Turn& t) const {
    t.send({MessageType::call, static_cast<std::uint8_t>(from == 0 ? t.me() : from),
            static_cast<std::uint8_t>(to)});
  }
};

template <class P>
std::string fault_of() {
  const served::KitSubject services(serve<P>());
  try {
    (void)services.check(services.variants.front().settings, {}, {}, {});
  } catch (const kit::RuleFault& error) {
    return error.what();
  }
  return "";
}

// The default settings with the guard off, searched.
CheckOutcome without(const Subject& protocol, const std::string& guard,
                     const std::string& servers) {
  Settings settings = protocol.variants.front().settings;
  assign_text(settings, "servers", servers);
  assign_text(settings, "guards." + guard, "false");
  const PropertyChoice properties = choose_properties(protocol.properties, {});
  CheckOutcome outcome = protocol.check(settings, properties, {}, {});
  judge_outcome({&protocol, "", "", settings, properties}, {}, outcome);
  return outcome;
}

}  // namespace

TEST_CASE("a faulty protocol: a message to nobody, or in another's name, is refused") {
  CHECK(fault_of<Caller<0, 1>>().empty());
  CHECK(fault_of<Caller<0, 0>>() ==
        "a rule is at fault: n1 sends Call from n1 to n0; accepted: from itself to n1 to n3; it "
        "happens in the initial state");
  CHECK(fault_of<Caller<0, 4>>().find("from n1 to n4; accepted") != std::string::npos);
  CHECK(fault_of<Caller<2, 1>>().find("n1 sends Call from n2 to n1; acc") != std::string::npos);
}

TEST_CASE("a faulty protocol: no two of its guards and properties have one name") {
  CHECK_THROWS_WITH_AS(served::KitSubject((serve<Caller<0, 1, true>>())),
                       "two of its guards or properties are named 'polite'", std::invalid_argument);
}

TEST_CASE("a guard that is off and that no rule asks is said to be for nothing") {
  const served::KitSubject callers(serve<Caller<0, 1>>());
  const CheckOutcome outcome = without(callers, "polite", "2");
  CHECK(outcome.verdict == Verdict::expectation_not_met);
  REQUIRE_FALSE(outcome.remarks.empty());
  CHECK(outcome.remarks.front().text == "polite is off and cannot matter within these bounds");

  const served::KitSubject rings(serve<ring::Ring>());
  const CheckOutcome alone = without(rings, "pass_on_greater_only", "1");
  CHECK(alone.verdict == Verdict::expectation_not_met);
  REQUIRE_FALSE(alone.remarks.empty());
  CHECK(alone.remarks.front().text ==
        "pass_on_greater_only is off and cannot matter: servers is 1; try servers = 2");
  CHECK(without(rings, "pass_on_greater_only", "2").verdict == Verdict::violated);
}

}  // namespace scrutineer::test
