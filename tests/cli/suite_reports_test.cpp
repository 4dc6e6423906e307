// What the reports of a suite tell those who read them: CI's list of failures, a code host's
// annotations, and a person.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <filesystem>
#include <regex>

#include "model/raft/setting_table.h"
#include "tests/cli/json_run.h"
#include "tests/election/variants.h"
#include "tests/paths.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

std::size_t occurrences(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

// The report of this form on a suite with this text.
std::string report_of(const std::string& form, const std::string& suite,
                      const std::string& more = "") {
  const TemporaryFolder folder;
  const std::string gate = folder.write("gate.toml", suite);
  const std::string file = folder.path() + "/report";
  (void)run_line("suite " + gate + " --no-cache --quiet --" + form + " " + file + " " + more);
  return read_file(file);
}

// The values of an attribute of all elements of a name.
std::vector<std::string> attributes(const std::string& xml, const std::string& element,
                                    const std::string& attribute) {
  std::vector<std::string> values;
  const std::regex form("<" + element + " [^>]*?\\b" + attribute + "=\"([^\"]*)\"");
  for (std::sregex_iterator one(xml.begin(), xml.end(), form), end; one != end; ++one) {
    values.push_back((*one)[1]);
  }
  return values;
}

double sum_of(const std::vector<std::string>& numbers) {
  double sum = 0;
  for (const std::string& number : numbers) sum += std::stod(number);
  return sum;
}

// A checkout with a suite and settings files in it, under names that need escapes.
struct Checkout {
  Checkout() {
    fs::create_directories(folder.path() + "/.git");
    fs::create_directories(folder.path() + "/ci");
  }
  // Where SARIF and annotations put the one bug of this run.
  struct Place {
    std::string uri;
    int line = 0;
    std::string annotation;
    std::vector<int> steps{};  // their lines, server by server
  };
  [[nodiscard]] Place place_of_bug(const std::string& run,
                                   const std::string& variables = "") const {
    const std::string gate = folder.write("ci/a gate.toml", "title = 'x'\n\n[[run]]\n" + run);
    const std::string sarif = folder.path() + "/s.json";
    const ProgramResult result =
        run_shell(variables + " '" + test_paths::program() + "' suite '" + gate +
                  "' --no-cache --quiet --github --sarif '" + sarif + "'");
    CHECK_MESSAGE(result.exit_status == 3, result.err);
    const auto results = parse_json(read_file(sarif))["runs"][0]["results"];
    REQUIRE_MESSAGE(results.size() == 1, run);
    const auto& physical = results[0]["locations"][0]["physicalLocation"];
    Place place{physical["artifactLocation"]["uri"], physical["region"]["startLine"], ""};
    for (const auto& flow : results[0]["codeFlows"][0]["threadFlows"]) {
      for (const auto& step : flow["locations"]) {
        place.steps.push_back(step["location"]["physicalLocation"]["region"]["startLine"]);
      }
    }
    std::smatch parts;
    REQUIRE(std::regex_search(result.out, parts, std::regex("::error (file=.*,line=\\d+),")));
    place.annotation = parts[1];
    return place;
  }
  TemporaryFolder folder;
};

}  // namespace

TEST_CASE("suite: one bug is one failure in JUnit, however many properties it breaks") {
  for (const raft::Variant& variant : raft::variants()) {
    const std::string name(variant.name);
    CAPTURE(name);
    const std::string run = "[[run]]\nallow = ['max_term']\nvariant = '" + name + "'\n";
    for (const std::string expect :
         {"", "expect = { election_safety = 'holds', vote_once = 'holds' }\n"}) {
      const std::string xml = report_of("junit", run + expect);
      const bool is_failed = has(report_of("json", run + expect), "\"status\": \"failed\"");
      CHECK(occurrences(xml, "<failure ") == (is_failed ? 1 : 0));
      CHECK(occurrences(xml, "<error ") == 0);
    }
  }
  // So is one cause that is no bug: a must-fail run that holds, a budget that is too small.
  const std::string holds =
      "[[run]]\nallow = ['max_term']\nexpect = { election_safety = 'violated' }\n";
  CHECK(occurrences(report_of("junit", holds), "<failure ") == 1);
  const std::string tight =
      "[[run]]\nallow = ['max_term']\nservers = 5\nbudget = { states = 100 }\n";
  CHECK(occurrences(report_of("junit", tight), "<failure ") == 0);
  CHECK(occurrences(report_of("junit", tight, "--strict"), "<failure ") == 1);
}

