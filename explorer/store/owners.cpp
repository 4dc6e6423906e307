#include "explorer/store/owners.h"

#include "explorer/base/state_hash.h"
#include "explorer/base/workers.h"

namespace scrutineer {
namespace {

constexpr std::size_t message_bytes = std::size_t{1} << 16U;  // from here on one is sent at once
constexpr std::uint32_t end_of_round = ~std::uint32_t{0};     // as the number of a slab
constexpr std::uint64_t low_bit_of_bytes = 0x0101'0101'0101'0101;

// Bytes that are 0 or 1 as bits, and back; the count is rounded up to a multiple of eight.
Bytes as_bits(Bytes bytes) {
  const std::size_t count = (bytes.size() + 7) / 8;
  bytes.put(std::uint64_t{0});
  for (std::size_t k = 0; k < count; ++k) {
    bytes.data()[k] =
        static_cast<char>(word_at(bytes.data() + 8 * k) * 0x0102'0408'1020'4080 >> 56U);
  }
  bytes.cut_to(count);
  return bytes;
}
Bytes as_bytes(const Bytes& bits) {
  Bytes bytes;
  char* next = bytes.extend(8 * bits.size());
  for (const char eight : bits.view()) {
    const std::uint64_t apart =
        static_cast<unsigned char>(eight) * low_bit_of_bytes & 0x8040'2010'0804'0201;
    set_word_at(next, (apart + 0x7f * low_bit_of_bytes) >> 7U & low_bit_of_bytes);
    next += 8;
  }
  return bytes;
}

}  // namespace

Owners::Owners(Ranks& ranks, const RecordForm& form)
    : ranks_(ranks),
      record_bytes_(form.bytes),
      significant_(form.significant),
      pending_(ranks.count()) {}

void Owners::send(std::size_t slab, Records candidates, Routes& routes) {
  const std::size_t bytes = record_bytes_;
  const std::size_t ranks = ranks_.count();
  routes.owner.resize(candidates.count);
  routes.count.assign(ranks, 0);
  const char* record = candidates.first;
  for (std::uint32_t& owner : routes.owner) {
    std::uint64_t hash = detail::hash_final;  // not that of the tables, which would fill unevenly
    for (std::size_t w = 0; w < significant_.size(); ++w) {
      const std::uint64_t word = word_at(record + 8 * w) & significant_[w];
      hash = detail::fold_multiply(hash ^ word, detail::hash_seed);
    }
    owner = static_cast<std::uint32_t>((hash * detail::hash_factor >> 32U) * ranks >> 32U);
    record += bytes;
  }
  for (const std::uint32_t owner : routes.owner) ++routes.count[owner];

  thread_local Bytes by_owner;
  std::vector<char*> next = {by_owner.reset(candidates.count * bytes + ranks * Bytes::slack)};
  for (const std::size_t count : routes.count) {
    next.push_back(next.back() + count * bytes + Bytes::slack);
  }
  record = candidates.first;
  for (const std::uint32_t owner : routes.owner) {
    copy_record(std::exchange(next[owner], next[owner] + bytes), record, bytes);
    record += bytes;
  }

  thread_local Bytes parcel;
  for (std::size_t r = 0; r < ranks; ++r) {
    const std::size_t count = routes.count[r];
    if (count == 0) continue;
    parcel.cut_to(0);
    put_parcel(parcel, {next[r] - count * bytes, count}, bytes, r == ranks_.rank());
    const std::lock_guard lock(pending_[r].mutex);
    Bytes& message = pending_[r].message;
    message.put(static_cast<std::uint32_t>(slab));
    message.append(parcel.view());
    if (r != ranks_.rank() && message.size() >= message_bytes) {
      ranks_.send(r, std::exchange(message, {}));
    }
  }
}

std::vector<Records> Owners::receive(Workers& workers, std::size_t slabs) {
  for (std::size_t r = 0; r < ranks_.count(); ++r) {
    pending_[r].message.put(end_of_round);
    if (r != ranks_.rank()) ranks_.send(r, std::exchange(pending_[r].message, {}));
  }
  sources_.resize(slabs);
  for (Source& source : sources_) source.parcel = {};
  bytes_ = 0;
  // Returns whether it is the last one of its rank.
  const auto take = [&](std::size_t rank, const Bytes& message) {
    bytes_ += message.size();
    for (ByteReader in(message); !in.is_at_end();) {
      const auto slab = in.take<std::uint32_t>();
      if (slab == end_of_round) return true;
      sources_.at(slab).rank = rank;
      sources_[slab].parcel = take_parcel(in);
    }
    return false;
  };
  for (std::size_t r = 0; r < ranks_.count();) {
    const bool is_own = r == ranks_.rank();
    if (take(r, is_own ? pending_[r].message : received_.emplace_back(ranks_.receive(r)))) ++r;
  }
  std::vector<Records> runs(slabs);
  workers.for_each_index(slabs, bytes_ > message_bytes, [&](std::size_t slab) {
    runs[slab] = open_parcel(sources_[slab].parcel, record_bytes_, sources_[slab].room);
  });
  for (const Source& source : sources_) bytes_ += source.room.capacity();
  return runs;
}

std::vector<Bytes> Owners::answer(const Bytes& is_new) {
  received_.clear();
  pending_[ranks_.rank()].message.cut_to(0);
  std::vector<Bytes> answers(ranks_.count());
  ByteReader in(is_new);
  for (const Source& source : sources_) answers[source.rank].append(in.take(source.parcel.count));
  for (Bytes& one : answers) one = as_bits(std::move(one));
  answers = ranks_.exchange(std::move(answers));
  for (Bytes& one : answers) one = as_bytes(one);
  return answers;
}

}  // namespace scrutineer
