// The election once more, as somebody would write it who knows the specification and nothing of
// this program: plain structs in a std::set. It has the networks that the Murphi twin has not,
// calls and queues, and its counts are ours.
//
// A call is a request and its answer. It is over with the answer, when its link fails, and when one
// of its ends crashes; nobody calls a server that is down. Where a new term closes calls, each
// answer has the number of its call, which is the term of the request.
#include <algorithm>
#include <compare>
#include <set>
#include <utility>
#include <vector>

#include "tests/oracle/count_rows.h"

namespace scrutineer::test {
namespace {

enum Role { follower, candidate, leader };
enum Kind { request, answer, heartbeat, rejection };
enum class Net { duplicating, once, calls, queues };

struct Mail {
  int from, to, kind, term;
  bool granted = false;
  int call = 0;
  auto operator<=>(const Mail&) const = default;
};

struct Machine {
  int role = follower, term = 0, vote = 0;
  std::set<int> votes = {};
  bool is_up = true;
  auto operator<=>(const Machine&) const = default;
};

struct Cluster {
  std::vector<Machine> machines;  // the first is n1
  std::vector<Mail> mails;        // sorted; where links are queues only by link
  std::vector<int> group;         // by server; links between groups have failed
  std::set<std::pair<int, int>> elected;
  int crashes = 0, cuts = 0;
  auto operator<=>(const Cluster&) const = default;
};

struct Naive {
  Net net;
  int servers, terms, crashes, cuts, queue;
  bool closes_calls = false;

  [[nodiscard]] bool is_linked(const Cluster& c, int a, int b) const {
    return c.group[index(a)] == c.group[index(b)];
  }
  [[nodiscard]] static std::size_t index(int i) { return static_cast<std::size_t>(i - 1); }

  void send(Cluster& c, const Mail& m) const {
    if (!is_linked(c, m.from, m.to)) return;
    if (net == Net::calls && !c.machines[index(m.to)].is_up) return;
    if (net != Net::queues) {
      const auto place = std::lower_bound(c.mails.begin(), c.mails.end(), m);
      if (place == c.mails.end() || *place != m) c.mails.insert(place, m);
      return;
    }
    const auto way = [](const Mail& one) { return std::pair(one.from, one.to); };
    const auto [begin, end] =
        std::equal_range(c.mails.begin(), c.mails.end(), m,
                         [&](const Mail& a, const Mail& b) { return way(a) < way(b); });
    if (end - begin < queue) c.mails.insert(end, m);
  }
  void send_all(Cluster& c, int from, int kind) const {
    for (int to = 1; to <= servers; ++to) {
      if (to != from) send(c, {from, to, kind, c.machines[index(from)].term});
    }
  }
  void lead(Cluster& c, int i) const {
    Machine& me = c.machines[index(i)];
    me.role = leader;
    me.votes.clear();
    c.elected.emplace(me.term, i);
  }
  [[nodiscard]] bool has_majority(const Machine& me) const {
    return 2 * static_cast<int>(me.votes.size()) > servers;
  }
  static void follow(Machine& me, int term) {
    if (term > me.term) me.vote = 0;
    me.term = term;
    me.role = follower;
    me.votes.clear();
  }

  void receive(Cluster& c, const Mail& m) const {
    Machine& me = c.machines[index(m.to)];
    if (closes_calls && m.kind == answer && m.call != me.term) return;
    if (m.kind == heartbeat && m.term < me.term) {
      return send(c, {m.to, m.from, rejection, me.term});
    }
    if (m.kind == heartbeat || m.term > me.term) follow(me, m.term);
    if (m.kind == request) {
      const bool grants = m.term == me.term && (me.vote == 0 || me.vote == m.from);
      if (grants) me.vote = m.from;
      return send(c, {m.to, m.from, answer, me.term, grants, closes_calls ? m.term : 0});
    }
    if (m.kind != answer || !m.granted || me.role != candidate || m.term != me.term) return;
    me.votes.insert(m.from);
    if (has_majority(me)) lead(c, m.to);
  }

  // Mails that may come next: of a queue the first.
  [[nodiscard]] std::vector<std::size_t> next_mails(const Cluster& c) const {
    std::vector<std::size_t> places;
    for (std::size_t k = 0; k < c.mails.size(); ++k) {
      const Mail& m = c.mails[k];
      const bool is_first = k == 0 || c.mails[k - 1].from != m.from || c.mails[k - 1].to != m.to;
      const bool arrives = c.machines[index(m.to)].is_up && is_linked(c, m.from, m.to);
      if (arrives && (is_first || net != Net::queues)) places.push_back(k);
    }
    return places;
  }

  void add_groups(std::vector<int>& group, std::vector<std::vector<int>>& all) const {
    if (static_cast<int>(group.size()) == servers) return all.push_back(group);
    const int next = static_cast<int>(group.size()) + 1;
    for (int least = 1; least <= next; ++least) {
      if (least != next && group[index(least)] != least) continue;
      group.push_back(least);
      add_groups(group, all);
      group.pop_back();
    }
  }

