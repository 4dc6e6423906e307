#include "programs/stores/etcd/data.h"

#include <cmath>
#include <set>

#include "programs/stores/etcd/search_calls.h"

namespace scrutineer::stores::etcd {

Data::Data(const Options& options)
    : Data(options, json::parse(options.hello), json::parse(options.greeting)) {}

Data::Data(const Options& options, const json& hello, const json& greeting)
    : tree(Time(std::llround(greeting.at("etcd").value("epoch", 1.8e9) * 1e6))),
      tick_(options.tick),
      shows_sessions_(greeting.at("etcd").value("sessions", false)),
      nodes_(hello.value("nodes", std::vector<std::string>{"n1", "n2"})),
      puts_per_term_(std::max(hello.value("/settings/puts_per_term"_json_pointer, 2), 1)) {
  keys.fence = {greeting.at("etcd").value("lease", ""), greeting.at("etcd").value("protects", "")};
}

json Data::serve(std::string_view method, const json& request, ServerId node, int grant) {
  const auto lease = keys.leases.find(number_in(request, "ID"));
  if (method == "LeaseRevoke" && lease != keys.leases.end() && ticks_until(lease->second.end) == 1)
    ++revoked_;
  const auto known = std::ssize(keys.history);
  json response = keys.serve(method, request, node, grant);
  if (std::any_of(keys.history.begin() + known, keys.history.end(), std::mem_fn(&Entry::exists)))
    ++puts_;
  return response;
}

json Data::take(const json& request) {
  json answer = json::object();
  if (request.at("type") == "start") answer["renews"] = false;
  if (request.at("type") == "tick") advance(keys.now + tick_);
  if (request.at("type") == "deliver") {
    const ServerId caller = node::server_named(request.at("src").get<std::string>());
    const auto run = [&](std::string_view method, const json& message, int grant) {
      const auto lease = keys.leases.find(number_in(message, "ID"));
      if (method == "LeaseKeepAlive" && lease != keys.leases.end() &&
          lease->second.end < keys.now + std::chrono::seconds(lease->second.ttl) &&
          !keys.keys_of(lease->first).empty())
        answer["renews"] = true;
      return serve(method, message, caller, grant);
    };
    json reply = reply_in_search(request.at("body"), caller, keys, run);
    answer["send"].push_back({{"dest", request.at("src")}, {"body", std::move(reply)}});
  }
  answer["state"] = state_in_search(keys, tick_);
  answer["state"]["revoked"] = revoked_;
  answer["view"] = view();
  return answer;
}

void Data::advance(Time now) {
  if (now / tick_ != keys.now / tick_) revoked_ = 0;
  keys.advance(now);
  tree.advance(now);
}

std::optional<Time> Data::next_timer() const {
  std::optional<Time> next;
  const auto offer = [&](Time time) { next = std::min(time, next.value_or(time)); };
  for (const auto& [id, one] : keys.leases) offer(one.end);
  for (const auto& [key, one] : tree.nodes) {
    if (one.end) offer(std::max(*one.end, keys.now));
  }
  return next;
}

Number Data::ticks_until(Time end) const {
  return std::max<Number>((end - keys.now + tick_ - Time(1)) / tick_, 0);
}

Data::Holding Data::oldest_key_with_ttl() const {
  Holding found;
  Number oldest = std::numeric_limits<Number>::max();
  const auto offer = [&](const std::string& key, Number age, Holding one) {
    if (age < oldest && key.starts_with(keys.fence.lease)) oldest = age, found = one;
  };
  for (const auto& [key, one] : tree.nodes) {
    if (one.end) offer(key, one.first_written, {one.writer, *one.end});
  }
  if (found.node != no_server) return found;
  for (const auto& [key, one] : keys.live) {
    if (const auto lease = keys.leases.find(one.lease); lease != keys.leases.end())
      offer(key, one.created, {lease->second.node, lease->second.end});
  }
  return found;
}

// The keys of one election share a folder.
Grant Data::grant() const {
  const auto [node, end] = oldest_key_with_ttl();
  Grant grant{node};
  if (node != no_server) grant.left = end - keys.now;
  std::set<std::string> elections;
  for (const auto& [key, one] : tree.nodes) {
    if (one.end && key.starts_with(keys.fence.lease)) elections.insert(key);
  }
  for (const auto& [key, one] : keys.live) {
    if (!keys.leases.contains(one.lease) || !key.starts_with(keys.fence.lease)) continue;
    elections.insert(key.substr(0, key.rfind('/')));
    grant.sessions.insert(keys.leases.at(one.lease).node);
  }
  grant.is_ambiguous = elections.size() > 1;
  return grant;
}

// The term grows with each counter that would otherwise grow for ever. So max_term bounds them all,
// and a report says when it does. Revisions and ids cannot be reused, because code calculates with
// revisions and puts ids into keys.
Number Data::term() const {
  Number granted = 0;
  for (const auto& one : keys.granted) granted += one.second;
  return std::max({granted, Number{std::ssize(keys.fence.grants)},
                   (puts_ + puts_per_term_ - 1) / puts_per_term_});
}

// A view has the same members in all states, because each new member makes a search start over.
json Data::view() const {
  if (!shows_sessions_) {
    const auto [node, end] = oldest_key_with_ttl();
    return {{"holder", node == no_server ? json() : json("n" + std::to_string(node))},
            {"ttl", ticks_until(end)}};
  }
  json view = {{"term", term()},
               {"revision", keys.revision()},
               {"revoked", revoked_},
               {"keys", json::object()}};
  if (keys.fence.is_on()) view["write_term"] = keys.fence.write_term;
  for (const auto& [key, one] : keys.live) {
    const std::string name = json::parse(node::text_of_json(key));
    view["keys"][name] = text_on_wire(one.value);
  }
  for (const std::string& name : nodes_) {
    Time end{};
    for (const auto& [id, one] : keys.leases) {
      if (one.node == node::server_named(name)) end = std::max(end, one.end);
    }
    view[name + "_ttl"] = ticks_until(end);
  }
  return view;
}

}  // namespace scrutineer::stores::etcd
