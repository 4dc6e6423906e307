#include "cli/launch/job.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>

#include "cli/options/arguments.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "explorer/base/workers.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

// `srun -n 4 --pty bash` makes the shell task 0 of four, and whatever is typed there inherits that.
// A launcher that is typed there passes SLURM_PTY_PORT on in turn. But then the task has no
// terminal (srun), or the launcher sets a variable of its own (MPICH's mpiexec).
bool is_typed_in_slurm_shell() {
  if (std::getenv("SLURM_PTY_PORT") == nullptr || std::getenv("MPI_LOCALNRANKS") != nullptr) {
    return false;
  }
  const char* const task = std::getenv("SLURM_TASK_PID");
  if (task == nullptr) return true;
  if (task == std::to_string(getpid())) return false;  // srun has started this very program
  std::error_code error;
  const auto input = std::filesystem::read_symlink(fmt::format("/proc/{}/fd/0", task), error);
  return error || input.string().starts_with("/dev/pts/");
}

// What went wrong on this rank, as a line.
std::string trouble_of(const SearchOptions& options, const OutcomeSummary& outcome) {
  const Ranks& ranks = *options.ranks;
  const std::string head =
      "scrutineer: " + (ranks.is_alone() ? "" : ranks.name_of(ranks.rank()) + ": ");
  std::string text;
  if (!outcome.level_file_failure.empty()) {
    const bool has_ended = outcome.stop == StopReason::disk_full;
    text = fmt::format("{}{}, {}: {}\n", head,
                       has_ended ? "no room for levels" : "levels stay in memory",
                       printable(options.level_folder), outcome.level_file_failure);
  }
  if (outcome.full_rank == ranks.rank() && !ranks.is_alone()) text += head + "its memory is full\n";
  return text;
}

}  // namespace

std::optional<Launch> launch() {
  // Open MPI; MPICH and Slurm's pmi2; srun with pmix, or with nothing that MPI could use.
  for (const auto [rank, count] :
       {std::array{"OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE"},
        std::array{"PMI_RANK", "PMI_SIZE"}, std::array{"SLURM_PROCID", "SLURM_STEP_NUM_TASKS"}}) {
    if (std::getenv(rank) == nullptr || std::getenv(count) == nullptr) continue;
    const std::size_t own = std::strtoul(std::getenv(rank), nullptr, 10);
    const bool may_be_of_srun = !std::string_view(rank).starts_with("OMPI");
    if (own == 0 && may_be_of_srun && is_typed_in_slurm_shell()) break;
    return Launch{own, std::strtoul(std::getenv(count), nullptr, 10)};
  }
  return std::nullopt;
}

bool asks_for_search(const std::vector<std::string>& words) {
  try {
    return parse_arguments(words)->is_search();
  } catch (const std::runtime_error&) {
    return false;  // the run will report the mistake
  }
}

void require_one_rank(const Ranks& ranks, const std::string& what) {
  if (ranks.is_alone()) return;
  throw UsageError(fmt::format("{} does not work on several ranks; run it without mpirun", what));
}

void require_same_check(Ranks& ranks, const std::string& check) {
  const std::vector<std::string> checks = ranks.gather(check);
  for (std::size_t r = 1; r < checks.size(); ++r) {
    if (checks[r] == checks.front()) continue;
    throw ConfigurationError(fmt::format(
        "{} has a different check from rank 0; accepted: the same program, arguments and "
        "files on all ranks",
        ranks.name_of(r)));
  }
}

void share_machine(SearchOptions& options) {
  Ranks& ranks = *options.ranks;
  if (options.threads == 0 && !ranks.is_alone())
    options.threads = default_threads(ranks.count_here());
  if (!options.spills) options.level_folder = default_level_folder();
  auto& max = options.limits.memory_bytes_max;
  if (max) return;
  // States are spread evenly, so the smallest rank decides.
  for (const auto one :
       ranks.joined(std::vector{default_memory_limit(options.threads, ranks.count_here())})) {
    if (one) max = std::min(*one, max.value_or(*one));
  }
}

JobUsage usage_of(const SearchOptions& options, const OutcomeSummary& outcome, bool is_quiet) {
  struct Used {
    std::uint64_t memory, disk, sent;
  };
  Ranks& ranks = *options.ranks;
  const auto all =
      ranks.joined<Used>({{peak_memory_bytes(), outcome.file_bytes, ranks.bytes_sent()}});
  Used total{};
  std::size_t fullest = 0;
  for (std::size_t r = 0; r < all.size(); ++r) {
    total = {total.memory + all[r].memory, total.disk + all[r].disk, total.sent + all[r].sent};
    if (all[r].memory > all[fullest].memory) fullest = r;
  }
  JobUsage usage{total.memory, ""};
  const auto each = [](std::uint64_t bytes, std::uint64_t count, const char* what) {
    if (count == 0) return size_text(bytes);
    return fmt::format("{}, {:.1f} bytes per {}", size_text(bytes),
                       static_cast<double>(bytes) / static_cast<double>(count), what);
  };
  if (!is_quiet && !ranks.is_alone()) {
    usage.notes = fmt::format(
        "ranks       {}; the fullest is {} with {} of {}\nsent        {}\n", ranks.count(),
        ranks.name_of(fullest), size_text(all[fullest].memory), size_text(total.memory),
        each(total.sent, outcome.generated - outcome.generated_before, "transition"));
  }
  if (!is_quiet && options.spills && total.disk > 0) {
    usage.notes += fmt::format("spilled     {}\n", each(total.disk, outcome.distinct, "state"));
  }
  for (const std::string& line : ranks.gather(trouble_of(options, outcome))) usage.notes += line;
  return usage;
}

}  // namespace scrutineer::cli
