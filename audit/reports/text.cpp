// The audit for the person on call: the answer first, then who led when, the timeline, what was
// judged and on what it rests, and what of the logs was not understood.
#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "audit/reports/report.h"
#include "model/user_text.h"
#include "traces/formats/text/line.h"
#include "traces/text/amounts.h"

namespace scrutineer::audit {
namespace {

class AuditWriter {
 public:
  AuditWriter(const Audit& audit, const AuditView& view)
      : audit_(audit), history_(audit.history), view_(view) {}

  std::string run() {
    write_answer();
    write_candidates();
    write_clocks();
    write_elections();
    write_overlaps();
    if (!audit_.order.empty()) {
      text_ += "\nTimeline\n" + timeline_text(audit_, view_);
    }
    write_judgements();
    write_files();
    return std::move(text_);
  }

 private:
  std::string name(Name node) const { return printable(audit_.name_of(node)); }

  void add(std::string_view text, std::size_t indent = 0, std::size_t hanging = 0,
           Ink ink = Ink::plain) {
    const std::string safe = printable(text);
    for (const TextLine& line : wrapped(safe, indent, hanging, view_.columns, ink)) {
      text_ += line.rendered(view_.use_color);
    }
  }

  void write_answer() {
    const bool is_illegal = audit_.verdict == LogVerdict::illegal;
    const bool is_legal = audit_.verdict == LogVerdict::legal;
    add(audit_answer(audit_), 0, 2, is_illegal ? Ink::alarm : is_legal ? Ink::strong : Ink::rising);
    write_longest_overlap();
    const std::string rate = history_.wins.size() < 2
                                 ? ""
                                 : fmt::format(" ({:.1f} a minute)", elections_per_minute(audit_));
    const std::string others =
        history_.campaigns == 0 ? ""
                                : fmt::format(" and {} more that may have asked for pre-votes only",
                                              history_.campaigns);
    add(fmt::format("{}, {}{}, {}{}, {}.", count_text(audit_.cluster.voters, "server", "servers"),
                    count_text(history_.wins.size(), "election won", "elections won"), rate,
                    count_text(history_.candidacies, "candidacy", "candidacies"), others,
                    count_text(history_.restarts.size(), "restart", "restarts")));
  }

  void write_longest_overlap() {
    const Overlap* longest = nullptr;
    bool is_of_one_term = false;
    for (const Overlap& one : history_.overlaps) {
      const std::int64_t term = history_.wins[one.earlier].term;
      const bool is_same = term != unknown && term == history_.wins[one.later].term;
      const bool is_worse =
          is_same != is_of_one_term ? is_same : longest == nullptr || one.length > longest->length;
      if (!is_worse) continue;
      longest = &one;
      is_of_one_term = is_same;
    }
    if (longest == nullptr || !audit_.cluster.confusion.empty()) return;
    const std::string length = duration_text(longest->length);
    add(is_of_one_term
            ? fmt::format("Two servers led the same term at the same time, for up to {}: their "
                          "writes may conflict.",
                          length)
            : fmt::format(
                  "Two servers led at the same time, for up to {}. Raft allows that in different "
                  "terms, but it breaks any code that trusts \"I am the leader\".",
                  length),
        0, 2);
  }

  // Terms in which votes were split, or in which nobody could get any.
  void write_candidates() {
    constexpr std::size_t shown_max = 5;
    std::vector<std::string> split;
    for (const auto& [term, nodes] : history_.candidates) {
      if (nodes.size() < 2) continue;
      std::vector<std::string> names;
      for (const Name node : nodes) names.push_back(name(node));
      split.push_back(fmt::format("{} ({})", term, fmt::join(names, ", ")));
    }
    for (const Fact& asked : history_.vain_pre_votes) {
      add(fmt::format("{} asked for pre-votes and did not stand: no line shows that a majority "
                      "answered ({}).",
                      name(asked.node), audit_.text_of(asked.place)),
          0, 2);
    }
    write_requests();
    write_leaderless_terms();
    if (split.empty()) return;
    const std::size_t more = split.size() - std::min(split.size(), shown_max);
    split.resize(split.size() - more);
    add(fmt::format("Several servers stood for the same term: {}{}.", fmt::join(split, ", "),
                    more == 0 ? "" : fmt::format(" and {} more", more)),
        0, 2);
  }

  // Of a server without steps, the timeline shows nothing.
  void write_requests() {
    for (const ClusterNode& node : audit_.cluster.nodes) {
      const auto asked = std::ranges::find(node.mentions, MentionKind::asked, &Mention::kind);
      if (!node.facts.empty() || asked == node.mentions.end()) continue;
      const auto text_of = [&](Name name) { return audit_.logs.names.text_of(name); };
      const Fact& line = asked->line;
      add(fmt::format("{} asked {}{} for a vote or pre-vote{} ({}).",
                      line.peer == 0 ? "A server" : text_of(line.peer), node.name,
                      asked->self == 0 ? "" : " (server " + text_of(asked->self) + ")",
                      line.term == unknown ? "" : " in " + term_words(line.term),
                      audit_.text_of(line.place)),
          0, 2);
    }
  }

