// The timeline of a cluster for the terminal. A night of failed candidacies is one line: a row is
// kept if a leader comes or goes, a server starts, or a line breaks a property; of the others,
// three or more in a row are folded.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "audit/reports/report.h"
#include "model/user_text.h"
#include "traces/formats/text/line.h"

namespace scrutineer::audit {
namespace {

constexpr std::size_t time_columns = 16;

struct LaneText {
  std::string text;
  Ink ink = Ink::plain;
  bool is_candidacy = false;
  std::int64_t term = unknown;
};

struct Moment {
  Time time = no_time;
  std::map<std::size_t, LaneText> lanes;
  std::vector<bool> is_leading;  // by lane, after it
  bool is_kept = false;
  bool is_alarm = false;
};

constexpr std::size_t rows_max = 150;  // what a person can read

// All rows, or as many as can be shown, with how many there are before and after them.
struct TimelineMoments {
  std::vector<Moment> kept;
  std::size_t earlier = 0;
  std::size_t later = 0;
};

class TimelineRows {
 public:
  /// `is_whole`: whether any part of it may be chosen.
  TimelineRows(const Audit& audit, bool is_whole)
      : audit_(audit),
        is_whole_(is_whole),
        is_leading_(audit.cluster.nodes.size()),
        terms_(audit.cluster.nodes.size(), unknown),
        has_started_(audit.cluster.nodes.size()),
        marks_(audit) {}

  TimelineMoments run() {
    for (const Fact* const fact : audit_.order) {
      take(*fact);
      if (!is_whole_) forget_rows();
    }
    return {std::move(moments_), earlier_, later_};
  }

 private:
  void take(const Fact& fact) {
    const std::size_t lane = fact.node - std::size_t{1};
    const std::int64_t term = fact.term;
    const bool is_new_term = term != unknown && term != terms_[lane];
    const bool was_leading = is_leading_[lane];
    switch (fact.kind) {
      case FactKind::start:
        if (was_leading) forget_leading(lane);
        is_leading_[lane] = false;
        add(fact,
            {fact.is_new_server   ? "STARTS NEW"
             : has_started_[lane] ? "RESTARTS"
                                  : "starts",
             Ink::down},
            true);
        break;
      case FactKind::campaign:
      case FactKind::candidate:
        is_leading_[lane] = false;
        if (fact.kind == FactKind::candidate && !is_new_term) break;
        add(fact, {fmt::format("stands {}", number(term)), Ink::rising, true, term},
            marks_.is_win(fact.node, term));
        break;
      case FactKind::leader:
        is_leading_[lane] = true;
        add(fact,
            {fmt::format("LEADS {}", number(term == unknown ? terms_[lane] : term)), Ink::strong},
            true);
        break;
      case FactKind::follower:
        is_leading_[lane] = false;
        if (was_leading || (!has_started_[lane] && has_led_before(fact))) {
          add(fact, {"steps down", Ink::top}, true);
        } else if (is_new_term) {
          add(fact, {fmt::format("term {}", term), Ink::faint}, false);
        }
        break;
      case FactKind::vote_given:
        if (fact.peer == 0) break;
        add(fact, {fmt::format("votes {}", audit_.name_of(fact.peer)), Ink::message},
            marks_.is_win(fact.peer, term));
        break;
      case FactKind::pre_vote:
        if (std::ranges::count(audit_.history.vain_pre_votes, fact) == 0) break;
        add(fact, {"asks pre-votes", Ink::rising}, true);
        break;
      default: break;  // what others say of a node, and what changes nothing
    }
    has_started_[lane] = true;
    const bool is_own_term = fact.kind != FactKind::newer_term && fact.kind != FactKind::vote_held;
    if (term != unknown && is_own_term) terms_[lane] = term;
  }

  // Whether it stepped down from a leadership that began before its log.
  bool has_led_before(const Fact& fact) const {
    return std::ranges::any_of(audit_.history.seen_leaders, [&](const SeenLeader& seen) {
      return seen.steps_down && seen.line.node == fact.node && seen.line.time <= fact.time;
    });
  }

