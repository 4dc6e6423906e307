// Hashes of texts that are the same on every system, so that files may hold them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace scrutineer {

/// FNV-1a, 64 bits: for identities and checksums, not against an adversary.
[[nodiscard]] inline std::uint64_t text_hash(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text) {
    hash ^= static_cast<unsigned char>(c);
    hash *= 0x100000001b3;
  }
  return hash;
}

/// A number for the text of an action, "ReceiveVote(t1 n2>n1)", that is the same under every
/// renaming of the servers: their numbers are left out, and in what order the characters are, since
/// a set of servers is told in the order of their names.
[[nodiscard]] inline std::uint64_t step_kind(std::string action) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string kept;
  for (std::size_t k = 0; k < action.size(); ++k) {
    const bool is_name = k > 0 && action[k - 1] == 'n' && is_digit(action[k]);
    if (!is_name) kept += action[k];
  }
  std::sort(kept.begin(), kept.end());
  return text_hash(kept);
}

}  // namespace scrutineer
