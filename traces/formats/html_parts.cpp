#include "traces/formats/html_parts.h"

#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "traces/formats/diagram/svg.h"
#include "traces/formats/notes.h"
#include "traces/text/escaping.h"

namespace scrutineer::html {
namespace {

// The sentence with every step that it cites as a link: "step 5", "steps 2, 3 and 7". Steps that it
// cites without a name follow.
std::string sentence_text(const Sentence& sentence, const std::string& page) {
  static const RE2 list_form(R"((?s)(.*?)(\bsteps? \d+(?:, \d+)*(?: and \d+)?))", RE2::Latin1);
  static const RE2 number_form(R"((\D*)(\d+))");
  std::set<std::string> unnamed;
  for (const std::size_t step : sentence.steps) unnamed.insert(fmt::format("{}", step));
  const std::set<std::string> cited = unnamed;
  const auto link = [&](const std::string& step, const std::string& text) {
    if (!cited.contains(step)) return text;
    unnamed.erase(step);
    return fmt::format("<a href=\"{}#step-{}\">{}</a>", markup_text(page), step, text);
  };
  std::string result;
  re2::StringPiece rest = sentence.text;
  for (std::string before, list; RE2::Consume(&rest, list_form, &before, &list);) {
    result += markup_text(before);
    re2::StringPiece names = list;
    for (std::string step; RE2::Consume(&names, number_form, &before, &step);) {
      const bool is_one = before == "step ";  // then the word is a part of the link
      result += is_one ? link(step, before + step) : before + link(step, step);
    }
  }
  result += markup_text(std::string(rest));
  while (!unnamed.empty()) {
    const std::string step = *unnamed.begin();
    result += " " + link(step, "step " + step);
  }
  return result;
}

// Whether the story's own property is decided here for the first time.
bool is_decisive(const Story& story, std::size_t moment) {
  const auto is_decided = [&](std::size_t k) {
    const Standing standing = story.moments[k].properties.at(0);
    return standing == Standing::violated || standing == Standing::witnessed;
  };
  return is_decided(moment) && (moment == 0 || !is_decided(moment - 1));
}

std::string classes_of(const Story& story, std::size_t moment, std::string_view base) {
  std::string classes(base);
  if (is_decisive(story, moment)) classes += " decisive";
  if (!is_needed(story, moment)) classes += " spare";
  return classes;
}

std::string causes_text(const Story& story, std::size_t moment) {
  if (moment == 0 || moment > story.explanation.causes.size()) return "";
  return fmt::format("{}", fmt::join(story.explanation.causes[moment - 1], " "));
}

// A field before and after, or only as it is.
std::string field_cell(const Story& story, std::size_t moment, std::size_t lane, std::size_t f) {
  const std::string& now = story.moments[moment].lanes[lane].fields[f];
  const std::string& before = story.moments[moment == 0 ? 0 : moment - 1].lanes[lane].fields[f];
  const auto shown = [](const std::string& text) {
    return text.empty() ? std::string("\xE2\x80\x93") : markup_text(text);
  };
  if (now == before) return fmt::format("<span class=\"same\">{}</span>", shown(now));
  return fmt::format("<del>{}</del> \xE2\x86\x92 <ins>{}</ins>", shown(before), shown(now));
}

std::string lane_head(const Story& story, std::size_t moment, std::size_t lane) {
  const LaneState& state = story.moments[moment].lanes[lane];
  return fmt::format("<tr data-lane=\"{}\"><th class=\"lane-name {}\" scope=\"row\">{}</th>", lane,
                     diagram::lane_class(state.rank, state.is_up),
                     markup_text(story.lanes[lane].name));
}

// Lanes of one kind, the servers, share the columns of a table; one of another kind (a store) has a
// row in which each field has its name.
std::string lanes_table(const Story& story, std::size_t moment) {
  const std::vector<std::string>& columns = story.lanes[0].fields;
  std::string text = "<table>\n<thead><tr><th></th>";
  for (const std::string& name : columns) {
    text += fmt::format("<th scope=\"col\">{}</th>", markup_text(name));
  }
  text += "</tr></thead>\n<tbody>\n";
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    const std::vector<std::string>& names = story.lanes[lane].fields;
    const bool has_columns = names == columns;
    text += lane_head(story, moment, lane);
    if (!has_columns) text += fmt::format("<td colspan=\"{}\">", columns.size());
    for (std::size_t f = 0; f < names.size(); ++f) {
      const std::string cell = field_cell(story, moment, lane, f);
      text += has_columns
                  ? fmt::format("<td>{}</td>", cell)
                  : fmt::format("<span class=\"field\">{} {}</span> ", markup_text(names[f]), cell);
    }
    text += has_columns ? "</tr>\n" : "</td></tr>\n";
  }
  return text + "</tbody>\n</table>\n";
}

std::string notes_list(const Story& story, std::size_t moment) {
  std::string text;
  for (const std::size_t t : story.moments[moment].delivered) {
    text +=
        fmt::format("<li>delivers {}, sent at step {}</li>\n",
                    markup_text(message_text(story, t, "\xE2\x86\x92")), story.transits[t].sent);
  }
  for (const Note& note : notes_on(story, moment, {.arrow = "\xE2\x86\x92"})) {
    if (note.kind == Note::Kind::property) continue;  // see `standings`
    const bool is_remark = note.kind == Note::Kind::remark || note.kind == Note::Kind::alarm;
    text += fmt::format("<li{}>{}</li>\n", is_remark ? " class=\"remark\"" : "",
                        markup_text(note.text));
  }
  return text.empty() ? "" : "<ul>\n" + text + "</ul>\n";
}

// What fails, what was reached, what is still to come; the rest is only counted.
std::string standings(const Story& story, std::size_t moment) {
  std::map<std::string, std::vector<std::string>> names;
  for (std::size_t p = 0; p < story.properties.size(); ++p) {
    names[standing_at(story, moment, p)].push_back(story.properties[p]);
  }
  const std::size_t holding = names["holds"].size();
  names.erase("holds");
  std::string text = "<ul class=\"standings\">\n";
  for (const auto& [standing, those] : names) {
    const bool is_open = standing.starts_with("not ");
    text += fmt::format("<li class=\"{}\">{}: {}</li>\n",
                        is_open ? "open" : standing.substr(0, standing.find(' ')), standing,
                        markup_text(fmt::format("{}", fmt::join(those, ", "))));
  }
  if (holding > 0) {
    text += fmt::format("<li>{} {} {}</li>\n", names.empty() ? "all" : "the other", holding,
                        holding == 1 ? "holds" : "hold");
  }
  return text + "</ul>\n";
}

std::string outlook_table(const Explanation& explanation) {
  if (explanation.outlook.empty()) return "";
  std::string text =
      "<h2>How near it was</h2>\n<table><thead><tr><th>after step</th><th>shortest way to it</th>"
      "<th>next states from which it can be reached</th></tr></thead>\n<tbody>\n";
  for (std::size_t k = 0; k < explanation.outlook.size(); ++k) {
    const Outlook& outlook = explanation.outlook[k];
    text += fmt::format("<tr><td>{}</td><td>{}</td><td>{}{} of {}</td></tr>\n", k, outlook.distance,
                        outlook.is_exact ? "" : "at least ", outlook.doomed, outlook.successors);
  }
  return text + "</tbody></table>\n";
}

}  // namespace

