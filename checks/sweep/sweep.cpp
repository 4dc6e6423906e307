#include "checks/sweep/sweep.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "checks/check.h"
#include "checks/sweep/margins.h"
#include "checks/sweep/verdict.h"
#include "programs/properties/view_properties.h"

namespace scrutineer::sweep {
namespace {

// Shares of the whole time. A phase ends at its share, and leaves what it does not need to the
// next.
constexpr double end_of_short_hunts = 0.15;
constexpr double end_of_proofs = 0.8;
constexpr double end_of_hunts = 0.99;
constexpr double share_of_postponed = 0.15;  // kept back to refine a finding that is waiting
constexpr double slice_of_need = 0.03;       // for one search that refines a finding
// Shares of the phase for one proof, while others are waiting; and for one that the verdict needs.
// Deep bugs need terms and entries. Hunts find the bugs that need more servers or a crash, so the
// proofs of such side rungs get less.
constexpr double first_slice = 0.3;
constexpr double side_slice = 0.1;
constexpr double urgent_slice = 0.8;
constexpr std::uint64_t states_of_short_hunt = 3000;

constexpr int raises_max = 6;

struct Ended {};  // by a finding

class Sweep {
 public:
  Sweep(const Target& target, const SweepOptions& options)
      : options_(options), searches_(target, options.check, options.end, options.on_progress) {}

  SweepResult run(const std::vector<Assignments>& variations) {
    searches_.kept = searches_.target.fixed;
    for (const auto& [key, value] : variations[0]) searches_.kept.insert(key);
    while (!climb_all(variations)) result_.climbs.clear();
    for (Climb& climb : result_.climbs) take_postponed(climb);
    for (Climb& climb : result_.climbs) renew_traces(climb);
    for (Finding& one : result_.findings) renew_traces(one.attempt);
    const std::atomic<bool>* const stop = options_.check.search.stop_requested;
    result_.is_interrupted = stop != nullptr && stop->load();
    conclude(result_, variations.size());
    return std::move(result_);
  }

 private:
  // Returns false if it has to begin again, with the settings that the program has asked for.
  bool climb_all(const std::vector<Assignments>& variations) try {
    for (const Assignments& varied : variations) add_climb(varied);
    if (result_.climbs[0].ladder.has_margins) {
      in_turns(end_of_hunts, &Sweep::seek_margins);
      return true;
    }
    in_turns(end_of_short_hunts, &Sweep::hunt_briefly);
    const auto is_waiting = [](const Climb& one) { return !one.postponed.empty(); };
    const auto end_of = [&](double phase) {
      return phase - (std::ranges::any_of(result_.climbs, is_waiting) ? share_of_postponed : 0);
    };
    in_turns(end_of(end_of_proofs), &Sweep::prove);
    in_turns(end_of(end_of_hunts), &Sweep::hunt_longer);
    return true;
  } catch (const Ended&) {
    return true;
  } catch (const WorkStopped&) {
    if (result_.climbs.empty() && result_.findings.empty()) throw;
    return true;
  } catch (const Raised& more) {
    for (const auto& [key, value] : more.settings) {
      std::erase_if(raised_, [&, &key = key](const auto& one) { return one.first == key; });
      raised_.emplace_back(key, value);
    }
    // A clock that the code never resets asks for more each time.
    searches_.may_raise = ++raises_ < raises_max;
    return false;
  }

  // ---- time

  [[nodiscard]] Seconds left_until(Clock::time_point end) const {
    return std::min(Seconds(end - Clock::now()), searches_.time_left());
  }

  // Each climb gets an even share of what is left of the phase.
  void in_turns(double share, void (Sweep::*phase)(Climb&, Clock::time_point)) {
    const auto end = begin_ + std::chrono::duration_cast<Clock::duration>(whole_ * share);
    auto waiting = std::ssize(result_.climbs);
    for (Climb& climb : result_.climbs) {
      const Clock::time_point now = Clock::now();
      if (climb.reason.empty()) (this->*phase)(climb, now + (end - now) / waiting);
      --waiting;
    }
  }

  // ---- single searches

  // A slip in a view makes every proof worthless, and a search of one state shows it.
  void add_climb(const Assignments& varied) {
    Climb climb{ladder_for(searches_.target, varied, raised_)};
    for (const Rung& rung : climb.ladder.rungs) climb.rungs.push_back({rung});
    try {
      const Assignments first = climb.ladder.settings_of(climb.rungs[0].rung, searches_.target);
      if (searches_.target.check_with(first).protocol->is_program()) {
        Attempt trial = searches_.run(first, Method::cover, whole_, 1);
        trial.outcome.stop = StopReason::state_limit;
        judge_outcome(trial.check, searches_.options_for(whole_), trial.outcome);
        if (trial.violated() == nullptr) climb.reason = final_remarks_text(trial.outcome);
      }
    } catch (const Unfit&) {
      // The rung's own search says so.
    }
    result_.climbs.push_back(std::move(climb));
  }

