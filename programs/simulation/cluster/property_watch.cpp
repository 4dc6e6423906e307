#include "programs/simulation/cluster/property_watch.h"

#include <algorithm>

#include <fmt/format.h>
#include <boost/container/static_vector.hpp>

#include "explorer/paths/shortening.h"
#include "model/raft/world_view.h"
#include "programs/properties/client_properties.h"
#include "programs/properties/lease_properties.h"
#include "programs/properties/view_properties.h"
#include "properties/raft/property_list.h"

namespace scrutineer::simulation {
namespace {

// A step involves the terms of all nodes, and the earlier term of one node.
constexpr int ranks_max = servers_max + 1;

// A node of `Snapshot::ranked` has its ballot above two flags.
constexpr kit::Value up_flag = 1, leader_flag = 2, ballot_unit = 4;

raft::Server server_in(kit::Value node) {
  const node::Ballot ballot = node::Ballot::of(node / ballot_unit);
  return {(node & leader_flag) != 0 ? raft::Role::leader : raft::Role::follower,
          static_cast<std::uint8_t>(ballot.term),
          static_cast<std::uint8_t>(ballot.vote),
          {},
          (node & up_flag) != 0};
}

const kit::Cluster& ranked_in(const Snapshot& snapshot) { return snapshot.ranked; }

WatchedProperty of_raft(std::string_view name, int servers) {
  const auto reader = std::make_shared<const raft::WorldView::Reader>(
      raft::Settings{}, kit::Extent{servers, ranks_max}, server_in);
  const auto text = std::ranges::find(raft::property_texts(), name, &raft::PropertyText::name);
  return rebound<Snapshot>(std::vector{raft::property_of(*text, reader)}, &ranked_in)[0];
}

kit::Value value_of(const node::Rules& rules, ServerId party, std::string_view view, bool is_up) {
  const node::Answer answer =
      node::read_answer(fmt::format(R"({{"view":{}}})", view), rules.program().dialect);
  if (!answer.fault.empty()) throw kit::RuleFault(answer.fault);
  if (const auto value = rules.value_showing(party, answer, is_up)) return *value;
  throw kit::RuleFault(fmt::format("a property of yours does not know the role {}", answer.role));
}

// The properties of leases read so little that their values soon repeat.
kit::Cluster lease_values_in(const Snapshot& snapshot, const node::Rules& rules) {
  kit::Cluster cluster;
  cluster.seen = static_cast<std::uint8_t>(snapshot.have_led.mask());
  if (const std::uint64_t term = snapshot.of(no_server).write_term; term > 0)
    cluster.service[0] =
        value_of(rules, no_server, fmt::format(R"({{"write_term":{}}})", term), true);
  return cluster;
}

kit::Cluster all_values_in(const Snapshot& snapshot, const node::Rules& rules) {
  kit::Cluster cluster;
  for (ServerId i = 1; i <= snapshot.size; ++i)
    cluster.node[at(i)] = value_of(rules, i, snapshot.of(i).text, snapshot.is_up(i));
  if (rules.words().has_service)
    cluster.service[0] = value_of(rules, no_server, snapshot.of(no_server).text, true);
  return cluster;
}

bool reads_history(const Property<kit::Cluster>& property, const node::Rules& rules) {
  return std::ranges::any_of(property.reads, [&](std::string_view name) {
    return name == rules.record_name() || name == rules.mark_name() || name == "cut";
  });
}

}  // namespace

std::optional<WatchedProperty> watched_form(const Property<kit::Cluster>& property,
                                            const std::shared_ptr<const node::Rules>& rules) {
  const bool is_of_lease = node::is_lease_property(property.name);
  WatchedProperty one = rebound<Snapshot>(std::vector{property}, [=](const Snapshot& snapshot) {
    return (is_of_lease ? lease_values_in : all_values_in)(snapshot, *rules);
  })[0];
  const node::Offered* const offered = node::offered_property(property.name);
  if (property.name == node::linearizable) {
    one.holds = [](const Snapshot& snapshot) { return snapshot.clients.is_linearizable; };
  } else if (property.name == node::no_lost_write) {
    one.holds = [](const Snapshot& snapshot) { return !snapshot.clients.has_lost_write; };
  } else if (offered == nullptr) {
    if (property.reads_messages || reads_history(property, *rules)) return std::nullopt;
  } else if (offered->harm == Harm::panic) {
    one.holds = [](const Snapshot& snapshot) { return !snapshot.has_panic; };
  } else if (offered->holds != nullptr || offered->holds_on_step != nullptr) {
    one.holds = offered->holds;
    one.holds_on_step = offered->holds_on_step;
  } else {
    one = of_raft(property.name, rules->servers());
    one.stops_search = property.stops_search;
  }
  return one;
}

std::vector<std::size_t> PropertyWatch::see(const Change& change, bool evaluates) {
  const ServerId i = change.party;
  const bool is_first = now_.views[at(i)] == nullptr;
  now_.views[at(i)] = &change.view;
  before_.views = now_.views;
  before_.views[at(i)] = &change.view_before;
  before_.ballots = now_.ballots;
  before_.up = now_.up;
  now_.has_panic |= change.has_panicked;
  if (i != no_server) update_history(change);
  if (!evaluates) return {};

  rank_terms();
  std::vector<std::size_t> decided;
  for (std::size_t p = 0; p < properties_.size(); ++p) {
    if (is_decided_[p] || !is_decided(properties_[p], is_first ? nullptr : &before_, now_))
      continue;
    is_decided_[p] = true;
    decided.push_back(p);
  }
  return decided;
}

std::vector<std::size_t> PropertyWatch::see(const node::RegisterFlags& clients) {
  now_.clients = clients;
  std::vector<std::size_t> decided;
  for (std::size_t p = 0; p < properties_.size(); ++p) {
    if (is_decided_[p] || !node::is_client_property(properties_[p].name)) continue;
    is_decided_[p] = !properties_[p].holds(now_);
    if (is_decided_[p]) decided.push_back(p);
  }
  return decided;
}

void PropertyWatch::update_history(const Change& change) {
  const ServerId i = change.party;
  if (change.is_up) {
    now_.up.insert(i);
  } else {
    now_.up.erase(i);
    if (change.has_sent) announce(i, now_.ballots[at(i)]);
  }
  const node::Ballot& ballot = now_.ballots[at(i)] = change.view.ballot();
  // A crash may take back a ballot that no other node has heard of (`programs/rules/ballots.h`).
  if (before_.is_up(i) != change.is_up && ballot.may_follow(announced_[at(i)]))
    before_.ballots[at(i)] = ballot;
  if (!change.is_up) return;

  if (now_.leads(i)) {
    announce(i, ballot);
    elected_[ballot.term].insert(i);
    now_.have_led.insert(i);
  }
  const auto decide = [&](const node::LogEntry& one, std::uint64_t index) {
    const auto is_known = [&](const node::Logs::Decided& other) {
      return other.index == index && other.entry == one.entry && other.by <= ballot.term;
    };
    if (std::ranges::none_of(now_.decided, is_known))
      now_.decided.push_back({one.entry, index, ballot.term});
  };
  node::for_each_new_commit(
      before_.is_up(i) ? change.view_before.log_view() : node::LogView(), change.view.log_view(),
      before_.leads(i) && now_.leads(i) && before_.term(i) == ballot.term, decide);
}

// The Raft model has room for a few small terms, but its properties only compare them.
void PropertyWatch::rank_terms() {
  boost::container::static_vector<std::uint64_t, ranks_max> terms;
  for (ServerId i = 1; i <= now_.size; ++i) {
    for (const std::uint64_t term : {now_.ballots[at(i)].term, before_.ballots[at(i)].term}) {
      if (std::ranges::count(terms, term) == 0) terms.push_back(term);
    }
  }
  const auto rank_of = [&](std::uint64_t term) {
    return static_cast<unsigned>(
        std::ranges::count_if(terms, [&](auto other) { return other < term; }));
  };
  for (Snapshot* const one : {&before_, &now_}) {
    for (ServerId i = 1; i <= now_.size; ++i) {
      const node::Ballot ballot{rank_of(one->ballots[at(i)].term), one->ballots[at(i)].vote};
      one->ranked.node[at(i)] = ballot.number() * ballot_unit + (one->leads(i) ? leader_flag : 0) +
                                (one->is_up(i) ? up_flag : 0);
    }
  }
  now_.ranked.records = {};
  for (const std::uint64_t term : terms) {
    const auto leaders = elected_.find(term);
    for (ServerId i = 1; i <= now_.size && leaders != elected_.end(); ++i) {
      if (leaders->second.contains(i)) now_.ranked.records[at(i)] |= 1U << rank_of(term);
    }
  }
}

}  // namespace scrutineer::simulation
