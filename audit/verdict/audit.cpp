// From logs to a verdict.
#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <boost/algorithm/string/predicate.hpp>

#include "audit/cluster/cluster.h"
#include "audit/cluster/common_order.h"
#include "audit/model/run.h"
#include "audit/reading/reader.h"
#include "audit/verdict/judgement.h"

namespace scrutineer::audit {
namespace {

// Legal is what satisfies the one property that an election is for, with nothing against it: no
// line either for which a run was sought in vain.
LogVerdict verdict_of(const Audit& audit) {
  const auto has = [&](Standing standing) {
    return std::any_of(audit.judgements.begin(), audit.judgements.end(),
                       [&](const Judgement& one) { return one.standing == standing; });
  };
  if (has(Standing::violated)) return LogVerdict::illegal;
  const bool is_safe = audit.judgements.front().standing == Standing::satisfied;
  const bool is_early = std::ranges::any_of(audit.history.wins, &Win::leads_early);
  const bool is_legal =
      is_safe && !is_early && audit.run.unexplained.empty() && audit.history.term_back.empty();
  return is_legal ? LogVerdict::legal : LogVerdict::unchecked;
}

}  // namespace

std::string_view verdict_name(LogVerdict verdict) {
  if (verdict == LogVerdict::legal) return "legal";
  return verdict == LogVerdict::illegal ? "illegal" : "cannot be checked";
}

Audit audit_logs(Logs logs, const ModelRules& rules) {
  Audit audit;
  audit.logs = std::move(logs);
  join_years(audit.logs);
  audit.cluster = find_cluster(audit.logs);
  compare_clocks(audit.cluster);
  find_new_servers(audit.logs, audit.cluster);
  const std::vector<Place> restore = common_fresh_start(audit.cluster);
  if (!restore.empty() && audit.cluster.confusion.empty()) {
    audit.cluster.confusion =
        "all servers started again together in an earlier term, as after a restore from a snapshot "
        "(" +
        audit.text_of(restore) + "); audit the lines before and after that separately";
  }
  drop_unsaved_steps(audit.logs, audit.cluster);
  audit.order = common_order(audit.cluster);
  audit.history = tell_history(audit.logs, audit.cluster, audit.order);
  audit.run = find_model_run(audit.logs, audit.cluster, audit.order, rules);
  if (!audit.run.is_usual) audit.history.broken_rules.clear();  // they are those of usual Raft
  audit.judgements = judgements_on(audit);
  audit.verdict = verdict_of(audit);
  return audit;
}

const Fact* Audit::first_line() const {
  if (!order.empty()) return order.front();
  for (const ClusterNode& node : cluster.nodes) {
    if (!node.mentions.empty()) return &node.mentions.front().line;
  }
  return nullptr;
}

// -------------------------------------------------------------------------------------------------
// What nodes and their files are called: in texts, and in which order.

namespace {

bool is_all_digits(std::string_view text) {
  return !text.empty() &&
         std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

// Whether it is the time of a rotation: 20261122, 2026-11-22T10-00-00.000, or seconds since 1970 or
// parts of them. An address or a number of a node is none.
bool is_date(std::string_view text) {
  constexpr std::size_t day_size = 8;
  if (text.size() < day_size || text.find_first_not_of("0123456789-.TZ") != text.npos) return false;
  if (text.starts_with("20") && is_all_digits(text.substr(0, 4))) return true;
  const bool is_time = text.size() >= 10 && text.size() <= 19 && text.size() % 3 == 1;
  return is_time && is_all_digits(text) && text[0] == '1' && text[1] >= '4';
}

// "n1" for "n1-20261122".
std::string without_date(const std::string& name) {
  for (std::size_t at = name.find('-'); at != std::string::npos; at = name.find('-', at + 1)) {
    if (at != 0 && is_date(std::string_view(name).substr(at + 1))) return name.substr(0, at);
  }
  return name;
}

struct LogName {
  std::string stem;
  std::string rotation;  // "2" of "n1.log.2"
};

LogName read_name(const std::string& path) {
  std::string rotation;
  std::string name = std::filesystem::path(path).filename().string();
  const auto extension_at = [](const std::string& text) {
    const std::size_t dot = text.rfind('.');
    return dot == std::string::npos || dot == 0 ? text.size() : dot;
  };
  const auto is_of_logs = [](const std::string& extension) {
    constexpr std::array<std::string_view, 13> known = {
        ".log", ".txt", ".json", ".ndjson", ".jsonl", ".csv",  ".tsv",
        ".out", ".err", ".gz",   ".zst",    ".zstd",  ".trace"};
    return std::ranges::any_of(
        known, [&](std::string_view one) { return boost::iequals(one, extension); });
  };
  while (true) {
    const std::string undated = without_date(name);
    if (undated != name) rotation = name.substr(undated.size() + 1);
    name = undated;
    const std::size_t dot = extension_at(name);
    const std::string extension = name.substr(dot);
    const std::string rest = name.substr(0, dot);
    // "n1.log.2" is rotated; "node.2" is the second node.
    const bool is_rotation = extension.size() > 1 && is_all_digits(extension.substr(1)) &&
                             is_of_logs(rest.substr(extension_at(rest)));
    if (!is_rotation && !is_of_logs(extension)) return {name, rotation};
    if (is_rotation) rotation = extension.substr(1);
    name = rest;
  }
}

}  // namespace

std::string Audit::short_path(const LogFile& file) const {
  // A report asks this for every line that it cites, and std::filesystem::path is slow.
  const auto name_of = [](std::string_view path) { return path.substr(path.rfind('/') + 1); };
  const std::string name(name_of(file.path));
  if (file.is_former) return "former " + name;
  const auto has_name = [&](const LogFile& one) {
    return !one.is_former && name_of(one.path) == name;
  };
  return std::count_if(logs.files.begin(), logs.files.end(), has_name) == 1 ? name : file.path;
}

std::string Audit::text_of(const Place& place) const {
  return fmt::format("{}:{}", short_path(logs.files[place.file]), place.line);
}

std::string Audit::text_of(const std::vector<Place>& places) const {
  std::string text;
  for (const Place& place : places) {
    if (place.line != 0) text += (text.empty() ? "" : ", ") + text_of(place);
  }
  return text;
}

std::string stem_of(const std::string& path) { return read_name(path).stem; }

bool are_rotated(const std::string& path, const std::string& other) {
  const auto folder = [](const std::string& of) { return std::filesystem::path(of).parent_path(); };
  return folder(path) == folder(other) && stem_of(path) == stem_of(other);
}

int rotation_of(const std::string& path) {
  constexpr std::size_t digits_max = 5;  // more are a date
  const std::string number = read_name(path).rotation;
  if (number.size() > digits_max) return 1;  // older than the file without one
  return number.empty() ? 0 : std::stoi(number);
}

std::string with_names(const Cluster& cluster, const std::string& text) {
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool begins = at == 0 || text[at - 1] == ' ' || text[at - 1] == '(';
    const int id = at + 1 < text.size() ? text[at + 1] - '0' : 0;
    if (begins && text[at] == 'n' && id >= 1 && id <= static_cast<int>(cluster.nodes.size())) {
      result += cluster.node(static_cast<Name>(id)).name;
      ++at;
    } else {
      result += text[at];
    }
  }
  return result;
}

bool is_before_by_number(const std::string& a, const std::string& b) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::size_t i = 0;
  std::size_t j = 0;
  while (i < a.size() && j < b.size()) {
    if (!is_digit(a[i]) || !is_digit(b[j])) {
      if (a[i] != b[j]) return a[i] < b[j];
      ++i;
      ++j;
      continue;
    }
    const auto digits = [&](const std::string& text, std::size_t& at) {
      while (at < text.size() && text[at] == '0') ++at;
      const std::size_t from = at;
      while (at < text.size() && is_digit(text[at])) ++at;
      return text.substr(from, at - from);
    };
    const std::string left = digits(a, i);
    const std::string right = digits(b, j);
    if (left.size() != right.size()) return left.size() < right.size();
    if (left != right) return left < right;
  }
  return a.size() - i < b.size() - j;
}

}  // namespace scrutineer::audit
