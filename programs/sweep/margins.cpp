#include "programs/sweep/margins.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/sweep/pairs.h"
#include "checks/sweep/scheduler.h"
#include "checks/sweep/time_budget.h"
#include "programs/sweep/estimates.h"
#include "programs/sweep/margin_section.h"
#include "programs/sweep/time_axes.h"
#include "traces/explain/wording.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

using sweep::Assignments;
using sweep::Axis;
using sweep::Bounds;
using sweep::BoundsResult;
using sweep::Finding;
using sweep::PairHunts;
using sweep::ResultTable;
using sweep::Scheduler;
using sweep::Seconds;
using sweep::Status;
namespace lease_budget = sweep::time_budget::lease;

// Fewer runs often miss a violation that lies far below their bound.
constexpr int runs_of_estimate = 100;
constexpr std::uint64_t states_of_long_lease = 100'000;

std::string estimate_text(int runs) {
  return fmt::format("estimate: no violation in {} runs", count_text(at(runs)));
}

// What stays true of one variation when the sweep begins again.
struct Lasting {
  bool has_finding = false;
  std::optional<KnownViolations> violations = {};
  std::optional<Estimates> estimates = {};  // nothing if the program allows none

  [[nodiscard]] bool fits(const sweep::BoundsPlan& plan) const {
    return violations && plan.guessed == violations->plan.guessed &&
           std::ranges::equal(plan.axes, violations->plan.axes, {}, &Axis::key, &Axis::key);
  }
};

class MarginSearch {
 public:
  MarginSearch(Scheduler& scheduler, ResultTable& table, const Deadline& end,
               const Environment& environment, Lasting& lasting)
      : scheduler_(scheduler),
        table_(table),
        end_(end),
        environment_(environment),
        lasting_(lasting) {
    for (const Axis& axis : table.plan.axes) {
      if (!is_time_axis(axis)) continue;
      time_axes_.push_back(&axis);
      is_bounded_ |= scheduler.searches.target.fixed.contains(axis.key());
    }
    section_->varied = table.plan.varied;
    table.sections.insert(table.sections.end(), {section_, pairs_});
  }

  void run() {
    const Bounds asked = users_bounds();
    base_ = asked;
    if (search(asked, lease_budget::base_proof) == Result::violated) {
      count(finding_at(asked));
      base_ = lowest_;
    }
    if (!settles_base()) return only_estimate();
    const bool is_settled = is_bounded_ && base_ == asked;
    if (is_settled && holds(base_)) scheduler_.note_enough_proofs(table_);
    if (is_settled) raise_sides();
    if (!is_bounded_) try_events();
    bool is_open = false;
    Bounds held = base_;
    std::size_t left = time_axes_.size();
    for (const Axis* axis : time_axes_) {
      is_open |= !raise_time(*axis, 1.0 / static_cast<double>(left--), held);
    }
    if (!is_settled) {
      const Bounds passing = combined(held, is_open);
      if (!is_open && holds(passing)) scheduler_.note_enough_proofs(table_);
      base_ = passing;
      raise_sides();
    }
    conclude((is_bounded_ || !is_open) && !lacks_trace_);
  }

 private:
  enum class Result : std::uint8_t { ended, violated, open };

  // What `check` would have with the user's settings; all 0 if they have no bound on time.
  [[nodiscard]] Bounds users_bounds() const {
    Bounds bounds = lowest_;
    if (!is_bounded_) return bounds;
    const Check check = scheduler_.searches.target.check_with(table_.plan.varied);
    for (const Axis* axis : time_axes_) {
      const auto position = std::ranges::find(axis->values, check.settings[axis->key()]);
      bounds = bounds.with(*axis, static_cast<std::size_t>(position - axis->values.begin()));
    }
    return bounds;
  }

  // ---- single searches

  [[nodiscard]] Seconds time_left() const { return scheduler_.left_until(end_); }

