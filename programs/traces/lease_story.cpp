#include "programs/traces/lease_story.h"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/properties/view_properties.h"
#include "programs/traces/blame.h"
#include "programs/traces/lease_timeline.h"
#include "programs/wire/sites.h"
#include "properties/ready_premises.h"
#include "traces/kit/phrases.h"

namespace scrutineer::node {
namespace {

bool is_number(const kit::FieldPlace& field, kit::Value value) {
  return field.kind == kit::FieldKind::datum &&
         nlohmann::json::parse(kit::datum_of(field.number_in(value)).json).is_number();
}

// Returns whether nothing differs but hidden members and numbers, such as what is left of a lease.
bool is_countdown(std::span<const kit::FieldPlace> fields, kit::Value before, kit::Value after) {
  return std::ranges::all_of(fields, [&](const kit::FieldPlace& field) {
    return field.is_hidden || field.number_in(before) == field.number_in(after) ||
           (is_number(field, before) && is_number(field, after));
  });
}

std::span<const kit::FieldPlace> fields_in(const LeaseRun& run, std::size_t lane) {
  return lane == run.store_lane() ? run.rules.services()[0].fields : run.rules.node_fields();
}

kit::Value value_in(const LeaseRun& run, std::size_t lane, std::size_t k) {
  return lane == run.store_lane() ? run.world(k).service[0] : run.world(k).node[lane + 1];
}

class LeaseExplainer {
 public:
  explicit LeaseExplainer(const LeaseRun& run) : run_(run) {}

  void describe(FunctionRef<Sentence(Citations&)> needs) {
    for (std::size_t k = 1; k <= last_; ++k) describe_changes(k);
    const std::string_view property = run_.trace.property;
    Sentences& proof = story_.explanation.proof;
    const bool is_violated = std::ranges::any_of(story_.moments, [](const Moment& one) {
      return !one.properties.empty() && one.properties[0] == Standing::violated;
    });
    if ((proof.empty() && !is_violated) || last_ == 0) return;
    if (property == without_terms || property == handover) proof = tenures_proof();
    if (property == single_session_leader) proof = sessions_proof();
    if (property == fencing) proof = writes_proof();
    const std::optional<OldLeader> old = property == without_terms ? old_ : std::nullopt;
    // The timeline's events say all that the proof of an overlap has said so far.
    const auto known = old ? std::ssize(proof) : 0;
    if (run_.simulated) {
      for (const std::string& text : run_.simulated->conclusions)
        proof.push_back({printable(text), {}});
    }
    if (property == without_terms) add_overlap_by_design(proof);
    proof.push_back(needs(cite_));
    if (!is_violated || !is_about_time(old)) return;
    Sentences why = old && grants_.changes.empty() ? on_old_leader() : Sentences();
    // The faults of a run with sockets are events too.
    why.insert(why.end(), proof.begin() + known, proof.end() - (run_.has_ticks ? 0 : 1));
    story_.timeline = timeline_of(run_, grants_, old, why);
  }

 private:
  using Call = StoryCall;

  // A race within one instant needs its steps, and so does a search's short run about data.
  [[nodiscard]] bool is_about_time(const std::optional<OldLeader>& old) const {
    const Environment& environment = rules_.environment();
    if (!story_.has_sites || !environment.has_service() || !environment.has_time()) return false;
    if (run_.trace.sequel) return run_.trace.sequel->setback.has_value();
    if (!old) return !run_.has_ticks;
    return !grants_.changes.empty() ||
           run_.seconds_at(old->from) - run_.seconds_at(old->began) >= at_once;
  }

  [[nodiscard]] const kit::World& world(std::size_t k) const { return run_.world(k); }
  [[nodiscard]] bool leads(std::size_t k, ServerId i) const { return run_.leads(k, i); }
  [[nodiscard]] std::size_t store_lane() const { return run_.store_lane(); }
  [[nodiscard]] std::span<const kit::FieldPlace> fields_of(std::size_t lane) const {
    return fields_in(run_, lane);
  }

