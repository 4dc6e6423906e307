#include "programs/traces/lease_timeline.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "model/user_text.h"
#include "traces/formats/text/line.h"
#include "traces/formats/text/steps.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

using Change = Grants::Change;

constexpr std::size_t events_max = 10;  // With their source lines, they fill half a screen.

class TimelineBuilder {
 public:
  TimelineBuilder(const LeaseRun& run, const Grants& grants, const std::optional<OldLeader>& old)
      : run_(run), grants_(grants), old_(old) {}

  LeaseTimeline build(const Sentences& why) && {
    timeline_.end = run_.seconds_at(run_.last());
    for (const auto& [k, text] : run_.faults) {
      if (rows_.empty() || rows_.back().event.text != text) add(k, text, Need::fault);
    }
    add_reasons();
    for (const Change& one : grants_.changes) add_change(one);
    if (grants_.changes.empty()) add_changes_of_store();
    for (ServerId i = 1; i <= run_.rules.servers(); ++i) {
      add_life(i);
      add_troubled_calls(i);
      add_spans(i);
    }
    if (old_) add_old_leader();
    if (const std::optional<Sequel>& sequel = run_.trace.sequel; sequel && sequel->setback) {
      timeline_.headline = "The cluster does not recover once the faults have ended.";
      add(run_.story.length(), "the faults end", Need::cause);
      constexpr std::size_t columns_max = 180;  // A node may have dozens of threads and timers.
      for (const Sentence& one : sequel->setback->why)
        timeline_.why.push_back(cut_to(with_times(one), columns_max));
    }
    for (const Sentence& one : why) timeline_.why.push_back(with_times(one));
    keep_few();
    return std::move(timeline_);
  }

 private:
  // A long timeline loses the events of the first need first.
  enum class Need : std::uint8_t { context, cause, fault };
  struct Row {
    LeaseTimeline::Event event;
    Need need;
  };

  LeaseTimeline::Event& add(std::size_t k, std::string text, Need need,
                            const std::optional<Site>& site = {}) {
    static const RE2 library("/(site-packages|dist-packages|pkg/mod)/");
    const bool is_own = site && !site->excerpt.empty() && !RE2::PartialMatch(site->file, library);
    rows_.push_back({{run_.seconds_at(k), k, std::move(text), is_own ? site : std::nullopt,
                      need == Need::fault},
                     need});
    return rows_.back().event;
  }

  // An overlap needs only the last tenures of its two leaders.
  [[nodiscard]] Need need_of(ServerId i, std::size_t k) const {
    if (!old_ || (i != old_->node && i != old_->rival)) return Need::context;
    std::size_t first = old_->began;
    for (const ServerId j : {old_->node, old_->rival}) {
      if (const Change* const grant = grants_.last_of(j, old_->from, {Change::Kind::granted}))
        first = std::min(first, grant->step);
    }
    return k >= first ? Need::cause : Need::context;
  }

  [[nodiscard]] std::string label_of(std::size_t transit) const {
    constexpr std::size_t columns_max = 36;
    return cut_to(with_short_ids(run_.story.transits[transit].label), columns_max);
  }

  // Returns the step at which the node begins to lead just after this grant, or 0.
  [[nodiscard]] std::size_t beginning_after(const Change& grant) const {
    for (std::size_t k = grant.step + 1;
         k <= run_.last() && run_.seconds_at(k) <= grant.seconds + at_once; ++k) {
      if (run_.leads(k, grant.holder) && !run_.leads(k - 1, grant.holder)) return k;
    }
    return 0;
  }

