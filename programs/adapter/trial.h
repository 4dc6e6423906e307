// Tries an adapter: it simulates one election without faults. Nearly all code passes that, so a
// failure points to the adapter first.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "programs/adapter/guesses.h"
#include "programs/checked_program.h"

namespace scrutineer::node {

struct AdapterTrial {
  /// A later stage is closer to an election.
  enum class Stage : std::uint8_t {
    not_started,  // The program does not build, or does not answer in time.
    refused,
    silent,        // No node has sent anything.
    refused_late,  // The refusal came after the first message.
    unheard,       // The runtime could not pass on a message.
    panicked,
    no_leader,
    several_leaders,
    elected,
  };

  /// Returns whether the nodes have run, and no refusal has stopped them.
  [[nodiscard]] bool has_run() const {
    return stage >= Stage::silent && stage != Stage::refused_late;
  }

  Stage stage = Stage::not_started;
  std::string summary = {};  // This is a text such as "n2 leads after 1.3 s".
  /// These lines say what each node has done, and what it waits for.
  std::vector<std::string> nodes = {};
  Topics suspects = {};  // Guesses with these topics may explain a failure, the likeliest first.
  std::vector<std::string> log = {};  // These lines quote the end of one node's log.
  std::string warning = {};           // It says what the adapter lacks, although a node leads.
  std::string store = {};             // The first bytes on a socket were meant for this store.
  Vocabulary words = {};              // It has only the roles and the members of the nodes' views.
};

/// Throws kit::Refusal. REQUIRES: the program has a simulation.
[[nodiscard]] AdapterTrial try_election(CheckedProgram& program, const Settings& values,
                                        const Deadline& deadline);

/// Throws kit::Refusal if the adapter still guesses how to start or connect the nodes, and they
/// never get to send anything. Any finding would then be about the adapter.
void require_working_draft(CheckedProgram& program, const Settings& values);

}  // namespace scrutineer::node