  // Ignores hidden members, which calls and ticks change all the time. If several ticks are folded
  // into one row of the table, that row shows all their changes.
  void describe_changes(std::size_t k) {
    std::size_t first = k - 1;
    while (story_.moments[first].is_folded && !story_.moments[k].is_folded) --first;
    for (std::size_t lane = 0; lane < story_.lanes.size(); ++lane) {
      const served::ShownFields shown = shown_fields(lane);
      LaneState& state = story_.moments[k].lanes[lane];
      state.is_changed = kit::numbers_in(shown.fields, value_in(run_, lane, first)) !=
                         kit::numbers_in(shown.fields, value_in(run_, lane, k));
      if (!state.is_read.empty()) continue;
      shown.set_change(state, value_in(run_, lane, first), value_in(run_, lane, k));
    }
  }

  // The stores of our runtimes count a key's lifetime in ticks, but the user's code has seconds.
  [[nodiscard]] served::ShownFields shown_fields(std::size_t lane) const {
    served::ShownFields shown(fields_of(lane));
    if (lane != store_lane() || !story_.has_sites || !rules_.environment().has_time()) return shown;
    shown.own_text = [this](const kit::FieldPlace& field,
                            kit::Value store) -> std::optional<std::string> {
      const std::string_view name = field.name;
      if ((name != "ttl" && !name.ends_with("_ttl")) || !is_number(field, store)) return {};
      const std::int64_t ticks = scrutineer::count_in(&field, store);
      if (ticks < 0) return {};
      return rules_.environment().time_text(static_cast<std::size_t>(ticks));
    };
    return shown;
  }

  // Returns a text such as "4 s (step 10)".
  std::string when(std::size_t k) {
    if (k == 0 || !rules_.environment().has_time()) return cite_.step(k);
    return fmt::format("{} ({})", run_.time_at(k), cite_.step(k));
  }

  [[nodiscard]] Culprit sending_of(const Call& call) const {
    return {story_.transits[call.request].sent, changes_network, false, call.node};
  }

  // Says why the old leader has not noticed the end of its lease, if one of its calls tells.
  Sentences on_old_leader() {
    const OldLeader& old = old_.value();
    if (const Call* const call = old.ending_call; call != nullptr && call->node == old.node) {
      const bool is_lost = story_.transits[call->request].label == end_of_connection;
      return {cite_.sentence(
          fmt::format("n{} {} at {}, but led after that.", old.node,
                      is_lost ? "lost the lease with its connection" : "gave the lease back",
                      when(call->served)))};
    }
    for (const Call& call : run_.calls) {
      const Transit& request = story_.transits[call.request];
      if (call.node != old.node || call.ended || !call.slot || call.held_since > 0 ||
          run_.times[request.sent] >= run_.times[old.lease_end])
        continue;
      const std::string sent = when(request.sent);
      return {cite_.sentence(
          fmt::format("n{} still waited for the answer to {}, which it had sent at {}.", old.node,
                      request.label, sent))};
    }
    return {};
  }

  // Returns a text such as "on Take, which n1 had sent at 0 s (step 1)".
  std::string cause_of(std::size_t k) {
    const Call* const call = run_.call_behind(k);
    if (call == nullptr && run_.passes_time[k]) return "as time passed";
    if (call == nullptr) {
      const std::string& action = story_.moments[k].action;
      return action.starts_with("begins") ? "as the node started" : "by " + action;
    }
    const Transit& request = story_.transits[call->request];
    const std::string sent = when(request.sent);
    if (call->served == k) {
      return fmt::format("on {}, which n{} had sent at {}", request.label, call->node, sent);
    }
    return fmt::format("on the reply to {}, which it had sent at {} and the {} had served at {}",
                       request.label, sent, rules_.environment().service, when(call->served));
  }

  Sentence change_of_store(std::size_t k) {
    const std::string time = when(k);
    const std::string change = shown_fields(store_lane())
                                   .change_text(world(k - 1).service[0], world(k).service[0])
                                   .value_or("the same view");
    return cite_.sentence(fmt::format("At {} the {} changed to {}, {}.", time,
                                      rules_.environment().service, change, cause_of(k)));
  }

  // Returns the last half-open range of steps in which the predicate held, if it ever did.
  template <class Predicate>
  [[nodiscard]] std::optional<std::pair<std::size_t, std::size_t>> last_stretch(
      const Predicate& predicate) const {
    std::size_t end = last_ + 1;
    while (end > 0 && !predicate(end - 1)) --end;
    if (end == 0) return std::nullopt;
    std::size_t begin = end - 1;
    while (begin > 0 && predicate(begin - 1)) --begin;
    return std::pair(begin, end);
  }

