// Traces compared with files that a person has looked at: every story as text, and three small ones
// in every format.
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/version.h"
#include "tests/golden.h"
#include "tests/traces/random_path.h"
#include "tests/traces/variant_stories.h"
#include "traces/formats/format_list.h"
#include "traces/text/escaping.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

// A leader takes the lease and writes once. Every counterexample with a lock and a store is longer.
const char* const leased_write = "leased-write";

Story leased_write_story() {
  const raft::ReadableModel model(
      settings_of("servers=1 max_term=1 mitigations.leases=true mitigations.max_writes=1"));
  return raft::tell({leased_write, "a behaviour", model.settings(), "none"},
                    path_of(model, {"Timeout(n1)", "Acquire(n1)", "ReceiveLease(n1)",
                                    "SendWrite(n1)", "ReceiveWrite(number 0 n1>store mark 1)"}),
                    {});
}

const Story& golden_story(const std::string& name) {
  static const Story lease = leased_write_story();
  return name == leased_write ? lease : named_story(name);
}

// The stories that have a file in this format. Three small ones cover what a format can draw: two
// leaders, a crash, messages that arrive and messages that do not, a lock and a store.
std::vector<std::string> stories_in(const TraceFormat& format) {
  if (format.name != "text") return {"split-brain", "lost-vote", leased_write};
  std::vector<std::string> names = story_names();
  names.emplace_back(leased_write);
  return names;
}

// The page without the elements of its diagrams. The svg file has the same, but for the links.
std::string without_drawings(std::string page) {
  for (std::size_t at = 0; (at = page.find("<svg", at)) != std::string::npos;) {
    at = page.find('\n', at) + 1;
    page.replace(at, page.find("</svg>", at) - at, "(the drawing)\n");
  }
  return page;
}

// The style sheets and the script are files of the source tree themselves, and the trace file in a
// page has a golden file of its own: the text has their names in their place. A new version changes
// no golden file either.
std::string rendered(const TraceFormat& format, const std::string& name_of_story) {
  const Story& story = golden_story(name_of_story);
  std::string text = format.render(story, {});
  for (const auto& [name, part] : {std::pair("diagram.css", std::string(diagram_style())),
                                   std::pair("report.css", std::string(report_style())),
                                   std::pair("report.js", std::string(report_script())),
                                   std::pair("the trace file", markup_text(story.document()))}) {
    const std::size_t at = text.find(part);
    if (at != std::string::npos) text.replace(at, part.size(), fmt::format("({})\n", name));
  }
  const std::string program = fmt::format("scrutineer {}", version);
  for (std::size_t at = 0; (at = text.find(program, at)) != std::string::npos;) {
    text.replace(at, program.size(), "scrutineer (version)");
  }
  if (format.name == "json") {  // its digest covers the version
    const std::string digest = nlohmann::json::parse(text).at("digest");
    text.replace(text.find(digest), digest.size(), "(digest)");
  }
  return format.name == "html" ? without_drawings(text) : text;
}

fs::path golden_file(const TraceFormat& format, const std::string& name) {
  return golden_folder / format.name / (name + std::string(format.extension));
}

}  // namespace

TEST_CASE("golden: every story is as its files have it") {
  for (const TraceFormat& format : trace_formats()) {
    for (const std::string& name : stories_in(format)) {
      expect_golden(golden_file(format, name), rendered(format, name));
    }
  }
}

TEST_CASE("golden: no file is there for a story that is gone") {
  std::set<fs::path> expected;
  for (const TraceFormat& format : trace_formats()) {
    for (const std::string& name : stories_in(format)) expected.insert(golden_file(format, name));
  }
  for (const TraceFormat& format : trace_formats()) {
    for (const auto& entry : fs::directory_iterator(golden_folder / format.name)) {
      CHECK_MESSAGE(expected.contains(entry.path()), entry.path().string());
    }
  }
}

TEST_CASE("formats: each has a name, an extension and a sentence of its own, and ends its text") {
  std::set<std::string> names;
  for (const TraceFormat& format : trace_formats()) {
    CAPTURE(format.name);
    CHECK(names.insert(std::string(format.name)).second);
    CHECK(find_trace_format(format.name) == &format);
    CHECK(format.extension.starts_with("."));
    CHECK_FALSE(format.sentence.empty());
    const std::string text = format.render(variant_story("split-brain"), {});
    CHECK(text.ends_with("\n"));
    CHECK_FALSE(text.ends_with("\n\n"));
    CHECK(text == format.render(variant_story("split-brain"), {}));
  }
  CHECK(find_trace_format("no such") == nullptr);
}

}  // namespace scrutineer::test
