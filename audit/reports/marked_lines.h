// The lines that a picture of an audit shows whatever else it leaves out.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include "audit/verdict/judgement.h"

namespace scrutineer::audit {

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
