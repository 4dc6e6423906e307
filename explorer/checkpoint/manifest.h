// The small file of a checkpoint: what it is of, how far the search was, and how much of the large
// file counts. A JSON text that a person can read; its last line is a checksum of all before it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "explorer/store/record_layout.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// How far a search was between two of its rounds, in plain numbers that can be written down.
//
// Together with the states found so far, in their order, this is all of a search: the visited set
// is made of the states again, and its inner order has no part in any result.

/// A `Finding` of the property at place `property`.
struct SavedFinding {
  std::size_t property = 0;
  std::vector<std::uint64_t> state;     // its words
  std::optional<std::uint64_t> action;  // of a step: its place among the steps out of the state
  std::vector<std::uint64_t> next;      // of a step: the words of the state after it
  std::uint32_t length = 0;
  bool operator==(const SavedFinding&) const = default;
};

struct SearchPosition {
  // What is searched, as far as a search knows.
  std::vector<std::string> action_kinds;
  std::vector<std::string> properties;
  std::vector<std::uint64_t> significant;  // the bits that a state may have
  std::uint64_t record_bytes = 0;          // of a state as it is written

  // How far.
  std::vector<std::uint64_t> level_sizes;  // of all levels; the last one is being filled
  std::uint64_t level_expanded = 0;        // states expanded of the last level but one
  std::uint64_t expanded = 0;              // states expanded in all
  std::vector<std::uint64_t> actions;      // transitions taken, by kind
  std::vector<SavedFinding> findings;      // of the levels that are complete
  std::vector<SavedFinding> pending;       // of the last level, so far
  double seconds = 0;                      // of searching, all runs together

  // Of a search that keeps every step (`graph_checkpoint.h`): how many states it has. Its records
  // are words then, all in one level, and the other members say nothing.
  std::optional<std::uint64_t> graph_states;

  [[nodiscard]] std::uint64_t states_found() const { return graph_states.value_or(states()); }
  /// Of the file: its records.
  [[nodiscard]] std::uint64_t states() const {
    return std::accumulate(level_sizes.begin(), level_sizes.end(), std::uint64_t{0});
  }
  bool operator==(const SearchPosition&) const = default;
};

/// The states up to a position, after those of the stretch before, were written by so many ranks.
/// That says which file has which (`store/record_layout.h`).
struct Stretch {
  std::uint64_t end = 0;
  std::size_t ranks = 1;
};

struct CheckpointManifest {
  std::string version;  // of the program that wrote it
  std::string subject;  // what is checked: a JSON value, for whoever made it
  /// What the model has learned, in numbers of its own; the states mean nothing without it.
  std::vector<std::vector<std::uint64_t>> learned;
  bool is_complete = false;
  bool is_obsolete = false;  // it was read from format 1, of which only the subject can be used
  // The files of states have two names, so that a search can begin again beside its old files.
  bool has_second_name = false;
  std::uint64_t states_bytes = 0;               // that count, of all files of states
  std::vector<std::uint64_t> states_checksums;  // by file: one for each rank that ever wrote
  std::vector<Stretch> stretches;               // of all states, in order
  std::optional<SearchPosition> position;       // none before the first round
};

/// The bytes that count of a file of states; with `limit`, only those of the positions below it.
[[nodiscard]] std::uint64_t counted_bytes(const CheckpointManifest& manifest, std::size_t file,
                                          std::uint64_t limit = ~std::uint64_t{0});

/// The positions [from, to); the rank of a slab is that of its file.
[[nodiscard]] std::vector<SlabRange> written_slabs(const CheckpointManifest& manifest,
                                                   std::uint64_t from, std::uint64_t to);

/// A text that is no manifest. `what()` completes "FILE ...": "is damaged: ...".
class ManifestError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The text. Throws std::invalid_argument if `subject` is no JSON.
[[nodiscard]] std::string manifest_text(const CheckpointManifest& manifest);

/// The manifest of a text that `manifest_text` wrote, or of one in format 1. Throws ManifestError
/// for any other text, and for one of a later format or another byte order.
[[nodiscard]] CheckpointManifest manifest_of(const std::string& text);

}  // namespace scrutineer
