// Logs of runs that are legal by construction: some servers that follow Raft's rules, with a
// network that loses and delays messages, crashes, and processes that start again. Written as
// hashicorp/raft would, and in Scrutineer's own format, with as many lines left out as these allow.
#pragma once

#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "tests/audit/log_runs.h"

namespace scrutineer::test {

enum class LogStyle { hashicorp, hashicorp_info, own };

class SimulatedCluster {
 public:
  SimulatedCluster(int servers, unsigned seed, LogStyle style)
      : random_(seed), style_(style), servers_(static_cast<std::size_t>(servers) + 1) {
    for (int me = 1; me <= servers; ++me) {
      addresses_ += fmt::format("{}{{Suffrage:Voter ID:n{} Address:10.0.0.{}:70}}",
                                me == 1 ? "" : " ", me, me);
    }
    for (int me = 1; me <= servers; ++me) {
      start(me);
      rest(me);
    }
  }

  LogTexts run(int seconds) {
    for (; now_ < seconds * 1000; ++now_) {
      const auto due = messages_.equal_range(now_);
      const std::vector<std::pair<int, Message>> arrived(due.first, due.second);
      messages_.erase(due.first, due.second);
      for (const auto& [time, message] : arrived) receive(message);
      for (int me = 1; me < count(); ++me) tick(me);
      if (chance(2000)) cut_ = static_cast<int>(random_() % servers_.size());
    }
    return logs_;
  }

 private:
  enum class Role { follower, candidate, leader };
  enum class Kind { request, vote, heartbeat, answer };
  struct Server {
    Role role = Role::follower;
    int term = 1;
    int vote = 0;
    std::set<int> votes;
    std::set<int> heard;  // by a leader, in this second
    int timeout = 0;
    int beat = 0;
    int lease = 0;
    int down_until = 0;
  };
  struct Message {
    Kind kind = Kind::request;
    int from = 0;
    int to = 0;
    int term = 0;
    bool is_granted = false;
  };

  [[nodiscard]] int count() const { return static_cast<int>(servers_.size()); }
  [[nodiscard]] std::size_t quorum() const { return (servers_.size() - 1) / 2 + 1; }
  bool chance(unsigned one_in) { return random_() % one_in == 0; }
  Server& server(int me) { return servers_[static_cast<std::size_t>(me)]; }
  void rest(int me) { server(me).timeout = now_ + 300 + static_cast<int>(random_() % 300); }

  void send(Kind kind, int from, int to, int term, bool is_granted = false) {
    const bool is_cut = cut_ != 0 && (from == cut_) != (to == cut_);
    if (is_cut || chance(20)) return;
    const int delay = 1 + static_cast<int>(chance(50) ? random_() % 900 : random_() % 4);
    messages_.emplace(now_ + delay, Message{kind, from, to, term, is_granted});
  }