std::string why(const Story& story, const std::string& page) {
  const Explanation& explanation = story.explanation;
  std::string text = "<section class=\"why\">\n";
  if (!explanation.proof.empty()) {
    text += "<h2>Why</h2>\n<ol>\n";
    for (const Sentence& sentence : explanation.proof) {
      text += fmt::format("<li>{}</li>\n", sentence_text(sentence, page));
    }
    text += "</ol>\n";
  }
  if (explanation.broken_rule) {
    text += fmt::format("<p class=\"rule\"><strong>The rule.</strong> {}</p>\n",
                        sentence_text(*explanation.broken_rule, page));
  }
  if (explanation.contrast) {
    text += fmt::format("<p><strong>The same schedule under the rule.</strong> {} {}</p>\n",
                        markup_text(explanation.contrast->difference),
                        markup_text(explanation.contrast->consequence));
  }
  for (const std::string& closing : closing_texts(story)) {
    text += fmt::format("<p class=\"aside\">{}</p>\n", markup_text(closing));
  }
  return text + outlook_table(explanation) + "</section>\n";
}

std::string step_card(const Story& story, std::size_t moment) {
  const Moment& m = story.moments[moment];
  std::string tags;
  if (m.is_fault) tags += " <span class=\"tag\">fault</span>";
  if (!is_needed(story, moment)) tags += " <span class=\"tag\">not needed by the proof</span>";
  return fmt::format(
      "<article class=\"{}\" id=\"step-{}\" data-moment=\"{}\" data-causes=\"{}\" "
      "data-action=\"{}\">\n<h3><a href=\"#step-{}\">{}</a>{}{}</h3>\n{}{}{}</article>\n",
      classes_of(story, moment, "step"), moment, moment, causes_text(story, moment),
      markup_text(m.action), moment, moment, markup_text(m.action), tags, notes_list(story, moment),
      lanes_table(story, moment), standings(story, moment));
}

std::string changes_table(const Story& story) {
  std::string text = "<table>\n<thead><tr><th scope=\"col\">step</th><th scope=\"col\">action</th>";
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    text += fmt::format("<th scope=\"col\" data-lane=\"{}\">{}</th>", lane,
                        markup_text(story.lanes[lane].name));
  }
  text += "<th scope=\"col\">what else</th></tr></thead>\n<tbody>\n";
  for (std::size_t k = 0; k < story.moments.size(); ++k) {
    const Moment& m = story.moments[k];
    text += fmt::format(
        "<tr class=\"{}\" data-moment=\"{}\"><td><a href=\"#step-{}\">{}</a></td>"
        "<td class=\"mono\">{}</td>",
        classes_of(story, k, "change"), k, k, k, markup_text(m.action));
    for (std::size_t lane = 0; lane < m.lanes.size(); ++lane) {
      const bool is_shown = k == 0 || m.lanes[lane].is_changed;
      const std::string brief = with_lost(
          markup_text(m.lanes[lane].brief), m.lanes[lane].lost,
          [](const std::string& entry) { return "<del>" + markup_text(entry) + "</del>"; });
      text += fmt::format("<td data-lane=\"{}\">{}</td>", lane, is_shown ? brief : "");
    }
    text += "<td>";
    for (const Note& note : notes_on(story, k, {.arrow = "\xE2\x86\x92"})) {
      text += fmt::format("<span class=\"line\">{}</span>", markup_text(note.text));
    }
    text += "</td></tr>\n";
  }
  return text + "</tbody>\n</table>\n";
}

std::string setting_text(const NamedValue& setting) {
  std::string value;
  if (const auto* number = std::get_if<std::int64_t>(&setting.second.form)) {
    value = fmt::format("{}", *number);
  } else if (const auto* truth = std::get_if<bool>(&setting.second.form)) {
    value = *truth ? "true" : "false";
  } else if (const auto* text = std::get_if<std::string>(&setting.second.form)) {
    value = *text;
  }
  return fmt::format("{} = {}", setting.first, value);
}

}  // namespace scrutineer::html