TEST_CASE("suite: what JUnit skips for another failure names the case that has it") {
  const std::string xml = report_of("junit", "[[run]]\nvariant = 'forget-vote'\n");
  CHECK(has(xml,
            "<failure type=\"failed\" message=\"election_safety is violated in 8 steps, which "
            "is not expected\">"));
  CHECK(occurrences(xml, "; the failure is reported under election_safety\"") ==
        occurrences(xml, "<skipped type=\"failed\""));
  CHECK(occurrences(xml, "<skipped type=\"failed\"") >= 2);  // the verdict, and vote_once
}

TEST_CASE("suite: in JUnit every case has its time, and every run the time at which it began") {
  const std::string xml =
      report_of("junit", "[[run]]\nservers = [2, 3]\n[[run]]\nvariant = 'vote-twice'\n");
  CHECK(attributes(xml, "testcase", "time").size() == occurrences(xml, "<testcase "));
  CHECK(sum_of(attributes(xml, "testcase", "time")) ==
        doctest::Approx(sum_of(attributes(xml, "testsuite", "time"))));
  const auto begins = attributes(xml, "testsuite", "timestamp");
  REQUIRE(begins.size() == 3);
  for (const std::string& begin : begins) {
    CHECK(std::regex_match(begin, std::regex(R"(20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d)")));
  }
}

TEST_CASE("suite: a bug is shown at the line that sets the guard which it is due to") {
  const Checkout checkout;
  // Every guard has a line of its own; one of them is off.
  for (const std::string guard : {"vote_once_per_term", "wait_for_quorum", "count_only_grants"}) {
    CAPTURE(guard);
    std::string settings = "max_crashes = 0\n[guards]\n";
    int line = 2;
    int expected = 0;
    for (const raft::Setting& setting : raft::setting_table()) {
      if (!setting.key.starts_with("guards.") || setting.type != raft::SettingType::boolean)
        continue;
      ++line;
      const std::string name(setting.key.substr(7));
      settings += name + (name == guard ? " = false\n" : " = true\n");
      if (name == guard) expected = line;
    }
    checkout.folder.write("ci/100% ours.toml", settings);
    const auto place = checkout.place_of_bug("file = '100% ours.toml'\n");
    CHECK(place.uri == "ci/100%25%20ours.toml");
    CHECK(place.line == expected);
    CHECK(place.annotation == fmt::format("file=ci/100%25 ours.toml,line={}", expected));
  }
  // The same for a guard that the file's variant switches off, and for what stands around.
  checkout.folder.write("ci/b.toml", "\nvariant = 'vote-twice'\n");
  CHECK(checkout.place_of_bug("file = 'b.toml'\n").line == 2);
  checkout.folder.write("ci/c.toml",
                        "servers = 2\n[mitigations]\nleases = true\nmax_writes = 2\n"
                        "fencing = 'none'\n");
  CHECK(checkout.place_of_bug("file = 'c.toml'\nproperties = 'no_stale_write'\n").line == 5);
}

TEST_CASE("suite: what no settings file sets is shown at the run, from the repository's root") {
  const Checkout checkout;
  const std::string run = "variant = 'vote-twice'\n";
  for (const std::string& variables :
       {std::string("GITHUB_WORKSPACE="), "GITHUB_WORKSPACE='" + checkout.folder.path() + "'",
        std::string("GITHUB_WORKSPACE=/nowhere")}) {
    CAPTURE(variables);
    const auto place = checkout.place_of_bug(run, variables);
    CHECK(place.uri == "ci/a%20gate.toml");
    CHECK(place.line == 3);
    CHECK(place.annotation == "file=ci/a gate.toml,line=3");
  }
  const auto inner =
      checkout.place_of_bug(run, "GITHUB_WORKSPACE='" + checkout.folder.path() + "/ci'");
  CHECK(inner.uri == "a%20gate.toml");
  // The suite's own word over that of the settings file.
  checkout.folder.write("ci/d.toml", "[guards]\nvote_once_per_term = true\n");
  const auto over =
      checkout.place_of_bug("file = 'd.toml'\nguards = { vote_once_per_term = false }\n");
  CHECK(over.uri == "ci/a%20gate.toml");
}

