#include "checks/subject/basis.h"

#include <algorithm>
#include <map>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"

namespace scrutineer {

std::string fixed_choices_text(const std::set<std::string>& choices, bool is_brief) {
  constexpr std::string_view before_place = " at ";
  constexpr std::size_t places_max = 2;
  std::map<std::string, std::vector<std::string>> by_kind;
  for (const std::string& one : choices) {
    const std::size_t end = one.rfind(before_place);
    std::vector<std::string>& places = by_kind[one.substr(0, end)];
    if (end != one.npos) places.push_back(one.substr(end + before_place.size()));
  }
  std::vector<std::string> parts;
  for (auto& [kind, places] : by_kind) {
    const std::size_t more = is_brief ? places.size() - std::min(places.size(), places_max) : 0;
    places.resize(places.size() - more);
    std::string& part = parts.emplace_back(kind);
    if (!places.empty()) part += fmt::format("{}{}", before_place, fmt::join(places, ", "));
    if (more > 0) part += fmt::format(" and {} more", more);
  }
  if (parts.empty()) return "";
  return printable(fmt::format("{} (other outcomes were not tried)", fmt::join(parts, "; ")));
}

}  // namespace scrutineer
