#include "programs/simulation/simulator.h"

#include <algorithm>
#include <bit>
#include <deque>

#include <fmt/format.h>

#include "explorer/walks/numbered_runs.h"
#include "model/user_text.h"
#include "programs/properties/view_properties.h"
#include "programs/simulation/findings/setback_story.h"
#include "programs/simulation/findings/setbacks.h"
#include "programs/simulation/findings/violations.h"
#include "programs/simulation/findings/wrong_reads.h"
#include "programs/simulation/runs/figures.h"
#include "programs/simulation/runs/stops.h"

namespace scrutineer::simulation {
namespace {

// Runs see new knowledge only at these numbers, so that it does not matter which have ended first.
std::uint64_t next_update_after(std::uint64_t number) {
  constexpr std::uint64_t first = 8, interval_max = 256;
  if (number >= interval_max) return (number / interval_max + 1) * interval_max;
  return std::max(first, std::bit_ceil(number + 1));
}

// One signature may hide several causes, so it gets another look now and then. A panic's signature
// lacks its caller, so it gets more looks.
bool is_due_for_a_look(std::uint64_t times, Harm harm) {
  return times == 1 || times == 8 || times == 64 || (harm == Harm::panic && times < 32);
}

// Most bugs show sooner, and their code needs no margins.
constexpr std::uint64_t runs_before_figures = 100;
constexpr std::uint64_t runs_of_doubts_max = 50;  // After these, each doubt gets one run.

class ProgramSimulator final : public Simulator {
 public:
  ProgramSimulator(node::CheckedProgram& program, const Check& check, SubjectMaker subject_of,
                   std::vector<Remark> remarks, LatestRemarks latest_remarks, Measure measure)
      : setup_(program, check.settings, check.simulation),
        request_(check.simulation),
        measure_(measure),
        subject_of_(std::move(subject_of)),
        latest_remarks_(std::move(latest_remarks)) {
    program.require_runnable(check.settings);
    PropertyChoice choice = check.properties;
    choice.witnesses.clear();
    if (std::ranges::count(choice.names, node::fencing) > 0)
      choice.witnesses = {node::second_writer};
    const served::Settings here = check.protocol->rulebook()->configured(check.settings);
    rules_ = program.rules_of(here.rules->extent());
    for (const auto& one : here.rulebook->chosen(choice, here)) {
      const std::optional<WatchedProperty> watched = watched_form(one, rules_);
      if (watched && one.name == node::without_terms)
        setup_.overlap_property = setup_.watched.size();
      if (watched) setup_.watched.push_back(*watched);
      const node::PropertyRow* const row = node::property_row(one.name);
      setup_.has_users_property |= row == nullptr;
      setup_.reads_store |=
          row == nullptr || !row->store_reads.empty() || row->does_read("sessions");
      setup_.asks_last_reads |= node::is_client_property(one.name);
      const bool is_allowed =
          check.allowed.contains(one.name) || check.allowed.contains(one.premise_of);
      if ((!watched || one.kind == PropertyKind::reachable) && !is_allowed)
        tally_.untested.insert(one.name);
      if (node::is_client_property(one.name) && !is_allowed) client_properties_.insert(one.name);
    }
    tally_.remarks = std::move(remarks);
    if (node::is_election_without_terms(rules_->words()) &&
        std::ranges::count(choice.names, node::without_terms) == 0)
      add(warning("no term", std::string(node::warning_without_terms)));
    tally_.relies_on = program.program_for(check.settings)->caveats().relies_on;
    setup_.asks_recovery = choice.recovery() != nullptr;
    tally_.awaits_figures = setup_.terms && (request_.seeks_margins || !request_.kept.empty());
    expect(Fault::crash);
    expect(setup_.is_lease ? Fault::failed_call : Fault::lost_message);
    for (const Fault one : faults_of_time) {
      if (setup_.terms && setup_.longest[one] >= setup_.tick()) expect(one);
    }
  }

