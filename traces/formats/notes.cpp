#include "traces/formats/notes.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/explain/wording.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

using Parts = std::vector<std::string>;
using Indices = std::vector<std::size_t>;

std::string joined(const Parts& parts, std::string_view between = ", ") {
  return fmt::format("{}", fmt::join(parts, between));
}

// "2", "2 and 5", "2, 5 and 7".
std::string enumerated(const Indices& moments) {
  Parts numbers;
  for (const std::size_t k : moments) numbers.push_back(std::to_string(k));
  return listed(numbers);
}

// "a->n2"
std::string heading_for(const Story& story, std::size_t t, std::string_view arrow) {
  return letter_of(t) + std::string(arrow) + story.lanes[story.transits[t].to].name;
}

// Those with the same fate together: first by arrival, then the others.
template <class FateOf>
std::string by_fate(const Story& story, Indices transits, std::string_view arrow,
                    const FateOf& fate_of) {
  const auto arrival = [&](std::size_t t) {
    const Indices& delivered = story.transits[t].delivered;
    return delivered.empty() ? story.moments.size() : delivered.front();
  };
  std::stable_sort(transits.begin(), transits.end(), [&](std::size_t a, std::size_t b) {
    return std::pair(arrival(a), fate_of(story.transits[a])) <
           std::pair(arrival(b), fate_of(story.transits[b]));
  });
  Parts fates;
  for (std::size_t k = 0; k < transits.size();) {
    const std::string fate = fate_of(story.transits[transits[k]]);
    Parts names;
    for (; k < transits.size() && fate_of(story.transits[transits[k]]) == fate; ++k) {
      names.push_back(heading_for(story, transits[k], arrow));
    }
    fates.push_back(joined(names, " ") + (fate.empty() ? "" : " ") + fate);
  }
  return joined(fates);
}

// "RequestVote t1: a->n2 arrives at 2, b->n3 c->n4 still in flight at the end", one a label.
template <class FateOf>
Parts by_label(const Story& story, const Indices& transits, std::string_view arrow,
               const FateOf& fate_of) {
  Parts labels;
  for (std::size_t k = 0; k < transits.size();) {
    const std::string& label = story.transits[transits[k]].label;
    Indices same;
    for (; k < transits.size() && story.transits[transits[k]].label == label; ++k) {
      same.push_back(transits[k]);
    }
    labels.push_back(label + ": " + by_fate(story, same, arrow, fate_of));
  }
  return labels;
}

class Notes {
 public:
  Notes(const Story& story, std::size_t moment, const NoteOptions& options)
      : story_(story), k_(moment), moment_(story.moments[moment]), options_(options) {}

  std::vector<Note> all() {
    add_arrivals();
    add_sent();
    add_lost();
    add_links();
    for (const std::string& remark : moment_.remarks) add(Note::Kind::remark, remark);
    if (options_.is_full) {
      for (const std::string& change : moment_.changes) add(Note::Kind::log, change);
      for (const std::string& line : moment_.log) add(Note::Kind::log, "log: " + line);
      add_in_flight();
    }
    add_properties();
    return std::move(notes_);
  }

 private:
  void add(Note::Kind kind, std::string text) { notes_.push_back({kind, std::move(text)}); }

  void add_arrivals() {
    for (const std::size_t t : moment_.delivered) {
      const Transit& transit = story_.transits[t];
      Parts parts;
      if (transit.sent < options_.from)
        parts.push_back(fmt::format("was sent at {}", transit.sent));
      if (transit.delivered.front() != k_) {
        const auto end = std::find(transit.delivered.begin(), transit.delivered.end(), k_);
        parts.push_back(
            fmt::format("arrives again, after {}", enumerated({transit.delivered.begin(), end})));
      }
      if (!parts.empty()) add(Note::Kind::message, letter_of(t) + " " + joined(parts));
    }
  }

  void add_sent() {
    Indices fresh;
    Indices again;
    Indices lost;
    Indices refused;
    const auto& cut = moment_.failed_links;
    for (const std::size_t t : moment_.sent) {
      const Transit& transit = story_.transits[t];
      const bool is_cut =
          std::count(cut.begin(), cut.end(), std::pair(transit.from, transit.to)) > 0;
      Indices& ended = is_cut ? lost : refused;
      (transit.sent != k_ ? again : transit.lost == k_ ? ended : fresh).push_back(t);
    }
    const auto since = [](const Transit& t) { return fmt::format("(in flight since {})", t.sent); };
    const auto nothing = [](const Transit&) { return std::string(); };
    for (const std::string& part : by_label(story_, fresh, options_.arrow, fate_text)) {
      add(Note::Kind::message, "sends " + part);
    }
    for (const std::string& part : by_label(story_, again, options_.arrow, since)) {
      add(Note::Kind::message, "resends " + part);
    }
    for (const std::string& part : by_label(story_, lost, options_.arrow, nothing)) {
      add(Note::Kind::link, "sends over a failed link (lost): " + part);
    }
    const bool has_queues =
        std::any_of(story_.settings.begin(), story_.settings.end(), [](const auto& setting) {
          return setting.first == "network" && setting.second == Value{std::string("fifo")};
        });
    const std::string_view whom = has_queues ? "into a full queue" : "to a server that is down";
    for (const std::string& part : by_label(story_, refused, options_.arrow, nothing)) {
      add(Note::Kind::link, fmt::format("sends {} (lost): {}", whom, part));
    }
  }

