#include "explorer/graph/graph_checkpoint.h"

#include <cstring>

#include "explorer/checkpoint/checkpoint.h"

namespace scrutineer {

void complete(const SearchOptions& options) {
  if (options.checkpoint != nullptr && !options.checkpoint->complete())
    tell_of_checkpoint(options, {}, true);
}

GraphCheckpoint::GraphCheckpoint(const SearchOptions& options) : options_(options) {
  Checkpoint* const folder = options.checkpoint;
  if (folder != nullptr && folder->position()) {
    folder->require_intact();
    if (!folder->position()->graph_states) throw UnusableStates("they are stored without steps");
    for (const SlabRange& slab : folder->slabs(0, folder->position()->states())) {
      const Bytes bytes = folder->read(slab);
      for (std::uint64_t k = 0; k < slab.to - slab.from; ++k) {
        std::memcpy(&unread_.emplace_back(), bytes.data() + k * sizeof(k), sizeof(k));
      }
    }
  }
  last_attempt_ = Clock::now();
}

std::uint64_t GraphCheckpoint::next_word() {
  if (unread_.empty()) throw UnusableStates("their steps are stored in another form");
  const std::uint64_t word = unread_.front();
  unread_.pop_front();
  return word;
}

void GraphCheckpoint::write_if_due(bool is_last) {
  if (!is_last && Clock::now() - last_attempt_ < options_.checkpoint_interval) return;
  Checkpoint* const folder = options_.checkpoint;
  // What is unread is of a graph that has not begun again: the folder knows more than this run.
  if (folder == nullptr || !unread_.empty()) return;
  const auto begin = Clock::now();
  const auto write_new = [&](const WordSink& put) {
    for (const Graph& graph : graphs_) graph.write(folder->position() ? graph.written : 0, put);
  };
  std::uint64_t words = folder->position() ? folder->position()->states() : 0;
  write_new([&](std::uint64_t) { ++words; });
  if (folder->position() && words == folder->position()->states()) return;  // nothing is new
  SearchPosition position;
  position.record_bytes = sizeof(words);
  position.level_sizes = {words};
  position.graph_states = 0;
  for (const Graph& graph : graphs_) *position.graph_states += graph.found->size();
  folder->write(position, [&](const Checkpoint::Sink& sink) {
    write_new(
        [&](std::uint64_t word) { sink({reinterpret_cast<const char*>(&word), sizeof(word)}); });
  });
  // (A write that fails at its very end is there all the same.)
  if (folder->position() == position) {
    for (Graph& graph : graphs_) graph.written = graph.found->graph().size();
  }
  last_attempt_ = Clock::now();
  tell_of_checkpoint(options_, last_attempt_ - begin, is_last);
}

}  // namespace scrutineer
