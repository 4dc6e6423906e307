#include "checks/sweep/margins.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "checks/check.h"
#include "checks/protocols/kit_subject.h"
#include "checks/sweep/faults.h"
#include "programs/checked_program.h"
#include "traces/text/amounts.h"

namespace scrutineer::sweep {
namespace {

struct BoundWords {
  std::string_view need;        // "a call that takes {}"
  std::string_view limit = {};  // "a call takes at most {}"
  std::string_view any = {};
};

BoundWords words_of(const Axis& axis) {
  const auto event = std::ranges::find(events(), axis.keys[0], &Fault::key);
  if (event != events().end()) return {event->need};
  static const std::map<std::string_view, BoundWords> all = {
      {"max_delay", {"a call that takes {}", "a call takes at most {}", "a call takes any time"}},
      {"max_pause",
       {"a pause of {}", "a pause between calls lasts at most {}",
        "a pause between calls lasts any time"}},
      {"max_drift",
       {"a clock that loses {}", "a clock loses at most {}", "a clock loses any time"}},
      {"max_orphans", {"a call that lands after its end"}},
      {"max_crashes", {"a crash"}},
      {"max_delays", {"a race inside a node"}},
      {"servers", {"three servers"}}};
  return all.at(axis.keys[0]);
}

class MarginSearch {
 public:
  MarginSearch(Climb& climb, const Searches& searches, Clock::time_point end,
               FunctionRef<void(const Finding&)> on_finding)
      : climb_(climb), searches_(searches), end_(end), on_finding_(on_finding) {}

  void run() {
    const Rung zero = climb_.rungs[0].rung;
    const Rung asked = users_bounds();
    base_ = asked;
    if (search(asked, first_share) == Result::violated) {
      count(finding_at(asked, std::nullopt));
      base_ = zero;
    }
    if (search(base_, first_share) != Result::ended || !judge(base_)) return conclude(false);
    const bool is_settled = is_bounded_ && base_ == asked;
    Rung passing = base_;
    if (is_settled) raise_sides(passing);
    if (!is_bounded_) try_events();
    bool is_open = false;
    std::vector<std::size_t> held(axes_.size());
    for (std::size_t a = 0, left = 4; a < axes_.size(); ++a) {
      if (axes_[a].is_of_time)
        is_open |= !raise_time(a, 1.0 / static_cast<double>(--left), held[a]);
    }
    if (!is_settled) {
      passing = combined(held, is_open);
      raise_sides(passing);
    }
    base_ = passing;
    conclude(is_bounded_ || !is_open);
  }

 private:
  enum class Result : std::uint8_t { ended, violated, open };
  static constexpr double first_share = 0.8;

  // What `check` would have with the user's settings; all 0 if they have no bound on time.
  Rung users_bounds() {
    Rung rung = climb_.rungs[0].rung;
    is_bounded_ = std::ranges::any_of(axes_, [&](const Axis& axis) {
      return axis.is_of_time && searches_.target.fixed.contains(axis.keys[0]);
    });
    const Check check = searches_.target.check_with(climb_.ladder.varied);
    environment_ = &static_cast<const served::KitSubject&>(*check.protocol)
                        .rulebook()
                        .described.program->environment();
    for (std::size_t a = 0; a < axes_.size() && is_bounded_; ++a) {
      if (!axes_[a].is_of_time) continue;
      const auto place = std::ranges::find(axes_[a].values, check.settings[axes_[a].keys[0]]);
      rung[a] = static_cast<std::size_t>(place - axes_[a].values.begin());
    }
    return rung;
  }

  // ---- single searches

  [[nodiscard]] Seconds time_left() const {
    return std::clamp(Seconds(end_ - Clock::now()), Seconds(), searches_.time_left());
  }

  RungResult& result_at(const Rung& rung) {
    const auto found = std::ranges::find(climb_.rungs, rung, &RungResult::rung);
    return found != climb_.rungs.end() ? *found : climb_.rungs.emplace_back(RungResult{rung});
  }

  // Takes this share of the time that is left, at most. A rung is searched once.
  Result search(const Rung& rung, double share) {
    RungResult& result = result_at(rung);
    if (result.status == Status::not_tried && time_left() > Seconds()) try {
        Attempt attempt = searches_.run(climb_.ladder.settings_of(rung, searches_.target),
                                        Method::check, time_left() * share);
        result.seconds = attempt.outcome.seconds;
        result.states = attempt.outcome.distinct;
        result.status = attempt.violated() != nullptr ? Status::violated : Status::hunted;
        if (attempt.violated() != nullptr) {
          violations_.emplace(rung, std::move(attempt));
        } else if (attempt.outcome.stop == StopReason::exhausted) {
          result.proof = std::move(attempt);
        }
      } catch (const kit::RuleFault& fault) {
        if (rung == base_) throw;
        result.status = Status::refused;
        result.refusal = fmt::format("some rungs cannot be checked: {}", fault.what());
      }
    if (result.status == Status::violated) return Result::violated;
    return result.proof ? Result::ended : Result::open;
  }

