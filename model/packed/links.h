// Links on packed states: what they carry, which have failed, and whom a node hears over them.
//
// Definitions of `model/packed/model.h`, which includes this file.
#pragma once

#include "model/packed/model.h"

namespace scrutineer::kit {

template <std::size_t Count>
void PackedModel<Count>::index_links() {
  has_faults_ = true;
  if (tables_->bounds().cut == CutKind::links) {
    for (const auto& [from, to] : all_links(tables_->bounds().servers)) {
      messages_over_.push_back(messages_where([from = from, to = to](const Envelope& envelope) {
        return envelope.from == from && envelope.to == to;
      }));
    }
    return;
  }
  const std::vector<LinkSet> splits = partition_splits(tables_->bounds().servers);
  splits_ = splits.size();
  for (const LinkSet& from : splits) {
    messages_over_.push_back(messages_where(
        [&](const Envelope& envelope) { return from.contains(envelope.from, envelope.to); }));
    for (const LinkSet& to : splits) only_heals_.push_back(to.is_subset_of(from) ? 1 : 0);
  }
}

// The messages whose link has failed, and those that cannot be sent.
template <std::size_t Count>
void PackedModel<Count>::set_links(const State& s, State& failed, State& lost) const {
  const std::uint64_t cut = tables_->layout().cut.read(s);
  if (tables_->bounds().cut == CutKind::groups) {
    failed = messages_over_[cut];
  } else {
    for (std::uint64_t rest = cut; rest != 0; rest &= rest - 1) {
      const State& over = messages_over_[static_cast<std::size_t>(std::countr_zero(rest))];
      for (std::size_t w = 0; w < Count; ++w) failed[w] |= over[w];
    }
  }
  if (tables_->bounds().cut_messages == CutMessages::lost) lost = failed;
}

// See Protocol::signal.
template <std::size_t Count>
bool PackedModel<Count>::hears(const State& s, const Parent& p, std::size_t i) const {
  const LinkSet cut = tables_->cut_code().decode(tables_->layout().cut.read(s));
  const Heeded& heeded = heeds_[i][p.local[i]];
  for (std::size_t other = 1; other <= servers_; ++other) {
    const int signal = signal_[other][p.local[other]];
    const bool counts = signal != 0 && signal >= heeded.least && heeded.of.contains(id(other));
    if (other != i && counts && !cut.contains(id(other), id(i))) return true;
  }
  return false;
}

// See Protocol::company.
template <std::size_t Count>
bool PackedModel<Count>::is_isolated(const State& s, const Parent& p, std::size_t i) const {
  const LinkSet cut = tables_->cut_code().decode(tables_->layout().cut.read(s));
  int company = 1;
  for (std::size_t j = 1; j <= servers_; ++j) {
    if (j == i || is_down_[j][p.local[j]] != 0) continue;
    company += cut.contains(id(i), id(j)) || cut.contains(id(j), id(i)) ? 0 : 1;
  }
  return company < tables_->protocol().company(tables_->locals(id(i))[p.local[i]]);
}

}  // namespace scrutineer::kit
