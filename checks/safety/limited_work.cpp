#include "checks/safety/limited_work.h"

#include <utility>

#include "model/packed/tables.h"

namespace scrutineer {

LimitedWork::LimitedWork(SearchOptions options) : search_(std::move(options)) {}

std::optional<StopReason> LimitedWork::limited(FunctionRef<void()> work) {
  std::optional<StopReason> stop;
  Ranks& ranks = *search_.ranks;
  (void)ranks.together([&] {
    try {
      work();
    } catch (const WorkStopped& stopped) {
      stop = stopped.reason;
    } catch (const kit::TablesTooLarge& error) {
      obstacle_ = error.what();
      stop = StopReason::outgrown;
    }
    return std::string();
  });
  return ranks.any(stop);
}

// Small tables are finished whatever the limit, unless their handlers are very slow.
void LimitedWork::heed_limits() const {
  if (Deadline::Clock::now() - begin_ > Deadline::grace) deadline_.heed();
}

void LimitedWork::share(std::size_t count, bool is_worth_threads,
                        FunctionRef<void(std::size_t)> body) {
  workers_.for_each_index(count, is_worth_threads, [&](std::size_t k) {
    WorkClock::charge(WorkClock::step);
    heed_limits();
    body(k);
  });
}

void LimitedWork::poll(std::uint64_t rows, std::uint64_t bytes) {
  deadline_.heed();
  if (search_.limits.memory_bytes_max && bytes > *search_.limits.memory_bytes_max) {
    throw WorkStopped{StopReason::memory_limit};
  }
  std::optional<Progress> progress = due_progress(search_, begin_, told_);
  if (!progress) return;
  progress->table_rows = rows;
  progress->memory_bytes = bytes;
  search_.on_progress(*progress);
}

}  // namespace scrutineer
