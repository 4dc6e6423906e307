// Settings files: what they hold, on top of what, and below what.
#include "cli/files/settings_file.h"

#include <doctest/doctest.h>

#include "cli/system/errors.h"
#include "model/raft/setting_table.h"
#include "tests/election/variants.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

cli::FileSettings read(const TemporaryFolder& folder, const std::string& text) {
  return cli::read_settings_file(folder.write("settings.toml", text));
}

}  // namespace

TEST_CASE("cli: a settings file that changes nothing is correct Raft") {
  const TemporaryFolder folder;
  for (const std::string text : {"[guards]\n", "variant = \"raft\"\n"}) {
    CAPTURE(text);
    const cli::FileSettings file = read(folder, text);
    CHECK(file.variant->name == "raft");
    CHECK(raft::settings_of(file.settings) == raft::Settings{});
  }
}

TEST_CASE("cli: a settings file sets every kind of setting") {
  const TemporaryFolder folder;
  raft::Settings expected;
  expected.servers = 5;
  expected.max_term = 3;
  expected.max_crashes = 1;
  expected.max_cuts = 2;
  expected.network = raft::Network::at_most_once;
  expected.cut = raft::CutKind::links;
  expected.cut_messages = raft::CutMessages::held;
  expected.timeouts = raft::Timeouts::suspect;
  expected.guards.quorum = raft::QuorumRule::peers_majority;
  expected.guards.persist_term = false;
  const std::string bounds =
      "servers = 5\nmax_term = 3\nmax_crashes = 1\nmax_cuts = 2\nnetwork = \"at-most-once\"\n"
      "cut = 'links'\ncut_messages = \"held\"\ntimeouts = \"suspect\"\n";
  for (const std::string guards :
       {"[guards]\nquorum = \"peers-majority\"\npersist_term = false\n",
        "guards.quorum = \"peers-majority\"\nguards.persist_term = false\n",
        "guards = {quorum = \"peers-majority\", persist_term = false}\n"}) {
    CAPTURE(guards);
    CHECK(read(folder, bounds + guards).settings == raft::values_of(expected));
  }
  // As other systems write them: a byte order mark, and both characters at the line's end.
  CHECK(read(folder, "\xef\xbb\xbfservers = 5\r\nmax_term = 3\r\n").settings["max_term"] == 3);
}

TEST_CASE("cli: a settings file stands on its variant, wherever that is named in it") {
  const TemporaryFolder folder;
  for (const raft::Variant& variant : raft::variants()) {
    const std::string name(variant.name);
    const cli::FileSettings file = read(folder, "variant = \"" + name + "\"\n");
    CHECK(file.variant->name == name);
    CHECK(file.settings == raft::values_of(variant.settings));
  }
  const cli::FileSettings file =
      read(folder, "max_term = 1\nvariant = \"write-up-fix\"\n[guards]\nclear_votes = true\n");
  raft::Settings expected = raft::find_variant("write-up-fix")->settings;
  CHECK_FALSE(expected.guards.clear_votes);
  expected.max_term = 1;
  expected.guards.clear_votes = true;
  CHECK(file.settings == raft::values_of(expected));
}

TEST_CASE("cli: a file's errors are configuration errors, with the line") {
  const TemporaryFolder folder;
  const std::string file = folder.write("settings.toml", "servers = 2\n\nmax_term = 0\n");
  CHECK_THROWS_WITH_AS((void)cli::read_settings_file(file),
                       (file + ":3: max_term is 0; accepted: an integer from 1 to 7").c_str(),
                       cli::ConfigurationError);
}

}  // namespace scrutineer::test
