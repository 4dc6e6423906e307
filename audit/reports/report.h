// The forms in which an audit is reported.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "audit/reading/stamp.h"
#include "audit/verdict/judgement.h"
#include "traces/story/story.h"

namespace scrutineer::audit {

/// How a person reads the report.
struct AuditView {
  std::size_t columns = 100;
  bool use_color = false;
  bool use_unicode = true;
  Time from = no_time;  // the timeline shows what is between these, by the common clock
  Time to = no_time;
};

/// The verdict in a sentence.
[[nodiscard]] std::string audit_answer(const Audit& audit);

/// The same, then what it rests on.
[[nodiscard]] std::string audit_text(const Audit& audit, const AuditView& view);

/// Why logs without a fact have none, and what would be accepted.
[[nodiscard]] std::string nothing_read_text(const Logs& logs);

/// A lane for each node, a row for each moment; what changes nothing is folded.
[[nodiscard]] std::string timeline_text(const Audit& audit, const AuditView& view);

/// For programs: docs/json.md describes the format.
[[nodiscard]] std::string audit_json(const Audit& audit);

/// The timeline as an HTML page.
[[nodiscard]] std::string audit_page(const Audit& audit, const AuditView& view = {});

/// The events around leaders as a story, for the formats of `traces/formats`.
[[nodiscard]] Story audit_story(const Audit& audit, const AuditView& view);

/// One test case for each property. `is_strict`: one that cannot be checked is a failure.
[[nodiscard]] std::string audit_junit(const Audit& audit, bool is_strict);

/// One result for each violated property, at its lines.
[[nodiscard]] std::string audit_sarif(const Audit& audit);

/// Elections won in a minute, over the time that the logs cover; 0 if they have no times.
[[nodiscard]] double elections_per_minute(const Audit& audit);

/// The format of most facts of a file; "none" if it has no fact.
[[nodiscard]] std::string format_name(const Logs& logs, const LogFile& file);

// -------------------------------------------------------------------------------------------------
// The lines that a picture of an audit shows whatever else it leaves out.

class MarkedLines {
 public:
  explicit MarkedLines(const Audit& audit) {
    for (const Win& win : audit.history.wins) wins_.insert({win.node, win.term});
    for (const Judgement& judgement : audit.judgements) {
      if (judgement.standing != Standing::violated) continue;
      for (const Place& place : judgement.places) alarms_.insert({place.file, place.line});
    }
  }

  /// Whether the line shows that a property is violated.
  [[nodiscard]] bool is_alarm(const Fact& fact) const {
    return alarms_.contains({fact.place.file, fact.place.line});
  }
  /// Whether the server was elected in this term.
  [[nodiscard]] bool is_win(Name node, std::int64_t term) const {
    return wins_.contains({node, term});
  }

 private:
  std::set<std::pair<Name, std::int64_t>> wins_;
  std::set<std::pair<std::uint32_t, std::uint64_t>> alarms_;
};

}  // namespace scrutineer::audit
