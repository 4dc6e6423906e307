#include "properties/ready_premises.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "model/user_text.h"

namespace scrutineer {
namespace {

const kit::FieldPlace* field_named(std::span<const kit::FieldPlace> fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &kit::FieldPlace::name);
  return found == fields.end() ? nullptr : &*found;
}

// A list has a field for each part.
bool is_part_of(const kit::FieldPlace& field, std::string_view member) {
  return field.name == member || field.member == member;
}

// What the servers of a state have achieved since the run began.
class Achievements {
 public:
  explicit Achievements(std::shared_ptr<const kit::Protocol> rules) : rules_(std::move(rules)) {
    for (const kit::FieldPlace& field : rules_->node_fields()) {
      if (is_part_of(field, "log")) log_.insert(field);
    }
    // A search refuses a protocol that cannot begin.
    (void)kit::fault_in([&] {
      for (ServerId i = 1; i <= rules_->servers(); ++i) {
        const kit::Value node = rules_->initial(i);
        if (leads(node)) first_term_ = std::max(first_term_, count_in(term_, node));
        start_term_ = std::max(start_term_, count_in(term_, node));
        first_commit_ = std::max(first_commit_, count_in(commit_, node));
        first_logs_.insert(log_.of(node));
      }
    });
  }

  [[nodiscard]] bool has_election(const kit::Cluster& state) const {
    return count_nodes(state, [&](kit::Value one) {
             return leads(one) && count_in(term_, one) > first_term_;
           }) > 0;
  }
  // Without a history of elections, a leader two terms after the first has to stand for both.
  [[nodiscard]] bool has_two_elections(const kit::Cluster& state) const {
    if (rules_->record_name() != "elected" || rules_->records() == 0) {
      return count_nodes(state, [&](kit::Value one) {
               return leads(one) && count_in(term_, one) >= start_term_ + 2;
             }) > 0;
    }
    int terms = 0;
    for (unsigned k = 0; k < rules_->records(); ++k) {
      const auto has_it = [&](std::uint32_t records) { return ((records >> k) & 1U) != 0; };
      const bool is_new = rules_->term_of_record(k) > first_term_;
      terms += is_new && std::ranges::any_of(state.records, has_it) ? 1 : 0;
    }
    return terms >= 2;
  }
  [[nodiscard]] bool has_two_logs(const kit::Cluster& state) const {
    return count_nodes(state, [&](kit::Value one) { return has_new_log(one); }) > 1;
  }
  [[nodiscard]] bool has_leader_with_entry(const kit::Cluster& state) const {
    return count_nodes(state, [&](kit::Value one) { return leads(one) && has_new_log(one); }) > 0;
  }
  [[nodiscard]] bool has_commit(const kit::Cluster& state) const { return !commits(state).empty(); }

  // In its own term a leader is the first to know of a commit. So a commit that it lacks is older.
  [[nodiscard]] bool has_leader_after_commit(const kit::Cluster& state) const {
    return std::ranges::any_of(commits(state), [&](const Commit& one) {
      return 0 < count_nodes(state, [&](kit::Value node) {
               const std::int64_t term = count_in(term_, node);
               const bool lacks_it = by_ == nullptr && count_in(commit_, node) < one.index;
               return leads(node) && (one.term < term || (one.term == term && lacks_it));
             });
    });
  }

 private:
  struct Commit {
    std::int64_t index, term;  // it happened in this term, or before
  };

  // From the history where the rules keep one, else from what the servers know now.
  [[nodiscard]] std::vector<Commit> commits(const kit::Cluster& state) const {
    std::vector<Commit> all;
    for (const kit::Value mark : state.marks)
      all.push_back({count_in(index_, mark), count_in(by_, mark)});
    for (ServerId i = 1; by_ == nullptr && i <= rules_->servers(); ++i) {
      all.push_back({count_in(commit_, state.node[at(i)]), count_in(term_, state.node[at(i)])});
    }
    std::erase_if(all, [&](const Commit& one) { return one.index <= first_commit_; });
    return all;
  }

  [[nodiscard]] bool leads(kit::Value node) const {
    return role_ != nullptr && role_->kind == kit::FieldKind::choice &&
           is_leader_word(role_->words[role_->number_in(node)]);
  }
  [[nodiscard]] bool has_new_log(kit::Value node) const {
    return !first_logs_.contains(log_.of(node));
  }
  [[nodiscard]] std::ptrdiff_t count_nodes(const kit::Cluster& state,
                                           FunctionRef<bool(kit::Value)> is_so) const {
    return std::ranges::count_if(std::span(state.node).subspan(1, at(rules_->servers())), is_so);
  }