  std::optional<Found> go_on(const Effort& effort) override {
    Workers workers(effort.threads);
    // Shrinking leaves most of the time, since a finding that is not confirmed is lost.
    const auto next_context = [&] {
      return context_until(effort.of_finding.later_by(-effort.of_finding.left() * 2 / 3));
    };
    try {
      if (!baseline_) begin(workers, effort);
      if (found_.empty() && stuck_run_) {
        look_at_recovery(*std::exchange(stuck_run_, {}), next_context());
        is_in_doubt_ = false;
      }
      while (found_.empty() && tally_.obstacle.empty() && tally_.runs < effort.runs_max &&
             effort.goes_on(tally_)) {
        // Code that has begun to flood its store may never finish the runs of its gate.
        if (!request_.kept.empty() && !has_costs_) {
          add_costs(workers, effort);
          continue;
        }
        if (records_.empty()) take_batch(workers, effort);
        const RunRecord record = std::move(records_.front());
        records_.pop_front();
        count(record);
        const Context context = next_context();
        look_at(record, context);
        if (is_in_doubt_ && found_.empty()) look_with_new_processes(context, effort);
        is_in_doubt_ = false;
        if (tally_.runs >= std::min(runs_before_figures, effort.runs_max)) measure(workers, effort);
      }
    } catch (const WorkStopped& stopped) {
      setup_.needs_new_processes = is_in_doubt_ = false;
      if (!suspicion_.empty())
        tally_.unconfirmed.add(
            fmt::format("{}, but {}", std::exchange(suspicion_, {}), stopped.text()));
    }
    renew_remarks();
    if (found_.empty()) return std::nullopt;
    Found next = std::move(found_.front());
    found_.pop_front();
    return next;
  }

  std::optional<Found> follow(const std::string& text) override {
    const Script script = Script::of_json(text, setup_.servers, setup_.is_lease);
    script.fit(setup_);
    baseline_ =
        script.claim == Script::Claim::violation ? Baseline() : measure_baseline(setup_, {});
    setup_.habits = baseline_->habits;
    const Context context = context_until({});
    if (!baseline_->obstacle.empty()) return std::nullopt;
    if (script.claim == Script::Claim::short_tenure) return short_tenure_finding(context);
    if (script.claim == Script::Claim::no_recovery) return confirm_setback(context, script).found;
    Cluster cluster(setup_, {});
    replay(cluster, script.steps);
    if (cluster.violations.empty()) return std::nullopt;
    return trace_violation(context, script.steps, cluster.violations.back().property,
                           Use::confirmation)
        .found;
  }

  [[nodiscard]] const Tally& tally() const override { return tally_; }

  [[nodiscard]] std::shared_ptr<const Coverage> coverage() const override {
    return tally_.runs == 0 ? nullptr : node::coverage_of(rules_->program(), blocks_);
  }

 private:
  [[nodiscard]] Context context_until(const Deadline& deadline) const {
    return {setup_, *baseline_, rules_->words(), subject_of_, deadline};
  }

  void renew_remarks() {
    std::vector<Remark>& all = tally_.remarks;
    all.erase(all.begin(), all.begin() + renewed_remarks_);
    std::vector<Remark> latest = latest_remarks_();
    for (const std::string& name : request_.accepted) {
      if (!tally_.accepted.contains(name))
        latest.push_back(warning(name, "no run has met the accepted cause " + printable(name)));
    }
    for (const auto& [name, is_called] : operations_) {
      if (!is_called && setup_.faults_max[Fault::operation] > 0)
        latest.push_back(notice("", "no run has called the operation " + printable(name)));
    }
    all.insert(all.begin(), latest.begin(), latest.end());
    renewed_remarks_ = std::ssize(latest);
  }

