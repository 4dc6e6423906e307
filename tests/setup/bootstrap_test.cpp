// What `bootstrap` asks of apt, with stand-ins for apt and for the build.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

// A system without any package. Its apt does not know the packages in $ABSENT.
class BareSystem {
 public:
  BareSystem() {
    add("dpkg-query", "exit 1");
    add("sudo", "exec \"$@\"");
    add("g++", "echo 12");
    add("mpicxx", "exit 0");
    add("cmake", "echo ran cmake");
    add("ctest", "echo ran ctest");
    add("apt-get",
        "for word; do case \" $ABSENT \" in *\" $word \"*) exit 100;; esac; done\n"
        "case $* in *--simulate*) ;; install*) [ -z \"$DISK_FULL\" ] && echo \"apt: $* \";; esac");
  }

  [[nodiscard]] ProgramResult bootstrap(const std::string& variables,
                                        const std::string& words) const {
    return run_shell(fmt::format("env -i PATH='{}':\"$PATH\" {} '{}/bootstrap' {}", folder_.path(),
                                 variables, SCRUTINEER_SOURCE_DIR, words));
  }

 private:
  void add(const std::string& name, const std::string& body) const {
    std::filesystem::permissions(folder_.write(name, "#!/bin/sh\n" + body + "\n"),
                                 std::filesystem::perms::owner_all);
  }

  TemporaryFolder folder_;
};

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("bootstrap: it names the packages that the distribution lacks, and a way on") {
  const BareSystem system;
  const std::string absent = "ABSENT='libtomlplusplus-dev rumur'";
  const ProgramResult refused = system.bootstrap(absent, "build");
  CHECK(refused.exit_status == 1);
  CHECK(mentions(refused.err, "package of the name: libtomlplusplus-dev rumur\n"));
  CHECK_FALSE(mentions(refused.out, "ran cmake"));

  const std::string advice = "SKIP_PACKAGES='libtomlplusplus-dev rumur'";
  CHECK(mentions(refused.err, advice));
  const ProgramResult built = system.bootstrap(absent + " " + advice, "build");
  CHECK_MESSAGE(built.exit_status == 0, built.err);
  CHECK(mentions(built.out, " libre2-dev "));
  CHECK(mentions(built.out, "ran cmake"));
}

TEST_CASE("bootstrap: another failure of apt is not blamed on the distribution") {
  const ProgramResult result = BareSystem().bootstrap("DISK_FULL=yes", "build");
  CHECK(result.exit_status == 1);
  CHECK(result.err.ends_with("bootstrap: apt-get failed; its message is above\n"));
}

TEST_CASE("bootstrap: in CI it installs the tools of all tests") {
  const BareSystem system;
  for (const char* words : {"test", "sanitize address"}) {
    const ProgramResult result = system.bootstrap("CI=true", words);
    CHECK(result.out.ends_with("ran ctest\n"));
    for (const char* package : {" chromium ", " graphviz ", " zsh ", " fish ", " man-db "}) {
      CHECK_MESSAGE(mentions(result.out, package), words, package);
    }
  }
  CHECK(mentions(system.bootstrap("", "test --all").out, " chromium "));
  CHECK_FALSE(mentions(system.bootstrap("", "test").out, " chromium "));
}

TEST_CASE("bootstrap: every test run installs what the starters need, and a build does not") {
  const BareSystem system;
  const ProgramResult tested = system.bootstrap("", "test");
  CHECK(tested.out.ends_with("ran ctest\n"));
  CHECK(mentions(tested.out, " golang-go "));
  CHECK(mentions(tested.out, " libjansson-dev "));
  CHECK(mentions(tested.out, " nodejs "));
  CHECK_FALSE(mentions(system.bootstrap("", "build").out, " golang-go "));
}

}  // namespace scrutineer::test
