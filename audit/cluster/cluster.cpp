#include "audit/cluster/cluster.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "audit/cluster/confusion.h"
#include "audit/cluster/copies.h"
#include "audit/cluster/repairs.h"

namespace scrutineer::audit {
namespace {

// Gives each file's lines to nodes, and finds out under which names others know them.
class ClusterFinder {
 public:
  explicit ClusterFinder(Logs& logs)
      : logs_(logs), members_(logs.members()), main_(logs.files.size()) {}

  Cluster find() {
    forget_sole_speaker();
    first_of_ = drop_copies(logs_);
    find_main_names();
    assign_lines();
    connect_names();
    add_silent_nodes();
    resolve_facts();
    const auto file_node = [&](std::uint32_t file) { return node_of_file(file); };
    cluster_.confusion = confusion_in(logs_, cluster_, {known_, is_shared_, file_node});
    sort_nodes();
    for (ClusterNode& node : cluster_.nodes) {
      order_files(logs_, node);
      order_sorted_lines(logs_, node);
      distrust_chosen_lines(logs_, node);
      order_parts(logs_, node.facts);
      drop_repeats(logs_, node.facts);
      put_starts_first(logs_, node);
      add_announced_lines(node);
    }
    const Time candidacy = shortest_candidacy(cluster_.nodes);
    for (ClusterNode& node : cluster_.nodes) tell_terms(node, candidacy);
    doubt_old_terms(cluster_.nodes);
    count_voters();
    note_unlogged_votes();
    return std::move(cluster_);
  }

 private:
  // Several servers can run on one host: a name that all files have tells none from another.
  void forget_sole_speaker() {
    if (logs_.speakers.size() != 1 || logs_.files.size() == 1) return;
    const auto plain = [&](Name name) { return logs_.speakers.contains(name) ? 0 : name; };
    for (Fact& fact : logs_.facts) fact.node = plain(fact.node);
    for (Mention& mention : logs_.mentions) mention.line.node = plain(mention.line.node);
    for (const OwnName& own : std::exchange(logs_.own_names, {})) {
      logs_.own_names.insert({own.file, plain(own.node), own.own});
    }
  }

  // The name that most lines of a file have; 0 where lines have none, or those of several nodes.
  void find_main_names() {
    std::vector<std::map<Name, std::size_t>> counts(logs_.files.size());
    for (const Fact& fact : logs_.facts) {
      if (fact.node != 0) ++counts[fact.place.file][fact.node];
    }
    const auto of_facts = counts;
    for (const Mention& mention : logs_.mentions) {
      const std::uint32_t file = mention.line.place.file;
      if (mention.line.node != 0 && of_facts[file].empty()) ++counts[file][mention.line.node];
    }
    const auto by_count = [](const auto& a, const auto& b) { return a.second < b.second; };
    for (std::size_t file = 0; file < counts.size(); ++file) {
      if (counts[file].empty()) continue;
      main_[file] = std::max_element(counts[file].begin(), counts[file].end(), by_count)->first;
    }
    is_shared_.assign(logs_.files.size(), logs_.has_named_lines);
    for (std::size_t file = 0; file < counts.size(); ++file) {
      for (const auto& [format, facts] : logs_.files[file].formats) {
        if (logs_.formats[format].has_named_lines) is_shared_[file] = true;
      }
      std::size_t total = 0;
      for (const auto& [name, count] : counts[file]) total += count;
      for (const auto& [name, count] : counts[file]) {
        // A line or two of another node among many are a fault to be shown, not a second log.
        const bool is_other = std::find(main_.begin(), main_.end(), name) != main_.end();
        const bool is_many = count >= 3 || count * 4 >= total || logs_.speakers.contains(name);
        if (!is_other && is_many) is_shared_[file] = true;
      }
    }
  }

  std::size_t node_named(const std::string& key, const std::string& name) {
    const auto [found, is_new] = nodes_by_key_.try_emplace(key, cluster_.nodes.size());
    if (is_new) cluster_.nodes.emplace_back().name = name;
    return found->second;
  }

