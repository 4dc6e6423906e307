// What a check of a node program does beyond a check of any protocol of the kit.
#pragma once

#include <optional>
#include <string>

#include "checks/subject/subject.h"
#include "explorer/checkpoint/checkpoint.h"
#include "programs/traces/recording.h"

namespace scrutineer::node {

/// Runs the search, and again whenever a run has brought new words (`programs/rules/rules.h`). For
/// any other protocol it runs it once. The states in a checkpoint are of no use to another run.
template <class Search>
auto with_all_words(const served::Rulebook& rulebook, const Settings& values, const Search& search,
                    const SearchOptions& options = {}) {
  const auto& program = rulebook.described.program;
  std::optional<Program::Room> room;
  if (program != nullptr)
    room.emplace(*program->program_for(values), options.limits.memory_bytes_max);
  for (;;) {
    if (program != nullptr) program->require_unrefused(values);
    try {
      return search();
    } catch (const kit::RuleFault&) {
      if (program == nullptr || !program->learn_words(values)) throw;
    }
    if (options.checkpoint != nullptr) options.checkpoint->begin_again();
  }
}

/// Makes the progress of a node program count its calls and local states.
void count_calls(const served::Rulebook& rulebook, const Settings& values, SearchOptions& options);

/// Fits the options to a program. Without `state` it gets small tables only. Where its local states
/// seem to have no end, it gets no tables and a limit, and the result says what grows; else "".
[[nodiscard]] std::string fit_options(const served::Rulebook& rulebook, const Settings& values,
                                      CheckOptions& options);

/// Makes the spot checks that the program's `state` is complete, in a trial or where the outcome
/// speaks of all runs. Notes on what the outcome rests. Throws kit::ProgramFault.
void vouch_for(const served::Rulebook& rulebook, const Check& check, const CheckOptions& options,
               CheckOutcome& outcome, bool is_trial = false);

/// Adds the remarks on the program's view and settings, after those of the vacuity check.
void add_remarks(const served::Rulebook& rulebook, const Check& check, const CheckOptions& options,
                 CheckOutcome& outcome);

/// Returns the first exchanges with the program as text, and tests them. Throws kit::ProgramFault.
[[nodiscard]] std::string first_exchanges(const served::Rulebook& rulebook, const Settings& values);

struct Departure {
  std::size_t step;
  std::string text;  // "n2 now answers otherwise: view.role is ..."
};
/// Gives the requests of a recorded run to new processes of a program. Returns where a node first
/// shows, sends or offers something else. Its `state` and `disk` are its own business.
[[nodiscard]] std::optional<Departure> departure_from(const Run& run, Program& program);

/// The settings of a trace with its rules. REQUIRES: it is a trace of the kit.
[[nodiscard]] served::Settings settings_of(const TraceFile& trace);

}  // namespace scrutineer::node
