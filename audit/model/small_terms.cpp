#include "audit/model/small_terms.h"

#include <algorithm>

namespace scrutineer::audit {

void SmallTerms::add(std::int64_t term) {
  const auto place = std::lower_bound(terms_.begin(), terms_.end(), term);
  if (term > 0 && (place == terms_.end() || *place != term)) terms_.insert(place, term);
}

int SmallTerms::small(std::int64_t term) const {
  std::int64_t before = 0;
  int small = 0;
  for (const std::int64_t one : terms_) {
    if (before >= term) break;
    small = one - before < far ? small + static_cast<int>(one - before)
                               : std::max(small + far, first_far);
    before = one;
  }
  return small;
}

std::int64_t SmallTerms::real(int small_one) const {
  std::int64_t base = 0;
  for (const std::int64_t one : terms_) {
    if (small(one) <= small_one) base = one;
  }
  return base + small_one - small(base);
}

// "the term of the vote (23) is not that of n2 (20)", with the terms of the logs.
std::string SmallTerms::with_real_terms(const std::string& text) const {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = at;
    while (end < text.size() && is_digit(text[end])) ++end;
    const bool is_number = end == at + 2 && (at == 0 || text[at - 1] != 'n');
    const int value = is_number ? (text[at] - '0') * 10 + text[at + 1] - '0' : 0;
    end = std::max(end, at + 1);
    result += value >= first_far ? std::to_string(real(value)) : text.substr(at, end - at);
    at = end;
  }
  return result;
}

}  // namespace scrutineer::audit
