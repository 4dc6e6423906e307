#include "model/raft/reduction/reducer.h"

#include <algorithm>

#include "model/raft/reduction/normal_form.h"

namespace scrutineer::raft {

Reducer::Reducer(const PackedLayout& layout, const ReductionNames& in_force)
    : codec_(layout),
      premises_(layout.settings),
      writer_(codec_, premises_),
      has_facts_(has_reduction(in_force, "facts")),
      has_dead_parts_(has_facts_ || has_reduction(in_force, "dead-parts")) {
  if (has_reduction(in_force, "symmetry")) symmetry_.emplace(writer_, premises_);
  if (!layout.is_alone()) around_.emplace(layout);
}

ServerOrder Reducer::represent(StateWords words) const {
  NormalForm form;
  codec_.read(words, form.snapshot);
  codec_.for_each_queue(words, [&](ServerId from, ServerId to, std::uint64_t content) {
    form.queues[form.queue_count++] = {static_cast<std::uint8_t>(from),
                                       static_cast<std::uint8_t>(to), content};
  });
  writer_.read_elected(words, form);
  if (has_dead_parts_) {
    LiveParts live = remove_dead_parts(form.snapshot, premises_);
    if (has_facts_) gather_facts(form, live, premises_);
  }
  if (premises_.terms_go_on) lower_terms(form, premises_);
  form.list_edges(at(premises_.max_term));
  SurroundingsWriter::Surroundings surroundings;
  if (around_) {
    surroundings = around_->read(words);
    around_->gather(surroundings, form);
  }
  std::fill(words.begin(), words.end(), 0);
  ServerOrder order = kit::unchanged_order;
  if (symmetry_) {
    order = symmetry_->write_least(form, words);
  } else {
    writer_.write(form, order, words);
  }
  if (around_) around_->write(surroundings, order, words);
  return order;
}

// Only the answers to the messages in flight can come next, and each has its sender's term.
void Reducer::find_needless(ConstWords state, StateWords messages) const {
  if (!has_facts_ || !premises_.is_duplicating || !premises_.denials_only_tell) return;
  using enum MessageKind;
  Snapshot snapshot;
  codec_.read(state, snapshot);
  PairSet asked = 0, needless = 0;
  for (std::size_t t = 1; t <= at(premises_.max_term); ++t) {
    asked |= snapshot.in_flight.of(request, t) | snapshot.in_flight.of(heartbeat, t);
    needless |= needless_replies(snapshot, t) & columns(snapshot.sets.at(t));
  }
  for_each_pair(asked & needless, [&](std::size_t to, std::size_t from) {
    for (const MessageKind kind : {denial, reject})
      codec_.put_if_sent(messages, slot_of(kind, snapshot.server[from].term), from, to);
  });
}

void Reducer::rename_messages(std::span<std::uint16_t> bits, const kit::NewNames& names) const {
  for (std::uint16_t& bit : bits) bit = codec_.renamed(bit, names);
}

}  // namespace scrutineer::raft
