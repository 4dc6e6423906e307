#include "programs/properties/view_properties.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "model/user_text.h"
#include "properties/ready_premises.h"

namespace scrutineer::node {
namespace {

using kit::Cluster;
using ClusterProperty = Property<Cluster>;

// Finds the members of the view once, and not in each state.
struct ViewPlaces {
  std::shared_ptr<const Rules> rules;
  const kit::FieldPlace* term = rules->member("term");
  const kit::FieldPlace* vote = rules->member("voted_for");
  const kit::FieldPlace* log = rules->member("log");
  const kit::FieldPlace* commit = rules->member("commit");
  const kit::FieldPlace* start = rules->words().compacts() ? rules->member("log_start") : nullptr;
};

class SearchedFacts final : public Facts {
 public:
  SearchedFacts(const ViewPlaces& places, const Cluster& state) : places_(places), state_(state) {}

  [[nodiscard]] int servers() const override { return rules_.servers(); }
  [[nodiscard]] bool is_up(ServerId i) const override { return rules_.is_up(state_.node[at(i)]); }
  [[nodiscard]] bool has_panic() const override {
    return std::ranges::any_of(state_.node,
                               [&](kit::Value one) { return rules_.has_panicked(one); });
  }
  [[nodiscard]] bool is_cut(ServerId from, ServerId to) const override {
    return state_.cut.contains(from, to);
  }
  [[nodiscard]] bool leads(ServerId i) const override { return rules_.leads(state_.node[at(i)]); }
  [[nodiscard]] std::uint64_t term(ServerId i) const override { return number(i, places_.term); }
  [[nodiscard]] ServerId voted_for(ServerId i) const override {
    return static_cast<ServerId>(number(i, places_.vote));
  }
  [[nodiscard]] std::uint64_t commit(ServerId i) const override { return count(i, places_.commit); }
  [[nodiscard]] const std::vector<LogEntry>& log(ServerId i) const override {
    return log_of(number(i, places_.log), rules_.words().is_literal);
  }
  [[nodiscard]] std::uint64_t start(ServerId i) const override { return count(i, places_.start); }
  [[nodiscard]] std::int64_t store(std::string_view member) const override {
    return rules_.words().has_service ? number_at_store(rules_, state_.service[0], member) : 0;
  }
  // If the bounds allow no operation, the rules have no history.
  [[nodiscard]] RegisterFlags clients() const override {
    RegisterFlags flags;
    if (const ClientRules* const own = rules_.clients())
      flags = own->flags_in(state_.service[own->service]);
    flags.trials = with_needless_trials(flags.trials, rules_.words());
    return flags;
  }
  [[nodiscard]] int most_leaders_of_a_term() const override {
    std::ptrdiff_t most = 0;
    for (unsigned k = 0, terms = rules_.records(); k < terms; ++k) {
      const auto has_led = [&](std::uint32_t records) { return ((records >> k) & 1U) != 0; };
      most = std::max(most, std::ranges::count_if(state_.records, has_led));
    }
    return static_cast<int>(most);
  }
  [[nodiscard]] ServerSet past_leaders() const override {
    return ServerSet::from_mask(state_.seen);
  }
  [[nodiscard]] const std::vector<Decided>& decided() const override {
    for (const kit::Value mark : std::span(state_.marks).subspan(decided_.size())) {
      const auto numbers = kit::numbers_in(rules_.mark_fields(), mark);
      decided_.push_back({numbers[0], numbers[1], numbers[2]});
    }
    return decided_;
  }
  [[nodiscard]] std::optional<Ballot> announced(ServerId i) const override {
    const kit::FieldPlace* const field = rules_.announced_field();
    return field == nullptr ? std::nullopt : std::optional(Ballot::of(number(i, field)));
  }

 private:
  [[nodiscard]] std::uint64_t number(ServerId i, const kit::FieldPlace* field) const {
    return field == nullptr ? 0 : field->number_in(state_.node[at(i)]);
  }
  [[nodiscard]] std::uint64_t count(ServerId i, const kit::FieldPlace* field) const {
    return static_cast<std::uint64_t>(scrutineer::count_in(field, state_.node[at(i)]));
  }

