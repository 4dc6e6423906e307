#include "programs/sweep/margins.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "checks/sweep/scheduler.h"
#include "programs/sweep/margin_section.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

using sweep::Assignments;
using sweep::Axis;
using sweep::Climb;
using sweep::Finding;
using sweep::Row;
using sweep::Rung;
using sweep::Scheduler;
using sweep::Seconds;
using sweep::Status;

constexpr double end_of_margins = 0.99;  // of the whole time

// Shares of the time that is left, for one search.
constexpr double share_of_first = 0.8;
constexpr double share_of_usual = 0.5;
constexpr double share_of_event = 0.1;
constexpr double share_of_bounded_side = 0.2;  // the margins of time are still to come
// One bound on time may take so many times its even share.
constexpr double shares_of_bound = 1.5;

struct TimeBound {
  const sweep::Fault* fault;
  std::string_view need, limit, any;
};
constexpr std::array<TimeBound, 3> time_bounds = {{
    {.fault = &time_faults::slow_call,
     .need = "a call that takes {}",
     .limit = "a call takes at most {}",
     .any = "a call takes any time"},
    {.fault = &time_faults::pause,
     .need = "a pause of {}",
     .limit = "a pause between calls lasts at most {}",
     .any = "a pause between calls lasts any time"},
    {.fault = &time_faults::slow_clock,
     .need = "a clock that loses {}",
     .limit = "a clock loses at most {}",
     .any = "a clock loses any time"},
}};

// Null for any other axis.
const TimeBound* time_bound_of(const Axis& axis) {
  const auto* const found = std::ranges::find(time_bounds, axis.fault, &TimeBound::fault);
  return found == time_bounds.end() ? nullptr : found;
}

std::string_view side_text(const Axis& axis) {
  return axis.fault == nullptr ? "three servers" : axis.fault->need;
}

std::string fall_of(const Finding& finding) {
  return fmt::format("{} is violated in {}", finding.property().name,
                     steps_text(finding.property().length()));
}

class MarginSearch {
 public:
  // `with_finding`: the variations that have a finding, perhaps from before a restart.
  MarginSearch(Scheduler& scheduler, Climb& climb, const Deadline& end,
               const Environment& environment, std::set<Assignments>& with_finding)
      : scheduler_(scheduler),
        climb_(climb),
        end_(end),
        environment_(environment),
        with_finding_(with_finding) {
    for (const Axis& axis : climb.ladder.axes) {
      if (time_bound_of(axis) == nullptr) continue;
      time_axes_.push_back(&axis);
      is_bounded_ |= scheduler.searches.target.fixed.contains(axis.key());
    }
    section_->varied = climb.ladder.varied;
    climb.sections.push_back(section_);
  }

  void run() {
    const Rung asked = users_bounds();
    base_ = asked;
    if (search(asked, share_of_first) == Result::violated) {
      count(finding_at(asked));
      base_ = lowest_;
    }
    if (search(base_, share_of_first) != Result::ended || !judge(base_)) return conclude(false);
    const bool is_settled = is_bounded_ && base_ == asked;
    if (is_settled && holds(base_)) scheduler_.earn(climb_);
    if (is_settled) raise_sides(base_);
    if (!is_bounded_) try_events();
    bool is_open = false;
    Rung held = base_;
    std::size_t left = time_bounds.size();
    for (const Axis* axis : time_axes_) {
      is_open |= !raise_time(*axis, 1.0 / static_cast<double>(left--), held);
    }
    if (!is_settled) {
      const Rung passing = combined(held, is_open);
      if (!is_open && holds(passing)) scheduler_.earn(climb_);
      raise_sides(passing);
      base_ = passing;
    }
    conclude(is_bounded_ || !is_open);
  }

 private:
  enum class Result : std::uint8_t { ended, violated, open };

  // What `check` would have with the user's settings; all 0 if they have no bound on time.
  [[nodiscard]] Rung users_bounds() const {
    Rung rung = lowest_;
    if (!is_bounded_) return rung;
    const Check check = scheduler_.searches.target.check_with(climb_.ladder.varied);
    for (const Axis* axis : time_axes_) {
      const auto place = std::ranges::find(axis->values, check.settings[axis->key()]);
      rung = rung.with(*axis, static_cast<std::size_t>(place - axis->values.begin()));
    }
    return rung;
  }

  // ---- single searches

  [[nodiscard]] Seconds time_left() const { return scheduler_.left_until(end_); }

  // Takes this share of the time that is left, at most. A rung is searched once.
  Result search(const Rung& rung, double share) {
    Row& row = climb_.row_at(rung);
    if (row.status == Status::not_tried && time_left() > Seconds()) search_row(row, share);
    if (row.status == Status::violated) return Result::violated;
    return row.proof ? Result::ended : Result::open;
  }

