// An audit as a story, which every format of `traces/formats` can draw: a lane for each server, a
// row for each event, an arrow for each message that lines of both its ends show.
//
// A picture of a long log stays one that a person can look at. It has the events around leaders:
// who stood and won, whose votes that took, who stepped down or started; and the lines that break a
// property. Candidacies that led to nothing are counted in one row per server. Of more rows than
// `story_rows_max` those around the first fault are shown, else the last ones; `from` and `to`
// choose others.
#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "audit/reports/report.h"
#include "model/user_text.h"

namespace scrutineer::audit {
namespace {

constexpr std::size_t story_rows_max = 150;

// What a row of the picture shows.
struct StoryEvent {
  const Fact* fact = nullptr;
  std::string text;  // "leads term 3"
  std::string role;  // of the server after it; empty: as before
  std::int64_t term = unknown;
  Name raised_by = 0;  // who made it step down
  bool is_kept = false;
  bool is_alarm = false;
  std::size_t candidacies = 0;
  bool is_restart = false;
};

// What a line says that is no event of its own, before the name of the other server.
std::string said_in(const Fact& fact) {
  switch (fact.kind) {
    case FactKind::leader_seen: return "knows the leader";
    case FactKind::vote_received: return "counts the vote of";
    case FactKind::vote_held: return "has voted for";
    case FactKind::newer_term: return fmt::format("hears of {} from", term_words(fact.term));
    default: return std::string(fact_name(fact.kind));
  }
}

class StoryEvents {
 public:
  explicit StoryEvents(const Audit& audit)
      : audit_(audit), states_(audit.cluster.nodes.size() + 1), marks_(audit) {}

  std::vector<StoryEvent> run() {
    for (const Fact* const fact : audit_.order) take(*fact);
    return folded();
  }

 private:
  struct State {
    bool has_started = false;
    bool leads = false;
    std::int64_t term = unknown;
    std::int64_t candidacy = unknown;
    const Fact* raised = nullptr;
  };

  std::string name(Name node) const { return printable(audit_.name_of(node)); }

  void take(const Fact& fact) {
    State& state = states_[fact.node];
    const bool was_leading = state.leads;
    const bool is_alarm = marks_.is_alarm(fact);
    const std::int64_t term = fact.term == unknown ? state.candidacy : fact.term;
    StoryEvent event{&fact, "", "", fact.term, 0, is_alarm, is_alarm, 0};
    switch (fact.kind) {
      case FactKind::start:
        event.is_restart = !fact.is_new_server && state.has_started;
        event.text = fact.is_new_server ? "starts as a new server"
                     : event.is_restart ? "restarts"
                                        : "starts";
        event.role = "follower";
        event.is_kept = true;
        state.leads = false;
        break;
      case FactKind::campaign:
      case FactKind::candidate:
        state.leads = false;
        if (term == state.candidacy && !is_alarm) break;
        state.candidacy = term;
        event.text = "stands for " + term_words(term);
        event.role = "candidate";
        event.is_kept |= marks_.is_win(fact.node, term);
        event.candidacies = 1;
        break;
      case FactKind::leader:
        event.term = term;
        event.text = "leads " + term_words(term);
        event.role = "leader";
        event.is_kept = true;
        state.leads = true;
        break;
      case FactKind::follower:
        state.leads = false;
        if (!was_leading && !is_alarm) break;
        event.text = was_leading ? "steps down" : "follows in " + term_words(fact.term);
        event.role = "follower";
        event.is_kept = true;
        if (state.raised != nullptr && state.raised->term == fact.term) {
          event.raised_by = state.raised->peer;
        }
        break;
      case FactKind::vote_given:
        if (fact.peer == 0) break;
        event.text = fmt::format("votes for {}", name(fact.peer));
        event.is_kept |= marks_.is_win(fact.peer, fact.term);
        break;
      case FactKind::newer_term: state.raised = &fact; [[fallthrough]];
      default:
        if (!is_alarm) break;
        event.text = said_in(fact) + (fact.peer == 0 ? "" : " " + name(fact.peer));
        event.term = unknown;
    }
    state.has_started = true;
    if (!event.text.empty()) events_.push_back(std::move(event));
  }