  std::string stretch_text(const std::pair<std::size_t, std::size_t>& stretch) {
    const std::string begin = when(stretch.first);
    if (stretch.second <= last_) return fmt::format("from {} to {}", begin, when(stretch.second));
    const bool has_time = rules_.environment().has_time();
    return fmt::format("from {} to the end of the run{}", begin,
                       has_time ? " at " + run_.time_at(last_) : "");
  }

  Sentences tenures_proof() {
    constexpr std::size_t changes_max = 3;  // A longer list would only repeat the table.
    std::multimap<std::size_t, Sentence> by_step;
    std::vector<std::string> both;
    for (ServerId i = 1; i <= rules_.servers(); ++i) {
      const auto led = last_stretch([&](std::size_t k) { return leads(k, i); });
      if (!led || (old_ && !leads(old_->from, i))) continue;
      both.push_back(fmt::format("n{}", i));
      std::string text = fmt::format("n{} led {}.", i, stretch_text(*led));
      if (led->first > 0) text += fmt::format(" It began {}.", cause_of(led->first));
      by_step.emplace(led->first, cite_.sentence(std::move(text)));
    }
    const std::size_t known = by_step.size();
    const std::size_t first = by_step.empty() ? last_ : by_step.begin()->first;
    for (std::size_t k = last_; k > 0; --k) {
      if (by_step.size() == known + changes_max || (k < first && by_step.size() > known)) break;
      if (run_.changes_store(k)) by_step.emplace(k, change_of_store(k));
    }
    Sentences proof;
    for (auto& [step, sentence] : by_step) proof.push_back(std::move(sentence));
    if (!old_) return proof;
    story_.explanation.site = old_->blamed;
    std::ranges::move(on_old_leader(), std::back_inserter(proof));
    proof.push_back(cite_.sentence(
        fmt::format("So {} both led {}.", listed(both), stretch_text({old_->from, old_->end}))));
    return proof;
  }

  [[nodiscard]] bool has_session(std::size_t k, ServerId i) const {
    return number_at_store(rules_, world(k).service[0], session_member(i)) > 0;
  }

  Sentences sessions_proof() {
    const Call* const call = run_.call_behind(last_);
    for (ServerId i = 1; i <= rules_.servers() && call != nullptr; ++i) {
      if (!leads(last_, i) || !has_session(last_ - 1, i) || has_session(last_, i)) continue;
      cite_.blame(sending_of(*call));
      const std::string time = when(last_);
      return {cite_.sentence(fmt::format("At {} the session of n{} ended {}. But n{} still led.",
                                         time, i, cause_of(last_), i))};
    }
    return tenures_proof();
  }

  // No change of the code can remove this overlap, so the reader needs another question to ask.
  void add_overlap_by_design(Sentences& proof) {
    for (ServerId i = 1; i <= rules_.servers() && has_sessions(rules_.words()); ++i) {
      const auto session = last_stretch([&](std::size_t k) { return has_session(k, i); });
      if (!leads(last_, i) || !session || session->second > last_ ||
          !run_.passes_time[session->second])
        continue;
      const std::string end = when(session->second);
      proof.push_back(cite_.sentence(fmt::format(
          "Sessions have this overlap by design: the session of n{} expired at {}, and a client "
          "learns of that only later. So the leader's writes need fencing.",
          i, end)));
      const bool can_fence = obstacle_to(rules_.words(), fencing).empty();
      return proof.push_back(
          {fmt::format(
               "To accept only this overlap, sweep with --property {}{}", single_session_leader,
               can_fence ? " --property fencing."
                         : ". To check fencing too, name the protected keys in the adapter."),
           {}});
    }
  }

  Sentences writes_proof() {
    const auto field =
        std::ranges::find(fields_of(store_lane()), write_term, &kit::FieldPlace::name);
    const auto term_at = [&](std::size_t k) {
      return kit::text_of(*field, field->number_in(world(k).service[0]));
    };
    Sentences proof;
    for (std::size_t k = last_; k > 0 && proof.size() < 2; --k) {
      if (term_at(k) == term_at(k - 1)) continue;
      if (proof.empty() && run_.call_behind(k) != nullptr)
        cite_.blame(sending_of(*run_.call_behind(k)));
      const std::string time = when(k);
      proof.insert(
          proof.begin(),
          cite_.sentence(fmt::format("At {} the {} accepted a write of the holder of term {}, {}.",
                                     time, rules_.environment().service, term_at(k), cause_of(k))));
    }
    return proof;
  }

