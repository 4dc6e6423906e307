// A working copy of the files of a released commit, and commands that run in it.
#pragma once

#include <array>
#include <filesystem>
#include <string>

#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/docs/reader.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {

/// Newest first.
inline constexpr std::array released_commits = {"62484681", "2210e3a5", "0840cc01",
                                                "de478f2",  "a373ca1",  "007122b"};

/// The folder of the program under test.
inline std::string program_folder() {
  return std::filesystem::path(test_paths::program()).parent_path().string();
}

class ReleasedCopy {
 public:
  /// `programs`: the folder in which commands find `scrutineer`.
  explicit ReleasedCopy(const std::string& commit, std::string programs = program_folder())
      : programs_(std::move(programs)) {
    std::filesystem::copy(test_paths::source() + "/tests/released/" + commit, folder_.path(),
                          std::filesystem::copy_options::recursive);
  }

  /// Adds `README.md`, `docs/` and `examples/` of the commit, and its libraries for adapters.
  void unpack_documents() const { REQUIRE(run("tar -xzf documents.tar.gz").exit_status == 0); }

  [[nodiscard]] std::string path(const std::string& name) const {
    return folder_.path() + "/" + name;
  }

  /// Runs a shell command in the copy. The variables let Open MPI start in a small container.
  [[nodiscard]] ProgramResult run(const std::string& command) const {
    return run_shell("cd '" + folder_.path() + "' && export PATH=\"" + programs_ +
                     ":$PATH\" XDG_CACHE_HOME='" + cache_for(command, path("cache")) +
                     "' GOCACHE=\"${GOCACHE:-" + test_paths::artefacts() +
                     "/go-cache/go-build}\" OMPI_ALLOW_RUN_AS_ROOT=1 "
                     "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 OMPI_MCA_rmaps_base_oversubscribe=1 "
                     "PRTE_MCA_rmaps_default_mapping_policy=:oversubscribe OMPI_MCA_pml=ob1 "
                     "OMPI_MCA_odls_base_sigkill_timeout=0 && " +
                     command);
  }

 private:
  TemporaryFolder folder_;
  std::string programs_;
};

}  // namespace scrutineer::test