  void begin(Workers& workers, const Effort& effort) {
    // A measurement cannot be resumed, so it may overrun its share. A second try gets all the time.
    Deadline deadline = effort.of_finding;
    if (!std::exchange(has_begun_, true))
      deadline = deadline.not_after(effort.deadline.later_by(effort.deadline.left()).end());
    // A whole client may need seconds to load. So the idle threads repeat the first runs meanwhile.
    take_until(workers, setup_.has_sockets ? workers.threads() : 1, [&](std::size_t k) {
      Baseline own = measure_baseline(setup_, deadline, k == 0 ? measure_ : Measure::election);
      if (k == 0) baseline_ = std::move(own);
      return k == 0;
    });
    const Baseline& baseline = *baseline_;
    if (!baseline.obstacle.empty()) {
      tally_.obstacle = "runs with real timers show nothing, since " + baseline.obstacle;
      if (baseline.is_refused && setup_.has_sockets) tally_.void_runs.add(baseline.obstacle);
      return;
    }
    std::tie(setup_.terms, setup_.habits) = std::tie(baseline.terms, baseline.habits);
    // Many bugs have this name. So the team accepts only an overlap that does not get longer.
    tally_.accepts_outages = setup_.terms && request_.accepted.contains(name_of_outage_overlap());
    if (tally_.accepts_outages) setup_.terms->goes_with_session = true;
    if (setup_.terms && setup_.overlap_property && !setup_.terms->names_holder) {
      tally_.remarks.push_back(notice(
          "adapter", "the store cannot name the holder of the lease, so only overlaps are judged"));
      tally_.remarks.back().kind = Remark::Kind::caveat;
    }
    tally_.may_list_three = baseline.may_list_three;
    for (const Failover& one : baseline.failovers) count(one);
    for (const Time one : baseline.replacements) count(Failover{one});
    std::optional<Found> found;
    if (setup_.asks_recovery) found = short_tenure_finding(context_until({}));
    if (found) add(*std::move(found));
    add(observations_of(baseline, setup_));
    if (!setup_.asks_recovery || setup_.is_lease) return;
    for (const std::string& text :
         recovery::dropped_goals(baseline.demand, "the leader sends no heartbeats"))
      tally_.remarks.push_back(notice(std::string(recovers_name), text));
  }

  // Adds at least one record, or throws.
  void take_batch(Workers& workers, const Effort& effort) {
    constexpr std::uint64_t runs_of_thread = 32;
    const std::uint64_t first = tally_.runs;
    if (first == next_update_)
      std::tie(shared_, next_update_) = std::pair(known_, next_update_after(first));
    // Threads are idle at the end of a batch, but a large one delays the first findings.
    const std::uint64_t size =
        workers.threads() == 1 ? 1 : std::max(runs_of_thread * workers.threads(), first / 2);
    std::vector<RunRecord> records(std::min({first + size, next_update_, effort.runs_max}) - first);
    NumberedRuns batch(records.size());
    const std::size_t count = batch.take(workers, [&](std::size_t k) {
      records[k] = take_run(setup_, *baseline_, shared_, request_.seed, first + k, effort.deadline);
      return false;
    });
    // A later error comes again when its run is the first of a batch.
    batch.rethrow(0);
    for (std::size_t k = 0; k < count && !batch.has_thrown(k); ++k)
      records_.push_back(std::move(records[k]));
  }

  void add_costs(Workers& workers, const Effort& effort) {
    if (setup_.terms)
      tally_.figures.merge(measure_costs(setup_, baseline_->election, workers, effort.deadline));
    has_costs_ = true;
    if (const auto stop = tally_.figures.find("stop_in_outage");
        stop != tally_.figures.end() && stop->second > grace_seconds) {
      add(warning("slow stop", fmt::format("while the store is silent, a stop takes more than the "
                                           "{:g} s after which Kubernetes kills a pod",
                                           grace_seconds)));
    }
  }

