// A site as the formats for people show it: headings, and numbered lines of source.
#pragma once

#include <string>
#include <vector>

#include "traces/story/story.h"

namespace scrutineer {

/// "election/node.go:142", as editors and terminals open it.
[[nodiscard]] std::string place_text(const SourceLine& one);

/// Returns "node.go:142  n.term++", or only the place if the file was not readable.
[[nodiscard]] std::string place_with_source(const SourceLine& one);

struct Listing {
  struct Row {
    std::string text;  // "142 >     n.term++"
    bool is_marked = false;
  };
  std::string heading;  // it begins with the place
  std::vector<Row> rows;
};

/// Returns the site's own line, the definition of what it sends, and then its callers. A line that
/// sets a field often stands in a small helper, so the first caller has its source too.
/// Beside a timeline, the heading has no step, and no caller follows.
[[nodiscard]] std::vector<Listing> listings_of(const Story& story, const Site& site,
                                               bool is_beside_timeline = false);

}  // namespace scrutineer
