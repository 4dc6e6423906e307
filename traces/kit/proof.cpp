#include "traces/kit/proof.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "traces/explain/trial.h"
#include "traces/explain/wording.h"
#include "traces/kit/phrases.h"
#include "traces/proofs/elections.h"

namespace scrutineer::served {
namespace {

// A member of a server's state, with all its parts.
struct Member {
  std::span<const kit::FieldPlace> fields;
  bool is_read = false;  // the property may read it

  // The struct with this member from `node`, and all others from `rest`.
  [[nodiscard]] kit::Value of(kit::Value node, kit::Value rest = 0) const {
    kit::ValueEditor editor(rest);
    for (const kit::FieldPlace& field : fields) editor.set(field, field.number_in(node));
    return editor.value();
  }
  bool operator==(const Member& other) const { return fields.data() == other.fields.data(); }
};

// What a server has to do with the property: the members of its state that matter.
struct Lasting {
  ServerId server;
  std::vector<Member> members;
  bool is_whole = false;  // no member matters by itself, so `members` has them all
};

std::vector<Member> members_for(const Trial& trial) {
  const std::vector<std::string_view>& reads = trial.property().reads;
  std::vector<Member> members;
  std::string_view last;
  for (const kit::FieldPlace& field : trial.machine().protocol().node_fields()) {
    if (field.is_hidden) continue;
    if (field.member.empty() || field.member != last) members.push_back({{&field, std::size_t{0}}});
    last = field.member;
    Member& member = members.back();
    member.fields = {member.fields.data(), &field + 1};
    member.is_read |=
        reads.empty() || std::find(reads.begin(), reads.end(), field.name) != reads.end();
  }
  return members;
}

// The servers without whose present state the property would be as yet undecided; if no single one
// is to blame and `or_changed`, all that ever changed. Of a server's members those that matter by
// themselves; all if none does.
std::vector<Lasting> deciding(const Trial& trial, const WorldPath& path, bool or_changed) {
  const State& end = state_after(path, path.steps.size());
  const auto matters = [&](ServerId i, kit::Value instead) {
    State other = end;
    other.node[at(i)] = instead;
    return !trial.decides(state_after(path, path.steps.size() - 1), other);
  };
  const std::vector<Member> all_members = members_for(trial);
  std::vector<Lasting> alone;
  std::vector<Lasting> changed;
  for (ServerId i = 1; i <= trial.machine().bounds().servers; ++i) {
    const kit::Value initial = path.initial.node[at(i)];
    const auto is_as_first = [&](const Member& one) {
      return one.of(end.node[at(i)]) == one.of(initial);
    };
    if (std::ranges::all_of(all_members, is_as_first)) continue;
    changed.push_back({i, all_members, true});
    if (!matters(i, initial)) continue;
    std::vector<Member> members;
    for (const Member& member : all_members) {
      if (matters(i, member.of(initial, end.node[at(i)]))) members.push_back(member);
    }
    alone.push_back(members.empty() ? changed.back() : Lasting{i, members});
  }
  return alone.empty() && or_changed ? changed : alone;
}

// A member of a server's state that the last step changed.
struct Turn {
  ServerId server;
  Member member;
};

// The changes without which the last step would not decide the property. Of a property about steps
// all of that step if no single one is to blame.
std::vector<Turn> deciding_turns(const Trial& trial, const WorldPath& path) {
  const State& before = state_after(path, path.steps.size() - 1);
  const State& end = state_after(path, path.steps.size());
  const std::vector<Member> members = members_for(trial);
  std::vector<Turn> alone;
  std::vector<Turn> all;
  for (ServerId i = 1; i <= trial.machine().bounds().servers; ++i) {
    const kit::Value old = before.node[at(i)];
    const kit::Value next = end.node[at(i)];
    for (const Member& member : members) {
      if (member.of(old) == member.of(next) || !member.is_read) continue;
      all.push_back({i, member});
      State earlier = before;
      State later = end;
      earlier.node[at(i)] = member.of(next, old);
      later.node[at(i)] = member.of(old, next);
      const bool matters = !trial.decides(before, later) || !trial.decides(earlier, end);
      if (matters) alone.push_back(all.back());
    }
  }
  const bool is_of_step = trial.property().kind == PropertyKind::step_invariant;
  return alone.empty() && is_of_step ? all : alone;
}

// The members that matter beside these changes: what stayed as it was.
std::vector<Lasting> without_turns(std::vector<Lasting> standings, const std::vector<Turn>& turns) {
  for (Lasting& one : standings) {
    for (const Turn& turn : turns) {
      if (one.server != turn.server) continue;
      if (one.is_whole) one.members.clear();
      std::erase(one.members, turn.member);
    }
  }
  std::erase_if(standings, [](const Lasting& one) { return one.members.empty(); });
  return standings;
}

// The changes of members that no standing speaks of: they are again as in the beginning.
std::vector<Turn> beside(std::vector<Turn> turns, const std::vector<Lasting>& standings) {
  std::erase_if(turns, [&](const Turn& turn) {
    return std::any_of(standings.begin(), standings.end(), [&](const Lasting& one) {
      return one.server == turn.server && std::ranges::count(one.members, turn.member) > 0;
    });
  });
  return turns;
}

// The marks without which the property would be as yet undecided; all if no single one matters, but
// some do.
std::vector<kit::Value> deciding_marks(const Trial& trial, const WorldPath& path) {
  const State& end = state_after(path, path.steps.size());
  const auto matter = [&](const auto& is_gone) {
    State other = end;
    std::erase_if(other.marks, is_gone);
    return !trial.decides(state_after(path, path.steps.size() - 1), other);
  };
  if (end.marks.empty() || !matter([](kit::Value) { return true; })) return {};
  std::vector<kit::Value> alone;
  for (const kit::Value mark : end.marks) {
    if (matter([&](kit::Value one) { return one == mark; })) alone.push_back(mark);
  }
  return alone.empty() ? end.marks : alone;
}

// What was recorded of a server, without which the property would be as yet undecided.
struct Record {
  ServerId server;
  unsigned number;
};
std::vector<Record> deciding_records(const Trial& trial, const WorldPath& path) {
  const State& end = state_after(path, path.steps.size());
  std::vector<Record> alone;
  for (ServerId i = 1; i <= trial.machine().bounds().servers; ++i) {
    for (unsigned k = 0; k < trial.machine().protocol().records(); ++k) {
      State other = end;
      other.records[at(i)] &= ~(std::uint32_t{1} << k);
      const bool is_needed = other.records != end.records &&
                             !trial.decides(state_after(path, path.steps.size() - 1), other);
      if (is_needed) alone.push_back({i, k});
    }
  }
  return alone;
}

// A behaviour with the numbers of its steps in the trace, for sentences on it.
class Teller {
 public:
  Teller(const Catalogue& protocol, const Trial& trial, const WorldPath& path,
         const std::vector<std::size_t>& numbers)
      : protocol_(protocol),
        trial_(trial),
        path_(path),
        numbers_(numbers),
        timeline_(protocol, trial.machine(), path, numbers) {}

