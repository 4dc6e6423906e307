// What a caller may ask of a search. The first group can change the verdict (to incomplete, never
// from violated to holds); the second changes speed and reporting only.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "explorer/deadline.h"
#include "explorer/ranks/ranks.h"
#include "explorer/work_clock.h"

namespace scrutineer {

/// A limit reached ends the search with verdict incomplete.
struct Limits {
  /// Exact: the search stores this many states and stops when one more is reached.
  std::optional<std::uint64_t> states_max;
  /// For the stored states, their index and the successors in transit; the program itself takes
  /// some 10 MB more. States that own heap memory of their own are counted without it. For each
  /// rank, and the same on all.
  std::optional<std::uint64_t> memory_bytes_max;
  std::optional<std::chrono::milliseconds> time_max;
};

/// What one rank has of a search.
struct RankLoad {
  std::uint64_t memory_bytes = 0;  // as counted for `memory_bytes_max`
  std::uint64_t generated = 0;     // transitions, in this run
};

/// A look at a running search.
struct Progress {
  /// The states of a checkpoint are being read; only `distinct` and `restored` have their meaning.
  bool is_restoring = false;
  /// Set while tables are made: their rows so far. No states are counted then.
  std::optional<std::uint64_t> table_rows;
  /// Of a covering search; only `distinct`, `expanded`, `frontier` and the memory have a meaning.
  bool is_of_cover = false;
  /// Of a sample of recovery; only the memory has a meaning beside it.
  std::optional<std::uint64_t> situations;
  std::optional<std::uint64_t> runs = {};     // of a simulation, in the place of all counts
  std::uint64_t calls = 0, local_states = 0;  // Only node programs count these.
  bool is_requested = false;                  // by `progress_requested`
  std::uint64_t restored = 0;  // states of the checkpoint that the search goes on from
  std::uint64_t distinct = 0;
  std::uint64_t generated = 0;
  std::uint64_t expanded = 0;
  std::uint32_t level = 0;                  // the level being expanded
  std::uint64_t frontier = 0;               // states of that level
  std::uint64_t frontier_left = 0;          // of them not yet expanded
  std::vector<std::uint64_t> level_sizes;   // of all levels; that after `level` grows still
  std::uint64_t memory_bytes = 0;           // as counted for `memory_bytes_max`, of all ranks
  std::vector<RankLoad> ranks;              // one for each
  std::chrono::duration<double> elapsed{};  // of this run
};

class Checkpoint;

/// What became of a checkpoint.
struct CheckpointNote {
  std::uint64_t states = 0;                 // that it has
  std::uint64_t bytes = 0;                  // on disk
  std::chrono::duration<double> seconds{};  // for which the search stood still
  std::string failure;                      // why there is only the one before; empty if written
  bool is_last = false;                     // the search has ended
};

struct SearchOptions {
  // -- what is covered
  Limits limits;
  /// Go on after a violation, to the end, for the shortest violation of every property.
  bool continue_after_violation = false;
  /// Set by another thread or a signal handler: the search ends soon, as interrupted.
  const std::atomic<bool>* stop_requested = nullptr;
  /// Whether the model has had to leave out a step. The search then ends with its level, as
  /// `outgrown`, and no checkpoint has that step's state as expanded. Asked between rounds.
  std::function<bool()> is_outgrown;
  /// It ends so many levels later instead. What it finds in these is no result.
  std::uint32_t levels_after_outgrown = 0;
  /// The memory that the model takes; it counts towards the limit. Asked between rounds.
  std::function<std::uint64_t()> model_bytes;

  // -- speed and reporting
  /// Do not take steps that are known to lead to what is found anyway (see `sleep_sets.h`); they
  /// are counted. For models that know them.
  bool uses_sleep_sets = true;
  /// Where large searches put their levels into a file, see `LevelFile`.
  std::string level_folder = "/tmp";
  /// Memory is for the visited set alone, which spends time to be small. Levels go to the file from
  /// the start, and a full disk ends the search. For packed states.
  bool spills = false;
  /// The processes that run this search together, each with the same model, properties and limits.
  /// All get the same result. Several only for packed states.
  Ranks* ranks = &Ranks::alone();
  /// Worker threads; 0: one for each processor.
  unsigned threads = 0;
  /// Called from the searching thread between rounds, at most once per `progress_interval`.
  std::function<void(const Progress&)> on_progress;
  std::chrono::milliseconds progress_interval{1000};
  /// How long the run has lasted before this search; progress reports add it.
  std::chrono::duration<double> elapsed_before{};
  /// Set by another thread or a signal handler: progress is reported soon, and this is cleared.
  std::atomic<bool>* progress_requested = nullptr;
  /// Where a search of packed states writes itself down, and goes on from if it is there already
  /// (see `checkpoint.h`); null for nowhere. One search for each.
  Checkpoint* checkpoint = nullptr;
  std::chrono::milliseconds checkpoint_interval{600'000};
  /// Called from the searching thread after each attempt to write one.
  std::function<void(const CheckpointNote&)> on_checkpoint;
  /// Called from any thread with the words of each state that a checkpoint has.
  std::function<void(std::span<const std::uint64_t>)> on_restored;

  /// The time limit and the signal, for a search that begins then.
  [[nodiscard]] Deadline deadline(
      Deadline::Clock::time_point begin = Deadline::Clock::now()) const {
    return Deadline::after(limits.time_max, begin, stop_requested);
  }
};

/// If it is time to tell, or somebody asks, returns a report that has only its time, and sets
/// `told` to now.
[[nodiscard]] inline std::optional<Progress> due_progress(const SearchOptions& options,
                                                          WorkClock::time_point begin,
                                                          WorkClock::time_point& told) {
  if (!options.on_progress) return std::nullopt;
  std::atomic<bool>* const request = options.progress_requested;
  Progress progress;
  progress.is_requested = request != nullptr && request->load() && request->exchange(false);
  const auto now = WorkClock::now();
  if (!progress.is_requested && now - told < options.progress_interval) return std::nullopt;
  told = now;
  progress.elapsed = now - begin + options.elapsed_before;
  return progress;
}

}  // namespace scrutineer
