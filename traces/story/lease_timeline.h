// A run of a lease as the few events that matter, in seconds. Most of its steps are polls.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "traces/site.h"

namespace scrutineer {

struct LeaseTimeline {
  struct Event {
    double seconds = 0;
    std::size_t step = 0;
    std::string text;                     // "n2 takes the lease"
    std::optional<SourceLine> line = {};  // The user's code does that here.
    bool is_fault = false;
  };
  /// For this time, a node acts as leader, or the store says that it holds the lease.
  struct Span {
    std::size_t lane = 0;
    bool is_grant = false;
    double from = 0, to = 0;
  };

  std::string headline;  // If it is empty, the story's usual heading will do.
  std::vector<Event> events = {};
  std::vector<Span> spans = {};
  std::vector<std::string> why = {};  // These sentences have times in place of steps.
  double end = 0;
};

}  // namespace scrutineer