  const ViewPlaces& places_;
  const Rules& rules_ = *places_.rules;
  const Cluster& state_;
  mutable std::vector<Decided> decided_;  // Most properties never ask for these.
};

std::string obstacle_to_row(const Vocabulary& words, const PropertyRow& row) {
  static const std::map<std::string_view, std::vector<std::string>> made_of = {
      {"elected", {"role", "term"}},
      {"decided", {"log", "commit"}},
      {"past_leaders", {"role"}},
      {"up", {}},
      {"cut", {}},
      {"panic", {}},
      {"announced", {}},
      {"sessions", {}},
      {"clients", {}}};
  if (row.does_read("clients") && !words.has_clients)
    return "the adapter's node has no put and get";
  if (row.needs_store() && !words.has_service) return "the program has no service";
  if (row.does_read("sessions") && !has_sessions(words))
    return "the service's view has no n1_ttl, so its nodes have no sessions";
  for (const std::string_view member : row.store_reads) {
    if (!words.service_members.contains(std::string(member)))
      return fmt::format("the service's view has no {}", member);
  }
  for (const std::string_view read : row.reads) {
    const auto parts = made_of.find(read);
    for (const std::string& member :
         parts == made_of.end() ? std::vector{std::string(read)} : parts->second) {
      if (!words.has(member)) return "the view has no " + member;
    }
  }
  const bool is_off = row.counts_majority && words.has("members");
  return is_off ? "it counts a majority of all servers, and the view has members" : "";
}

// Returns the fields of a state that have the row's facts. An empty list means all of them.
std::vector<std::string_view> fields_read_by(const PropertyRow& row, const Rules& rules) {
  if (row.does_read("past_leaders")) return {};
  if (row.does_read("clients") && rules.clients() == nullptr) return {"up"};
  const Vocabulary& words = rules.words();
  std::vector<std::string_view> fields = row.store_reads;
  for (const std::string_view fact : row.reads) {
    if (fact == "clients") {
      std::ranges::copy(rules.clients()->flag_names(), std::back_inserter(fields));
    } else if (fact == "sessions") {
      for (ServerId i = 1; i <= rules.servers(); ++i) fields.push_back(session_member(i));
      if (words.service_members.contains(std::string(late_revocations)))
        fields.push_back(late_revocations);
    } else if (fact != "announced") {
      fields.push_back(fact);
    } else if (words.keeps_announced) {
      fields.push_back(rules.announced_field()->name);
      if (words.has("voted_for")) fields.emplace_back("voted_for");
    }
    if (fact == "log" && words.compacts()) fields.emplace_back("log_start");
  }
  return fields;
}

// The result can be listed, but not evaluated.
ClusterProperty listed_property(const PropertyRow& row) {
  ClusterProperty one;
  std::tie(one.name, one.kind, one.sentence, one.source, one.premise_of) =
      std::tie(row.name, row.kind, row.sentence, row.source, row.premise_of);
  one.reads = row.reads;
  one.is_symmetric = !row.does_read("sessions") && !row.does_read("past_leaders");
  one.stops_search = !row.is_companion && row.premise_of.empty();
  one.judges_nodes_alone = row.judges_nodes_alone;
  return one;
}

ClusterProperty searched_property(const PropertyRow& row,
                                  const std::shared_ptr<const Rules>& rules) {
  ClusterProperty one = listed_property(row);
  one.reads = fields_read_by(row, *rules);
  const ViewPlaces places{rules};
  if (row.holds != nullptr) {
    one.holds = [&row, places](const Cluster& state) {
      return row.holds(SearchedFacts(places, state));
    };
  } else {
    one.holds_on_step = [&row, places](const Cluster& before, const Cluster& after) {
      return row.holds_on_step(SearchedFacts(places, before), SearchedFacts(places, after));
    };
  }
  return one;
}

// Refuses a log that seems to begin with a dummy entry. Its `commit` would be an index, and reading
// that as a count would miss one entry. The test is a heuristic.
void require_no_dummy(const Rules& rules, std::string_view property) {
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    const Answer& first =
        *rules.program().transition_for(nullptr, {Request::Kind::start, i})->answer;
    const std::vector<LogEntry>& log = log_of(first.log);
    if (rules.words().compacts() && first.log_start > first.commit) {
      throw UnavailableProperty(fmt::format(
          "{} cannot be asked of this node program: n{} starts with log_start {} and commit {}; "
          "accepted: a log_start that counts the entries which a snapshot has replaced, so 0 "
          "without a snapshot, and a commit that counts them too",
          property, i, first.log_start, first.commit));
    }
    if (log.empty() || log.front().term > 0 || first.commit > 0) continue;
    throw UnavailableProperty(fmt::format(
        "{} cannot be asked of this node program: n{} starts with an uncommitted entry of term 0, "
        "which looks like a dummy at the head of its log; accepted: a view whose log begins at "
        "index 1, as in log[1:], and whose commit counts the committed entries of that log",
        property, i));
  }
}

}  // namespace

