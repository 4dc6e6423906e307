// The trace for a comment on GitHub: a table, why it is so, and a diagram that GitHub draws.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/formats/format_list.h"
#include "traces/formats/source.h"
#include "traces/formats/table_rows.h"
#include "traces/text/escaping.h"

namespace scrutineer {
namespace {

std::string cell_text(const TableRow& row, std::size_t lane) {
  if (!row.cells[lane]) return "";
  const std::string text = markdown_text(row.cells[lane]->text);
  return with_lost(row.cells[lane]->rank == 2 ? "**" + text + "**" : text, row.cells[lane]->lost,
                   [](const std::string& entry) { return "~~" + markdown_text(entry) + "~~"; });
}

std::string action_text(const Story& story, const TableRow& row) {
  const std::vector<std::size_t>& delivered = story.moments[row.moment].delivered;
  if (delivered.empty()) return markdown_text(row.action);
  std::vector<std::string> messages;
  for (const std::size_t t : delivered)
    messages.push_back(markdown_text(message_text(story, t, "→")));
  const Moment& moment = story.moments[row.moment];
  const bool crashes = moment.is_fault && !moment.lanes[story.transits[delivered[0]].to].is_up;
  return fmt::format("▶ {}{}", fmt::join(messages, ", "), crashes ? " (crash)" : "");
}

std::string notes_text(const TableRow& row) {
  std::string text;
  for (const Note& note : row.notes) {
    if (!text.empty()) text += "<br>";
    const std::string one = markdown_text(note.text);
    text += note.kind == Note::Kind::alarm ? "**✗ " + one + "**" : one;
  }
  return text;
}

std::string table_text(const Story& story, const RenderOptions& options) {
  std::string text = "| step | action |";
  std::string rule = "|--:|:--|";
  for (const std::size_t lane : shown_lanes(story, options)) {
    text += fmt::format(" {} |", markdown_text(story.lanes[lane].name));
    rule += ":--|";
  }
  text += " what else |\n" + rule + ":--|\n";
  for (const TableRow& row : table_rows(story, options, "→")) {
    text += fmt::format("| {}{}{} | {} |", story.repeats(row.moment) ? "↻ " : "", row.moment,
                        row.is_needed ? "" : "·", action_text(story, row));
    for (std::size_t lane = 0; lane < row.cells.size(); ++lane) {
      text += fmt::format(" {} |", cell_text(row, lane));
    }
    text += fmt::format(" {} |\n", notes_text(row));
  }
  return text;
}

std::string why_text(const Story& story) {
  const Explanation& explanation = story.explanation;
  std::string text;
  if (!explanation.proof.empty()) text += "\n#### Why\n\n";
  for (std::size_t s = 0; s < explanation.proof.size(); ++s) {
    text += fmt::format("{}. {}\n", s + 1, markdown_text(explanation.proof[s].text));
  }
  if (explanation.site) {
    std::string lines;
    for (const Listing& listing : listings_of(story, *explanation.site)) {
      lines += listing.heading + "\n";
      for (const Listing::Row& row : listing.rows) lines += "  " + row.text + "\n";
    }
    text += "\n" + markdown_code(lines, "text");
  }
  if (explanation.broken_rule) {
    text += fmt::format("\n**The rule.** {}\n", markdown_text(explanation.broken_rule->text));
  }
  if (explanation.contrast) {
    const Contrast& contrast = *explanation.contrast;
    text += fmt::format("\n**The same schedule under the rule.** {} {}\n",
                        markdown_text(contrast.difference), markdown_text(contrast.consequence));
  }
  for (const std::string& closing : closing_texts(story)) {
    text += fmt::format("\n{}\n", markdown_text(closing));
  }
  return text;
}

}  // namespace

std::string render_markdown(const Story& story, const RenderOptions& options) {
  std::string text = fmt::format("### {}\n\n", markdown_text(heading_of(story)));
  text += fmt::format("{}{}{}  \nwithin {}\n\n", markdown_code(story.variant),
                      story.description.empty() ? "" : ": ", markdown_text(story.description),
                      markdown_text(story.bounds));
  text += table_text(story, options);
  std::string key = cells_key(story, options.is_full, false);
  const std::string left_out = left_out_text(story, options);
  if (!left_out.empty()) key += " " + left_out;
  if (!key.empty()) text += fmt::format("\n<sub>{}</sub>\n", markdown_text(key));
  text += why_text(story);
  return text + "\n" + markdown_code(render_mermaid(story, {}), "mermaid");
}

}  // namespace scrutineer
