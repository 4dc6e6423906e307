// The short list of steps, for a run that is too long for a screen.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "traces/formats/text/steps.h"

namespace scrutineer {
namespace {

Story story_with_steps(std::size_t length) {
  Story story;
  story.moments.resize(length + 1);
  for (std::size_t k = 1; k <= length; ++k) story.moments[k].event = fmt::format("event {}.", k);
  story.explanation.proof.push_back({"It cites one step.", {7}});
  return story;
}

TEST_CASE("step list: a long run keeps its cited steps and its end, and names what it leaves out") {
  const std::string text = step_list(story_with_steps(200), {});
  for (const char* part : {"(6 steps left out; show --from 1 --to 6)", "event 7.",
                           "(163 steps left out; show --from 8 --to 170)", "event 171."})
    CHECK(text.find(part) != std::string::npos);
  CHECK(text.find("event 170.") == std::string::npos);
}

TEST_CASE("step list: a long run that goes on after its violation keeps the steps before that") {
  Story story = story_with_steps(200);
  story.moments[60].properties = {Standing::violated};
  story.moments[190].shown = {"a statement"};
  const std::string text = step_list(story, {});
  for (const char* part : {"event 7.", "show --from 8 --to 30)", "event 31.", "event 60.",
                           "show --from 61 --to 199)", "event 200."})
    CHECK(text.find(part) != std::string::npos);
}

TEST_CASE("step list: a short run and a chosen range have every step") {
  CHECK(step_list(story_with_steps(100), {}).find("left out") == std::string::npos);
  RenderOptions range;
  range.to = 170;
  CHECK(step_list(story_with_steps(200), range).find("left out") == std::string::npos);
}

}  // namespace
}  // namespace scrutineer
