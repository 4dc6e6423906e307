// The timeline as one HTML page that needs nothing from elsewhere: zoom, a list of the lines around
// a moment, faults and overlaps marked. `page.html` draws it; here are its data.
#include <algorithm>
#include <filesystem>

#include <nlohmann/json.hpp>

#include "audit/reading/format.h"
#include "audit/reports/report.h"
#include "checks/suite/reports/source_place.h"

namespace scrutineer::audit {
namespace {

using PageJson = nlohmann::ordered_json;

// What a server is after a fact, as the page colors it: 0 unknown, 1 follows, 2 stands, 3 leads,
// 4 led.
int role_after(const Fact& fact, int before) {
  switch (fact.kind) {
    case FactKind::start:
    case FactKind::follower: return 1;
    case FactKind::campaign:
    case FactKind::candidate: return 2;
    case FactKind::leader: return 3;
    default: return before;
  }
}

PageJson lane_json(const ClusterNode& node, Time begin, Time last_win) {
  std::vector<Time> times;
  std::vector<int> roles;
  std::vector<int> kinds;
  std::vector<std::int64_t> terms;
  std::vector<std::uint32_t> files;
  std::vector<std::uint64_t> lines;
  Time last = 0;
  int role = 0;
  std::int64_t term = unknown;
  for (const Fact& fact : node.facts) {
    if (fact.time != no_time) last = std::max(last, fact.time + node.offset - begin);
    // A leader that was killed: up to its last line it led, and after it nobody knows.
    if (fact.kind == FactKind::start && role == 3) roles.back() = 4;
    role = role_after(fact, role);
    const bool is_own = fact.kind != FactKind::newer_term && fact.kind != FactKind::members;
    if (fact.term != unknown && is_own) term = fact.term;
    times.push_back(last);
    roles.push_back(role);
    kinds.push_back(static_cast<int>(fact.kind));
    terms.push_back(term);
    files.push_back(fact.place.file);
    lines.push_back(fact.place.line);
  }
  // The same holds for a leader whose log ends before another node wins.
  if (role == 3 && node.last != no_time && node.last + node.offset < last_win) roles.back() = 4;
  return {{"name", node.name}, {"offset", node.offset}, {"times", times}, {"roles", roles},
          {"kinds", kinds},    {"terms", terms},        {"files", files}, {"lines", lines}};
}

// [lane, time, number of the event] of the lines that show a violation.
PageJson faults_json(const Audit& audit, const std::vector<std::size_t>& lanes, Time begin) {
  PageJson faults = PageJson::array();
  for (const Judgement& judgement : audit.judgements) {
    if (judgement.standing != Standing::violated) continue;
    for (const Place& place : judgement.places) {
      for (std::size_t lane = 0; lane < lanes.size(); ++lane) {
        const ClusterNode& node = audit.cluster.nodes[lanes[lane]];
        const auto fact = std::find_if(node.facts.begin(), node.facts.end(), [&](const Fact& one) {
          return one.place.file == place.file && one.place.line == place.line;
        });
        if (fact == node.facts.end() || fact->time == no_time) continue;
        faults.push_back({lane, fact->time + node.offset - begin, fact - node.facts.begin()});
      }
    }
  }
  return faults;
}

}  // namespace

std::string audit_page(const Audit& audit, const AuditView& view) {
  Time begin = no_time;
  Time end = no_time;
  std::vector<std::size_t> shown;
  for (std::size_t k = 0; k < audit.cluster.nodes.size(); ++k) {
    const ClusterNode& node = audit.cluster.nodes[k];
    if (!node.has_log) continue;
    shown.push_back(k);
    if (node.first == no_time) continue;
    begin = begin == no_time ? node.first + node.offset : std::min(begin, node.first + node.offset);
    end = std::max(end, node.last + node.offset);
  }
  if (begin == no_time) begin = end = 0;
  begin -= begin % 1000;  // The page adds its times to whole milliseconds.
  Time last_win = begin;
  for (const Win& win : audit.history.wins) {
    if (win.time != no_time)
      last_win = std::max(last_win, win.time + audit.cluster.node(win.node).offset);
  }
  PageJson lanes = PageJson::array();
  for (const std::size_t k : shown)
    lanes.push_back(lane_json(audit.cluster.nodes[k], begin, last_win));
  PageJson files = PageJson::array();
  for (const LogFile& file : audit.logs.files) {
    // The page may lie in any folder.
    const std::string uri = file.path == "-" ? "" : uri_of(std::filesystem::absolute(file.path));
    files.push_back({{"name", audit.short_path(file)}, {"uri", uri}});
  }
  PageJson overlaps = PageJson::array();
  for (const Overlap& overlap : audit.history.overlaps) {
    const Win& later = audit.history.wins[overlap.later];
    const Time from = later.time + audit.cluster.node(later.node).offset - begin;
    overlaps.push_back({from, from + overlap.length});
  }
  const PageJson data = {{"answer", audit_answer(audit)},
                         {"is_illegal", audit.verdict == LogVerdict::illegal},
                         {"epoch", begin / 1000},
                         {"begin", 0},
                         {"end", end - begin},
                         {"from", view.from == no_time ? 0 : view.from - begin},
                         {"to", (view.to == no_time ? end : view.to) - begin},
                         {"kinds", fact_names},
                         {"files", std::move(files)},
                         {"lanes", std::move(lanes)},
                         {"overlaps", std::move(overlaps)},
                         {"faults", faults_json(audit, shown, begin)},
                         {"report", audit_text(audit, {.from = view.from, .to = view.to})}};
  std::string text = data.dump(-1, ' ', false, PageJson::error_handler_t::replace);
  // Within a script element nothing may look like its end.
  for (std::size_t at = text.find('<'); at != std::string::npos; at = text.find('<', at)) {
    text.replace(at, 1, "\\u003c");
  }
  std::string page(page_template());
  constexpr std::string_view place = "@DATA@";
  page.replace(page.find(place), place.size(), text);
  return page;
}

}  // namespace scrutineer::audit
