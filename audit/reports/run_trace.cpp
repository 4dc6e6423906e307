#include "audit/reports/run_trace.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/subject.h"
#include "model/raft/setting_table.h"
#include "model/servers.h"
#include "model/user_text.h"
#include "traces/replay/exploration.h"

namespace scrutineer::audit {
namespace {

// A server of the model, as far as its steps do not show it by themselves.
struct WalkingServer {
  int term = 0;
  int candidacy = 0;  // the last term that it stood for
  bool has_begun = false;
};

// The steps of one run. Each function returns whether the model allows what it is called after; if
// it does not, `refusal` says why.
class RunWalk {
 public:
  /// `end`: the first line that no run has; null for none.
  RunWalk(const Audit& audit, Exploration& steps, const TraceTerms& terms, const Fact* end)
      : audit_(audit),
        steps_(steps),
        terms_(terms),
        end_(end),
        servers_(audit.cluster.nodes.size() + 1) {}

  // Why a leader could not step down: the settings lack `check_quorum`.
  [[nodiscard]] bool needs_check_quorum() const { return needs_check_quorum_; }

  // The reason why it ends early, or nothing.
  std::string run() {
    for (const Fact* const fact : audit_.order) {
      const std::size_t before = steps_.position();
      if (fact == end_) {
        return fmt::format("{}: no run explains this line", audit_.text_of(fact->place));
      }
      refusal_ = "a plain election does not have this step";
      if (take(*fact)) continue;
      steps_.go_to(before);
      return fmt::format("{}: {}", audit_.text_of(fact->place), refusal_);
    }
    return "";
  }

 private:
  bool take(const Fact& fact) {
    const std::int64_t logged = fact.term;
    const Name me = fact.node;
    const int term = terms_.small(logged);
    const bool has_peer = fact.peer != 0 && fact.peer != me;
    WalkingServer& server = servers_[me];
    const bool is_first = !std::exchange(server.has_begun, true);
    switch (fact.kind) {
      case FactKind::start: return is_first || restart(me);
      case FactKind::follower: return follow(fact, term);
      case FactKind::candidate: return !terms_.has(logged) || stand(me, term);
      case FactKind::leader: return !terms_.has(logged) || lead(me, term);
      case FactKind::vote_given:
        return !terms_.has(logged) || !has_peer || vote(me, fact.peer, term);
      case FactKind::vote_received:
        return !terms_.has(logged) || !has_peer || count(me, fact.peer, term);
      default: return true;  // says nothing new, or of another server
    }
  }

  const std::string& name(Name node) const { return audit_.name_of(node); }
  std::int64_t logged(int term) const {
    return term == 0 ? 0 : terms_.kept().at(static_cast<std::size_t>(term) - 1);
  }

  // ---- steps by their texts

  [[nodiscard]] std::size_t place_of(const std::string& action) const {
    const auto& offers = steps_.enabled();
    const auto found =
        std::find_if(offers.begin(), offers.end(),
                     [&](const Exploration::Offer& one) { return one.action == action; });
    return static_cast<std::size_t>(found - offers.begin());
  }
  [[nodiscard]] bool is_offered(const std::string& action) const {
    return place_of(action) < steps_.enabled().size();
  }
  bool go(const std::string& action) {
    const std::size_t place = place_of(action);
    if (place == steps_.enabled().size()) {
      refusal_ = steps_.take(action).value_or("");
      return false;
    }
    if (!steps_.enabled()[place].changes_nothing) steps_.take(place);
    return true;
  }
  static std::string received(std::string_view what, int term, Name from, Name to,
                              std::string_view answer = "") {
    return fmt::format("Receive{}(t{} n{}>n{}{})", what, term, from, to, answer);
  }
  [[nodiscard]] bool leads(Name me) const {
    return is_offered(fmt::format("SendHeartbeats(n{})", me));
  }

  // ---- what lines are about

  bool restart(Name me) {
    if (!go(fmt::format("Crash(n{})", me)) || !go(fmt::format("Restart(n{})", me))) return false;
    if (steps_.model().settings["guards.persist_term"] == 0) servers_[me].term = 0;
    return true;
  }

  bool stand(Name me, int term) {
    WalkingServer& server = servers_[me];
    if (server.candidacy == term && server.term == term) return true;
    if (!reach(me, term - 1) || !go(fmt::format("Timeout(n{})", me))) return false;
    server.candidacy = ++server.term;
    if (server.term == term) return true;
    refusal_ = fmt::format("{} stands for term {}, but had a later one", name(me), logged(term));
    return false;
  }

