// A wrapped log must give the result of the clean one: real runs times wrappings.
#include <algorithm>
#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/algorithm/string/replace.hpp>

#include "audit/reading/stamp.h"
#include "tests/audit/log_runs.h"
#include "tests/audit/packing.h"
#include "tests/saved_text.h"

namespace scrutineer::test {
namespace {

using LogJson = nlohmann::json;
using WrapLine = std::function<std::string(const std::string& line, const std::string& host)>;

// All that an audit says of the cluster, without the numbers of lines, which a header moves.
LogJson cluster_findings(const LogTexts& logs) {
  LogJson found = audit_json_of(logs);
  for (const char* key :
       {"wins", "restarts", "term_back", "term_jumps", "judgements", "not_checked"}) {
    for (LogJson& one : found[key]) {
      for (const char* place : {"place", "places", "reason"}) one.erase(place);
    }
  }
  found.erase("elections_per_minute");  // a wrapping gives a time to lines that had none
  for (LogJson& file : found["files"]) file = file["facts"];
  return found;
}

// One run per product and way of writing.
void check_wrapping(const std::string& name, const WrapLine& wrap_log) {
  static const auto runs = [] {
    std::vector<std::pair<LogRun, LogJson>> all;
    for (const LogRun& run : all_log_runs()) {
      for (const char* chosen : {"craft/", "etcd/a-", "lost-disk", "hashicorp/i-", "split-brain"}) {
        if (run.name.starts_with(chosen)) all.emplace_back(run, cluster_findings(run.logs));
      }
    }
    return all;
  }();
  REQUIRE(runs.size() == 6);
  for (const auto& run : runs) {
    LogTexts logs;
    for (const auto& [file, text] : run.first.logs)
      logs[file] = wrap_log(text, "kv-" + file.substr(1, 1));
    const LogJson difference = LogJson::diff(run.second, cluster_findings(logs));
    CHECK_MESSAGE(difference.empty(),
                  name << ", " << run.first.name << ": " << difference.dump().substr(0, 300));
  }
}

WrapLine each_line(const WrapLine& wrap, const std::string& head = "") {
  return [=](const std::string& text, const std::string& host) {
    std::string wrapped = head;
    for (const std::string& line : log_lines_of(text)) wrapped += wrap(line, host) + "\n";
    return wrapped;
  };
}

// `pattern` has {0} for the line, {1} for its host, {2} for the line as a string of JSON and {3} as
// a field of CSV.
void check_pattern(const std::string& pattern, const std::string& head = "") {
  const auto wrap = [&](const std::string& line, const std::string& host) {
    return fmt::format(fmt::runtime(pattern), line, host, LogJson(line).dump(),
                       '"' + boost::replace_all_copy(line, "\"", "\"\"") + '"');
  };
  check_wrapping(pattern, each_line(wrap, head));
}

std::string colored_words(const std::string& line, const std::string& /*host*/) {
  return "\x1b[1;34m" + boost::replace_all_copy(line, " ", "\x1b(B\x1b[m \x1b[38;5;12m") + "\x1b[K";
}

}  // namespace

TEST_CASE("audit: colors anywhere in a line change nothing") {
  check_wrapping("colors", each_line(colored_words));
  check_wrapping("no-break spaces", [](const std::string& text, const auto&) {
    return boost::replace_all_copy(text, " ", "\xc2\xa0");
  });
  check_wrapping("colors in docker's JSON", each_line([](const auto& line, const auto& host) {
                   return LogJson{{"log", colored_words(line, host) + "\r\n"}}.dump();
                 }));
}

TEST_CASE("audit: prefixes of kubectl, compose and the journal change nothing") {
  check_pattern("[pod/{1}/store] {0}");
  check_pattern("{1}  | {0}");
  check_pattern("2026-11-23T00:00:00.123456789Z stderr F {0}");
  check_pattern("2026-11-23T00:00:00+0100 {1} store[7]: {0}");
  check_pattern("déc. 23 00:00:00 same-host store[7]: {0}");
  check_pattern("Mon 2026-11-23 00:00:00 UTC {1} store.service[7]: {0}");
  check_pattern("\x1e{{\"MESSAGE\":{2}}}");
  check_pattern("^[[01;31m{0}^[[m\\x1b[0m");
}

TEST_CASE("audit: line numbers before the lines do not make a log a sorted one") {
  for (const LogRun& run : all_log_runs()) {
    if (!run.name.starts_with("hashicorp/b-")) continue;
    LogTexts logs = run.logs;
    for (auto& [file, text] : logs) {
      int number = 0;
      text = each_line([&](const auto& line, const auto&) {
        return fmt::format("{:6}\t{}", ++number, line);
      })(text, "");
    }
    CHECK_MESSAGE(cluster_findings(logs) == cluster_findings(run.logs), run.name);
  }
}

TEST_CASE("audit: an export with the newest millisecond first never makes a legal run illegal") {
  std::size_t count = 0;
  for (const LogRun& run : all_log_runs()) {
    if (!run.name.starts_with("hashicorp/d1-")) continue;
    LogTexts logs = run.logs;
    for (auto& [file, text] : logs) {
      std::vector<std::string> lines = log_lines_of(text);
      std::ranges::stable_sort(lines, std::greater<>(), [](const std::string& line) {
        return audit::first_stamp(line).time / 1000;
      });
      text = fmt::format("{}\n", fmt::join(lines, "\n"));
    }
    CHECK(audit_json_of(logs).at("verdict") != "illegal");
    ++count;
  }
  CHECK(count == 1);
}

TEST_CASE("audit: a line that is damaged is never passed over, and stray controls are no damage") {
  const auto verdict_with = [](const std::string& line) {
    LogTexts logs;
    for (const LogRun& run : all_log_runs()) {
      if (run.name.starts_with("etcd/a-")) logs = run.logs;
    }
    logs.at("n1.log") += line;
    return audit_json_of(logs).at("verdict");
  };
  const std::string stamp = "2026-11-23 04:39:30.000000 I | ";
  for (const std::string& line :
       {stamp + "3 became leader at term\n", stamp + "3 became leader at",
        stamp + "3 became\tleader at term 2\n", stamp + std::string(64, '\0') + "\n",
        std::string(R"({"level":"info","msg":"3 bec)"),
        std::string("[pod/n1/etcd] {\"level\":\"info\",\"msg\":\"3 bec\n"),
        std::string(":\"leader\",\"term\":1}\n")}) {
    CHECK_MESSAGE(verdict_with(line) != "legal", line);
  }
  for (const std::string& line :
       {std::string("\f\n"), std::string("\x1a"), std::string("$ lx\b\as\n"),
        stamp + "request {\"key\":\"ab...\n"}) {
    CHECK_MESSAGE(verdict_with(line) == "legal", line);
  }
}

TEST_CASE("audit: columns of CSV and of log viewers change nothing") {
  check_pattern("\"2026-11-23T00:00:00.000Z\",\"{1}\",{3}", "\"Date\",\"Host\",\"Content\"\n");
  check_pattern("17;{3};{1};", "sep=;\nLogs of the cluster\n\nid;message;pod;\n");
  check_pattern("2026-11-23 01:00:00.000\tinfo\t{0}\t{{\"pod\":\"{1}\"}}");
  check_pattern("time=\"2026-11-23 00:00:00\" level=info msg={2} component=store");
}

TEST_CASE("audit: records of collectors and JSON arrays change nothing") {
  check_pattern(R"({{"_id":"x1","_source":{{"message":{2},"offset":12}}}})");
  check_pattern(R"({{"timestamp":"2026-11-23T00:00:00Z","textPayload":{2}}})");
  check_pattern(R"({{"labels":{{"pod":"{1}"}},"line":{2}}})");
  for (const int indent : {-1, 2}) {
    check_wrapping(fmt::format("array, indent {}", indent), [&](const auto& text, const auto&) {
      auto list = nlohmann::ordered_json::array();
      for (const std::string& line : log_lines_of(text)) {
        if (line.starts_with('{')) list.push_back(nlohmann::ordered_json::parse(line));
        if (!line.starts_with('{')) list.push_back(line);
      }
      return list.dump(indent);
    });
  }
}

TEST_CASE("audit: members, frames and padding of packed logs change nothing") {
  const std::string skippable("\x50\x2a\x4d\x18\x02\x00\x00\x00xy", 10);
  check_wrapping("zstd", [&](const std::string& text, const auto&) {
    return skippable + zstd_packed(text.substr(0, 99)) + skippable + zstd_packed("") +
           gzipped(text.substr(99, 99)) + zstd_packed(text.substr(198));
  });
  check_wrapping("gzip", [](const std::string& text, const auto&) {
    return gzipped("") + gzipped(encoded_as<char16_t>(text, false)) + std::string(10240, '\0');
  });
}

TEST_CASE("audit: encodings and line ends change nothing") {
  const LogRun run = example_log_runs().back();
  const LogJson clean = audit_json_of(run.logs);
  LogTexts logs = run.logs;
  for (const SavedText& saved : ways_to_save(run.logs.at("n2.log"))) {
    logs["n2.log"] = saved.bytes;
    CHECK_MESSAGE(audit_json_of(logs) == clean, saved.way);
  }
}

TEST_CASE("audit: a wrapping tells the servers of one file apart") {
  const std::string stands = "entering candidate state: term=2.0";
  const std::string leads = "entering leader state: leader=";
  const auto journal_bytes = [](const std::string& line) {
    const std::string colored = "\x1b[1m" + line;
    return LogJson(std::vector<int>(colored.begin(), colored.end())).dump();
  };
  for (const std::string pattern :
       {"[pod/{1}/kv] {0}", "{1} | {0}", "Okt 02 10:00:00 {1} kv[7]: {0}",
        " 3月 02 10:00:00 {1} kv: {0}", "2026-03-02T10:00:00+0100 {1} kv[7]: {0}", "{0},{1}",
        R"({{"MESSAGE":{2},"_HOSTNAME":"{1}"}})"}) {
    std::string log = "Message,Host\n";
    for (const char* host : {"a", "b"}) {
      for (const std::string& line : {stands, leads}) {
        log += fmt::format(fmt::runtime(pattern), line, host, journal_bytes(line)) + "\n";
      }
    }
    const std::string answer = audit::audit_answer(audit_of({{"all.log", log}}));
    CHECK_MESSAGE(answer == "ILLEGAL: term 2 has 2 leaders: a (all.log:3), b (all.log:5).",
                  pattern);
  }
}

TEST_CASE("audit: whole numbers may have a point, and endings any letter case") {
  const audit::Audit audit = audit_of({{"all.log", R"({"node":1.0,"election":"leader","term":5.0}
{"node":1,"election":"follower","term":"6.0"}
{"node":2,"election":"leader","term":5e0}
)"}});
  CHECK(audit::audit_answer(audit) ==
        "ILLEGAL: term 5 has 2 leaders: 1 (all.log:1), 2 (all.log:3).");
  CHECK(audit.cluster.nodes[0].facts.back().term == 6);
  CHECK(audit::stem_of("N1.LOG.2.GZ") == "N1");
  CHECK(audit::rotation_of("N1.Csv.2.Zst") == 2);
}

TEST_CASE("audit: the journal's months are read in many languages") {
  for (const char* month : {"Oct", "Okt", "oct.", "ott", "paź", "окт", "10月", "10월", "Thg 10"}) {
    const audit::Stamp stamp = audit::first_stamp(std::string(month) + " 02 10:00:01 h etcd[7]: x");
    CHECK_MESSAGE(audit::time_text(stamp.time) == "2000-10-02T10:00:01.000Z", month);
  }
}

TEST_CASE("audit: the journal's own lines do not move a log with years to the year 2000") {
  const audit::Audit audit = audit_of({{"n1.log", R"(Mar 02 10:00:00 h systemd[1]: Starting etcd
Mar 02 10:00:01 h etcd[7]: {"ts":"2026-03-02T10:00:01.000Z","msg":"1 became leader at term 2"}
Mar 02 10:00:02 h systemd[1]: Started etcd
Mar 02 10:00:09 h etcd[7]: {"ts":"2026-03-02T10:00:09.000Z","msg":"compacted"}
)"}});
  CHECK(audit.logs.files[0].last - audit.logs.files[0].first == 8 * audit::second);
}

TEST_CASE("audit: an array in one line may be longer than a line") {
  const std::string other = fmt::format(R"({{"msg":"{}"}},)", std::string(600'000, 'x'));
  const std::string array = R"([{"msg":"1 became leader at term 2"},)" + other + other +
                            R"({"msg":"2 became leader at term 2"})";
  CHECK(audit_of({{"all.json", array + "]"}}).verdict == audit::LogVerdict::illegal);
  CHECK(audit_of({{"all.json", array}}).logs.files[0].damage == "its JSON ends too early");
}

}  // namespace scrutineer::test
