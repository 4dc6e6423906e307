#include "model/raft/packed_layout.h"

#include <algorithm>
#include <array>
#include <mutex>
#include <string>
#include <utility>

#include "model/packed/world.h"

namespace scrutineer::raft {
namespace {

struct KeptTables {
  Settings settings;
  mitigations::History history;
  std::shared_ptr<const kit::Tables> tables;
};

}  // namespace

// One check asks for the same tables several times: how wide a state is, to search, to tell.
std::shared_ptr<const kit::Tables> PackedLayout::tables_of(const Settings& settings,
                                                           const mitigations::History& history) {
  static std::mutex mutex;
  static std::array<KeptTables, 4> known;
  const std::lock_guard lock(mutex);
  for (const KeptTables& one : known) {
    if (one.tables && one.settings == settings && one.history == history) return one.tables;
  }
  std::rotate(known.begin(), known.end() - 1, known.end());
  known[0].tables.reset();
  auto tables = std::make_shared<const kit::Tables>(
      kit::Machine(protocol_of(settings, history), surroundings_of(settings)));
  if (tables->has_marks()) throw kit::TablesTooLarge("a member outgrows its range");
  known[0] = {settings, history, std::move(tables)};
  return known[0].tables;
}

PackedLayout::PackedLayout(const Settings& s, const mitigations::History& h)
    : settings(s),
      history(h),
      tables(tables_of(s, h)),
      codec(tables->machine().protocol().extent()) {
  for (const kit::Letter& letter : tables->messages()) {
    if (const auto write = codec.write(letter.value)) {
      writes.push_back(*write);
    } else {
      messages.push_back(codec.message(letter.value));
    }
  }
  if (!is_surrounded(s, h)) return;
  for (const kit::Value one : tables->service_states(0)) {
    locks.push_back(codec.service<mitigations::Lock>(one));
  }
}

int packed_bits(const Settings& settings) { return PackedLayout(settings).bits().bit_count(); }

std::size_t packed_words(const Settings& settings, const mitigations::History& history) {
  return PackedLayout(settings, history).bits().word_count();
}

}  // namespace scrutineer::raft
