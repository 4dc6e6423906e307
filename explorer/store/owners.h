// Each state belongs to one rank, by its hash. That *owner* says whether the state is new.
//
// Idea (owner computes: Stern and Dill, "Parallelizing the Murphi Verifier", CAV 1997): a rank
// sends the candidates of each slab to their owners while it expands the next ones. An owner puts
// what it gets into the order of the slabs, which is the order of a single process, and asks its
// visited set. It answers with one bit for each candidate. So the first of equal candidates is the
// new one, on any number of ranks.
//
// Rejected: candidates that carry their source, their step and their sleep set, for the owner to
// keep. That is 12 bytes or more beside each, and most candidates are not new. Here the place in a
// message says the order, and the rest stays with the sender.
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <vector>

#include "explorer/ranks/ranks.h"
#include "explorer/store/record_layout.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// Records as they travel between ranks.
//
// Idea: records that follow each other are relatives, and differ in few bytes. So a wide record
// travels as its difference from the one before: for each word a mask of the bytes that differ, and
// these bytes. A narrow one travels as it is; there the time would not be worth it.
//
// Rejected: sending folded keys (`store/folding.h`). They are shorter still, but all ranks would
// have to agree on every new number, and to hold the dictionaries of all.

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

class Workers;

/// Where the candidates of a slab went.
struct Routes {
  std::vector<std::uint32_t> owner;  // by candidate
  std::vector<std::size_t> count;    // by rank
};

/// A round is: `send` for each slab of this rank, `receive`, `answer`.
class Owners {
 public:
  /// `ranks` must outlive it.
  Owners(Ranks& ranks, const RecordForm& form);

  /// `slab`: its number in the round. In any order, by several threads at once.
  void send(std::size_t slab, Records candidates, Routes& routes);
  /// Collective. The candidates that this rank owns, for each of the round's slabs. They are valid
  /// until `answer`.
  [[nodiscard]] std::vector<Records> receive(Workers& workers, std::size_t slabs);
  /// Collective. `is_new` has a byte for each candidate received. Returns the same for the
  /// candidates that this rank sent, by owner, in the order of the slabs.
  [[nodiscard]] std::vector<Bytes> answer(const Bytes& is_new);

  /// Of the messages of the last round.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  struct Pending {
    std::mutex mutex;
    Bytes message;
  };
  struct Source {
    std::size_t rank = 0;
    Parcel parcel;
    Bytes room;
  };

  Ranks& ranks_;
  std::size_t record_bytes_;
  RecordMask significant_;
  std::vector<Pending> pending_;  // by owner
  std::vector<Bytes> received_;
  std::vector<Source> sources_;  // by slab
  std::uint64_t bytes_ = 0;
};

}  // namespace scrutineer
