// The audit as JSON. Times are those of the logs, so that their lines can be found; only the length
// of an overlap takes wrong clocks into account. What is null was not checked.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "audit/reports/report.h"

namespace scrutineer::audit {
namespace {

using Json = nlohmann::ordered_json;

Json terms_json(const Audit& audit, const std::vector<TermChange>& changes) {
  Json list = Json::array();
  for (const TermChange& change : changes) {
    Json one{{"node", audit.name_of(change.node)},
             {"time", time_text(change.time)},
             {"frm", change.from},
             {"to", change.to},
             {"place", audit.text_of(change.place)}};
    if (change.raised_by != 0) one["raised_by"] = audit.name_of(change.raised_by);
    list.push_back(std::move(one));
  }
  return list;
}

Json term_json(std::int64_t term) { return term == unknown ? Json() : Json(term); }

Json names_json(const Audit& audit, const std::vector<Name>& nodes) {
  Json names = Json::array();
  for (const Name node : nodes) names.push_back(audit.name_of(node));
  return names;
}

Json wins_json(const Audit& audit) {
  Json wins = Json::array();
  for (const Win& win : audit.history.wins) {
    Json votes;
    if (win.has_votes) votes = names_json(audit, win.voters);
    wins.push_back({{"time", time_text(win.time)},
                    {"term", term_json(win.term)},
                    {"node", audit.name_of(win.node)},
                    {"votes", std::move(votes)},
                    {"place", audit.text_of(win.place)}});
    if (win.unseen_votes == 0) continue;
    wins.back()["unseen_votes"] = {{"count", win.unseen_votes},
                                   {"of", names_json(audit, win.unseen_voters)}};
  }
  return wins;
}

Json overlaps_json(const Audit& audit) {
  Json overlaps = Json::array();
  for (const Overlap& overlap : audit.history.overlaps) {
    const Win& a = audit.history.wins[overlap.earlier];
    const Win& b = audit.history.wins[overlap.later];
    const auto leader = [&](const Win& win) {
      return Json{{"node", audit.name_of(win.node)}, {"term", term_json(win.term)}};
    };
    overlaps.push_back({{"start", time_text(b.time)},
                        {"end", time_text(b.time + overlap.length)},
                        {"ms", (overlap.length + 500) / 1000},
                        {"a", leader(a)},
                        {"b", leader(b)}});
  }
  return overlaps;
}

Json double_votes_json(const Audit& audit) {
  Json all = Json::object();
  for (const auto& [voter, votes] : audit.history.votes) {
    if (votes.size() < 2) continue;
    std::vector<std::string> names;
    for (const Vote& vote : votes) names.push_back(audit.name_of(vote.candidate));
    std::sort(names.begin(), names.end(), is_before_by_number);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    all[fmt::format("{}@{}", audit.name_of(voter.first), voter.second)] = names;
  }
  return all;
}

Json leaders_json(const Audit& audit) {
  Json all = Json::object();
  for (const auto& [term, leaders] : audit.history.leaders) {
    if (leaders.size() < 2) continue;
    std::vector<std::string> names;
    for (const auto& [node, place] : leaders) names.push_back(audit.name_of(node));
    std::sort(names.begin(), names.end(), is_before_by_number);
    all[std::to_string(term)] = names;
  }
  return all;
}

Json candidates_json(const Audit& audit) {
  Json terms = Json::object();
  for (const auto& [term, nodes] : audit.history.candidates) {
    terms[std::to_string(term)] = names_json(audit, nodes);
  }
  return terms;
}

Json restarts_json(const Audit& audit) {
  Json restarts = Json::array();
  for (const Restart& restart : audit.history.restarts) {
    restarts.push_back({{"node", audit.name_of(restart.node)},
                        {"time", time_text(restart.time)},
                        {"term", term_json(restart.term)},
                        {"place", audit.text_of(restart.place)}});
  }
  return restarts;
}

Json judgements_json(const Audit& audit, bool is_unchecked) {
  Json list = Json::array();
  for (const Judgement& judgement : audit.judgements) {
    if ((judgement.standing == Standing::unchecked) != is_unchecked) continue;
    Json one{{"property", judgement.property}, {"sentence", judgement.sentence}};
    if (!is_unchecked) one["is_violated"] = judgement.standing == Standing::violated;
    one["reason"] = judgement.reason;
    Json places = Json::array();
    for (const Place& place : judgement.places) places.push_back(audit.text_of(place));
    if (!places.empty()) one["places"] = std::move(places);
    list.push_back(std::move(one));
  }
  const std::string lack = overlaps_lack(audit.cluster);
  if (is_unchecked && !lack.empty()) {
    list.push_back({{"property", "overlaps"},
                    {"sentence", "which leaders led at the same time"},
                    {"reason", lack}});
  }
  return list;
}

Json clocks_json(const Audit& audit) {
  Json clocks = Json::array();
  for (const ClusterNode& node : audit.cluster.nodes) {
    if (node.clock == ClockBasis::agrees) continue;
    clocks.push_back({{"node", node.name},
                      {"ahead_ms", -node.offset / 1000},
                      {"doubt_ms", node.doubt / 1000},
                      {"is_guess", node.clock == ClockBasis::guessed}});
  }
  return clocks;
}

Json lines_json(const Logs& logs, const decltype(LogFile::unread)& kinds) {
  Json list = Json::array();
  for (const auto& [kind, lines] : kinds) {
    list.push_back({{"kind", kind},
                    {"count", lines.count},
                    {"line", lines.line},
                    {"example", lines.example},
                    {"lines", lines.numbers},
                    {"can_matter", logs.can_matter(lines)}});
  }
  return list;
}

Json seen_leaders_json(const Audit& audit) {
  Json list = Json::array();
  for (const SeenLeader& seen : audit.history.seen_leaders) {
    list.push_back({{"time", time_text(seen.line.time)},
                    {"term", term_json(seen.line.term)},
                    {"node", seen.name},
                    {"seen_by", audit.name_of(seen.line.node)},
                    {"place", audit.text_of(seen.line.place)}});
  }
  return list;
}

Json files_json(const Audit& audit) {
  Json files = Json::array();
  for (const LogFile& file : audit.logs.files) {
    files.push_back({{"path", file.path},
                     {"format", format_name(audit.logs, file)},
                     {"lines", file.lines},
                     {"facts", file.facts},
                     {"others", file.others},
                     {"not_understood", lines_json(audit.logs, file.unread)},
                     {"left_out", lines_json(audit.logs, file.left_out)}});
    if (!file.damage.empty()) files.back()["damage"] = file.damage;
    if (file.copy_of) files.back()["copy_of"] = audit.logs.files[*file.copy_of].path;
  }
  return files;
}

}  // namespace

std::string format_name(const Logs& logs, const LogFile& file) {
  const auto most = std::max_element(file.formats.begin(), file.formats.end(),
                                     [](auto& a, auto& b) { return a.second < b.second; });
  return most == file.formats.end() ? "none" : logs.formats[most->first].name;
}

std::string audit_json(const Audit& audit) {
  const bool has_all_terms = audit.logs.has_all_terms();
  Json json{{"verdict", verdict_name(audit.verdict)},
            {"nodes", audit.cluster.voters},
            {"quorum", audit.cluster.quorum()},
            {"candidacies", audit.history.candidacies},
            {"candidates", candidates_json(audit)},
            {"elections_per_minute", std::round(elections_per_minute(audit) * 10) / 10},
            {"wins", wins_json(audit)},
            {"seen_leaders", seen_leaders_json(audit)},
            {"overlaps", overlaps_json(audit)},
            {"same_term_leaders", leaders_json(audit)},
            {"double_votes", double_votes_json(audit)},
            {"term_back", terms_json(audit, audit.history.term_back)},
            {"term_jumps", has_all_terms ? terms_json(audit, audit.history.term_jumps) : Json()},
            {"restarts", restarts_json(audit)},
            {"judgements", judgements_json(audit, false)},
            {"not_checked", judgements_json(audit, true)},
            {"clocks", clocks_json(audit)},
            {"files", files_json(audit)}};
  return json.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace scrutineer::audit
