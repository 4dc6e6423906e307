#include "audit/cluster/confusion.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

namespace scrutineer::audit {
namespace {

// Things that belong together, directly or by others.
class Groups {
 public:
  explicit Groups(std::size_t count) : next_(count) {
    std::iota(next_.begin(), next_.end(), std::size_t{0});
  }
  void join(std::size_t a, std::size_t b) { next_[of(a)] = of(b); }
  [[nodiscard]] std::size_t of(std::size_t a) const {
    while (next_[a] != a) a = next_[a];
    return a;
  }

 private:
  std::vector<std::size_t> next_;  // on the way to the one that stands for all
};

// A server that stands for elections is a member. So a log of one is too many if each member has
// its own: it is a part of one of these, or of another cluster.
bool is_stranger(const ClusterNode& node) {
  return !node.is_member && node.is_nameless &&
         std::ranges::any_of(node.facts, [](const Fact& fact) {
           return fact.kind == FactKind::candidate || fact.kind == FactKind::leader;
         });
}

class Confusion {
 public:
  Confusion(const Logs& logs, const Cluster& cluster, const Identities& who)
      : logs_(logs), cluster_(cluster), who_(who), members_(logs.members()) {}

  std::string find() const {
    if (logs_.groups.size() > 1) {
      return fmt::format(
          "the lines come from {} Raft groups, including {} and {}; accepted: one at a time",
          logs_.groups.size(), logs_.names.text_of(*logs_.groups.begin()),
          logs_.names.text_of(*logs_.groups.rbegin()));
    }
    std::string found = of_names();
    if (found.empty()) found = of_writers();
    if (!found.empty() || logs_.member_lists.size() < 2) return found;
    found = of_strangers();
    if (found.empty()) found = of_lists();
    return found.empty() ? of_clusters() : found;
  }

 private:
  // What was taken for a name can be a time, or a number of each line.
  [[nodiscard]] std::string of_names() const {
    const auto& nodes = cluster_.nodes;
    if (nodes.size() <= believed_servers_max) return "";
    return fmt::format(
        "{} server names were found, including {}, {} and {}; accepted: up to {}; --node-from says "
        "where the name is in a line",
        nodes.size(), nodes[0].name, nodes[1].name, nodes[2].name, believed_servers_max);
  }

  // Of a file whose lines do not say whose they are.
  [[nodiscard]] std::string of_writers() const {
    std::map<std::size_t, std::pair<Name, Name>> writers;  // by node: what one calls itself
    for (const OwnName& own : logs_.own_names) {
      if (who_.is_shared[own.file] || own.node != 0) continue;
      // A server keeps its name, and can get another address.
      Name id = logs_.names.text_of(own.own).find(':') == std::string::npos ? own.own : 0;
      for (const Member& member : members_) {
        if (member.id == own.own || member.address == own.own) id = member.id;
      }
      if (id == 0) continue;
      const auto [known, is_new] = writers.try_emplace(who_.node_of_file(own.file), id, own.own);
      if (known->second.first == id) continue;
      return fmt::format(
          "{} has lines of {} and {}, and the lines do not say which server wrote them; accepted: "
          "--node-from, or a file for each server",
          stem_of(logs_.files[own.file].path), logs_.names.text_of(known->second.second),
          logs_.names.text_of(own.own));
    }
    return "";
  }

  [[nodiscard]] std::string of_strangers() const {
    const auto& nodes = cluster_.nodes;
    const auto stranger = std::ranges::find_if(nodes, is_stranger);
    const bool is_one_too_many = std::ranges::all_of(
        nodes, [](const ClusterNode& node) { return node.has_log || !node.is_member; });
    if (stranger == nodes.end() || !is_one_too_many) return "";
    return fmt::format(
        "{0} does not say whose log it is, and every member already has a log; parts of one log "
        "need one name, like {0}.log.1 and {0}.log",
        stranger->name);
  }

  // Several programs on one host, each with its own cluster, say who the members are.
  [[nodiscard]] std::string of_lists() const {
    Groups groups(logs_.names.size());
    for (const auto& list : logs_.member_lists) {
      for (const Member& member : list) {
        groups.join(member.id, list.front().id);
        if (member.address != 0) groups.join(member.address, member.id);
      }
    }
    for (const ClusterNode& node : cluster_.nodes) {
      Name first = 0;
      for (const Fact& fact : node.facts) {
        if (fact.members == 0) continue;
        const Name member = logs_.member_lists[fact.members].front().id;
        if (first == 0) first = member;
        if (groups.of(member) == groups.of(first)) continue;
        return fmt::format(
            "the lines of {} come from two clusters: one has {}, the other has {}, and no list of "
            "members has both; accepted: one cluster at a time",
            node.name, logs_.names.text_of(first), logs_.names.text_of(member));
      }
    }
    return "";
  }

  [[nodiscard]] std::string of_clusters() const {
    Groups groups(cluster_.nodes.size() + 1);
    for (const auto& list : logs_.member_lists) {
      for (const Member& member : list) {
        groups.join(who_.known[member.id], who_.known[list.front().id]);
      }
    }
    std::size_t first = 0;
    for (std::size_t node = 1; node <= cluster_.nodes.size(); ++node) {
      const ClusterNode& one = cluster_.nodes[node - 1];
      if (!one.has_log || !one.is_member) continue;
      if (first == 0) first = node;
      if (groups.of(node) == groups.of(first)) continue;
      return fmt::format(
          "these are logs of several clusters: no list of members connects {} and {}",
          cluster_.nodes[first - 1].name, one.name);
    }
    return "";
  }

  const Logs& logs_;
  const Cluster& cluster_;
  const Identities& who_;
  std::vector<Member> members_;
};

}  // namespace

std::string confusion_in(const Logs& logs, const Cluster& cluster, const Identities& who) {
  return Confusion(logs, cluster, who).find();
}

NamesInUse::NamesInUse(const Logs& logs, const std::vector<Member>& members,
                       const std::vector<ClusterNode>& nodes, const std::vector<std::size_t>& known,
                       const std::vector<Name>& main)
    : in_lines_(nodes.size() + 1), of_log_(nodes.size() + 1) {
  std::set<Name> listed;
  std::set<std::string_view> texts;
  for (const Member& member : members) {
    listed.insert({member.id, member.address});
    texts.insert(logs.names.text_of(member.id));
  }
  const auto look = [&](Name name) {
    if (name == 0) return;
    Use& use = in_lines_[known[name]];
    use = std::max(use, listed.contains(name) ? Use::listed : Use::other);
  };
  for (const Name name : main) look(name);
  for (const OwnName& own : logs.own_names) look(own.own);
  for (std::size_t node = 1; node < of_log_.size(); ++node) {
    of_log_[node] = texts.contains(nodes[node - 1].name) ? Use::listed : Use::other;
  }
}

bool NamesInUse::says_other(std::size_t node) const {
  return in_lines_[node] == Use::other && std::ranges::count(in_lines_, Use::listed) > 0;
}

bool NamesInUse::is_called_otherwise(std::size_t node) const {
  return of_log_[node] == Use::other && std::ranges::count(of_log_, Use::listed) > 1;
}

}  // namespace scrutineer::audit