  // Adds the sentence on one thing that decides the property, unless an election says it all.
  void add(const auto& part, Sentences& proof) {
    if (!is_left_to_election(part)) proof.push_back(sentence_on(part));
  }
  [[nodiscard]] Sentences of_quorums() const {
    return proofs::quorum_sentences(timeline_, elected_, decisions_);
  }

  // "decided entry 1:n1 at 1 in t3: at step 19, ReceiveAppendReply(...), which n3 sent at step 16."
  [[nodiscard]] Sentence sentence_on(kit::Value mark) {
    const std::size_t since = step_of(mark);
    const kit::Protocol& protocol = trial_.machine().protocol();
    Citations cite(&numbers_);
    const std::string text =
        kit::describe(protocol.mark_name(), protocol.mark_fields(), mark) + ": at ";
    const std::string when = cite.step(since);
    return cite.sentence(text + when + ", " + cause_text(since, false, cite) + ".");
  }

  // "n1 was elected in term 1 at step 5, ReceiveVote(...), which n2 sent at step 3."
  [[nodiscard]] Sentence sentence_on(const Record& record) {
    const std::size_t since = step_of(record);
    Citations cite(&numbers_);
    const std::string when = cite.step(since);
    return cite.sentence(fmt::format("n{} was {} at {}, {}.", record.server,
                                     trial_.machine().protocol().record_text(record.number), when,
                                     cause_text(since, false, cite)));
  }

