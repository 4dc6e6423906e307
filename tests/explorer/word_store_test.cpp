// The store for packed states and its parts: exactness over many shapes, both forms of the lanes,
// limits, the log and its file.
#include <array>
#include <filesystem>
#include <random>
#include <set>

#include <doctest/doctest.h>

#include "explorer/base/workers.h"
#include "explorer/search/slab.h"
#include "explorer/store/line_table.h"
#include "explorer/store/state_store.h"
#include "tests/run_program.h"

namespace scrutineer {
namespace {

constexpr std::uint64_t no_limit = ~std::uint64_t{0};

// The low `bits` bits of each word.
template <std::size_t Count>
Words<Count> mask_of(const std::array<int, Count>& bits) {
  Words<Count> mask{};
  for (std::size_t w = 0; w < Count; ++w) {
    mask[w] = bits[w] == 64 ? ~std::uint64_t{0} : (std::uint64_t{1} << bits[w]) - 1;
  }
  return mask;
}

// States that differ in few bits, as those of a model do, some of them several times.
template <std::size_t Count>
std::vector<Words<Count>> clustered_states(const Words<Count>& mask, std::size_t count) {
  std::mt19937_64 random(7);
  std::vector<Words<Count>> states{Words<Count>{}};
  while (states.size() < count) {
    Words<Count> state = states[random() % states.size()];
    for (int flips = 0; flips < 2; ++flips) {
      const std::size_t w = random() % Count;
      state[w] ^= (std::uint64_t{1} << (random() % 64)) & mask[w];
    }
    states.push_back(state);
  }
  return states;
}

// One round: a slab of states goes into the store; the new ones are returned in order.
template <std::size_t Count>
std::vector<Words<Count>> add(WordStore<Count>& store, const std::vector<Words<Count>>& states,
                              StopReason expected = StopReason::exhausted,
                              std::uint64_t room = no_limit, std::uint64_t bytes_max = no_limit) {
  if (store.level_count() == 0) store.begin_level();
  RecordBatch candidates;
  for (const auto& state : states) store.push(candidates, state);
  Workers workers(2);
  std::vector<Words<Count>> added;
  const auto see = [&](std::size_t, const auto& state, std::uint64_t) { added.push_back(state); };
  const Round round{{SlabRange{}}, {0}, room, bytes_max};
  CHECK(store.add(workers, round, std::array{&candidates}, see).limit == expected);
  return added;
}

// `part_count`: so many parts, of bits at random; they overlap, and leave some bits out.
template <std::size_t Count>
void require_exact(const Words<Count>& mask, std::size_t part_count = 0, bool spills = false) {
  WordForm<Count> form{mask, {}, std::vector<Words<Count>>(part_count)};
  std::mt19937_64 random(part_count);
  for (auto& part : form.parts) {
    for (std::size_t w = 0; w < Count; ++w) {
      part[w] = random() & mask[w];
      part[w] &= random();
    }
  }
  SearchOptions options;
  options.spills = spills;
  WordStore<Count> store(form, options);
  const auto states = clustered_states(mask, 60000);
  std::set<Words<Count>> known;
  std::vector<Words<Count>> all;
  for (auto next = states.begin(); next != states.end();) {
    const auto end = next + std::min(states.end() - next, (next - states.begin()) / 4 + 1);
    const std::vector<Words<Count>> part(std::exchange(next, end), end);
    std::vector<Words<Count>> expected;
    for (const auto& state : part) {
      if (known.insert(state).second) expected.push_back(state);
    }
    REQUIRE(add(store, part) == expected);
    all.insert(all.end(), expected.begin(), expected.end());
  }
  CHECK(add(store, states).empty());
  std::vector<Words<Count>> read;
  store.for_each_of_level(0, 0, store.level_size(0),
                          [&](const auto& state) { read.push_back(state); });
  CHECK(read == all);
}

TEST_CASE("word store: it holds exactly the states inserted, of every width") {
  for (const int bits : {0, 17, 38, 39, 64}) require_exact(mask_of<1>({bits}));
  for (const int bits : {7, 18, 19, 40, 64}) require_exact(mask_of<2>({64, bits}));
  require_exact(mask_of<2>({30, 50}));
  require_exact(mask_of<6>({64, 5, 64, 0, 0, 0}));
  require_exact(mask_of<6>({64, 60, 0, 61, 64, 9}));
}

TEST_CASE("word store: it is exact whatever parts a model names") {
  for (const std::size_t parts : {1U, 3U, 4U, 7U}) {
    require_exact(mask_of<6>({64, 60, 64, 61, 64, 9}), parts);
    require_exact(mask_of<2>({64, 7}), parts, true);
  }
}

TEST_CASE("word store: a state with a bit outside of its layout is an error, never another state") {
  const WordStore<2> store({mask_of<2>({50, 10})}, {});
  RecordBatch batch;
  CHECK_THROWS_AS(store.push(batch, {std::uint64_t{1} << 50U, 0}), std::logic_error);
  CHECK_THROWS_AS(store.push(batch, {0, std::uint64_t{1} << 10U}), std::logic_error);
  CHECK_NOTHROW(store.push(batch, {(std::uint64_t{1} << 50U) - 1, 1023}));
}

TEST_CASE("word store: a limit on states keeps exactly the first ones") {
  const Words<2> mask = mask_of<2>({64, 23});
  const auto states = clustered_states(mask, 3000);
  WordStore<2> whole({mask}, {});
  auto first = add(whole, states);
  for (const std::size_t room :
       {first.size() - 1, std::size_t{100}, std::size_t{1}, std::size_t{0}}) {
    WordStore<2> store({mask}, {});
    first.resize(room);
    CHECK(add(store, states, StopReason::state_limit, room) == first);
    CHECK(store.size() == room);
  }
}

TEST_CASE("word store: it refuses a round that its memory does not hold") {
  const Words<2> mask = mask_of<2>({64, 13});
  WordStore<2> store({mask}, {});
  constexpr std::uint64_t bytes = 256'000;
  const auto added =
      add(store, clustered_states(mask, 2000), StopReason::exhausted, no_limit, bytes);
  CHECK(
      add(store, clustered_states(mask, 60000), StopReason::memory_limit, no_limit, bytes).empty());
  CHECK(store.size() == added.size());
  CHECK(store.bytes() <= bytes);
}

TEST_CASE("line table: both forms of the lanes find the equal tags") {
  std::mt19937 random(1);
  constexpr std::array<std::uint16_t, 6> some = {0, 1, 0x100, 0x7fff, 0x8000, 0xffff};
  alignas(32) std::array<std::uint16_t, 16> tags{};
  for (int k = 0; k < 5000; ++k) {
    const std::uint16_t wanted = some[random() % some.size()];
    unsigned expected = 0;
    for (unsigned lane = 0; lane < tags.size(); ++lane) {
      tags[lane] = some[random() % some.size()];
      if (tags[lane] == wanted) expected |= 1U << lane;
    }
    REQUIRE(equal_lanes(reinterpret_cast<char*>(tags.data()), wanted) == expected);
    REQUIRE(equal_lanes_portably(reinterpret_cast<char*>(tags.data()), wanted) == expected);
  }
}

TEST_CASE("line table: keys that differ in few bits have distinct images, in all shards evenly") {
  for (const unsigned shift : {0U, 22U, 30U, 80U}) {
    std::array<int, shard_count> counts{};
    std::set<std::tuple<std::uint64_t, std::uint32_t, std::uint32_t>> images;
    for (std::uint64_t k = 0; k < shard_count * 1000; ++k) {
      const Image image = image_of(detail::Wide{k} << shift);
      images.emplace(image.rest, image.address, image.shard);
      ++counts.at(image.shard);
    }
    CHECK(images.size() == shard_count * 1000);
    CHECK(std::ranges::min(counts) > 800);
    CHECK(std::ranges::max(counts) < 1200);
  }
}

// Addresses at the borders of lines are the hardest to tell again; and 300 images of one address
// fill their home, and in a small table all lines.
TEST_CASE("line table: it keeps its images through any sizes, also those that find no line") {
  std::mt19937_64 random(2);
  for (const int key_bits : {38, 47, 61, 82}) {
    std::set<std::pair<std::uint64_t, std::uint32_t>> known;
    std::vector<Image> images;
    std::unique_ptr<MappedPages> pages;
    LineTable table;
    for (const std::uint64_t lines : {1U, 2U, 3U, 1023U, 1024U, 1025U, 65'539U, 1'100'003U, 777U}) {
      auto next_pages = std::make_unique<MappedPages>(lines * LineShape::line_bytes);
      LineTable next({lines, key_bits}, next_pages->data());
      next.take_all_of(table);
      table = std::move(next);
      pages = std::move(next_pages);
      for (unsigned k = 0; k < 1500; ++k) {
        const std::uint64_t border = k < 300 ? 0 : (random() % lines << 32U) / lines + k % 5 - 2;
        const std::uint64_t rest = random() % (std::uint64_t{1} << (key_bits - Image::mixed_bits));
        images.push_back({rest, static_cast<std::uint32_t>(border), 0});
      }
      std::vector<char> expected;
      for (const Image& one : images)
        expected.push_back(known.emplace(one.rest, one.address).second ? 1 : 0);
      std::vector<char> is_new(images.size());
      table.insert(images, is_new.data());
      REQUIRE(is_new == expected);
    }
  }
}

TEST_CASE("level log: it is read as it was written, in a file or, failing that, in memory") {
  const test::TemporaryFolder folder;
  std::mt19937 random(4);
  std::string bytes(300'000, ' ');
  for (char& byte : bytes) byte = static_cast<char>(random());
  for (const std::string& place : {folder.path(), std::string("/does/not/exist")}) {
    LevelFile file(place);
    LevelLog log(file);
    for (std::size_t end = 3000; end <= bytes.size(); end += 3000) {
      if (end == 30'000) log.move_to_file();
      log.extend_to(end);
      log.write(end - 3000, std::string_view(bytes).substr(end - 3000, 3000));
      const std::size_t begin = end - std::min<std::size_t>(end, 20'001);
      log.forget_below(begin);
      std::string read(end - begin, ' ');
      log.read(begin, read);
      REQUIRE(read == bytes.substr(begin, end - begin));
    }
    CHECK((file.failure().empty() ? log.bytes() : file.size()) == 0);
    CHECK(log.bytes() + file.size() < bytes.size() / 4);  // what is forgotten is used again
    CHECK((place == folder.path() || !file.failure().empty()));
    CHECK(std::filesystem::is_empty(folder.path()));  // the file has no name
  }
}

TEST_CASE("recent states: one is noted once, and none is taken for another") {
  RecentStates<2> recent;
  for (const std::uint64_t states : {1U, 100U, 1'000'000U}) {
    recent.clear(states);
    CHECK_FALSE(recent.note({0, 0}));  // the image of all zeros is no free place
    CHECK(recent.note({0, 0}));
    CHECK_FALSE(recent.note({0, 1}));
    CHECK_FALSE(recent.note({~std::uint64_t{0}, ~std::uint64_t{0}}));
    recent.clear(states);
    CHECK_FALSE(recent.note({0, 1}));
    std::mt19937_64 random(1);
    std::set<Words<2>> seen = {{0, 1}};
    for (int k = 0; k < 20000; ++k) {
      const Words<2> image = {random() % 5000 << 16U, random() % 3};
      const bool is_known = recent.note(image);
      if (is_known) REQUIRE(seen.count(image) == 1);
      seen.insert(image);
    }
  }
}

}  // namespace
}  // namespace scrutineer
