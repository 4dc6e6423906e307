#include "traces/raft/server_text.h"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/raft/surroundings_text.h"

namespace scrutineer::raft {
namespace {

// " [1:n1* 2:n3] n3:1": the log, and how much of it others have.
std::string log_text(const Replica& replica) {
  std::vector<std::string> parts;
  for (int k = 1; k <= replica.log.size(); ++k) {
    const kit::Entry entry = replica.log[k];
    parts.push_back(fmt::format("{}:{}{}", entry.term, fmt::format("n{}", entry.writer),
                                k <= replica.commit ? "*" : ""));
  }
  std::string text = parts.empty() ? "" : fmt::format(" [{}]", fmt::join(parts, " "));
  for (ServerId i = 1; i <= servers_max; ++i) {
    const int count = replica.match.of(i);
    if (count > 0) text += fmt::format(" {}:{}", fmt::format("n{}", i), count);
  }
  return text;
}

}  // namespace

std::string server_names(const ServerSet& set, std::string_view between) {
  std::vector<std::string> names;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (set.contains(i)) names.push_back(fmt::format("n{}", i));
  }
  return fmt::format("{}", fmt::join(names, between));
}

std::string key_text(const Settings& settings, bool is_brief) {
  const std::string_view votes =
      settings.guards.count_voters_once
          ? (is_brief ? "{n1n2} votes gathered" : "{n1 n2} votes gathered")
          : "{2 votes} votes counted";
  const std::string_view log =
      settings.max_entries == 0
          ? ""
          : "; [1:n2*] log: an entry of term 1 by n2, * committed; n3:1 n3 has 1 entry";
  return fmt::format("t1 term 1; >n2 voted for n2; {}{}{}", votes, log,
                     belongings_key(settings, is_brief));
}

// Without count_voters_once the votes are a counter, of which the specification says only the size.
std::string votes_text(const Server& s, const Settings& settings, std::string_view between) {
  if (s.votes.is_empty()) return "";
  if (settings.guards.count_voters_once) return server_names(s.votes, between);
  return fmt::format("{} {}", s.votes.size(), s.votes.size() == 1 ? "vote" : "votes");
}

// "C t1 >n1 {n1n2}", or with its role in words "candidate t1 >n1 {n1 n2}". A server that is down
// has no role to speak of.
std::string server_text(const Server& s, const Settings& settings, bool is_brief) {
  const std::string_view role =
      (is_brief ? role_signs : role_names)[static_cast<std::size_t>(s.role)];
  std::string text = fmt::format("{} t{}", s.up ? role : "down", s.term);
  if (s.voted_for != no_server) text += fmt::format(" >n{}", s.voted_for);
  if (!s.votes.is_empty()) {
    text += fmt::format(" {{{}}}", votes_text(s, settings, is_brief ? "" : " "));
  }
  text += log_text(s.replica);
  if (!s.removed.is_empty())
    text += fmt::format(" -{}", server_names(s.removed, is_brief ? "" : " "));
  return text;
}

}  // namespace scrutineer::raft
