#include "traces/formats/text/steps.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "traces/formats/notes.h"
#include "traces/formats/source.h"
#include "traces/formats/text/line.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

// "Follower t1"; a lane other than the actor's has its name before that.
std::string effects_text(const Story& story, std::size_t k) {
  const Moment& moment = story.moments[k];
  std::vector<std::string> parts;
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    const LaneState& now = moment.lanes[lane];
    if (!now.is_changed || now.change.empty() || now.is_same_view) continue;
    parts.push_back(moment.actor == lane ? now.change : story.lanes[lane].name + " " + now.change);
  }
  return with_short_ids(fmt::format("{}{}", parts.empty() ? "" : ": ", fmt::join(parts, "; ")));
}

// Drops the longest members of a message until it fits. The short ones are its term and its flags.
std::string fitting_label(const std::string& label, std::size_t columns) {
  static const RE2 member(R"( ([\w.]+=(?:"(?:[^"\\]|\\.)*"|\[[^\[\]]*\]|[^ {}\["]+)))");
  std::string text = with_short_ids(label);
  if (columns_of(text) <= columns) return text;
  for (text += " ..."; columns_of(text) > columns;) {
    re2::StringPiece rest = text, one, longest;
    while (RE2::FindAndConsume(&rest, member, &one))
      longest = one.size() > longest.size() ? one : longest;
    if (longest.empty()) break;
    text.erase(static_cast<std::size_t>(longest.data() - text.data()) - 1, longest.size() + 1);
  }
  return cut_to(text, columns);
}

// A long list would push the reason off the screen. So it keeps only the last steps before the
// violation at `end`, and those that the reason cites. A reader who has chosen a range gets all.
bool is_left_out(const Story& story, const RenderOptions& options, std::size_t k, std::size_t end) {
  constexpr std::size_t length_max = 100, end_length = 30;
  if (story.length() <= length_max || options.from > 0 || options.to || k == story.length())
    return false;
  const auto cites = [&](const Sentence& one) { return std::ranges::count(one.steps, k) > 0; };
  const std::optional<Site>& blamed = story.explanation.site;
  return (k > end || (k + end_length <= end && story.moments[k].shown.empty())) &&
         !(blamed && blamed->step == k) && std::ranges::none_of(story.explanation.proof, cites);
}

// An editor needs the whole path.
std::string site_text(const Site& site, std::size_t columns) {
  const std::string place = place_text(site);
  const bool has_room = !site.source_event.empty() && columns_of(place) + 10 < columns;
  return has_room ? cut_to(place + ": " + with_short_ids(site.source_event), columns) : place;
}

}  // namespace

std::string step_text(const Story& story, std::size_t k, std::size_t columns) {
  constexpr std::size_t label_columns_min = 28;
  const Moment& moment = story.moments[k];
  std::string rest;
  for (const std::string& one : moment.twists) rest += ", " + one;
  rest += effects_text(story, k);
  if (moment.delivered.empty()) {
    const std::string& action = moment.actor ? moment.action_kind : moment.action;
    return cut_to((moment.event.empty() ? action : moment.event) + rest, columns);
  }
  const Transit& message = story.transits[moment.delivered.front()];
  rest = fmt::format(" from {} (step {}){}{}", story.lanes[message.from].name, message.sent,
                     message.delivered.front() == k ? "" : " again", rest);
  const std::string verb = "gets ";
  const std::size_t room = columns - std::min(columns, columns_of(verb + rest));
  return cut_to(verb + fitting_label(message.label, std::max(room, label_columns_min)) + rest,
                columns);
}

std::string with_short_ids(std::string text) {
  static const RE2 id(R"(\b([0-9a-f]{8})[0-9a-f-]{24,28}\b)");
  RE2::GlobalReplace(&text, id, R"(\1...)");
  return text;
}

std::string step_list(const Story& story, const RenderOptions& options) {
  constexpr std::size_t name_column = 6;
  std::size_t indent = 0;
  for (const Lane& lane : story.lanes)
    indent = std::max(indent, name_column + columns_of(lane.name) + 2);
  const std::size_t room = std::max(options.columns, indent + 20) - indent;
  const std::size_t end = decisive_moment(story).value_or(story.length());
  std::string text;
  const auto add = [&](TextLine line, const std::string& words, Ink ink) {
    line.put(indent, words, ink);
    text += line.rendered(options.use_color);
  };
  for (std::size_t k = options.first(story); k <= options.last(story); ++k) {
    const Moment& moment = story.moments[k];
    const bool is_idle = k == 0 || (moment.is_folded && k < options.last(story));
    if (k > 0 && is_left_out(story, options, k, end)) {
      const std::size_t first = k;
      while (is_left_out(story, options, k + 1, end)) ++k;
      add({},
          fmt::format("({} left out; show --from {} --to {})", steps_text(k + 1 - first), first, k),
          Ink::faint);
      continue;
    }
    if (is_idle && moment.shown.empty()) continue;
    const bool is_blamed = story.explanation.site && story.explanation.site->step == k;
    TextLine head;
    head.put(0, fmt::format("{:>4}", k), is_blamed ? Ink::alarm : Ink::strong);
    if (moment.actor) head.put(name_column, story.lanes[*moment.actor].name, Ink::strong);
    add(head, step_text(story, k, room), is_needed(story, k) ? Ink::plain : Ink::faint);
    if (moment.site) add({}, site_text(*moment.site, room), Ink::faint);
    for (const std::string& one : moment.shown) add({}, one, Ink::plain);
  }
  return text;
}

}  // namespace scrutineer
