#include "explorer/store/owners.h"

#include <algorithm>
#include <array>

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

namespace {

constexpr std::size_t wide_bytes = 32;

struct ParcelHead {
  std::uint32_t count : 31;
  std::uint32_t has_differences : 1;
  std::uint32_t bytes;
};

// Moves the bytes of a word that a mask names to its low end, and back, without a branch: each
// moves by 1, 2 and 4 places as the gaps below it demand (Warren, "Hacker's Delight", 7-4).
struct Squeeze {
  std::array<std::uint64_t, 3> moving{};
  std::uint64_t kept = 0;  // after the moves
  std::size_t count = 0;
};
constexpr auto squeezes = [] {
  std::array<Squeeze, 256> all{};
  for (unsigned mask = 0; mask < all.size(); ++mask) {
    Squeeze& one = all[mask];
    for (std::size_t byte = 0; byte < 8; ++byte) {
      if ((mask >> byte & 1U) == 0) continue;
      const std::size_t gaps = byte - one.count;
      for (std::size_t stage = 0; stage < 3; ++stage) {
        const std::size_t place = byte - gaps % (1U << stage);
        if ((gaps >> stage & 1U) != 0) one.moving[stage] |= std::uint64_t{0xff} << 8 * place;
      }
      one.kept |= std::uint64_t{0xff} << 8 * one.count++;
    }
  }
  return all;
}();

unsigned char nonzero_bytes(std::uint64_t word) {
  constexpr std::uint64_t low = 0x7f7f'7f7f'7f7f'7f7f;
  const std::uint64_t high_bits = (((word & low) + low) | word) & ~low;
  return static_cast<unsigned char>((high_bits >> 7U) * 0x0102'0408'1020'4080 >> 56U);
}

// The last word of a record overlaps the one before it, so that none leaves the record.
std::size_t word_offset(std::size_t w, std::size_t bytes) { return std::min(8 * w, bytes - 8); }

// Word by word for all records; first all masks, then the bytes.
void put_differences(Bytes& message, Records records, std::size_t bytes) {
  const std::size_t words = (bytes + 7) / 8;
  char* mask = message.extend(9 * words * records.count);
  char* next = mask + words * records.count;
  for (std::size_t w = 0; w < words; ++w) {
    const char* place = records.first + word_offset(w, bytes);
    std::uint64_t before = 0;
    for (std::size_t k = 0; k < records.count; ++k, place += bytes) {
      std::uint64_t word = word_at(place) ^ std::exchange(before, word_at(place));
      const unsigned char differing = nonzero_bytes(word);
      for (unsigned stage = 0; stage < 3; ++stage) {
        const std::uint64_t moving = word & squeezes[differing].moving[stage];
        word = (word ^ moving) | moving >> (8U << stage);
      }
      *mask++ = static_cast<char>(differing);
      set_word_at(std::exchange(next, next + squeezes[differing].count), word);
    }
  }
  message.cut_to(static_cast<std::size_t>(next - message.data()));
}

}  // namespace

void put_parcel(Bytes& message, Records records, std::size_t bytes, bool stays) {
  constexpr std::uint32_t size_max = (1U << 31U) - 1;
  if (records.count * bytes > size_max) throw std::length_error("a slab has 2 GiB of successors");
  ParcelHead head{static_cast<std::uint32_t>(records.count) & size_max,
                  bytes >= wide_bytes && !stays, 0};
  message.put(head);
  const std::size_t begin = message.size();
  if (head.has_differences) {
    put_differences(message, records, bytes);
  } else {
    message.append({records.first, records.count * bytes});
  }
  head.bytes = static_cast<std::uint32_t>(message.size() - begin);
  std::memcpy(message.data() + begin - sizeof head, &head, sizeof head);
}

Parcel take_parcel(ByteReader& message) {
  const auto head = message.take<ParcelHead>();
  return {message.take(head.bytes).data(), head.count, head.has_differences != 0};
}

Records open_parcel(const Parcel& parcel, std::size_t bytes, Bytes& room) {
  const std::size_t count = parcel.count;
  if (!parcel.has_differences) return {parcel.first, count};
  const std::size_t words = (bytes + 7) / 8;
  const char* mask = parcel.first;
  const char* next = mask + words * count;
  char* const first = room.reset(count * bytes);
  for (std::size_t w = 0; w < words; ++w) {
    char* place = first + word_offset(w, bytes);
    std::uint64_t before = 0;
    for (std::size_t k = 0; k < count; ++k, place += bytes) {
      const Squeeze& squeeze = squeezes[static_cast<unsigned char>(*mask++)];
      std::uint64_t word = word_at(std::exchange(next, next + squeeze.count)) & squeeze.kept;
      for (unsigned stage = 3; stage-- > 0;) {
        const std::uint64_t moving = word & squeeze.moving[stage] >> (8U << stage);
        word = (word ^ moving) | moving << (8U << stage);
      }
      set_word_at(place, before ^= word);
    }
  }
  return {first, count};
}

}  // namespace scrutineer
