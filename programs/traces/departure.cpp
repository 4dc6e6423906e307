#include "programs/traces/departure.h"

#include <array>
#include <map>
#include <tuple>

#include <nlohmann/json.hpp>

#include "model/kit/condition.h"

namespace scrutineer::node {

bool is_same_step(const Exchange& one, const Exchange& other) {
  Request request = one.request;
  if (request.kind == Request::Kind::deliver || request.kind == Request::Kind::start)
    request.what = other.request.what;
  return one.server == other.server && request == other.request;
}

std::optional<Departure> departure_from(const Run& run, Program& program) {
  Run again = run;
  std::array<std::uint64_t, servers_max + 1> disks{};
  std::array<const Answer*, servers_max + 1> last{};
  // Maps a recorded message, by its sender, receiver and body, to the body that it has now.
  std::map<std::tuple<ServerId, ServerId, std::uint64_t>, std::uint64_t> bodies;
  std::optional<Departure> found;
  const auto depart = [&](const Exchange& one, const std::string& text) {
    if (!found && !text.empty()) {
      found = {one.step, program.dialect.environment.name_of(one.server) + " " + text};
    }
  };
  const auto prepare = [&](Exchange& one) {
    if (one.request.kind == Request::Kind::start) one.request.what = disks[at(one.server)];
    if (one.request.kind == Request::Kind::deliver) {
      const auto body = bodies.find({one.request.server, one.server, one.request.what});
      if (body != bodies.end()) one.request.what = body->second;
    }
    if (one.request.kind == Request::Kind::client && !last[at(one.server)]->takes_clients)
      depart(one, "no longer takes clients");
    if (one.request.kind != Request::Kind::input) return;
    const auto name = nlohmann::json::parse(kit::datum_of(one.request.what).json);
    const Answer& now = *last[at(one.server)];
    if (now.inputs.contains(name) || now.signals.contains(name)) return;
    depart(one, "no longer offers this input");
  };
  const auto compare = [&](const Exchange& one) {
    const Answer& now = *(last[at(one.server)] = one.answer);
    if (!now.fault.empty()) throw kit::Refusal("the node program's answer is wrong: " + now.fault);
    const Answer& old = *run[static_cast<std::size_t>(&one - again.data())].answer;
    const std::string difference = visible_difference(now, old, one.is_preview);
    if (!difference.empty()) depart(one, "now does otherwise: " + difference);
    if (one.crash_point > now.crash_points.size()) depart(one, "no longer has this crash point");
    if (found) return false;
    if (one.is_preview) return true;
    const std::vector<Sent> recorded = old.sent_by_receiver(), sent = now.sent_by_receiver();
    for (std::size_t k = 0; k < std::min(recorded.size(), sent.size()); ++k)
      bodies[{one.server, sent[k].to, recorded[k].body}] = sent[k].body;
    disks[at(one.server)] =
        one.crash_point == 0 ? now.disk : now.crash_points[one.crash_point - 1].disk;
    if (one.crash_point == 0) return true;
    if (old.crash_points.at(one.crash_point - 1).sent !=
        now.crash_points[one.crash_point - 1].sent) {
      depart(one, "has now sent other messages by this crash point");
    }
    return !found;
  };
  program.execute(again, prepare, compare);
  return found;
}

}  // namespace scrutineer::node