  std::shared_ptr<const kit::Protocol> rules_;
  const kit::FieldPlace* role_ = field_named(rules_->node_fields(), "role");
  const kit::FieldPlace* term_ = field_named(rules_->node_fields(), "term");
  const kit::FieldPlace* commit_ = field_named(rules_->node_fields(), "commit");
  const kit::FieldPlace* index_ = field_named(rules_->mark_fields(), "index");
  const kit::FieldPlace* by_ = field_named(rules_->mark_fields(), "by");
  kit::FieldSet log_;
  // Of all servers together, so that no premise tells them apart.
  std::int64_t first_term_ = -1;  // that has a leader
  std::int64_t start_term_ = 0;
  std::int64_t first_commit_ = 0;
  std::set<kit::Value> first_logs_;
};

struct ReadyPremise {
  std::string_view name;  // no property can have such a name
  std::string_view sentence;
  std::vector<std::string_view> members;
  bool (Achievements::*holds)(const kit::Cluster&) const;
  std::vector<std::string_view> properties;
};

// The first unmet premise of a property is the one that a report names.
const std::vector<ReadyPremise>& ready_premise_list() {
  static const std::vector<ReadyPremise> all = {
      {premise_of_election,
       "a server has been elected",
       {"role", "term"},
       &Achievements::has_election,
       {"election_safety"}},
      {premise_of_sweep,
       "servers have been elected in two terms",
       {"role", "term"},
       &Achievements::has_two_elections,
       {"(sweep)"}},
      {"(two logs)",
       "two servers have new entries",
       {"log"},
       &Achievements::has_two_logs,
       {"log_matching"}},
      {"(entry)",
       "a leader has a new entry",
       {"role", "log"},
       &Achievements::has_leader_with_entry,
       {"leader_append_only"}},
      {"(commit)",
       "a new entry is committed",
       {"commit"},
       &Achievements::has_commit,
       {"leader_completeness", "state_machine_safety", "committed_stays", "commit_monotonic"}},
      {"(leader after commit)",
       "a leader has been elected after a new entry was committed",
       {"role", "term", "commit"},
       &Achievements::has_leader_after_commit,
       {"leader_completeness"}}};
  return all;
}

Property<kit::Cluster> witness_for(const ReadyPremise& premise, std::string_view property) {
  Property<kit::Cluster> one;
  one.name = premise.name;
  one.kind = PropertyKind::reachable;
  one.sentence = premise.sentence;
  one.premise_of = property;
  one.is_symmetric = true;
  one.stops_search = false;
  return one;
}

}  // namespace

std::int64_t count_in(const kit::FieldPlace* field, kit::Value value) {
  if (field == nullptr) return 0;
  const std::uint64_t number = field->number_in(value);
  if (field->kind != kit::FieldKind::datum) return static_cast<std::int64_t>(number);
  const std::string& text = kit::datum_of(number).json;
  std::int64_t read = 0;
  std::from_chars(text.data(), text.data() + text.size(), read);
  return read;
}

std::vector<std::string_view> ready_members_in(const kit::Protocol& rules) {
  std::vector<std::string_view> members;
  for (const kit::FieldPlace& field : rules.node_fields()) {
    const bool is_count =
        field.kind == kit::FieldKind::term || field.kind == kit::FieldKind::number;
    const bool is_role = field.kind == kit::FieldKind::choice && field.name == "role" &&
                         std::ranges::any_of(field.words, is_leader_word);
    if (is_role || (is_count && (field.name == "term" || field.name == "commit"))) {
      members.push_back(field.name);
    }
    if (is_part_of(field, "log")) members.emplace_back("log");
  }
  return members;
}

std::vector<Property<kit::Cluster>> listed_ready_premises(
    std::span<const std::string_view> members) {
  const auto is_there = [&](std::string_view one) { return std::ranges::count(members, one) > 0; };
  std::vector<Property<kit::Cluster>> all;
  for (const ReadyPremise& premise : ready_premise_list()) {
    if (!std::ranges::all_of(premise.members, is_there)) continue;
    for (const std::string_view name : premise.properties)
      all.push_back(witness_for(premise, name));
  }
  return all;
}

std::vector<Property<kit::Cluster>> ready_premises(
    const std::shared_ptr<const kit::Protocol>& rules, std::span<const std::string_view> names) {
  std::vector<Property<kit::Cluster>> all;
  std::shared_ptr<const Achievements> seen;
  for (const ReadyPremise& premise : ready_premise_list()) {
    if (std::ranges::count(names, premise.name) == 0) continue;
    if (seen == nullptr) seen = std::make_shared<const Achievements>(rules);
    Property<kit::Cluster>& one =
        all.emplace_back(witness_for(premise, premise.properties.front()));
    one.holds = [seen, holds = premise.holds](const kit::Cluster& state) {
      return (*seen.*holds)(state);
    };
    for (const kit::FieldPlace& field : rules->node_fields()) {
      const auto is_it = [&](std::string_view member) { return is_part_of(field, member); };
      if (std::ranges::any_of(premise.members, is_it)) one.reads.push_back(field.name);
    }
    const bool reads_marks = premise.members.back() == "commit" && !rules->mark_fields().empty();
    if (premise.name == premise_of_sweep && rules->records() > 0) {
      one.reads.push_back(rules->record_name());
    }
    if (reads_marks) one.reads.push_back(rules->mark_name());
  }
  return all;
}

}  // namespace scrutineer