void classify(Cause& cause, const kit::ByFault<int>& faults) {
  using kit::Fault;
  cause.harm = cause.symptom == separate_clusters ? Harm::two_leaders : harm_of(cause.property);
  if (cause.property == without_terms) {
    if (faults[Fault::slow_call] + faults[Fault::pause] + faults[Fault::slow_clock] > 0) {
      cause.harm = Harm::lease_overlap;
    } else if (faults[Fault::failed_call] > 0) {
      cause.symptom = after_failed_call;
    }
  }
  if (!cause.symptom.empty()) return;
  // Code that gives up at one kind of failure mostly does so in many places. But a slip, such as a
  // nil pointer, belongs to its line.
  static const RE2 slip(
      "runtime error|closed channel|nil map|NullPointer|ClassCast|OutOfBounds|"
      "(Attribute|Type|Key|Index|Name|UnboundLocal|Assertion)Error");
  for (const Fault one : {Fault::failed_write, Fault::failed_dial, Fault::failed_call}) {
    if (cause.harm != Harm::panic || faults[one] == 0 || RE2::PartialMatch(cause.panic, slip))
      continue;
    cause.symptom = fmt::format("after {}", kit::row_of(one).name);
    cause.ignores_line = true;
    return;
  }
  if (faults[Fault::preemption] > 0 && cause.harm != Harm::lease_overlap &&
      !is_client_property(cause.property))
    cause.symptom = after_race;
}

bool is_election_without_terms(const Vocabulary& words) {
  const auto has = [&](const char* member) { return words.has(member); };
  return has("role") && !words.has_service && near_misses(words).empty() &&
         std::ranges::none_of(std::array{"term", "voted_for", "log", "commit"}, has);
}

std::vector<ClusterProperty> listed_view_properties(bool has_service, bool has_clients) {
  std::vector<ClusterProperty> all;
  for (const PropertyRow& row : property_rows()) {
    if ((has_service || !row.needs_store()) && (has_clients || !row.does_read("clients")))
      all.push_back(listed_property(row));
  }
  return all;
}

std::vector<ClusterProperty> view_properties(const std::shared_ptr<const Rules>& rules) {
  std::vector<ClusterProperty> all;
  for (const PropertyRow& row : property_rows()) {
    if (row.premise_of.empty() && obstacle_to_row(rules->words(), row).empty())
      all.push_back(searched_property(row, rules));
  }
  return all;
}

std::vector<ClusterProperty> view_witnesses(const std::shared_ptr<const Rules>& rules) {
  std::vector<ClusterProperty> all;
  for (const PropertyRow& row : property_rows()) {
    if (row.premise_of.empty()) continue;
    if (obstacle_to_row(rules->words(), row).empty()) {
      all.push_back(searched_property(row, rules));
    } else if (!row.needs_store() && !row.does_read("clients")) {
      all.emplace_back(listed_property(row)).holds = [](const Cluster&) { return true; };
      all.back().reads = {"up"};
    }
  }
  return all;
}

