#include "model/kit/remembered.h"

#include <doctest/doctest.h>

#include "model/kit/condition.h"

namespace scrutineer::kit {
namespace {

// An outcome in which every member depends on the number.
Outcome numbered_outcome(std::uint64_t number) {
  Outcome outcome;
  outcome.is_possible = number % 2 == 0;
  outcome.is_wanted = number % 3 == 0;
  outcome.node = ~number;
  outcome.service = number + 1;
  outcome.records = ~static_cast<std::uint32_t>(number);
  for (std::uint64_t k = 0; k < number % 20; ++k) outcome.sent.push_back(number + k);
  for (std::uint64_t k = 0; k < number % 5; ++k) outcome.marks.push_back(number - k);
  return outcome;
}

TEST_CASE("remembered: each member of an event makes another question, which is asked once") {
  const std::vector<Event> events = {{},
                                     {.kind = Event::Kind::torn},
                                     {.number = 300},
                                     {.message = 1},
                                     {.service = 1},
                                     {.peer = 7},
                                     {.amount = 7},
                                     {.chosen = {.is_me = true}},
                                     {.chosen = {.signal = 255}},
                                     {.chosen = {.latest = 32}},
                                     {.hears = true}};
  Remembered remembered;
  std::size_t calls = 0;
  for (int round = 0; round < 2; ++round) {
    std::uint64_t number = 0;
    for (ServerId me = 0; me <= servers_max; ++me) {
      for (Value node = 0; node < 50; ++node) {
        for (const Event& event : events) {
          const Outcome outcome = numbered_outcome(++number);
          REQUIRE(remembered.turn(me, node, event, [&] { return ++calls, outcome; }) == outcome);
        }
      }
    }
    CHECK(remembered.signal(1, 0, [&] { return ++calls, 255; }) == 255);
    const Heed heed =
        remembered.heeds(1, 0, [&] { return ++calls, Heed{255, ServerSet::from_mask(127)}; });
    CHECK(heed.least == 255);
    CHECK(heed.of.mask() == 127);
    CHECK(calls == number + 2);
  }
}

TEST_CASE("remembered: a fault is thrown again, and any other exception leaves nothing behind") {
  Remembered remembered;
  CHECK_THROWS_AS((void)remembered.signal(1, 1, []() -> int { throw std::bad_alloc(); }),
                  std::bad_alloc);
  CHECK_THROWS_WITH_AS((void)remembered.signal(1, 1, []() -> int { throw RuleFault("8 bytes."); }),
                       "8 bytes.", RuleFault);
  CHECK_THROWS_WITH_AS((void)remembered.signal(1, 1, [] { return 0; }), "8 bytes.", RuleFault);
}

TEST_CASE("remembered: a full memory forgets old answers and keeps new ones") {
  Remembered remembered;
  const std::string text(30'000, 'x');  // 4,000 of these exceed the memory
  std::size_t calls = 0;
  const auto fail = [&]() -> int {
    ++calls;
    throw RuleFault(text);
  };
  const auto ask = [&](Value node) {
    CHECK_THROWS_AS((void)remembered.signal(1, node, fail), RuleFault);
  };
  for (Value node = 0; node < 4'000; ++node) {
    ask(node);
    ask(node);
  }
  CHECK(calls == 4'000);
  for (Value node = 0; node < 100; ++node) ask(node);
  CHECK(calls > 4'050);
}

}  // namespace
}  // namespace scrutineer::kit