  // Returns nothing if the rules are unfit for the rung. After a finding it searches again.
  std::optional<Attempt> search(Climb& climb, RungResult& result, Method method, Seconds time_max,
                                std::optional<std::uint64_t> states_max = {}) {
    const Assignments settings = climb.ladder.settings_of(result.rung, searches_.target);
    const bool is_usual_size = result.rung[0] == climb.rungs[0].rung[0];
    for (;;) {
      Attempt attempt;
      try {
        attempt = searches_.run(settings, method, time_max, states_max);
        if (!is_usual_size) require_start(attempt);
      } catch (const kit::RuleFault& fault) {
        if (is_usual_size && dynamic_cast<const Unfit*>(&fault) == nullptr) throw;
        refuse(climb, result, is_usual_size, fault.what());
        return std::nullopt;
      }
      result.seconds += attempt.outcome.seconds;
      result.states = std::max(result.states, attempt.outcome.distinct);
      result.status = std::max(result.status, Status::hunted);
      if (attempt.violated() == nullptr) return attempt;
      result.status = Status::violated;
      attempt = with_harm(std::move(attempt));
      if (const auto axis = climb.ladder.place_of(fault_that_erases(attempt))) {
        if (climb.postponed.empty()) options_.on_postponed();
        climb.postponed.push_back({std::move(attempt), result.rung, *axis});
        return std::nullopt;
      }
      options_.on_violation(attempt);
      if (!take_finding(climb, result.rung, std::move(attempt))) throw Ended();
      if (searches_.time_left() == Seconds()) return std::nullopt;
    }
  }

  // Code may be written for one size of cluster.
  static void require_start(const Attempt& attempt) {
    const CheckedProperty* const one = attempt.violated();
    if (one != nullptr && one->name == node::no_panic && one->length() == 0) {
      throw Unfit("a node panics as it starts");
    }
  }

  static void refuse(Climb& climb, const RungResult& result, bool is_alone,
                     const std::string& why) {
    const Rung rung = result.rung;
    const std::string text = is_alone ? "some rungs cannot be checked: " + why
                                      : fmt::format("{} servers cannot be checked: {}",
                                                    climb.ladder.servers_of(rung), why);
    for (RungResult& one : climb.rungs) {
      const bool is_meant = is_alone ? one.rung == rung : one.rung[0] == rung[0];
      if (!is_meant || one.status == Status::violated) continue;
      one = {.rung = one.rung, .status = Status::refused, .refusal = text};
    }
  }

  // Returns whether the sweep goes on.
  bool take_finding(const Climb& climb, const Rung& rung, Attempt attempt) {
    searches_.may_raise = false;
    searches_.closed.insert(attempt.violated()->name);
    const auto is_open = [&](const CheckedProperty& one) {
      return one.kind != PropertyKind::reachable && !searches_.closed.contains(one.name);
    };
    const bool is_any_open = std::ranges::any_of(attempt.outcome.properties, is_open);
    options_.on_finding(result_.findings.emplace_back(
        refined(std::move(attempt), climb.ladder, rung, searches_, whole_ * slice_of_need)));
    return options_.continues && is_any_open;
  }

  [[nodiscard]] static bool is_open_to_search(const Climb& climb, const RungResult& result) {
    const auto bars = [&](const Postponed& one) { return result.rung[one.axis] > 0; };
    return result.status != Status::refused && std::ranges::none_of(climb.postponed, bars);
  }

  // Any restart lowers the term of a node without a disk. Two leaders show what that does.
  [[nodiscard]] Attempt with_harm(Attempt found) const {
    if (found.violated()->stops_search || fault_that_erases(found).empty()) return found;
    for (const CheckedProperty& other : found.outcome.properties) {
      const bool is_harm = other.stops_search && other.kind == PropertyKind::invariant &&
                           other.name != node::no_panic && !searches_.closed.contains(other.name);
      if (!is_harm) continue;
      Attempt worse =
          searches_.run(found.settings, Method::cover, whole_ * side_slice, {}, other.name);
      if (worse.violated() != nullptr) return worse;
    }
    return found;
  }

  void take_postponed(Climb& climb) {
    for (Postponed& one : climb.postponed) {
      if (!result_.findings.empty() && !options_.continues) return;
      if (searches_.closed.contains(one.attempt.violated()->name)) continue;
      renew_traces(one.attempt);
      (void)take_finding(climb, one.rung, one.attempt);
    }
  }

  void seek_margins(Climb& climb, Clock::time_point end) {
    find_margins(climb, searches_, end, [&](const Finding& finding) {
      // A finding from before a setting was raised stays true.
      if (!with_finding_.insert(climb.ladder.varied).second) return;
      options_.on_finding(result_.findings.emplace_back(finding));
    });
  }

