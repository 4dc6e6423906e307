#include "programs/simulation/findings/setback_story.h"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/simulation/runs/idle_leader.h"
#include "programs/traces/blame.h"
#include "programs/wire/sites.h"
#include "traces/explain/wording.h"
#include "traces/formats/source.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;

// A line of the user's code, with a sentence about it.
struct Clue {
  std::optional<Site> site = {};
  std::string sentence = {};
};

std::optional<Site> site_of(const Cluster& cluster, const Event& event, const std::string& member) {
  std::vector<Site> sites = notes_of(event, cluster.setup).sites;
  if (sites.empty() || event.party == no_server) return std::nullopt;
  // A handler decides early, and its last lines only pass the answer on.
  if (member.empty()) std::ranges::reverse(sites);
  Site site = node::best_site(sites, {0, member});
  if (node::is_in_library(site)) return std::nullopt;
  site.lane = at(event.party) - 1;
  return site;
}

// The older of two leaders should have given way. This finds what it does instead, or else the line
// that has made the other one leader.
Clue clue_of_two_leaders(const Cluster& cluster, std::span<const Event> late) {
  std::vector<ServerId> leaders = cluster.leaders();
  if (leaders.size() < 2) return {};
  std::ranges::stable_sort(leaders, {}, [&](ServerId i) { return cluster[i].leads_since; });
  for (const Event& event : late) {
    const bool calls = Reply::of(event.answer).send.size() > 2 || !event.traffic.sent.empty();
    if (!cluster.setup.is_lease || event.party != leaders[0] || !calls) continue;
    if (const auto site = site_of(cluster, event, node::changes_network)) {
      return {site, fmt::format("n{} repeats its call at {}, and never notices that n{} leads too.",
                                leaders[0], place_text(*site), leaders[1])};
    }
  }
  Clue clue;
  bool has_led = false;
  for (const Event& event : cluster.events) {
    if (event.party != leaders.back()) continue;
    const bool leads = View::of(event.view).status.leads();
    if (!std::exchange(has_led, leads) && leads) clue.site = site_of(cluster, event, "role");
  }
  return clue;
}

// Finds a leader that gives up at a timer of its own, although nobody has deposed it.
Clue clue_of_resignation(const Cluster& cluster, std::span<const Event> late) {
  std::array<bool, servers_max + 1> has_led{};
  for (const Event& event : late) {
    const bool leads = View::of(event.view).status.leads();
    const bool resigns = std::exchange(has_led[at(event.party)], leads) && !leads;
    if (!resigns || cluster.steps[event.step].kind != Kind::timer) continue;
    if (const auto site = site_of(cluster, event, "role"))
      return {site,
              fmt::format("n{} is elected, and resigns at {}.", event.party, place_text(*site))};
  }
  return {};
}

// Picks a request that keeps coming, preferably at the node that the conditions single out.
Clue clue_of_no_leader(const Cluster& cluster, std::span<const Event> late,
                       const Conditions& conditions) {
  std::map<std::uint32_t, Kind> kinds;
  std::map<std::uint32_t, int> deliveries;
  Clue clue;
  int best = -1;
  for (const Event& event : late) {
    const Step& step = cluster.steps[event.step];
    kinds[step.id] = step.kind;
    if (step.kind != Kind::deliver || cluster.setup.is_lease) continue;
    const Message& message = cluster.messages[step.message];
    if (message.reply_to ||
        ++deliveries[static_cast<std::uint32_t>(hash_of(message.kind, message.from, message.to))] <
            2)
      continue;
    const recovery::NodeStatus &from = cluster.statuses[at(message.from)],
                               &to = cluster.statuses[at(message.to)];
    const bool is_well = to.follows(from) && to.commit >= from.commit;
    const int weight =
        (is_well ? 0 : 8) + (kinds[step.cause] == Kind::timer ? 4 : 0) +
        (message.from == conditions.cut_node || message.to == conditions.slow_node ? 2 : 0) +
        (std::tie(from.last_term, from.entries) > std::tie(to.last_term, to.entries) ? 1 : 0);
    const auto site = weight > best && !is_well ? site_of(cluster, event, "") : std::nullopt;
    if (!site) continue;
    best = weight;
    clue = {site, fmt::format("n{} gets {} from n{} again and again, and handles it at {}.",
                              message.to, node::type_of_body(node::object_in(message.body)),
                              message.from, place_text(*site))};
  }
  return clue;
}

