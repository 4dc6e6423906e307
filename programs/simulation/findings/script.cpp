#include "programs/simulation/findings/script.h"

#include <algorithm>
#include <climits>

#include <nlohmann/json.hpp>

#include "programs/simulation/runs/socket_driver.h"
#include "traces/json/place.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;

constexpr std::uint64_t time_max = std::uint64_t{1} << 52U;
constexpr auto claim_names =
    std::to_array<std::string_view>({"violation", "no recovery", "short tenure"});
constexpr auto kind_names = std::to_array<std::string_view>(
    {"start", "crash", "timer", "input",   "resume", "deliver", "fail",
     "serve", "drop",  "tick",  "lose",    "put",    "get",     "last get",
     "close", "break", "wait",  "receive", "arrive", "expire",  "trouble"});

// Calls visit(name, member) for each plain number of a step. The file leaves out a 0.
void for_each_number(auto& step, const auto& visit) {
  visit("id", step.id);
  visit("seed", step.seed);
  visit("key", step.key);
  visit("cause", step.cause);
  visit("nth", step.nth);
  visit("preempt", step.twist.preempt);
  visit("one_in", step.twist.one_in);
}

nlohmann::json step_json(const Step& step) {
  nlohmann::json json = {{"kind", kind_names.at(static_cast<std::size_t>(step.kind))},
                         {"node", step.node},
                         {"time", step.time.count()},
                         {"clock", (step.time + step.skew).count()}};
  for_each_number(step, [&](const char* name, std::uint32_t value) {
    if (value != 0) json[name] = value;
  });
  if (!step.input.empty()) json["input"] = step.input;
  if (!step.late.is_empty()) json["late"] = step.late.mask();
  if (step.twist.failure_at > 0)
    json[kit::operation_of(step.twist.failure)] = step.twist.failure_at;
  if (step.twist.has_crash_point) json["crash_point"] = true;
  if (step.twist.lets_others_first) json["others_first"] = true;
  if (step.is_copy) json["copy"] = true;
  if (step.may_stall) json["stall"] = true;
  if (step.is_automatic) json["automatic"] = true;
  if (step.trouble != Trouble()) {
    json.update({{"trouble", row_of(step.trouble.form).name},
                 {"length", step.trouble.length.count()},
                 {"delay", step.trouble.delay.count()}});
  }
  return json;
}

std::uint64_t number_at(const JsonPlace& place, std::uint64_t most) {
  if (place.is_missing()) return 0;
  const std::string accepted = fmt::format("an integer from 0 to {}", most);
  const nlohmann::json& value = place.value(accepted);
  if (!value.is_number_unsigned() || value > most) place.reject(accepted);
  return value;
}

ServerSet servers_at(const JsonPlace& place, int servers) {
  return ServerSet::from_mask(number_at(place, (1U << at(servers)) - 1));
}

Step step_at(const JsonPlace& place, int servers) {
  constexpr std::uint64_t number_max = std::uint64_t{1} << 31U;
  const auto flag = [&](const char* name) {
    return !place.member(name).is_missing() && place.member(name).boolean();
  };
  Step step{static_cast<Kind>(place.member("kind").choice(kind_names))};
  const bool may_lack_node = step.kind == Kind::start || step.kind == Kind::tick ||
                             step.kind == Kind::lose || step.kind == Kind::expire;
  step.node = place.member("node").integer(may_lack_node ? 0 : 1, servers);
  step.time = Time(number_at(place.member("time"), time_max));
  step.skew = Time(number_at(place.member("clock"), time_max)) - step.time;
  for_each_number(step, [&](const char* name, std::uint32_t& value) {
    value = static_cast<std::uint32_t>(number_at(place.member(name), number_max));
  });
  if (step.twist.preempt != 0) (void)place.member("one_in").integer(1, INT_MAX);
  if (step.kind == Kind::input || step.kind == Kind::cut)
    step.input = place.member("input").string();
  step.late = servers_at(place.member("late"), servers);
  for (const kit::StepVariant one : kit::step_failures) {
    if (const auto k = number_at(place.member(kit::operation_of(one)), number_max); k > 0)
      std::tie(step.twist.failure, step.twist.failure_at) =
          std::pair(one, static_cast<std::uint32_t>(k));
  }
  step.twist.has_crash_point = flag("crash_point");
  step.twist.lets_others_first = flag("others_first");
  step.is_copy = flag("copy");
  step.may_stall = flag("stall");
  step.is_automatic = flag("automatic");
  if (place.member("trouble").is_missing()) return step;
  std::array<std::string_view, trouble_rows.size()> forms;
  std::ranges::transform(trouble_rows, forms.begin(), &TroubleRow::name);
  step.trouble = {static_cast<Trouble::Form>(place.member("trouble").choice(forms)),
                  Time(number_at(place.member("length"), time_max)),
                  Time(number_at(place.member("delay"), time_max))};
  return step;
}