  // Shown are the surroundings of the first fault, or the end. What is far from both is counted;
  // the last row may yet change.
  void forget_rows() {
    constexpr std::size_t enough = 4 * rows_max;
    if (moments_.size() < enough) return;
    const auto rows = moments_.begin();
    const auto alarm =
        std::find_if(rows, moments_.end(), [](const Moment& moment) { return moment.is_alarm; });
    if (alarm == moments_.end()) {
      earlier_ += enough / 2;
      moments_.erase(rows, rows + enough / 2);
    } else if (alarm < rows + enough / 2) {
      ++later_;
      moments_.erase(moments_.end() - 2);
    } else {
      earlier_ += enough / 4;
      moments_.erase(rows, rows + enough / 4);
    }
  }

  // When a leader was killed nobody knows: it is shown as one up to its last line.
  void forget_leading(std::size_t lane) {
    for (auto moment = moments_.rbegin(); moment != moments_.rend(); ++moment) {
      if (moment->lanes.contains(lane)) break;
      moment->is_leading[lane] = false;
    }
  }

  static std::string number(std::int64_t term) {
    return term == unknown ? "?" : std::to_string(term);
  }

  void add(const Fact& fact, LaneText text, bool is_kept) {
    const std::size_t lane = fact.node - std::size_t{1};
    const Time time = audit_.cluster.common_time(fact);
    const bool is_same_time = !moments_.empty() && moments_.back().time / 1000 == time / 1000;
    const auto known =
        is_same_time ? moments_.back().lanes.find(lane) : decltype(moments_.back().lanes.end()){};
    const bool is_known = is_same_time && known != moments_.back().lanes.end();
    // A new term goes without saying beside what the node does in it.
    if (is_known && text.ink == Ink::faint) return;
    if (is_known && known->second.ink == Ink::faint) moments_.back().lanes.erase(known);
    const bool is_new = !is_same_time || moments_.back().lanes.contains(lane);
    if (is_new) moments_.push_back({time, {}, {}, false, false});
    Moment& moment = moments_.back();
    if (marks_.is_alarm(fact)) {
      text.ink = Ink::alarm;
      moment.is_alarm = true;
    }
    moment.is_kept = moment.is_kept || is_kept || moment.is_alarm;
    moment.lanes.emplace(lane, std::move(text));
    moment.is_leading = is_leading_;
  }

  const Audit& audit_;
  bool is_whole_;
  std::vector<Moment> moments_;
  std::size_t earlier_ = 0;
  std::size_t later_ = 0;
  std::vector<bool> is_leading_;
  std::vector<std::int64_t> terms_;
  std::vector<bool> has_started_;
  MarkedLines marks_;
};

class TimelineWriter {
 public:
  TimelineWriter(const Audit& audit, const AuditView& view) : audit_(audit), view_(view) {
    for (std::size_t node = 0; node < audit.cluster.nodes.size(); ++node) {
      if (audit.cluster.nodes[node].has_log) lanes_.push_back(node);
    }
    const std::size_t room = std::max(view.columns, time_columns + 8) - time_columns;
    width_ = std::clamp<std::size_t>(room / std::max<std::size_t>(lanes_.size(), 1), 4, 18);
  }

  std::string run(const TimelineMoments& all) {
    const std::vector<Moment>& moments = all.kept;
    const auto [first, last] = shown_part(moments);
    const std::size_t earlier = first + all.earlier;
    const std::size_t later = moments.size() - last + all.later;
    std::string text = head();
    if (earlier > 0) text += note(fmt::format("{} earlier rows: --from, --to", earlier));
    for (std::size_t k = first; k < last;) {
      std::size_t end = k;
      while (end < last && !moments[end].is_kept) ++end;
      constexpr std::size_t folded_min = 3;
      if (end - k >= folded_min) {
        text += fold(moments, k, end);
        k = end;
      } else {
        text += row(moments[k++]);
      }
    }
    if (later > 0) text += note(fmt::format("{} later rows: --from, --to", later));
    return text;
  }

