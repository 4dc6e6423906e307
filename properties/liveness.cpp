#include "properties/liveness.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"

namespace scrutineer {
namespace {

struct KindWords {
  std::string_view name;
  std::string_view claim;
};
// By LivenessKind.
constexpr std::array<KindWords, 4> kind_words = {{
    {"always possible", "always possible"},
    {"possible without repairs", "possible without repairs"},
    {"settles", "comes and stays"},
    {"again and again", "comes again and again"},
}};

const KindWords& words_of(LivenessKind kind) {
  return kind_words.at(static_cast<std::size_t>(kind));
}

// That of its name, unless the name stands for it already.
std::string own_bound_text(const LivenessQuestion& question) {
  const std::string text = question.bound_text();
  if (text == question.usual_bound) return "";
  return text.empty() ? " if chance" : text;
}

}  // namespace

std::string LivenessQuestion::bound_text() const {
  if (is_of_end()) return fairness == Fairness{} ? "" : " if " + fairness.names();
  if (steps_max == 0) return "";
  return fmt::format(" within {} step{}", steps_max, steps_max == 1 ? "" : "s");
}

bool LivenessQuestion::read_bound(std::string_view text) {
  if (text.empty()) return true;
  const std::string_view begin = is_of_end() ? " if " : " within ";
  if (!text.starts_with(begin)) return false;
  const std::string_view rest = text.substr(begin.size());
  if (is_of_end()) {
    // (Suites from before assumptions had names say the first.)
    fairness = Fairness::named(rest == "timers are fair" ? "fast,timers,heartbeats" : rest);
    return true;
  }
  (void)std::from_chars(rest.data(), rest.data() + rest.size(), steps_max);
  return text == bound_text();
}

std::string LivenessQuestion::name() const {
  return called.empty() ? spelled_out() : std::string(called) + own_bound_text(*this);
}

std::string LivenessQuestion::spelled_out() const {
  if (is_sampled()) return std::string(recovers_name);
  return std::string(words_of(kind).name) + bound_text() + (goal.empty() ? "" : ": " + goal);
}

std::string LivenessQuestion::sentence() const {
  if (!called.empty()) return std::string(meaning) + (is_of_end() ? "" : bound_text());
  switch (kind) {
    case LivenessKind::possible:
      return "whatever has happened, " + goal + " can still come about" + bound_text();
    case LivenessKind::unrepaired:
      return "whatever has happened, " + goal + " can still come about" + bound_text() +
             " while a majority is connected";
    case LivenessKind::settles:
      return "once nothing fails any more, elections come to an end with " + goal;
    case LivenessKind::recovers:
      return "once the faults stop, a steady leader comes, also while a minority stays down";
    case LivenessKind::recurs: break;
  }
  return "once nothing fails any more, " + goal + " comes about again and again";
}

std::string LivenessQuestion::claim() const {
  const std::string_view subject = called.empty() ? goal : called;
  if (!is_of_end()) return fmt::format("{}{}: {}", words_of(kind).claim, bound_text(), subject);
  return fmt::format("once the faults stop, {} {}, under the assumptions below", subject,
                     words_of(kind).claim);
}

std::optional<LivenessQuestion> liveness_question(std::string_view name) {
  for (std::size_t kind = 0; kind < kind_words.size(); ++kind) {
    if (!name.starts_with(kind_words[kind].name)) continue;
    const std::string_view rest = name.substr(kind_words[kind].name.size());
    const std::size_t end = std::min(rest.find(": "), rest.size());
    LivenessQuestion question{static_cast<LivenessKind>(kind),
                              std::string(rest.substr(std::min(end + 2, rest.size())))};
    try {
      if (question.read_bound(rest.substr(0, end))) return question;
    } catch (const UnknownFairness&) {
      break;
    }
  }
  return std::nullopt;
}

namespace {

constexpr std::string_view no_assumption = "nothing";

Assumption assumption_named(std::string_view name) {
  std::vector<std::string_view> names;
  for (const AssumptionText& one : assumption_texts) names.push_back(one.name);
  const auto place = std::find(names.begin(), names.end(), name);
  if (place != names.end()) return static_cast<Assumption>(place - names.begin());
  throw UnknownFairness(fmt::format("unknown assumption '{}'{}; accepted: some of {}, or {}", name,
                                    did_you_mean(name, names), fmt::join(names, ", "),
                                    no_assumption));
}

}  // namespace

Fairness::Fairness(std::initializer_list<Assumption> some) {
  for (const Assumption one : some) add(one);
}

void Fairness::add(Assumption one) {
  bits_ |= bit_of(one);
  if (one == Assumption::chance) add(Assumption::fast);
  if (one == Assumption::fast) add(Assumption::delivery);
  if (one == Assumption::quiet) add(Assumption::alone);
}

Fairness Fairness::named(std::string_view names) {
  using enum Assumption;
  Fairness all(std::initializer_list<Assumption>{});
  if (names == no_assumption) return all;
  constexpr std::string_view between = " and ";
  while (true) {
    const std::size_t end = std::min(names.find(','), names.find(between));
    all.add(assumption_named(names.substr(0, end)));
    if (end == names.npos) break;
    names.remove_prefix(end + (names[end] == ',' ? 1 : between.size()));
    if (names.starts_with(' ')) names.remove_prefix(1);
  }
  if (all.has(chance) && (all.has(timers) || all.has(heartbeats))) {
    throw UnknownFairness(
        "with chance, everything that stays possible happens in the end; accepted with it: "
        "restart, mutual");
  }
  if (all.has(quiet) && !all.has(delivery)) {
    throw UnknownFairness("quiet waits for messages, so they must arrive; accepted: with delivery");
  }
  if (all.has(fast) && all.has(alone)) {
    throw UnknownFairness(
        "alone and quiet apply only to messages with arbitrary delays; accepted: without fast and "
        "chance");
  }
  return all;
}

bool Fairness::is_told(Assumption one) const {
  const bool is_included = (one == Assumption::delivery && has(Assumption::fast)) ||
                           (one == Assumption::alone && has(Assumption::quiet));
  return has(one) && !is_included;
}

std::string Fairness::names() const {
  std::vector<std::string_view> all;
  for (std::size_t k = 0; k < assumption_texts.size(); ++k) {
    if (is_told(static_cast<Assumption>(k))) all.push_back(assumption_texts[k].name);
  }
  return all.empty() ? std::string(no_assumption) : fmt::format("{}", fmt::join(all, " and "));
}

std::string Fairness::sentences() const {
  std::vector<std::string_view> all;
  for (std::size_t k = 0; k < assumption_texts.size(); ++k) {
    if (is_told(static_cast<Assumption>(k))) all.push_back(assumption_texts[k].sentence);
  }
  return all.empty() ? "nothing has to happen" : fmt::format("{}", fmt::join(all, "; "));
}

}  // namespace scrutineer
