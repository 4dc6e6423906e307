#include "programs/simulation/findings/recording.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "programs/traces/recording.h"
#include "programs/wire/json_text.h"
#include "programs/wire/sites.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;

node::Exchange notes_of(const Event& event, const Setup& setup) {
  node::Answer answer{.text = event.answer};
  answer.crash_points.resize(event.crash_point);
  node::Exchange one{.server = event.party,
                     .request = {},
                     .crash_point = event.crash_point,
                     .answer = &answer,
                     .log = event.log};
  node::read_notes(one, setup.program.command().folder);
  one.answer = nullptr;
  if (!event.waits.empty())
    one.waiting = node::sites_in({.text = event.waits}, 0, setup.program.command().folder);
  return one;
}

// Writes the exchanges, and their answers as a trace file has them.
class Recording::Writer {
 public:
  Writer(const Cluster& cluster, Recording& recording)
      : cluster_(cluster), recording_(recording), run_(recording.run_) {}

  std::vector<std::string> write() && {
    auto event = cluster_.events.begin();
    for (std::size_t k = 0; k < cluster_.steps.size(); ++k) {
      const Step& step = cluster_.steps[k];
      const bool may_be_idle =
          step.kind == Kind::timer || step.kind == Kind::wait || step.kind >= Kind::expire;
      if (may_be_idle && is_silent(*event, step) && k + 1 < cluster_.steps.size()) {
        if (event->party != no_server) nodes_[at(step.node)].silent_lines += event->request + '\n';
        ++event;
        continue;
      }
      if (k >= cluster_.setup.parties() && step.kind != Kind::lose) show(step);
      const auto first = event;
      for (; event != cluster_.events.end() && event->step == k; ++event) add(*event, step);
      for (const Event& one : std::span(first, event)) {
        if (!step.is_of_client() && has_success(one))
          recording_.shown_.push_back({.step = {.node = one.party}, .is_reply = true});
      }
    }
    // The rules look up one start for both, so a preview gets the answer of the real restart.
    for (const auto& [preview, restart] : restarts_) answers_[preview] = answers_[restart];
    std::vector<std::string> texts;
    for (const nlohmann::json& one : answers_) texts.push_back(node::text_of_json(one));
    return texts;
  }

 private:
  struct Node {
    std::size_t last = 0;  // This is the index of the node's last exchange.
    std::string view, silent_lines;
    std::vector<nlohmann::json> waiting;  // See `lines_of_waits`.
    nlohmann::json disk;  // Equal disks may start differently, so each crash gets a number instead.
    int preempted = 0;
  };

  [[nodiscard]] bool is_silent(const Event& event, const Step& step) const {
    const Reply reply = Reply::of(event.answer);
    return step.twist == Twist() && event.view == nodes_[at(event.party)].view &&
           event.traffic.event.empty() && event.traffic.sent.empty() &&
           event.traffic.lost.empty() && reply.send.size() <= 2 && reply.exit.empty() &&
           reply.panic.empty() && reply.gave_up.empty() && reply.replies.empty() &&
           lines_of_waits(event) == nodes_[at(event.party)].waiting;
  }

  // A step that only moves a leader's thread to another line is part of the trace.
  [[nodiscard]] static std::vector<nlohmann::json> lines_of_waits(const Event& event) {
    std::vector<nlohmann::json> lines;
    if (event.waits.empty()) return lines;
    for (const auto& one : node::object_in(event.waits).value("note", nlohmann::json()))
      lines.push_back(one.is_object() ? one.value("line", nlohmann::json()) : nlohmann::json());
    return lines;
  }

  [[nodiscard]] bool has_success(const Event& event) const {
    if (!cluster_.setup.speaks_of_clients || event.is_preview) return false;
    const Reply reply = Reply::of(event.answer);
    const std::string_view point =
        event.crash_point == 0 ? "" : node::parts_of(reply.crash_points).at(event.crash_point - 1);
    return std::ranges::any_of(reply.replies_before(point),
                               [](const node::ClientReply& one) { return !one.error; });
  }

  void show(const Step& step) {
    Shown& shown = recording_.shown_.emplace_back(Shown{step});
    shown.is_store_step = step.has_message() && cluster_.messages[step.message].to == no_server;
    if (!shown.is_store_step) return;
    shown.call_name = text_in(cluster_.messages[step.message].call_name);
    shown.call_body = node::number_of_text(cluster_.messages[step.message].body);
  }

  // A store with sockets has no requests on the wire. Its own steps count as those of n1.
  [[nodiscard]] node::Request request_at_store(const Step& step) const {
    if (step.kind == Kind::start) {
      return {.service = node::number_of_json(cluster_.setup.program.environment().service)};
    }
    return {node::Request::Kind::deliver, std::max(step.node, 1),
            node::number_of_json(nlohmann::json::object())};
  }