TEST_CASE("suite: a bug of a protocol file is shown at the line that declares what is to blame") {
  const Checkout checkout;
  const std::string text =
      "protocol(\"hasty\", \"who asks leads\")\n"
      "guard(\"ask_first\", \"only n1 may lead\")\n"
      "volatile { leads = flag }\n"
      "function input.Lead(me)\n"
      "  needs(not guards.ask_first or me.id == all_nodes:first())\n"
      "  needs(not me.leads)\n"
      "  me.leads = true\n"
      "end\n"
      "invariant(\"one_leader\", \"at most one leads\",\n"
      "  function(a, b) return not (a.leads and b.leads) end)\n"
      "invariant(\"no_leader\", \"nobody leads\", function(a) return not a.leads end)\n";
  checkout.folder.write("ci/hasty.lua", text);
  const std::string run = "protocol = 'hasty.lua'\nservers = 2\n";
  const auto guard =
      checkout.place_of_bug(run + "properties = 'one_leader'\nguards = { ask_first = false }\n");
  CHECK(guard.uri == "ci/hasty.lua");
  CHECK(guard.line == 2);
  CHECK(guard.annotation == "file=ci/hasty.lua,line=2");
  CHECK(guard.steps == std::vector{4, 4});  // of the function that takes them
  CHECK(checkout.place_of_bug(run + "properties = 'no_leader'\n").line == 11);
}

TEST_CASE("suite: a file outside of every repository is named by its whole path") {
  const TemporaryFolder folder;
  const std::string settings = folder.write("s.toml", "variant = 'vote-twice'\n");
  const Checkout checkout;
  CHECK(checkout.place_of_bug("file = '" + settings + "'\n").uri == "file://" + settings);
}

TEST_CASE("suite: what the file says about itself and its runs is in Markdown, JSON and HTML") {
  const std::string suite =
      "title = 'Our gate'\nabout = 'Why *this* gate.'\n"
      "[[run]]\nabout = 'The incident of May.'\nservers = [2, 3]\n"
      "[[run]]\nname = 'bad'\nvariant = 'split-brain'\nabout = \"\"\"Two\nlines.\"\"\"\n";
  const std::string markdown = report_of("markdown", suite);
  CHECK(has(markdown, "\nWhy \\*this\\* gate.\n"));
  CHECK(occurrences(markdown, "The incident of May.") == 1);  // once for both of its runs
  CHECK(has(markdown, "Two lines."));
  const auto json = parse_json(report_of("json", suite));
  CHECK(json["title"] == "Our gate");
  CHECK(json["about"] == "Why *this* gate.");
  CHECK(json["runs"][1]["about"] == "The incident of May.");
}

TEST_CASE("suite: pages link back, and show what was expected beside what was found") {
  const TemporaryFolder folder;
  const std::string gate = folder.write(
      "gate.toml",
      "[[run]]\nname = 'bad'\nvariant = 'forget-vote'\nexpect = { election_safety = 'holds' }\n");
  const std::string pages = folder.path() + "/pages";
  CHECK(run_line("suite " + gate + " --no-cache --quiet --html " + pages).exit_status == 3);
  const std::string index = read_file(pages + "/index.html");
  CHECK(has(index, "<th>expected</th><th>found</th>"));
  CHECK(has(index, "<td>holds</td><td>violated: "));
  CHECK(has(index, "</span> <a href=\"bad.html\">bad</a>: the verdict is violated: "));
  const std::string run = read_file(pages + "/bad.html");
  CHECK(has(run, "href=\"index.html\""));
  CHECK(has(run, "<th>expected</th><th>found</th>"));
  CHECK(has(run, "Within servers 3,"));
  CHECK(has(run, "max_term 1 leaves out some runs"));
  CHECK(has(run, "<svg class=\"diagram\""));
  CHECK(has(run, "href=\"bad.election_safety.html#step-5\""));
  CHECK_FALSE(has(run, "<pre>"));
  for (const auto& file : fs::directory_iterator(pages)) {
    const std::string name = file.path().filename().string();
    CAPTURE(name);
    const std::string text = read_file(file.path().string());
    if (occurrences(name, ".") != 2) continue;  // run.property.html
    CHECK(has(text, "<a href=\"bad.html\">"));
    CHECK(has(text, "expected: holds"));
    CHECK(has(text, "found: violated: "));
  }
}

}  // namespace scrutineer::test