  // ---- hunts

  void hunt_each(Climb& climb, const std::vector<RungResult*>& rungs, Clock::time_point end,
                 std::optional<std::uint64_t> states_max) {
    for (std::size_t k = 0; k < rungs.size() && left_until(end) > Seconds(); ++k) {
      if (!is_open_to_search(climb, *rungs[k])) continue;
      // Most short hunts end with their states, long before their share of the time.
      const double share = (states_max ? 4.0 : 1.0) / static_cast<double>(rungs.size() - k);
      (void)search(climb, *rungs[k], Method::hunt, left_until(end) * std::min(share, 1.0),
                   states_max);
    }
  }

  void hunt_briefly(Climb& climb, Clock::time_point end) {
    std::vector<RungResult*> all;
    for (RungResult& one : climb.rungs) all.push_back(&one);
    hunt_each(climb, all, end, states_of_short_hunt);
    // However slow the program is, each kind of fault gets a try.
    for (std::size_t a = 1; a < climb.ladder.axes.size(); ++a) {
      const auto first =
          std::ranges::find_if(all, [&](RungResult* one) { return one->rung[a] > 0; });
      const bool is_left_out = first != all.end() && (*first)->status == Status::not_tried;
      if (!is_left_out || !climb.ladder.is_of_fault(a)) continue;
      const auto slice = std::chrono::duration_cast<Clock::duration>(whole_ * slice_of_need);
      hunt_each(climb, {*first}, Clock::now() + slice, states_of_short_hunt);
    }
  }

  // The smallest rungs that have no proof.
  void hunt_longer(Climb& climb, Clock::time_point end) {
    std::vector<RungResult*> open;
    for (RungResult& one : climb.rungs) {
      const auto is_inside = [&](const RungResult* other) {
        return includes(one.rung, other->rung);
      };
      const bool is_open = !has_proof(climb, one.rung) && is_open_to_search(climb, one);
      if (is_open && std::ranges::none_of(open, is_inside)) open.push_back(&one);
    }
    hunt_each(climb, open, end, std::nullopt);
  }

  // ---- proofs

  // A cover has no limit on messages, so it stands for every length of the queues.
  [[nodiscard]] static bool proves(const Climb& climb, const RungResult& result, Rung rung) {
    if (!result.proof) return false;
    const auto queue = climb.ladder.place_of("max_queue");
    if (queue && result.proof->check.method == Method::cover) rung[*queue] = 0;
    return includes(result.rung, rung);
  }

  [[nodiscard]] static bool has_proof(const Climb& climb, const Rung& rung) {
    return std::ranges::any_of(climb.rungs,
                               [&](const RungResult& one) { return proves(climb, one, rung); });
  }

  // The spot checks of a program take as long as a small proof, and a larger proof will make most
  // small ones needless. So a proof waits for them, unless the verdict does.
  [[nodiscard]] static std::vector<RungResult*> waiting_proofs(Climb& climb) {
    std::vector<RungResult*> all;
    for (RungResult& one : climb.rungs) {
      const auto is_larger = [&](const RungResult& other) {
        return &other != &one && other.proof && includes(other.rung, one.rung);
      };
      const bool is_waiting = one.proof && !one.is_judged;
      if (is_waiting && std::ranges::none_of(climb.rungs, is_larger)) all.push_back(&one);
    }
    return all;
  }

  void judge(Climb& climb, RungResult& result) {
    const Clock::time_point begin = Clock::now();
    Attempt& proof = *result.proof;
    const double seconds = std::exchange(proof.outcome.seconds, 0);
    result.has_two_elections = has_two_elections(proof);
    judge_outcome(proof.check, searches_.options_for(whole_), proof.outcome);
    proof.outcome.seconds += seconds;
    judging_ = Clock::now() - begin;
    result.seconds += judging_.count();
    if (proof.outcome.stop != StopReason::exhausted) return result.proof.reset();
    result.is_judged = true;
    for (RungResult& one : climb.rungs) {
      if (!proves(climb, result, one.rung)) continue;
      one.status = std::max(one.status, Status::proved);
      if (includes(one.rung, result.rung)) one.states = proof.outcome.distinct;
    }
  }