  void measure(Workers& workers, const Effort& effort) {
    if (!tally_.awaits_figures || has_finding_) return;
    if (!has_costs_) add_costs(workers, effort);
    Measurement all = measure_margins(setup_, *baseline_, request_, workers, effort.deadline);
    tally_.figures.merge(all.figures);
    tally_.overlaps_at = all.overlaps_at;
    tally_.awaits_figures = false;
    for (const Measurement::Overlap& one : all.overlaps) {
      const Context context{*one.setup, *baseline_, rules_->words(), subject_of_,
                            effort.of_finding};
      const Steps steps = shrunk_violation(context, one.steps, one.violation, one.violation);
      auto found = trace_violation(context, steps, one.violation.property, Use::confirmation).found;
      if (!found) return note_unconfirmed("a run within a margin has had two leaders");
      found->cause.symptom = "a margin has shrunk";
      found->advice = fmt::format(
          "the lease does not survive margins.{} = \"{:g}s\"; if that is intended, lower it",
          one.margin, request_.kept.at(one.margin));
      // One change mostly shrinks all margins.
      return add(*std::move(found));
    }
  }

  // ---- counting

  void expect(Fault fault) {
    const std::string_view name = kit::row_of(fault).plural;
    if (setup_.faults_max[fault] > 0 && !tally_.faults.contains(name))
      tally_.missing_faults.insert(name);
  }

  void count(const Failover& times) {
    if (times.replacement) tally_.failover.add(setup_.seconds(*times.replacement));
    if (times.replacement && setup_.terms) tally_.figures["failover"] = tally_.failover.worst();
    if (times.resignation) tally_.resignation.add(setup_.seconds(*times.resignation));
  }

  void count(const RunRecord& record) {
    ++tally_.runs;
    tally_.events += record.events;
    tally_.elections += record.elections;
    tally_.leader_changes += record.leader_changes;
    tally_.seconds += setup_.seconds(record.time);
    for (const kit::FaultRow& row : kit::faults) {
      if (record.faults[row.fault] > 0 && !row.plural.empty())
        tally_.faults[row.plural] += at(record.faults[row.fault]);
    }
    if (record.has_listener) expect(Fault::signal);
    std::erase_if(tally_.missing_faults, [&](auto name) { return tally_.faults.contains(name); });
    if (record.session_overlap > Time()) {
      tally_.session_overlaps.add(setup_.seconds(record.session_overlap));
      if (tally_.accepts_outages) tally_.accepted.insert(name_of_outage_overlap());
    }
    if (setup_.terms && setup_.terms->goes_with_session)
      tally_.figures["overlap"] = tally_.session_overlaps.worst();
    blocks_.add(record.blocks);
    tally_.blocks = blocks_.size();
    count(record.failover);
    if (!record.void_reason.empty()) tally_.void_runs.add(record.void_reason);
    for (const std::size_t p : record.witnessed) tally_.untested.erase(setup_.watched[p].name);
    count_clients(record);
    add(record.observations);
    for (const auto& [name, is_called] : record.operations) operations_[name] |= is_called;
    if (!operations_.empty()) expect(Fault::operation);
    if (record.recovery && record.recovery->vacancy > Time() && !record.conditions.is_harsh())
      tally_.vacancy.add(setup_.seconds(record.recovery->vacancy));
    for (const std::uint64_t shape : record.shapes) ++known_.shapes[shape];
    known_.runs = tally_.runs;
  }

  void count_clients(const RunRecord& record) {
    tally_.writes += record.writes;
    tally_.reads += record.reads;
    trials_.add(record.trials);
    has_read_after_overwrite_ |= record.has_read_after_overwrite;
    if (record.is_refused && refusal_.empty()) refusal_ = record.void_reason;
    if (record.last_reads)
      ++(record.last_reads == LastReads::Result::undecided ? undecided_reads_ : decided_reads_);
    tally_.vacuous.clear();
    for (const std::string& name : client_properties_) {
      if (const std::string why = missing_evidence(name); !why.empty())
        tally_.vacuous[name] = fmt::format("{} is undecided: {}", name, why);
    }
  }