  void search_row(Row& row, double share) try {
    auto attempt = scheduler_.search(climb_, row, Method::check, time_left() * share);
    if (attempt && attempt->violated() != nullptr) {
      row.status = Status::violated;
      violations_.emplace(row.rung, *std::move(attempt));
    } else if (attempt && attempt->is_exhaustive()) {
      row.proof.emplace(*std::move(attempt));
    }
  } catch (const kit::RuleFault& fault) {
    if (row.rung == base_) throw;
    row.refuse({"some rungs", fault.what()});
  }

  // Spot checks take longer than small searches, so only the proofs that the report names get them.
  // Returns whether they have come to their end.
  bool judge(const Rung& rung) {
    if (!scheduler_.judge(climb_.row_at(rung))) return false;
    if (!holds(rung)) return true;
    for (Row& one : climb_.rows) {
      if (rung.includes(one.rung)) one.status = std::max(one.status, Status::proved);
    }
    return true;
  }

  [[nodiscard]] bool holds(const Rung& rung) const {
    const Row& row = climb_.row_at(rung);
    return row.is_judged() && row.proof->attempt.outcome.verdict == Verdict::holds;
  }

  // ---- findings

  [[nodiscard]] std::string amount_at(const Axis& axis, std::size_t place) const {
    const int ticks = axis.values.at(place);
    return ticks == no_bound ? "any time" : environment_.time_text(at(ticks));
  }

  // `raised`: the axis on which the value before this one holds, if there is one.
  [[nodiscard]] Finding finding_at(const Rung& rung, const Axis* raised = nullptr) const {
    Finding finding = Finding::of(violations_.at(rung), true);
    for (const Axis& axis : climb_.ladder.axes) {
      if (!rung.raises(axis)) continue;
      const TimeBound* const time = time_bound_of(axis);
      finding.add_need(time == nullptr ? std::string(side_text(axis))
                                       : fmt::format(fmt::runtime(time->need),
                                                     amount_at(axis, rung.place_on(axis))),
                       &axis == raised);
    }
    return finding;
  }

  void count(const Finding& finding) {
    has_finding_ = true;
    if (!scheduler_.keeps_results() || !with_finding_.insert(climb_.ladder.varied).second) return;
    scheduler_.add_finding(finding);
  }

  // ---- the bounds, one at a time

  // Tries one tick more, then `any`, then tick by tick. Raises `held` on this axis. Returns whether
  // the margin is known.
  bool raise_time(const Axis& axis, double even_share, Rung& held) {
    const std::size_t any = axis.last_place();
    const Seconds kept = time_left() * (1 - std::min(shares_of_bound * even_share, share_of_first));
    std::size_t ends = base_.place_on(axis);
    std::optional<std::size_t> fails;
    const auto ends_at = [&](std::size_t place, double part) {
      const double spare = 1 - kept / std::max(time_left(), Seconds(1e-9));
      const Result result =
          spare > 0 ? search(base_.with(axis, place), spare * part) : Result::open;
      if (result == Result::violated) fails = place;
      if (result == Result::ended) ends = place;
      return result == Result::ended;
    };
    if (ends < any && ends_at(ends + 1, 1) && ends < any && !ends_at(any, share_of_usual)) {
      while (ends + 1 < any && ends_at(ends + 1, 1)) {
      }
    }
    if (!judge(base_.with(axis, ends))) ends = base_.place_on(axis);
    held = held.with(axis, ends);
    Margin& margin = section_->margins.emplace_back(Margin{axis.key()});
    const TimeBound& words = *time_bound_of(axis);
    if (holds(base_.with(axis, ends))) margin.held = axis.values[ends];
    margin.text = fmt::format(
        "{} while {}", margin.held ? "holds" : "is not put to the test",
        fmt::format(fmt::runtime(ends == any ? words.any : words.limit), amount_at(axis, ends)));
    const bool is_known = ends == any || fails == ends + 1;
    if (!is_known) margin.text += fmt::format("; {} is undecided", amount_at(axis, ends + 1));
    if (!fails) return is_known;
    margin.finding = finding_at(base_.with(axis, *fails), is_known ? &axis : nullptr);
    margin.text += fmt::format("; at {}, {}", amount_at(axis, *fails), fall_of(*margin.finding));
    if (!is_bounded_) count(*margin.finding);
    return is_known;
  }

  // Margins that hold alone need not hold together. So each one joins only if it does.
  Rung combined(const Rung& held, bool& is_open) {
    Rung passing = base_;
    for (const Axis* axis : time_axes_) {
      Rung more = passing.with(*axis, held.place_on(*axis));
      const Result result = search(more, share_of_usual);
      if (result == Result::violated) count(finding_at(more));
      if (result == Result::ended && judge(more)) passing = std::move(more);
      is_open |= result == Result::open;
    }
    return passing;
  }

  // Only a restart reads the disk, so a failed write comes with a crash.
  [[nodiscard]] Rung with_side(const Rung& rung, const Axis& axis) const {
    const Axis* const crashes = climb_.ladder.axis_of(sweep::faults::crash);
    const bool needs_crash = crashes != nullptr && axis.fault == &sweep::faults::failed_write;
    return (needs_crash ? rung.with(*crashes, 1) : rung).with(axis, 1);
  }

