#include "model/raft/packed_layout.h"

#include <doctest/doctest.h>

#include "tests/configurations.h"
#include "tests/model/packed_election.h"

namespace scrutineer::raft {
namespace {

// Every message that the bounds can name, sent or not, in order.
std::vector<Message> every_message(const Settings& settings) {
  std::vector<Message> all;
  for (int type = 0; type < 4; ++type) {
    for (int term = 1; term <= settings.max_term; ++term) {
      for (const auto& [from, to] : all_links(settings.servers)) {
        Message m{static_cast<MessageType>(type), static_cast<std::uint8_t>(term),
                  static_cast<std::uint8_t>(from), static_cast<std::uint8_t>(to), false};
        all.push_back(m);
        m.granted = true;
        if (m.type == MessageType::vote) all.push_back(m);
      }
    }
  }
  return all;
}

TEST_CASE("packed layout: three servers and two terms take 72 bits") {
  CHECK(packed_bits(test::settings_of("servers=3 max_term=2")) == 72);
}

TEST_CASE("packed layout: a state that no behaviour within the bounds has throws") {
  const Settings settings = test::settings_of("servers=2 max_term=2");
  const PackedModel<1> model(settings);
  const auto refused = [&](const auto& change) {
    State state = initial_state();
    change(state);
    CHECK_THROWS((void)model.pack(state));
  };
  refused([](State& s) { s.server(1).term = 3; });
  refused([](State& s) { s.server(1).role = Role::leader; });  // of term 0
  refused([](State& s) { s.messages.insert({MessageType::heartbeat, 0, 1, 2, false}); });
  refused([](State& s) { s.messages.insert({MessageType::heartbeat_reject, 1, 1, 2, false}); });
  refused([](State& s) { s.crashes = 1; });
  refused([](State& s) { s.environment.sent = 1; });  // nothing stands around
}

TEST_CASE("packed layout: what stands around has its bounds too") {
  const Settings settings = test::settings_of(
      "servers=2 mitigations.leases=true mitigations.lease_ticks=3 mitigations.max_writes=1");
  const PackedModel<4> model(settings);
  CHECK(model.pack(initial_state()) == model.initial_states()[0]);
  const auto refused = [&](const auto& change) {
    State state = initial_state();
    change(state.environment);
    CHECK_THROWS_AS((void)model.pack(state), PackedOverflow);
  };
  using mitigations::Environment;
  refused([](Environment& e) { e.lock.left = 4; });
  refused([](Environment& e) { e.lease[1].epoch = 3; });
  refused([](Environment& e) { e.sent = 2; });
  refused([](Environment& e) { e.token_left[2] = 1; });  // there are no tokens
  refused([](Environment& e) { e.lease[1].lag = 1; });
  refused([](Environment& e) { e.stale = true; });  // no property reads it
  refused([](Environment& e) { e.alerted = true; });
  refused([](Environment& e) { e.writes[1] = {1, 1, 1}; });
}

TEST_CASE("packed layout: there is none for a state that is too wide, or for too many rows" *
          doctest::test_suite("unsanitized")) {
  for (const char* const text :
       {"servers=7 max_term=7",
        "servers=5 mitigations.leases=true mitigations.lease_ticks=7 mitigations.max_grants=7 "
        "mitigations.max_drift=7 mitigations.fencing=expiring mitigations.token_ticks=7"}) {
    CHECK_THROWS_AS((void)packed_words(test::settings_of(text)), kit::TablesTooLarge);
  }
}

TEST_CASE("packed layout: a model of too few words is refused") {
  CHECK_THROWS_AS(PackedModel<1>(test::settings_of("servers=3 max_term=2")), std::logic_error);
}

TEST_CASE("packed layout: messages keep their order, so actions keep theirs") {
  const PackedLayout layout(test::settings_of("servers=4 max_term=3 max_crashes=2 max_cuts=1"));
  const std::vector<std::uint16_t>& bits = layout.tables->layout().message_bit;
  REQUIRE(bits.size() == layout.messages.size());
  CHECK(std::is_sorted(bits.begin(), bits.end()));
  CHECK(std::is_sorted(layout.messages.begin(), layout.messages.end()));
}

TEST_CASE("packed layout: the messages found by closure are those that the bounds can name") {
  for (const char* bounds : {"servers=3 max_term=2", "servers=2 max_term=3", "servers=5"}) {
    const Settings settings = test::settings_of(bounds);
    std::vector<Message> expected = every_message(settings);
    // Only a heartbeat of an earlier term is rejected, and terms begin with 1.
    const auto is_never_sent = [](const Message& m) {
      return m.type == MessageType::heartbeat_reject && m.term == 1;
    };
    expected.erase(std::remove_if(expected.begin(), expected.end(), is_never_sent), expected.end());
    CHECK(PackedLayout(settings).messages == expected);
  }
}

}  // namespace
}  // namespace scrutineer::raft
