// Evaluates the chosen properties after each step of a simulated run.
//
// The built-in properties are the same functions as in a search, and read a `Snapshot`. Only
// a user's own property needs the kit's values, which stay in memory. The watch merely raises a
// suspicion: the judge replays each finding's trace with the rules of a search.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>

#include "programs/properties/facts.h"
#include "programs/rules/rules.h"
#include "programs/simulation/cluster/reply.h"
#include "properties/property.h"

namespace scrutineer::simulation {

/// What the properties see of the cluster. Index 0 is the store.
struct Snapshot final : node::Facts {
  explicit Snapshot(int its_servers) : size(its_servers) {}

  int size;
  std::array<const View*, servers_max + 1> views{};
  std::array<node::Ballot, servers_max + 1> announcements{};
  ServerSet up, have_led;
  bool has_panicked = false;
  int most_leaders = 0;
  node::RegisterFlags flags;
  std::vector<Decided> commits;

  [[nodiscard]] const View& of(ServerId i) const { return *views[at(i)]; }

  [[nodiscard]] int servers() const override { return size; }
  [[nodiscard]] bool is_up(ServerId i) const override { return up.contains(i); }
  [[nodiscard]] bool has_panic() const override { return has_panicked; }
  // A partition is not a step. Its driver only withholds messages.
  [[nodiscard]] bool is_cut(ServerId, ServerId) const override { return false; }
  [[nodiscard]] bool leads(ServerId i) const override { return is_up(i) && of(i).status.leads(); }
  [[nodiscard]] std::uint64_t term(ServerId i) const override { return of(i).status.term; }
  [[nodiscard]] ServerId voted_for(ServerId i) const override { return of(i).vote; }
  [[nodiscard]] std::uint64_t commit(ServerId i) const override { return of(i).status.commit; }
  [[nodiscard]] const std::vector<node::LogEntry>& log(ServerId i) const override {
    return of(i).log;
  }
  [[nodiscard]] std::uint64_t start(ServerId i) const override { return of(i).log_start; }
  [[nodiscard]] std::int64_t store(std::string_view member) const override;
  [[nodiscard]] node::RegisterFlags clients() const override { return flags; }
  [[nodiscard]] int most_leaders_of_a_term() const override { return most_leaders; }
  [[nodiscard]] ServerSet past_leaders() const override { return have_led; }
  [[nodiscard]] const std::vector<Decided>& decided() const override { return commits; }
  [[nodiscard]] std::optional<node::Ballot> announced(ServerId i) const override {
    return announcements[at(i)];
  }
};

using WatchedProperty = Property<Snapshot>;

/// Converts a property of these rules. Returns nothing if it reads messages or history, which a
/// simulation does not keep in the kit's form. The result throws kit::RuleFault.
[[nodiscard]] std::optional<WatchedProperty> watched_form(
    const Property<kit::Cluster>& property, const std::shared_ptr<const node::Rules>& rules);

/// Watches one run.
class PropertyWatch {
 public:
  /// The properties must outlive the watch.
  PropertyWatch(const std::vector<WatchedProperty>& properties, int servers)
      : properties_(properties), now_(servers), before_(servers), is_decided_(properties.size()) {}

  /// One party's step. `view` must stay at its address for the whole run.
  struct Change {
    ServerId party;
    const View& view;
    const View& view_before;
    bool is_up;
    bool has_sent;  // The party has sent a message in the step in which it goes down.
    bool has_panicked;
  };
  /// Records a step. With `evaluates`, returns the properties that it is the first to decide.
  std::vector<std::size_t> see(const Change& change, bool evaluates);
  /// Records the end of a client's operation. Returns the properties that it is the first to
  /// decide.
  std::vector<std::size_t> see(const node::RegisterFlags& clients);
  /// Records that the peers may have heard of this ballot.
  void announce(ServerId i, const node::Ballot& ballot) { now_.announcements[at(i)] = ballot; }
  [[nodiscard]] bool has_led(ServerId i, std::uint64_t term) const {
    return elected_.contains(term) && elected_.at(term).contains(i);
  }

 private:
  void update_history(const Change& change);

  const std::vector<WatchedProperty>& properties_;
  Snapshot now_, before_;
  std::map<std::uint64_t, ServerSet> elected_;  // The key is the term.
  std::vector<bool> is_decided_;
};

}  // namespace scrutineer::simulation