  void add_lost() {
    Parts parts;
    for (const std::size_t t : moment_.lost) {
      const Transit& transit = story_.transits[t];
      if (transit.sent == k_) continue;
      parts.push_back(message_text(story_, t, options_.arrow));
      if (!transit.delivered.empty()) parts.back() += " (arrived before)";
    }
    if (!parts.empty()) add(Note::Kind::link, "lost on the way: " + joined(parts));
  }

  void add_links() {
    const std::string before = k_ == 0 ? "" : story_.moments[k_ - 1].failed_links_text;
    if (moment_.failed_links_text == before && !options_.is_full) return;
    if (!moment_.failed_links_text.empty()) {
      add(Note::Kind::link, "links have failed: " + moment_.failed_links_text);
    } else if (!before.empty()) {
      add(Note::Kind::link, "all links work again");
    }
  }

  void add_in_flight() {
    Parts parts;
    for (const std::size_t t : moment_.in_flight) {
      parts.push_back(message_text(story_, t, options_.arrow));
    }
    add(Note::Kind::message, "in flight: " + (parts.empty() ? "nothing" : joined(parts)));
  }

  // "violated: a; witnessed: b, c": those whose standing changed, or all of them.
  void add_properties() {
    std::vector<std::pair<std::string, Parts>> groups;
    std::string alarm;
    for (std::size_t p = 0; p < story_.properties.size(); ++p) {
      const std::string standing = standing_text(p);
      if (standing.empty()) continue;
      if (p == 0 && (standing == violated || standing == witnessed)) {
        alarm = story_.properties[p] + (standing == violated ? " IS VIOLATED" : " IS WITNESSED");
        continue;
      }
      auto group = std::find_if(groups.begin(), groups.end(),
                                [&](const auto& one) { return one.first == standing; });
      if (group == groups.end()) group = groups.insert(group, {standing, {}});
      group->second.push_back(story_.properties[p]);
    }
    Parts texts;
    for (const auto& [standing, names] : groups) texts.push_back(standing + ": " + joined(names));
    if (!texts.empty()) add(Note::Kind::property, joined(texts, "; "));
    if (!alarm.empty()) add(Note::Kind::alarm, alarm);
  }

  // Empty for nothing new.
  [[nodiscard]] std::string standing_text(std::size_t p) const {
    const Standing now = moment_.properties[p];
    const bool is_reach = now == Standing::witnessed || now == Standing::open;
    const Standing usual = is_reach ? Standing::open : Standing::holds;
    const Standing before = k_ == 0 ? usual : story_.moments[k_ - 1].properties[p];
    if (now == before) return options_.is_full ? standing_at(story_, k_, p) : "";
    switch (now) {
      case Standing::violated: return violated;
      case Standing::witnessed: return witnessed;
      case Standing::open: return "not witnessed yet";
      case Standing::holds: break;
    }
    return "holds again";
  }

  static constexpr const char* violated = "violated";
  static constexpr const char* witnessed = "witnessed";

  const Story& story_;
  std::size_t k_;
  const Moment& moment_;
  const NoteOptions& options_;
  std::vector<Note> notes_;
};

}  // namespace

std::string letter_of(std::size_t transit) {
  std::string letters;
  for (std::size_t rest = transit + 1; rest > 0; rest = (rest - 1) / 26) {
    letters.insert(letters.begin(), static_cast<char>('a' + (rest - 1) % 26));
  }
  return letters;
}

std::string message_text(const Story& story, std::size_t transit, std::string_view arrow) {
  const Transit& t = story.transits[transit];
  std::string label = t.label;
  constexpr std::size_t unbroken_max = 50;
  for (std::size_t at = 0;
       t.label.size() <= unbroken_max && (at = label.find(' ', at)) != std::string::npos;) {
    label.replace(at, 1, no_break_space);
  }
  return fmt::format("{1}{0}{2}{0}{3}{4}{5}", no_break_space, letter_of(transit), label,
                     story.lanes[t.from].name, arrow, story.lanes[t.to].name);
}

std::string fate_text(const Transit& transit) {
  if (!transit.delivered.empty()) return "arrives at " + enumerated(transit.delivered);
  if (transit.lost) return fmt::format("lost at {}", *transit.lost);
  return "still in flight at the end";
}

std::vector<Note> notes_on(const Story& story, std::size_t moment, const NoteOptions& options) {
  return Notes(story, moment, options).all();
}

std::optional<std::size_t> decisive_moment(const Story& story) {
  for (std::size_t k = 0; k < story.moments.size(); ++k) {
    const auto& standings = story.moments[k].properties;
    if (standings.empty()) continue;
    if (standings[0] == Standing::violated || standings[0] == Standing::witnessed) return k;
  }
  return std::nullopt;
}