  void add_change(const Change& one) {
    using enum Change::Kind;
    const ServerId i = one.holder;
    const Need need = need_of(i, one.step);
    const auto by_call = [&](std::string text) {
      add(one.step, fmt::format("{}, with {}", text, label_of(one.call->request)),
          one.kind == freed ? need : Need::cause, run_.sending_of(*one.call));
    };
    const auto is_renewed_later = [&] {
      return std::ranges::any_of(
          &one + 1, std::to_address(grants_.changes.end()), [&](const Change& later) {
            return later.holder == i && (later.kind == renewed || later.kind == granted);
          });
    };
    switch (one.kind) {
      case granted:
        // The event before has said who takes the lease.
        if (&one > grants_.changes.data() && (&one)[-1].kind == taken_away &&
            (&one)[-1].step == one.step && beginning_after(one) == 0)
          break;
        told_beginnings_.insert(beginning_after(one));
        add(one.step,
            fmt::format("n{} takes the lease{}", i,
                        beginning_after(one) > 0 ? ", and begins to lead" : ""),
            need);
        break;
      case renewed:
        if (old_ && i == old_->node && !is_renewed_later() &&
            one.seconds > grants_.last_of(i, one.step, {granted})->seconds + at_once)
          add(one.step, fmt::format("n{} renews the lease for the last time", i), need);
        break;
      case extended:
        if (intruders_.insert(one.call->node).second)
          by_call(fmt::format("n{} renews the lease of n{}", one.call->node, i));
        break;
      case freed: by_call(fmt::format("n{} frees the lease", i)); break;
      case taken_away:
        if (intruders_.insert(one.call->node).second || (old_ && one.step <= old_->from))
          by_call(fmt::format("n{} takes away the lease of n{}", one.call->node, i));
        break;
      case lost:
        add(one.step, fmt::format("n{} loses the lease with its connection", i), need);
        break;
      case replaced: break;  // The next grant says all.
      case ended:
        add(one.step, fmt::format("the lease of n{} runs out", i), need).seconds = one.seconds;
        break;
    }
  }

  // A store that cannot name the holder may still show its keys or rows.
  void add_changes_of_store() {
    constexpr std::size_t columns_max = 60;
    for (std::size_t k = 1; k <= run_.last(); ++k) {
      const std::vector<std::string>& notes = run_.story.moments[k].shown;
      // A pool tests its connection with the empty statement.
      if (!notes.empty() && notes[0] != ";") {
        std::string text = "in the store: " + notes[0];
        // An indented line continues the one before it.
        for (const std::string& one : std::span(notes).subspan(1))
          text += one.starts_with("  ") ? one.substr(1) : "; " + one;
        add(k, cut_to(text, 2 * columns_max), Need::cause);
      }
      if (!notes.empty() || !run_.changes_store(k)) continue;
      const StoryCall* const call = run_.call_behind(k);
      const std::string& change = run_.story.moments[k].lanes[run_.store_lane()].change;
      add(k,
          fmt::format("{} {}",
                      call != nullptr ? fmt::format("n{} changes the store to", call->node)
                                      : "the store changes to",
                      cut_to(with_short_ids(change), columns_max)),
          Need::cause);
    }
  }

  void add_beginning(ServerId i, std::size_t k) {
    const bool lacks_lease = !grants_.changes.empty() && grants_.holder_at(k) != i;
    std::string text =
        fmt::format("n{} begins to lead{}", i, lacks_lease ? " without the lease" : "");
    const StoryCall* const call = run_.call_behind(k);
    if (call != nullptr && call->node == i && (lacks_lease || grants_.changes.empty()))
      text +=
          fmt::format(", on the reply {} to {}", label_of(call->transit), label_of(call->request));
    add(k, text, need_of(i, k), lacks_lease ? run_.site_at(k, i, "role") : std::nullopt);
  }

  [[nodiscard]] std::optional<Site> change_of_role(std::size_t k, ServerId i) const {
    const std::optional<Site> site = run_.site_at(k, i, "role");
    return site && std::ranges::count(site->changes, "role") > 0 ? site : std::nullopt;
  }

  void add_life(ServerId i) {
    for (const Exchange& one : run_.exchanges) {
      if (one.server != i || one.is_preview || one.step == 0) continue;
      const std::string& input = kit::datum_of(one.request.what).text;
      const std::string& event = run_.story.moments[one.step].event;
      if (one.request.kind == Request::Kind::input && input.find('(') <= 1)
        add(one.step, fmt::format("n{}{} {}", i, event.starts_with("gets") ? "" : ":", event),
            Need::fault);
      // The failed call may be a renewal inside the client, which has no row of its own.
      if (one.request.kind == Request::Kind::input && input.starts_with("etcd_"))
        add(one.step, fmt::format("n{} {}", i, event), Need::fault);
      if (one.answer->panic) add(one.step, fmt::format("n{} panics", i), Need::cause);
    }
    for (std::size_t k = 1; k <= run_.last(); ++k) {
      const bool was_up = run_.story.moments[k - 1].lanes[at(i) - 1].is_up;
      const bool is_up = run_.story.moments[k].lanes[at(i) - 1].is_up;
      const bool exits = std::ranges::count(run_.story.moments[k].twists, "exits") > 0;
      if (was_up && !is_up) {
        add(k, fmt::format("n{} {}", i, exits ? "exits" : "crashes"),
            exits ? need_of(i, k) : Need::fault, exits ? run_.site_at(k, i, "role") : std::nullopt);
      } else if (run_.leads(k - 1, i) && !run_.leads(k, i)) {
        add(k,
            fmt::format("n{} stops leading{}", i, run_.passes_time[k] ? ", by its own clock" : ""),
            need_of(i, k), old_ && i == old_->node ? change_of_role(k, i) : std::nullopt);
      }
      if (is_up && !was_up) add(k, fmt::format("n{} starts again", i), Need::context);
      if (run_.leads(k, i) && !run_.leads(k - 1, i) && !told_beginnings_.contains(k))
        add_beginning(i, k);
    }
  }

