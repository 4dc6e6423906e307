// The watches of one connection. They end with it, and a client that reconnects sets them again.
#pragma once

#include "programs/stores/zookeeper/tree.h"

namespace scrutineer::stores::zookeeper {

class Watches {
 public:
  /// Sets the watch that a read with this outcome asks for.
  void add_for_read(const Request& request, Error error);
  /// Serves addWatch, checkWatches or removeWatches.
  Error serve(const Request& request);
  /// Serves setWatches, and returns the events that the client has missed.
  std::vector<Event> restore(const Request& request, const Tree& tree);
  /// Says whether the connection gets this event, and drops the watches that fire only once.
  bool take(const Event& event);

 private:
  static constexpr unsigned of_children = 1, of_data = 2, persistent = 4, recursive = 8;

  void drop(const std::string& path, unsigned kinds);

  std::map<std::string, unsigned> kinds_;  // Each path has a set of the bits above.
};

}  // namespace scrutineer::stores::zookeeper
