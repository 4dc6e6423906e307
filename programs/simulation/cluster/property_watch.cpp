#include "programs/simulation/cluster/property_watch.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "explorer/paths/shortening.h"
#include "programs/properties/property_list.h"
#include "programs/wire/json_text.h"

namespace scrutineer::simulation {
namespace {

kit::Value value_of(const node::Rules& rules, ServerId party, std::string_view view, bool is_up) {
  const node::Answer answer =
      node::read_answer(fmt::format(R"({{"view":{}}})", view), rules.program().dialect);
  if (!answer.fault.empty()) throw kit::RuleFault(answer.fault);
  if (const auto value = rules.value_showing(party, answer, is_up)) return *value;
  throw kit::RuleFault(fmt::format("a property of yours does not know the role {}", answer.role));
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

std::int64_t Snapshot::store(std::string_view member) const {
  if (views[0] == nullptr) return 0;
  const std::string_view text =
      node::member_in(node::parts_of(of(no_server).text), fmt::format(R"("{}")", member));
  std::int64_t number = 0;
  (void)std::from_chars(text.begin(), text.end(), number);
  return number;
}

std::optional<WatchedProperty> watched_form(const Property<kit::Cluster>& property,
                                            const std::shared_ptr<const node::Rules>& rules) {
  WatchedProperty one = rebound<Snapshot>(std::vector{property}, [rules](const Snapshot& snapshot) {
    return all_values_in(snapshot, *rules);
  })[0];
  if (const node::PropertyRow* const row = node::property_row(property.name)) {
    one.holds = row->holds;
    one.holds_on_step = row->holds_on_step;
  } else if (property.reads_messages || reads_history(property, *rules)) {
    return std::nullopt;
  }
  return one;
}

std::vector<std::size_t> PropertyWatch::see(const Change& change, bool evaluates) {
  const ServerId i = change.party;
  const bool is_first = now_.views[at(i)] == nullptr;
  SCRUTINEER_REQUIRES(is_first || now_.views[at(i)] == &change.view);
  // Copying the commits into the room that the last copy has left needs no allocation.
  before_ = now_;
  before_.views[at(i)] = &change.view_before;
  now_.views[at(i)] = &change.view;
  now_.has_panicked |= change.has_panicked;
  if (i != no_server) update_history(change);
  if (!evaluates) return {};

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
  now_.flags = clients;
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
  if (!change.is_up) {
    now_.up.erase(i);
    if (change.has_sent) announce(i, change.view_before.ballot());
    return;
  }
  now_.up.insert(i);
  const node::Ballot ballot = change.view.ballot();
  if (now_.leads(i)) {
    announce(i, ballot);
    elected_[ballot.term].insert(i);
    now_.have_led.insert(i);
    now_.most_leaders = std::max(now_.most_leaders, elected_[ballot.term].size());
  }
  const auto decide = [&](const node::LogEntry& one, std::uint64_t index) {
    const auto is_known = [&](const node::Facts::Decided& other) {
      return other.index == index && other.entry == one.entry && other.by <= ballot.term;
    };
    if (std::ranges::none_of(now_.commits, is_known))
      now_.commits.push_back({one.entry, index, ballot.term});
  };
  node::for_each_new_commit(
      before_.is_up(i) ? change.view_before.log_view() : node::LogView(), change.view.log_view(),
      before_.leads(i) && now_.leads(i) && before_.term(i) == ballot.term, decide);
}

}  // namespace scrutineer::simulation
