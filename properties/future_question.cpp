#include "properties/future_question.h"

#include <array>
#include <charconv>

#include <fmt/format.h>

namespace scrutineer {
namespace {

struct KindWords {
  std::string_view name;
  std::string_view claim;
};
// By FutureKind.
constexpr std::array<KindWords, 4> kind_words = {{
    {"always possible", "always possible"},
    {"possible without repairs", "possible without repairs"},
    {"settles", "eventually always"},
    {"again and again", "eventually"},
}};

const KindWords& words_of(FutureKind kind) { return kind_words.at(static_cast<std::size_t>(kind)); }

// That of its name, unless the name stands for it already.
std::string own_bound_text(const FutureQuestion& question) {
  const std::string text = question.bound_text();
  if (text == question.usual_bound) return "";
  return text.empty() ? " if chance" : text;
}

}  // namespace

std::string FutureQuestion::bound_text() const {
  if (is_of_end()) return fairness == Fairness{} ? "" : " if " + fairness.names();
  if (steps_max == 0) return "";
  return fmt::format(" within {} step{}", steps_max, steps_max == 1 ? "" : "s");
}

bool FutureQuestion::read_bound(std::string_view text) {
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

std::string FutureQuestion::name() const {
  return called.empty() ? spelled_out() : std::string(called) + own_bound_text(*this);
}

std::string FutureQuestion::spelled_out() const {
  return std::string(words_of(kind).name) + bound_text() + (goal.empty() ? "" : ": " + goal);
}

std::string FutureQuestion::sentence() const {
  if (!called.empty()) return std::string(meaning) + (is_of_end() ? "" : bound_text());
  switch (kind) {
    case FutureKind::possible:
      return "whatever has happened, " + goal + " can still come about" + bound_text();
    case FutureKind::unrepaired:
      return "whatever has happened, " + goal + " can still come about" + bound_text() +
             " while a majority is connected";
    case FutureKind::settles:
      return "once nothing fails any more, elections come to an end with " + goal;
    case FutureKind::recurs: break;
  }
  return "once nothing fails any more, " + goal + " comes about again and again";
}

std::string FutureQuestion::claim() const {
  return fmt::format("{}{}: {}", words_of(kind).claim,
                     is_of_end() ? ", if " + fairness.names() : bound_text(),
                     called.empty() ? goal : called);
}

std::optional<FutureQuestion> future_question(std::string_view name) {
  for (std::size_t kind = 0; kind < kind_words.size(); ++kind) {
    if (!name.starts_with(kind_words[kind].name)) continue;
    const std::string_view rest = name.substr(kind_words[kind].name.size());
    const std::size_t end = std::min(rest.find(": "), rest.size());
    FutureQuestion question{static_cast<FutureKind>(kind),
                            std::string(rest.substr(std::min(end + 2, rest.size())))};
    try {
      if (question.read_bound(rest.substr(0, end))) return question;
    } catch (const UnknownFairness&) {
      break;
    }
  }
  return std::nullopt;
}

}  // namespace scrutineer
