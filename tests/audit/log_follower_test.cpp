// Logs that grow, are rotated, emptied or packed while they are followed.
#include <fstream>

#include "audit/reading/follower.h"
#include "tests/audit/log_runs.h"
#include "tests/saved_text.h"

namespace scrutineer::test {
namespace {

std::string leader_line(const std::string& node, int term) {
  return R"({"node":")" + node + R"(","election":"leader","term":)" + std::to_string(term) + "}\n";
}

class FollowedFolder {
 public:
  explicit FollowedFolder(const std::vector<std::string>& names)
      : reader_(audit::known_log_formats(), ""), follower_(reader_, paths(names)) {}

  [[nodiscard]] std::string path(const std::string& name) const {
    return folder_.path() + "/" + name;
  }
  void add(const std::string& name, const std::string& text) const {
    std::ofstream(path(name), std::ios::app) << text;
  }
  bool read(bool is_last = false) { return follower_.read_news(nullptr, is_last); }

  // "a1 b2": who led which terms, by the lines that were read.
  [[nodiscard]] std::string leaders() const {
    const audit::Logs logs = reader_.copy();
    std::string text;
    for (const audit::Fact& fact : logs.facts) {
      text += (text.empty() ? "" : " ") + logs.names.text_of(fact.node) + std::to_string(fact.term);
    }
    return text;
  }
  [[nodiscard]] const audit::LogReader& reader() const { return reader_; }

 private:
  [[nodiscard]] std::vector<std::string> paths(const std::vector<std::string>& names) const {
    std::vector<std::string> all;
    for (const std::string& name : names) all.push_back(path(name));
    return all;
  }

  TemporaryFolder folder_;
  audit::LogReader reader_;
  audit::LogFollower follower_;
};

}  // namespace

TEST_CASE("audit: a followed log is read on from where it was, line by line") {
  FollowedFolder folder({"a.log"});
  const std::string other(400, ' ');
  folder.add("a.log", leader_line("a", 1) + other + "\n" + leader_line("a", 2));
  CHECK(folder.read());
  CHECK_FALSE(folder.read());
  // Who reads its beginning again would see this.
  std::fstream(folder.path("a.log")) << leader_line("b", 7);
  const std::string next = leader_line("a", 3);
  folder.add("a.log", next.substr(0, 20));
  CHECK_FALSE(folder.read());
  CHECK(folder.leaders() == "a1 a2");
  folder.add("a.log", next.substr(20) + R"({"node":"a","election":"leader","term":4})");
  CHECK(folder.read());
  CHECK(folder.leaders() == "a1 a2 a3");
  CHECK(folder.read(true));
  CHECK(folder.leaders() == "a1 a2 a3 a4");
  CHECK(folder.reader().copy().facts.back().place.line == 5);
}

TEST_CASE("audit: a followed log may have any encoding, and grow by any number of bytes") {
  const std::string text = leader_line("a", 1) + leader_line("a", 2) + leader_line("a", 3);
  for (const SavedText& saved : ways_to_save(text)) {
    FollowedFolder folder({"a.log"});
    constexpr std::size_t step = 43;
    for (std::size_t at = 0; at < saved.bytes.size(); at += step) {
      folder.add("a.log", saved.bytes.substr(at, step));
      folder.read();
    }
    CHECK_MESSAGE(folder.leaders().starts_with("a1 a2"), saved.way);
    folder.read(true);
    CHECK_MESSAGE(folder.leaders() == "a1 a2 a3", saved.way);
    CHECK_MESSAGE(folder.reader().copy().files[0].lines == 3, saved.way);
  }
}

TEST_CASE("audit: a followed log that is rotated goes on in the new file") {
  FollowedFolder folder({"a.log", "a.log.1"});
  folder.add("a.log", leader_line("a", 1));
  CHECK(folder.read());
  folder.add("a.log", leader_line("a", 2));
  std::filesystem::rename(folder.path("a.log"), folder.path("a.log.1"));
  folder.add("a.log", leader_line("a", 3));
  CHECK(folder.read());
  CHECK(folder.leaders() == "a1 a2 a3");
  CHECK_FALSE(folder.read());
  std::filesystem::remove(folder.path("a.log.1"));
  CHECK_FALSE(folder.read());
  const audit::Audit audit = audit::audit_logs(folder.reader().copy());
  CHECK(audit.text_of(audit.order.front()->place) == "former a.log.1:1");
  CHECK(audit.text_of(audit.order.back()->place) == "a.log:1");
}

TEST_CASE("audit: a followed log that loses its name is read to its end") {
  FollowedFolder folder({"a.log"});
  folder.add("a.log", leader_line("a", 1));
  CHECK(folder.read());
  folder.add("a.log", leader_line("a", 2));
  std::filesystem::rename(folder.path("a.log"), folder.path("a.log.1"));
  CHECK(folder.read());
  // A program goes on in the old file until it is told of the new one.
  folder.add("a.log.1", leader_line("a", 3));
  CHECK(folder.read());
  folder.add("a.log", leader_line("a", 4));
  CHECK(folder.read());
  CHECK(folder.leaders() == "a1 a2 a3 a4");
  // The one that is deleted has its last lines read too.
  folder.add("a.log", leader_line("a", 5));
  std::filesystem::remove(folder.path("a.log"));
  folder.add("a.log", leader_line("a", 6));
  CHECK(folder.read());
  CHECK(folder.leaders() == "a1 a2 a3 a4 a5 a6");
  CHECK_FALSE(folder.read());
}

TEST_CASE("audit: a followed log may be rotated between a candidacy and what comes of it") {
  const auto line = [](int second, const std::string& text) {
    return fmt::format("2026-11-23T04:00:{:02}.000Z [INFO]  raft: {}\n", second, text);
  };
  FollowedFolder folder({"a.log"});
  folder.add("a.log", line(1, "entering candidate state: node= term=7"));
  folder.add("a.log", line(1, "voting for self: term=7 id=a"));
  CHECK(folder.read());
  std::filesystem::rename(folder.path("a.log"), folder.path("a.log.1"));
  folder.add("a.log", line(2, "entering leader state: leader="));
  CHECK(folder.read());
  const audit::Audit audit = audit::audit_logs(folder.reader().copy());
  REQUIRE(audit.history.wins.size() == 1);
  CHECK(audit.history.wins[0].term == 7);
}

TEST_CASE("audit: a followed log that is emptied in place begins anew, whatever its length") {
  FollowedFolder folder({"a.log"});
  folder.add("a.log", leader_line("a", 1));
  CHECK(folder.read());
  std::ofstream(folder.path("a.log")) << leader_line("a", 2) + leader_line("a", 3);
  CHECK(folder.read());
  CHECK(folder.leaders() == "a1 a2 a3");
  std::ofstream(folder.path("a.log")) << "";
  CHECK_FALSE(folder.read());
  folder.add("a.log", leader_line("a", 4));
  CHECK(folder.read());
  CHECK(folder.leaders() == "a1 a2 a3 a4");
}

}  // namespace scrutineer::test
