#include "traces/story/sequel.h"

#include <array>

#include <fmt/format.h>

#include "properties/liveness.h"
#include "traces/json/place.h"

namespace scrutineer {

std::string round_text(const Sequel& sequel, std::size_t length) {
  const std::string later = sequel.terms_later == 0
                                ? ""
                                : fmt::format(", each time {} term{} later", sequel.terms_later,
                                              sequel.terms_later == 1 ? "" : "s");
  if (sequel.round == 1) return fmt::format("step {} repeats for ever{}", length, later);
  return fmt::format("steps {} to {} repeat for ever{}", length - sequel.round + 1, length, later);
}

std::string claim_text(const Sequel& sequel, std::size_t length) {
  std::string what = sequel.losses() > 0 ? "a loss after the last one is a trap"
                                         : "the last one leads into a trap";
  if (liveness_question(sequel.question)->is_of_end()) {
    what = sequel.round > 0 ? round_text(sequel, length) : "nothing more has to happen";
  }
  return fmt::format("{}, so {} is violated", what, sequel.name);
}

nlohmann::ordered_json sequel_json(const Sequel& sequel, std::size_t length) {
  nlohmann::ordered_json json = {{"question", sequel.question}, {"name", sequel.name}};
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
  const auto question = liveness_question(sequel.question);
  if (!question || question->goal.empty()) {
    place.member("question").reject("a question about progress, as 'always possible: GOAL'");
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
