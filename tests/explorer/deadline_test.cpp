// The deadline, at moments that the test chooses.
#include "explorer/deadline.h"

#include <doctest/doctest.h>

namespace scrutineer::test {

TEST_CASE("deadline: what is left follows from the limit, its beginning and the moment") {
  using namespace std::chrono_literals;
  const Deadline::Clock::time_point begin(1h);
  const Deadline deadline = Deadline::after(10s, begin);
  CHECK(deadline.left(begin + 4s) == 6s);
  CHECK(deadline.left(begin + 11s) == 0s);
  CHECK(deadline.later_by(-3s).left(begin) == 7s);
  CHECK(deadline.with_grace().left(begin) == 10500ms);
  CHECK(deadline.not_after(begin + 2s).left(begin) == 2s);
  CHECK(deadline.not_after(begin + 12s).left(begin) == 10s);
  CHECK(deadline.not_before(begin + 12s).left(begin) == 12s);
}

TEST_CASE("deadline: without a limit it never comes, and the largest limit does not overflow") {
  using namespace std::chrono_literals;
  const Deadline::Clock::time_point now = Deadline::Clock::now();
  for (const Deadline& endless : {Deadline(), Deadline::after({}, now).with_grace(),
                                  Deadline::after(std::chrono::milliseconds::max(), now)}) {
    CHECK_FALSE(endless.has_end());
    CHECK_FALSE(endless.later_by(-1h).is_reached());
    CHECK_FALSE(endless.time_max());
    CHECK_NOTHROW(endless.heed());
  }
}

TEST_CASE("deadline: a signal outranks the clock, and a late search still gets a moment") {
  using namespace std::chrono_literals;
  std::atomic<bool> signal{false};
  const Deadline over = Deadline::after(0s, Deadline::Clock::now(), &signal);
  const Deadline far = over.later_by(24h);
  CHECK(over.reason_to_stop() == StopReason::time_limit);
  CHECK(over.time_max() == 1ms);
  CHECK_THROWS_AS(over.heed(), WorkStopped);
  CHECK_FALSE(far.is_reached());
  signal = true;
  CHECK(over.reason_to_stop() == StopReason::interrupted);
  CHECK(far.reason_to_stop() == StopReason::interrupted);
  CHECK(far.left() == 0s);
}

TEST_CASE("deadline: on a clock that counts work, a listener notices it at the very call") {
  const WorkClock::Counting counting;
  const Deadline deadline(WorkClock::now() + 3 * WorkClock::call);
  std::string seen;
  {
    const WorkClock::Listening listening([&] { seen += deadline.is_reached() ? '!' : '.'; });
    for (int k = 0; k < 3; ++k) WorkClock::charge(WorkClock::call);
  }
  WorkClock::charge(WorkClock::call);
  CHECK(seen == "..!");
}

}  // namespace scrutineer::test