  // A refusal often ends just the runs in which an operation meets a fault.
  [[nodiscard]] std::string missing_evidence(std::string_view property) const {
    if (!refusal_.empty()) return "a run was refused: " + refusal_;
    Snapshot all_runs(setup_.servers);
    all_runs.flags.trials = node::with_needless_trials(trials_, rules_->words());
    for (const node::PropertyRow& row : node::property_rows()) {
      if (row.premise_of == node::linearizable && !row.holds(all_runs))
        return fmt::format("there is no run in which {}", row.sentence);
    }
    if (!has_read_after_overwrite_ && setup_.puts_max > 1)
      return "there is no run in which two puts are acknowledged, and a later get succeeds";
    if (property == node::no_lost_write && decided_reads_ <= undecided_reads_)
      return "after most runs, no steady leader has answered a read";
    return "";
  }

  void add(const Remark& remark) {
    if (std::ranges::count(tally_.remarks, remark.topic, &Remark::topic) == 0)
      tally_.remarks.push_back(remark);
  }

  void add(const Observations& observations) {
    for (const Remark& one : observations.remarks) {
      add(one);
      tally_.achieved.erase(one.topic);
    }
    for (const Achievement* one : observations.tested) {
      if (std::ranges::count(tally_.remarks, one->name, &Remark::topic) == 0)
        tally_.achieved.insert(one->name);
    }
  }

  // ---- causes

  [[nodiscard]] bool is_known(const Cause& cause) const {
    return std::ranges::any_of(
        causes_, [&](const Cause& other) { return other.is_same(cause) || other.replaces(cause); });
  }

  void add(Found found) {
    if (is_known(found.cause)) return;
    causes_.push_back(found.cause);
    tally_.events_at_last_cause = tally_.events;
    if (request_.accepted.contains(found.cause.name()))
      return (void)tally_.accepted.insert(found.cause.name());
    has_finding_ = true;
    found_.push_back(std::move(found));
  }

  // What follows a run's first violation is mostly its consequence, and counts only if it is worse.
  void look_at_violations(const RunRecord& record, const Context& context) {
    const auto harm_of = [&](const Violation& one) {
      return node::harm_of(setup_.watched[one.property].name);
    };
    std::vector<Violation> all = record.violations, worse;
    std::erase_if(all, std::mem_fn(&Violation::is_of_clients));
    std::ranges::stable_sort(
        all, {}, [&](const Violation& one) { return std::pair(one.steps, harm_of(one)); });
    for (const Violation& one : all) {
      // A property of the user or of the store does not follow from the rules among nodes.
      const node::PropertyRow* const row = node::property_row(setup_.watched[one.property].name);
      if (worse.empty() || row == nullptr || row->needs_store() ||
          harm_of(one) < harm_of(worse.back()))
        worse.push_back(one);
    }
    for (auto one = worse.rbegin(); one != worse.rend(); ++one) {
      const Violation& first = all[0];
      const bool is_due =
          one->steps == first.steps
              ? is_due_for_a_look(
                    ++sightings_[hash_of(one->property, one->signature, one->variety)],
                    harm_of(*one))
              : ++sightings_[hash_of(first.property, harm_of(*one), 0)] == 1;
      if (is_due) examine(record, first, *one, context);
    }
    // A stale read does no damage, so it has no consequences. But it may be one.
    for (const Violation& one : record.violations) {
      const bool is_consequence =
          !all.empty() && all[0].steps <= one.steps && harm_of(all[0]) < harm_of(one);
      if (!one.is_of_clients || is_consequence ||
          !is_due_for_a_look(++sightings_[hash_of(one.property, one.has_time_fault)], harm_of(one)))
        continue;
      examine(record, one, one, context);
    }
  }

  void note_unconfirmed(const std::string& suspicion) {
    tally_.unconfirmed.add(suspicion +
                           ", but new processes do not repeat that; is the code deterministic? "
                           "For a slow step, raise --node-timeout");
    is_in_doubt_ = true;
  }