  void log(int me, const std::string& hashicorp, const std::string& own, int term = 0,
           int peer = 0) {
    std::string& text = logs_[fmt::format("n{}.log", me)];
    const std::string time = fmt::format("2026-01-01T{:02}:{:02}:{:02}.{:03}Z", now_ / 3'600'000,
                                         now_ / 60'000 % 60, now_ / 1000 % 60, now_ % 1000);
    if (style_ == LogStyle::own) {
      if (own.empty()) return;
      text += fmt::format(R"({{"time":"{}","node":"n{}","election":"{}")", time, me, own);
      if (term != 0) text += fmt::format(R"(,"term":{})", term);
      if (peer != 0) text += fmt::format(R"(,"peer":"n{}")", peer);
      text += "}\n";
    } else if (!hashicorp.empty()) {
      text += fmt::format("{} [INFO]  raft: {}\n", time, hashicorp);
    }
  }
  void log_state(int me, std::string_view state, std::string_view name, const std::string& own) {
    log(me,
        fmt::format(R"(entering {} state: node="Node at 10.0.0.{}:70 [{}]" term={})", state, me,
                    name, server(me).term),
        own, server(me).term);
  }

  void start(int me) {
    log(me, fmt::format(R"(initial configuration: index=1 servers="[{}]")", addresses_), "start",
        server(me).term);
    log(me,
        fmt::format(R"(entering follower state: follower="Node at 10.0.0.{}:70 [Follower]")", me),
        "");
  }

  void follow(int me, int term) {
    Server& one = server(me);
    const bool is_later = term > one.term;
    if (is_later) one.vote = 0;
    one.term = term;
    if (one.role == Role::follower && !is_later) return;
    const bool has_role = one.role != Role::follower;
    one.role = Role::follower;
    log(me,
        has_role ? fmt::format(
                       R"(entering follower state: follower="Node at 10.0.0.{}:70 [Follower]")", me)
                 : "",
        "follower", term);
  }

  void tick(int me) {
    Server& one = server(me);
    if (one.down_until > now_) return;
    if (one.down_until == now_ && now_ != 0) {
      start(me);
      rest(me);
    }
    if (chance(8000)) {
      one.role = Role::follower;
      one.down_until = now_ + 100 + static_cast<int>(random_() % 3000);
      return;
    }
    if (one.role == Role::leader) return lead(me);
    if (now_ < one.timeout) return;
    if (one.role == Role::candidate) log(me, "Election timeout reached, restarting election", "");
    ++one.term;
    one.vote = me;
    one.role = Role::candidate;
    one.votes = {me};
    rest(me);
    log_state(me, "candidate", "Candidate", "candidate");
    count_vote(me, me);
    for (int other = 1; other < count(); ++other) {
      if (other != me) send(Kind::request, me, other, one.term);
    }
  }

  void lead(int me) {
    Server& one = server(me);
    if (now_ >= one.lease) {
      if (one.heard.size() + 1 < quorum()) {
        rest(me);
        return follow(me, one.term);
      }
      one.heard.clear();
      one.lease = now_ + 400;
    }
    if (now_ < one.beat) return;
    one.beat = now_ + 50;
    for (int other = 1; other < count(); ++other) {
      if (other != me) send(Kind::heartbeat, me, other, one.term);
    }
  }

  void count_vote(int me, int voter) {
    Server& one = server(me);
    one.votes.insert(voter);
    const std::string line = style_ == LogStyle::hashicorp_info
                                 ? ""
                                 : fmt::format("vote granted: from=n{} term={} tally={}", voter,
                                               one.term, one.votes.size());
    log(me, line, voter == me ? "" : "vote_received", one.term, voter);
    if (one.votes.size() < quorum() || one.role == Role::leader) return;
    one.role = Role::leader;
    one.beat = 0;
    one.heard.clear();
    one.lease = now_ + 400;
    log(me, fmt::format("election won: tally={}", one.votes.size()), "");
    log(me, fmt::format(R"(entering leader state: leader="Node at 10.0.0.{}:70 [Leader]")", me),
        "leader", one.term);
  }

  void receive(const Message& message) {
    const int me = message.to;
    Server& one = server(me);
    if (one.down_until > now_) return;
    if (message.term > one.term) follow(me, message.term);
    const bool is_current = message.term == one.term;
    switch (message.kind) {
      case Kind::request: {
        const bool is_granted = is_current && (one.vote == 0 || one.vote == message.from);
        if (is_granted) {
          if (one.vote == 0) log(me, "", "vote_given", one.term, message.from);
          one.vote = message.from;
          rest(me);
        }
        return send(Kind::vote, me, message.from, one.term, is_granted);
      }
      case Kind::vote:
        if (is_current && message.is_granted && one.role == Role::candidate)
          count_vote(me, message.from);
        return;
      case Kind::heartbeat:
        if (is_current) {
          follow(me, one.term);
          rest(me);
        }
        return send(Kind::answer, me, message.from, one.term);
      case Kind::answer:
        if (is_current && one.role == Role::leader) one.heard.insert(message.from);
        return;
    }
  }

  std::mt19937 random_;
  LogStyle style_;
  std::vector<Server> servers_;  // from 1
  std::multimap<int, Message> messages_;
  std::string addresses_;
  LogTexts logs_;
  int now_ = 0;  // in milliseconds
  int cut_ = 0;  // the server that reaches nobody; 0 for none
};

}  // namespace scrutineer::test
