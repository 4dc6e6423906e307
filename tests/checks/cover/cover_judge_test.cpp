// The judge of covers, on covers that are whole and on damaged ones.
#include <algorithm>
#include <set>

#include <doctest/doctest.h>

#include "checks/check.h"
#include "checks/cover/judge.h"
#include "checks/cover/search.h"
#include "checks/protocols/kit_subject.h"
#include "checks/safety/limited_work.h"
#include "cli/files/protocols.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// A variant of the built-in Raft with 3 servers and one term, and its cover.
struct CoveredRaft {
  CoveredRaft(const std::string& variant, bool has_symmetry) {
    const cli::FoundVariant found = cli::find_variant(variant);
    Check check;
    check.protocol = found.protocol;
    check.settings = found.variant->settings;
    assign_text(check.settings, "servers", "3");
    assign_text(check.settings, "max_term", "1");
    choose_properties(check, std::vector<std::string>{"election_safety", "vote_once"});
    const auto& rulebook = *check.protocol->rulebook();
    const served::Settings settings = rulebook.configured(check.settings);
    machine = *settings.machine;
    claims = rulebook.chosen(check.properties, settings);
    LimitedWork work({});
    cover::Search search(*machine, has_symmetry, claims, work);
    while (!search.is_closed()) (void)search.advance();
    whole = search.take_cover();
  }

  [[nodiscard]] std::string fault_of(const cover::Cover& cover) const {
    const auto in_turn = [](std::size_t count, FunctionRef<void(std::size_t)> body) {
      for (std::size_t k = 0; k < count; ++k) body(k);
    };
    return cover::fault_of_cover(*machine, cover, claims, in_turn).value_or("");
  }

  [[nodiscard]] std::vector<kit::World> reachable_states() const {
    std::vector<kit::World> all = {machine->initial()};
    std::set<kit::World> known(all.begin(), all.end());
    for (std::size_t k = 0; k < all.size(); ++k) {
      machine->for_each_step(kit::World(all[k]), [&](const kit::Action&, const kit::World& next) {
        if (known.insert(next).second) all.push_back(next);
      });
    }
    return all;
  }

  // By the definition, with the renaming of the model.
  [[nodiscard]] bool covers(const cover::Cover& cover, const kit::World& state) const {
    std::vector<kit::Cluster> images = {static_cast<const kit::Cluster&>(state)};
    for (const kit::NewNames& to : cover.names) {
      images.push_back(kit::renamed(machine->protocol(), state, to));
    }
    return std::ranges::any_of(cover.members, [&](const kit::World& member) {
      return std::ranges::any_of(images, [&](const kit::Cluster& one) {
        return one.node == member.node && one.records == member.records &&
               std::ranges::includes(member.messages, one.messages);
      });
    });
  }

  std::optional<kit::Machine> machine;
  std::vector<Property<kit::Cluster>> claims;
  cover::Cover whole;
};

}  // namespace

TEST_CASE("cover judge: it rejects each cover that has lost a needed state or message") {
  for (const bool has_symmetry : {false, true}) {
    CAPTURE(has_symmetry);
    const CoveredRaft raft("raft", has_symmetry);
    const std::vector<kit::World> states = raft.reachable_states();
    const auto is_whole = [&](const cover::Cover& cover) {
      return std::ranges::all_of(states, [&](const auto& one) { return raft.covers(cover, one); });
    };
    REQUIRE(raft.fault_of(raft.whole) == "");
    REQUIRE(is_whole(raft.whole));
    CHECK(raft.whole.members.size() * 4 < states.size());
    std::size_t needed_states = 0;
    std::size_t needed_messages = 0;
    Sample sample(has_symmetry ? 1 : 7);
    for (std::size_t k = 0; k < raft.whole.members.size(); ++k) {
      if (sample.skips()) continue;
      CAPTURE(k);
      cover::Cover damaged = raft.whole;
      damaged.members.erase(damaged.members.begin() + static_cast<std::ptrdiff_t>(k));
      const bool is_rejected = !raft.fault_of(damaged).empty();
      CHECK((is_rejected || is_whole(damaged)));
      needed_states += is_rejected ? 1 : 0;
      for (const kit::Value message : raft.whole.members[k].messages) {
        damaged = raft.whole;
        std::erase(damaged.members[k].messages, message);
        const bool is_missed = !raft.fault_of(damaged).empty();
        CHECK((is_missed || is_whole(damaged)));
        needed_messages += is_missed ? 1 : 0;
      }
    }
    CHECK(needed_states >= 5);
    CHECK(needed_messages >= 20);
  }
}

TEST_CASE("cover judge: it rejects false claims, false images and a network that forgets") {
  const CoveredRaft broken("vote-twice", true);
  CHECK(broken.fault_of(broken.whole).starts_with("a member decides"));

  CoveredRaft raft("raft", true);
  CHECK(raft.fault_of({}) == "no member covers the initial state");
  cover::Cover damaged = raft.whole;
  damaged.names.pop_back();
  CHECK(raft.fault_of(damaged) != "");
  for (const auto& [message, images] : raft.whole.messages) {
    damaged = raft.whole;
    std::ranges::fill(damaged.messages[message], message);
    CHECK(raft.fault_of(damaged) != "");
  }
  kit::Bounds bounds = raft.machine->bounds();
  bounds.network = kit::Network::at_most_once;
  raft.machine = raft.machine->with(bounds);
  CHECK(raft.fault_of(raft.whole) == "the network takes messages away");
}

}  // namespace scrutineer::test