  // Files in one folder whose names differ by a number of rotation only are those of one node.
  std::size_t node_of_file(std::uint32_t file) {
    const std::string& path = logs_.files[first_of_[file]].path;
    const std::string stem = stem_of(path);
    if (main_[file] != 0) {
      const std::string& id = logs_.names.text_of(main_[file]);
      const std::size_t node = node_named("id " + id, path == "-" ? id : stem);
      cluster_.nodes[node].is_nameless = logs_.speakers.contains(main_[file]);
      return node;
    }
    const std::size_t node =
        node_named("file " + std::filesystem::path(path).parent_path().string() + "/" + stem,
                   path == "-" ? "stdin" : stem);
    cluster_.nodes[node].is_nameless = true;
    return node;
  }

  void assign_lines() {
    owners_.resize(logs_.facts.size());
    Name before = 0;
    std::vector<std::size_t> owner_of_file(logs_.files.size());  // 0 until a line needs it
    for (std::size_t k = 0; k < logs_.facts.size(); ++k) {
      const Fact& fact = logs_.facts[k];
      const std::uint32_t file = fact.place.file;
      if (k == 0 || logs_.facts[k - 1].place.file != file) before = 0;
      if (is_shared_[file]) {
        // All servers learn the same members, so such a line can go to the node that spoke last.
        if (fact.node != 0) before = fact.node;
        if (before == 0 || (fact.node == 0 && fact.kind != FactKind::members)) continue;
        const std::string& id = logs_.names.text_of(before);
        owners_[k] = node_named("id " + id, id) + 1;
        set_known(before, owners_[k]);
      } else if (fact.node == 0 || fact.node == main_[file]) {
        if (owner_of_file[file] == 0) owner_of_file[file] = node_of_file(file) + 1;
        owners_[k] = owner_of_file[file];
        if (fact.node != 0) set_known(fact.node, owners_[k]);
      }
    }
    for (std::size_t k = 0; k < logs_.facts.size(); ++k) {
      if (owners_[k] == 0) continue;
      add_file(cluster_.nodes[owners_[k] - 1], logs_.facts[k].place.file);
    }
    for (const Mention& mention : std::exchange(logs_.mentions, {})) assign(mention);
    make_names_different();
  }

  static void add_file(ClusterNode& node, std::uint32_t file) {
    if (std::ranges::count(node.files, file) == 0) node.files.push_back(file);
  }

  void assign(const Mention& mention) {
    const std::uint32_t file = mention.line.place.file;
    const Name name = mention.line.node;
    const bool is_stray = is_shared_[file] ? name == 0 : name != 0 && name != main_[file];
    if (is_stray) return;
    const std::string& id = logs_.names.text_of(name);
    const std::size_t node = is_shared_[file] ? node_named("id " + id, id) : node_of_file(file);
    set_known(name, node + 1);
    cluster_.nodes[node].mentions.push_back(mention);
    if (!logs_.files[file].copy_of) add_file(cluster_.nodes[node], file);
  }

  void set_known(Name name, std::size_t node) {
    if (known_.size() < logs_.names.size()) known_.resize(logs_.names.size());
    if (name != 0 && known_[name] == 0) known_[name] = node;
  }

  void make_names_different() {
    std::map<std::string, std::vector<ClusterNode*>> same;
    for (ClusterNode& node : cluster_.nodes) same[node.name].push_back(&node);
    for (auto& [name, nodes] : same) {
      if (nodes.size() < 2) continue;
      for (ClusterNode* const node : nodes) {
        const std::filesystem::path path = logs_.files[node->files.front()].path;
        node->name = path.parent_path().filename().string() + "/" + name;
      }
    }
  }

  // What a node calls itself comes before what a file is called.
  void connect_names() {
    known_.resize(logs_.names.size());
    for (const OwnName& own : logs_.own_names) {
      if (own.node != 0 && known_[own.node] != 0) {
        set_known(own.own, known_[own.node]);
      } else if (!is_shared_[own.file]) {
        set_known(own.own, node_of_file(own.file) + 1);
      }
    }
    connect_addresses();
    std::vector<bool> has_id(cluster_.nodes.size() + 1);
    for (const Member& member : members_) has_id[known_[member.id]] = true;
    for (std::size_t node = 1; node < has_id.size(); ++node) {
      if (!has_id[node]) set_known(logs_.names.number_of(cluster_.nodes[node - 1].name), node);
    }
    connect_addresses();
    connect_last();
    connect_addresses();
    const NamesInUse names = names_in_use();
    for (std::size_t node = 1; node <= cluster_.nodes.size(); ++node) {
      if (names.says_other(node)) cluster_.nodes[node - 1].is_nameless = false;
      cluster_.nodes[node - 1].has_other_name = names.is_called_otherwise(node);
    }
    if (logs_.member_lists.size() < 2) connect_candidates();
  }

