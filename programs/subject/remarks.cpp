#include "programs/subject/remarks.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checks/vacuity/small_searches.h"
#include "model/user_text.h"
#include "programs/checked_program.h"
#include "programs/properties/view_properties.h"
#include "properties/lua/question_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

enum class Weight : std::uint8_t { notice, warning, decisive, final };

Remark caveat(std::string subject, std::string text, Weight weight, std::string topic = "") {
  if (topic.empty()) topic = text;
  return {.subject = std::move(subject),
          .text = std::move(text),
          .is_decisive = weight >= Weight::decisive,
          .is_notice = weight == Weight::notice,
          .is_final = weight == Weight::final,
          .kind = Remark::Kind::caveat,
          .topic = std::move(topic)};
}

// The view decides which properties are checked, so a mistake in it must not yield "holds". Without
// a term the search may never end, so these remarks are final (Remark::is_final).
void remark_on_defaults(const Vocabulary& words, const Check& check, std::vector<Remark>& remarks) {
  const auto misses = near_misses(words);
  for (const auto& [member, meant] : misses) {
    remarks.push_back(
        caveat("view",
               fmt::format("the view has {0} and no {1}, so the properties that read {1} are "
                           "off; rename {0} to {1}, or name what to check with --property",
                           member, meant),
               Weight::final));
  }
  if (words.has_service && !words.has("role") && misses.empty()) {
    remarks.push_back(
        caveat("view",
               fmt::format(
                   "{} is off: the view has no role; add it, or name what to check with --property",
                   without_terms),
               Weight::final));
  }
  if (const std::string why = obstacle_to(words, "election_safety");
      !why.empty() && !words.has_service) {
    const bool needs_advice = (words.has("role") || words.has("term")) && misses.empty();
    const std::string advice =
        words.has("role") ? fmt::format("; add it, or ask for --property {}", without_terms)
                          : "; add it, or name what to check with --property";
    remarks.push_back(
        caveat("election_safety",
               fmt::format("election_safety is off: {}{}", why, needs_advice ? advice : ""),
               needs_advice ? Weight::final : Weight::warning));
  }
  if (words.has("log") && !words.has("commit") && misses.empty()) {
    remarks.push_back(caveat("view", "the properties of commits are off: the view has no commit",
                             Weight::notice));
  }
  for (const std::string_view name : default_properties(words, check.settings)) {
    if (std::ranges::count(check.properties.names, name) > 0) continue;
    remarks.push_back(
        caveat("view",
               fmt::format("{} was not checked, since the first views lack what it reads; "
                           "give every view all members",
                           name),
               Weight::decisive));
    return;
  }
}

// If nobody leads, lists the roles seen. They join a decisive remark if there is one, so that the
// verdict's line shows them.
void remark_on_roles(const Vocabulary& words, CheckOutcome& outcome) {
  const auto leads = [&](const std::string& role) { return words.leads(role); };
  if (!words.has("role") || outcome.stop != StopReason::exhausted) return;
  const auto elected =
      std::ranges::find(outcome.properties, someone_elected, &CheckedProperty::name);
  const bool is_unmet = elected != outcome.properties.end() && !elected->trace;
  if (!is_unmet && std::ranges::any_of(words.roles, leads)) return;
  std::string text = roles_text(words);
  const auto decisive = std::ranges::find_if(outcome.remarks, &Remark::is_decisive);
  if (decisive != outcome.remarks.end()) {
    decisive->text += "; " + text;
  } else {
    outcome.remarks.push_back(caveat("view", std::move(text), Weight::notice, "roles"));
    outcome.remarks.back().is_decisive = is_unmet;
  }
}

void remark_on_view(const Vocabulary& words, const Check& check, CheckOutcome& outcome) {
  std::vector<Remark>& remarks = outcome.remarks;
  const std::vector<std::string_view>& asked = check.properties.names;
  for (const std::string_view name : asked) {
    const auto found = std::ranges::find(outcome.properties, name, &CheckedProperty::name);
    if (found != outcome.properties.end() && found->verdict == PropertyVerdict::violated) continue;
    for (const std::string_view premise : check.protocol->premises_of(name)) {
      const std::string why = obstacle_to(words, premise);
      if (why.empty()) continue;
      remarks.push_back(
          {std::string(name),
           fmt::format("it is not known whether {} was put to the test: {}", name, why)});
    }
  }
  const auto is_users = [&](std::string_view name) {
    return is_question(asked_as(check.protocol->properties, name));
  };
  for (const std::string member : {"id", "up"}) {
    if (!words.has(member) || std::ranges::none_of(asked, is_users)) continue;
    remarks.push_back(caveat(
        "view",
        fmt::format("the view's {0} is view_{0} to a question; {0} is Scrutineer's own", member),
        Weight::warning));
  }
}

void remark_on_events(const Rules& rules, const Check& check, CheckOutcome& outcome) {
  if (outcome.stop != StopReason::exhausted) return;
  const kit::Bounds bounds = kit::bounds_of(check.settings);
  for (const kit::FaultRow& row : kit::faults) {
    const Setting* const setting = row.setting_in(check.settings.table());
    if (!row.has_budget() || setting == nullptr) continue;
    const bool is_set = bounds.has_budget(row.budget);
    if (is_set == rules.program().has_event(row.budget)) continue;
    const std::string key(setting->key);
    outcome.remarks.push_back(
        is_set ? Remark{key, fmt::format("{} tests nothing: {}", key, row.unseen), true}
               : notice(key, fmt::format("{} 0 leaves out {}", key, row.left_out)));
  }
}