std::string heading_of(const Story& story) {
  const std::string says = "it" + claim_of(story).substr(story.property.size());
  const std::size_t last = story.length();
  if (const auto decisive = decisive_moment(story)) {
    const std::size_t k = *decisive;
    const Standing standing = story.moments[k].properties[0];
    const std::string what = fmt::format("{} is {}", story.property, standing_name(standing));
    if (k < last) {
      return fmt::format("A run of {}; {} at {}: {}", steps_text(last), what, k, says);
    }
    const std::string_view when = standing == Standing::violated ? "in" : "after";
    if (story.is_another) return fmt::format("Another way: {} {} {}.", what, when, steps_text(k));
    return fmt::format("{} {} {}: {}", what, when, steps_text(k - story.losses, story.losses),
                       says);
  }
  return fmt::format("A run of {}, in which {} {}: {}", steps_text(last), story.property,
                     story.kind == PropertyKind::reachable ? "is not witnessed" : "holds", says);
}

std::string claim_of(const Story& story) {
  return fmt::format("{} says that {}{}.", story.property,
                     story.kind == PropertyKind::reachable ? "this can happen: " : "",
                     story.sentence);
}

std::vector<std::string> closing_texts(const Story& story) {
  const Explanation& explanation = story.explanation;
  std::vector<std::string> texts;
  Indices unneeded;
  for (std::size_t k = 1; k <= story.length(); ++k) {
    if (!is_needed(story, k)) unneeded.push_back(k);
  }
  if (!unneeded.empty()) {
    const std::string_view end = story.kind == PropertyKind::reachable ? "witness" : "violation";
    texts.push_back(
        fmt::format("The proof does not need step{} {}{}.", unneeded.size() == 1 ? "" : "s",
                    enumerated(unneeded),
                    explanation.is_slice_verified
                        ? fmt::format(": the other steps alone, replayed, lead to a {}", end)
                        : " (which no replay has verified)"));
  }
  if (explanation.shortest) {
    const ShortestCount& count = *explanation.shortest;
    const std::string_view found =
        story.kind == PropertyKind::reachable ? "witness" : "counterexample";
    const std::string_view plural = story.kind == PropertyKind::reachable ? "es" : "s";
    const bool is_one = count.paths == "1";
    std::string text =
        fmt::format("There {} {} shortest {}{} (of {} step{})", is_one ? "is" : "are", count.paths,
                    found, is_one ? "" : plural, story.length(), story.length() == 1 ? "" : "s");
    if (count.paths != count.paths_up_to_naming) {
      text += fmt::format(", {} up to renaming the servers", count.paths_up_to_naming);
    }
    texts.push_back(text + ".");
  }
  return texts;
}

std::string_view standing_name(Standing standing) {
  switch (standing) {
    case Standing::holds: break;
    case Standing::violated: return "violated";
    case Standing::witnessed: return "witnessed";
    case Standing::open: return "open";
  }
  return "holds";
}

std::string standing_at(const Story& story, std::size_t moment, std::size_t property) {
  const Standing now = story.moments[moment].properties.at(property);
  const std::string name =
      now == Standing::open ? "not witnessed yet" : std::string(standing_name(now));
  const bool is_of_states =
      property < story.kinds.size() && story.kinds[property] == PropertyKind::invariant;
  if (is_of_states || now == Standing::holds || now == Standing::open) return name;
  std::size_t since = moment;
  while (since > 0 && story.moments[since - 1].properties.at(property) == now) --since;
  return since == moment ? name : fmt::format("{} at step {}", name, since);
}

bool is_needed(const Story& story, std::size_t moment) {
  const std::vector<bool>& needed = story.explanation.is_needed;
  return moment == 0 || moment > needed.size() || needed[moment - 1];
}

std::string verdict_words(const Story& story) {
  if (!story.headline.empty()) return story.headline;
  // The run of a timeline goes on until the overlap has ended.
  const Moment& moment =
      story.moments[story.timeline ? decisive_moment(story).value_or(0) : story.length()];
  const Standing last = moment.properties.empty() ? Standing::holds : moment.properties[0];
  const std::string steps = steps_text(story.length() - story.losses, story.losses);
  switch (last) {
    case Standing::violated: return fmt::format("{} is violated in {}", story.property, steps);
    case Standing::witnessed: return fmt::format("{} is reached in {}", story.property, steps);
    case Standing::holds: return fmt::format("{} holds throughout {}", story.property, steps);
    case Standing::open: break;
  }
  return fmt::format("{} is not reached in {}", story.property, steps);
}

std::string diagram_description(const Story& story) {
  std::vector<std::string> names;
  for (const Lane& lane : story.lanes) names.push_back(lane.name);
  std::string text =
      fmt::format("A space-time diagram of {}, time downward.", fmt::join(names, ", "));
  for (std::size_t k = 1; k < story.moments.size(); ++k) {
    text += fmt::format(" Step {}: {}", k, story.moments[k].action);
    for (const std::string& remark : story.moments[k].remarks) text += "; " + remark;
    text += ".";
  }
  return text;
}

}  // namespace scrutineer
