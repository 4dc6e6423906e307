// From logs to a verdict.
#include <algorithm>
#include <utility>

#include "audit/cluster/clocks.h"
#include "audit/cluster/common_order.h"
#include "audit/cluster/new_servers.h"
#include "audit/model/unsaved_steps.h"
#include "audit/reading/years.h"
#include "audit/verdict/judgement.h"

namespace scrutineer::audit {
namespace {

// Legal is what satisfies the one property that an election is for, with nothing against it: no
// line either for which a run was sought in vain.
LogVerdict verdict_of(const Audit& audit) {
  const auto has = [&](Standing standing) {
    return std::any_of(audit.judgements.begin(), audit.judgements.end(),
                       [&](const Judgement& one) { return one.standing == standing; });
  };
  if (has(Standing::violated)) return LogVerdict::illegal;
  const bool is_safe = audit.judgements.front().standing == Standing::satisfied;
  const bool is_early = std::ranges::any_of(audit.history.wins, &Win::leads_early);
  const bool is_legal =
      is_safe && !is_early && audit.run.unexplained.empty() && audit.history.term_back.empty();
  return is_legal ? LogVerdict::legal : LogVerdict::unchecked;
}

}  // namespace

std::string_view verdict_name(LogVerdict verdict) {
  if (verdict == LogVerdict::legal) return "legal";
  return verdict == LogVerdict::illegal ? "illegal" : "cannot be checked";
}

Audit audit_logs(Logs logs, const ModelRules& rules) {
  Audit audit;
  audit.logs = std::move(logs);
  join_years(audit.logs);
  audit.cluster = find_cluster(audit.logs);
  compare_clocks(audit.cluster);
  find_new_servers(audit.logs, audit.cluster);
  const std::vector<Place> restore = common_fresh_start(audit.cluster);
  if (!restore.empty() && audit.cluster.confusion.empty()) {
    audit.cluster.confusion =
        "all servers began anew together in an earlier term, as after a restore from a snapshot (" +
        audit.text_of(restore) + "); audit the lines before and after that separately";
  }
  drop_unsaved_steps(audit.logs, audit.cluster);
  audit.order = common_order(audit.cluster);
  audit.history = tell_history(audit.logs, audit.cluster, audit.order);
  audit.run = find_model_run(audit.logs, audit.cluster, audit.order, rules);
  if (!audit.run.is_usual) audit.history.broken_rules.clear();  // they are those of usual Raft
  audit.judgements = judgements_on(audit);
  audit.verdict = verdict_of(audit);
  return audit;
}

}  // namespace scrutineer::audit
