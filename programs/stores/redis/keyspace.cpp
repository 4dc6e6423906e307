#include "programs/stores/redis/keyspace.h"

#include <algorithm>
#include <span>

#include <fmt/ranges.h>
#include <re2/re2.h>

namespace scrutineer::redis {
namespace {

using nlohmann::json;

// Returns a free name that an expression can use: locks:a becomes locks_a.
std::string name_in_view(std::string name, const json& view) {
  static const RE2 ends("^[^A-Za-z]+|[^A-Za-z0-9]+$"), gaps("[^A-Za-z0-9]+");
  RE2::GlobalReplace(&name, ends, "");
  RE2::GlobalReplace(&name, gaps, "_");
  while (name.empty() || name == "term" || name == "write_term" || view.contains(name))
    name.insert(0, "key_");
  return name;
}

// A token may be any word after the key, or after the number of a script's keys.
bool carries(const Words& command, int token) {
  const std::size_t first =
      std::min<std::size_t>(command[0].starts_with("EVAL") ? 3 : 2, command.size());
  const std::size_t end =
      command[0] == "SET" ? std::min(first + 1, command.size()) : command.size();
  return std::ranges::count(std::span(command).subspan(first, end - first), std::to_string(token)) >
         0;
}

}  // namespace

bool names_key(const std::vector<Words>& commands, const std::string& name) {
  return std::ranges::any_of(commands, [&](const Words& one) {
    return std::ranges::count(one, name) > 0 || script_of(one).find(name) != name.npos;
  });
}

bool Keyspace::may_be_lease(const Keys::value_type& entry) const {
  const bool is_named = setup.lease && !setup.lease->empty();
  return is_named ? entry.first.first == setup.lease : entry.second.left.has_value();
}

const Key* Keyspace::lease() const {
  const auto found = std::ranges::find_if(keys, [&](const auto& one) { return may_be_lease(one); });
  return found == keys.end() ? nullptr : &found->second;
}

ServerId Keyspace::holder() const { return lease() == nullptr ? no_server : lease()->writer; }

stores::Grant Keyspace::grant() const {
  stores::Grant grant{holder()};
  if (lease() != nullptr && lease()->left) grant.left = std::chrono::milliseconds(*lease()->left);
  for (const auto& one : keys) {
    if (may_be_lease(one))
      grant.is_ambiguous |= !std::exchange(grant.name, one.first.first).empty();
  }
  return grant;
}

Keyspace::Outcome Keyspace::apply(const Call& call, const Keys& written) {
  Outcome outcome;
  const Counters before = setup.protects && !written.empty() ? counters() : Counters();
  bool has_won = false;
  for (const auto& entry : written) {
    if (entry.first.first == setup.protects) outcome.write = true;
    const Key old = std::exchange(keys[entry.first], entry.second);
    if (entry.second.type == "none") keys.erase(entry.first);
    if (entry.second.type == "none" || !may_be_lease(entry)) continue;
    Key& key = keys[entry.first];
    const bool is_new = old.writer == no_server || old.parts != key.parts;
    key.writer = is_new ? call.node : old.writer;
    has_won |= is_new;
    outcome.renews |= old.left && old.left < key.left && old.writer == key.writer;
  }
  if (!setup.protects) return outcome;
  if (has_won) note_tokens(before, call.node);
  if (outcome.write) write_term_ = has_won ? term_ : grant_of_write(call);
  for (const Words& one : call.commands) {
    if (std::ranges::count(one, *setup.protects) > 0) outcome.write = outcome.write.value_or(false);
  }
  // The reply to a write, or to a call about other data, says nothing of the lease.
  const bool shows_lease =
      !outcome.write && (call.may_read_lease || names_key(call.commands, setup.lease.value_or("")));
  if (has_won || (shows_lease && holder() == call.node)) outcome.grant = term_;
  return outcome;
}

Keyspace::Counters Keyspace::counters() const {
  static const RE2 small(R"((0|-?[1-9]\d{0,8}))");
  Counters all;
  for (const auto& [name, key] : keys) {
    const bool is_hash = key.type == "hash";
    if (name.first == setup.protects || (!is_hash && key.type != "string")) continue;
    for (std::size_t k = is_hash ? 1 : 0; k < key.parts.size(); k += 2) {
      if (int value = 0; RE2::FullMatch(key.parts[k], small, &value))
        all[escaped(name.first + " " + (is_hash ? key.parts[k - 1] : ""))] = value;
    }
  }
  return all;
}

void Keyspace::note_tokens(const Counters& before, ServerId winner) {
  const auto earlier = std::exchange(tokens_, {});
  ++term_;
  for (const auto& [name, value] : counters()) {
    if (value <= std::max(before.contains(name) ? before.at(name) : 0, 0)) continue;
    if (term_ > 1 && (!earlier.contains(name) || value <= earlier.at(name).back().first)) continue;
    if (term_ > 1) tokens_[name] = earlier.at(name);
    tokens_[name].emplace_back(value, winner);
  }
}

int Keyspace::grant_of_write(const Call& call) const {
  std::set<int> grants;
  for (const auto& [name, tokens] : tokens_) {
    for (int grant = 1; const auto& token : tokens) {
      const auto has_token = [&](const Words& one) { return carries(one, token.first); };
      if (token.second == call.node && std::ranges::any_of(call.commands, has_token))
        grants.insert(grant);
      ++grant;
    }
  }
  if (grants.empty()) return call.grant;
  // After a restart a node has heard of no grant, but its disk may have a token.
  const auto later = grants.upper_bound(call.grant);
  return *std::prev(later == grants.begin() ? grants.end() : later);
}

Keys Keyspace::pass(Milliseconds time, Milliseconds least) {
  Keys expired;
  for (auto entry = keys.begin(); entry != keys.end();) {
    const auto one = entry++;
    std::optional<Milliseconds>& left = one->second.left;
    if (left && (*left -= time) < least) expired.insert(keys.extract(one));
  }
  return expired;
}

json Keyspace::view() const {
  const auto ticks_of = [&](const Key& key) {
    return (key.left.value_or(0) + setup.tick - 1) / setup.tick;
  };
  json view = json::object();
  if (setup.protects) view = {{"term", term_}, {"write_term", write_term_}};
  if (setup.lease) {
    view["holder"] = holder() == no_server ? json() : json(fmt::format("n{}", holder()));
    view["ttl"] = lease() == nullptr ? 0 : ticks_of(*lease());
    return view;
  }
  for (const auto& [name, key] : keys) {
    const std::string shown = name_in_view(escaped(name.first), view);
    view[shown] = fmt::to_string(fmt::join(with_escapes(key.parts).get<Words>(), " "));
    if (ticks_of(key) > 0) view[shown + "_ttl"] = ticks_of(key);
  }
  return view;
}

json Keyspace::state() const {
  json state = {{"term", term_}, {"write_term", write_term_}, {"tokens", tokens_}};
  for (const auto& [name, key] : keys) {
    state[fmt::format("keys of database {}", name.second)][escaped(name.first)] = {
        {key.type, with_escapes(key.parts)},
        {"ms_left", key.left.value_or(0)},
        {"ttl_at_most", key.ttl_max},
        {"writer", key.writer}};
  }
  return state;
}

}  // namespace scrutineer::redis
