// Follows who holds the lease in a trace, and which call has changed that.
#pragma once

#include <cstdint>
#include <vector>

#include "programs/traces/lease_story.h"

namespace scrutineer::node {

class Grants {
 public:
  struct Change {
    enum class Kind : std::uint8_t {
      granted,
      renewed,
      extended,  // The call of another node has renewed it.
      freed,
      taken_away,  // The call of another node has ended it early.
      lost,        // It has gone with a connection.
      replaced,    // A rival has taken it at about its end, or the store does not know its end.
      ended,
    };
    Kind kind;
    ServerId holder;
    std::size_t step;
    double seconds;
    const StoryCall* call = nullptr;
  };

  /// The run must outlive this object.
  explicit Grants(const LeaseRun& run);

  /// Returns who holds the lease after this step.
  [[nodiscard]] ServerId holder_at(std::size_t k) const { return holders_[k]; }
  /// Returns the last change of this node's lease up to step `k` that has one of these kinds.
  [[nodiscard]] const Change* last_of(ServerId i, std::size_t k,
                                      std::initializer_list<Change::Kind> kinds) const;

  /// Returns the first change that a call has made to the live lease of another node, or null.
  [[nodiscard]] const Change* first_wrong_call() const;

  std::vector<Change> changes;  // There are none if the store cannot name the holder.

 private:
  std::vector<ServerId> holders_;
};

}  // namespace scrutineer::node
