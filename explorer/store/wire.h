// Records as they travel between ranks.
//
// Idea: records that follow each other are relatives, and differ in few bytes. So a wide record
// travels as its difference from the one before: for each word a mask of the bytes that differ, and
// these bytes. A narrow one travels as it is; there the time would not be worth it.
//
// Rejected: sending folded keys (`store/folding.h`). They are shorter still, but all ranks would
// have to agree on every new number, and to hold the dictionaries of all.
#pragma once

#include <cstddef>

#include "explorer/store/record_layout.h"

namespace scrutineer {

/// Some records within a message.
struct Parcel {
  const char* first = nullptr;
  std::size_t count = 0;
  bool has_differences = false;
};

/// Appends records of `bytes` bytes each. `stays`: the message is for this rank itself.
void put_parcel(Bytes& message, Records records, std::size_t bytes, bool stays);

/// Skips what `put_parcel` wrote, at no cost, so that several threads can open the parcels.
[[nodiscard]] Parcel take_parcel(ByteReader& message);

/// The records again, in the message or in `room`.
[[nodiscard]] Records open_parcel(const Parcel& parcel, std::size_t bytes, Bytes& room);

}  // namespace scrutineer
