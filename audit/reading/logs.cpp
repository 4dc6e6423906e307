// What was read from all logs, and what was not.
#include <algorithm>

#include "audit/reading/reader.h"

namespace scrutineer::audit {

void UnreadLines::add(std::uint64_t number, std::uint32_t in_formats) {
  if (!numbers.empty() && numbers.back() == number) return;
  if (count++ == 0) line = number;
  if (in_formats != 0 || example.empty()) numbers.push_back(number);
  formats |= in_formats;
}

void Logs::leave_out(const Fact& fact, const std::string& why, bool could_matter) {
  files[fact.place.file].left_out[why].add(fact.place.line,
                                           could_matter ? UnreadLines::any_format : 0);
}

bool Logs::can_matter(const UnreadLines& lines) const {
  return std::ranges::any_of(files, [&](const LogFile& file) {
    return std::ranges::any_of(
        file.formats, [&](const auto& one) { return (lines.formats >> one.first & 1U) != 0; });
  });
}

bool Logs::has_all_terms() const {
  return std::all_of(files.begin(), files.end(), [&](const LogFile& file) {
    return std::all_of(file.formats.begin(), file.formats.end(),
                       [&](const auto& one) { return formats[one.first].has_all_terms; });
  });
}

std::vector<Member> Logs::members() const {
  std::vector<Member> all;
  for (const auto& list : member_lists) all.insert(all.end(), list.begin(), list.end());
  for (const auto& [id, address] : addresses) all.push_back({id, address});
  return all;
}

}  // namespace scrutineer::audit
