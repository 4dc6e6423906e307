#include "model/kit/fields.h"

#include <doctest/doctest.h>

#include <random>

#include "model/raft/state.h"

namespace scrutineer::kit {
namespace {

using raft::Message;
using raft::Server;

constexpr Extent extent = {3, 2};

TEST_CASE("fields: a struct as a number is that struct again, and compares as it does") {
  const Packing<Message> packing(extent);
  std::vector<Message> all;
  for (int type = 0; type < 4; ++type) {
    for (std::uint8_t term = 0; term <= 2; ++term) {
      for (std::uint8_t from = 0; from <= 3; ++from) {
        for (std::uint8_t to = 0; to <= 3; ++to) {
          for (const bool granted : {false, true}) {
            all.push_back({static_cast<raft::MessageType>(type), term, from, to, granted});
          }
        }
      }
    }
  }
  for (std::size_t k = 0; k < all.size(); ++k) {
    CHECK(packing.unpack(packing.pack(all[k])) == all[k]);
    if (k > 0) CHECK(packing.pack(all[k - 1]) < packing.pack(all[k]));
  }
}

TEST_CASE("fields: a struct as it is made is 0, whatever its members are") {
  const Packing<Server> packing(extent);
  CHECK(Server{}.up);
  CHECK(packing.pack({}) == 0);
  CHECK(packing.unpack(0) == Server{});
  Server down;
  down.up = false;
  CHECK(packing.pack(down) != 0);
  CHECK(packing.unpack(packing.pack(down)) == down);
}

TEST_CASE("fields: a member outside of its range is named, never cut off") {
  const Packing<Server> packing(extent);
  Server server;
  server.term = 3;
  try {
    (void)packing.pack(server);
    FAIL("packed");
  } catch (const OutOfRange& error) {
    CHECK(std::string(error.what()) == "term is 3, its bound is 2");
  }
  server = {};
  server.votes.insert(4);
  CHECK_THROWS_AS((void)packing.pack(server), OutOfRange);
}

TEST_CASE("fields: a wide struct has one value for each content, however it was made") {
  std::mt19937_64 random(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<FieldPlace> fields(1 + random() % 12);
    std::vector<std::uint64_t> one;
    std::vector<std::uint64_t> other;
    std::vector<std::uint64_t> mixed;
    std::vector<std::uint64_t> made;
    unsigned bits = 0;
    for (FieldPlace& field : fields) {
      field.name = random() % 4 == 0 ? "up" : "member";
      field.limit = (std::uint64_t{1} << random() % (random() % 2 == 0 ? 4 : 61)) - 1;
      field.made = random() & field.limit & 1U;
      bits += field.width();
      one.push_back(random() & field.limit);
      other.push_back(random() & field.limit);
      made.push_back(field.made);
    }
    lay_out(fields);
    REQUIRE(is_wide(fields) == (bits > 64));
    REQUIRE(value_of(fields, made) == 0);
    const Value first = value_of(fields, one);
    const Value second = value_of(fields, other);
    REQUIRE(numbers_in(fields, first) == one);
    FieldSet some;
    ValueEditor editor(second);
    for (std::size_t k = 0; k < fields.size(); ++k) {
      const bool is_taken = random() % 2 == 0;
      mixed.push_back(is_taken ? one[k] : other[k]);
      if (is_taken) some.insert(fields[k]);
      if (is_taken) editor.set(fields[k], one[k]);
    }
    REQUIRE(editor.value() == value_of(fields, mixed));
    REQUIRE(some.of(first) == some.of(editor.value()));
    REQUIRE((some.of(first) == some.of(second)) == (mixed == other));
  }
}

TEST_CASE("fields: two wide contents with one name are reported") {
  FieldPlace field;
  field.limit = 255;
  field.word = 1;
  field.name_mask = 15;  // so 17 contents cannot all have their own name
  const auto store_all = [&] {
    for (std::uint64_t k = 0; k < 17; ++k) (void)ValueEditor().set(field, k).value();
  };
  CHECK_THROWS_WITH(store_all(), doctest::Contains("have the same hash"));
}

TEST_CASE("fields: counts up to 3 take two bits a server, and larger counts need room") {
  Server server;
  server.replica.match.set(3, 3);
  CHECK(server.replica.match.mask() == 0x30);
  server.replica.match.set(1, 7);
  CHECK(server.replica.match.of(1) == 7);
  CHECK(server.replica.match.of(3) == 3);
  CHECK_THROWS_AS((void)Packing<Server>({3, 2, raft::part::logs}).pack(server), OutOfRange);
  const Packing<Server> roomy({3, 2, raft::part::logs, 7});
  for (int k = 0; k < 7; ++k) server.replica.log.push_back({2, 3});
  CHECK(is_wide(roomy.places()));
  CHECK(roomy.unpack(roomy.pack(server)) == server);
}

struct Forgetful {
  std::uint8_t term = 0;
  bool is_listed = false;
  bool is_forgotten = false;
};

TEST_CASE("fields: the members of a struct are counted by the compiler") {
  CHECK(detail::member_count<Forgetful>() == 3);
  CHECK(detail::member_count<Server>() == std::tuple_size_v<decltype(Server::fields())>);
  CHECK(detail::member_count<Message>() == std::tuple_size_v<decltype(Message::fields())>);
}

}  // namespace
}  // namespace scrutineer::kit