  [[nodiscard]] node::Request request_of(const Event& event, const Step& step) {
    const Node& own = nodes_[at(event.party)];
    std::string input = step.kind == Kind::cut ? "" : step.input;
    if (step.kind == Kind::timer)
      input = View::of(own.view).status.leads() ? "heartbeat" : "timeout";
    if (step.kind == Kind::timer && cluster_.setup.is_lease) input = "wake";
    if (step.kind == Kind::resume) input = "resume";
    if (step.kind == Kind::wait) input = "look";
    if (step.kind == Kind::receive) input = "socket";
    if (event.request.empty()) return request_at_store(step);
    if (step.kind == Kind::fail && !recording_.shown_.back().is_store_step) input = "fail";
    if (!input.empty() && !event.is_preview) {
      answers_[own.last]["inputs"].push_back(input);
      return {node::Request::Kind::input, no_server, node::number_of_json(input)};
    }
    nlohmann::json request = node::object_in(event.request);
    request.erase("fail");
    request["disk"] = own.disk;
    return node::Request::of(request);
  }

  [[nodiscard]] nlohmann::json answer_of(const Event& event) {
    Node& own = nodes_[at(event.party)];
    nlohmann::json whole = node::object_in(event.answer);
    if (!Reply::of(event.answer).panic.empty()) return {{"panic", whole["panic"]}};
    nlohmann::json answer = {{"view", node::object_in(event.view)}};
    if (event.is_preview) return answer;
    for (const char* name :
         {"send", "view_at_send", "due", "exit", "renews", "clients", "replies"}) {
      if (whole.contains(name)) answer[name] = whole[name];
    }
    if (event.party == no_server && whole.contains("inputs")) answer["inputs"] = whole["inputs"];
    own.preempted += whole.contains("preempted") ? 1 : 0;
    if (own.preempted > 0 && cluster_.setup.has_ticks()) answer["due"].push_back("resume");
    if (event.crash_point > 0) {
      const nlohmann::json& point = whole["crash_points"][event.crash_point - 1];
      answer["crash_points"] = {{{"sent", point.value("sent", 0)}, {"disk", own.disk = ++disks_}}};
      if (point.contains("replied")) answer["crash_points"][0]["replied"] = point["replied"];
    } else if (whole.contains("exit")) {
      answer["disk"] = own.disk = ++disks_;
    }
    return answer;
  }

  void add(const Event& event, const Step& step) {
    Node& own = nodes_[at(event.party)];
    if (step.kind == Kind::crash && !event.is_preview) {
      answers_[own.last]["disk"] = own.disk = ++disks_;
      return;
    }
    if (event.is_preview) std::tie(own.silent_lines, own.preempted) = std::pair("", 0);
    node::Exchange one = event.is_preview ? node::Exchange() : notes_of(event, cluster_.setup);
    one.step = recording_.shown_.size();
    one.server = event.party;
    one.request = request_of(event, step);
    one.is_preview = event.is_preview;
    one.crash_point = std::min<std::size_t>(event.crash_point, 1);
    one.line = std::exchange(own.silent_lines, {}) + event.request;
    add_twists(event, step, one);
    one.traffic = event.traffic;
    if (cluster_.setup.has_sockets) one.traffic.microseconds = step.time.count();
    if (!event.is_preview && one.step > 0) {
      recording_.shown_.back().request = one.request;
      if (step.kind == Kind::start) restarts_.emplace_back(own.last, run_.size());
      if (step.kind == Kind::resume) --own.preempted;
    }
    answers_.push_back(answer_of(event));
    own.view = event.view;
    own.waiting = lines_of_waits(event);
    own.last = run_.size();
    run_.push_back(std::move(one));
  }

  void add_twists(const Event& event, const Step& step, node::Exchange& one) const {
    const Twist& twist = step.twist;
    if (event.is_preview) {
      if (step.kind == Kind::crash && twist.has_crash_point) one.twists = {"with a power loss"};
      return;
    }
    if (twist.preempt != 0)
      one.twists.push_back(fmt::format("with {}", kit::row_of(Fault::preemption).name));
    if (twist.failure_at > 0)
      one.twists.push_back(
          fmt::format("with {}", kit::row_of(kit::step_variant_faults[twist.failure]).name));
    if (cluster_.setup.is_lease || one.step == 0) return;
    one.note.insert(
        0,
        fmt::format("its clock shows {:.4f} s{}{}", cluster_.setup.seconds(step.time + step.skew),
                    event.is_late ? ", and a timer is overdue" : "", one.note.empty() ? "" : "\n"));
  }

  const Cluster& cluster_;
  Recording& recording_;
  node::Run& run_;
  std::vector<nlohmann::json> answers_;  // Each exchange has one.
  std::array<Node, servers_max + 1> nodes_;
  std::vector<std::pair<std::size_t, std::size_t>> restarts_;
  int disks_ = 0;
};

