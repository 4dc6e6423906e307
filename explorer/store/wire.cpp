#include "explorer/store/wire.h"

#include <algorithm>
#include <array>

namespace scrutineer {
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