  bool vote(Name me, Name candidate, int term) {
    const std::string answer = received("Vote", term, me, candidate, " granted");
    if (is_offered(answer)) return true;
    if (servers_[candidate].candidacy != term && !stand(candidate, term)) return false;
    if (!go(received("RequestVote", term, candidate, me))) return false;
    servers_[me].term = std::max(servers_[me].term, term);
    if (is_offered(answer)) return true;
    refusal_ =
        fmt::format("{} cannot vote for {} in term {}", name(me), name(candidate), logged(term));
    return false;
  }

  bool count(Name me, Name voter, int term) {
    return vote(voter, me, term) && go(received("Vote", term, voter, me, " granted"));
  }

  // Votes that no line of the candidate has: first those that are given, then those that must have
  // been.
  bool lead(Name me, int term) {
    if (!stand(me, term)) return false;
    for (const bool is_given : {true, false}) {
      for (Name voter = 1; voter < servers_.size() && !leads(me); ++voter) {
        if (voter == me || is_given != is_offered(received("Vote", term, voter, me, " granted")))
          continue;
        const std::size_t before = steps_.position();
        const std::vector<WalkingServer> known = servers_;
        if (!is_given && logs_votes(voter)) continue;
        if (count(me, voter, term)) continue;
        steps_.go_to(before);
        servers_ = known;
      }
    }
    if (!leads(me)) {
      refusal_ = fmt::format("{} lacks votes in term {}", name(me), logged(term));
      return false;
    }
    leaders_[term] = me;
    return go(fmt::format("SendHeartbeats(n{})", me));
  }

  bool follow(const Fact& fact, int term) {
    const Name me = fact.node;
    if (term > servers_[me].term && is_followed_by_vote(fact)) return true;
    if (term > servers_[me].term && (leads(me) || leaders_.contains(term))) return reach(me, term);
    if (!leads(me)) return true;
    // Its line does not say why: a later leader, if there is one, or nobody who listens.
    const auto later = leaders_.upper_bound(servers_[me].term);
    if (fact.term == unknown && later != leaders_.end()) return reach(me, later->first);
    if (steps_.model().settings["check_quorum"] == 0) {
      needs_check_quorum_ = true;
      return false;
    }
    return go(fmt::format("LoseQuorum(n{})", me));
  }

  // ---- what is filled in

  // A server comes into a term by a heartbeat, by a denial, or by a vote where votes have no lines.
  bool reach(Name me, int term) {
    int& own = servers_[me].term;
    if (own >= term) return true;
    const auto leader = leaders_.find(term);
    if (leader != leaders_.end() && leader->second != me &&
        go(received("Heartbeat", term, leader->second, me))) {
      own = term;
      return true;
    }
    for (Name other = 1; other < servers_.size(); ++other) {
      if (other == me || servers_[other].term != term || !is_denied(me, other, term)) continue;
      own = term;
      return true;
    }
    for (Name other = 1; other < servers_.size() && !logs_votes(me); ++other) {
      if (servers_[other].candidacy == term && vote(me, other, term)) return true;
    }
    refusal_ =
        fmt::format("the trace has no message that could bring {} into term {} without a vote",
                    name(me), logged(term));
    return false;
  }

  // An older message of its own reaches a server of that term, whose answer names the term.
  bool is_denied(Name me, Name other, int term) {
    for (int old = servers_[me].term; old > 0; --old) {
      for (const auto& [question, answer, what] : {std::tuple("Heartbeat", "HeartbeatReject", ""),
                                                   std::tuple("RequestVote", "Vote", " denied")}) {
        if (!is_offered(received(question, old, me, other))) continue;
        return go(received(question, old, me, other)) &&
               go(received(answer, term, other, me, what));
      }
    }
    return false;
  }

  bool logs_votes(Name node) const {
    const ClusterNode& one = audit_.cluster.node(node);
    return one.has_log && audit_.logs.formats[one.facts.front().format].has_all_votes;
  }

  bool is_followed_by_vote(const Fact& fact) const {
    const auto& facts = audit_.cluster.node(fact.node).facts;
    const auto next =
        std::find_if(facts.begin() + (&fact - facts.data()) + 1, facts.end(), [](const Fact& one) {
          return one.kind != FactKind::leader_seen && one.kind != FactKind::log;
        });
    return next != facts.end() && next->kind == FactKind::vote_given && next->term == fact.term;
  }