  [[nodiscard]] double length_of(const StoryCall& call) const {
    return run_.seconds_at(call.ended.value_or(run_.last())) -
           run_.seconds_at(run_.story.transits[call.request].sent);
  }
  [[nodiscard]] bool has_failed(const StoryCall& call) const {
    return call.ended && !call.is_answered;
  }

  // Calls that go wrong in a row share one event. A call that the store holds back is a watch.
  void add_troubled_calls(ServerId i) {
    std::vector<const StoryCall*> row;
    const auto end_row = [&] {
      if (row.empty()) return;
      const StoryCall& first = *row[0];
      const std::size_t sent = run_.story.transits[first.request].sent;
      const std::string length = span_text(length_of(first));
      std::string text = fmt::format("n{} sends {}, which {}", i, label_of(first.request),
                                     first.is_answered            ? "takes " + length
                                     : !first.ended               ? "gets no answer"
                                     : length_of(first) < at_once ? "fails"
                                                                  : "fails after " + length);
      if (first.served > 0 && !first.is_answered)
        text += ", but reaches the store at " + moment_text(run_.seconds_at(first.served));
      if (row.size() > 1) text += ", like its next calls";
      add(sent, text, need_of(i, std::max(sent, first.ended.value_or(run_.last()))),
          run_.sending_of(first));
      row.clear();
    };
    for (const StoryCall& call : run_.calls) {
      if (call.node != i || run_.story.transits[call.request].label == end_of_connection) continue;
      const bool is_held = call.served > 0 && call.transit == call.request;
      if (has_failed(call) || (length_of(call) >= at_once && !is_held && call.held_ticks == 0)) {
        row.push_back(&call);
      } else if (call.is_answered) {
        end_row();
      }
    }
    end_row();
  }

  // A known cause names its remedy in such a text.
  void add_reasons() {
    constexpr std::size_t reasons_max = 3;
    const Change* const wrong = grants_.first_wrong_call();
    const auto is_involved = [&](ServerId i) {
      return !old_ || i == old_->node || i == no_server ||
             (wrong != nullptr && i == wrong->call->node);
    };
    std::set<std::string> told;
    for (auto one = run_.exchanges.rbegin(); one != run_.exchanges.rend(); ++one) {
      for (auto text = one->reasons.rbegin(); text != one->reasons.rend(); ++text) {
        if (told.size() < reasons_max && is_involved(one->server) && told.insert(*text).second)
          add(one->step,
              fmt::format("in {}, {}",
                          one->server == no_server ? "the store" : fmt::format("n{}", one->server),
                          printable(*text)),
              Need::cause);
      }
    }
  }

  void add_spans(ServerId i) {
    std::optional<double> since;
    for (std::size_t k = 0; k <= run_.last() + 1; ++k) {
      const bool leads = k <= run_.last() && run_.leads(k, i);
      if (leads && !since) since = run_.seconds_at(k);
      if (!leads && since)
        timeline_.spans.push_back(
            {at(i) - 1, false, *std::exchange(since, {}), run_.seconds_at(k)});
    }
    for (const Change& one : grants_.changes) {
      if (one.holder != i || one.kind == Change::Kind::renewed ||
          one.kind == Change::Kind::extended)
        continue;
      if (since) timeline_.spans.push_back({at(i) - 1, true, *since, one.seconds});
      since = one.kind == Change::Kind::granted ? std::optional(one.seconds) : std::nullopt;
    }
    if (since) timeline_.spans.push_back({at(i) - 1, true, *since, timeline_.end});
  }