  // Takes this share of the time that is left, at most. A rung is searched once.
  Result search(const Bounds& bounds, double share) {
    BoundsResult& result = table_.result_at(bounds);
    const auto is_open = [&] {
      return result.status < Status::violated && !result.proof && time_left() > Seconds();
    };
    if (result.status == Status::not_tried && is_open()) {
      if (lasting_.estimates && estimated_from_ != base_) {
        search_bounds(result, std::min(share, lease_budget::before_estimates));
        if (is_open()) estimate_before(bounds);
      }
      const KnownViolation* const fallen = violations_.within(bounds);
      if (is_open() && fallen == nullptr) search_bounds(result, share);
      if (is_open() && fallen != nullptr && (fallen->searched == bounds || fallen->least == bounds))
        search_bounds(result, std::min(share, lease_budget::shortest_run));
    }
    if (falls(bounds)) return Result::violated;
    return result.proof ? Result::ended : Result::open;
  }

  void search_bounds(BoundsResult& result, double share) try {
    auto attempt = scheduler_.search(table_, result, Method::check, time_left() * share);
    if (attempt && attempt->violated() != nullptr) {
      result.status = Status::violated;
      violations_.add(result.bounds, *std::move(attempt));
    } else if (attempt && attempt->is_exhaustive()) {
      result.proof.emplace(*std::move(attempt));
    }
  } catch (const kit::RuleFault& fault) {
    if (result.bounds == base_) throw;
    result.refuse({"some bounds", fault.what()});
  } catch (const WorkStopped&) {
    // Beyond the user's bounds on time, a violation would only have given a margin.
    const auto is_beyond = [&](const Axis* one) {
      return result.bounds.position_on(*one) > base_.position_on(*one);
    };
    if (!is_bounded_ || std::ranges::none_of(time_axes_, is_beyond)) throw;
  }

  // Spot checks take longer than small searches, so only the proofs that the report names get them.
  // Returns whether they have come to their end.
  bool validate(const Bounds& bounds) {
    if (!scheduler_.validate(table_.result_at(bounds))) return false;
    if (!holds(bounds)) return true;
    for (BoundsResult& one : table_.results) {
      if (bounds.includes(one.bounds)) one.status = std::max(one.status, Status::proved);
    }
    return true;
  }

  // New processes have confirmed each directed violation, so it outlasts a refusal of the proof.
  bool settles_base() try {
    return search(base_, lease_budget::base_proof) == Result::ended && validate(base_);
  } catch (const kit::Refusal& refusal) {
    const bool is_long = estimated_from_ || table_.result_at(base_).states > states_of_long_lease;
    if (!lasting_.estimates || !is_long || is_bounded_ || !table_.plan.guessed.empty()) throw;
    if (!estimated_from_) estimate(lease_budget::estimates);
    if (violations_.first() == nullptr) throw;
    section_->is_proof_refused = true;
    table_.result_at(base_).refuse({"the lowest bounds", refusal.what()});
    return false;
  }

  [[nodiscard]] bool holds(const Bounds& bounds) const {
    const BoundsResult& result = table_.result_at(bounds);
    return result.is_validated() && result.proof->attempt.outcome.verdict == Verdict::holds;
  }

  [[nodiscard]] bool falls(const Bounds& bounds) const {
    return violations_.within(bounds) != nullptr;
  }

  // ---- estimates

  // Only a proof of the user's own bounds can make the sweep green, so it keeps most of the time.
  void estimate_before(const Bounds& bounds) {
    if (!is_bounded_ || has_finding_ || bounds != base_) return estimate(lease_budget::estimates);
    lasting_.estimates->seek(base_, {}, {}, time_left() * lease_budget::base_estimate);
  }

  [[nodiscard]] std::vector<const Axis*> without_margin(std::vector<const Axis*> axes) const {
    std::erase_if(axes, [&](const Axis* one) {
      return std::ranges::count(section_->margins, one->key(), &Margin::key) > 0;
    });
    return axes;
  }

  void estimate(double share) {
    estimated_from_ = base_;
    std::vector<Bounds> others;
    for (const Axis* axis : without_margin(sides())) others.push_back(with_side(base_, *axis));
    const bool is_news = violations_.first() == nullptr && !has_finding_ && !is_bounded_;
    lasting_.estimates->seek(base_, others, without_margin(time_axes_), time_left() * share);
    if (is_news && violations_.first() != nullptr && !scheduler_.looks_further())
      scheduler_.options.on_violation(violations_.first()->attempt);
  }

