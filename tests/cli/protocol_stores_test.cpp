// Protocol files with a key that expires, and with lists that are edited.
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

ProgramResult check_store_file(const std::string& text, const std::string& options = "") {
  const TemporaryFolder folder;
  return run_line(fmt::format("check {} {}", folder.write("store.lua", text), options));
}

std::string expiring_key(const std::string& tick) {
  return R"(protocol("ttl", "a key expires")
service "store" { ttl = up_to(3) }
volatile { left = up_to(3) }
function input.Take(me, store) needs(store.ttl == 0) store.ttl, me.left = 3, 3 end
function input.Tick(me, store, late) )" +
         tick + R"( end
invariant("alone", "one client leads", function(a, b) return a.left == 0 or b.left == 0 end)
)";
}

std::string list_edit(const std::string& edit) {
  return R"(protocol("lists", "a list is edited")
volatile { q = list_of(up_to(9), 4), qq = list_of(list_of(up_to(9), 4), 3) }
function input.Edit(me) needs(#me.q == 0) me.q = { 1, 2, 3 } )" +
         edit + " end\n";
}

const std::string ages_key = "store.ttl = max(store.ttl - 1, 0) ";
const std::string counts_down = "me.left = max(me.left - 1, 0) ";

}  // namespace

TEST_CASE("stores: a tick ages a key once, however many nodes there are") {
  for (const int servers : {2, 3, 4}) {
    const auto result = parse_json(
        check_store_file(expiring_key(ages_key + counts_down),
                         fmt::format("--servers {} --no-reduction --quiet --json -", servers))
            .out);
    CHECK(result.at("verdict") == "holds");
    CHECK(result.at("distinct") == 1 + 3 * servers);
  }
  const std::string drifts = ages_key + "if not late then " + counts_down + "end";
  for (const char* options : {"", "--no-reduction", "--search cover"}) {
    CHECK(has(check_store_file(expiring_key(drifts), options).out, "alone in 5 steps"));
  }
}

TEST_CASE("stores: a node reads the key as it was, and the key ages while all are down") {
  const std::string reads = "if store.ttl == 1 then me.left = 0 end " + ages_key;
  CHECK(check_store_file(expiring_key(reads)).exit_status == 0);
  // No tick happens while the node is up and holds the key.
  const std::string text = expiring_key("needs(me.left == 0) " + ages_key) +
                           "reachable('ages', 'it ages', function(a) return store.ttl == 2 end)";
  const std::string alone = "--servers 1 --property ages --set max_crashes=";
  CHECK(check_store_file(text, alone + "0").exit_status == 3);
  CHECK(has(check_store_file(text, alone + "1").out, "witness after 3 steps"));
}

TEST_CASE("stores: a tick whose change of the key depends on a node is refused") {
  for (const char* condition : {"me.left > 0", "not late", "me.id == n2"}) {
    const ProgramResult result =
        check_store_file(expiring_key(fmt::format("if {} then {} end", condition, ages_key)));
    CHECK(result.exit_status == 65);
    CHECK(has(result.err, "so it changes store once; accepted: a change that depends on neither"));
  }
}

TEST_CASE("stores: a list is edited into another list") {
  const auto gives = [](const std::string& edit, const std::string& test) {
    const std::string goal = fmt::format(
        "reachable('edited', 'it is edited', function(a) return #a.q > 0 and {} end)", test);
    return check_store_file(list_edit(edit) + goal, "--servers 1").exit_status == 0;
  };
  CHECK(gives("me.q = me.q:with(2, 7)", "a.q == { 1, 7, 3 }"));
  CHECK(gives("me.q = me.q:without(2)", "a.q == { 1, 3 }"));
  CHECK(gives("me.q = me.q:after(2) + me.q:first(2)", "a.q == { 3, 1, 2 }"));
  CHECK_FALSE(gives("me.q = me.q:without(2)", "a.q == { 1, 2 }"));
  CHECK(gives("me.qq = me.qq + me.q me.qq = me.qq + me.qq", "#a.qq == 2 and a.qq[2] == a.q"));
  const auto error_of = [](const std::string& edit) {
    return check_store_file(list_edit(edit), "--reaches #a.q==4").err;
  };
  CHECK(has(error_of("me.q = me.q:with(4, 1)"), "store.lua:3: the list has elements 1 to 3"));
  CHECK(has(error_of("me.q = me.q:without(0)"), "the list has elements 1 to 3"));
  CHECK(has(error_of("me.q = me.q:with(1)"), "a list cannot contain nil"));
  CHECK(has(error_of("me.q = me.q + me.q"), "a list has 6 elements; accepted: 4"));
}

}  // namespace scrutineer::test
