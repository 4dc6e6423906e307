#include "checks/suite/fingerprint.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <vector>

#include <fmt/format.h>

namespace scrutineer {
namespace {

// The words of each step that both forms have, with server nK renamed to names[K - 1].
std::multiset<std::vector<std::string>> renamed_steps(std::string text, std::string_view names) {
  std::ranges::replace(text, '|', '\n');
  for (const std::string_view filler : {" late", " kept", " number", ">store mark", "#"}) {
    for (std::size_t at = 0; (at = text.find(filler)) != text.npos;) text.erase(at, filler.size());
  }
  for (std::size_t k = 1; k < text.size(); ++k) {
    const auto server = static_cast<std::size_t>(text[k] - '1');
    if (text[k - 1] == 'n' && server < names.size()) text[k] = names[server];
  }
  std::multiset<std::vector<std::string>> steps;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream stream(line);
    std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
    if (line.find("Tick") != line.npos || line.find('/') != line.npos) std::ranges::sort(words);
    steps.insert(std::move(words));
  }
  return steps;
}

}  // namespace

bool is_first_form_of(std::string_view steps, std::string_view property, std::string_view slice) {
  const std::string stored(steps);
  const auto has = [&](const char* word) { return stored.find(word) != std::string::npos; };
  const auto actions = {"Acquire", "RegisterToken", "SendWrite", "RemovePeer", "Repair"};
  if (property.find("alarm") == property.npos && std::ranges::none_of(actions, has)) return false;
  const auto found = renamed_steps(std::string(slice), "");
  std::string names = "1234567";
  do {
    if (renamed_steps(stored, names) == found) return true;
  } while (std::ranges::next_permutation(names).found);
  return false;
}

std::uint64_t text_hash(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text) {
    hash ^= static_cast<unsigned char>(c);
    hash *= 0x100000001b3;
  }
  return hash;
}

std::string fingerprint(std::string_view property, std::string_view slice) {
  return fmt::format("{}-{:016x}", property, text_hash(fmt::format("{}\n{}", property, slice)));
}

}  // namespace scrutineer
