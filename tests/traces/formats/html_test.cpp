// The picture and the page of a story: well-formed, whole without scripts, nothing from elsewhere.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "properties/raft/property_list.h"
#include "tests/election/checks.h"
#include "tests/election/variants.h"
#include "traces/formats/format_list.h"

namespace scrutineer {
namespace {

Story story_of(const std::string& variant, const std::string& shown_as) {
  const raft::Settings settings = raft::find_variant(variant)->settings;
  const std::vector<std::string> names = {"election_safety"};
  const auto outcome = raft::check(settings, raft::choose_properties(names), {});
  REQUIRE(outcome.properties[0].trace);
  Story story = raft::tell_explained({shown_as, "a variant", settings, "election_safety"},
                                     *outcome.properties[0].trace);
  story.explanation.shortest = outcome.properties[0].shortest;
  return story;
}

// The first fault in the nesting of tags; empty if there is none. Comments do not occur.
std::string fault_of_nesting(const std::string& text) {
  std::vector<std::string> open;
  std::size_t at = 0;
  while ((at = text.find('<', at)) != std::string::npos) {
    if (text.compare(at, 9, "<!DOCTYPE") == 0) {
      at = text.find('>', at);
      continue;
    }
    if (text.compare(at, 9, "<![CDATA[") == 0) {
      at = text.find("]]>", at);
      if (at == std::string::npos) return "an open CDATA section";
      continue;
    }
    const std::size_t end = text.find('>', at);
    if (end == std::string::npos) return "an open tag";
    const std::string tag = text.substr(at + 1, end - at - 1);
    if (tag.find('<') != std::string::npos) return "a tag in the tag " + tag;
    const std::string name = tag.substr(tag.starts_with('/') ? 1 : 0);
    const std::string bare = name.substr(0, name.find_first_of(" \n/"));
    if (tag.starts_with('/')) {
      if (open.empty() || open.back() != bare) return "a stray </" + bare + ">";
      open.pop_back();
    } else if (!tag.ends_with('/')) {
      open.push_back(bare);
    }
    at = end;
  }
  return open.empty() ? "" : "an open <" + open.back() + ">";
}

TEST_CASE("html: a checker of nesting finds what is wrong") {
  CHECK(fault_of_nesting("<a><b/></a>").empty());
  CHECK_FALSE(fault_of_nesting("<a><b></a>").empty());
  CHECK_FALSE(fault_of_nesting("<a>").empty());
  CHECK_FALSE(fault_of_nesting("</a>").empty());
}

TEST_CASE("html: page and picture of every bug are well-formed and load nothing") {
  for (const char* variant : {"split-brain", "write-up-fix", "forget-vote", "vote-twice"}) {
    const Story story = story_of(variant, variant);
    for (const char* format : {"svg", "html"}) {
      CAPTURE(variant);
      CAPTURE(format);
      const std::string text = find_trace_format(format)->render(story, {});
      CHECK(fault_of_nesting(text) == "");
      for (const char* outside : {"src=", "@import", "url(", "fetch(", "XMLHttpRequest"}) {
        CHECK(text.find(outside) == std::string::npos);
      }
      // The only addresses are the names of the two languages, which nobody loads.
      for (std::size_t at = text.find("http://"); at != std::string::npos;
           at = text.find("http://", at + 1)) {
        CHECK(text.compare(at, 18, "http://www.w3.org/") == 0);
      }
      CHECK(text == find_trace_format(format)->render(story, {}));
    }
  }
}

TEST_CASE("html: the page has every step, lane and sentence without its script") {
  const Story story = story_of("write-up-fix", "write-up-fix");
  const std::string page = find_trace_format("html")->render(story, {});
  for (std::size_t k = 0; k <= story.length(); ++k) {
    CHECK(page.find(fmt::format("id=\"step-{}\"", k)) != std::string::npos);
    CHECK(page.find(fmt::format("href=\"#step-{}\"", k)) != std::string::npos);
  }
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    CHECK(page.find(fmt::format("id=\"lane-{}\"", lane)) != std::string::npos);
  }
  REQUIRE_FALSE(story.explanation.proof.empty());
  CHECK(page.find("became leader of term 2 at <a href=\"#step-5\">step 5</a>") !=
        std::string::npos);
  CHECK(page.find("There are 12 shortest counterexamples") != std::string::npos);
  CHECK(page.find("default-src 'none'") != std::string::npos);
}

TEST_CASE("html: a card names its columns, and says of a server that it is down") {
  const Story story = story_of("forget-vote", "forget-vote");
  const std::string page = find_trace_format("html")->render(story, {});
  std::size_t downs = 0;
  for (std::size_t k = 0; k <= story.length(); ++k) {
    CAPTURE(k);
    const std::size_t begin = page.find(fmt::format("id=\"step-{}\"", k));
    const std::string card = page.substr(begin, page.find("</article>", begin) - begin);
    for (const std::string& field : story.lanes[0].fields) {
      CHECK(card.find("<th scope=\"col\">" + field + "</th>") != std::string::npos);
    }
    const auto& lanes = story.moments[k].lanes;
    const bool is_down =
        std::any_of(lanes.begin(), lanes.end(), [](auto& one) { return !one.is_up; });
    const bool says_so = card.find("<ins>down</ins>") != std::string::npos ||
                         card.find("<span class=\"same\">down</span>") != std::string::npos;
    CHECK(says_so == is_down);
    downs += is_down ? 1 : 0;
  }
  CHECK(downs > 0);
}

TEST_CASE("html: each step that a sentence cites is a link to it") {
  const Story story = story_of("forget-vote", "forget-vote");
  const std::string page = find_trace_format("html")->render(story, {});
  const std::size_t begin = page.find("<section class=\"why\">");
  const std::string why = page.substr(begin, page.find("</section>", begin) - begin);
  for (const Sentence& sentence : story.explanation.proof) {
    for (const std::size_t step : sentence.steps) {
      CHECK(why.find(fmt::format("<a href=\"#step-{}\">", step)) != std::string::npos);
    }
  }
  CHECK(why.find("at <a href=\"#step-4\">step 4</a> with the votes of n1 (") != std::string::npos);
}

TEST_CASE("html: a hostile name is text in page and picture") {
  const Story story = story_of("split-brain", "<script>alert(1)</script>\"'&\x01.toml");
  for (const char* format : {"svg", "html"}) {
    const std::string text = find_trace_format(format)->render(story, {});
    CHECK(text.find("<script>alert") == std::string::npos);
    CHECK(text.find('\x01') == std::string::npos);
    CHECK(fault_of_nesting(text) == "");
  }
}

}  // namespace
}  // namespace scrutineer