  [[nodiscard]] int clean_runs(const Bounds& bounds) const {
    return lasting_.estimates ? lasting_.estimates->clean_runs(bounds) : 0;
  }

  void take_estimate(Margin& margin, const Bounds& clean, const Axis& axis) {
    margin.estimate = clean.value_on(axis);
    table_.clean_hunts.push_back(lasting_.estimates->clean_hunt(clean));
  }

  // The base has no proof, so no larger rung would get one.
  void only_estimate() {
    if (!lasting_.estimates) return;
    if (!falls(base_) && time_left() > Seconds()) estimate(lease_budget::final_estimates);
    if (!falls(base_)) try_together(lease_budget::joint_conditions);
    if (falls(base_)) return count(finding_at(base_));
    count_plain_bugs();
    for (const Axis* axis : time_axes_) add_margin(*axis, std::nullopt, std::nullopt);
    add_sides();
  }

  void count_plain_bugs() {
    for (const Axis* axis : sides()) {
      const Bounds bounds = with_side(base_, *axis);
      if (falls(bounds)) count(finding_at(bounds, holds(base_) ? axis : nullptr));
    }
  }

  // ---- findings

  [[nodiscard]] TimeTexts texts_at(const Axis& axis, std::size_t position) const {
    return time_texts(axis, position, environment_);
  }

  [[nodiscard]] Finding finding_at(const Bounds& outer, const Axis* raised = nullptr) {
    const KnownViolation& found = *violations_.within(outer);
    table_.result_at(found.searched).status = Status::violated;
    return found.finding(table_, environment_, raised);
  }

  void count(const Finding& finding) {
    has_finding_ = true;
    if (!scheduler_.keeps_results() || std::exchange(lasting_.has_finding, true)) return;
    scheduler_.add_finding(finding);
  }

  // ---- the bounds, one at a time

  // Tries one tick more, then `any`, then tick by tick. Raises `held` on this axis. Returns whether
  // the margin is known.
  bool raise_time(const Axis& axis, double even_share, Bounds& held) {
    const std::size_t any = axis.last_position();
    const Seconds kept =
        time_left() * (1 - std::min(sweep::time_budget::time_margin_factor * even_share,
                                    lease_budget::time_margin_max));
    std::size_t ends = base_.position_on(axis);
    std::optional<std::size_t> fails;
    const auto ends_at = [&](std::size_t position, double part) {
      const double spare = 1 - kept / std::max(time_left(), Seconds(1e-9));
      const Result result =
          spare > 0 ? search(base_.with(axis, position), spare * part) : Result::open;
      if (result == Result::violated) fails = position;
      if (result == Result::ended) ends = position;
      return result == Result::ended;
    };
    if (ends < any && ends_at(ends + 1, 1) && ends < any &&
        !ends_at(any, lease_budget::usual_search)) {
      while (ends + 1 < any && ends_at(ends + 1, 1)) {
      }
    }
    if (!validate(base_.with(axis, ends))) ends = base_.position_on(axis);
    held = held.with(axis, ends);
    return add_margin(axis, ends, fails);
  }