// Calls visit(name, member) for each time of the terms. The file leaves out "any".
void for_each_time(auto& terms, const auto& visit) {
  visit("length", terms.length);
  visit("slowest_call", terms.slowest_call);
  for (const Fault one : faults_of_time)
    visit(kit::row_of(one).key.data(), terms.demanded.all.at(static_cast<std::size_t>(one)));
}

nlohmann::json terms_json(const LeaseTerms& terms) {
  nlohmann::json json = {{"names_holder", terms.names_holder},
                         {"session", terms.goes_with_session}};
  for_each_time(terms, [&](const char* name, Time time) {
    if (time != Time::max()) json[name] = time.count();
  });
  return json;
}

LeaseTerms terms_at(const JsonPlace& place, bool has_sockets) {
  LeaseTerms terms;
  terms.names_holder = place.member("names_holder").boolean() && has_sockets;
  terms.goes_with_session = place.member("session").boolean();
  for_each_time(terms, [&](const char* name, Time& time) {
    const bool is_any = place.member(name).is_missing() && &time != &terms.length;
    time = is_any ? Time::max() : Time(number_at(place.member(name), time_max));
  });
  return terms;
}

// Returns whether the cluster has a message for the step.
bool find_message(const Cluster& cluster, Step& step) {
  std::optional<std::size_t> newest;
  for (step.message = cluster.messages.size(); step.message-- > 0;) {
    const Message& one = cluster.messages[step.message];
    const bool is_received = step.kind == Kind::deliver && one.to != no_server;
    if (one.key != step.key || step.node != (is_received ? one.to : one.from)) continue;
    if ((is_received && one.deliveries > 0 && !step.is_copy) || !cluster.allows(step)) continue;
    if (one.cause == step.cause && one.nth == step.nth) return true;
    if (!newest) newest = step.message;
  }
  step.message = newest.value_or(0);
  return newest.has_value();
}

}  // namespace

void Script::note(const Setup& setup) {
  std::tie(has_sockets, has_users_property, reads_store) =
      std::tie(setup.has_sockets, setup.has_users_property, setup.reads_store);
  terms = setup.terms;
  orphans_max = setup.faults_max[Fault::orphan];
  breaks_max = setup.faults_max[Fault::broken_connection];
}

// A stored run in ticks has the calls of the patched clients.
void Script::fit(Setup& setup) const {
  if (has_sockets && !setup.has_sockets)
    throw kit::Refusal("the trace is a run with sockets, and this program has none");
  setup.has_sockets = has_sockets;
  setup.terms = terms;
  if (!has_sockets) return;
  setup.has_users_property |= has_users_property;
  setup.reads_store |= reads_store;
  setup.faults_max[Fault::orphan] = orphans_max;
  setup.faults_max[Fault::broken_connection] = breaks_max;
}

std::string Script::json() const {
  nlohmann::json all = {{"claim", claim_names.at(static_cast<std::size_t>(claim))},
                        {"down", conditions.down.mask()},
                        {"silent", conditions.is_silent},
                        {"cut", nlohmann::json::array()},
                        {"cut_node", conditions.cut_node},
                        {"slow_node", conditions.slow_node},
                        {"slowdown", conditions.slowdown}};
  for (ServerId from = 1; from <= servers_max; ++from) {
    for (ServerId to = 1; to <= servers_max; ++to) {
      if (conditions.cut.contains(from, to)) all["cut"].push_back({from, to});
    }
  }
  if (has_sockets) {
    all["sockets"] = {{"reads_nodes", has_users_property},
                      {"reads_store", reads_store},
                      {"orphans", orphans_max},
                      {"breaks", breaks_max}};
  }
  if (conditions.lets_others_first) all["others_first"] = true;
  if (terms) all["lease"] = terms_json(*terms);
  for (const Step& step : has_sockets ? scripted_steps(steps) : steps)
    all["steps"].push_back(step_json(step));
  return node::text_of_json(all);
}

