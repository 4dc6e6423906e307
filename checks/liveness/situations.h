// The reachable states as far as they matter to what can follow by calm steps.
//
// Idea: what can follow calmly is what a search finds where no crash and no cut is left. And where
// links are sets, more in flight never does harm: nobody has to deliver it. So the worst loss is
// that of everything, and a state without its messages and with all faults used up is a
// *situation*. There are few. The search that collects them is the ordinary one, with its threads,
// ranks and checkpoints. Where nothing may be lost, or links are queues, situations keep messages.
//
// For the same reason a failed link brings about nothing that working links would not, unless a
// node can tell that it has failed. Then the search runs without any, and each situation is taken
// with every set of links that may have failed.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <vector>

#include "checks/liveness/futures.h"
#include "checks/liveness/judges.h"
#include "checks/safety/packed_check.h"
#include "model/reduction/relative_terms.h"

namespace scrutineer::served {

/// One thread, but where a function says otherwise. It refers to what it is made of.
class Situations {
 public:
  using Packed = PackedSpace::State;

  /// Throws SettingError where terms cannot be relative.
  Situations(const Asked& asked, const Visit& visit);

  /// Returns why the search ended. Collective.
  StopReason collect() { return collect(asked_.options); }
  /// The same for a configuration with more terms than one that has collected them.
  StopReason take_over(const Situations& narrower);
  /// Ascending; one for all that differ in the names of servers.
  [[nodiscard]] const std::vector<Packed>& all() const { return all_; }

  /// Whether a state was left out though no node lags too far: see `lags_less`.
  [[nodiscard]] bool is_held_back() const { return is_held_back_; }

  /// A shortest way to a state that a loss makes one of these, ascending; nothing if none is found,
  /// and then `stop` says why. Collective.
  std::optional<Path<Model>> way_into(const std::vector<Packed>& some, StopReason& stop) const;

  // ---- any thread

  [[nodiscard]] const std::shared_ptr<const kit::Tables>& tables() const { return tables_; }
  [[nodiscard]] const kit::Reductions& reductions() const { return reduced_; }
  [[nodiscard]] const PackedSpace& space() const { return space_; }
  /// A state without what cannot matter, under the same names of servers.
  [[nodiscard]] Packed simplified(Packed state) const;
  /// Whether a state, as it is, is one of these situations, ascending.
  [[nodiscard]] bool is_one_of(const State& state, const std::vector<Packed>& some) const;
  void rename(Packed& simple) const { reduced_.rename(simple); }

 private:
  StopReason collect(const CheckOptions& options);
  [[nodiscard]] bool is_asked(const kit::Cluster& cluster) const;
  [[nodiscard]] std::vector<Packed> after_each_loss(const kit::Cluster& cluster) const;
  [[nodiscard]] std::vector<kit::LinkSet> cuts_to_add() const;
  [[nodiscard]] Outcome<kit::ReadableModel> search(
      const kit::Bounds& bounds, std::vector<Property<kit::Cluster>> sought,
      const CheckOptions& options, std::function<bool(const kit::Cluster&)> within) const;

  Asked asked_;
  const Visit& visit_;
  const kit::Machine& machine_;
  int losses_max_;
  bool keeps_messages_;
  std::shared_ptr<const kit::Tables> tables_;
  std::optional<kit::RelativeTerms> terms_;
  kit::Reductions reduced_;
  PackedSpace space_;
  std::vector<Packed> all_;
  std::atomic<bool> is_held_back_{false};
};

}  // namespace scrutineer::served