  void write_leaderless_terms() {
    const auto [known, possible] = leaderless_terms(audit_);
    if (known != 0) add(fmt::format("{} had no leader.", count_text(known, "term", "terms")));
    if (possible == 0) return;
    add(fmt::format("It is not known whether {} had a leader: the logs do not cover {} in full.",
                    count_text(possible, known == 0 ? "term" : "other term",
                               known == 0 ? "terms" : "other terms"),
                    possible == 1 ? "it" : "them"),
        0, 2);
  }

  void write_clocks() {
    for (const ClusterNode& node : audit_.cluster.nodes) {
      if (node.clock == ClockBasis::agrees) continue;
      add(fmt::format(
          "The clock of {} is {} {} the other clocks{}.", node.name, duration_text(node.offset),
          node.offset < 0 ? "ahead of" : "behind",
          node.clock == ClockBasis::guessed
              ? ", if the logs begin together; its leaderships are not compared with theirs"
              : fmt::format(", to within {}", duration_text(node.doubt))));
    }
  }

  std::string end_of(const Win& win) const {
    const std::string length = win.time == no_time ? "unknown" : duration_text(win.end - win.time);
    switch (win.ending) {
      case Ending::still: return length + ", to the end of its log";
      case Ending::stepped_down: return length + ", then it stepped down";
      case Ending::restart: break;
    }
    return "until its process ended; the time is not logged";
  }

  std::string votes_of(const Win& win) const {
    std::vector<std::string> voters;
    for (const Name voter : win.voters) voters.push_back(name(voter));
    const Fact& first = audit_.cluster.node(win.node).facts.front();
    const std::string none = audit_.logs.formats[first.format].has_all_votes ? "no vote but its own"
                                                                             : "votes not logged";
    const std::string text =
        win.has_votes ? fmt::format("votes of {}", fmt::join(voters, ", ")) : none;
    if (win.unseen_votes == 0) return text;
    std::vector<std::string> others;
    for (const Name voter : win.unseen_voters) others.push_back(name(voter));
    const bool is_sure = win.unseen_votes == others.size();
    return text + fmt::format("; {}{} must have voted for it",
                              is_sure ? "" : fmt::format("{} of ", win.unseen_votes),
                              fmt::join(others, ", "));
  }

  // The wins, and between them the leaders that other lines only mention.
  void write_elections() {
    constexpr std::size_t shown_max = 12;  // at the beginning, and at the end
    const std::size_t count = history_.wins.size() + history_.seen_leaders.size();
    if (count > 0) text_ += "\nWho led when\n";
    auto win = history_.wins.begin();
    auto seen = history_.seen_leaders.begin();
    for (std::size_t k = 0; k < count; ++k) {
      const bool is_win = seen == history_.seen_leaders.end() ||
                          (win != history_.wins.end() && win->term <= seen->line.term);
      if (k < shown_max || k + shown_max >= count || count == 2 * shown_max + 1) {
        if (is_win) write_leader(*win, name(win->node), end_of(*win) + "; " + votes_of(*win));
        if (!is_win) write_leader(seen->line, seen->name, source_of(*seen));
      } else if (k == shown_max) {
        add(fmt::format("... {} more; --json has them all", count - 2 * shown_max), 2, 2,
            Ink::faint);
      }
      is_win ? (void)++win : (void)++seen;
    }
  }

  std::string source_of(const SeenLeader& seen) const {
    if (!seen.is_own) return "as " + name(seen.line.node) + " saw it";
    return fmt::format("{}; no line shows its win",
                       seen.steps_down ? "led until then, and stepped down" : "acts as the leader");
  }

  void write_leader(const auto& line, const std::string& leader, const std::string& how) {
    add(fmt::format("{}  term {:<4} {:<6} {} ({})", clock_text(line.time),
                    line.term == unknown ? "?" : std::to_string(line.term), leader, how,
                    audit_.text_of(line.place)),
        2, 16);
  }

  void write_overlaps() {
    constexpr std::size_t shown_max = 10;
    const std::string lack = overlaps_lack(audit_.cluster);
    if (history_.overlaps.empty() && lack.empty()) return;
    text_ += "\nTwo leaders at once\n";
    if (!lack.empty()) add("not checked  " + lack, 2, 15, Ink::faint);
    for (std::size_t k = 0; k < std::min(shown_max, history_.overlaps.size()); ++k) {
      const Overlap& overlap = history_.overlaps[k];
      const Win& a = history_.wins[overlap.earlier];
      const Win& b = history_.wins[overlap.later];
      add(fmt::format("{}  {}: {} in {} and {} in {}", clock_text(b.time),
                      duration_text(overlap.length), name(a.node), term_words(a.term), name(b.node),
                      term_words(b.term)),
          2, 16);
    }
    if (history_.overlaps.size() > shown_max) {
      add(fmt::format("... {} more; --json has them all", history_.overlaps.size() - shown_max), 2,
          2, Ink::faint);
    }
  }