 private:
  // All, or the surroundings of the first fault, or the end.
  std::pair<std::size_t, std::size_t> shown_part(const std::vector<Moment>& moments) const {
    const auto before = [](const Moment& moment, Time time) { return moment.time < time; };
    std::size_t first = 0;
    std::size_t last = moments.size();
    if (view_.from != no_time) {
      first = static_cast<std::size_t>(
          std::lower_bound(moments.begin(), moments.end(), view_.from, before) - moments.begin());
    }
    if (view_.to != no_time) {
      last = static_cast<std::size_t>(
          std::lower_bound(moments.begin(), moments.end(), view_.to + 1, before) - moments.begin());
    }
    last = std::max(first, last);
    if (last - first <= rows_max) return {first, last};
    const auto alarm = std::find_if(moments.begin() + static_cast<std::ptrdiff_t>(first),
                                    moments.begin() + static_cast<std::ptrdiff_t>(last),
                                    [](const Moment& moment) { return moment.is_alarm; });
    const auto place = static_cast<std::size_t>(alarm - moments.begin());
    const std::size_t middle = std::clamp(place, first + rows_max / 2, last - rows_max / 2);
    return {middle - rows_max / 2, middle + rows_max / 2};
  }

  std::string head() const {
    TextLine line;
    line.put(0, "  time (UTC)", Ink::faint);
    for (std::size_t k = 0; k < lanes_.size(); ++k) {
      line.put(column(k), cut(audit_.cluster.nodes[lanes_[k]].name), Ink::strong);
    }
    return line.rendered(view_.use_color);
  }

  std::size_t column(std::size_t lane) const { return time_columns + lane * width_; }

  // Names of one cluster differ at their ends.
  std::string cut(const std::string& text) const {
    const std::string whole = printable(text);
    const std::size_t room = width_ - 1;
    constexpr std::size_t kept = 3;
    if (whole.size() <= room || room < 3 * kept) return whole.substr(0, room);
    return whole.substr(0, room - kept - 1) + "~" + whole.substr(whole.size() - kept);
  }

  std::string note(const std::string& text) const {
    TextLine line;
    line.put(2, view_.use_unicode ? "⋮" : ":", Ink::faint);
    line.put(time_columns, text.substr(0, std::max(view_.columns, time_columns + 1) - time_columns),
             Ink::faint);
    return line.rendered(view_.use_color);
  }

  std::string fold(const std::vector<Moment>& moments, std::size_t first, std::size_t last) const {
    std::map<std::size_t, std::pair<std::size_t, std::int64_t>> stood;  // how often, highest term
    for (std::size_t k = first; k < last; ++k) {
      for (const auto& [lane, text] : moments[k].lanes) {
        if (!text.is_candidacy) continue;
        auto& [count, term] = stood.try_emplace(lane, 0, unknown).first->second;
        ++count;
        term = std::max(term, text.term);
      }
    }
    std::string text;
    for (const auto& [lane, count] : stood) {
      text += fmt::format(
          "{}{} stands {}, {}", text.empty() ? "" : "; ",
          printable(audit_.cluster.nodes[lane].name),
          count.first == 1 ? "once" : fmt::format("{} times", count.first),
          count.second == unknown ? "terms unknown" : "up to " + term_words(count.second));
    }
    return note(text.empty() ? fmt::format("{} changes of terms", last - first) : text);
  }

  std::string row(const Moment& moment) const {
    const Glyphs& signs = glyphs(view_.use_unicode);
    TextLine line;
    line.put(moment.is_alarm ? 0 : 2, moment.is_alarm ? std::string(signs.alarm) + " " : "",
             Ink::alarm);
    line.put(2, clock_text(moment.time), Ink::faint);
    for (std::size_t k = 0; k < lanes_.size(); ++k) {
      const auto found = moment.lanes.find(lanes_[k]);
      if (found != moment.lanes.end()) {
        line.put(column(k), cut(found->second.text), found->second.ink);
      } else {
        const std::string_view leading = view_.use_unicode ? "┃" : "#";
        line.put(column(k), moment.is_leading[lanes_[k]] ? leading : signs.lane, Ink::faint);
      }
    }
    return line.rendered(view_.use_color);
  }

  const Audit& audit_;
  const AuditView& view_;
  std::vector<std::size_t> lanes_;
  std::size_t width_ = 0;
};

}  // namespace

std::string timeline_text(const Audit& audit, const AuditView& view) {
  const bool is_whole = view.from != no_time || view.to != no_time;
  return TimelineWriter(audit, view).run(TimelineRows(audit, is_whole).run());
}

}  // namespace scrutineer::audit
