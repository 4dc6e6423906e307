// The checkpoints of a search that keeps every step (`explorer/graph/grown_graph.h`).
//
// Idea: such a search makes some graphs, one after the other, and each only grows at its end. So
// the file of states has what was found out about each state, in the order of their numbers: its
// steps, and the states that it was the first to lead to. A graph is whole when nothing in it is
// left to expand; what follows in the file is of the next one. The states that a graph begins with
// are not written: its owner adds them again.
//
// Rejected: writing the states alone, as `search_checkpoint.h` does. To find their steps again
// takes as long as the search did.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

#include "explorer/graph/grown_graph.h"
#include "explorer/options.h"

namespace scrutineer {

/// Notes in the checkpoint of these options, if they have one, that its search has come to its end.
void complete(const SearchOptions& options);

/// Does nothing where the options have no checkpoint. One thread, one rank.
class GraphCheckpoint {
 public:
  /// Reads what the checkpoint has. `options` must outlive it. Throws CheckpointError.
  explicit GraphCheckpoint(const SearchOptions& options);

  /// Gives the next graph what the checkpoint has of it, and writes it from now on. REQUIRES: it
  /// has the states that it begins with and no others, and outlives the last write; those before it
  /// are whole. `Code` is as `GrownGraph::write` needs it.
  template <class Code, class State>
  void take_up(GrownGraph<State>& graph) {
    const WordSource get = [&] { return next_word(); };
    while (!unread_.empty() && graph.graph().size() < graph.size()) graph.template read<Code>(get);
    const auto write = [&graph](std::size_t from, const WordSink& put) {
      graph.template write<Code>(from, put);
    };
    graphs_.push_back({&graph, graph.graph().size(), write});
  }

  /// Between two rounds. `is_last`: a limit ends the search, so one is due in any case.
  void write_if_due(bool is_last);

 private:
  using Clock = std::chrono::steady_clock;
  struct Graph {
    const FoundGraph* found;
    std::size_t written;  // of its expanded states
    std::function<void(std::size_t from, const WordSink&)> write;
  };

  [[nodiscard]] std::uint64_t next_word();

  const SearchOptions& options_;
  std::deque<std::uint64_t> unread_;
  std::vector<Graph> graphs_;
  Clock::time_point last_attempt_;
};

}  // namespace scrutineer