  // "n1: coordinator n1 since step 7, ReceiveAnswer(n3>n1), which n3 sent at step 5; before
  // that came ReceiveAnswer(n2>n1) at step 6, which n2 sent at step 3."
  [[nodiscard]] Sentence sentence_on(const Lasting& standing) {
    constexpr std::size_t earlier_max = 2;  // a longer list is the table again
    const ServerId i = standing.server;
    std::vector<kit::FieldPlace> fields;  // those that matter
    for (const Member& member : standing.members) {
      std::ranges::copy_if(member.fields, std::back_inserter(fields), &kit::FieldPlace::limit);
    }
    const std::size_t since = step_of(standing);
    Citations cite(&numbers_);
    std::string text = fmt::format("{} since {}, {}", lasting_text(standing, fields, since),
                                   cite.step(since), cause_text(since, false, cite));
    std::vector<std::string> earlier;
    for (std::size_t k = since - 1; k > 0 && earlier.size() < earlier_max; --k) {
      const bool is_changed =
          state_after(path_, k).node[at(i)] != state_after(path_, k - 1).node[at(i)];
      if (is_changed && timeline_.sent_at(k) != 0) earlier.push_back(cause_text(k, true, cite));
    }
    if (!earlier.empty())
      text += fmt::format("; before that came {}", fmt::join(earlier, ", and "));
    return cite.sentence(text + ".");
  }

  // "The voted_for of n2 had been n2 since step 2, Timeout(n2), and became n1 at step 3,
  // ReceiveRequestVote(t1 n1>n2), which n1 sent at step 1."
  [[nodiscard]] Sentence sentence_on(const Turn& turn) {
    const auto value_after = [&](std::size_t k) {
      return turn.member.of(state_after(path_, k).node[at(turn.server)]);
    };
    const std::size_t last = path_.steps.size();
    std::size_t since = last - 1;
    while (since > 0 && value_after(since) == value_after(since - 1)) --since;
    const State& before = state_after(path_, last - 1);
    State after = before;
    after.node[at(turn.server)] = turn.member.of(value_after(last), before.node[at(turn.server)]);
    const kit::Change change = kit::changes_between(trial_.machine(), before, after).at(0);
    // "The term of n1", and of "whether n1 is up" the name.
    const std::string what =
        change.is_about_up ? fmt::format("n{}", turn.server) : "T" + change.what.substr(1);
    Citations cite(&numbers_);
    std::string text = fmt::format("{} had been {} ", what, change.before);
    if (since == 0) {
      text += "from the beginning,";
    } else {
      const std::string when = cite.step(since);
      text += fmt::format("since {}, {},", when, cause_text(since, false, cite));
    }
    const std::string when = cite.step(last);
    text += fmt::format(" and became {} at {}, ", change.after, when);
    return cite.sentence(text + cause_text(last, false, cite) + ".");
  }

  // "Take(n2) was possible at step 5 because me.age >= settings.lease (me.age is 2, settings.lease
  // is 2)." Of what a node did by itself in the end, as its file says it; nothing of other steps.
  [[nodiscard]] std::optional<Sentence> sentence_on_last_input() {
    const kit::Machine& machine = trial_.machine();
    const std::size_t last = path_.steps.size();
    const kit::Action& action = path_.steps[last - 1].first;
    const bool is_of_file = !protocol_.place_of_step(machine.kinds().names.at(action.kind)).empty();
    const State& before = state_after(path_, last - 1);
    const auto events = machine.events_of(before, action);
    if (!is_of_file || !machine.kinds().is_input(action.kind) || events.size() != 1) return {};
    std::vector<kit::Condition> needs = kit::conditions_of(machine, before, action).enabling;
    std::erase_if(needs, [&](const kit::Condition& one) {
      return one.up_server != no_server && one.up_server == action.server;
    });
    if (needs.empty()) return {};
    std::vector<std::string> reasons;
    for (const kit::Condition& one : needs) {
      const bool is_choice = needs.size() > 1 && one.text.find(" or ") != std::string::npos;
      reasons.push_back(is_choice ? "(" + one.text + ")" : one.text);
    }
    Citations cite(&numbers_);
    const std::string when = cite.step(last);
    return cite.sentence(fmt::format("{} was possible at {} because {}.",
                                     kit::describe(machine, action), when,
                                     fmt::join(reasons, " and ")));
  }

