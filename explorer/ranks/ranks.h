// The processes of one job, and what they do together.
//
// Idea: all ranks run the same program on the same arguments, so they come to the same *collective*
// calls in the same order. Whatever one rank alone knows (a signal, the clock, a full table) goes
// through such a call before anybody acts on it. A single process is a job of one rank, whose calls
// return at once.
//
// An exception breaks that order. So work that may fail runs in `together`: a rank that leaves it
// says farewell to all, and whoever waits for that rank leaves too. Afterwards all are in step
// again, and know why each one left.
//
// Rejected: MPI's own collectives (a rank that has failed cannot get the others out of one); a
// rank that commands the others (a second program, for every kind of search).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explorer/base/bytes.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// How the processes of one job reach each other. This is all that the search knows of MPI.

/// Messages from one rank to another arrive once, and in order. If a rank is gone, the transport
/// ends the job; nobody waits for ever.
class Transport {
 public:
  Transport() = default;
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;
  virtual ~Transport() = default;

  /// This process is rank `rank()` of 0 to `count()` - 1.
  [[nodiscard]] virtual std::size_t rank() const = 0;
  [[nodiscard]] virtual std::size_t count() const = 0;
  /// The name of the machine on which a rank runs.
  [[nodiscard]] virtual std::string host(std::size_t rank) const = 0;

  /// Begins to send to another rank, and does not wait for it. Several threads at once.
  virtual void send(std::size_t to, Bytes message) = 0;
  /// Waits for the next message of another rank. One thread at a time.
  [[nodiscard]] virtual Bytes receive(std::size_t from) = 0;
};

/// Thrown by a call that waits for a rank which has left. Only `Ranks::together` may catch it, so
/// it is not a std::exception.
struct RankHasLeft {};

/// One thread at a time, except for `send` and for `alone()`.
class Ranks {
 public:
  /// `transport` must outlive it; null for a single process.
  explicit Ranks(Transport* transport);
  /// Those of a single process.
  [[nodiscard]] static Ranks& alone();

  [[nodiscard]] std::size_t rank() const { return rank_; }
  [[nodiscard]] std::size_t count() const { return count_; }
  [[nodiscard]] bool is_alone() const { return count_ == 1; }
  /// The first rank writes reports and results.
  [[nodiscard]] bool is_first() const { return rank_ == 0; }
  /// "rank 3 (on host-b)". REQUIRES: !is_alone().
  [[nodiscard]] std::string name_of(std::size_t rank) const;
  /// How many ranks share this machine, this one included.
  [[nodiscard]] unsigned count_here() const;
  /// By this rank, so far.
  [[nodiscard]] std::uint64_t bytes_sent() const { return bytes_sent_.load(); }

  /// As those of Transport. `receive` throws RankHasLeft.
  void send(std::size_t to, Bytes message);
  [[nodiscard]] Bytes receive(std::size_t from);

  // ---- collective; all throw RankHasLeft

  /// Sends messages[r] to rank r, and returns what each rank sent to this one.
  [[nodiscard]] std::vector<Bytes> exchange(std::vector<Bytes> messages);
  /// The message, or the text, of each rank.
  [[nodiscard]] std::vector<Bytes> gather(Bytes message);
  [[nodiscard]] std::vector<std::string> gather(const std::string& text);
  /// The values of all ranks in one list, rank by rank. A value is its bytes.
  template <class T>
  [[nodiscard]] std::vector<T> joined(std::vector<T> values) {
    if (is_alone()) return values;
    Bytes own;
    for (const T& value : values) own.put(value);
    values.clear();
    for (const Bytes& message : gather(std::move(own))) {
      for (ByteReader in(message); !in.is_at_end();) values.push_back(in.take<T>());
    }
    return values;
  }
  /// The first value of any rank that is not T{}; else that.
  template <class T>
  [[nodiscard]] T any(T value) {
    if (is_alone()) return value;
    for (const T one : joined<T>({value})) {
      if (one != T{}) return one;
    }
    return value;
  }

  /// Runs `work` on every rank, and returns the text that it returned on each. Work that fails
  /// returns early; where that cuts another rank's work short, its text is empty. Calls may be
  /// nested: an exception of `work` is passed on, and makes all ranks leave the enclosing call.
  [[nodiscard]] std::vector<std::string> together(const std::function<std::string()>& work);

 private:
  struct Farewell {
    char depth = 0;  // of the `together` that was left
    std::string text;
  };
  [[nodiscard]] std::optional<Bytes> next_of(std::size_t from);
  [[nodiscard]] std::string farewell_of(std::size_t from, char depth);

  Transport* transport_;
  std::size_t rank_;
  std::size_t count_;
  char depth_ = 0;
  std::vector<std::optional<Farewell>> farewells_;  // by rank: received, and not yet dealt with
  std::atomic<std::uint64_t> bytes_sent_{0};
};

}  // namespace scrutineer
