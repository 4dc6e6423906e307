// How the processes of one job reach each other. This is all that the search knows of MPI.
#pragma once

#include <cstddef>
#include <string>

#include "explorer/base/bytes.h"

namespace scrutineer {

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

}  // namespace scrutineer
