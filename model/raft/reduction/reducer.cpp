#include "model/raft/reduction/reducer.h"

#include <algorithm>
#include <bit>

#include "model/raft/reduction/normal_form.h"

namespace scrutineer::raft {

Reducer::Reducer(const PackedLayout& layout, const ReductionNames& in_force)
    : codec_(layout), premises_(layout.settings), writer_(codec_, premises_) {
  const bool has_facts = has_reduction(in_force, "facts");
  if (has_facts || has_reduction(in_force, "dead-parts")) dead_parts_.emplace(codec_, premises_);
  if (has_facts) facts_.emplace(codec_, premises_);
  if (has_reduction(in_force, "symmetry")) symmetry_.emplace(writer_, premises_);
  if (!layout.is_alone()) around_.emplace(layout);
  for (std::size_t k = 0; k < unchanged_order_.size(); ++k) {
    unchanged_order_[k] = static_cast<std::uint8_t>(k);
  }
}

ServerOrder Reducer::represent(StateWords words) const {
  NormalForm form;
  form.snapshot = codec_.read(words);
  LiveParts live;
  if (dead_parts_) live = dead_parts_->remove(words, form.snapshot);
  if (!facts_ && !symmetry_ && !premises_.terms_go_on) return unchanged_order_;
  writer_.read_elected(words, form);
  if (facts_) {
    facts_->gather(words, live, form);
  } else {
    add_all_messages(words, form);
  }
  if (premises_.terms_go_on) lower_terms(form, premises_);
  SurroundingsWriter::Surroundings surroundings;
  if (around_) {
    surroundings = around_->read(words);
    around_->gather(surroundings, form);
  }
  std::fill(words.begin(), words.end(), 0);
  ServerOrder order = unchanged_order_;
  if (symmetry_) {
    order = symmetry_->write_least(form, words);
  } else {
    writer_.write(form, order, words);
  }
  if (around_) around_->write(surroundings, order, words);
  return order;
}

void Reducer::add_all_messages(StateWords words, NormalForm& form) const {
  codec_.for_each_queue(words, [&](ServerId from, ServerId to, std::uint64_t content) {
    form.queues[form.queue_count++] = {static_cast<std::uint8_t>(from),
                                       static_cast<std::uint8_t>(to), content};
  });
  for (std::size_t w = 0; w < codec_.word_count(); ++w) {
    for (std::uint64_t rest = words[w] & codec_.messages(w); rest != 0; rest &= rest - 1) {
      const auto bit = static_cast<std::size_t>(std::countr_zero(rest));
      const Edge& edge = codec_.edge_at(w * 64 + bit);
      form.add(edge.slot, edge.from, edge.to);
    }
  }
}

}  // namespace scrutineer::raft
