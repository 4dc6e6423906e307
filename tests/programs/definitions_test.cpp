#include "programs/wire/definitions.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace scrutineer::test {
namespace {

// The last line is the one that sends.
std::pair<std::size_t, std::size_t> found_in(const std::vector<std::string>& file) {
  return node::definition_of(file, file.size() - 1);
}

}  // namespace

TEST_CASE("definitions: a script or a statement is found by the names that lead to it") {
  using Range = std::pair<std::size_t, std::size_t>;
  CHECK(found_in({"KEY = 'leader'", R"(RENEW = """)", "return redis.call('expire', KEYS[1], 4)",
                  R"(""")", "self.renew = client.register_script(RENEW)",
                  "self.renew(keys=[KEY])"}) == Range(1, 4));
  CHECK(found_in({"var free = redis.NewScript(`", "return redis.call('del', KEYS[1])`)", "",
                  "err := free.Run(ctx, client, keys).Err()"}) == Range(0, 2));
  CHECK(found_in({"static final String TAKE =", R"(    "UPDATE lease SET holder = ?")",
                  R"(        + " WHERE until < now";)", "var take = c.prepareStatement(TAKE);",
                  "return take.executeUpdate() == 1;"}) == Range(0, 3));
}

TEST_CASE("definitions: a plain call has none, nor has a statement that its line shows") {
  for (const auto& file : std::vector<std::vector<std::string>>{
           {R"(TAKE = "UPDATE lease SET holder = 1")", "KEY = 'leader'", "client.delete(KEY)"},
           {"a = b", "b = a", "send(a)"},
           {R"(cursor.execute("DELETE FROM lease"))"}}) {
    const auto [begin, end] = found_in(file);
    CHECK(begin == end);
  }
}

}  // namespace scrutineer::test