Recording::Recording(const Cluster& cluster, const node::Vocabulary& words)
    : setup_(cluster.setup) {
  SCRUTINEER_REQUIRES(cluster.can_become_trace());
  nlohmann::json greeting = node::object_in(setup_.program.greeting());
  greeting.erase("reads");  // In a simulation, any call may become an orphan.
  if (!setup_.has_sockets) greeting.erase("sockets");
  greeting_ = node::text_of_json(greeting);
  node::Dialect dialect = setup_.program.dialect_for(setup_.servers);
  dialect.has_hashes = true;
  dialect.environment.reads.clear();
  dialect.environment.has_sockets = setup_.has_sockets;
  answers_ = std::make_shared<node::Program>(nullptr, "", dialect);
  node::load_answers(*answers_, run_, Writer(cluster, *this).write());

  // The user's properties may name any role or member.
  std::tie(words_.members, words_.roles, words_.service_members, words_.has_service) =
      std::tie(words.members, words.roles, words.service_members, words.has_service);
  for (const node::Transition* one : answers_->transitions())
    words_.add(*one, node::bounds_of_simulation(setup_.servers));
  words_.keeps_announced = words_.has("term");
  words_.has_clients |= words.has_clients;
  std::set<int> terms = {0}, led;
  for (auto one = run_.rbegin(); one != run_.rend(); ++one) {
    const auto term = static_cast<int>(one->answer->term);
    terms.insert(term);
    if (words_.leads(one->answer->role) && led.size() < kit::terms_max) led.insert(term);
  }
  words_.terms.assign(terms.begin(), terms.end());
  words_.led_terms.assign(led.begin(), led.end());
}

std::shared_ptr<node::CheckedProgram> Recording::program(node::SimulatedRun about) const {
  std::set<std::string> keys;
  for (const Setting& one : setup_.values.table()) keys.emplace(one.key);
  auto made = std::make_shared<node::CheckedProgram>(nullptr, greeting_, keys);
  made->keep(answers_, words_, run_, std::move(about));
  return made;
}

bool Recording::is_action_of(const Shown& shown, const kit::Action& action, const kit::World& world,
                             const node::Rules& rules, const kit::Machine& machine) {
  using Means = node::Meaning::Step;
  const Step& step = shown.step;
  const kit::ActionKinds& kinds = machine.kinds();
  const bool is_own_input = kinds.is_input(action.kind) && action.server == step.node;
  if (step.kind >= Kind::arrive) {
    return kinds.is_input(action.kind) && action.server == shown.request.server &&
           rules.meaning_of(kinds.input_of(action.kind)).step == Means::at_store;
  }
  if (shown.is_reply)
    return is_own_input && rules.meaning_of(kinds.input_of(action.kind)).step == Means::answer;
  if (step.kind == Kind::crash || step.kind == Kind::start)
    return action == kit::Action{step.kind == Kind::crash ? kinds.crash : kinds.restart, step.node};
  if (kinds.is_crash[action.kind] != step.twist.has_crash_point) return false;
  if (step.kind == Kind::deliver && !shown.is_store_step) {
    if (!kinds.is_delivery(action.kind)) return false;
    const kit::Envelope envelope = machine.envelope_of(action.message);
    return envelope.to == step.node && envelope.from == shown.request.server &&
           rules.message_fields().back().number_in(action.message) == shown.request.what;
  }
  if (!is_own_input) return false;
  const node::Meaning& meaning = rules.meaning_of(kinds.input_of(action.kind));
  if (step.kind == Kind::tick) return meaning.step == Means::tick && action.chosen == step.late;
  if (step.is_of_client()) return meaning.step == Means::call && meaning.call == step.call();
  if (step.kind == Kind::close) return meaning.step == Means::close;
  if (step.kind == Kind::cut)
    return meaning.step == Means::cut && rules.calls().names()[meaning.slot] == step.input;
  if (!shown.is_store_step)
    return meaning.step == Means::input && meaning.datum == shown.request.what;

  static const std::map<Kind, Means> means = {{Kind::serve, Means::serve},
                                              {Kind::deliver, Means::reply},
                                              {Kind::fail, Means::fail},
                                              {Kind::drop, Means::drop}};
  const bool may_stall = shown.request.caller == node::Request::Caller::lets_stall;
  if (meaning.step != (may_stall ? Means::stall : means.at(step.kind))) return false;
  if (!step.is_orphan) return meaning.slot == rules.calls().slot_of(shown.call_name);
  return rules.calls().is_orphan(meaning.slot) &&
         rules.pending_in(world.node[at(step.node)]).slots[meaning.slot].body == shown.call_body;
}

Path<served::Model> Recording::path(const node::Rules& rules, const kit::Machine& machine) const {
  Path<served::Model> path{{machine.initial(), {}}};
  for (const Shown& shown : shown_) {
    const kit::World world = state_after(path, path.steps.size());
    const auto takes = [&](const kit::Action& action) {
      if (!is_action_of(shown, action, world, rules, machine)) return false;
      std::optional<kit::World> next = machine.after(world, action);
      if (!next) return false;
      path.steps.emplace_back(action, *std::move(next));
      return true;
    };
    if (std::ranges::none_of(machine.actions_to_try(world), takes)) break;
  }
  return path;
}

}  // namespace scrutineer::simulation
