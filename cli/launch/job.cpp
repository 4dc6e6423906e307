#include "cli/launch/job.h"

#include <sched.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <thread>

#include <fmt/format.h>

#include "cli/errors.h"
#include "cli/memory.h"
#include "traces/text/amounts.h"
#include "traces/text/printable.h"

namespace scrutineer::cli {
namespace {

// Launchers bind a rank to some of the processors.
unsigned processors_for_one_of(unsigned ranks) {
  unsigned count = std::thread::hardware_concurrency() / ranks;
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) == 0) {
    count = std::min(count, static_cast<unsigned>(CPU_COUNT(&allowed)));
  }
  return std::max(count, 1U);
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
    return Launch{std::strtoul(std::getenv(rank), nullptr, 10),
                  std::strtoul(std::getenv(count), nullptr, 10)};
  }
  return std::nullopt;
}

void require_one_rank(const Ranks& ranks, const std::string& what) {
  if (ranks.is_alone()) return;
  throw UsageError(fmt::format("{} does not work on several ranks; run it without mpirun", what));
}

void require_same_check(Ranks& ranks, const std::string& check) {
  const std::vector<std::string> checks = ranks.gather(check);
  for (std::size_t r = 1; r < checks.size(); ++r) {
    if (checks[r] == checks.front()) continue;
    throw ConfigurationError(
        fmt::format("{} has another check than rank 0; accepted: the same program, arguments and "
                    "files on all ranks",
                    ranks.name_of(r)));
  }
}

void share_machine(SearchOptions& options) {
  Ranks& ranks = *options.ranks;
  if (options.threads == 0 && !ranks.is_alone())
    options.threads = processors_for_one_of(ranks.count_here());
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