  const LeaseRun& run_;
  Story& story_ = run_.story;
  const Rules& rules_ = run_.rules;
  const std::size_t last_ = run_.last();
  const Grants grants_{run_};
  const std::optional<OldLeader> old_ = old_leader_of(run_, grants_);
  Citations cite_;
};

}  // namespace

std::string LeaseRun::time_at(std::size_t k) const {
  return has_ticks ? rules.environment().time_text(times[k])
                   : fmt::format("{:g} s", static_cast<double>(times[k]) / 1000);
}

double LeaseRun::seconds_at(std::size_t k) const {
  return static_cast<double>(times[std::min(k, last())]) *
         (has_ticks ? rules.environment().tick_seconds() : 0.001);
}

const StoryCall* LeaseRun::call_behind(std::size_t k) const {
  const auto call = std::ranges::find_if(calls, [&](const StoryCall& one) {
    return one.served == k || (one.ended == k && one.is_answered);
  });
  return k == 0 || call == calls.end() ? nullptr : &*call;
}

std::optional<Site> LeaseRun::site_at(std::size_t k, ServerId i, const std::string& member) const {
  for (const Exchange& one : exchanges) {
    if (one.step != k || one.server != i || one.sites.empty()) continue;
    Site site = best_site(one.sites, {k, member});
    std::tie(site.step, site.lane) = std::pair(k, at(i) - 1);
    return site;
  }
  return std::nullopt;
}

std::optional<Site> LeaseRun::sending_of(const StoryCall& call) const {
  return site_at(story.transits[call.request].sent, call.node, changes_network);
}

bool LeaseRun::changes_store(std::size_t k) const {
  return !rules.services().empty() && !is_countdown(fields_in(*this, store_lane()),
                                                    world(k - 1).service[0], world(k).service[0]);
}

// A number does not count, since a lease without a time to live is not free.
bool LeaseRun::undoes(std::size_t k, std::size_t earlier) const {
  return std::ranges::any_of(fields_in(*this, store_lane()), [&](const kit::FieldPlace& field) {
    const auto number_at = [&](std::size_t j) { return field.number_in(world(j).service[0]); };
    const auto changes_at = [&](std::size_t j) {
      return j > 0 && number_at(j) != number_at(j - 1);
    };
    return !field.is_hidden && changes_at(earlier) && changes_at(k) &&
           kit::text_of(field, number_at(k)) == "none" &&
           !is_number(field, world(k - 1).service[0]);
  });
}

bool LeaseRun::only_counts_down(std::size_t k) const {
  bool is_idle = story.moments[k].properties == story.moments[k - 1].properties;
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    is_idle = is_idle && is_countdown(fields_in(*this, lane), value_in(*this, lane, k - 1),
                                      value_in(*this, lane, k));
  }
  return is_idle;
}

std::size_t LeaseRun::send(std::size_t k, std::size_t from, std::size_t to,
                           const std::string& label) {
  const std::string route = story.lanes[from].name + ">" + story.lanes[to].name;
  story.transits.push_back({label + " " + route, label, from, to, k, {}, {}, {}});
  story.moments[k].sent.push_back(story.transits.size() - 1);
  return story.transits.size() - 1;
}

void LeaseRun::deliver(std::size_t k, std::size_t transit) {
  story.transits[transit].delivered.push_back(k);
  story.moments[k].delivered.push_back(transit);
}

void LeaseRun::show_lines(std::size_t k, const std::string& lines) {
  constexpr std::size_t line_max = 84;
  Moment& moment = story.moments[k];
  std::istringstream stream(lines);
  for (std::string line; std::getline(stream, line);) {
    if (!moment.delivered.empty() && story.transits[moment.delivered[0]].label == line) continue;
    for (std::size_t end = 0;
         line.size() > line_max && (end = line.rfind(' ', line_max)) != line.npos && end > 2;) {
      moment.shown.push_back(line.substr(0, end));
      line.replace(0, end, " ");
    }
    moment.shown.push_back(line);
  }
}

void explain_lease(const LeaseRun& run, FunctionRef<Sentence(Citations&)> needs) {
  LeaseExplainer(run).describe(needs);
}

}  // namespace scrutineer::node