  const Audit& audit_;
  Exploration& steps_;
  const TraceTerms& terms_;
  const Fact* end_;
  std::vector<WalkingServer> servers_;  // by number of a node
  std::map<int, Name> leaders_;         // of terms
  std::string refusal_;
  bool needs_check_quorum_ = false;
};

// The first line that no run has; null if there is none.
const Fact* first_unexplained(const Audit& audit) {
  const auto& broken = audit.impossible_lines();
  if (broken.empty() || broken.front().places.empty()) return nullptr;
  const Place& first = broken.front().places.front();
  const auto found = std::find_if(audit.order.begin(), audit.order.end(), [&](const Fact* fact) {
    return first.file == fact->place.file && first.line == fact->place.line;
  });
  return found == audit.order.end() ? nullptr : *found;
}

Settings settings_of(const Audit& audit, const Subject& raft, const ModelRules& rules,
                     const TraceTerms& terms) {
  const auto restarts = static_cast<int>(audit.history.restarts.size());
  Settings settings = raft.variants.front().settings;
  const Settings guards = raft::values_of(rules.settings);
  for (const Setting& row : settings.table()) {
    if (row.key.starts_with("guards.")) settings.set(row, guards[row.key]);
  }
  const auto set = [&](std::string_view key, int value) {
    const Setting& row = setting_named(settings.table(), key);
    settings.set(row, std::clamp(value, row.min, row.max));
  };
  set("servers", static_cast<int>(audit.cluster.nodes.size()));
  set("max_term", static_cast<int>(terms.kept().size()));
  set("max_crashes", restarts);
  return settings;
}

std::string description_of(const Audit& audit, const std::vector<std::int64_t>& terms) {
  std::vector<std::string> names;
  for (const ClusterNode& node : audit.cluster.nodes) names.push_back(printable(node.name));
  std::vector<std::size_t> numbers;
  for (std::size_t k = 1; k <= terms.size(); ++k) numbers.push_back(k);
  const bool is_one = terms.size() == 1;
  return fmt::format("a run that explains the logs of {}; {} {} there {} {} here",
                     fmt::join(names, ", "), is_one ? "term" : "terms", fmt::join(terms, ", "),
                     is_one ? "is" : "are", fmt::join(numbers, ", "));
}

}  // namespace

RunTrace run_trace(const Audit& audit, const Subject& raft, const ModelRules& rules) {
  RunTrace trace;
  if (audit.cluster.nodes.size() > static_cast<std::size_t>(servers_max)) {
    trace.end = fmt::format("the model has at most {} servers", servers_max);
    return trace;
  }
  const Fact* const end = first_unexplained(audit);
  const TraceTerms terms(audit, end);
  trace.terms = terms.kept();
  const std::string variant = rules.variant.empty() ? std::string(raft.name) : rules.variant;
  Settings settings = settings_of(audit, raft, rules, terms);
  for (const int check_quorum : {0, 1}) {
    settings.set(setting_named(settings.table(), "check_quorum"), check_quorum);
    Exploration steps(raft.first_trace(variant, description_of(audit, trace.terms), settings), 0);
    RunWalk walk(audit, steps, terms, end);
    trace.end = walk.run();
    trace.steps = steps.position();
    if (trace.steps > 0) trace.text = steps.saved().text;
    if (!walk.needs_check_quorum()) break;
  }
  return trace;
}

namespace {

// What happened before all logs had begun is not in the trace.
std::int64_t first_term_of_all(const Audit& audit) {
  std::int64_t first = 0;
  for (const ClusterNode& node : audit.cluster.nodes) {
    for (const Fact& fact : node.facts) {
      if (!audit.logs.formats[fact.format].has_all_terms) break;
      if (fact.term == unknown || fact.kind == FactKind::newer_term) continue;
      const bool is_new = fact.kind == FactKind::candidate || fact.kind == FactKind::vote_given;
      first = std::max(first, fact.term - (is_new ? 1 : 0));
      break;
    }
  }
  return first;
}

}  // namespace

TraceTerms::TraceTerms(const Audit& audit, const Fact* end) {
  const std::int64_t first = first_term_of_all(audit);
  std::set<std::int64_t> all;
  std::vector<bool> leads(audit.cluster.nodes.size() + 1);
  for (const Fact* const fact : audit.order) {
    const bool is_of_two =
        fact->peer != 0 && fact->peer != fact->node &&
        (fact->kind == FactKind::vote_given || fact->kind == FactKind::vote_received);
    const bool is_end = fact->kind == FactKind::follower && leads[fact->node];
    if (fact->kind == FactKind::leader || is_of_two || is_end) all.insert(fact->term);
    if (fact->kind == FactKind::leader) leads[fact->node] = true;
    if (fact->kind == FactKind::follower || fact->kind == FactKind::start)
      leads[fact->node] = false;
    if (fact == end) break;
  }
  all.erase(all.begin(), all.upper_bound(first));
  constexpr std::size_t kept_max = 7;  // as many as the model has
  kept_.assign(std::prev(all.end(), static_cast<std::ptrdiff_t>(std::min(all.size(), kept_max))),
               all.end());
}

bool TraceTerms::has(std::int64_t term) const {
  return std::binary_search(kept_.begin(), kept_.end(), term);
}

int TraceTerms::small(std::int64_t term) const {
  return static_cast<int>(std::upper_bound(kept_.begin(), kept_.end(), term) - kept_.begin());
}

}  // namespace scrutineer::audit
