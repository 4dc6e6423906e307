#include "programs/stores/redis/calls.h"

#include <re2/re2.h>

#include "programs/stores/redis/comparisons.h"
#include "programs/stores/redis/refusals.h"
#include "programs/wire/reading.h"

namespace scrutineer::redis {
namespace {

using nlohmann::json;

std::int64_t in_seconds(Milliseconds time) { return (time + 500) / 1000; }

Words command_of(const json& call) {
  Words words = {in_capitals(unescaped(call.at("type")))};
  for (const json& word : node::member_of(call, "args")) words.push_back(unescaped(word));
  if (call.contains("script"))
    words.insert(words[0] == "SCRIPT" ? words.end() : words.begin() + 1, unescaped(call["script"]));
  return words;
}

bool mentions(const std::vector<Words>& commands, const RE2& pattern) {
  return std::ranges::any_of(commands, [&](const Words& command) {
    return std::ranges::any_of(command,
                               [&](const auto& one) { return RE2::PartialMatch(one, pattern); });
  });
}

json reply_with(const Value& value) {
  return {{"type", "Reply"}, {"value", with_escapes(value.plain)}, {"resp", escaped(value.bytes)}};
}

// A real call falls between two ticks, so the server gets the keys with slightly other ttls:
//
// - TTL rounds to seconds. The caller chooses by `rounds` whether it sees a bit less or more than
//   is left, but the number never rises unless the key gets a new ttl.
// - A moment has passed since any earlier call, so for GT an equal ttl ends later.
Keys as_seen(Keys keys, const std::vector<Words>& commands, const json& rounds, Milliseconds tick) {
  static const RE2 greater(R"((?i)^gt$|["']gt["'])", RE2::Latin1);
  const bool compares = mentions(commands, greater);
  for (auto& [name, key] : keys) {
    if (!key.left) continue;
    if (compares && key.left > 1) --*key.left;
    if (rounds.is_null()) continue;
    const Milliseconds shift =
        rounds.get<int>() * std::min<Milliseconds>(tick - 1, rounds < 0 ? 501 : 500);
    const std::int64_t shown = std::min(in_seconds(*key.left + shift), key.ttl_max);
    if (shown != in_seconds(*key.left))
      key.left = std::clamp(*key.left, shown * 1000 - 499, shown * 1000 + 499);
    if (names_key(commands, name.first)) key.ttl_max = shown;
  }
  return keys;
}

// Undoes `as_seen` for a written key, unless it has got a new ttl. It may have another name.
void settle_ttl(Key& key, const Keys& before, const Keys& seen) {
  if (!key.left) return;
  key.ttl_max = in_seconds(*key.left);
  for (const auto& [name, one] : seen) {
    if (one.left != key.left || one.left == before.at(name).left) continue;
    std::tie(key.left, key.ttl_max) = std::pair(before.at(name).left, one.ttl_max);
    return;
  }
}

}  // namespace

json Calls::take(const json& request) {
  json answer = json::object();
  if (request.at("type") == "start") {
    answer["renews"] = false;
  } else if (request.at("type") == "tick") {
    // Redis keeps a key for one more millisecond, but one more tick would be far too long.
    break_watches(keyspace.pass(keyspace.setup.tick, 1));
    for (auto& [name, key] : keyspace.keys)  // A higher limit would have no effect.
      key.ttl_max = std::min(key.ttl_max, in_seconds(key.left.value_or(0) + 500));
    if (!is_search_) now_ += keyspace.setup.tick;
  } else {
    json reply;
    try {
      reply = serve(request.at("src"), request.at("body"), answer);
    } catch (const Obstacle& obstacle) {
      reply = {{"type", "Refused"}, {"what", obstacle.what()}, {"advice", obstacle.advice}};
    }
    answer["send"] = {{{"dest", request.at("src")}, {"body", reply}}};
  }
  // Two empty servers behave alike, so their addresses do not matter.
  if (keyspace.keys.empty() && watches_.empty()) address_.clear();
  answer["view"] = keyspace.view();
  if (!is_search_) return answer;
  json& state = answer["state"] = keyspace.state();
  state["server"] = address_;
  for (const auto& [owner, one] : watches_)
    state["watches"][owner] = {one.token, with_escapes(one.keys)};
  return answer;
}