  // The first vote that a candidate has is its own.
  void connect_candidates() {
    for (std::size_t k = 0; k < logs_.facts.size(); ++k) {
      const Fact& fact = logs_.facts[k];
      const bool is_own = fact.kind == FactKind::vote_received && fact.tally == 1;
      if (is_own && owners_[k] != 0) set_known(fact.peer, owners_[k]);
    }
  }

  // If one log and one member are left, they are the same server.
  void connect_last() {
    std::vector<bool> has_name(cluster_.nodes.size() + 1);
    std::vector<Name> nameless;
    for (const Member& member : members_) {
      const bool is_new = std::find(nameless.begin(), nameless.end(), member.id) == nameless.end();
      if (known_[member.id] != 0) has_name[known_[member.id]] = true;
      if (known_[member.id] == 0 && is_new) nameless.push_back(member.id);
    }
    const auto left = std::count(has_name.begin() + 1, has_name.end(), false);
    if (left != 1 || nameless.size() != 1) return;
    const auto node = std::find(has_name.begin() + 1, has_name.end(), false) - has_name.begin();
    const auto last = static_cast<std::size_t>(node);
    const NamesInUse names = names_in_use();
    if (names.says_other(last) || names.is_called_otherwise(last)) return;
    if (!is_peer_of(cluster_.nodes[last - 1], nameless.front())) set_known(nameless.front(), last);
  }

  // Whether the log of `node` speaks of `name` as of another server.
  [[nodiscard]] bool is_peer_of(const ClusterNode& node, Name name) const {
    return std::ranges::any_of(node.files, [&](std::uint32_t file) {
      return !is_shared_[file] && logs_.peers.contains({file, name});
    });
  }

  // Without a list of members, a log that never names its server would count twice: as a file, and
  // as a server that others speak of. As with a list, it is then no member of its own.
  void discount_nameless_logs() {
    for (const Fact& fact : logs_.facts) {
      if (fact.peer != 0 && fact.node == 0) logs_.peers.insert({fact.place.file, fact.peer});
    }
    std::vector<bool> is_named(cluster_.nodes.size() + 1);
    for (const OwnName& own : logs_.own_names) is_named[known_[own.own]] = true;
    for (const auto& [file, peer] : logs_.peers) is_named[known_[peer]] = true;
    for (std::size_t k = 0; k < cluster_.nodes.size(); ++k) {
      ClusterNode& node = cluster_.nodes[k];
      if (!node.is_nameless || is_named[k + 1]) continue;
      node.is_member = std::ranges::none_of(logs_.peers, [&](const auto& peer) {
        return cluster_.nodes[known_[peer.second] - 1].files.empty() &&
               !is_peer_of(node, peer.second);
      });
    }
  }

  [[nodiscard]] NamesInUse names_in_use() const {
    return {logs_, members_, cluster_.nodes, known_, main_};
  }

  void connect_addresses() {
    for (const Member& member : members_) {
      if (known_[member.id] == 0) set_known(member.id, known_[member.address]);
      if (known_[member.address] == 0) set_known(member.address, known_[member.id]);
    }
  }

  std::size_t node_for(Name name) {
    if (known_[name] == 0) {
      cluster_.nodes.emplace_back().name = logs_.names.text_of(name);
      set_known(name, cluster_.nodes.size());
    }
    return known_[name];
  }

  // Numbers that programs have for no server. One can be called 0; then another line says so.
  [[nodiscard]] bool can_be_nobody(const Fact& fact) const {
    const std::string& name = logs_.names.text_of(fact.peer);
    return name == "-1" || (name == "0" && fact.kind == FactKind::start);
  }

