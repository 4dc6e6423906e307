#include "programs/simulation/runs/warnings.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "programs/wire/json_text.h"
#include "programs/wire/operations.h"
#include "traces/explain/wording.h"
#include "traces/story/sequel.h"

namespace scrutineer::simulation {
namespace {

std::string_view named_leader(const Cluster& cluster, ServerId i) {
  return node::member_in(node::parts_of(cluster[i].view.text), R"("leader")");
}

// A follower may name nobody.
bool has_wrong_name(const Cluster& cluster) {
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    if (!cluster[i].is_up || cluster.stops.is_stopping(i) || cluster.removed.contains(i)) continue;
    const ServerId named =
        node::server_named(text_in(named_leader(cluster, i)), cluster.setup.servers);
    if (named != no_server && !cluster.leads(named) && !cluster.leads(i)) return true;
  }
  return false;
}

void observe_stops(const Baseline& baseline, const Setup& setup, Observations& all) {
  const auto& stops = baseline.habits.stops;
  if (std::ranges::any_of(stops, [](const auto& one) { return one.second.frees_lease; }))
    all.note(stop_frees_lease, "");
  if (!stops.contains(std::string(node::stop_operation)) || !setup.program.reports_waits()) return;
  all.note(stop_ends_threads, baseline.threads_after_stop.empty()
                                  ? ""
                                  : fmt::format("threads are left after stop: {}",
                                                fmt::join(baseline.threads_after_stop, "; ")));
}

}  // namespace

Remark warning(std::string topic, std::string text) {
  Remark remark = notice(std::string(recovers_name), std::move(text));
  remark.kind = Remark::Kind::warning;
  remark.topic = std::move(topic);
  return remark;
}

void Observations::note(const Achievement& achievement, std::string text) {
  if (text.empty()) return tested.push_back(&achievement);
  remarks.push_back(warning(std::string(achievement.name), std::move(text)));
}

Observations observations_of(const Baseline& baseline, const Setup& setup) {
  Observations all;
  all.note(steady_leader, baseline.tenure_warning(setup));
  if (baseline.resigns()) all.note(cut_off_leader_resigns, "");
  if (baseline.lone_tenure) {
    all.note(cut_off_leader_resigns,
             "a leader that is cut off does not resign: it still leads after " +
                 setup.text_of(*baseline.lone_tenure));
  }
  if (!baseline.outsiders.is_empty()) {
    all.remarks.push_back(warning("outsiders", "even without faults, the cluster stays without " +
                                                   listed(node_names(baseline.outsiders))));
  }
  if (baseline.vacancy) {
    all.remarks.push_back(warning("vacancy", "a leader that crashes is not replaced within " +
                                                 setup.text_of(*baseline.vacancy)));
  }
  if (baseline.elects_alone == true) all.note(one_node_elects, "");
  if (baseline.elects_alone == false) {  // Many services never run alone.
    all.note(one_node_elects, "a cluster of one node elects nobody");
    all.remarks.back().kind = Remark::Kind::caveat;
  }
  if (baseline.survives_lost_call == true) all.note(survives_lost_call, "");
  if (baseline.survives_lost_call == false) {  // Many leaders resign at their first failure.
    all.note(survives_lost_call, "one call without an answer deposes the leader");
    all.remarks.back().kind = Remark::Kind::caveat;
  }
  observe_stops(baseline, setup, all);
  return all;
}

void observe_run(const Cluster& cluster, Observations& all) {
  if (cluster.connections) {
    const std::string& call = cluster.connections->busy_call;
    all.note(no_busy_loop,
             call.empty() ? "" : "a busy loop: a node repeats this call without a pause: " + call);
  }
  if (cluster.connections && cluster.connections->has_seen_work) {
    const std::string& call = cluster.connections->work_of_standby;
    all.note(only_leaders_write, call.empty() ? "" : "a node that has never led writes: " + call);
  }
  if (cluster.stops.has_left_grant) {
    all.note(
        stop_frees_lease,
        "a stop leaves the lease behind if it comes while the node takes it, or after a fault");
  }
  if (cluster[1].view.has_members) {
    all.note(only_members_stand,
             cluster.standing_outsider == no_server
                 ? ""
                 : "a node stands for election, although it knows that it is no member");
  }
}

void observe_followers(Driver& driver, Observations& all) {
  const Cluster& cluster = driver.cluster;
  if (named_leader(cluster, 1).empty()) return;
  const Time span = 5 * driver.election;
  const std::uint64_t elections = cluster.elections;
  const bool is_right = driver.run_until(span, [&] { return !has_wrong_name(cluster); });
  if (cluster.elections != elections || cluster.is_over() || cluster.leaders().size() != 1) return;
  all.note(
      followers_name_leader,
      is_right
          ? ""
          : fmt::format("a follower still names a wrong leader {} after the cluster has recovered",
                        cluster.setup.text_of(span)));
}

}  // namespace scrutineer::simulation
