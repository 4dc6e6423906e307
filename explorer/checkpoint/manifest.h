// The small file of a checkpoint: what it is of, how far the search was, and how much of the large
// file counts. A JSON text that a person can read; its last line is a checksum of all before it.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "explorer/checkpoint/position.h"
#include "explorer/store/placement.h"

namespace scrutineer {

/// The states up to a position, after those of the stretch before, were written by so many ranks.
/// That says which file has which (`store/placement.h`).
struct Stretch {
  std::uint64_t end = 0;
  std::size_t ranks = 1;
};

struct CheckpointManifest {
  std::string version;  // of the program that wrote it
  std::string subject;  // what is checked: a JSON value, for whoever made it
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
