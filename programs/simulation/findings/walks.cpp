#include "programs/simulation/findings/walks.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "model/kit/condition.h"
#include "programs/simulation/findings/script.h"

namespace scrutineer::simulation {
namespace {

class WalkFollower {
 public:
  explicit WalkFollower(const Setup& setup) : cluster(setup, {}) {}

  Cluster cluster;

  // Returns whether the cluster has taken the same step.
  bool follow(const node::Exchange& one) {
    if (one.is_preview) {
      if (one.step > 0) (void)take({Step::Kind::crash, one.server});
      return true;
    }
    const std::size_t first = cluster.messages.size();
    const bool is_taken = take_request(one);
    note_messages(one, first);
    const bool is_preempted =
        one.request.choice > 0 && one.request.step_variant == kit::StepVariant::delay;
    return is_taken && !is_preempted && (!cluster[one.server].is_up || shows_view_of(one));
  }

  // As in a search, a node's clock moves only with its own timers.
  bool take(Step step) {
    step.skew = cluster[step.node].clock - cluster.now;
    if (!step.twist.has_crash_point) step.seed = static_cast<std::uint32_t>(cluster.requests + 1);
    return cluster.take(std::move(step));
  }

 private:
  bool take_request(const node::Exchange& one) {
    const node::Request& request = one.request;
    Step step{.node = one.server};
    if (request.choice > 0 && request.step_variant != kit::StepVariant::delay) {
      step.twist.failure = request.step_variant;
      step.twist.failure_at = static_cast<std::uint32_t>(request.choice);
    }
    if (one.crash_point > 0) {  // The remainder of the seed picks the crash point.
      step.twist.has_crash_point = true;
      step.seed = static_cast<std::uint32_t>(one.answer->crash_points.size() + one.crash_point - 1);
    }
    if (request.kind == node::Request::Kind::start)
      return cluster[one.server].is_up ? step.twist == Twist() : take(step);
    if (request.kind == node::Request::Kind::deliver) {
      const auto message = messages_.find({request.server, one.server, request.what});
      if (message == messages_.end()) return false;
      std::tie(step.kind, step.message) = std::pair(Step::Kind::deliver, message->second);
      return take(step);
    }
    if (request.kind != node::Request::Kind::input) return false;
    const std::string name = text_in(kit::datum_of(request.what).json);
    if (name == "timeout" || name == "heartbeat" || name == "expire")
      return fire_timers(one, step, name == "expire");
    if (name == "fail") {
      for (const std::size_t call : std::vector(cluster[one.server].open_calls))
        (void)take({Step::Kind::fail, one.server, call});
      return step.twist == Twist();
    }
    std::tie(step.kind, step.input) = std::pair(Step::Kind::input, name);
    return take(step);
  }

  // Code that polls may need many timers until it reacts.
  bool fire_timers(const node::Exchange& one, Step step, bool ends_calls) {
    constexpr int timers_max = 1000;
    const Party& party = cluster[one.server];
    const std::size_t messages = cluster.messages.size() + one.answer->sent.size();
    const std::size_t calls = party.open_calls.size();
    step.kind = Step::Kind::timer;
    for (int k = 0; k < timers_max && party.next_timer; ++k) {
      step.key = party.timer_key;
      if (!take(step)) return false;
      const bool has_reacted = shows_view_of(one) && cluster.messages.size() >= messages &&
                               (!ends_calls || party.open_calls.size() != calls);
      if (!party.is_up || has_reacted) return true;
    }
    return false;
  }

  // Other members of a view may have times or random numbers.
  [[nodiscard]] bool shows_view_of(const node::Exchange& one) const {
    const View& view = cluster[one.server].view;
    const node::Answer& answer = *one.answer;
    return view.role == answer.role && view.status.term == answer.term &&
           view.vote == answer.voted_for && view.status.commit == answer.commit &&
           view.log.size() == node::log_of(answer.log).size();
  }

  // Bodies differ between the two kinds of step, so we pair the messages of a link by their order.
  void note_messages(const node::Exchange& one, std::size_t first) {
    for (ServerId to = 1; to <= cluster.setup.servers; ++to) {
      std::size_t k = first;
      for (const node::Sent& sent : one.answer->sent) {
        if (sent.to != to) continue;
        while (k < cluster.messages.size() && cluster.messages[k].to != to) ++k;
        if (k < cluster.messages.size()) messages_[{one.server, to, sent.body}] = k++;
      }
    }
  }

  // Maps the sender, the receiver and the body of a walk's message to its index in the cluster.
  std::map<std::tuple<ServerId, ServerId, std::uint64_t>, std::size_t> messages_;
};

}  // namespace

WalkScript script_of_walk(const node::Run& walk, const Setback& setback,
                          node::CheckedProgram& program, const Settings& values) {
  const Setup setup(program, values, {});
  SCRUTINEER_REQUIRES(!setup.is_lease);
  WalkFollower follower(setup);
  // A script begins with the first start of each node, in their order.
  bool is_exact = true;
  const auto is_first_start = [](const node::Exchange& one) { return one.step == 0; };
  for (ServerId i = 1; i <= setup.servers; ++i) {
    const auto own = std::ranges::find_if(walk, [&](const node::Exchange& one) {
      return one.server == i && !one.is_preview && is_first_start(one);
    });
    is_exact &= own == walk.end() ? follower.take({Step::Kind::start, i}) : follower.follow(*own);
  }
  for (const node::Exchange& one : walk) {
    if (!is_first_start(one)) is_exact &= follower.follow(one);
  }
  const Script script{
      Script::Claim::no_recovery, follower.cluster.steps, {{setback.down, setback.is_silent}}};
  return {script.json(), is_exact};
}

}  // namespace scrutineer::simulation