  // Spot checks take longer than small searches, so only the proofs that the report names get them.
  // Returns whether they have come to their end. REQUIRES: the rung has a proof.
  bool judge(const Rung& rung) {
    RungResult& result = result_at(rung);
    if (result.is_judged) return true;
    Attempt& proof = *result.proof;
    const double seconds = std::exchange(proof.outcome.seconds, 0);
    judge_outcome(proof.check, searches_.options_for(searches_.time_left()), proof.outcome);
    result.seconds = proof.outcome.seconds += seconds;
    result.is_judged = proof.outcome.stop == StopReason::exhausted;
    if (!result.is_judged) result.proof.reset();
    for (RungResult& one : climb_.rungs) {
      if (holds(rung) && includes(rung, one.rung)) one.status = Status::proved;
    }
    return result.is_judged;
  }

  [[nodiscard]] bool holds(const Rung& rung) {
    const RungResult& result = result_at(rung);
    return result.is_judged && result.proof->outcome.verdict == Verdict::holds;
  }

  // ---- findings

  [[nodiscard]] std::string amount_at(std::size_t a, std::size_t place) const {
    const int ticks = axes_[a].values[place];
    return ticks == no_bound ? "any time" : environment_->time_text(at(ticks));
  }

  // `raised`: the axis on which the value before this one holds.
  [[nodiscard]] Finding finding_at(const Rung& rung, std::optional<std::size_t> raised) const {
    Finding finding{violations_.at(rung), true};
    const std::string name = finding.attempt.violated()->name;
    std::erase_if(finding.attempt.outcome.properties,
                  [&](const CheckedProperty& one) { return one.name != name; });
    finding.attempt.check.properties.witnesses.clear();
    for (std::size_t a = 0; a < axes_.size(); ++a) {
      if (rung[a] == 0) continue;
      finding.needs.push_back(
          fmt::format(fmt::runtime(words_of(axes_[a]).need), amount_at(a, rung[a])));
      if (a != raised) finding.unsure.push_back(finding.needs.back());
    }
    return finding;
  }

  void count(const Finding& finding) {
    if (!std::exchange(has_finding_, true)) on_finding_(finding);
  }

  [[nodiscard]] static std::string fall_of(const Finding& finding) {
    return fmt::format("{} is violated in {}", finding.property().name,
                       steps_text(finding.property().length()));
  }

  // ---- the bounds, one at a time

  // Tries one tick more, then `any`, then tick by tick. Returns whether the margin is known.
  bool raise_time(std::size_t a, double share, std::size_t& held) {
    const std::size_t any = axes_[a].values.size() - 1;
    const auto rung_at = [&](std::size_t place) {
      Rung rung = base_;
      rung[a] = place;
      return rung;
    };
    const Seconds kept = time_left() * (1 - std::min(1.5 * share, first_share));
    std::optional<std::size_t> fails;
    const auto ends_at = [&](std::size_t place, double part) {
      const double spare = 1 - kept / std::max(time_left(), Seconds(1e-9));
      const Result result = spare > 0 ? search(rung_at(place), spare * part) : Result::open;
      if (result == Result::violated) fails = place;
      if (result == Result::ended) held = place;
      return result == Result::ended;
    };
    held = base_[a];
    if (held < any && ends_at(held + 1, 1) && held < any && !ends_at(any, 0.5)) {
      while (held + 1 < any && ends_at(held + 1, 1)) {
      }
    }
    if (!judge(rung_at(held))) held = base_[a];
    Margin& margin = climb_.margins.emplace_back(Margin{axes_[a].keys[0]});
    const BoundWords words = words_of(axes_[a]);
    if (holds(rung_at(held))) margin.held = axes_[a].values[held];
    margin.text = fmt::format(
        "{} while {}", margin.held ? "holds" : "is not put to the test",
        fmt::format(fmt::runtime(held == any ? words.any : words.limit), amount_at(a, held)));
    const bool is_known = held == any || fails == held + 1;
    if (!is_known) margin.text += fmt::format("; {} is undecided", amount_at(a, held + 1));
    if (!fails) return is_known;
    margin.finding = finding_at(rung_at(*fails), is_known ? std::optional(a) : std::nullopt);
    margin.text += fmt::format("; at {}, {}", amount_at(a, *fails), fall_of(*margin.finding));
    if (!is_bounded_) count(*margin.finding);
    return is_known;
  }