  void add_silent_nodes() {
    known_.resize(logs_.names.size());
    std::vector<bool> is_listed(cluster_.nodes.size() + logs_.names.size() + 1);
    for (const Member& member : members_) {
      const std::size_t node = node_for(member.id);
      if (known_[member.address] == 0) set_known(member.address, node);
      is_listed[node] = true;
    }
    for (const Fact& fact : logs_.facts) {
      if (fact.peer != 0 && !can_be_nobody(fact)) (void)node_for(fact.peer);
    }
    for (const auto& [heard, time] : logs_.hearsay) (void)node_for(heard.of);
    for (Fact& fact : logs_.facts) {
      if (fact.peer != 0 && known_[fact.peer] == 0) fact.peer = 0;
    }
    if (logs_.member_lists.size() < 2) return discount_nameless_logs();
    for (std::size_t node = 0; node < cluster_.nodes.size(); ++node) {
      cluster_.nodes[node].is_member = is_listed[node + 1];
    }
  }

  void resolve_facts() {
    std::vector<std::size_t> sizes(cluster_.nodes.size() + 1);
    for (const std::size_t owner : owners_) ++sizes[owner];
    for (std::size_t node = 1; node < sizes.size(); ++node) {
      cluster_.nodes[node - 1].facts.reserve(sizes[node]);
    }
    for (std::size_t k = 0; k < logs_.facts.size(); ++k) {
      Fact& fact = logs_.facts[k];
      fact.peer = static_cast<Name>(known_[fact.peer]);
      if (owners_[k] == 0) {
        cluster_.strays.push_back(fact);
        logs_.leave_out(fact,
                        "its server is unknown, or differs from the server of the other lines",
                        fact.kind != FactKind::members);
        continue;
      }
      fact.node = static_cast<Name>(owners_[k]);
      ClusterNode& node = cluster_.nodes[owners_[k] - 1];
      node.has_log = true;
      node.facts.push_back(fact);
    }
    logs_.facts.clear();
    logs_.facts.shrink_to_fit();
  }

  void sort_nodes() {
    std::vector<std::size_t> order(cluster_.nodes.size());
    std::iota(order.begin(), order.end(), 0);
    std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
      return is_before_by_number(cluster_.nodes[a].name, cluster_.nodes[b].name);
    });
    std::vector<ClusterNode> sorted;
    std::vector<Name> numbers(order.size() + 1);
    for (const std::size_t node : order) {
      sorted.push_back(std::move(cluster_.nodes[node]));
      numbers[node + 1] = static_cast<Name>(sorted.size());
    }
    cluster_.nodes = std::move(sorted);
    for (const std::size_t node : known_) cluster_.numbers.push_back(numbers[node]);
    for (const auto& [heard, time] : logs_.hearsay) {
      const Name by = cluster_.numbers[heard.by];
      if (by != 0) cluster_.hearsay.try_emplace({cluster_.numbers[heard.of], heard.term, by}, time);
    }
    for (Name number = 1; number <= cluster_.nodes.size(); ++number) {
      ClusterNode& node = cluster_.nodes[number - 1];
      for (Mention& mention : node.mentions) mention.line.node = number;
      for (Fact& fact : node.facts) {
        fact.node = number;
        fact.peer = numbers[fact.peer];
      }
    }
  }

  // By the longest list of members, or else all that anybody mentions.
  void count_voters() {
    for (const auto& list : logs_.member_lists) {
      cluster_.voters = std::max(cluster_.voters, list.size());
    }
    cluster_.has_lists = cluster_.voters != 0;
    if (cluster_.has_lists) return;
    cluster_.voters = static_cast<std::size_t>(
        std::max(std::ranges::count(cluster_.nodes, true, &ClusterNode::is_member),
                 std::ranges::count(cluster_.nodes, true, &ClusterNode::has_log)));
  }

  // Where no voter logs any vote for another server, voters do not log their votes, whatever the
  // format has for it. Of a format that logs every step this is not so: there the lines would be
  // missing.
  void note_unlogged_votes() {
    std::vector<bool> has_votes(logs_.formats.size(), cluster_.nodes.size() == 1);
    for (const ClusterNode& node : cluster_.nodes) {
      for (const Fact& fact : node.facts) {
        const bool is_vote = fact.kind == FactKind::vote_given && fact.peer != fact.node;
        if (is_vote) has_votes[fact.format] = true;
      }
    }
    for (std::size_t k = 0; k < has_votes.size(); ++k) {
      LogFormat& format = logs_.formats[k];
      format.has_all_votes = format.has_all_votes && (has_votes[k] || format.has_exact_steps);
    }
  }

