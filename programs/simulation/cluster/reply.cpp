#include "programs/simulation/cluster/reply.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/rules/announcements.h"
#include "programs/wire/json_text.h"
#include "programs/wire/members.h"
#include "programs/wire/replies.h"
#include "programs/wire/sorted_text.h"

namespace scrutineer::simulation {
namespace {

using node::member_in;
using node::parts_of;

bool is_absent(std::string_view value) {
  return value.empty() || value == "null" || value == "false" || value == R"("")";
}

// Two entries are equal under the same rule as in `node::log_of`.
node::LogEntry entry_in(std::string_view text) {
  const std::vector<std::string_view> members = parts_of(text);
  const std::uint64_t term = number_in(member_in(members, R"("term")"), "a term of view.log");
  std::string_view value = member_in(members, R"("value")");
  if (value.empty()) value = text;
  return {term,
          hash_of(term, node::is_structured(value) ? kit::hash_of_text(node::sorted_text(value, {}))
                                                   : kit::hash_of_text(value))};
}

// The search's readers throw a fault of the rules, which would only end one simulation.
auto refusing_faults(const auto& read) try { return read(); } catch (const kit::RuleFault& fault) {
  throw kit::Refusal(fmt::format("the node program's answer is wrong: {}", fault.what()));
}

}  // namespace

std::uint64_t number_in(std::string_view value, std::string_view name) {
  constexpr std::uint64_t number_max = std::uint64_t{1} << 52U;  // Sums of times must not overflow.
  std::uint64_t number = 0;
  if (value.empty() || value == "null") return 0;
  const auto [end, error] = std::from_chars(value.begin(), value.end(), number);
  if (error == std::errc() && end == value.end()) return std::min(number, number_max);
  throw kit::Refusal(
      fmt::format("the node program's answer in a simulation is wrong: {} is {}; accepted: a whole "
                  "number from 0 on",
                  name, node::quoted_line(value)));
}

std::string text_in(std::string_view value) {
  if (is_absent(value)) return "";
  if (value[0] == '"' && value.find('\\') == value.npos)
    return std::string(value.substr(1, value.size() - 2));
  const auto parsed = nlohmann::json::parse(value, nullptr, false);
  return parsed.is_string() ? parsed.get<std::string>() : std::string(value);
}

std::vector<std::string> texts_in(std::string_view list) {
  std::vector<std::string> texts;
  for (const std::string_view one : parts_of(list)) texts.push_back(text_in(one));
  return texts;
}

View View::of(std::string_view text) {
  const std::vector<std::string_view> members = parts_of(text);
  const auto count = [&](std::string_view name) {
    return std::min(number_in(member_in(members, name), name), node::term_limit);
  };
  View view{.text = std::string(text), .role = text_in(member_in(members, R"("role")"))};
  view.vote = node::server_named(text_in(member_in(members, R"("voted_for")")));
  for (const std::string_view one : parts_of(member_in(members, R"("log")")))
    view.log.push_back(entry_in(one));
  view.log_start = count(R"("log_start")");
  view.has_term = !member_in(members, R"("term")").empty();
  view.has_members = !member_in(members, R"("members")").empty();
  view.status = {recovery::role_of(view.role, is_leader_word(view.role)), count(R"("term")"),
                 view.log_start + view.log.size(), view.log.empty() ? 0 : view.log.back().term,
                 count(R"("commit")")};
  view.status.members = node::members_in(member_in(members, R"("members")"));
  return view;
}

std::string View::summary() const {
  const std::string head = printable(role) + (has_term ? fmt::format(" t{}", status.term) : "");
  if (log.empty()) return head;
  return fmt::format("{}, with {} of its {} entries committed", head, status.commit,
                     status.entries);
}

Reply Reply::of(std::string_view line) {
  using Member = std::pair<std::string_view, std::string_view Reply::*>;
  static constexpr auto known = std::to_array<Member>({{"next", &Reply::next},
                                                       {"timer", &Reply::timer},
                                                       {"longest", &Reply::longest},
                                                       {"send", &Reply::send},
                                                       {"view", &Reply::view},
                                                       {"inputs", &Reply::inputs},
                                                       {"due", &Reply::due},
                                                       {"signals", &Reply::signals},
                                                       {"now", &Reply::now},
                                                       {"skipped", &Reply::skipped},
                                                       {"gave_up", &Reply::gave_up},
                                                       {"preempted", &Reply::preempted},
                                                       {"faults", &Reply::faults},
                                                       {"disk", &Reply::disk},
                                                       {"crash_points", &Reply::crash_points},
                                                       {"exit", &Reply::exit},
                                                       {"panic", &Reply::panic},
                                                       {"bound", &Reply::bound},
                                                       {"clients", &Reply::clients},
                                                       {"replies", &Reply::replies},
                                                       {"spins", &Reply::spins},
                                                       {"sockets", &Reply::sockets},
                                                       {"operations", &Reply::operations},
                                                       {"running", &Reply::running},
                                                       {"stop_error", &Reply::stop_error},
                                                       {"enters_work", &Reply::enters_work},
                                                       {"works", &Reply::works},
                                                       {"unsupported", &Reply::unsupported}});
  const std::vector<std::string_view> parts = parts_of(line);
  if (!line.starts_with('{') || !line.ends_with('}') || parts.size() % 2 != 0)
    (void)node::object_in(line);
  Reply reply;
  reply.line = line;
  for (std::size_t k = 0; k + 1 < parts.size(); k += 2) {
    const auto* const one =
        std::ranges::find(known, parts[k].substr(1, parts[k].size() - 2), &Member::first);
    if (one != known.end() && (one->second == &Reply::disk || !is_absent(parts[k + 1])))
      reply.*one->second = parts[k + 1];
  }
  return reply;
}

std::vector<node::ClientReply> Reply::replies_before(std::string_view crash_point) const {
  if (replies.empty()) return {};
  std::vector<node::ClientReply> all = refusing_faults([&] {
    return node::replies_in(node::object_in(fmt::format(R"({{"replies":{}}})", replies)));
  });
  if (crash_point.empty()) return all;
  const std::string_view replied = member_in(parts_of(crash_point), R"("replied")");
  all.resize(std::min(all.size(), number_in(replied, "replied")));
  return all;
}

node::Ballot Reply::announced_ballot(ServerId me, const node::Ballot& last) const {
  return refusing_faults([&] { return node::ballot_announced_by(line, me, last); });
}

std::uint64_t kind_of_body(std::string_view body, int depth) {
  const std::vector<std::string_view> parts = parts_of(body);
  std::uint64_t hash = 0;
  for (std::size_t k = 0; k + 1 < parts.size(); k += 2) {
    const std::string_view name = parts[k], value = parts[k + 1];
    if (value.starts_with('{')) {
      if (depth > 1) hash += kind_of_body(value, depth - 1);
    } else if (name.ends_with(R"(ype")") || name.ends_with(R"(ind")")) {
      hash += kit::hash_of_text(value);
    }
  }
  return hash;
}

}  // namespace scrutineer::simulation
