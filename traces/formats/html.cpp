// A story as one page: the space-time diagram, the steps to go through, the proof, every change.
//
// The page is whole without scripts: all steps stand below each other, and the filter of lanes is a
// rule of the style sheet. The script (`report/report.js`) only shows one step at a time and marks
// it in the picture. Nothing is loaded from anywhere, and the page's own policy forbids it. It is
// XHTML in the form of HTML 5, so that a checker of XML can hold it to be well-formed.
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "traces/formats/diagram/diagram.h"
#include "traces/formats/diagram/svg.h"
#include "traces/formats/format_list.h"
#include "traces/formats/html.h"
#include "traces/formats/html_details.h"
#include "traces/formats/html_shapes.h"
#include "traces/formats/notes.h"
#include "traces/formats/source.h"
#include "traces/formats/table_rows.h"
#include "traces/text/escaping.h"

namespace scrutineer {
namespace {

// Hides what belongs to a lane whose box is not ticked; an element of two lanes goes with either.
std::string filter_style(const Story& story) {
  std::string style;
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    style += fmt::format(
        "body:has(#lane-{0}:not(:checked)) [data-lane~=\"{0}\"] {{ display: none; }}\n", lane);
  }
  return style;
}

// Styles and the script stand in the page; `unsafe-inline` allows these and, with everything else
// forbidden, nothing that could leave the page.
std::string page_start(const Story& story, const std::string& title) {
  return fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\" xmlns=\"http://www.w3.org/1999/xhtml\">\n<head>\n"
      "<meta charset=\"utf-8\"/>\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
      "style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:\"/>\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
      "<meta name=\"generator\" content=\"{}\"/>\n<title>{}</title>\n"
      "<link rel=\"icon\" href=\"data:,\"/>\n"
      "<style>\n{}{}{}</style>\n</head>\n",
      markup_text(story.program), markup_text(title), diagram_style(), report_style(),
      std::string(story.is_of_code ? finding_style() : "") + filter_style(story));
}

std::string parent_text(const std::optional<ParentPage>& parent) {
  if (!parent) return "";
  std::string text = fmt::format("<p class=\"parent\"><a href=\"{}\">\xE2\x86\x90 {}</a>",
                                 markup_text(parent->address), markup_text(parent->title));
  for (const std::string& note : parent->notes) {
    text += fmt::format(" <span>{}</span>", markup_text(note));
  }
  return text + "</p>\n";
}

// A description ends with the settings that were changed, and the bounds have them all.
std::string bounds_paragraph(const Story& story) {
  static const RE2 changed_settings(R"((^|;? )with [\w.]+=.*$)");
  std::string own = story.description;
  RE2::Replace(&own, changed_settings, "");
  return fmt::format("<p>{}</p>\n",
                     markup_text(own.empty() ? "within " + story.bounds
                                             : fmt::format("{}; within {}", own, story.bounds)));
}

std::string nodes_paragraph(const Story& story) {
  std::string text = "<p class=\"nodes\">In the end:";
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    const LaneState& state = story.moments.back().lanes[lane];
    text += fmt::format(" <span class=\"lane-name {}\"><b>{}</b> {}</span>",
                        diagram::lane_class(state.rank, state.is_up),
                        markup_text(story.lanes[lane].name), markup_text(state.tone));
  }
  return text + "</p>\n";
}

std::string page_head(const Story& story, const std::string& title,
                      const std::optional<ParentPage>& parent) {
  return fmt::format(
      "<header class=\"page-head\">\n{}<h1>{}</h1>\n<p class=\"claim\">{}</p>\n{}</header>\n",
      parent_text(parent), markup_text(title), markup_text(claim_of(story)),
      story.is_of_code ? nodes_paragraph(story) : bounds_paragraph(story));
}

std::string filter(const Story& story) {
  std::string text = "<fieldset class=\"tools\"><legend>Show</legend>\n";
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    text += fmt::format(
        "<label><input type=\"checkbox\" id=\"lane-{}\" checked=\"checked\"/>{}</label>\n", lane,
        markup_text(story.lanes[lane].name));
  }
  return text + "</fieldset>\n";
}

