// The covering search: it finds a cover (`cover.h`) with far fewer members than there are states.
//
//   saturate   A state takes at once every step that keeps its core and only adds messages.
//   subsume    A state is dropped if a kept one covers it.
//   merge      Two states with one core and the same *live* messages, whose delivery changes the
//              core now, become one state with the messages of both.
//
// The first two reach exactly the reachable cores. The merge may reach more, so what the search
// meets is only a suspicion.
//
// The merge depends on the order. So workers expand a batch of a fixed size against the states of
// earlier batches, and the successors of one core are then kept in their order. Threads change
// nothing.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "checks/cover/cover.h"
#include "model/packed/table_work.h"
#include "properties/property.h"

namespace scrutineer::cover {

/// The cores from the initial one to a suspect, each as all its images.
using Trail = std::vector<std::vector<kit::World>>;

struct Suspicion {
  std::size_t property;
  Trail trail;  // its last core decides the property, or has a step that does
};

struct SearchCounts {
  std::uint64_t kept = 0;
  std::uint64_t cores = 0;
  std::uint64_t expanded = 0;
  std::uint64_t waiting = 0;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0;
  std::vector<std::uint64_t> levels;  // the kept states, by the steps that changed their core
  std::vector<std::uint64_t> steps;   // by kind of action, of the expanded states
};

/// Its functions throw what Rows::ask throws, and what properties throw.
class Search {
 public:
  /// All must outlive the search. REQUIRES: no message of the machine is ever lost.
  Search(const kit::Machine& machine, bool has_symmetry,
         std::span<const Property<kit::Cluster>> properties, kit::TableWork& work);
  ~Search();

  /// Expands one batch. Returns its first suspicion for each property that is still watched.
  [[nodiscard]] std::vector<Suspicion> advance();
  void stop_watching(std::size_t property);
  [[nodiscard]] bool is_closed() const;
  [[nodiscard]] SearchCounts counts() const;
  /// Gives its states away. REQUIRES: is_closed().
  [[nodiscard]] Cover take_cover();

 private:
  class Work;
  std::unique_ptr<Work> work_;
};

}  // namespace scrutineer::cover
