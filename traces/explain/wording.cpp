#include "traces/explain/wording.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer {

std::size_t Citations::cite(std::size_t k) {
  cited_.push_back(names_ == nullptr ? k : names_->at(k));
  return cited_.back();
}

std::string Citations::step(std::size_t k) {
  return k == 0 ? "the start" : fmt::format("step {}", cite(k));
}

std::string Citations::steps(const std::vector<std::size_t>& list) {
  std::vector<std::string> numbers;
  for (const std::size_t k : list) numbers.push_back(fmt::format("{}", cite(k)));
  return fmt::format("{} {}", list.size() == 1 ? "step" : "steps", listed(numbers));
}

void Citations::blame(Culprit culprit) {
  if (names_ != nullptr) culprit.step = names_->at(culprit.step);
  if (names_ != nullptr) culprit.denial = names_->at(culprit.denial);
  if (!culprit_) culprit_ = std::move(culprit);
}

Sentence Citations::sentence(std::string text) {
  std::sort(cited_.begin(), cited_.end());
  cited_.erase(std::unique(cited_.begin(), cited_.end()), cited_.end());
  Sentence sentence{std::move(text), std::move(cited_), std::exchange(culprit_, {})};
  cited_.clear();
  return sentence;
}

bool Citations::add_to(Sentences& sentences, std::vector<std::string> clauses) {
  std::erase(clauses, "");
  if (clauses.empty()) return false;
  std::string text = fmt::format("{}.", fmt::join(clauses, "; "));
  // The name of a server or of an action keeps its spelling.
  const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  if (end > 0 && text[end] == ' ') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  sentences.push_back(sentence(std::move(text)));
  return true;
}

std::string listed(const std::vector<std::string>& parts, std::string_view last) {
  std::string text;
  for (std::size_t k = 0; k < parts.size(); ++k) {
    if (k > 0) text += k + 1 == parts.size() ? fmt::format(" {} ", last) : std::string(", ");
    text += parts[k];
  }
  return text;
}

std::string counted(int count, std::string_view noun) {
  if (count == 0) return fmt::format("no {}", noun);
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

namespace {

using Rules = std::vector<BrokenRule>;

std::vector<std::string> texts_of(const Rules& rules, const RulePlaces& places,
                                  std::string BrokenRule::* text) {
  std::vector<std::string> texts;
  for (const std::size_t k : places) texts.push_back(rules[k].*text);
  return texts;
}

// "in Raft", if that is where all of these rules are.
std::string home_of(const Rules& rules, const RulePlaces& places) {
  const std::string& home = rules[places.front()].home;
  const bool is_home_of_all = std::all_of(places.begin(), places.end(),
                                          [&](std::size_t k) { return rules[k].home == home; });
  return home.empty() || !is_home_of_all ? "" : "in " + home;
}

std::string rules_text(const Rules& rules, const RulePlaces& places) {
  const std::string home = home_of(rules, places);
  return fmt::format("{}{}{}", home, home.empty() ? "" : " ",
                     listed(texts_of(rules, places, &BrokenRule::rule)));
}

std::string bystanders_text(const Rules& rules, const Blame& blame) {
  RulePlaces rest;
  for (const std::size_t k : blame.innocent) {
    const RulePlaces& together = blame.together;
    if (std::find(together.begin(), together.end(), k) == together.end()) rest.push_back(k);
  }
  if (rest.empty()) return "";
  const bool is_one = rest.size() == 1;
  const std::string home = home_of(rules, rest);
  return fmt::format(" {} {} not as {} either, but correcting {} does not prevent this.",
                     listed(texts_of(rules, rest, &BrokenRule::name)), is_one ? "is" : "are",
                     home.empty() ? (is_one ? "it should be" : "they should be") : home,
                     is_one ? "that" : "any one of these");
}

}  // namespace

std::string names_text(const Rules& rules, const RulePlaces& places) {
  return fmt::format("{}", fmt::join(texts_of(rules, places, &BrokenRule::name), ", "));
}

std::string repair_text(const Rules& rules, const RulePlaces& repair) {
  std::vector<std::string> parts;
  std::vector<std::string> on;
  for (const std::size_t k : repair) {
    const BrokenRule& one = rules[k];
    if (one.right == "on") {
      on.push_back(one.name);
    } else {
      parts.push_back(fmt::format("{} {}", one.name, one.right));
    }
  }
  if (!on.empty()) parts.push_back(listed(on) + " on");
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::optional<Sentence> blame_text(const Rules& rules, const Blame& blame, std::size_t differs_at) {
  if (blame.is_allowed || blame.repair().empty()) return std::nullopt;
  const RulePlaces& decisive = blame.decisive;
  std::string text;
  std::string which = "this";
  if (decisive.size() == 1) {
    text = fmt::format("{}: {}.", rules[decisive[0]].state, rules_text(rules, decisive));
  } else if (!decisive.empty()) {
    text = fmt::format("{} {}, if corrected, would have prevented this: {}.",
                       decisive.size() == 2 ? "Either" : "Any one of",
                       listed(texts_of(rules, decisive, &BrokenRule::name), "or"),
                       rules_text(rules, decisive));
    which = rules[decisive[0]].name;
  } else {
    text = fmt::format("{} must be corrected together to prevent this: {}.",
                       listed(texts_of(rules, blame.together, &BrokenRule::name)),
                       rules_text(rules, blame.together));
  }
  Citations cite;
  text += fmt::format(" The first step that {} would have changed is {}.", which,
                      cite.step(differs_at));
  return cite.sentence(text + bystanders_text(rules, blame));
}

std::vector<std::string> blamed_keys(const Rules& rules, const Blame& blame) {
  return texts_of(rules, blame.decisive.empty() ? blame.together : blame.decisive,
                  &BrokenRule::key);
}

}  // namespace scrutineer
