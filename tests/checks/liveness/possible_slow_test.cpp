// Two halves of a cluster that refuse each other (databendlabs/openraft issue 1796), where that
// takes seconds: of five servers, and in all of Raft.
#include <doctest/doctest.h>

#include <fstream>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "cli/files/protocols.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {

TEST_CASE("possible (slow): no two halves refuse each other where the term is told, nor of 3 or 5" *
          doctest::test_suite("unsanitized")) {
  const Subject& file =
      *cli::find_protocol(test_paths::source() + "/examples/protocols/openraft-1796.lua");
  for (const auto& [servers, tells_term] :
       {std::pair("4", "true"), {"3", "false"}, {"5", "false"}}) {
    if (std::string_view(servers) != "3" && !runs_all()) continue;
    const auto& servers_here = servers;  // clang 14 captures no structured binding
    CAPTURE(servers_here);
    Settings settings(file.settings);
    assign_text(settings, "servers", servers);
    if (settings["servers"] == 3) assign_text(settings, "max_term", "3");
    assign_text(settings, "guards.tell_the_term", tells_term);
    CHECK(foreseen(file, settings, {LivenessKind::possible, "leader"}).verdict == Verdict::holds);
  }
}

TEST_CASE(
    "possible (slow): in all of Raft two halves refuse each other where denials tell no term" *
    doctest::test_suite("unsanitized")) {
  StartPoint start{"the end of the story", {}};
  std::ifstream story(test_paths::source() + "/examples/two-halves.txt");
  for (std::string line; std::getline(story, line) && !line.starts_with("save");) {
    start.actions.push_back(line);
  }
  REQUIRE(start.actions.size() == 20);
  const Subject& raft = cli::find_protocol("raft")->starting(start);
  Settings settings(raft.settings);
  for (const auto& [key, value] : {std::pair("servers", "4"),
                                   {"max_term", "3"},
                                   {"max_entries", "1"},
                                   {"max_crashes", "1"},
                                   {"max_cuts", "1"},
                                   {"pre_vote", "true"}}) {
    assign_text(settings, key, value);
  }
  const LivenessQuestion question{LivenessKind::possible, "leader_followed"};
  assign_text(settings, "guards.pre_vote_tells_term", "false");
  assign_text(settings, "max_losses", "0");  // the partition has lost enough
  const LivenessResult found = foreseen(raft, settings, question);
  REQUIRE(found.verdict == Verdict::violated);
  CHECK(found.trace->steps.size() == 20);

  // Whether n2, which has the entry, wins the next election after these steps.
  const auto is_elected_after = [&](std::vector<std::string> way) {
    way.emplace_back("Timeout(n2)");
    for (const char* kind : {"PreVote", "Vote"}) {
      for (const int other : {3, 4}) {
        way.push_back(fmt::format("ReceiveRequest{}(t3 n2>n{} last t1 of 1)", kind, other));
        way.push_back(fmt::format("Receive{}(t3 n{}>n2 granted)", kind, other));
      }
    }
    const served::Settings plain = raft.rulebook()->configured(settings);
    return served::goal_of(plain, question)
        .holds(served::end_of(served::path_after(served::Model(plain), way)));
  };

  // Without that loss a request tells it the later term.
  std::vector<std::string> way = start.actions;
  way.back() = "ReceiveRequestVote(t2 n3>n2)";
  CHECK(is_elected_after(way));

  // With the guard a denial does. The way is spelt out, since a search of all that can follow
  // needs many gigabytes.
  assign_text(settings, "guards.pre_vote_tells_term", "true");
  way = start.actions;
  way.insert(way.end(),
             {"Partition(healed)", "Timeout(n2)", "ReceiveRequestPreVote(t2 n2>n3 last t1 of 1)",
              "ReceivePreVote(t2 n3>n2 denied)"});
  CHECK(is_elected_after(way));
}

}  // namespace scrutineer::test