  void add_old_leader() {
    using enum Change::Kind;
    const OldLeader& old = old_.value();
    for (const Site& one : old.waits) {
      const bool is_told = std::ranges::any_of(rows_, [&](const Row& row) {
        return row.event.step >= one.step && row.event.line && row.event.line->is_at(one);
      });
      if (!is_told)
        add(one.step, fmt::format("n{} {}", old.node, one.source_event), Need::cause, one);
    }
    const bool has_ended = old.end <= run_.last();
    const double end = run_.seconds_at(old.end), length = end - run_.seconds_at(old.from);
    timeline_.headline =
        fmt::format("Two nodes lead at once{}: n{} and n{}, from {} on.",
                    length <= 0 ? "" : (has_ended ? " for " : " for at least ") + span_text(length),
                    old.node, old.rival, moment_text(run_.seconds_at(old.from)));
    if (!has_ended && length > 0 && !run_.exchanges.back().answer->panic)
      add(old.end - 1, "the run ends, and both still lead", Need::cause);
    const Change* const renewal = grants_.last_of(old.node, old.from, {granted, renewed});
    const Change* const expiry = grants_.last_of(old.node, old.from, {ended});
    if (renewal == nullptr || expiry == nullptr ||
        expiry->step < std::max(renewal->step, old.began))
      return;
    // Such a call is the bug, however long the leader has led.
    if (grants_.first_wrong_call() != nullptr || end <= expiry->seconds) return;
    const bool stops = has_ended && !run_.leads(old.end, old.node);
    timeline_.why.push_back(
        fmt::format("The store keeps the lease of n{0} for {1} after n{0} has last {2} it, but "
                    "n{0} leads for {3}{4}.",
                    old.node, span_text(expiry->seconds - renewal->seconds),
                    renewal->kind == granted ? "taken" : "renewed", stops ? "" : "at least ",
                    span_text(end - renewal->seconds)));
  }

  // The timeline shows no steps, so a sentence must not cite any.
  [[nodiscard]] std::string with_times(const Sentence& sentence) const {
    std::string text = sentence.text;
    for (const std::size_t k : sentence.steps) {
      const auto replace = [&](std::string_view before, const std::string& words) {
        RE2::GlobalReplace(&text, fmt::format(R"({}tep {}\b)", before, k),
                           words + moment_text(run_.seconds_at(k)));
      };
      RE2::GlobalReplace(&text, fmt::format(R"(( m?s) \(step {}\))", k), R"(\1)");
      replace(R"(\b([Aa]t|[Ss]ince) s)", R"(\1 )");
      replace(R"(\(s)", "(at ");
      replace("S", "The event at ");
      replace(R"(\bs)", "the event at ");
    }
    return text;
  }

  // What follows the beginning of an overlap mostly repeats itself, so only its ends stay.
  [[nodiscard]] std::vector<Row>::iterator least_needed() {
    constexpr std::ptrdiff_t first_events_of_overlap = 2;
    const auto during = std::ranges::find_if(
        rows_, [&](const Row& one) { return old_ && one.event.step > old_->from; });
    if (rows_.end() - during > first_events_of_overlap + 1) return rows_.end() - 2;
    return std::ranges::min_element(rows_, {},
                                    [](const Row& one) { return one.need != Need::context; });
  }

  void keep_few() {
    std::ranges::stable_sort(
        rows_, {}, [](const Row& one) { return std::pair(one.event.seconds, one.event.step); });
    if (old_) std::erase_if(rows_, [](const Row& one) { return one.need == Need::context; });
    const std::size_t count = rows_.size();
    while (rows_.size() > events_max) rows_.erase(least_needed());
    for (Row& one : rows_) timeline_.events.push_back(std::move(one.event));
    if (count > events_max) {
      timeline_.why.push_back(
          fmt::format("This shows {} of {} events; show --full has all steps.", events_max, count));
    }
  }

  const LeaseRun& run_;
  const Grants& grants_;
  const std::optional<OldLeader>& old_;
  std::vector<Row> rows_;
  std::set<std::size_t> told_beginnings_;
  std::set<ServerId> intruders_;  // An event has shown a call of theirs on another's lease.
  LeaseTimeline timeline_;
};

}  // namespace

LeaseTimeline timeline_of(const LeaseRun& run, const Grants& grants,
                          const std::optional<OldLeader>& old, const Sentences& why) {
  return TimelineBuilder(run, grants, old).build(why);
}

}  // namespace scrutineer::node
