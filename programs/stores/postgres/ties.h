// Keeps the timestamps of one tick apart, and in the order in which the server has made them.
//
// The server's clock is a microsecond later for each entry. To let states repeat, we keep only the
// ranks within each millisecond: its latest timestamp gets 0 microseconds, the one before it -1,
// and so on. So a new timestamp is later than all stored ones.
//
// A node gets whole milliseconds, since its own clock has nothing finer. A lease that ended a
// microsecond after a tick would last a whole tick longer there. Instead, the store remembers which
// timestamps it has shown to each node, and gives them their ranks back when the node sends them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "programs/stores/postgres/engine.h"

namespace scrutineer::postgres {

struct Ties {
  /// For each node and distance from now, these are the microseconds of what the node has read.
  std::map<std::string, std::map<Milliseconds, std::set<int>>> shown = {};

  /// `contents` are those after the reply's statement.
  void note_shown(const std::string& connection, const Reply& reply, const Contents& contents,
                  const Timing& timing);
  /// Gives the entry's arguments their microseconds. If an argument could mean several stored
  /// timestamps, these become equal.
  void place_arguments(Entry& entry, Contents& contents, const Timing& timing);
  /// Replaces the microseconds by ranks, unless the journal has made some of the committed rows.
  void rank(Contents& contents);
  /// REQUIRES: the contents have aged by a tick, and have not forgotten any age since.
  void tick(const Contents& contents, const Timing& timing);
};

/// These return a copy with ranks as its microseconds.
[[nodiscard]] Contents ranked(Contents contents);
[[nodiscard]] Tables ranked(Tables tables);
[[nodiscard]] std::vector<Row> ranked(std::vector<Row> rows);

void drop_microseconds(std::vector<Row>& rows);
[[nodiscard]] Reply without_microseconds(Reply reply);

}  // namespace scrutineer::postgres