 private:
  [[nodiscard]] std::size_t step_of(kit::Value mark) const {
    std::size_t k = 1;
    while (!std::ranges::binary_search(state_after(path_, k).marks, mark)) ++k;
    return k;
  }
  [[nodiscard]] std::size_t step_of(const Record& record) const {
    std::size_t k = 1;
    while ((state_after(path_, k).records[at(record.server)] >> record.number & 1U) == 0) ++k;
    return k;
  }
  [[nodiscard]] std::size_t step_of(const Lasting& standing) const {
    std::size_t k = path_.steps.size();
    const auto is_kept = [&](const Member& member) {
      return member.of(state_after(path_, k).node[at(standing.server)]) ==
             member.of(state_after(path_, k - 1).node[at(standing.server)]);
    };
    while (k > 1 && std::ranges::all_of(standing.members, is_kept)) --k;
    return k;
  }

  bool notes_election(ServerId i, std::size_t k) {
    if (timeline_.leads(k, i)) elected_.emplace(timeline_.election_of(i, k).step, i);
    return timeline_.leads(k, i);
  }
  bool is_left_to_election(const Record& record) {
    return trial_.machine().protocol().record_name() == "elected" &&
           notes_election(record.server, step_of(record));
  }
  bool is_left_to_election(const Lasting& standing) {
    const auto count = [&](std::string_view name) {
      return std::ranges::count(standing.members, name,
                                [](const Member& one) { return one.fields[0].name; });
    };
    const std::size_t k = step_of(standing);
    if (timeline_.sender_to(standing.server, k) != no_server) decisions_.push_back(k);
    return count("role") > 0 && notes_election(standing.server, path_.steps.size()) &&
           count("role") + count("term") == std::ssize(standing.members);
  }

  // "n1 has been leader", "The flag leads of n1 has been true", or "n1: t1 voted_for n2".
  [[nodiscard]] std::string lasting_text(const Lasting& standing,
                                         const std::vector<kit::FieldPlace>& fields,
                                         std::size_t since) const {
    const ServerId i = standing.server;
    const State& state = state_after(path_, since);
    // A word of a member's own fits a sentence; other members are quoted as the table has them.
    const bool is_word = fields.size() == 1 && !fields[0].words.empty();
    if (is_word && kit::is_named_by_its_words(fields[0])) {
      return fmt::format("The flag {} of n{} has been {}", fields[0].name, i,
                         fields[0].number_in(state.node[at(i)]) != 0);
    }
    return fmt::format("n{}{}{}", i, is_word ? " has been" : ":",
                       kit::describe("", fields, state.node[at(i)]));
  }

  // "ReceiveVote(n3>n1) (my-raft.lua:97) at step 6, which n3 sent at step 5".
  [[nodiscard]] std::string cause_text(std::size_t k, bool says_when, Citations& cite) {
    const kit::Action& action = timeline_.action(k);
    std::string text = timeline_.text(k) + timeline_.new_line_of(k);
    if (says_when) text += " at " + cite.step(k);
    if (timeline_.sent_at(k) == 0) return text;
    const ServerId from = trial_.machine().protocol().envelope(action.message).from;
    return text + fmt::format(", which n{} sent at {}", from, cite.step(timeline_.sent_at(k)));
  }

