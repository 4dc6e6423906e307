// `scrutineer audit`: answers, exit statuses, files and what is wrong with them.
#include <doctest/doctest.h>

#include "tests/cli/running_program.h"

namespace scrutineer::test {
namespace {

std::vector<std::string> audit_words(const std::string& run, const std::string& options = "") {
  const std::string folder = std::string(SCRUTINEER_SOURCE_DIR) + "/examples/logs/" + run + "/";
  std::vector<std::string> words = {"audit", folder + "n1.log", folder + "n2.log",
                                    folder + "n3.log"};
  for (const std::string& word : words_of(options)) words.push_back(word);
  return words;
}

ProgramResult audit_run(const std::string& run, const std::string& options = "") {
  return run_inside(audit_words(run, options));
}

}  // namespace

TEST_CASE("audit: the answer comes first, and the exit status is that of the verdict") {
  const ProgramResult legal = audit_run("paused-leader");
  CHECK(legal.exit_status == 0);
  CHECK(legal.out.starts_with("LEGAL, as far as these logs tell"));
  CHECK(has(legal.out, "Two servers led at the same time, for up to 4.4 s."));
  const ProgramResult illegal = audit_run("lost-disk");
  CHECK(illegal.exit_status == 1);
  CHECK(illegal.out.starts_with("ILLEGAL: term 2 has 2 leaders: n2 (n2.log:18), n3 (n3.log:18)."));
  const ProgramResult open = audit_run("lost-memory");
  CHECK(open.exit_status == 2);
  CHECK(open.out.starts_with("CANNOT BE CHECKED: n3 restarted with a shorter log than it had"));
}

TEST_CASE("audit: a leader without a term is in none that can be checked") {
  const std::string log =
      "{\"time\":\"2026-01-01T00:00:01.000Z\",\"node\":\"a\",\"election\":\"leader\"}\n"
      "{\"time\":\"2026-01-01T00:00:02.000Z\",\"node\":\"b\",\"election\":\"leader\"}\n";
  const ProgramResult open = run_inside({"audit", "-"}, log);
  CHECK(open.exit_status == 2);
  CHECK(has(open.out, "the term of the leader a is unknown"));
}

TEST_CASE("audit: lines are held against the variant that is asked for") {
  const auto explained = [](const std::string& options) {
    const ProgramResult result = audit_run("lost-disk", options);
    CHECK(result.exit_status == 1);  // its two leaders stay what they are
    return !has(result.out, "violated     some run of the model explains all of these lines");
  };
  CHECK_FALSE(explained(""));
  CHECK(explained("--variant forget-term"));
  CHECK_FALSE(explained("--variant forget-vote"));
  const ProgramResult wrong = audit_run("lost-disk", "--variant forget-terms");
  CHECK(wrong.exit_status == 64);
  CHECK(has(wrong.err, "did you mean 'forget-term'?"));
}

TEST_CASE("audit: lines are held against settings of Raft too, and against nothing else") {
  const TemporaryFolder folder;
  const std::string forgetful = folder.write("forgetful.toml", "[guards]\npersist_term = false\n");
  CHECK(has(audit_run("lost-disk", "--variant " + forgetful).out, "satisfied    some run"));
  const std::string careful = folder.write("careful.toml", "pre_vote = true\n");
  const ProgramResult hasty = audit_run("paused-leader", "--variant " + careful);
  CHECK(hasty.exit_status == 1);
  CHECK(has(hasty.out, "(pre_vote)"));
  const std::string other = folder.write("bully.toml", "protocol = \"bully\"\n");
  const ProgramResult refused = audit_run("paused-leader", "--variant " + other);
  CHECK(refused.exit_status == 65);
  CHECK(has(refused.err, "the protocol is bully; accepted: raft"));
}

TEST_CASE("audit: lines are held against a protocol file, and the answer follows what it says") {
  const TemporaryFolder folder;
  const std::string text =
      read_file(std::string(SCRUTINEER_SOURCE_DIR) + "/examples/protocols/raft.lua");
  const auto with = [&](const std::string& name, const std::string& old, const std::string& now) {
    std::string changed = text;
    for (std::size_t at = 0; (at = changed.find(old, at)) != std::string::npos; at += now.size()) {
      changed.replace(at, old.size(), now);
    }
    CHECK(changed != text);
    return folder.write(name, changed);
  };
  const auto is_explained = [](const std::string& run, const std::string& file) {
    const std::string out = audit_run(run, "--variant " + file).out;
    CHECK(has(out, "some run of the model"));
    return has(out, "satisfied    some run of the model");
  };
  const std::string usual = folder.write("raft.lua", text);
  CHECK(is_explained("paused-leader", usual));
  CHECK_FALSE(is_explained("split-brain", usual));
  CHECK(is_explained("split-brain", usual + ":raft-without-wait-for-quorum"));
  const std::string settings = "protocol = \"raft.lua\"\n";
  CHECK_FALSE(is_explained("split-brain", folder.write("usual.toml", settings)));
  CHECK(is_explained("split-brain",
                     folder.write("own.toml", settings + "[guards]\nwait_for_quorum = false\n")));
  CHECK(
      is_explained("split-brain", with("eager.lua", " or not guards.wait_for_quorum", " or true")));
  const std::string strict =
      with("strict.lua", "if #me.votes >= quorum() then", "if #me.votes >= servers then");
  const std::string refused = audit_run("paused-leader", "--variant " + strict).out;
  CHECK(has(refused, "violated     some run of the model"));
  CHECK(has(refused, "with the votes of 2 of 3"));
}

TEST_CASE("audit: a protocol file without the names that lines need is refused with the name") {
  const TemporaryFolder folder;
  const std::string text =
      read_file(std::string(SCRUTINEER_SOURCE_DIR) + "/examples/protocols/raft.lua");
  int count = 0;  // a file is read once
  const auto refusal = [&](const std::string& old, const std::string& now) {
    std::string changed = text;
    for (std::size_t at = 0; (at = changed.find(old, at)) != std::string::npos; at += now.size()) {
      changed.replace(at, old.size(), now);
    }
    const std::string file = folder.write(std::to_string(++count) + ".lua", changed);
    const ProgramResult result = audit_run("paused-leader", "--variant " + file);
    CHECK(result.exit_status == 65);
    CHECK(result.out.empty());
    return result.err;
  };
  CHECK(has(refusal("voted_for", "vote"), ".lua: a node has no member 'voted_for'; accepted:"));
  CHECK(has(refusal("Timeout", "Expiry"), ".lua: no input is called 'Timeout'"));
  CHECK(has(refusal("RequestVote", "Ask"), ".lua: no message is called 'RequestVote'"));
  CHECK(has(refusal("candidate", "hopeful"), "'role' of a node is never 'candidate'"));
  CHECK(has(refusal("granted", "yes"), "the message Vote has no member 'granted'"));
  CHECK(has(refusal("volatile {", "volatile { entries = log,"),
            "the entries of the member 'entries'"));
  CHECK(has(refusal("message \"Heartbeat\" {", "message \"Heartbeat\" { commit = term,"),
            "log lines do not give the member 'commit' of the message Heartbeat"));
}

TEST_CASE("audit: a strict gate accepts only what was checked") {
  CHECK(audit_run("paused-leader", "--strict").exit_status == 0);
  CHECK(audit_run("lost-disk-text", "--strict").exit_status == 1);
  // Voters say nothing in this format.
  const std::string stamp = "2026-01-01T00:00:00.000Z [INFO]  raft: ";
  const std::string log =
      stamp + "initial configuration: servers=\"[{Suffrage:Voter ID:n1 Address:10.0.0.1:1}]\"\n" +
      stamp + "entering candidate state: term=3\n" + stamp + "election won: term=3 tally=1\n" +
      stamp + "entering leader state: leader=\n";
  CHECK(run_inside({"audit", "-"}, log).exit_status == 0);
  CHECK(run_inside({"audit", "-", "--strict"}, log).exit_status == 2);
}

TEST_CASE("audit: JSON on standard output stands alone, the report goes beside it") {
  const ProgramResult result = audit_run("lost-disk", "--json -");
  const nlohmann::json json = parse_json(result.out);
  for (const char* key : {"verdict", "wins", "overlaps", "double_votes", "term_back", "term_jumps",
                          "restarts", "not_checked"}) {
    CHECK_MESSAGE(json.contains(key), key);
  }
  CHECK(json["verdict"] == "illegal");
  CHECK(json["double_votes"]["n1@2"] == nlohmann::json({"n2", "n3"}));
  CHECK(has(result.err, "ILLEGAL"));
}

TEST_CASE("audit: reports for gates are files") {
  const TemporaryFolder folder;
  const std::string junit = folder.path() + "/junit.xml";
  const std::string sarif = folder.path() + "/audit.sarif";
  CHECK(audit_run("lost-disk", "--junit " + junit + " --sarif " + sarif).exit_status == 1);
  CHECK(has(read_file(junit), "failures=\"4\""));
  const nlohmann::json log = parse_json(read_file(sarif));
  CHECK(log["runs"][0]["results"].size() == 4);
}

TEST_CASE("audit: files are written though nobody reads the report") {
  const TemporaryFolder folder;
  const std::string logs = std::string(SCRUTINEER_SOURCE_DIR) + "/examples/logs/lost-disk/*.log";
  const std::string json = folder.path() + "/audit.json";
  const std::string page = folder.path() + "/audit.html";
  // The audit begins when the reader has closed the pipe.
  (void)run_shell("cd " + folder.path() + " && mkfifo closed && (cat closed; exec " +
                  SCRUTINEER_PROGRAM + " audit " + logs + " --json " + json + " --html " + page +
                  ") | (exec <&-; : >closed)");
  CHECK(parse_json(read_file(json))["verdict"] == "illegal");
  CHECK(has(read_file(page), "</html>"));
}

TEST_CASE("audit: a part of the timeline is chosen by the time of day") {
  const ProgramResult part = audit_run("paused-leader", "--from 04:27:40 --to 04:27:41");
  CHECK(has(part.out, "earlier rows"));
  CHECK(has(part.out, "later rows"));
  CHECK_FALSE(has(part.out, "steps down\n"));
  const ProgramResult wrong = audit_run("paused-leader", "--from noon");
  CHECK(wrong.exit_status == 64);
  CHECK(has(wrong.err, "--from is 'noon'; accepted: a time in UTC"));
}

TEST_CASE("audit: what cannot be read or understood is refused with the reason") {
  const TemporaryFolder folder;
  const std::string other = folder.write("other.log", "2026-01-01 00:00:00 nothing of the kind\n");
  const auto refusal = [](const std::vector<std::string>& words, int status) {
    const ProgramResult result = run_inside(words);
    CHECK(result.exit_status == status);
    CHECK(result.out.empty());
    return result.err;
  };
  CHECK(has(refusal({"audit", folder.path() + "/none"}, 65), "No such file"));
  CHECK(has(refusal({"audit", folder.path()}, 65), "is a folder; accepted: a log"));
  CHECK(has(refusal({"audit", other}, 65), "no line mentions an election in a known format"));
  CHECK(has(refusal({"audit", other, other}, 64), "is given twice"));
  CHECK(has(refusal({"audit", other, "--json", other}, 64), "is both a log and an output"));
  CHECK(has(refusal({"audit", other, "--log-format", "etd"}, 64), "did you mean 'etcd'?"));
  CHECK(has(refusal({"audit", other, "--node-from", "("}, 64), "--node-from is '('"));
  CHECK(has(refusal({"audit", other, "--node-from", "a"}, 64), "it has no group"));
  const std::string own = folder.write("own.log", R"({"node":"a","election":"leader","term":1})"
                                                  "\n");
  CHECK(has(refusal({"audit", own, "--node-from", "^(x)"}, 64),
            "--node-from is '^(x)', but it finds no name in any line about elections"));
  const std::string format = folder.write("my.toml", "name = 'mine'\n");
  CHECK(
      has(refusal({"audit", other, "--log-format", format}, 65), "my.toml:1: sentence is missing"));
}

TEST_CASE("audit: with --follow a second leader is told as soon as its line is there") {
  const TemporaryFolder folder;
  const std::string line = R"({"node":"a","election":"leader","term":1})";
  const std::string other = R"({"node":"b","election":"leader","term":1})";
  const std::string log =
      folder.write("all.log", line + "\n" + R"({"node":"b","election":"follower"})" + "\n");
  RunningProgram program(folder, "audit --follow " + log);
  program.wait_until_written("LEGAL", 30);
  std::ofstream(log, std::ios::app) << other << "\n";
  program.wait_until_written(
      "LEGAL, as far as these logs tell: no term had two leaders.\nILLEGAL: term 1 has 2 leaders",
      30);
  program.send(SIGINT);
  const ProgramResult result = program.wait(30);
  CHECK(result.exit_status == 130);
  CHECK(has(result.out, "Who led when"));
}

TEST_CASE("audit: with --follow, files are written when nobody reads the answers any more") {
  const TemporaryFolder folder;
  const std::string log = folder.write("a.log", R"({"node":"a","election":"leader","term":1})"
                                                "\n");
  const std::string json = folder.path() + "/audit.json";
  (void)run_shell(std::string("timeout 20 ") + SCRUTINEER_PROGRAM + " audit --follow " + log +
                  " --json " + json + " | (head -1; echo '" +
                  R"({"node":"b","election":"leader","term":1})" + "' >> " + log + ")");
  CHECK(parse_json(read_file(json))["verdict"] == "illegal");
}

TEST_CASE("audit: a signal ends the reading of a quiet pipe, and what came is told") {
  const TemporaryFolder folder;
  const std::string log = folder.write("a.log", R"({"node":"a","election":"leader","term":1})"
                                                "\n");
  // The shell keeps the pipe open. The program sleeps only when it has read all that is there.
  const ProgramResult result =
      run_shell("cd " + folder.path() + " && mkfifo pipe && exec 3<>pipe && cat " + log + " >&3; " +
                SCRUTINEER_PROGRAM +
                " audit - <pipe 3>&- & "
                "until grep -qE '[(]scrutineer[)] [SZ]' /proc/$!/stat; do kill -0 $! || break; "
                "sleep 0.01; done; "
                "kill -TERM $!; wait $!");
  CHECK(result.exit_status == 143);
  CHECK(has(result.out, "a signal interrupted the reading"));
  CHECK(has(result.out, "Who led when"));
}

TEST_CASE("audit: a mapping file teaches a format") {
  const TemporaryFolder folder;
  const std::string format =
      folder.write("my.toml",
                   "name = 'mine'\nsentence = 'my log'\n[[line]]\nfact = 'leader'\ntext = 'won'\n"
                   "pattern = '(?P<node>\\w+) won term (?P<term>\\d+)'\n");
  const std::string log = folder.write("all.log", "a won term 3\nb won term 3\n");
  const ProgramResult result = run_inside({"audit", log, "--log-format", format});
  CHECK(result.exit_status == 1);
  CHECK(has(result.out, "term 3 has 2 leaders"));
}

}  // namespace scrutineer::test
