#include "traces/story/sequel.h"

#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"
#include "properties/liveness.h"
#include "traces/json/place.h"

namespace scrutineer {
namespace {

void add_setback(const Setback& setback, nlohmann::ordered_json& json) {
  json["lost"] = "all";
  json["down"] = nlohmann::ordered_json::array();
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (setback.down.contains(i)) json["down"].push_back(i);
  }
  json["silent"] = setback.is_silent;
  json["claim"] = setback.claim;
  json["why"] = nlohmann::ordered_json::array();
  for (const Sentence& one : setback.why)
    json["why"].push_back({{"text", one.text}, {"steps", one.steps}});
}

Setback read_setback(const JsonPlace& place, std::size_t length, int servers) {
  static constexpr std::array<std::string_view, 7> members = {"question", "name",  "lost", "down",
                                                              "silent",   "claim", "why"};
  static constexpr std::array<std::string_view, 2> of_sentence = {"text", "steps"};
  static constexpr std::array<std::string_view, 1> all = {"all"};
  place.allow_members(members);
  (void)place.member("name").choice({&recovers_name, 1});
  (void)place.member("lost").choice(all);
  Setback setback{{}, place.member("silent").boolean(), printable(place.member("claim").string())};
  place.member("down").for_each_sorted("an array of servers", [&](const JsonPlace& one) {
    const ServerId i = one.integer(1, servers);
    setback.down.insert(i);
    return i;
  });
  const JsonPlace why = place.member("why");
  for (std::size_t k = 0; k < why.size("an array of sentences"); ++k) {
    const JsonPlace one = why.element(k);
    one.allow_members(of_sentence);
    Sentence& sentence =
        setback.why.emplace_back(Sentence{printable(one.member("text").string()), {}});
    one.member("steps").for_each_sorted("an array of steps", [&](const JsonPlace& step) {
      return sentence.steps.emplace_back(at(step.integer(1, static_cast<int>(length) + 1)));
    });
  }
  return setback;
}

}  // namespace

std::vector<std::string> node_names(ServerSet nodes) {
  std::vector<std::string> names;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (nodes.contains(i)) names.push_back(fmt::format("n{}", i));
  }
  return names;
}

std::string down_text(const Setback& setback) {
  const std::vector<std::string> names = node_names(setback.down);
  if (names.empty()) return "";
  return fmt::format("{} {} {}", fmt::join(names, " and "), names.size() == 1 ? "stays" : "stay",
                     setback.is_silent ? "silent" : "down");
}

std::string denial_text(const Sequel& sequel, const std::string& why) {
  return fmt::format("it does not violate {}: {}", sequel.name, why);
}

std::string round_text(const Sequel& sequel, std::size_t length) {
  const std::string later = sequel.terms_later == 0
                                ? ""
                                : fmt::format(", each time {} term{} later", sequel.terms_later,
                                              sequel.terms_later == 1 ? "" : "s");
  if (sequel.round == 1) return fmt::format("step {} repeats for ever{}", length, later);
  return fmt::format("steps {} to {} repeat for ever{}", length - sequel.round + 1, length, later);
}

std::string claim_text(const Sequel& sequel, std::size_t length) {
  if (sequel.setback) {
    const std::string down = down_text(*sequel.setback);
    return fmt::format("after a loss of messages{}, {}, so {} is violated",
                       down.empty() ? "" : ", and while " + down, sequel.setback->claim,
                       sequel.name);
  }
  std::string what = sequel.losses() > 0 ? "a loss after the last one is a trap"
                                         : "the last one leads into a trap";
  if (liveness_question(sequel.question)->is_of_end()) {
    what = sequel.round > 0 ? round_text(sequel, length) : "nothing more has to happen";
  }
  return fmt::format("{}, so {} is violated", what, sequel.name);
}

nlohmann::ordered_json sequel_json(const Sequel& sequel, std::size_t length) {
  nlohmann::ordered_json json = {{"question", sequel.question}, {"name", sequel.name}};
  if (sequel.setback) {
    add_setback(*sequel.setback, json);
    return json;
  }
  if (!liveness_question(sequel.question)->is_of_end()) {
    json["lost"] = sequel.lost_links;
    if (sequel.loses_all) json["lost"] = "all";
    return json;
  }
  json["calm_from"] = sequel.calm_from;
  json["loop_from"] = length - sequel.round;
  json["terms_later"] = sequel.terms_later;
  json["chosen"] = sequel.chosen;
  json["shortest"] = sequel.is_shortest;
  return json;
}

Sequel read_sequel(const JsonPlace& place, std::size_t length, int servers) {
  static constexpr std::array<std::string_view, 3> of_trap = {"question", "name", "lost"};
  static constexpr std::array<std::string_view, 7> of_loop = {
      "question", "name", "calm_from", "loop_from", "terms_later", "chosen", "shortest"};
  Sequel sequel{place.member("question").string(), place.member("name").string()};
  if (sequel.question == recovers_name) {
    sequel.loses_all = true;
    sequel.setback = read_setback(place, length, servers);
    return sequel;
  }
  const auto question = liveness_question(sequel.question);
  if (!question || question->goal.empty()) {
    place.member("question").reject("a question about liveness, as 'always possible: GOAL'");
  }
  if (question->is_of_end()) {
    place.allow_members(of_loop);
    const int from = place.member("loop_from").integer(0, static_cast<int>(length));
    sequel.round = length - static_cast<std::size_t>(from);
    sequel.calm_from = static_cast<std::size_t>(place.member("calm_from").integer(0, from));
    sequel.terms_later = place.member("terms_later").integer(0, static_cast<int>(sequel.round));
    const int has_chosen = question->assumes(Assumption::alone) ? 1 : 0;
    sequel.chosen = place.member("chosen").integer(has_chosen, has_chosen * servers);
    sequel.is_shortest = place.member("shortest").boolean();
    return sequel;
  }
  place.allow_members(of_trap);
  constexpr std::string_view accepted = "'all', or an array of links [from, to]";
  const JsonPlace lost = place.member("lost");
  sequel.loses_all = lost.is_string() && lost.string() == "all";
  if (sequel.loses_all) return sequel;
  lost.for_each_sorted(accepted, [&](const JsonPlace& link) {
    if (link.size("a link [from, to]") != 2) link.reject("a link [from, to]");
    return sequel.lost_links.emplace_back(link.element(0).integer(1, servers),
                                          link.element(1).integer(1, servers));
  });
  return sequel;
}

}  // namespace scrutineer
