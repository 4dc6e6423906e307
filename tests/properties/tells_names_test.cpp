// Whether answers depend on how nodes are numbered, as properties say it of themselves, against the
// answers under all names.
#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "model/kit/renaming.h"
#include "model/kit/texts.h"
#include "properties/lua/protocol_file.h"
#include "properties/lua/questions.h"

namespace scrutineer {
namespace {

// Nodes that ask each other, in a file that keeps a node where `kept` says so.
std::string file_with(const std::string& kept) {
  return kept + R"(
protocol("friends", "nodes make friends")
volatile { friend = node_or_none, known = set_of_nodes, age = up_to(2) }
message "Hello" { }
function input.Greet(me)
  needs(me.age < 2)
  me.age = me.age + 1
  broadcast(Hello {})
end
function receive.Hello(me, m)
  me.friend = m.from
  me.known = me.known + m.from
end
invariant("usual", "-", function(a) return a.friend ~= a.id end)
)";
}

struct Asked {
  bool differs = false;  // some answer is another one under other names
  bool tells_names = false;
};

// Asks it of the first states, and of all that they become under other names.
Asked ask(const std::string& question, const std::string& kept = "") {
  const std::vector<std::string> questions = {"holds: " + question};
  const ServedProtocol protocol = asking(read_protocol("friends.lua", file_with(kept)), questions);
  const kit::Extent extent{3, 1};
  kit::Bounds bounds;
  bounds.servers = 3;
  const kit::ReadableModel model(protocol.protocol(extent, {}), bounds);
  const kit::Protocol& rules = model.machine().protocol();
  const auto answered = protocol.properties(rules.extent());
  const Property<kit::Cluster>& property = answered.back();
  Asked asked;
  std::vector<kit::World> found = {model.machine().initial()};
  std::set<kit::World> known(found.begin(), found.end());
  for (std::size_t k = 0; k < found.size() && found.size() < 400; ++k) {
    const kit::World world = found[k];
    model.machine().for_each_step(world, [&](const kit::Action&, const kit::World& next) {
      if (known.insert(next).second) found.push_back(next);
    });
  }
  for (const kit::World& world : found) {
    const bool answer = property.holds(world);
    kit::NewNames to = {0, 1, 2, 3};
    while (std::next_permutation(to.begin() + 1, to.begin() + 4)) {
      asked.differs |= property.holds(renamed(rules, world, to)) != answer;
    }
  }
  asked.tells_names = property.tells_names();
  return asked;
}

}  // namespace

TEST_CASE("properties: one that no name matters to says so, and gives the same under all names") {
  for (const std::string question :
       {"a.friend ~= b.id or b.friend ~= a.id", "a.age <= b.age", "#(a.known & b.known) == 0",
        "a.known:has(b.id) or a.known == nobody",
        "count(others, function(b) return b.age > 0 end) < 2",
        "count(others, function(b) return b.friend == a.id end) < 2", "a.known ~= all_nodes - a.id",
        "a.friend == none or #others ~= 2"}) {
    CAPTURE(question);
    const Asked asked = ask(question);
    CHECK_FALSE(asked.differs);
    CHECK_FALSE(asked.tells_names);
  }
}

TEST_CASE("properties: one that a name matters to says so") {
  for (const std::string question :
       {"a.friend ~= n1", "a.id < b.id or a.age <= b.age",
        "a.known == nobody or a.known:first() ~= a.friend", "after(a.id) ~= a.friend",
        "others[1].age <= others[2].age",
        "a.friend == none or a.friend ~= (function() for b in each(a.known) do return b end end)()",
        "(function() for _, b in ipairs(others) do return b.age < 2 end end)()",
        "(function() local last = {} local n = count(others, function(b) last.age = b.age "
        "return true end) return n == 0 or last.age < 2 end)()"}) {
    CAPTURE(question);
    const Asked asked = ask(question);
    CHECK(asked.differs);
    CHECK(asked.tells_names);
  }
  for (const std::string kept : {"local first = n1", "local first = ({ n1 })[1]"}) {
    CAPTURE(kept);
    const Asked asked = ask("a.friend ~= first", kept);
    CHECK(asked.differs);
    CHECK(asked.tells_names);
  }
}

TEST_CASE("properties: one whose order of nodes does not matter in the end has the same answers") {
  const Asked asked = ask("a.id < b.id or a.friend ~= b.id or b.friend ~= a.id");
  CHECK_FALSE(asked.differs);
  CHECK(asked.tells_names);  // so a search compares them
}

}  // namespace scrutineer
