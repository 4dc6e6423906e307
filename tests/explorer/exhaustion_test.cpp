// What happens where something runs out in the middle: memory, or the disk.
#include <filesystem>
#include <new>
#include <optional>
#include <set>

#include <doctest/doctest.h>

#include "explorer/graph/reached_states.h"
#include "explorer/paths/shortest_path.h"
#include "explorer/search/search.h"
#include "tests/explorer/toy_models.h"
#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/skipping.h"

namespace scrutineer {
namespace {

using Packed = Words<1>;

/// Numbers below `size` in one word, each with three successors.
struct PackedNumbers {
  using State = Packed;
  using Action = std::uint32_t;
  std::uint64_t size = 300000;

  [[nodiscard]] std::vector<State> initial_states() const { return {Packed{1}}; }
  template <class Sink>
  void for_each_successor(const State& state, Sink&& sink) const {
    for (std::uint32_t k = 0; k < 3; ++k) sink(k, Packed{(state[0] * 3 + k) % size});
  }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const { return {"step"}; }
  [[nodiscard]] std::size_t kind(const Action&) const { return 0; }
  [[nodiscard]] std::string describe(const Packed& state) const { return std::to_string(state[0]); }
  [[nodiscard]] std::string describe(const Action& action) const { return std::to_string(action); }
};

TEST_CASE("exhaustion: memory that runs out while a level is written leaves whole levels to read") {
  const PackedNumbers model;
  for (const unsigned threads : {1U, 3U}) {
    CAPTURE(threads);
    SearchOptions options;
    options.threads = threads;
    Search<PackedNumbers> search(model,
                                 {test::invariant<Packed>("memory",
                                                          [](const Packed& state) {
                                                            if (state[0] == 222222)
                                                              throw std::bad_alloc();
                                                            return true;
                                                          })},
                                 options);
    const auto& result = search.run();
    CHECK(result.stop == StopReason::memory_limit);
    CHECK(result.verdict == Verdict::incomplete);
    REQUIRE(result.distinct > 1000);
    std::set<Packed> read;
    std::optional<Packed> last;
    const auto& store = search.store();
    for (std::size_t level = 0; level < store.level_count(); ++level) {
      store.for_each_of_level(level, 0, store.level_size(level), [&](const Packed& state) {
        read.insert(state);
        last = state;
      });
    }
    CHECK(read.size() == result.distinct);
    CHECK(reached_graph(model, store, result.distinct, false)->states.size() == result.distinct);
    CHECK(shortest_path(model, store, search.workers(), *last, result.depth));
  }
}

TEST_CASE("exhaustion: without memory for the first state there is nothing, and it is told so") {
  const PackedNumbers model;
  Search<PackedNumbers> search(
      model,
      {test::invariant<Packed>("memory", [](const Packed&) -> bool { throw std::bad_alloc(); })},
      {});
  const auto& result = search.run();
  CHECK(result.stop == StopReason::memory_limit);
  CHECK(result.verdict == Verdict::incomplete);
  const auto graph = reached_graph(model, search.store(), 100, false);
  REQUIRE(graph);
  CHECK(graph->states.size() == result.distinct);
}

TEST_CASE("level file: it leaves the room that a checkpoint on the same disk needs") {
  // The temporary folder of many systems is in memory.
  const std::string folder = std::filesystem::path(test_paths::program()).parent_path().string();
  LevelFile file(folder);
  if (!file.reserve(1)) return test::report_skipped(file.failure());
  const HeldFolder elsewhere("/proc");
  const HeldFolder beside(folder);
  const std::uint64_t all = std::filesystem::space(folder).capacity;
  file.leave_room(elsewhere.descriptor(), all);
  CHECK(file.reserve(1) == 1);
  file.leave_room(beside.descriptor(), all);
  CHECK_FALSE(file.reserve(1));
  CHECK(file.is_full());
}

TEST_CASE("level file: one in a file system that is memory itself is refused, with the reason") {
  if (!std::filesystem::exists("/dev/shm")) return test::report_skipped("there is no /dev/shm");
  LevelFile file("/dev/shm");
  CHECK_FALSE(file.reserve(1));
  CHECK(file.failure() == "its file system is in memory itself");
}

}  // namespace
}  // namespace scrutineer