  // Returns whether the proof has come to its end.
  bool prove_one(Climb& climb, RungResult& result, Seconds time_max) {
    // Where the exact search has had to prove a smaller rung, a larger cover will fail too.
    const bool is_in_vain =
        !climb.ladder.has_covers || std::ranges::any_of(climb.rungs, [&](const RungResult& one) {
          return one.proof && one.proof->check.method == Method::check &&
                 includes(result.rung, one.rung);
        });
    const auto has_ended = [](const std::optional<Attempt>& one) {
      return one && one->outcome.stop == StopReason::exhausted;
    };
    // Where the network delivers less, the exact search may have fewer states than a cover.
    const auto& fixed = climb.ladder.fixed;
    const bool may_be_smaller =
        !is_in_vain && std::ranges::count(fixed, std::pair<std::string, std::string>(
                                                     "network", "duplicating")) == 0;
    const Seconds for_check = may_be_smaller ? time_max / 3 : Seconds();
    const Method method = is_in_vain ? Method::check : Method::cover;
    auto attempt = search(climb, result, method, time_max - for_check);
    if (attempt && !has_ended(attempt) && may_be_smaller) {
      attempt = search(climb, result, Method::check, for_check);
    }
    if (!has_ended(attempt)) return false;
    const auto& cover = attempt->outcome.cover;
    if (cover && !cover->suspected.empty()) attempt->check.method = Method::check;
    result.proof = std::move(attempt);
    if (result_.findings.empty() && would_help_verdict(climb, result)) judge(climb, result);
    return true;
  }

  // One of the first few rungs that may earn the verdict, while that is open.
  [[nodiscard]] bool is_urgent(const Climb& climb, const Rung& rung) const {
    if (!result_.findings.empty() || is_earned(climb)) return false;
    const std::vector<const RungResult*> first = earning_rungs(climb);
    return std::ranges::count(first, rung, &RungResult::rung) > 0;
  }

  [[nodiscard]] double share_of(const Climb& climb, const Rung& rung) const {
    if (is_urgent(climb, rung)) return urgent_slice;
    const bool is_side = rung[0] > climb.rungs[0].rung[0] || climb.ladder.has_fault(rung);
    return is_side ? side_slice : first_slice;
  }

  // A proof that outlasts its slice gets a longer one when all others have had theirs.
  void prove(Climb& climb, Clock::time_point end) {
    const Seconds phase = left_until(end);
    const auto time_to_prove = [&] {
      return left_until(end) - judging_ * static_cast<double>(waiting_proofs(climb).size());
    };
    std::map<Rung, Seconds> failed;  // with the time that it had
    const auto try_rung = [&](RungResult& one, std::vector<Rung>& too_large) {
      const auto is_inside = [&](const Rung& other) { return includes(one.rung, other); };
      if (!is_open_to_search(climb, one) || has_proof(climb, one.rung)) return false;
      if (std::ranges::any_of(too_large, is_inside)) return false;
      const Seconds before = failed[one.rung];
      const Seconds usual = phase * share_of(climb, one.rung);
      const Seconds slice = std::min(std::max(usual, 3 * before), time_to_prove());
      const bool is_worth_it = slice > 1.5 * before && slice > Seconds();
      if (is_worth_it && prove_one(climb, one, slice)) return true;
      too_large.push_back(one.rung);
      if (is_worth_it) failed[one.rung] = slice;
      return is_worth_it;
    };
    std::vector<Rung> too_large;
    for (RungResult& one : climb.rungs) {
      // The first rung takes a moment, so even a short sweep proves something.
      if (&one == climb.rungs.data() || is_urgent(climb, one.rung)) (void)try_rung(one, too_large);
    }
    for (bool has_tried = true; has_tried; too_large.clear()) {
      has_tried = !too_large.empty();
      for (RungResult& one : climb.rungs) has_tried |= try_rung(one, too_large);
    }
    for (auto waiting = waiting_proofs(climb); !waiting.empty(); waiting = waiting_proofs(climb)) {
      if (searches_.time_left() == Seconds()) return;
      judge(climb, *waiting.front());
    }
  }

  // ---- the end

  // A later search may have taught the rules new words, which change all values of a program.
  static void renew_traces(Attempt& attempt) {
    for (CheckedProperty& one : attempt.outcome.properties) {
      if (!one.trace || !attempt.check.protocol->is_program()) continue;
      const auto model = attempt.check.protocol->model(attempt.check.settings, one.name);
      one.trace = replayed(*model, one.name, actions_of(*one.trace));
    }
  }

  static void renew_traces(Climb& climb) {
    for (RungResult& one : climb.rungs) {
      if (one.is_judged) renew_traces(*one.proof);
    }
  }

  const SweepOptions& options_;
  Searches searches_;
  const Clock::time_point begin_ = Clock::now();
  const Seconds whole_ = options_.end - begin_;
  Seconds judging_{};  // what the last proof took to judge
  Assignments raised_;
  int raises_ = 0;
  std::set<Assignments> with_finding_;  // the variations
  SweepResult result_;
};

}  // namespace

SweepResult run_sweep(const Target& target, const std::vector<Assignments>& variations,
                      const SweepOptions& options) {
  return Sweep(target, options).run(variations);
}

}  // namespace scrutineer::sweep