  // Between two events that are kept, one row for each server that stood in vain.
  std::vector<StoryEvent> folded() const {
    std::vector<StoryEvent> rows;
    std::map<Name, StoryEvent> vain;
    const auto put_vain = [&] {
      for (auto& [node, event] : vain) {
        if (event.candidacies > 1) {
          event.text = fmt::format("stands {} times", event.candidacies);
          if (event.term != unknown) event.text += ", up to " + term_words(event.term);
        }
        rows.push_back(std::move(event));
      }
      vain.clear();
    };
    for (const StoryEvent& event : events_) {
      if (event.is_kept) {
        put_vain();
        rows.push_back(event);
      } else if (event.candidacies > 0) {
        const std::size_t before = vain[event.fact->node].candidacies;
        vain[event.fact->node] = event;
        vain[event.fact->node].candidacies += before;
      }
    }
    put_vain();
    return rows;
  }

  const Audit& audit_;
  std::vector<State> states_;  // by number of a node
  MarkedLines marks_;
  std::vector<StoryEvent> events_;
};

class StoryWriter {
 public:
  StoryWriter(const Audit& audit, const AuditView& view) : audit_(audit), view_(view) {
    lane_of_.resize(audit.cluster.nodes.size() + 1);
    for (Name node = 1; node < lane_of_.size(); ++node) {
      if (audit.cluster.node(node).files.empty()) continue;
      lane_of_[node] = story_.lanes.size();
      story_.lanes.push_back({printable(audit.name_of(node)), {"role", "term"}});
    }
  }

  Story run(const std::vector<StoryEvent>& events) {
    story_.program = "scrutineer " SCRUTINEER_VERSION;
    story_.model = "logs";
    story_.variant = "Logs";
    story_.headline = printable(audit_answer(audit_));
    story_.property = "election_safety";
    story_.properties = {story_.property};
    story_.kinds = {PropertyKind::invariant};
    const auto [first, last] = shown_part(events);
    Moment begin;
    begin.action = "(initial)";
    begin.lanes.resize(story_.lanes.size());
    for (LaneState& lane : begin.lanes) lane.fields = {"", ""};
    begin.properties = {scrutineer::Standing::holds};
    story_.moments.push_back(std::move(begin));
    for (std::size_t k = 0; k < last; ++k) {
      if (k == first) begin_here(first);
      add(events[k], k >= first);
    }
    if (last < events.size()) {
      story_.moments.back().remarks.push_back(
          fmt::format("{} later events: --from, --to", events.size() - last));
    }
    return std::move(story_);
  }

 private:
  std::pair<std::size_t, std::size_t> shown_part(const std::vector<StoryEvent>& events) const {
    std::size_t first = 0;
    std::size_t last = events.size();
    const auto time = [&](std::size_t k) { return audit_.cluster.common_time(*events[k].fact); };
    while (view_.from != no_time && first < last && time(first) < view_.from) ++first;
    while (view_.to != no_time && first < last && time(last - 1) > view_.to) --last;
    if (last - first <= story_rows_max) return {first, last};
    const auto begin = events.begin() + static_cast<std::ptrdiff_t>(first);
    const auto end = events.begin() + static_cast<std::ptrdiff_t>(last);
    const auto alarm =
        std::find_if(begin, end, [](const StoryEvent& event) { return event.is_alarm; });
    const auto place = static_cast<std::size_t>(alarm - events.begin());
    const std::size_t middle =
        std::clamp(place, first + story_rows_max / 2, last - story_rows_max / 2);
    return {middle - story_rows_max / 2, middle + story_rows_max / 2};
  }

  // What came before is the state in which the picture begins.
  void begin_here(std::size_t left_out) {
    if (left_out == 0) return;
    Moment& begin = story_.moments.front();
    for (LaneState& lane : begin.lanes) lane.is_changed = false;
    begin.remarks = {fmt::format("{} earlier events: --from, --to", left_out)};
  }

