// What `bootstrap` asks of apt, with stand-ins for apt and for the build.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/paths.h"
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
    add("micromamba", "echo ran micromamba \"$@\" && [ -z \"$OFFLINE\" ]");
    add("cmake", "echo ran cmake \"$@\" && [ -z \"$BROKEN\" ]");
    add("ctest", "echo ran ctest \"$@\" \"all=$SCRUTINEER_TEST_ALL\"");
    add("apt-get",
        "for word; do case \" $ABSENT \" in *\" $word \"*) exit 100;; esac; done\n"
        "case $* in *--simulate*) ;; install*) [ -z \"$DISK_FULL\" ] && echo \"apt: $* \";; esac");
  }

  [[nodiscard]] ProgramResult bootstrap(const std::string& variables,
                                        const std::string& words) const {
    return run_shell(fmt::format("env -i PATH='{}':\"$PATH\" {} '{}/bootstrap' {}", folder_.path(),
                                 variables, test_paths::source(), words));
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

TEST_CASE("bootstrap: the first tier builds and runs only its own tests, also in CI") {
  const BareSystem system;
  for (const char* variables : {"", "CI=true"}) {
    const ProgramResult result = system.bootstrap(variables, "test");
    CHECK(result.exit_status == 0);
    for (const char* part : {" golang-go ", " python3-greenlet ", " libjansson-dev ", " nodejs ",
                             "--target scrutineer_tests\n", "--label-regex quick"}) {
      CHECK_MESSAGE(mentions(result.out, part), part);
    }
    CHECK_FALSE(mentions(result.out, " chromium "));
  }
  CHECK_FALSE(mentions(system.bootstrap("", "build").out, " golang-go "));
}

TEST_CASE("bootstrap: the long tier and --all install the tools of all tests") {
  const BareSystem system;
  for (const char* words : {"test --long", "test --all", "sanitize address"}) {
    const ProgramResult result = system.bootstrap("", words);
    for (const char* part : {" chromium ", " graphviz ", " zsh ", " man-db ", "ran ctest"}) {
      CHECK_MESSAGE(mentions(result.out, part), words, part);
    }
  }
  CHECK(mentions(system.bootstrap("", "test --long").out, "--label-regex long"));
  const ProgramResult all = system.bootstrap("", "test --all");
  CHECK(mentions(all.out, "all=1"));
  CHECK_FALSE(mentions(all.out, "--label-regex"));
  CHECK(system.bootstrap("", "test --lung").exit_status == 64);
}

TEST_CASE("bootstrap: only the long tier gets Java, and it goes on without a JDK") {
  const BareSystem system;
  const std::string no_jdk = "SCRUTINEER_JDK=/none XDG_CACHE_HOME=/none";
  for (const char* words : {"test", "build"}) {
    const ProgramResult result = system.bootstrap(no_jdk, words);
    for (const char* part : {" maven ", "openjdk"}) CHECK_FALSE(mentions(result.out, part));
  }
  CHECK(mentions(system.bootstrap(no_jdk, "test --long").out, " openjdk-25-jdk-headless "));

  const std::string debian_12 = no_jdk + " ABSENT=openjdk-25-jdk-headless";
  const ProgramResult conda = system.bootstrap(debian_12, "test --long");
  for (const char* part :
       {" maven ", "conda-forge openjdk=25", "SCRUTINEER_JDK=/none/scrutineer"}) {
    CHECK_MESSAGE(mentions(conda.out, part), part);
  }
  const ProgramResult without = system.bootstrap(debian_12 + " OFFLINE=yes", "test --long");
  for (const char* part : {"install Temurin 25", "ran ctest"}) {
    CHECK_MESSAGE(mentions(without.out, part), part);
  }
}

TEST_CASE("bootstrap: the packages come from the tree of the program, without its tests") {
  const ProgramResult result = BareSystem().bootstrap("", "dist");
  CHECK(result.exit_status == 0);
  CHECK(mentions(result.out, "-DSCRUTINEER_TESTS=OFF"));
  CHECK(mentions(result.out, "--build build/release --target scrutineer_dist"));
}

TEST_CASE("bootstrap: the build for editing has its own folder, ccache and no unity build") {
  const ProgramResult result = BareSystem().bootstrap("", "build --dev");
  CHECK(result.exit_status == 0);
  for (const char* part :
       {" ccache ", "--preset dev -DCMAKE_UNITY_BUILD=OFF", "--build build/dev"}) {
    CHECK_MESSAGE(mentions(result.out, part), part);
  }
}

TEST_CASE("bootstrap: after a failed configuration nothing is built or tested") {
  for (const char* words : {"test", "test --long", "dist", "sanitize thread"}) {
    const ProgramResult result = BareSystem().bootstrap("BROKEN=yes", words);
    CHECK(result.exit_status != 0);
    CHECK_FALSE(mentions(result.out, "--build"));
    CHECK_FALSE(mentions(result.out, "ran ctest"));
  }
}

}  // namespace scrutineer::test