  [[nodiscard]] std::vector<Cluster> steps(const Cluster& now) const {
    std::vector<Cluster> all;
    const auto next = [&]() -> Cluster& { return all.emplace_back(now); };
    for (int i = 1; i <= servers; ++i) {
      const Machine& me = now.machines[index(i)];
      if (me.is_up && me.role != leader && me.term < terms) {
        Cluster& c = next();
        Machine& it = c.machines[index(i)];
        it = {candidate, me.term + 1, i, {i}, true};
        if (has_majority(it)) lead(c, i);
        send_all(c, i, request);
      }
      if (me.is_up && me.role == leader) send_all(next(), i, heartbeat);
      if (me.is_up && now.crashes < crashes) {
        Cluster& c = next();
        ++c.crashes;
        c.machines[index(i)] = {follower, me.term, me.vote, {}, false};
        if (net == Net::calls || net == Net::queues) {
          std::erase_if(c.mails, [i](const Mail& m) { return m.from == i || m.to == i; });
        }
      }
      if (!me.is_up) next().machines[index(i)].is_up = true;
    }
    for (const std::size_t k : next_mails(now)) {
      Cluster& c = next();
      if (net != Net::duplicating) c.mails.erase(c.mails.begin() + static_cast<std::ptrdiff_t>(k));
      receive(c, now.mails[k]);
    }
    if (cuts > 0) add_cuts(now, all);
    return all;
  }

  void add_cuts(const Cluster& now, std::vector<Cluster>& all) const {
    std::vector<int> group;
    std::vector<std::vector<int>> groups;
    add_groups(group, groups);
    for (const std::vector<int>& other : groups) {
      bool fails = false;
      for (int i = 1; i <= servers; ++i) {
        for (int j = 1; j <= servers; ++j) {
          fails |= is_linked(now, i, j) && other[index(i)] != other[index(j)];
        }
      }
      if (other == now.group || (fails && now.cuts == cuts)) continue;
      Cluster& c = all.emplace_back(now);
      c.group = other;
      c.cuts += fails ? 1 : 0;
      std::erase_if(c.mails, [&](const Mail& m) { return !is_linked(c, m.from, m.to); });
    }
  }

  [[nodiscard]] CountRow counts(std::string settings) const {
    const Cluster first = {std::vector<Machine>(static_cast<std::size_t>(servers)),
                           {},
                           std::vector<int>(static_cast<std::size_t>(servers), 1),
                           {},
                           0,
                           0};
    std::set<Cluster> known = {first};
    std::vector<Cluster> level = {first};
    CountRow row = {std::move(settings), 0, 0, 0};
    for (;; ++row.depth) {
      std::vector<Cluster> next;
      for (const Cluster& one : level) {
        for (Cluster& other : steps(one)) {
          ++row.generated;
          if (known.insert(other).second) next.push_back(std::move(other));
        }
      }
      if (next.empty()) break;
      level = std::move(next);
    }
    row.distinct = known.size();
    return row;
  }
};

TEST_CASE("oracle: a naive program has the same counts in every network") {
  const auto compare = [](const Naive& naive, const std::string& settings) {
    require_counts(naive.counts(settings), {1});
  };
  compare({Net::duplicating, 3, 1, 1, 0, 0}, "max_term=1 max_crashes=1");
  compare({Net::once, 2, 2, 1, 1, 0}, "servers=2 max_crashes=1 max_cuts=1 network=at-most-once");
  compare({Net::calls, 2, 2, 0, 0, 0}, "servers=2 network=rpc");
  compare({Net::calls, 2, 3, 1, 0, 0}, "servers=2 max_term=3 max_crashes=1 network=rpc");
  compare({Net::calls, 2, 2, 2, 1, 0}, "servers=2 max_crashes=2 max_cuts=1 network=rpc");
  compare({Net::calls, 3, 1, 0, 0, 0}, "max_term=1 network=rpc");
  compare({Net::calls, 3, 1, 1, 0, 0}, "max_term=1 max_crashes=1 network=rpc");
  compare({Net::calls, 3, 1, 0, 1, 0}, "max_term=1 max_cuts=1 network=rpc");
  compare({Net::calls, 2, 3, 0, 0, 0, true}, "servers=2 max_term=3 network=rpc close_calls=true");
  compare({Net::calls, 2, 3, 1, 0, 0, true},
          "servers=2 max_term=3 max_crashes=1 network=rpc close_calls=true");
  compare({Net::calls, 2, 2, 1, 2, 0, true},
          "servers=2 max_crashes=1 max_cuts=2 network=rpc close_calls=true");
  compare({Net::calls, 3, 1, 1, 0, 0, true},
          "max_term=1 max_crashes=1 network=rpc close_calls=true");
  compare({Net::queues, 2, 2, 1, 0, 2}, "servers=2 max_crashes=1 network=fifo");
  compare({Net::queues, 2, 3, 0, 1, 1}, "servers=2 max_term=3 max_cuts=1 network=fifo max_queue=1");
  compare({Net::queues, 3, 1, 0, 0, 2}, "max_term=1 network=fifo");
  compare({Net::queues, 3, 1, 1, 0, 1}, "max_term=1 max_crashes=1 network=fifo max_queue=1");
}

}  // namespace
}  // namespace scrutineer::test