Script Script::of_json(const std::string& text, int servers, bool is_lease) {
  // The wrapping gives an error its whole path in the trace.
  const nlohmann::json document = {
      {"node", {{"simulation", {{"script", nlohmann::json::parse(text)}}}}}};
  const JsonPlace top(document), recording = top.member("node"),
                                 run = recording.member("simulation");
  const JsonPlace place = run.member("script"), cut = place.member("cut"),
                  steps = place.member("steps");
  Script script{static_cast<Claim>(place.member("claim").choice(claim_names))};
  if (const JsonPlace sockets = place.member("sockets"); !sockets.is_missing()) {
    script.has_sockets = true;
    script.has_users_property = sockets.member("reads_nodes").boolean();
    script.reads_store = sockets.member("reads_store").boolean();
    script.orphans_max = sockets.member("orphans").integer(0, INT_MAX);
    script.breaks_max = sockets.member("breaks").integer(0, INT_MAX);
  }
  if (const JsonPlace lease = place.member("lease"); !lease.is_missing())
    script.terms = terms_at(lease, script.has_sockets);
  Conditions& conditions = script.conditions;
  conditions.down = servers_at(place.member("down"), servers);
  conditions.is_silent = place.member("silent").boolean();
  conditions.lets_others_first =
      !place.member("others_first").is_missing() && place.member("others_first").boolean();
  conditions.cut_node = place.member("cut_node").integer(0, servers);
  conditions.slow_node = place.member("slow_node").integer(0, servers);
  conditions.slowdown = place.member("slowdown").integer(100, 1000);
  for (std::size_t k = 0; k < cut.size("an array of links"); ++k) {
    const JsonPlace link = cut.element(k);
    if (link.size("a link [from, to]") != 2) link.reject("a link [from, to]");
    conditions.cut.insert(link.element(0).integer(1, servers), link.element(1).integer(1, servers));
  }
  if (steps.size("an array of steps") == 0) steps.reject("at least one step");
  for (std::size_t k = 0; k < steps.size(""); ++k) {
    const Step& step = script.steps.emplace_back(step_at(steps.element(k), servers));
    const bool is_of_ticks = step.has_message() || step.kind == Kind::tick ||
                             step.kind == Kind::close || step.kind == Kind::cut;
    if (script.has_sockets ? is_of_ticks : step.kind >= Kind::wait)
      steps.element(k).reject("a step that this kind of run has");
    const std::size_t first = k + (is_lease ? 0 : 1);
    const bool is_start = step.kind == Kind::start;
    if (first <= at(servers) ? !is_start || at(step.node) != first
                             : is_start && step.node == no_server)
      steps.element(k).reject(
          "the first start of each party, in their order and before all other steps");
  }
  return script;
}

// If a timer comes later than it did, all later steps keep their distance from it.
void replay(Cluster& cluster, const Steps& steps, FunctionRef<bool()> is_enough) {
  SCRUTINEER_REQUIRES(cluster.steps.empty());
  if (cluster.setup.has_sockets) return SocketDriver(cluster, {}, 1).replay(steps, is_enough);
  Time shift{};
  for (auto one = steps.begin(); one != steps.end() && !cluster.is_over() && !is_enough(); ++one) {
    Step step = *one;
    step.time = cluster.setup.is_lease ? Time() : step.time + shift;
    if (step.has_message() && !find_message(cluster, step)) continue;
    if (cluster.take(std::move(step))) shift = cluster.now - one->time;
  }
}

void replay(Cluster& cluster, const Steps& steps) {
  replay(cluster, steps, [] { return false; });
}

}  // namespace scrutineer::simulation