// Returns the line of the call that has first won an election, if a node has ever led.
std::optional<Site> site_of_campaign(const Cluster& cluster) {
  const auto won = std::ranges::find_if(
      cluster.events, [](const Event& one) { return View::of(one.view).status.leads(); });
  if (won == cluster.events.end()) return std::nullopt;
  for (const Event& event : std::span(cluster.events.begin(), won) | std::views::reverse) {
    if (event.party == won->party && !event.traffic.sent.empty())
      return site_of(cluster, event, node::changes_network);
  }
  return std::nullopt;
}

// Finds the last call of a whole client that the store has answered, such as with NOSCRIPT. A watch
// or a poll goes on as well, so the campaign comes first.
Clue clue_of_last_call(const Cluster& cluster, std::span<const Event> late) {
  const std::optional<Site> campaign = site_of_campaign(cluster);
  const auto is_campaign = [&](const std::optional<Site>& site) {
    return campaign && site && site->is_at(*campaign);
  };
  std::map<int, std::pair<const Event*, std::string>> requests;
  Clue clue;
  for (const Event& event : late) {
    for (const node::Traffic::Packet& one : event.traffic.sent) {
      if (one.is_greeting) continue;
      if (one.request == 0) requests[one.number] = {&event, one.label};
      if (!requests.contains(one.request)) continue;
      const auto& [sending, label] = requests.at(one.request);
      const std::optional<Site> site = site_of(cluster, *sending, node::changes_network);
      if (is_campaign(clue.site) && !is_campaign(site)) continue;
      clue = {site, printable(fmt::format("n{} keeps sending {}, and gets {}.", one.node, label,
                                          one.label))};
    }
  }
  return clue;
}

Clue clue_of_spin(const Driver& driver, const recovery::Demand& demand) {
  const ServerId i = spinning_node(driver, demand);
  if (i == no_server) return {};
  const Spin& spin = *driver.cluster[i].spins.harmful(!demand.wants_one_leader);
  const Event event{.party = i, .answer = fmt::format(R"({{"note":{}}})", spin.note)};
  return {site_of(driver.cluster, event, ""),
          fmt::format("n{} never leaves the loop at {}, {}.", i, spin.place,
                      spin.blocks ? "and its other work waits for that loop"
                                  : "which it has entered as leader")};
}

// Returns nothing if the cluster recovers. It has new processes, unlike those that have failed.
std::optional<Clue> watch_stuck_cluster(const Context& context, Cluster& cluster,
                                        const Conditions& conditions, const Recovery& failure) {
  const auto driver = fault_free_driver(cluster, context.baseline.election, 1);
  driver->end_faults(conditions);
  if (await_recovery(*driver, context.baseline.demand, {.span = Patience::short_span / 2})
          .is_recovered)
    return std::nullopt;
  if (!failure.own_symptom.empty()) return Clue{.sentence = failure.fact};
  const std::size_t first = cluster.events.size();
  (void)watch_leaders(*driver, Patience::short_span / 2);
  const auto late = std::span(cluster.events).subspan(first);
  if (failure.has_spin) return clue_of_spin(*driver, context.baseline.demand);
  if (failure.has_two_leaders) return clue_of_two_leaders(cluster, late);
  if (failure.has_lasting_work) {
    return Clue{.sentence = fmt::format(
                    "After a calm loss of the lease, no thread stays at {}. Here, one does.",
                    listed({context.setup.habits.leaders_work.begin(),
                            context.setup.habits.leaders_work.end()}))};
  }
  const Clue resignation = clue_of_resignation(cluster, late);
  if (resignation.site) return resignation;
  return cluster.setup.has_sockets ? clue_of_last_call(cluster, late)
                                   : clue_of_no_leader(cluster, late, conditions);
}

}  // namespace