  void add(const StoryEvent& event, bool is_shown) {
    const Fact& fact = *event.fact;
    const std::size_t lane = lane_of_[fact.node];
    Moment moment;
    moment.lanes = story_.moments.back().lanes;
    moment.properties = story_.moments.back().properties;
    for (LaneState& state : moment.lanes) state.is_changed = false;
    change(event, moment.lanes[lane]);
    if (event.role == "leader" && is_second_leader(fact.node, event.term)) {
      moment.properties = {scrutineer::Standing::violated};
    }
    if (!is_shown) {
      story_.moments.front().lanes = std::move(moment.lanes);
      story_.moments.front().properties = std::move(moment.properties);
      return;
    }
    const std::size_t number = story_.moments.size();
    moment.action = fmt::format("{} {} {}", clock_text(audit_.cluster.common_time(fact)),
                                story_.lanes[lane].name, event.text);
    moment.action_kind = event.text.substr(0, event.text.find(' '));
    moment.actor = lane;
    moment.is_fault = event.is_restart;
    if (event.is_alarm) {
      moment.remarks.push_back(fmt::format("part of a fault: {}", audit_.text_of(fact.place)));
    }
    story_.moments.push_back(std::move(moment));
    add_messages(event, number);
  }

  static void change(const StoryEvent& event, LaneState& state) {
    const std::vector<std::string> before = state.fields;
    if (!event.role.empty()) state.fields[0] = event.role;
    if (event.term != unknown) state.fields[1] = std::to_string(event.term);
    state.tone = state.fields[0];
    state.rank = state.tone == "leader" ? 2 : state.tone == "candidate" ? 1 : 0;
    state.text = fmt::format("{} t{}", state.tone, state.fields[1]);
    state.brief = state.text;
    state.is_changed = state.fields != before;
  }

  bool is_second_leader(Name node, std::int64_t term) {
    const auto [first, is_new] = leaders_.try_emplace(term, node);
    return term != unknown && !is_new && first->second != node;
  }

  void add_messages(const StoryEvent& event, std::size_t number) {
    const Fact& fact = *event.fact;
    if (event.candidacies > 0 || event.role == "leader") {
      reached_.insert_or_assign({fact.node, event.term}, number);
    }
    if (fact.kind == FactKind::vote_given) {
      const auto asked = reached_.find({fact.peer, fact.term});
      if (asked != reached_.end()) {
        send(fmt::format("vote request t{}", fact.term), {fact.peer, fact.node}, asked->second,
             number);
      }
      given_.insert_or_assign({fact.node, fact.peer, fact.term}, number);
    }
    if (event.role == "leader") {
      for (const Fact& one : audit_.cluster.node(fact.node).facts) {
        if (one.kind != FactKind::vote_received || one.term != event.term) continue;
        const auto vote = given_.find({one.peer, fact.node, one.term});
        if (vote == given_.end()) continue;
        send(fmt::format("vote t{}", one.term), {one.peer, fact.node}, vote->second, number);
      }
    }
    const auto raised = reached_.find({event.raised_by, event.term});
    if (event.raised_by != 0 && raised != reached_.end()) {
      send(fmt::format("message t{}", event.term), {event.raised_by, fact.node}, raised->second,
           number);
    }
  }

  void send(std::string label, std::pair<Name, Name> way, std::size_t sent, std::size_t arrived) {
    Transit transit;
    transit.label = std::move(label);
    transit.from = lane_of_[way.first];
    transit.to = lane_of_[way.second];
    transit.text = fmt::format("{} {}>{}", transit.label, story_.lanes[transit.from].name,
                               story_.lanes[transit.to].name);
    transit.sent = sent;
    transit.delivered = {arrived};
    story_.moments[sent].sent.push_back(story_.transits.size());
    story_.moments[arrived].delivered.push_back(story_.transits.size());
    story_.transits.push_back(std::move(transit));
  }

  const Audit& audit_;
  const AuditView& view_;
  Story story_;
  std::vector<std::size_t> lane_of_;                                   // by number of a node
  std::map<std::pair<Name, std::int64_t>, std::size_t> reached_;       // a term: the moment
  std::map<std::tuple<Name, Name, std::int64_t>, std::size_t> given_;  // a vote: the moment
  std::map<std::int64_t, Name> leaders_;                               // the first of each term
};

}  // namespace

Story audit_story(const Audit& audit, const AuditView& view) {
  return StoryWriter(audit, view).run(StoryEvents(audit).run());
}

}  // namespace scrutineer::audit