  const Catalogue& protocol_;
  const Trial& trial_;
  const WorldPath& path_;
  const std::vector<std::size_t>& numbers_;
  proofs::Timeline timeline_;
  std::set<std::pair<std::size_t, ServerId>> elected_;
  std::vector<std::size_t> decisions_;  // the deliveries that gave members their values
};

Sentences proof_by_causes(const Catalogue& protocol, const Trial& trial, const WorldPath& path,
                          const std::vector<std::size_t>& numbers) {
  Teller teller(protocol, trial, path, numbers);
  Sentences proof;
  const std::vector<Record> records = deciding_records(trial, path);
  for (const Record& one : records) teller.add(one, proof);
  std::vector<Turn> turns = deciding_turns(trial, path);
  const bool is_of_step = trial.property().kind == PropertyKind::step_invariant;
  std::vector<Lasting> standings = deciding(trial, path, records.empty() && turns.empty());
  if (is_of_step) {
    standings = without_turns(std::move(standings), turns);
  } else {
    turns = beside(std::move(turns), standings);
  }
  for (const Lasting& one : standings) teller.add(one, proof);
  for (const Turn& one : turns) proof.push_back(teller.sentence_on(one));
  for (const kit::Value mark : deciding_marks(trial, path))
    proof.push_back(teller.sentence_on(mark));
  for (Sentence& one : teller.of_quorums()) proof.push_back(std::move(one));
  if (auto reason = teller.sentence_on_last_input()) proof.push_back(*std::move(reason));
  return proof;
}

}  // namespace

Explained explain(const Settings& settings, std::string_view property, const Path<Model>& path) {
  Explained explained;
  Explanation& explanation = explained.explanation;
  const Trial trial = trial_of(settings, property);
  const Phrases& phrases = settings.rulebook->phrases;
  if (path.steps.empty()) {
    if (trial.decides(path.initial, path.initial))
      explanation.proof = phrases.proof(settings, trial, path, {0});
    return explained;
  }
  bool is_ready = false;
  Slice slice =
      slice_of(trial, path, [&](const WorldPath& part, const std::vector<std::size_t>& numbers) {
        const Sentences ready = phrases.proof(settings, trial, part, numbers);
        is_ready |= !ready.empty() && part.steps.size() == path.steps.size();
        return is_ready ? ready
                        : proof_by_causes(settings.rulebook->catalogue, trial, part, numbers);
      });
  explanation.proof = slice.proof;
  if (!is_ready) {
    const Sentences more = uncited_causes(trial.machine(), path, slice);
    explanation.proof.insert(explanation.proof.end(), more.begin(), more.end());
  }
  explanation.is_needed = std::move(slice.is_needed);
  explanation.causes = std::move(slice.causes);
  explanation.is_slice_verified = slice.grade != SliceGrade::whole;
  if (trial.property().kind != PropertyKind::reachable)
    add_contrast(settings, property, slice, explained);
  return explained;
}

void add_contrast(const Settings& settings, std::string_view property, const Slice& slice,
                  Explained& explained) {
  const Phrases& phrases = settings.rulebook->phrases;
  const scrutineer::Settings right = phrases.right(settings.values);
  std::vector<const Setting*> rows;  // whose rules are broken
  std::vector<BrokenRule> rules;
  const auto settings_with = [&](const RulePlaces& places) {
    scrutineer::Settings values = settings.values;
    for (const std::size_t k : places) values.set(*rows[k], right.get(*rows[k]));
    return with_values(settings, values);
  };
  for (const Setting& row : right.table()) {
    if (right.get(row) == settings.values.get(row)) continue;
    rows.push_back(&row);
    if (have_same_layout(settings, settings_with({rows.size() - 1}))) {
      rules.push_back(phrases.broken(row, settings.values, right));
    } else {
      rows.pop_back();
    }
  }
  const auto rules_with = [&](const RulePlaces& places) -> OtherRules {
    const Settings there = settings_with(places);
    const auto told = [&phrases, &settings, there](const State& state) {
      return phrases.comparable(settings, there, state);
    };
    return {trial_of(there, property),
            [told](const State& here, const State& other) { return told(here) == told(other); },
            [&phrases, there](const State& before, const Action& action) {
              return phrases.falls_away(there, before, action);
            }};
  };
  Explanation& explanation = explained.explanation;
  const Blame blame = blame_for(slice.path, rows.size(), rules_with);
  if (blame.is_allowed) {
    for (Sentence& one : phrases.allowance(property, rows.empty())) {
      explanation.proof.push_back(std::move(one));
    }
  }
  const RulePlaces repair = blame.repair();
  if (repair.empty()) return;
  const Settings there = settings_with(repair);
  const Rerun run = rerun(rules_with(repair), slice.path);
  if (run.differs_at == 0) {  // it is the property that asks for the guard
    explanation.proof.push_back(
        {fmt::format("With {}, the same steps are possible, and the property holds.",
                     repair_text(rules, repair)),
         {}});
    return;
  }
  explanation.broken_rule = blame_text(rules, blame, slice.numbers[run.differs_at]);
  explanation.blamed = blamed_keys(rules, blame);
  Contrast& contrast = explanation.contrast.emplace();
  contrast.guard = names_text(rules, repair);
  contrast.step = slice.numbers[run.differs_at];
  for (const auto& step : run.path.steps) {
    contrast.actions.push_back(describe(step.first, there));
  }
  const Fork fork{settings, there, slice, run, property};
  Citations cite(&slice.numbers);
  contrast.difference =
      fmt::format("With {}, {}.", repair_text(rules, repair), phrases.difference(fork, cite));
  contrast.consequence = phrases.consequence(fork, cite);
  explained.passing = PassingRun{there, {run.path}};
}

}  // namespace scrutineer::served
