// What the command line has to do where a check is a job of several ranks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checks/subject/outcome.h"
#include "explorer/options.h"
#include "explorer/ranks/ranks.h"

namespace scrutineer::cli {

/// What mpirun or srun says in the environment of a process that it has started.
struct Launch {
  std::size_t rank = 0;
  std::size_t count = 1;
};
/// Nothing if no such program has started this one, as in the shell of `srun --pty`.
[[nodiscard]] std::optional<Launch> launch();

/// Whether the command line asks for a search. Anything else, such as --version, may simply run in
/// each process that cannot join a job.
[[nodiscard]] bool asks_for_search(const std::vector<std::string>& words);

/// Throws UsageError on several ranks; `what` is an option or a command that only one can do.
void require_one_rank(const Ranks& ranks, const std::string& what);

// ---- collective

/// Throws ConfigurationError unless all ranks have the same text: that of program and check.
void require_same_check(Ranks& ranks, const std::string& check);

/// Sets threads and memory where the user has not: an equal part of the machine for each rank on
/// it. Without --spill it also chooses the folder for levels.
void share_machine(SearchOptions& options);

/// What the ranks used for a search.
struct JobUsage {
  std::uint64_t peak_memory_bytes = 0;  // of all together
  std::string notes;                    // lines for standard error
};
/// `is_quiet`: only notes on what went wrong.
[[nodiscard]] JobUsage usage_of(const SearchOptions& options, const OutcomeSummary& outcome,
                                bool is_quiet);

// -------------------------------------------------------------------------------------------------
// How a process finds the other ranks of its job. A build has one of two definitions: `mpi.cpp`, or
// `no_mpi.cpp`.

/// Joins the job that mpirun or srun has started; null in a build without MPI. Once in a process.
/// The destructor of the transport waits for all ranks.
[[nodiscard]] std::unique_ptr<Transport> join_job();

}  // namespace scrutineer::cli
