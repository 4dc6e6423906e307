// The election on packed states, with what stands around it: the kit's tables with what their
// numbers mean, in readable terms.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "model/packed/tables.h"
#include "model/raft/protocols.h"

namespace scrutineer::raft {

/// Immutable; any thread.
struct PackedLayout {
  /// Throws kit::TablesTooLarge.
  explicit PackedLayout(const Settings& settings, const mitigations::History& history = {});

  Settings settings;
  mitigations::History history;
  std::shared_ptr<const kit::Tables> tables;
  Codec codec;
  std::vector<Message> messages;  // by number, ascending; then come writes
  std::vector<mitigations::Write> writes;
  // The states of the lock service, by number; empty for an election alone.
  std::vector<mitigations::Lock> locks;

  [[nodiscard]] bool is_alone() const { return locks.empty(); }
  [[nodiscard]] const BitLayout& bits() const { return tables->layout().bits; }
  /// Who was ever leader of a term, a bit for each server.
  [[nodiscard]] const BitField& elected(std::size_t term) const {
    return tables->layout().record[term - 1];
  }
  /// The bit of a write, by its place in `writes`.
  [[nodiscard]] std::size_t write_bit(std::size_t k) const {
    return tables->layout().message_bit[messages.size() + k];
  }

 private:
  [[nodiscard]] static std::shared_ptr<const kit::Tables> tables_of(
      const Settings& settings, const mitigations::History& history);
};

/// Bits of the packed state under these settings.
[[nodiscard]] int packed_bits(const Settings& settings);

/// Words of the packed state under these settings.
[[nodiscard]] std::size_t packed_words(const Settings& settings,
                                       const mitigations::History& history = {});

}  // namespace scrutineer::raft
