#include "programs/traces/input_words.h"

#include <map>
#include <string_view>

#include <re2/re2.h>

#include "model/user_text.h"

namespace scrutineer::node {

std::string input_words(const std::string& name, const std::string& note) {
  static const std::map<std::string_view, std::string_view> words = {
      {"begin", "begins to run"},
      {"connection_error", "loses its connection"},
      {"connection_reset", "loses its connection"},
      {"etcd_away", "cannot reach etcd"},
      {"etcd_leaderless", "hears that etcd has no leader"},
      {"expire", "the deadline of a call passes"},
      {"fail", "open calls fail"},
      {"http_error", "gets an HTTP error"},
      {"jitter", "draws a random wait"},
      {"look", "time passes"},
      {"resume", "a preempted thread goes on"},
      {"second_begins", "calls just as a second begins"},
      {"second_ends", "calls just before a second ends"},
      {"send", "sends its queued messages"},
      {"wake", "a timer fires"},
      {"watch", "a watch asks for events"},
      {"watch_all", "a watch gets several revisions at once"},
      {"watch_one", "a watch gets one revision"},
      {"watch_resumes", "a watch goes on after a failed call"},
      {"watch_too_old", "a watch ends, since its revision is too old"},
      {"worker", "a worker thread runs"},
      {"write", "a client writes"}};
  static const RE2 numbered(R"((\w+?)(?:_\d+)?)");
  static const RE2 drawn_wait(R"(jitter_([\d.]+)([a-z]+))");
  static const RE2 signal(R"(\((SIG\w+)\))");
  static const RE2 operation(R"(\(call (.+)\))");
  static const RE2 timer(
      R"((the timer of (?:\d+ ms for [^;\n]*?|\S+ \(\S+\)))(?: fires|[:;\n]|$))");
  std::string part, unit;
  if (name.starts_with("wake") && RE2::PartialMatch(note, timer, &part))
    return printable(part) + " fires";
  if (RE2::FullMatch(name, drawn_wait, &part, &unit))
    return "draws a random wait of " + part + " " + unit;
  if (RE2::FullMatch(name, signal, &part)) return "gets " + part;
  if (RE2::FullMatch(name, operation, &part)) return "an operator calls " + part;
  const auto found = RE2::FullMatch(name, numbered, &part) ? words.find(part) : words.end();
  return found == words.end() ? name : std::string(found->second);
}

}  // namespace scrutineer::node
