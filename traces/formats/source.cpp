#include "traces/formats/source.h"

#include <algorithm>

#include <fmt/format.h>

#include "model/user_text.h"

namespace scrutineer {
namespace {

std::vector<Listing::Row> listed_rows(const SourceLine& one) {
  std::size_t indent = std::string::npos;
  for (const auto& [number, text] : one.excerpt)
    indent = std::min(indent, text.find_first_not_of(' '));
  std::vector<Listing::Row> rows;
  for (const auto& [number, text] : one.excerpt) {
    const bool is_marked = number == one.line;
    const std::size_t digits = std::to_string(one.excerpt.rbegin()->first).size();
    std::string row = fmt::format("{:>{}} {} {}", number, digits, is_marked ? '>' : '|',
                                  text.substr(std::min(indent, text.size())));
    row.erase(row.find_last_not_of(' ') + 1);
    rows.push_back({std::move(row), is_marked});
  }
  return rows;
}

std::string in_function(const SourceLine& one) {
  return one.function.empty() ? "" : " in " + one.function;
}

}  // namespace

std::string place_text(const SourceLine& one) {
  return fmt::format("{}:{}", printable(one.file), one.line);
}

std::vector<Listing> listings_of(const Story& story, const Site& site) {
  std::vector<Listing> all = {
      {fmt::format("{}: step {}, {}{}{}{}", place_text(site), site.step,
                   story.lanes.at(site.lane).name, in_function(site),
                   site.source_event.empty() ? "" : ": ", site.source_event),
       listed_rows(site)}};
  for (const SourceLine& one : site.callers) {
    all.push_back({fmt::format("{}: called from here{}", place_text(one), in_function(one)),
                   all.size() == 1 ? listed_rows(one) : std::vector<Listing::Row>()});
  }
  return all;
}

}  // namespace scrutineer
