#include "traces/formats/source.h"

#include <algorithm>

#include <fmt/format.h>
#include <boost/algorithm/string/trim.hpp>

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

std::string place_with_source(const SourceLine& one) {
  const auto text = one.excerpt.find(one.line);
  if (text == one.excerpt.end()) return place_text(one);
  return place_text(one) + "  " + boost::algorithm::trim_copy(text->second);
}

std::vector<Listing> listings_of(const Story& story, const Site& site, bool is_beside_timeline) {
  std::vector<Listing> all = {
      {fmt::format("{}: {}{}{}{}{}", place_text(site),
                   is_beside_timeline ? "" : fmt::format("step {}, ", site.step),
                   story.lanes.at(site.lane).name, in_function(site),
                   site.source_event.empty() ? "" : ": ", site.source_event),
       listed_rows(site)}};
  if (!site.definition.empty()) {
    all.push_back({place_text({site.file, site.definition.begin()->first}) + ": what it sends",
                   listed_rows({.file = site.file, .excerpt = site.definition})});
  }
  if (is_beside_timeline) return all;
  for (const SourceLine& one : site.callers) {
    all.push_back({fmt::format("{}: called from here{}", place_text(one), in_function(one)),
                   all.size() == 1 ? listed_rows(one) : std::vector<Listing::Row>()});
  }
  return all;
}

}  // namespace scrutineer
