#include "model/raft/packed_layout.h"

#include <algorithm>
#include <array>
#include <mutex>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "model/packed/world.h"

namespace scrutineer::raft {
namespace {

// The greatest value of one bound with which the settings fit, the others as they are; 0 if none.
int greatest_fitting(Settings settings, int Settings::*bound, std::size_t words_max,
                     const mitigations::History& history) {
  while (--(settings.*bound) >= 1) {
    if (PackedLayout(settings, history).bits().word_count() <= words_max) return settings.*bound;
  }
  return 0;
}

struct Known {
  Settings settings;
  mitigations::History history;
  std::shared_ptr<const kit::Tables> tables;
};

}  // namespace

// One check asks for the same tables several times: how wide a state is, to search, to tell.
std::shared_ptr<const kit::Tables> PackedLayout::tables_of(const Settings& settings,
                                                           const mitigations::History& history) {
  static std::mutex mutex;
  static std::array<Known, 4> known;
  const std::lock_guard lock(mutex);
  for (const Known& one : known) {
    if (one.tables && one.settings == settings && one.history == history) return one.tables;
  }
  std::rotate(known.begin(), known.end() - 1, known.end());
  known[0].tables.reset();
  try {
    auto tables = std::make_shared<const kit::Tables>(
        kit::Machine(protocol_of(settings, history), surroundings_of(settings)));
    known[0] = {settings, history, std::move(tables)};
  } catch (const kit::TooManyLocalStates& error) {
    throw TooWide(
        fmt::format("{}; lower the numbers of grants, ticks, drift and writes among the "
                    "mitigations, or max_term",
                    error.what()));
  }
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

std::size_t packed_words(const Settings& settings, std::size_t words_max,
                         const mitigations::History& history) {
  const PackedLayout layout(settings, history);
  const std::size_t words = layout.bits().word_count();
  if (words <= words_max) return words;
  std::string reason = fmt::format(
      "servers {}, max_term {}: a state needs {} bits, at most {} are supported; lower ",
      settings.servers, settings.max_term, layout.bits().bit_count(), words_max * 64);
  const int term = greatest_fitting(settings, &Settings::max_term, words_max, history);
  const int servers = greatest_fitting(settings, &Settings::servers, words_max, history);
  if (term > 0) reason += fmt::format("max_term to {}", term);
  if (term > 0 && servers > 0) reason += " or ";
  if (servers > 0) reason += fmt::format("servers to {}", servers);
  throw TooWide(reason);
}

}  // namespace scrutineer::raft