std::string obstacle_to(const Vocabulary& words, std::string_view name) {
  const PropertyRow* const row = property_row(name);
  return row == nullptr ? "" : obstacle_to_row(words, *row);
}

std::set<std::string_view> default_properties(const Vocabulary& words, const Settings& values) {
  const DefaultFor own = words.has_service ? DefaultFor::leases : DefaultFor::peers;
  std::set<std::string_view> names;
  for (const PropertyRow& row : property_rows()) {
    if (row.default_for != own && row.default_for != DefaultFor::all) continue;
    const bool needs_entry = row.kind == PropertyKind::reachable && row.does_read("decided");
    if ((!needs_entry || values["max_entries"] > 0) && obstacle_to_row(words, row).empty())
      names.insert(row.name);
  }
  return names;
}

bool has_sessions(const Vocabulary& words) {
  return words.service_members.contains(std::string(session_member(1)));
}

std::int64_t number_at_store(const Rules& rules, kit::Value store, std::string_view member) {
  const auto fields = rules.services()[0].fields;
  const auto field = std::ranges::find(fields, member, &kit::FieldPlace::name);
  return scrutineer::count_in(field == fields.end() ? nullptr : &*field, store);
}

Trials with_needless_trials(Trials trials, const Vocabulary& words) {
  trials.has_read_in_later_term |= !words.has("term") || words.has_service;
  return trials;
}

std::vector<std::pair<std::string, std::string_view>> near_misses(const Vocabulary& words) {
  static const std::map<std::string_view, std::vector<std::string_view>> spellings = {
      {"role",
       {"role", "state", "status", "mode", "raftstate", "nodestate", "currentstate", "currentrole",
        "noderole", "isleader", "leader", "leads", "leading"}},
      {"term", {"term", "currentterm", "curterm", "currterm", "raftterm", "myterm"}},
      {"voted_for", {"votedfor", "votefor", "votedforid", "votedto"}},
      {"log", {"log", "logs", "entries", "logentries", "raftlog"}},
      {"log_start", {"logstart"}},
      {"commit",
       {"commit", "commitindex", "commitidx", "committed", "committedindex", "commitlength",
        "commitcount", "lastcommitted"}}};
  std::vector<std::pair<std::string, std::string_view>> all;
  for (const std::string& member : words.members) {
    for (const auto& [meant, others] : spellings) {
      const std::string letters = letters_of(member);
      const bool is_of_commit =
          meant == "commit" && words.has("log") &&
          (letters.find("commit") != std::string::npos || letters.starts_with("decided"));
      const bool is_near = is_of_commit || std::ranges::count(others, letters) > 0;
      const bool matters = meant == "role" || !words.has_service;
      if (is_near && matters && !words.has(std::string(meant))) all.emplace_back(member, meant);
    }
  }
  return all;
}

std::string roles_text(const Vocabulary& words) {
  const auto leads = [&](const std::string& role) { return words.leads(role); };
  return fmt::format(
      "nobody leads; the roles seen are {}{}", fmt::join(words.roles, ", "),
      std::ranges::any_of(words.roles, leads) ? "" : R"(, and a leader's role is "leader")");
}

void require_in_view(const Rules& rules, const PropertyChoice& choice) {
  std::vector<std::string_view> names = choice.names;
  for (const LivenessQuestion& one : choice.liveness) names.emplace_back(one.goal);
  for (const std::string_view name : names) {
    const std::string why = obstacle_to(rules.words(), name);
    const PropertyRow* const row = property_row(name);
    if (why.empty() && row != nullptr && row->does_read("decided")) require_no_dummy(rules, name);
    if (why.empty()) continue;
    throw UnavailableProperty(fmt::format(
        "{} cannot be asked of this node program: {}; accepted: another --property, or a question",
        name, why));
  }
}

}  // namespace scrutineer::node
