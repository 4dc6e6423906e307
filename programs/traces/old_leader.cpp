#include "programs/traces/old_leader.h"

#include <algorithm>

#include "programs/wire/sites.h"

namespace scrutineer::node {
namespace {

using Change = Grants::Change;

std::vector<ServerId> leaders_at(const LeaseRun& run, std::size_t k) {
  std::vector<ServerId> all;
  for (ServerId i = 1; i <= run.rules.servers(); ++i) {
    if (run.leads(k, i)) all.push_back(i);
  }
  return all;
}

// A thread is at its usual place if it has waited there since before the last renewal, or only
// briefly, or again and again, or if a follower waits there too.
std::vector<Site> long_waits(const LeaseRun& run, const OldLeader& old, std::size_t renewal) {
  std::vector<Site> all, usual;
  const auto place_in = [](const std::vector<Site>& sites, const Site& site) {
    return std::ranges::find_if(sites, [&](const Site& other) { return other.is_at(site); });
  };
  for (const Exchange& one : run.exchanges) {
    if (one.server != no_server && one.server != old.node && !run.leads(one.step, one.server))
      usual.insert(usual.end(), one.waiting.begin(), one.waiting.end());
    if (one.server != old.node || one.step > old.from || one.is_preview) continue;
    if (one.request.kind == Request::Kind::tick && one.waiting.empty()) continue;
    std::vector<Site> now = one.waiting;
    for (Site& site : now) {
      const auto same = place_in(all, site);
      std::tie(site.step, site.lane) =
          std::pair(same == all.end() ? one.step : same->step, at(old.node) - 1);
    }
    for (const Site& site : all) {
      if (site.step > renewal && place_in(now, site) == now.end()) usual.push_back(site);
    }
    all = std::move(now);
  }
  const double overlap = run.seconds_at(old.from);
  std::erase_if(all, [&](const Site& one) {
    const double length = overlap - run.seconds_at(one.step);
    return one.step < renewal || place_in(usual, one) != usual.end() || length < at_once ||
           4 * length < overlap - run.seconds_at(renewal);
  });
  // Work that has begun with the lease says less than a wait that has begun later.
  const auto is_first = [&](const Site& one) {
    return run.seconds_at(one.step) < run.seconds_at(renewal) + at_once;
  };
  if (!std::ranges::all_of(all, is_first)) std::erase_if(all, is_first);
  return all;
}

// The store has granted the lease of a node that begins to lead in this step.
std::size_t grant_behind(const LeaseRun& run, std::size_t k) {
  const StoryCall* const call = run.call_behind(k);
  return call != nullptr ? call->served : k;
}

void find_end_of_lease(const LeaseRun& run, const Grants& grants, OldLeader& old) {
  using enum Change::Kind;
  old.lease_end = old.from;
  if (!grants.changes.empty()) {
    const Change* const last =
        grants.last_of(old.node, old.from, {granted, freed, taken_away, lost, replaced, ended});
    if (last == nullptr || last->kind == granted) return;
    old.lease_end = last->step;
    if (last->kind != replaced) old.ending_call = last->call;
    return;
  }
  // Without a holder, the first change of the store that is not the leader's own ends its lease.
  const std::size_t grant = grant_behind(run, old.began);
  for (old.lease_end = grant + 1; old.lease_end <= run.last(); ++old.lease_end) {
    if (!run.changes_store(old.lease_end)) continue;
    const StoryCall* const call = run.call_behind(old.lease_end);
    if (call == nullptr || call->node != old.node) {
      if (old.ending_call == nullptr) old.ending_call = call;
      return;
    }
    old.ending_call = run.undoes(old.lease_end, grant) ? call : nullptr;
  }
  old.lease_end = old.from;
}

// While a node sleeps at one line and calls the store in vain from another, the sleeper is some
// other thread. The election is where the calls are.
Site site_that_holds_up(const LeaseRun& run, const OldLeader& old) {
  const Site& wait = old.waits.front();
  if (!wait.source_event.starts_with("waits for its timer")) return wait;
  for (const StoryCall& one : run.calls) {
    const std::size_t end = std::min(one.ended.value_or(old.from), old.from);
    if (one.node != old.node || one.served > 0 || run.story.transits[one.request].sent > old.from ||
        run.seconds_at(end) < run.seconds_at(wait.step) + at_once)
      continue;
    const std::optional<Site> sending = run.sending_of(one);
    if (!sending || is_in_library(*sending)) continue;
    const auto is_there = [&](const Site& other) { return other.is_at(*sending); };
    return std::ranges::any_of(old.waits, is_there) ? wait : *sending;
  }
  return wait;
}

// The mere passing of time ends the role of such a leader. A search stops before that, but shows
// that a node has become leader by storing a later time.
bool asks_clock(const LeaseRun& run, const OldLeader& old) {
  if (old.end <= run.last()) return run.passes_time[old.end];
  const std::optional<Site> site = run.site_at(old.began, old.node, "role");
  return site && site->source_event.find(" = now + ") != std::string::npos;
}

std::optional<Site> blamed_site(const LeaseRun& run, const Grants& grants, const OldLeader& old) {
  if (const Change* const wrong = grants.first_wrong_call()) return run.sending_of(*wrong->call);
  const StoryCall* const ending = old.ending_call;
  const bool is_lost =
      ending != nullptr && run.story.transits[ending->request].label == end_of_connection;
  if (ending != nullptr && ending->node == old.node && !is_lost) return run.sending_of(*ending);
  // A leader that asks its clock is wrong about the lease's end, wherever its threads are.
  if (old.began < old.from && !old.waits.empty() && !asks_clock(run, old))
    return site_that_holds_up(run, old);
  const bool has_failed_call = std::ranges::any_of(run.calls, [&](const StoryCall& one) {
    return one.node == old.node && one.ended > old.began && !one.is_answered;
  });
  if (grants.changes.empty() && !has_failed_call && ending != nullptr)
    return run.sending_of(*ending);
  std::optional<Site> site = run.site_at(old.began, old.node, "role");
  const StoryCall* const call = run.call_behind(old.began);
  if (call != nullptr && grants.holder_at(call->served) != old.node) {
    const std::optional<Site> sending = run.sending_of(*call);
    if (site && sending && site->file == sending->file) site->definition = sending->definition;
  }
  return site;
}

}  // namespace

std::optional<OldLeader> old_leader_of(const LeaseRun& run, const Grants& grants) {
  OldLeader old{.end = run.last() + 1};
  while (old.end > 0 && leaders_at(run, old.end - 1).size() < 2) --old.end;
  if (old.end == 0) return std::nullopt;
  for (old.from = old.end - 1; old.from > 0 && leaders_at(run, old.from - 1).size() > 1;)
    --old.from;
  const auto began = [&](ServerId i) {
    std::size_t k = old.from;
    while (k > 0 && run.leads(k - 1, i)) --k;
    return k;
  };
  std::vector<ServerId> both = leaders_at(run, old.from);
  std::ranges::sort(both, {}, [&](ServerId i) {
    return std::pair(i == grants.holder_at(old.from), grant_behind(run, began(i)));
  });
  std::tie(old.node, old.rival, old.began) = std::tuple(both[0], both[1], began(both[0]));
  const Change* const renewal =
      grants.last_of(old.node, old.from, {Change::Kind::granted, Change::Kind::renewed});
  old.waits = long_waits(run, old, renewal != nullptr ? renewal->step : old.began);
  find_end_of_lease(run, grants, old);
  old.blamed = blamed_site(run, grants, old);
  return old;
}

}  // namespace scrutineer::node