  Logs& logs_;
  std::vector<Member> members_;
  Cluster cluster_;
  std::vector<std::uint32_t> first_of_;  // by file: the first one of its server
  std::vector<Name> main_;               // by file
  std::vector<bool> is_shared_;          // by file
  std::vector<std::size_t> owners_;      // by fact: a node from 1; 0 for none
  std::vector<std::size_t> known_;       // by name: a node from 1; 0 for none
  std::map<std::string, std::size_t> nodes_by_key_;
};

}  // namespace

std::size_t Cluster::quorum_then(std::size_t members, std::int32_t needed, Time then) const {
  if (needed != 0) return static_cast<std::size_t>(needed);
  if (members != 0) return members / 2 + 1;
  if (then == no_time) return quorum();
  const auto is_there = [&](const ClusterNode& node) {
    const Time near = then - node.offset;
    return node.first == no_time ||
           (node.first <= near + node.doubt && near <= node.last + node.doubt);
  };
  constexpr std::size_t of_any_two = 2;  // some of them may be learners, or no members any more
  return std::min(static_cast<std::size_t>(std::ranges::count_if(nodes, is_there)) / 2 + 1,
                  of_any_two);
}

Cluster find_cluster(Logs& logs) { return ClusterFinder(logs).find(); }

namespace {

// Some list since the last line of the server lacked it; or the last one before did, and the server
// went on for a while without knowing.
bool was_removed(const Logs& logs, const Cluster& cluster, Name node, Time from, Time to) {
  Time last = no_time;
  bool is_removed = false;
  for (const ClusterNode& other : cluster.nodes) {
    for (const Fact& fact : other.facts) {
      const Time time = cluster.common_time(fact);
      if (fact.node == node || fact.members == 0 || time > to) continue;
      if (time < from && time < last) continue;
      const bool lacks_it = std::ranges::none_of(
          logs.member_lists[fact.members],
          [&](const Member& member) { return cluster.numbers[member.id] == node; });
      if (time >= from && lacks_it) return true;
      if (time >= from) continue;
      is_removed = lacks_it;
      last = time;
    }
  }
  return is_removed;
}

}  // namespace

void find_new_servers(const Logs& logs, Cluster& cluster) {
  for (ClusterNode& node : cluster.nodes) {
    for (std::size_t k = 1; k < node.facts.size(); ++k) {
      Fact& start = node.facts[k];
      // In etcd a server that is added again has another name, and whoever starts says all lists of
      // members again.
      if (logs.formats[start.format].has_exact_steps) continue;
      const bool is_empty = start.kind == FactKind::start && (start.term == 0 || start.index == 0);
      const Time before = cluster.common_time(node.facts[k - 1]);
      const auto first = node.facts.begin();
      const bool is_known = std::any_of(first, first + static_cast<std::ptrdiff_t>(k),
                                        [](const Fact& fact) { return fact.term > 0; });
      if (!is_empty || !is_known || start.time == no_time) continue;
      if (!was_removed(logs, cluster, start.node, before, cluster.common_time(start))) continue;
      start.is_new_server = start.is_after_gap = true;
    }
  }
}

std::vector<Place> common_fresh_start(const Cluster& cluster) {
  std::vector<Place> starts;
  std::int64_t term = unknown;
  Time last_before = no_time;
  Time first_start = std::numeric_limits<Time>::max();
  for (const ClusterNode& node : cluster.nodes) {
    if (!node.has_log) continue;
    std::int64_t before = unknown;
    const auto start = std::ranges::find_if(node.facts, [&](const Fact& fact) {
      if (fact.term == unknown || fact.kind == FactKind::newer_term) return false;
      return fact.term < std::exchange(before, fact.term) && fact.kind == FactKind::start;
    });
    if (start == node.facts.end() || start->time == no_time) return {};
    if (std::exchange(term, start->term) != start->term && !starts.empty()) return {};
    starts.push_back(start->place);
    last_before = std::max(last_before, cluster.common_time(*(start - 1)));
    first_start = std::min(first_start, cluster.common_time(*start));
  }
  const bool are_all = starts.size() > 1 && starts.size() >= cluster.quorum();
  return are_all && last_before <= first_start ? starts : std::vector<Place>();
}

}  // namespace scrutineer::audit