bool awaits_renewal(const Rules& rules, const kit::World& world) {
  const Transition* const service = rules.history_in(no_server, world.service[0]);
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    for (const OpenCall& call : rules.pending_in(world.node[at(i)]).slots) {
      if (call.phase != OpenCall::Phase::asked) continue;
      const Request request{Request::Kind::deliver, i, call.body, 0, 0, 0, call.age};
      if (rules.program().transition_for(service, request)->answer->renews == true) return true;
    }
  }
  return false;
}

// Tables also ask the service about calls that no run makes, so we look for a renewal in a real
// run.
void remark_on_renewals(const std::shared_ptr<const Rules>& rules, const Check& check,
                        const CheckOptions& options, CheckOutcome& outcome) {
  const Program& program = rules->program();
  if (outcome.stop != StopReason::exhausted || !program.reports_renewals()) return;
  const kit::Machine machine(rules, kit::bounds_of(check.settings));
  const auto is_renewing = [&](const kit::World& world) { return awaits_renewal(*rules, world); };
  served::Sought sought = served::Sought::impossible;
  if (program.has_renewal()) {
    (void)kit::fault_in([&] {
      sought = served::seek_state(machine, machine.initial(), is_renewing,
                                  options.search.stop_requested);
    });
  }
  if (sought == served::Sought::found) return;
  outcome.remarks.push_back(notice(
      "renewal",
      sought == served::Sought::impossible
          ? "no holder was ever seen to renew the lease, so a faulty renewal would not show"
          : "a partial search saw no holder renew the lease, so a faulty renewal may not show"));
  outcome.remarks.back().kind = Remark::Kind::never_seen;
}

void remark_on_settings(const Rules& rules, const Check& check, const SpotCheckCounts& tests,
                        CheckOutcome& outcome) {
  std::vector<Remark>& remarks = outcome.remarks;
  for (const auto& [name, most] : kit::bounds_of(check.settings).max_inputs) {
    if (!kit::own_budget_key(name).empty()) continue;
    const Setting& setting = setting_named(check.settings.table(), kit::budget_key(name));
    if (rules.words().inputs.contains(name) || most == setting.usual) continue;
    remarks.push_back(
        {"max_inputs",
         fmt::format("{} bounds nothing: no node has offered this input", setting.key), true});
  }
  if (rules.environment().has_service() && !rules.environment().has_time()) {
    remarks.push_back({"tick",
                       R"(no time passes, so nothing expires; add "tick": "1s" to the answer to )"
                       "hello, or pass --allow tick",
                       true});
  }
  for (const std::string& name : rules.program().dialect.left_out) {
    const std::string key = fmt::format("{}{}", leave_out_prefix, printable(name));
    if (!rules.program().has_in_state(name)) {
      remarks.push_back(caveat(
          "leave_out", key + " leaves nothing out: no state has had this member", Weight::warning));
    } else if (tests.all > 0) {
      remarks.push_back(
          caveat("leave_out",
                 fmt::format("{}: if this member matters, the verdict may be wrong; {} spot "
                             "checks were aimed at what is left out",
                             key, count_text(tests.aimed)),
                 Weight::notice, key));
    }
  }
}

}  // namespace

std::vector<Remark> view_errors(const Vocabulary& words, const Check& check) {
  std::vector<Remark> remarks;
  if (!check.properties.companions_stop) remark_on_defaults(words, check, remarks);
  std::erase_if(remarks, [&](const Remark& one) {
    return !one.is_final || check.allowed.contains(one.subject);
  });
  return remarks;
}

std::vector<Remark> remarks_on_store(const Program& program, const Check& check) {
  std::vector<Remark> remarks;
  for (std::string& text : program.failing_statements()) {
    remarks.push_back(caveat("sql", std::move(text), Weight::decisive));
    remarks.back().is_allowed = check.allowed.contains("sql");
  }
  if (const std::string text = program.warning_on_fencing(); !text.empty())
    remarks.emplace_back(notice(std::string(fencing), text)).kind = Remark::Kind::warning;
  return remarks;
}

void add_remarks(const std::shared_ptr<const Rules>& rules, const Check& check,
                 const CheckOptions& options, const SpotCheckCounts& tests, CheckOutcome& outcome) {
  // An unused `resume_2` only means that few threads were preempted at once, which needs no remark.
  // And code whose connections hold nothing never needs the step that closes one.
  std::erase_if(outcome.remarks, [&](const Remark& one) {
    return (is_resume(one.subject) && one.subject.find('_') != std::string::npos) ||
           (rules->environment().has_connections && one.subject == "Close");
  });
  // A broken statement is often the cause of the other remarks, so it comes first.
  const std::vector<Remark> on_store = remarks_on_store(rules->program(), check);
  outcome.remarks.insert(outcome.remarks.begin(), on_store.begin(), on_store.end());
  remark_on_roles(rules->words(), outcome);
  remark_on_view(rules->words(), check, outcome);
  if (!check.properties.companions_stop) remark_on_defaults(rules->words(), check, outcome.remarks);
  remark_on_settings(*rules, check, tests, outcome);
  remark_on_events(*rules, check, outcome);
  remark_on_renewals(rules, check, options, outcome);
  for (const std::string& text : rules->program().caveats().warnings) {
    outcome.remarks.emplace_back(notice("adapter", printable(text))).kind = Remark::Kind::warning;
  }
}

}  // namespace scrutineer::node
