// A file that the user may not read. The case has to change the user of its process.
#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "tests/run_program.h"

namespace scrutineer::test {

TEST_CASE("cli: a file without read permission is refused in one line") {
  const TemporaryFolder folder;
  const std::string file = folder.write("file.toml", "servers = 2\n");
  std::filesystem::permissions(file, std::filesystem::perms::none);
  const uid_t user = geteuid();
  if (user == 0) REQUIRE(seteuid(65534) == 0);  // the superuser may read everything
  const ProgramResult denied = run_inside({"check", file});
  REQUIRE(seteuid(user) == 0);
  CHECK(denied.exit_status == 65);
  CHECK(denied.out.empty());
  CHECK(denied.err == "scrutineer: " + file + ": Permission denied\n");
}

}  // namespace scrutineer::test