  // An object that survives a start changes what a used process does. New ones then cannot follow
  // its steps, although they may have the same bug. So they take runs of their own, beginning with
  // the seed of the doubtful one. These runs are slow, and the tally does not count them. So all
  // doubts share them, and the usual runs go on when the time is up.
  void look_with_new_processes(const Context& context, const Effort& effort) {
    const std::size_t known = causes_.size();
    const auto recovery_so_far = std::pair(tally_.recovered, tally_.undecided);
    setup_.needs_new_processes = true;
    auto sightings = std::exchange(sightings_, {});
    for (std::uint64_t number = tally_.runs - 1;
         causes_.size() == known && context.deadline.left() > Deadline::Seconds(); ++number) {
      look_at(take_run(setup_, *baseline_, shared_, request_.seed, number, effort.of_finding),
              context);
      if (++runs_of_doubts_ >= runs_of_doubts_max) break;
    }
    setup_.needs_new_processes = false;
    sightings_ = std::move(sightings);
    std::tie(tally_.recovered, tally_.undecided) = recovery_so_far;
  }

  void look_at(const RunRecord& record, const Context& context) {
    look_at_violations(record, context);
    if (!record.recovery) return;
    // A stuck run takes long to confirm, and the user can read its violation meanwhile.
    if (!found_.empty() && record.recovery->has_failed()) return (void)(stuck_run_ = record);
    look_at_recovery(record, context);
  }

  // The blamed line of the whole run is cheap, and mostly spares the shrinking.
  void examine(const RunRecord& record, const Violation& first, const Violation& last,
               const Context& context) {
    const Steps& steps = record.steps;
    const std::string& property = setup_.watched[last.property].name;
    suspicion_ = fmt::format("run {} has violated {}", tally_.runs, property);
    // If the run does not repeat, its message is all that the user gets.
    if (node::harm_of(property) == Harm::panic) suspicion_ += fmt::format(" ({})", record.panic);
    std::optional<Found> rough;
    if (std::ranges::count(causes_, property, &Cause::property) > 0)
      rough = trace_violation(context, steps, last.property, Use::explanation).found;
    // Most of a whole run's preemptions are harmless.
    if (rough && rough->cause.symptom == after_race &&
        steps[last.steps - 1].kind != Step::Kind::resume)
      rough->cause.symptom.clear();
    if (rough && is_known(rough->cause)) return suspicion_.clear();
    TracedViolation traced =
        last.is_of_clients ? examine_wrong_read(context, known_, steps, last)
                           : trace_violation(context, shrunk_violation(context, steps, first, last),
                                             last.property, Use::confirmation);
    // Shrinking may move a panic to a known caller, such as the first call of a start.
    if (rough && rough->cause.harm == Harm::panic && traced.found && is_known(traced.found->cause))
      traced = trace_violation(context, steps, last.property, Use::confirmation);
    const std::string suspicion = std::exchange(suspicion_, {});
    if (traced.is_harmless) return;
    if (!traced.found) return note_unconfirmed(suspicion);
    if (last.steps == first.steps && !is_known(traced.found->cause)) {
      Knowledge::KnownCause& cause =
          known_.causes.emplace_back(Knowledge::KnownCause{{}, first.delivery});
      for (const kit::FaultRow& row : kit::faults) {
        if (traced.faults[row.fault] > 0) cause.needed.push_back(row.fault);
      }
    }
    add(*std::move(traced.found));
  }

  void look_at_recovery(const RunRecord& record, const Context& context) {
    const Recovery& recovery = *record.recovery;
    known_.has_lasting_overlap |= recovery.has_lasting_overlap;
    if (recovery.is_recovered) return (void)++tally_.recovered;
    if (!recovery.has_failed()) return tally_.undecided.add(recovery.inconclusive_reason);
    if (known_.stuck_states.contains(recovery.stuck_state)) return;
    // Bad luck and slow recoveries come again and again, so each look doubles the wait for the
    // next.
    if (!std::has_single_bit(++sightings_[recovery.stuck_state]))
      return tally_.undecided.add(
          "a run was stuck like earlier ones, whose replays recovered later");
    SetbackResult result;
    try {
      result = examine_setback(context, record, known_.stuck_states);
    } catch (const WorkStopped& stopped) {
      result.inconclusive_reason = stopped.text();
    }
    if (result.is_unconfirmed) {
      note_unconfirmed(fmt::format("run {} has not recovered", tally_.runs));
    } else if (result.found || result.is_known) {
      known_.stuck_states.insert(recovery.stuck_state);
    } else if (result.inconclusive_reason.empty()) {
      ++tally_.recovered;
    } else {
      tally_.undecided.add(result.inconclusive_reason);
    }
    if (!result.found) return;
    known_.stuck_states.insert(result.found->cause.signature);
    add(*std::move(result.found));
  }