  // Margins that hold alone need not hold together. So each one joins only if it does.
  Rung combined(const std::vector<std::size_t>& held, bool& is_open) {
    Rung passing = base_;
    for (std::size_t a = 0; a < axes_.size(); ++a) {
      Rung more = passing;
      more[a] = std::max(more[a], held[a]);
      const Result result = search(more, 0.5);
      if (result == Result::violated) count(finding_at(more, std::nullopt));
      if (result == Result::ended && judge(more)) passing = std::move(more);
      is_open |= result == Result::open;
    }
    return passing;
  }

  // Only a restart reads the disk, so a failed write comes with a crash.
  [[nodiscard]] Rung with_side(Rung rung, std::size_t a) const {
    rung[a] = 1;
    const auto crashes = climb_.ladder.place_of("max_crashes");
    if (crashes && axes_[a].keys[0] == "max_write_failures") rung[*crashes] = 1;
    return rung;
  }

  // Every lease falls to some pause or drift. What falls without any is a plain bug, and so it is
  // the finding to show.
  void try_events() {
    for (const Fault& one : events()) {
      const auto a = climb_.ladder.place_of(one.key);
      if (!a || search(with_side(base_, *a), 0.1) != Result::violated) continue;
      count(finding_at(with_side(base_, *a), a));
    }
  }

  // The first axis, of servers, costs most and comes last.
  void raise_sides(const Rung& from) {
    for (std::size_t k = 1; k <= axes_.size(); ++k) {
      const std::size_t a = k % axes_.size();
      if (axes_[a].is_of_time || axes_[a].values.size() == 1) continue;
      const Rung rung = with_side(from, a);
      const Result result = search(rung, is_bounded_ ? 0.2 : 0.5);
      Margin& margin = climb_.margins.emplace_back(Margin{axes_[a].keys[0]});
      const std::string_view with = words_of(axes_[a]).need;
      if (result == Result::violated) {
        margin.finding = finding_at(rung, a);
        margin.text = fmt::format("with {}, {}", with, fall_of(*margin.finding));
        spared_.emplace_back(margin.key, axes_[a].text_at(0));
        count(*margin.finding);
      } else if (result == Result::ended && judge(rung) && holds(rung)) {
        margin.held = axes_[a].values[1];
        margin.text = fmt::format("holds with {}", with);
      } else {
        margin.text = fmt::format("is undecided with {}", with);
      }
    }
  }

  // ---- the end

  // `base_` is the rung that the verdict rests on.
  void conclude(bool is_decided) {
    climb_.is_concluded = true;
    const RungResult& result = result_at(base_);
    if (!result.is_judged || !is_decided) {
      climb_.reason = result.is_judged ? "some margins were not found in time"
                                       : "no proof came to its end in time";
    } else {
      climb_.verdict = result.proof->outcome.verdict;
      for (const Remark& one : result.proof->outcome.remarks) {
        const bool is_doubt = !one.is_allowed && (one.is_decisive || one.text.ends_with("reached"));
        if (!is_doubt || holds(base_)) continue;
        climb_.doubts.insert(one.subject);
        climb_.reason += (climb_.reason.empty() ? "" : "; ") + one.text;
      }
    }
    if (!has_finding_ || !holds(base_)) return;
    for (std::size_t a = 0; a < axes_.size(); ++a) {
      if (axes_[a].is_of_time)
        climb_.passing.emplace_back(axes_[a].keys[0], axes_[a].text_at(base_[a]));
    }
    climb_.passing.insert(climb_.passing.end(), spared_.begin(), spared_.end());
  }

  Climb& climb_;
  const std::vector<Axis>& axes_ = climb_.ladder.axes;
  const Searches& searches_;
  Clock::time_point end_;
  FunctionRef<void(const Finding&)> on_finding_;
  const node::Environment* environment_ = nullptr;
  bool is_bounded_ = false;  // the user has set a bound on time
  bool has_finding_ = false;
  Rung base_;  // from which a bound rises
  std::map<Rung, Attempt> violations_;
  Assignments spared_;  // the other bounds that must not rise
};

}  // namespace

void find_margins(Climb& climb, const Searches& searches, Clock::time_point end,
                  FunctionRef<void(const Finding&)> on_finding) {
  MarginSearch(climb, searches, end, on_finding).run();
}

}  // namespace scrutineer::sweep
