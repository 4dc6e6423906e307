// A search on several ranks is the search of a single process, state for state.
#include <fstream>
#include <random>

#include <doctest/doctest.h>

#include "tests/explorer/packed_graph.h"
#include "tests/thread_ranks.h"

namespace scrutineer::test {
namespace {

// All ranks tell the same, but each has only the states of its own slabs.
template <class Model>
void require_shares(const std::vector<Told<Model>>& parts, const Told<Model>& whole) {
  const Placement placement(6, parts.size());
  for (std::size_t r = 0; r < parts.size(); ++r) {
    Told<Model> share = whole;
    std::uint64_t position = 0;
    for (auto& level : share.levels) {
      std::erase_if(level, [&](const auto&) {
        ++position;
        return placement.slabs(position - 1, position).front().rank != r;
      });
    }
    REQUIRE((parts[r] == share));
  }
}

SearchOptions of_ranks(SearchOptions options, Ranks& ranks) {
  options.ranks = &ranks;
  options.threads = 1 + ranks.rank() % 2;
  return options;
}

TEST_CASE_TEMPLATE("ranks: levels, findings and paths are those of one process, also at a limit",
                   Model, PackedGraph, ReducedGraph) {
  for (std::uint64_t seed = 0; seed < 8; ++seed) {
    const Model model{PackedGraph{9000, seed, 3, seed % 4 == 0}};
    const auto properties = properties_of(model, seed % 3 == 0);
    SearchOptions options;
    if (seed % 2 == 1) options.limits.states_max = seed * seed * seed * 23;
    const auto whole = told_by(model, properties, options);
    for (const std::size_t count : {2U, 3U, 8U}) {
      CAPTURE(seed);
      CAPTURE(count);
      require_shares(on_ranks(count,
                              [&](Ranks& ranks) {
                                return told_by(model, properties, of_ranks(options, ranks));
                              }),
                     whole);
    }
  }
}

TEST_CASE("ranks: a checkpoint goes on with another number of them, again and again") {
  const PackedGraph model{15'000, 5, 3, true};  // more states than the last limit
  const auto properties = properties_of(model, false);
  const TemporaryFolder folder;
  SearchOptions options;
  const auto run = [&](std::size_t count) {
    const bool is_begun = is_checkpoint(folder.path());
    return on_ranks(count, [&](Ranks& ranks) {
      Checkpoint saved = is_begun ? Checkpoint::open(folder.path(), ranks)
                                  : Checkpoint::begin(folder.path(), "{}", ranks);
      return told_by(model, properties, with_checkpoint(of_ranks(options, ranks), saved, never));
    });
  };
  for (const std::size_t count : {3U, 1U, 8U, 2U, 2U, 5U}) {
    options.limits.states_max = options.limits.states_max.value_or(0) + 1777;
    REQUIRE(run(count).front().stop == StopReason::state_limit);
  }
  options.limits.states_max.reset();
  for (const std::size_t count : {1U, 4U})
    require_shares(run(count), told_by(model, properties, options));

  std::fstream(folder.path() + "/states.6", std::ios::in | std::ios::out) << "damage";
  const std::string refusal =
      folder.path() +
      "/states.6 is damaged: its checksum does not match; start again with another folder";
  CHECK_THROWS_WITH_AS(run(1), refusal.c_str(), CheckpointError);
}

TEST_CASE("ranks: a checkpoint that one of them cannot write does not count") {
  const PackedGraph model{2000, 6, 3, true};
  const TemporaryFolder folder;
  const auto failures = on_ranks(3, [&](Ranks& ranks) {
    Checkpoint saved = Checkpoint::begin(folder.path(), "{}", ranks);
    if (ranks.rank() == 2) std::filesystem::create_directory(folder.path() + "/states.2");
    SearchOptions options = with_checkpoint(of_ranks({}, ranks), saved, every_round);
    options.limits.states_max = 1000;
    (void)told_by(model, {}, options);
    return saved.failure();
  });
  for (const std::string& failure : failures) CHECK(failure.starts_with("rank 2 (on here): "));
  CHECK_FALSE(Checkpoint::open(folder.path()).position());
}

TEST_CASE("ranks: a request to stop that one of them gets stops all") {
  const PackedGraph model{9000, 7, 3, true};
  std::atomic<bool> stop{false};
  const auto parts = on_ranks(3, [&](Ranks& ranks) {
    SearchOptions options = of_ranks({}, ranks);
    if (ranks.rank() == 2) options.stop_requested = &stop;
    options.progress_interval = every_round;
    options.on_progress = [&](const Progress& progress) {
      if (progress.level == 9) stop = true;
    };
    return told_by(model, {}, options);
  });
  for (const auto& part : parts) {
    CHECK(part.stop == StopReason::interrupted);
    CHECK(part.distinct == parts.front().distinct);
  }
}

TEST_CASE("ranks: one that leaves takes the others with it, and afterwards all are in step") {
  using Texts = std::vector<std::string>;
  for (const bool leaves_outer : {false, true}) {
    const auto ends = on_ranks(3, [&](Ranks& ranks) {
      const Texts outer = ranks.together([&]() -> std::string {
        if (leaves_outer && ranks.rank() == 1) return "outer";
        return ranks.together([&]() -> std::string {
          if (ranks.rank() == 2) return "inner";
          while (true) (void)ranks.any(false);
        })[2];
      });
      return std::pair(outer, ranks.gather(std::to_string(ranks.rank())));
    });
    for (const auto& [outer, after] : ends) {
      CHECK(outer == (leaves_outer ? Texts{"", "outer", ""} : Texts(3, "inner")));
      CHECK(after == Texts{"0", "1", "2"});
    }
  }
}

TEST_CASE("wire: records arrive as they were sent, and wide relatives take few bytes") {
  std::mt19937 random(1);
  for (const std::size_t bytes : {1U, 31U, 32U, 33U, 79U, 128U}) {
    for (const std::size_t changes : {std::size_t{2}, bytes}) {
      std::string record(bytes, 'a');
      Bytes records;
      for (int k = 0; k < 1000; ++k) {
        for (std::size_t c = 0; c < changes; ++c)
          record[random() % bytes] = static_cast<char>(random());
        records.append(record);
      }
      Bytes message;
      put_parcel(message, {records.data(), 1000}, bytes, false);
      ByteReader in(message);
      Bytes room;
      const Records arrived = open_parcel(take_parcel(in), bytes, room);
      CHECK(in.is_at_end());
      CHECK(std::ranges::equal(records.view(), std::span(arrived.first, arrived.count * bytes)));
      if (bytes >= 32 && changes == 2) CHECK(message.size() < records.size() / 4);
    }
  }
}

TEST_CASE("placement: a rank holds as many positions as its slabs have") {
  for (const std::size_t bytes : {1U, 79U, 5000U}) {
    for (const std::size_t count : {1U, 3U, 8U, 100U}) {
      const Placement placement(bytes, count);
      std::vector<std::uint64_t> held(count);
      for (const auto& [from, to, rank] : placement.slabs(0, 400'003)) {
        const bool is_right = placement.held_below(from + 1, rank) == held[rank] + 1 &&
                              placement.held_below(from, 0) == held[0];
        REQUIRE(is_right);
        held[rank] += to - from;
      }
    }
  }
}

}  // namespace
}  // namespace scrutineer::test