  // `ends`, `fails`: the greatest place whose search has ended, and the least whose search has met
  // a violation. Returns whether the margin is known.
  bool add_margin(const Axis& axis, std::optional<std::size_t> ends,
                  std::optional<std::size_t> fails) {
    const std::size_t open = ends ? *ends + 1 : base_.position_on(axis);
    std::optional<std::size_t> clean;
    for (std::size_t position = open; position < fails.value_or(axis.values.size()); ++position) {
      if (falls(base_.with(axis, position))) fails = position;
      if (clean_runs(base_.with(axis, position)) >= runs_of_estimate) clean = position;
    }
    const bool is_known = ends && (ends == axis.last_position() || fails == open);
    Margin& margin = section_->margins.emplace_back(Margin{axis.key()});
    std::vector<std::string> parts;
    if (ends) {
      if (holds(base_.with(axis, *ends))) margin.held = axis.values[*ends];
      parts.push_back(fmt::format("{} while {}", margin.held ? "holds" : "is not put to the test",
                                  texts_at(axis, *ends).limit));
    }
    if (clean) {
      take_estimate(margin, base_.with(axis, *clean), axis);
      parts.push_back(fmt::format("{} while {}",
                                  estimate_text(clean_runs(base_.with(axis, *clean))),
                                  texts_at(axis, *clean).limit));
    }
    const std::size_t next = clean ? *clean + 1 : open;
    if (next < fails.value_or(axis.values.size())) {
      parts.push_back(parts.empty() ? "is undecided while " + texts_at(axis, next).limit
                                    : texts_at(axis, next).amount + " is undecided");
    }
    if (fails) {
      margin.finding = finding_at(base_.with(axis, *fails), is_known ? &axis : nullptr);
      parts.push_back(
          fmt::format("at {}, {}", texts_at(axis, *fails).amount, violation_text(*margin.finding)));
      if (!is_bounded_) count(*margin.finding);
    }
    margin.text = fmt::format("{}", fmt::join(parts, "; "));
    return is_known;
  }

  // Margins that hold alone need not hold together. So each one joins only if it does.
  Bounds combined(const Bounds& held, bool& is_open) {
    Bounds passing = base_;
    for (const Axis* axis : time_axes_) {
      Bounds more = passing.with(*axis, held.position_on(*axis));
      const Result result = search(more, lease_budget::usual_search);
      if (result == Result::violated) count(finding_at(more));
      if (result == Result::ended && validate(more)) passing = std::move(more);
      is_open |= result == Result::open;
    }
    return passing;
  }

  [[nodiscard]] Bounds with_side(const Bounds& bounds, const Axis& axis) const {
    return table_.plan.with_one_more(bounds, axis);
  }

  // Every lease falls to some pause or drift. What falls without any is a plain bug, and so it is
  // the finding to show.
  void try_events() {
    for (const Axis* axis : sides()) {
      const bool is_event = std::ranges::count(sweep::faults::events, axis->fault) > 0;
      if (!is_event && !axis->is_switch()) continue;
      const Bounds bounds = with_side(base_, *axis);
      if (search(bounds, lease_budget::quick_search) == Result::violated)
        count(finding_at(bounds, axis));
    }
    count_plain_bugs();
    try_together(lease_budget::quick_search);
    count_plain_bugs();
  }

  // A third server costs most, and comes last.
  [[nodiscard]] std::vector<const Axis*> sides() const {
    std::vector<const Axis*> all;
    for (const Axis& axis : table_.plan.other_axes()) {
      if (!is_time_axis(axis)) all.push_back(&axis);
    }
    if (table_.plan.servers().values.size() > 1) all.push_back(&table_.plan.servers());
    return all;
  }

  void raise_sides() {
    for (const Axis* axis : sides()) {
      const Bounds bounds = with_side(base_, *axis);
      const Result result =
          search(bounds, is_bounded_ ? lease_budget::early_condition : lease_budget::usual_search);
      if (result == Result::violated) count(finding_at(bounds, axis));
      if (result == Result::ended) (void)validate(bounds);
    }
    try_together(lease_budget::joint_conditions);
    add_sides();
  }

  void add_sides() {
    for (const Axis* axis : sides()) add_side(with_side(base_, *axis), *axis);
    std::ranges::move(joint_margins_, std::back_inserter(section_->margins));
    const Bounds all = with_all_sides();
    if (lasting_.estimates)
      lacks_trace_ |= lasting_.estimates->is_violated_within(all) && !falls(all);
    if (open_sides().size() > 1 && clean_runs(all) > 0)
      table_.clean_hunts.push_back(lasting_.estimates->clean_hunt(all));
  }