  void write_judgements() {
    text_ += "\nWhat was judged\n";
    std::string_view before;
    for (const Judgement& judgement : audit_.judgements) {
      const bool is_violated = judgement.standing == Standing::violated;
      const bool is_satisfied = judgement.standing == Standing::satisfied;
      const std::string_view standing = is_violated    ? "violated"
                                        : is_satisfied ? "satisfied"
                                                       : "not checked";
      add(fmt::format("{:<12} {}", standing, judgement.sentence), 2, 15,
          is_violated ? Ink::alarm : Ink::plain);
      const bool is_repeated = judgement.reason == before;
      before = judgement.reason;
      add(is_repeated ? "for the same reason" : judgement.reason, 15, 15, Ink::faint);
    }
  }

  void write_files() {
    text_ += "\nLogs\n";
    for (const LogFile& file : audit_.logs.files) {
      if (file.copy_of) {
        add(fmt::format("{}: all of its lines are also in {} and count once",
                        audit_.short_path(file),
                        audit_.short_path(audit_.logs.files[*file.copy_of])),
            2, 4);
        write_lines(file.unread, "not understood");
        continue;
      }
      add(fmt::format(
              "{}: {}, {}, {} about elections{}{}{}{}", audit_.short_path(file),
              file.facts == 0 ? "no known format" : "format " + format_name(audit_.logs, file),
              count_text(file.lines, "line", "lines"), file.facts,
              file.width == 0 ? ""
                              : fmt::format("; its lines were broken at {} characters", file.width),
              file.is_newest_first ? "; its newest line comes first" : "",
              file.has_zone ? "" : "; its times have no zone and are taken for UTC",
              file.damage.empty() ? "" : "; " + file.damage),
          2, 4);
      write_lines(file.unread, "not understood");
      write_lines(file.left_out, "left out");
    }
  }

  void write_lines(const decltype(LogFile::unread)& kinds, std::string_view what) {
    constexpr std::size_t shown_max = 10;
    for (const auto& [kind, lines] : kinds) {
      const auto shown = std::span(lines.numbers).first(std::min(shown_max, lines.numbers.size()));
      const std::string numbers =
          shown.size() < 2
              ? fmt::format("as line {}", lines.line)
              : fmt::format("lines {}{}", fmt::join(shown, ", "),
                            shown.size() < lines.count ? " and more (see --json)" : "");
      add(fmt::format("{} {} ({}), {}{}{}", count_text(lines.count, "line", "lines"), what, kind,
                      numbers, lines.example.empty() ? "" : ": ", lines.example.substr(0, 60)),
          4, 6, Ink::faint);
    }
  }

  const Audit& audit_;
  const History& history_;
  const AuditView& view_;
  std::string text_;
};

}  // namespace

double elections_per_minute(const Audit& audit) {
  Time first = no_time;
  Time last = no_time;
  for (const ClusterNode& node : audit.cluster.nodes) {
    if (node.first == no_time) continue;
    const Time begin = node.first + node.offset;
    first = first == no_time ? begin : std::min(first, begin);
    last = std::max(last, node.last + node.offset);
  }
  constexpr double minute = 60e6;
  return last <= first ? 0
                       : static_cast<double>(audit.history.wins.size()) * minute /
                             static_cast<double>(last - first);
}

std::string audit_answer(const Audit& audit) {
  const auto& all = audit.judgements;
  if (audit.verdict == LogVerdict::illegal) {
    const auto violated = std::ranges::find(all, Standing::violated, &Judgement::standing);
    return fmt::format("ILLEGAL: {}.", violated->reason);
  }
  if (audit.verdict == LogVerdict::legal) {
    return "LEGAL, as far as these logs tell: no term had two leaders.";
  }
  // Of those that can keep logs from being legal.
  const auto open = std::ranges::find_if(all, [](const Judgement& one) {
    const bool counts = one.property == "election_safety" || one.property == "leader_has_quorum" ||
                        one.property == "explained";
    return counts && one.standing == Standing::unchecked;
  });
  return fmt::format("CANNOT BE CHECKED: {}.", (open == all.end() ? all.front() : *open).reason);
}

std::string audit_text(const Audit& audit, const AuditView& view) {
  return AuditWriter(audit, view).run();
}

std::string nothing_read_text(const Logs& logs) {
  for (const LogFile& file : logs.files) {
    if (!file.damage.empty()) return fmt::format("{}: {}", file.path, file.damage);
    for (const auto& [kind, lines] : file.unread) {
      if (lines.formats == 0) continue;
      return fmt::format("{}:{}: this cannot be read ({}), and no other line mentions an election",
                         file.path, lines.line, kind);
    }
  }
  if (std::ranges::all_of(logs.files, &LogFile::is_empty)) {
    return logs.files.front().path + " is empty; accepted: a log with lines about elections";
  }
  std::vector<std::string> names;
  for (const LogFormat& format : logs.formats) names.push_back(format.name);
  return fmt::format(
      "{}: no line mentions an election in a known format; accepted: {}, or --log-format with a "
      "mapping file (docs/audit.md)",
      logs.files.front().path, fmt::join(names, ", "));
}

}  // namespace scrutineer::audit