  Setup setup_;
  const Request request_;
  const Measure measure_;
  const SubjectMaker subject_of_;
  const LatestRemarks latest_remarks_;
  std::ptrdiff_t renewed_remarks_ = 0;  // The tally begins with this many of them.
  std::shared_ptr<const node::Rules> rules_;
  bool has_begun_ = false, has_finding_ = false, has_costs_ = false;
  std::optional<Baseline> baseline_;
  Knowledge known_, shared_;  // The runs read the second, which lags behind.
  std::uint64_t next_update_ = 0;
  std::deque<RunRecord> records_;       // These runs have ended, and are not counted yet.
  std::optional<RunRecord> stuck_run_;  // It is counted, but its recovery is not examined yet.
  std::map<std::uint64_t, std::uint64_t> sightings_;  // It counts signatures and stuck states.
  std::vector<Cause> causes_;
  std::deque<Found> found_;   // The caller has not got these yet.
  std::string suspicion_;     // It is set while a run is being examined, which a limit may end.
  bool is_in_doubt_ = false;  // New processes have not confirmed what the latest run has shown.
  std::uint64_t runs_of_doubts_ = 0;
  std::set<std::string> client_properties_;  // These need evidence.
  node::Trials trials_;
  bool has_read_after_overwrite_ = false;
  std::string refusal_;  // The program has refused a step of some run.
  std::uint64_t decided_reads_ = 0, undecided_reads_ = 0;  // They count runs with last reads.
  std::map<std::string, bool> operations_;                 // See `RunRecord::operations`.
  node::BlockSets blocks_;
  Tally tally_;
};

}  // namespace

std::unique_ptr<Simulator> make_simulator(node::CheckedProgram& program, const Check& check,
                                          SubjectMaker subject_of, std::vector<Remark> remarks,
                                          LatestRemarks latest_remarks, Measure measure) {
  SCRUTINEER_REQUIRES(program.has_simulation() && program.is_live());
  return std::make_unique<ProgramSimulator>(program, check, std::move(subject_of),
                                            std::move(remarks), std::move(latest_remarks), measure);
}

std::optional<node::Departure> departure_from(const node::Run& recorded, const std::string& script,
                                              node::CheckedProgram& live, const Settings& values) {
  if (!live.has_simulation())
    throw kit::Refusal("the trace is a simulated run, and this program has no real timers");
  Setup setup(live, values, {});
  const Script steps = Script::of_json(script, setup.servers, setup.is_lease);
  steps.fit(setup);
  Cluster cluster(setup, {}, Use::confirmation);
  replay(cluster, steps.steps);
  if (!cluster.void_reason.empty()) throw kit::Refusal(cluster.void_reason);
  const Recording again(cluster, {});
  for (std::size_t k = 0; k < recorded.size(); ++k) {
    const node::Exchange& old = recorded[k];
    const node::Exchange* const now = k < again.run().size() ? &again.run()[k] : nullptr;
    const std::string who = live.environment().name_of(old.server);
    if (now == nullptr || !node::is_same_step(*now, old))
      return node::Departure{old.step, who + " no longer takes this step"};
    const std::string difference =
        node::visible_difference(*now->answer, *old.answer, old.is_preview);
    if (!difference.empty())
      return node::Departure{old.step, fmt::format("{} now does otherwise: {}", who, difference)};
  }
  return std::nullopt;
}

}  // namespace scrutineer::simulation