  void add_side(const Bounds& bounds, const Axis& axis) {
    Margin& margin = section_->margins.emplace_back(Margin{axis.key()});
    if (falls(bounds)) {
      margin.finding = finding_at(bounds, table_.result_at(base_).is_validated() ? &axis : nullptr);
      margin.text =
          fmt::format("with {}, {}", condition_text(axis), violation_text(*margin.finding));
      spare(axis);
      count(*margin.finding);
    } else if (holds(bounds)) {
      margin.held = bounds.value_on(axis);
      margin.text = fmt::format("holds with {}", condition_text(axis));
    } else {
      margin.text = fmt::format("is undecided with {}", condition_text(axis));
      lacks_trace_ |= lasting_.estimates && lasting_.estimates->is_violated_within(bounds);
      const bool is_alone = clean_runs(bounds) == 0;
      const Bounds sampled = is_alone ? with_side(lowest_, axis) : bounds;
      const int runs = clean_runs(sampled);
      if (runs == 0 || lacks_trace_) return;
      take_estimate(margin, sampled, axis);
      margin.text +=
          "; " + estimate_text(runs) + (is_alone ? " without delay, pause or drift" : "");
    }
  }

  void spare(const Axis& axis) {
    spared_ = sweep::with_changes(std::move(spared_), {{axis.key(), axis.text_at(0)}});
  }

  // ---- several conditions at once

  // The sides that no known violation rules out.
  [[nodiscard]] std::vector<const Axis*> open_sides() const {
    std::vector<const Axis*> all = sides();
    std::erase_if(all, [&](const Axis* one) {
      return falls(with_side(base_, *one)) || sweep::has_key(spared_, one->key());
    });
    return all;
  }

  [[nodiscard]] Bounds with_all_sides() const {
    Bounds all = base_;
    for (const Axis* axis : open_sides()) all = with_side(all, *axis);
    return all;
  }

  // A hunt finds short runs of any kind, and directed runs find the ones that outlast a lease.
  void try_together(double share) {
    if (open_sides().size() < 2 || std::exchange(joined_from_, base_) == base_) return;
    const Seconds half = time_left() * share / 2;
    const Deadline end = Deadline(scheduler_.searches.now()).later_by(half);
    pairs_->run(scheduler_, table_.plan, base_, open_sides(), end,
                [&](const Bounds& bounds, Seconds time_max, std::uint64_t states_max) {
                  return hunt_pair(bounds, time_max, states_max);
                });
    if (!lasting_.estimates || open_sides().size() < 2) return;
    const Bounds all = with_all_sides();
    lasting_.estimates->sample(all, std::min(half, time_left()));
    if (falls(all)) add_joint_margin(with_fewer_sides(all));
  }

  // A run under all conditions meets many that it does not need.
  [[nodiscard]] Bounds with_fewer_sides(Bounds bounds) {
    const std::vector<const Axis*> all = open_sides();
    for (auto axis = all.rbegin(); axis != all.rend(); ++axis) {
      const Bounds fewer = bounds.with(**axis, 0);
      if (!falls(fewer))
        lasting_.estimates->sample(fewer, time_left() * lease_budget::quick_search);
      if (falls(fewer)) bounds = fewer;
    }
    return bounds;
  }

  PairHunts::Result hunt_pair(const Bounds& bounds, Seconds time_max,
                              std::uint64_t states_max) try {
    const Bounds all = with_all_sides();
    const auto is_ruled_out = [&](const Axis* one) {
      return bounds.raises(*one) && !all.raises(*one);
    };
    if (std::ranges::any_of(sides(), is_ruled_out)) return PairHunts::Result::needless;
    BoundsResult result{bounds};
    auto attempt = scheduler_.search(table_, result, Method::hunt, time_max, states_max);
    if (!attempt) return PairHunts::Result::missed;
    if (attempt->violated() == nullptr) return PairHunts::result_of(*attempt);
    violations_.add(bounds, *std::move(attempt));
    add_joint_margin(bounds);
    return PairHunts::Result::needless;
  } catch (const kit::RuleFault& fault) {
    table_.result_at(bounds).refuse({"some bounds", fault.what()});
    return PairHunts::Result::missed;
  }

  // If one of the run's conditions is enough for a violation, its own margin says so.
  void add_joint_margin(const Bounds& bounds) {
    std::vector<const Axis*> needed = sides();
    const Bounds& least = violations_.within(bounds)->least;
    std::erase_if(needed, [&](const Axis* one) { return !least.raises(*one); });
    std::vector<std::string> texts;
    for (const Axis* axis : needed) {
      if (search(with_side(base_, *axis), lease_budget::quick_search) == Result::violated) return;
      texts.emplace_back(condition_text(*axis));
    }
    if (needed.empty()) return;
    const Finding finding = finding_at(bounds);
    joint_margins_.push_back(
        {.key = needed[0]->key(),
         .finding = finding,
         .text = fmt::format("with {}, {}", listed(texts), violation_text(finding)),
         .is_joint = true});
    spare(*needed[0]);
    count(finding);
  }