json Calls::serve(const std::string& node, const json& body, json& answer) {
  if (body.contains("server")) check_address(address_, body.at("server"));
  std::vector<Words> commands;
  for (const json& one : body.value("commands", json::array({body})))
    commands.push_back(command_of(one));
  const Keyspace::Call call{node::server_named(node), body.value("grant", 0), commands};
  if (!body.contains("watch")) return run(call, body, answer);

  const std::string watch = body.at("watch");
  const std::string owner = node + " " + watch.substr(0, watch.find(' '));
  if (body.at("type") == "WATCH" && !body.contains("extends")) watches_[owner] = {watch, {}};
  const bool is_valid = watches_.contains(owner) && watches_.at(owner).token == watch;
  if (is_valid && body.at("type") == "WATCH") {
    watches_.at(owner).keys.insert(commands.at(0).begin() + 1, commands.at(0).end());
  } else if (is_valid) {
    watches_.erase(owner);
  }
  if (body.at("type") != "EXEC") return reply_with({"+OK\r\n", "OK"});
  if (is_valid) return run(call, body, answer);
  if (watches_.contains(owner))
    answer["bound"] = "an EXEC fails if another WATCH of its thread has overtaken it";
  answer["note"].push_back("a watched key has changed, so the transaction does nothing");
  json reply = reply_with({body.value("protocol", 2) == 3 ? "_\r\n" : "*-1\r\n", nullptr});
  if (keyspace.apply(call, {}).write) reply["write"] = false;
  return reply;
}

json Calls::run(const Keyspace::Call& call, const json& body, json& answer) {
  const Setup& setup = keyspace.setup;
  const Keys seen =
      as_seen(keyspace.keys, call.commands, node::member_of(body, "rounds"), setup.tick);
  const std::shared_ptr<Server> server = pool_.lend();
  server->set_clock((setup.epoch + now_) * 1000);
  server->restore(seen);
  json reply = reply_with(reply_of(*server, call.commands, body));
  Keys written = server->written_keys(seen, {body.value("db", 0)});
  for (auto& [name, key] : written) {
    settle_ttl(key, keyspace.keys, seen);
    if (key.parts.empty() && key.type != "none")
      throw Obstacle("a key of Redis has the type " + key.type, "a search has no state for it");
    if (is_search_ && key.left.value_or(0) % setup.tick != 0)
      return {{"type", "Refused"}, {"key", escaped(name.first)}, {"ttl", key.left.value_or(0)}};
  }
  for (auto& [name, key] : keyspace.keys) {
    key.ttl_max = seen.at(name).ttl_max;
    if (!body.contains("rounds") || !key.left || key.ttl_max * 1000 == key.left ||
        !names_key(call.commands, name.first))
      continue;
    const std::string text = fmt::format(
        "the store's clock rounds: TTL shows {} s for {}, since the call falls inside a "
        "second ({:g} s at this tick)",
        key.ttl_max, escaped(name.first), static_cast<double>(*key.left) / 1000);
    answer["note"].push_back({{"text", text}, {"why", true}});
  }
  break_watches(written);
  const Keyspace::Outcome outcome = keyspace.apply(call, written);
  if (outcome.renews) answer["renews"] = true;
  if (outcome.write) reply["write"] = *outcome.write;
  if (outcome.grant != 0) reply["grant"] = outcome.grant;
  return reply;
}

Value Calls::reply_of(Server& server, const std::vector<Words>& commands, const json& body) const {
  static const RE2 chance(R"(math\.random)", RE2::Latin1),
      dated(R"((?i)^[ep]xat$|["'][ep]xat["'])", RE2::Latin1);
  if (mentions(commands, chance))
    throw Obstacle("a script of Redis uses math.random", "a search cannot try each of its values");
  if (is_search_ && mentions(commands, dated)) check_denial("SET with a date", true);
  std::vector<Words> all = commands;
  for (Words& one : all) {
    one = with_comparison_as_script(std::move(one), server.installed);
    check_command(one, server.installed);
    // These would outlast the call's connection.
    if (one[0] == "MULTI" || one[0] == "AUTH" || one[0] == "HELLO" || one[0] == "RESET" ||
        one[0] == "QUIT")
      check_denial(one[0], true);
    if (one[0] == "INFO") one = instead_of_info(server.installed);
    // A client sends the text of each script that its node has loaded.
    if (one[0].starts_with("EVALSHA") && one.size() > 1) one[1].assign(40, '0');
  }
  if (body.contains("commands")) {
    all.insert(all.begin(), {"MULTI"});
    all.push_back({"EXEC"});
  }
  const std::string dates = is_search_ ? "-" : "+";
  server.ask({{"ACL", "SETUSER", "search", body.contains("rounds") ? "+ttl" : "-ttl",
               dates + "time", dates + "expireat", dates + "pexpireat"}});
  all.insert(all.begin(),
             {{"SELECT", std::to_string(body.value("db", 0))},
              {"HELLO", std::to_string(body.value("protocol", 2)), "AUTH", "search", "any"}});
  const std::unique_ptr<Connection> connection = server.connect();
  Value reply;
  for (const Words& one : all) {
    connection->send(bytes_of(one));
    reply = connection->next();
    check_reply(one, reply.plain, server.installed);
  }
  check_denial(server.denied_command(), true);
  if (reply.bytes.starts_with("-EXECABORT"))
    throw Obstacle("a command in a transaction of Redis has the wrong number of arguments",
                   "mend it");
  return reply;
}

void Calls::break_watches(const Keys& written) {
  for (const auto& [name, key] : written) {
    std::erase_if(watches_,
                  [&key = name.first](const auto& one) { return one.second.keys.contains(key); });
  }
}

}  // namespace scrutineer::redis