std::string picture(const Story& story, const diagram::Diagram& drawn) {
  const auto svg = [&](std::string_view classes, int y, int height, const std::string& elements) {
    return fmt::format(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"diagram{0}\" width=\"{1}\" "
        "height=\"{3}\" viewBox=\"0 {2} {1} {3}\" role=\"img\" aria-label=\"{4}\">\n{5}</svg>\n",
        classes, drawn.width, y, height,
        markup_text(classes.empty() ? diagram_description(story) : std::string("lanes")), elements);
  };
  return fmt::format("<div class=\"picture\">\n{}<div class=\"wide\">\n{}{}</div>\n</div>\n",
                     filter(story), svg(" heads", 0, drawn.head_height, diagram::draw_head(drawn)),
                     svg("", drawn.head_height, drawn.height - drawn.head_height,
                         diagram::draw_body(drawn, story, "")));
}

std::string margin_list(const std::vector<std::string>& margins) {
  if (margins.empty()) return "";
  std::string text = "<section class=\"margins\"><h2>Margins</h2>\n<ul>\n";
  for (const std::string& one : margins) text += fmt::format("<li>{}</li>\n", markup_text(one));
  return text + "</ul></section>\n";
}

std::string stepper() {
  return "<div class=\"stepper\">\n"
         "<button type=\"button\" data-go=\"first\" aria-label=\"first step\">\xC2\xAB</button>\n"
         "<button type=\"button\" data-go=\"back\" aria-label=\"step back\">\xE2\x80\xB9</button>\n"
         "<button type=\"button\" data-go=\"forth\" aria-label=\"step forth\">\xE2\x80\xBA"
         "</button>\n"
         "<button type=\"button\" data-go=\"last\" aria-label=\"last step\">\xC2\xBB</button>\n"
         "<span class=\"position\"></span>\n"
         "<span class=\"keys\"><kbd>\xE2\x86\x90</kbd> <kbd>\xE2\x86\x92</kbd></span>\n</div>\n"
         "<p id=\"status\" class=\"hint\" aria-live=\"polite\"></p>\n";
}

std::string below(const Story& story) {
  return fmt::format(
      "<section class=\"below\"><h2>All changes</h2>\n<div class=\"changes\">\n{}</div>\n"
      "<p class=\"aside\">{}</p></section>\n"
      "<section class=\"below\"><h2>The trace file</h2>\n<p class=\"aside\">Saved as FILE, it is "
      "what the command <code>replay</code> reads.</p>\n<details><summary>Show it</summary>"
      "<pre>{}</pre></details></section>\n",
      html::changes_table(story), markup_text(cells_key(story, false, true)),
      markup_text(story.document()));
}

}  // namespace

std::string render_html(const Story& story, const RenderOptions& options) {
  const Story pictured = html::pictured(story);
  const diagram::Diagram drawn = diagram::lay_out(pictured, options);
  const std::string title = fmt::format("{}: {}", story.variant, verdict_words(story));
  const bool is_good = story.kind == PropertyKind::reachable;
  const DetailsOfSteps details = story.details();
  std::string page = page_start(story, title);
  page += fmt::format("<body{}>\n{}", is_good ? " class=\"good\"" : "",
                      page_head(story, title, options.parent));
  page += "<main>\n";
  page += html::shapes_section(story);
  if (story.is_of_code) page += html::finding(story) + margin_list(story.margins);
  page += fmt::format("<div class=\"board\" id=\"board\" style=\"--natural: {}px\">\n{}",
                      drawn.width, picture(pictured, drawn));
  page += "<div class=\"panel\">\n" + stepper() + (story.is_of_code ? "" : html::why(story));
  for (std::size_t k = options.first(story); k <= options.last(story); ++k) {
    page += html::step_card(story, details, k);
  }
  page += "</div>\n</div>\n" + below(story);
  if (story.is_of_code)
    page += "<section class=\"below\"><h2>Bounds</h2>\n" + bounds_paragraph(story) + "</section>\n";
  page += "</main>\n";
  // In XML a script is text like any other: its signs must not be markup.
  return page + fmt::format("<script>\n//<![CDATA[\n{}//]]>\n</script>\n</body>\n</html>\n",
                            report_script());
}

}  // namespace scrutineer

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