std::optional<Found> explained_setback(const Context& context, const Script& script,
                                       const Recovery& failure, bool is_last_fatal) {
  SCRUTINEER_REQUIRES(failure.has_failed() && failure.is_thorough);
  const Conditions& conditions = script.conditions;
  Cluster cluster(context.setup, {}, Use::confirmation);
  replay(cluster, script.steps);
  if (cluster.is_over()) return std::nullopt;
  const Tracer tracer(context, cluster, script);
  const std::optional<Clue> clue = watch_stuck_cluster(context, cluster, conditions, failure);
  if (!clue) return std::nullopt;
  const std::size_t last = tracer.recording.length();
  const std::string_view symptom = conditions.is_harsh() && failure.own_symptom.empty()
                                       ? "no majority hears a leader"
                                       : failure.symptom_text();
  // A stop that has gone wrong may end the recovery before it has counted the leaders.
  const bool has_two = (failure.has_two_leaders || failure.has_lasting_work) &&
                       (failure.own_symptom.empty() || cluster.leaders().size() > 1);
  Setback setback{
      conditions.down, conditions.is_silent,
      fmt::format("{} in {} of {} runs of {} with real timers", symptom,
                  has_two || failure.has_spin || !failure.own_symptom.empty() ? "each" : "any",
                  confirming_runs, failure.span)};
  if (failure.is_cut_short && !failure.own_symptom.empty()) setback.claim = symptom;
  setback.has_two_leaders = has_two && !failure.has_spin;
  if (is_last_fatal && last > 0)
    setback.why.push_back(
        {fmt::format("Step {} is the fatal one: before it, the cluster recovers.", last), {last}});
  recovery::explain_end_of_faults(setback, last, listed(conditions.clauses(context.setup.servers)));
  if (!clue->sentence.empty()) setback.why.push_back({clue->sentence, {}});
  for (const std::string& text : failure.sentences) setback.why.push_back({text, {}});
  if (conditions.is_harsh()) setback.claim += conditions.qualifier();

  std::optional<Found> found = tracer.of_setback(setback, clue->site);
  if (!found) return found;
  if (found->cause.symptom.empty())
    found->cause.symptom = fmt::format("{}{}", symptom, conditions.qualifier());
  found->cause.signature = failure.stuck_state;
  if (!failure.own_symptom.empty()) {
    found->cause.symptom = symptom;
    found->cause.ignores_line = true;
    if (!has_two && symptom != idle_leader &&
        (failure.late > recovery::Goal::nothing || failure.is_cut_short))
      found->cause.harm = Harm::broken_rule;
  }
  if (conditions.cut_node != no_server)
    found->advice =
        fmt::format("if your links never stay cut, say --set {}=false", node::lasting_cuts_key);
  if (conditions.lets_others_first)
    found->advice = "if your threads never race, say --set max_preemptions=0";
  if (conditions.slow_node != no_server)
    found->advice = fmt::format("if your timers never differ that much, say --set {}=1",
                                node::max_slowdown_key);
  return found;
}

std::optional<Found> short_tenure_finding(const Context& context) {
  const Baseline& baseline = context.baseline;
  if (!baseline.short_tenure || !baseline.has_heartbeats || context.setup.is_lease)
    return std::nullopt;
  Cluster cluster(context.setup, {}, Use::confirmation);
  const auto driver = fault_free_driver(cluster, baseline.election, 1);
  driver->start_all();
  const Tracer tracer(context, cluster, {Script::Claim::short_tenure});
  const Tenure tenure = watch_leaders(*driver, long_span, [&] { return cluster.elections > 2; });
  constexpr std::string_view symptom = "leaders keep being deposed without any fault";
  Setback setback{.claim =
                      fmt::format("{}, in each of {} runs with real timers", symptom, long_runs)};
  setback.why.push_back({fmt::format("In each of {} runs with real timers, and {}.", long_runs,
                                     baseline.tenure_warning(context.setup)),
                         {}});
  std::optional<Site> site;
  if (tenure.first_defection) {
    const Event& event = *std::ranges::find(cluster.events, *tenure.first_defection, &Event::step);
    site = site_of(cluster, event, "role");
    setback.why.push_back(
        {fmt::format("In one run, all nodes follow one leader until n{} becomes {} at {}.",
                     event.party, View::of(event.view).summary(),
                     context.setup.text_of(cluster.steps[event.step].time)),
         {}});
  }
  std::optional<Found> found = tracer.of_setback(setback, site);
  if (found) found->cause.symptom = symptom;
  return found;
}

}  // namespace scrutineer::simulation