  // Every lease falls to some pause or drift. What falls without any is a plain bug, and so it is
  // the finding to show.
  void try_events() {
    for (const sweep::Fault* one : sweep::faults::events) {
      const Axis* const axis = climb_.ladder.axis_of(*one);
      if (axis == nullptr) continue;
      const Rung rung = with_side(base_, *axis);
      if (search(rung, share_of_event) == Result::violated) count(finding_at(rung, axis));
    }
  }

  // A third server costs most, and comes last.
  void raise_sides(const Rung& from) {
    for (const Axis& axis : climb_.ladder.other_axes()) {
      if (time_bound_of(axis) == nullptr) raise_side(from, axis);
    }
    if (climb_.ladder.servers().values.size() > 1) raise_side(from, climb_.ladder.servers());
  }

  void raise_side(const Rung& from, const Axis& axis) {
    const Rung rung = with_side(from, axis);
    const Result result = search(rung, is_bounded_ ? share_of_bounded_side : share_of_usual);
    Margin& margin = section_->margins.emplace_back(Margin{axis.key()});
    if (result == Result::violated) {
      margin.finding = finding_at(rung, &axis);
      margin.text = fmt::format("with {}, {}", side_text(axis), fall_of(*margin.finding));
      spared_.emplace_back(margin.key, axis.text_at(0));
      count(*margin.finding);
    } else if (result == Result::ended && judge(rung) && holds(rung)) {
      margin.held = rung.value_on(axis);
      margin.text = fmt::format("holds with {}", side_text(axis));
    } else {
      margin.text = fmt::format("is undecided with {}", side_text(axis));
    }
  }

  // ---- the end

  // The verdict rests on `base_`.
  void conclude(bool are_margins_known) {
    const Row& row = climb_.row_at(base_);
    if (!row.is_judged()) return;
    if (are_margins_known) {
      weigh(row.proof->attempt.outcome);
    } else {
      climb_.reason = "some margins were not found in time";
    }
    if (!has_finding_ || !holds(base_)) return;
    Assignments& passing = section_->passing;
    for (const Axis* axis : time_axes_) {
      passing.emplace_back(axis->key(), axis->text_at(base_.place_on(*axis)));
    }
    passing.insert(passing.end(), spared_.begin(), spared_.end());
  }

  void weigh(const CheckOutcome& proof) {
    climb_.evidence = {.has_proof = true,
                       .has_doubts = proof.verdict != Verdict::holds,
                       .has_work_left = proof.verdict == Verdict::incomplete};
    climb_.reason.clear();
    for (const Remark& one : proof.remarks) {
      const bool is_doubt = one.is_decisive || one.kind == Remark::Kind::never_reached;
      if (!is_doubt || one.is_allowed || !climb_.evidence.has_doubts) continue;
      climb_.doubts.insert(one.subject);
      climb_.reason += (climb_.reason.empty() ? "" : "; ") + one.text;
    }
  }

  Scheduler& scheduler_;
  Climb& climb_;
  const Deadline end_;
  const Environment& environment_;
  std::set<Assignments>& with_finding_;
  const Rung lowest_ = climb_.rows.front().rung;
  std::vector<const Axis*> time_axes_;
  bool is_bounded_ = false;  // the user has set a bound on time
  bool has_finding_ = false;
  Rung base_ = lowest_;  // from which a bound rises
  std::map<Rung, sweep::Attempt> violations_;
  Assignments spared_;  // the other bounds that must not rise
  std::shared_ptr<MarginSection> section_ = std::make_shared<MarginSection>();
};

class Margins final : public sweep::Strategy {
 public:
  explicit Margins(Environment environment) : environment_(std::move(environment)) {}

  [[nodiscard]] std::vector<sweep::Phase> phases() override {
    const auto seek = [this](Scheduler& scheduler, Climb& climb, const Deadline& end) {
      has_sought_ = true;
      MarginSearch(scheduler, climb, end, environment_, with_finding_).run();
    };
    return {{end_of_margins, seek}};
  }

  // A finding of recovery comes before the margins.
  void look_further(Scheduler& scheduler, Climb& climb, const Deadline& end) override {
    if (!has_sought_) MarginSearch(scheduler, climb, end, environment_, with_finding_).run();
  }

 private:
  Environment environment_;
  std::set<Assignments> with_finding_;
  bool has_sought_ = false;
};

}  // namespace

void add_time_axes(sweep::LadderMaker& maker, const Settings& usual) {
  for (const TimeBound& bound : time_bounds) {
    Axis axis{{std::string(bound.fault->key)}, {}, bound.fault, true};
    const int most = setting_named(usual.table(), axis.key()).max;
    for (int ticks = 0; ticks <= most; ++ticks) axis.values.push_back(ticks);
    axis.values.push_back(no_bound);
    maker.add(std::move(axis));
  }
}

std::shared_ptr<sweep::Strategy> margins(Environment environment) {
  return std::make_shared<Margins>(std::move(environment));
}

}  // namespace scrutineer::node