std::string classes_of(const Story& story, std::size_t moment, std::string_view base) {
  std::string classes(base);
  if (decisive_moment(story) == moment) classes += " decisive";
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
// row in which each field has its name. So have all, where the card has no room for the columns.
std::string lanes_table(const Story& story, std::size_t moment) {
  const std::vector<std::string>& columns = story.lanes[0].fields;
  constexpr std::size_t characters_max = 44;
  std::string heads;
  std::size_t characters = 0;
  for (const std::string& name : columns) {
    heads += fmt::format("<th scope=\"col\">{}</th>", markup_text(name));
    characters += name.size() + 1;
  }
  const bool has_room = characters <= characters_max;
  std::string text = "<table>\n";
  if (has_room) text += "<thead><tr><th></th>" + heads + "</tr></thead>\n";
  text += "<tbody>\n";
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    const std::vector<std::string>& names = story.lanes[lane].fields;
    const bool has_columns = has_room && names == columns;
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

std::string lines_block(std::string_view label, const std::vector<std::string>& lines) {
  if (lines.empty()) return "";
  return fmt::format("<pre aria-label=\"{}\">{}</pre>\n", label,
                     markup_text(fmt::format("{}", fmt::join(lines, "\n"))));
}

// The actions of ordinary code have the runtime's names, such as "wake(n1)".
std::string step_title(const Story& story, const Moment& moment) {
  if (!story.has_sites || !moment.actor || moment.event.empty() || !moment.delivered.empty())
    return moment.caption();
  return fmt::format("{}: {}", story.lanes[*moment.actor].name, moment.event);
}

// The state of a hand-written node is in the user's own words. Code that names its lines runs on a
// runtime, whose state is full of frames and references.
std::string state_changes(const Story& story, const Moment& moment) {
  const std::string lines = lines_block("what the step changed", moment.changes);
  if (lines.empty() || !story.has_sites) return lines;
  return "<details class=\"raw\"><summary>Raw changes of the state</summary>\n" + lines +
         "</details>\n";
}

std::string source_block(const Story& story, const std::optional<Site>& site) {
  if (!site) return "";
  std::string text = "<div class=\"source\">\n";
  for (const Listing& listing : listings_of(story, *site)) {
    text += fmt::format("<p>{}</p>\n", markup_text(listing.heading));
    std::string rows;
    for (const auto& [row, is_marked] : listing.rows) {
      rows += (is_marked ? "<mark>" + markup_text(row) + "</mark>" : markup_text(row)) + "\n";
    }
    if (!rows.empty()) text += "<pre tabindex=\"0\">" + rows + "</pre>\n";
  }
  return text + "</div>\n";
}

// What fails, what was reached, what is still to come; the rest is only counted.
std::string standings(const Story& story, std::size_t moment) {
  std::map<std::pair<std::string, Standing>, std::vector<std::string>> names;
  std::size_t holding = 0;
  for (std::size_t p = 0; p < story.properties.size(); ++p) {
    const Standing standing = story.moments[moment].properties.at(p);
    if (standing == Standing::holds) {
      ++holding;
    } else {
      names[{standing_at(story, moment, p), standing}].push_back(story.properties[p]);
    }
  }
  std::string text = "<ul class=\"standings\">\n";
  for (const auto& [group, those] : names) {
    const auto& [label, standing] = group;
    text += fmt::format("<li class=\"{}\">{}: {}</li>\n", standing_name(standing), label,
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
      "<h2>How close it was</h2>\n<table><thead><tr><th>after step</th><th>shortest way to "
      "it</th><th>next states from which it can be reached</th></tr></thead>\n<tbody>\n";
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

std::string finding(const Story& story, const std::string& page) {
  return fmt::format("<div class=\"finding\">\n{}{}</div>\n",
                     story.timeline ? timeline(story, page) : why(story, page),
                     source_block(story, story.explanation.site));
}

Story pictured(Story story) {
  for (Moment& moment : story.moments) {
    if (story.is_of_code) moment.remarks.clear();
  }
  return story;
}

std::string step_card(const Story& story, const DetailsOfSteps& details, std::size_t moment) {
  const Moment& m = story.moments[moment];
  std::string tags;
  if (m.is_fault) tags += " <span class=\"tag\">fault</span>";
  if (!is_needed(story, moment)) tags += " <span class=\"tag\">not needed by the proof</span>";
  const std::string own =
      fields_table(story, details, moment) + waits_table(story, details, moment);
  const std::string notes = notes_list(story, moment);
  const std::string lanes = lanes_table(story, moment);
  // A step of code begins with the user's own names. Its notes are longer, and say much the same.
  const std::string parts = story.is_of_code
                                ? own + "<h4>What the properties see</h4>\n" + lanes +
                                      (notes.empty() ? "" : "<h4>Messages and notes</h4>\n" + notes)
                                : notes + lanes;
  return fmt::format(
      "<article class=\"{}\" id=\"step-{}\" data-moment=\"{}\" data-causes=\"{}\" "
      "data-action=\"{}\">\n<h3><a href=\"#step-{}\">{}</a>{}{}</h3>\n{}{}{}{}</article>\n",
      classes_of(story, moment, "step"), moment, moment, causes_text(story, moment),
      markup_text(m.caption()), moment, moment, markup_text(step_title(story, m)), tags,
      source_block(story, m.site), parts,
      lines_block("the program's log", m.log) + state_changes(story, m), standings(story, moment));
}

std::string changes_table(const Story& story) {
  std::string text = "<table>\n<thead><tr><th scope=\"col\">step</th><th scope=\"col\">action</th>";
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    text += fmt::format("<th scope=\"col\" data-lane=\"{}\">{}</th>", lane,
                        markup_text(story.lanes[lane].name));
  }
  text += fmt::format("<th scope=\"col\">{}</th></tr></thead>\n<tbody>\n",
                      story.is_of_code ? "where" : "what else");
  for (std::size_t k = 0; k < story.moments.size(); ++k) {
    const Moment& m = story.moments[k];
    text += fmt::format(
        "<tr class=\"{}\" data-moment=\"{}\"><td><a href=\"#step-{}\">{}</a></td>"
        "<td class=\"mono\">{}</td>",
        classes_of(story, k, "change"), k, k, k, markup_text(m.caption()));
    for (std::size_t lane = 0; lane < m.lanes.size(); ++lane) {
      const bool is_shown = k == 0 || m.lanes[lane].is_changed || !m.lanes[lane].is_read.empty();
      const bool is_whole = k == 0 || !story.lanes[lane].leading;
      const std::string brief = with_lost(
          markup_text(is_whole ? m.lanes[lane].brief : m.lanes[lane].change), m.lanes[lane].lost,
          [](const std::string& entry) { return "<del>" + markup_text(entry) + "</del>"; });
      text += fmt::format("<td data-lane=\"{}\">{}</td>", lane, is_shown ? brief : "");
    }
    text += "<td>" + (m.site ? markup_text(place_text(*m.site)) : "");
    for (const Note& note : notes_on(story, k, {.arrow = "\xE2\x86\x92"})) {
      if (story.is_of_code) break;  // the card of the step has them
      text += fmt::format("<span class=\"line\">{}</span>", markup_text(note.text));
    }
    text += "</td></tr>\n";
  }
  return text + "</tbody>\n</table>\n";
}

}  // namespace scrutineer::html
