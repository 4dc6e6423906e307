#include "explorer/store/record_store.h"

#include <algorithm>
#include <numeric>

#include "explorer/store/visited_set.h"

namespace scrutineer {
namespace {

constexpr std::uint64_t log_bytes_max = std::uint64_t{128} << 20U;  // in memory
constexpr std::size_t candidates_worth_threads = 2048;

// Leaves the first `count` of the records that are new.
void keep_records(Bytes& records, std::size_t bytes, const char* is_new, std::size_t count) {
  thread_local Bytes kept;
  char* to = kept.reset(count * bytes);
  const char* const end = to + kept.size();
  for (const char* from = records.data(); to != end; from += bytes) {
    copy_record(to, from, bytes);
    to += static_cast<std::size_t>(*is_new++) * bytes;
  }
  records.cut_to(0);
  records.append(kept.view());
}

}  // namespace

RecordStore::RecordStore(const RecordForm& form, const SearchOptions& options)
    : record_bytes_(form.bytes),
      sleep_bytes_(form.sleep_bytes),
      spills_(options.spills),
      ranks_(*options.ranks),
      placement_(form.bytes, ranks_.count()),
      owners_(ranks_, form),
      visited_(std::make_unique<VisitedSet>(form, options.spills)),
      file_(options.level_folder) {}

RecordStore::~RecordStore() = default;

std::uint64_t RecordStore::drop_indices() {
  visited_.reset();
  const std::uint64_t usual =
      spills_ ? 0 : std::min(size_ * (record_bytes_ + sleep_bytes_), log_bytes_max);
  return ranks_.any(file_.failure().empty() ? usual : std::max(usual, bytes()));
}

std::uint64_t RecordStore::bytes() const {
  return log_.bytes() + asleep_.bytes() + (visited_ ? visited_->bytes() + owners_.bytes() : 0);
}

void RecordStore::hand_in(std::size_t slab, RecordBatch& batch) {
  if (!ranks_.is_alone()) owners_.send(slab, records_of(batch), batch.routes);
}

RoundEnd RecordStore::add(Workers& workers, const Round& round, Batches batches, const See& see) {
  if (spills_ || log_.bytes() + asleep_.bytes() > log_bytes_max) {
    log_.move_to_file();
    asleep_.move_to_file();
  }
  RoundEnd end = find_new(workers, round, batches);
  if (end.limit == StopReason::memory_limit && keeps_sleep() && ranks_.is_alone()) {
    forget_sleep(batches);
    end = find_new(workers, round, batches);
  }
  if (end != RoundEnd{}) return end;

  const bool is_parallel = is_new_.size() >= candidates_worth_threads;
  std::vector<const char*> answers = {is_new_.data()};  // where those of each batch begin
  for (const RecordBatch* batch : batches)
    answers.push_back(answers.back() + records_of(*batch).count);
  std::vector<std::uint64_t> counts;
  for (std::size_t k = 0; k < batches.size(); ++k) {
    counts.push_back(std::accumulate(answers[k], answers[k + 1], 0U));
  }
  std::vector<std::uint64_t> positions = positions_of(round, std::move(counts));
  if (positions.back() > round.states_max) end.limit = StopReason::state_limit;
  for (std::uint64_t& position : positions) position = std::min(position, round.states_max);

  log_.extend_to(held(positions.back()) * record_bytes_);
  asleep_.extend_to(held(positions.back()) * sleep_bytes_);
  workers.for_each_index(batches.size(), is_parallel, [&](std::size_t k) {
    RecordBatch& batch = *batches[k];
    const std::uint64_t first = positions[round.own[k]];
    const std::uint64_t count = positions[round.own[k] + 1] - first;
    keep_new(batch, answers[k], count);
    see(k, records_of(batch), first);
    if (ranks_.is_alone()) log(first, records_of(batch), batch.asleep.data());
  });
  if (!ranks_.is_alone()) send_to_holders(workers, round, batches, positions);
  size_ = positions.back();
  return end;
}

// Fills `is_new_`, unless some rank has no room.
RoundEnd RecordStore::find_new(Workers& workers, const Round& round, Batches batches) {
  std::vector<Records> runs;
  if (ranks_.is_alone()) {
    for (const RecordBatch* batch : batches) runs.push_back(records_of(*batch));
  } else {
    runs = owners_.receive(workers, round.slabs.size());
  }
  const bool is_log_in_file = file_.size() > 0 && file_.failure().empty();
  const VisitedSet::Budget budget{
      round.bytes_max - std::min(round.bytes_max, bytes() - visited_->bytes()),
      is_log_in_file ? 0 : record_bytes_ + sleep_bytes_};
  RoundEnd end;
  if (spills_ && file_.is_full()) {  // the round that found it so went to memory
    end = {StopReason::disk_full, ranks_.rank()};
  } else if (!visited_->insert(workers, runs, budget, is_new_)) {
    end = {StopReason::memory_limit, ranks_.rank()};
  }
  end = ranks_.any(end);
  if (end == RoundEnd{} && !ranks_.is_alone()) take_answers(workers, batches);
  return end;
}

// A step may always stay awake, so the search only gets slower, and has more room for states.
void RecordStore::forget_sleep(Batches batches) {
  sleep_bytes_ = 0;
  asleep_.clear();
  for (RecordBatch* batch : batches) batch->asleep = Bytes();
}

// `is_new_` is about the candidates that this rank owns; afterwards, about those that it made.
void RecordStore::take_answers(Workers& workers, Batches batches) {
  const std::vector<Bytes> answers = owners_.answer(is_new_);
  std::vector<ByteReader> readers(answers.begin(), answers.end());
  std::vector<std::vector<const char*>> of_owner(batches.size());
  std::vector<std::size_t> begin = {0};
  for (std::size_t k = 0; k < batches.size(); ++k) {
    const Routes& routes = batches[k]->routes;
    for (std::size_t r = 0; r < readers.size(); ++r) {
      of_owner[k].push_back(readers[r].take(routes.count[r]).data());
    }
    begin.push_back(begin.back() + routes.owner.size());
  }
  is_new_.reset(begin.back());
  workers.for_each_index(
      batches.size(), begin.back() >= candidates_worth_threads, [&](std::size_t k) {
        std::vector<const char*> next = of_owner[k];  // not in a cache line with another worker's
        char* is_new = is_new_.data() + begin[k];
        for (const std::uint32_t owner : batches[k]->routes.owner) *is_new++ = *next[owner]++;
      });
}

// For each slab the position of its first new state, and then the end of all. `counts`: of the new
// states of this rank's slabs.
std::vector<std::uint64_t> RecordStore::positions_of(const Round& round,
                                                     std::vector<std::uint64_t> counts) const {
  counts = ranks_.joined(std::move(counts));
  std::vector<std::size_t> next(ranks_.count() + 1);  // by rank, in `counts`
  for (const SlabRange& slab : round.slabs) ++next[slab.rank + 1];
  std::partial_sum(next.begin(), next.end(), next.begin());
  std::vector<std::uint64_t> positions = {size_};
  for (const SlabRange& slab : round.slabs) {
    positions.push_back(positions.back() + counts.at(next[slab.rank]++));
  }
  return positions;
}

void RecordStore::keep_new(RecordBatch& batch, const char* is_new, std::size_t count) const {
  keep_records(batch.states, record_bytes_, is_new, count);
  if (batch.asleep.size() > 0) return keep_records(batch.asleep, sleep_bytes_, is_new, count);
  std::fill_n(batch.asleep.extend(count * sleep_bytes_), count * sleep_bytes_, 0);
}

// REQUIRES: this rank holds their positions.
void RecordStore::log(std::uint64_t position, Records states, const char* asleep) {
  log_.write(held(position) * record_bytes_, {states.first, states.count * record_bytes_});
  asleep_.write(held(position) * sleep_bytes_, {asleep, states.count * sleep_bytes_});
}

// All ranks know all positions, so each knows what it gets from whom.
void RecordStore::send_to_holders(Workers& workers, const Round& round, Batches batches,
                                  std::span<const std::uint64_t> positions) {
  const auto pieces_of = [&](std::size_t slab) {
    return placement_.slabs(positions[slab], positions[slab + 1]);
  };
  const bool is_parallel = positions.back() - size_ >= candidates_worth_threads;
  std::vector<std::vector<std::pair<std::size_t, Bytes>>> leaving(batches.size());
  workers.for_each_index(batches.size(), is_parallel, [&](std::size_t k) {
    for (const auto& [from, to, holder] : pieces_of(round.own[k])) {
      const std::size_t first = from - positions[round.own[k]];
      const Records states{batches[k]->states.data() + first * record_bytes_, to - from};
      const Records asleep{batches[k]->asleep.data() + first * sleep_bytes_, to - from};
      if (holder == ranks_.rank()) {
        log(from, states, asleep.first);
        continue;
      }
      Bytes& piece = leaving[k].emplace_back(holder, Bytes()).second;
      put_parcel(piece, states, record_bytes_, false);
      put_parcel(piece, asleep, sleep_bytes_, false);
    }
  });
  std::vector<Bytes> messages(ranks_.count());
  for (const auto& pieces : leaving) {
    for (const auto& [holder, piece] : pieces) messages[holder].append(piece.view());
  }
  messages = ranks_.exchange(std::move(messages));

  struct Arrived {
    std::uint64_t position;
    Parcel states, asleep;
  };
  std::vector<Arrived> arrived;
  std::vector<ByteReader> readers(messages.begin(), messages.end());
  for (std::size_t slab = 0; slab < round.slabs.size(); ++slab) {
    if (round.slabs[slab].rank == ranks_.rank()) continue;
    ByteReader& in = readers[round.slabs[slab].rank];
    for (const SlabRange& piece : pieces_of(slab)) {
      if (piece.rank == ranks_.rank())
        arrived.push_back({piece.from, take_parcel(in), take_parcel(in)});
    }
  }
  workers.for_each_index(arrived.size(), is_parallel, [&](std::size_t k) {
    RecordBatch room;
    log(arrived[k].position, open_parcel(arrived[k].states, record_bytes_, room.states),
        open_parcel(arrived[k].asleep, sleep_bytes_, room.asleep).first);
  });
}

void RecordStore::read(std::uint64_t from, std::uint64_t to, bool with_sleep,
                       const std::function<void(Records, const char*)>& f) const {
  const std::uint64_t each = 65536 / record_bytes_ + 1;
  Bytes states;
  Bytes asleep;
  for (std::uint64_t next = held(from), end = held(to); next < end; next += each) {
    const std::size_t count = std::min(each, end - next);
    log_.read(next * record_bytes_, {states.reset(count * record_bytes_), count * record_bytes_});
    if (with_sleep) {
      asleep_.read(next * sleep_bytes_, {asleep.reset(count * sleep_bytes_), count * sleep_bytes_});
    }
    f({states.data(), count}, asleep.data());
  }
}

}  // namespace scrutineer