  // ---- the end

  // The verdict rests on `base_`.
  void conclude(bool are_margins_known) {
    const BoundsResult& result = table_.result_at(base_);
    if (!result.is_validated()) return;
    if (are_margins_known) {
      weigh(result.proof->attempt.outcome);
    } else {
      table_.reason = "some margins were not found in time";
    }
    // No bound on time mends a cluster that does not recover.
    const bool is_stuck = scheduler_.searches.closed.contains(std::string(recovers_name));
    if (!has_finding_ || !holds(base_) || is_stuck) return;
    Assignments& passing = section_->passing;
    for (const Axis* axis : time_axes_) {
      passing.emplace_back(axis->key(), axis->text_at(base_.position_on(*axis)));
    }
    passing.insert(passing.end(), spared_.begin(), spared_.end());
  }

  void weigh(const CheckOutcome& proof) {
    table_.evidence = {.has_proof = true,
                       .is_inconclusive = proof.verdict != Verdict::holds,
                       .has_work_left = proof.verdict == Verdict::incomplete};
    table_.reason.clear();
    for (const Remark& one : proof.remarks) {
      const bool is_inconclusive = one.is_decisive || one.kind == Remark::Kind::never_reached;
      if (!is_inconclusive || one.is_allowed || !table_.evidence.is_inconclusive) continue;
      table_.inconclusive.insert(one.subject);
      table_.reason += (table_.reason.empty() ? "" : "; ") + one.text;
    }
  }

  Scheduler& scheduler_;
  ResultTable& table_;
  const Deadline end_;
  const Environment& environment_;
  Lasting& lasting_;
  const Bounds lowest_ = table_.results.front().bounds;
  std::vector<const Axis*> time_axes_;
  bool is_bounded_ = false;  // the user has set a bound on time
  bool has_finding_ = false;
  bool lacks_trace_ = false;  // of a violation that would count
  Bounds base_ = lowest_;     // from which a bound rises
  std::optional<Bounds> estimated_from_, joined_from_;
  std::vector<Margin> joint_margins_;
  KnownViolations& violations_ = *lasting_.violations;
  Assignments spared_;  // the other bounds that must not rise
  std::shared_ptr<MarginSection> section_ = std::make_shared<MarginSection>();
  std::shared_ptr<PairHunts> pairs_ = std::make_shared<PairHunts>(table_.plan.varied);
};

class Margins final : public sweep::Strategy {
 public:
  Margins(Environment environment, const sweep::Offer* offer)
      : environment_(std::move(environment)), offer_(offer) {}

  [[nodiscard]] std::vector<sweep::Phase> phases() override {
    const auto seek = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      has_sought_ = true;
      run(scheduler, table, end);
    };
    return {{sweep::phase_end::margins, seek}};
  }

  // A finding of recovery comes before the margins.
  void look_further(Scheduler& scheduler, ResultTable& table, const Deadline& end) override {
    if (!has_sought_) run(scheduler, table, end);
  }

 private:
  void run(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
    Lasting& lasting = lasting_[table.plan.varied];
    if (!lasting.fits(table.plan)) {
      lasting.violations.emplace(table.plan, scheduler.searches);
      if (offer_ != nullptr) lasting.estimates.emplace(*offer_, scheduler, *lasting.violations);
    }
    MarginSearch(scheduler, table, end, environment_, lasting).run();
  }

  Environment environment_;
  const sweep::Offer* offer_;
  std::map<Assignments, Lasting> lasting_;  // by variation
  bool has_sought_ = false;
};

}  // namespace

std::shared_ptr<sweep::Strategy> margins(Environment environment, const sweep::Offer* offer) {
  return std::make_shared<Margins>(std::move(environment), offer);
}

}  // namespace scrutineer::node
