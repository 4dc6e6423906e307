// What a search tells of its checkpoint.
#pragma once

#include <chrono>

#include "explorer/checkpoint/checkpoint.h"
#include "explorer/options.h"

namespace scrutineer {

/// Tells whoever watches a search what its checkpoint has, after a write that took so long.
/// REQUIRES: the options have one.
inline void tell_of_checkpoint(const SearchOptions& options, std::chrono::duration<double> seconds,
                               bool is_last) {
  if (!options.on_checkpoint) return;
  const Checkpoint& folder = *options.checkpoint;
  CheckpointNote note;
  note.states = folder.position() ? folder.position()->states_found() : 0;
  note.bytes = folder.states_bytes();
  note.seconds = seconds;
  note.is_last = is_last;
  note.failure = folder.failure();
  options.on_checkpoint(note);
}

}  // namespace scrutineer
