#include "model/kit/links.h"

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/shapes.h"

namespace scrutineer::kit {
namespace {

LinkSet split(const std::vector<ServerId>& block_of) {
  LinkSet cut;
  const int n = static_cast<int>(block_of.size()) - 1;
  for (const auto& [from, to] : all_links(n)) {
    const bool is_split =
        block_of[static_cast<std::size_t>(from)] != block_of[static_cast<std::size_t>(to)];
    if (is_split) cut.insert(from, to);
  }
  return cut;
}

// Extends `block_of` (slot 0 unused) by every block that server `next` may join.
void extend(std::vector<ServerId>& block_of, ServerId next, int servers,
            std::vector<LinkSet>& splits) {
  if (next > servers) {
    splits.push_back(split(block_of));
    return;
  }
  for (ServerId least = 1; least <= next; ++least) {
    const bool is_least = least == next || block_of[static_cast<std::size_t>(least)] == least;
    if (!is_least) continue;
    block_of.push_back(least);
    extend(block_of, next + 1, servers, splits);
    block_of.pop_back();
  }
}

// The block of `first` in the order of servers, as "{n1 n3}".
std::string group_of(ServerId first, const LinkSet& links, int servers) {
  std::vector<std::string> names;
  for (ServerId j = first; j <= servers; ++j) {
    if (j == first || !links.contains(first, j)) names.push_back(fmt::format("n{}", j));
  }
  return fmt::format("{{{}}}", fmt::join(names, " "));
}

bool is_least_of_its_group(ServerId i, const LinkSet& links) {
  for (ServerId j = 1; j < i; ++j) {
    if (!links.contains(i, j)) return false;
  }
  return true;
}

bool is_split(const LinkSet& links, int servers) {
  std::vector<ServerId> block_of(1, no_server);
  for (ServerId i = 1; i <= servers; ++i) {
    ServerId least = 1;
    while (least < i && links.contains(i, least)) ++least;
    block_of.push_back(least);
  }
  return split(block_of) == links;
}

// The servers of a text, each with the sign before it: ',' for the first, and for a blank.
using Named = std::vector<std::pair<char, ServerId>>;
std::optional<Named> named_in(std::string_view text) {
  Named all;
  char sign = ' ';
  for (std::size_t k = 0; k < text.size(); ++k) {
    const char c = text[k] == '|' ? '/' : text[k];
    const int number = k + 1 < text.size() ? text[k + 1] - '0' : 0;
    if (c == 'n' && number >= 1 && number <= servers_max) {
      all.emplace_back(sign == ' ' ? ',' : sign, number);
      sign = ' ';
      ++k;
    } else if (c != ' ') {
      if (all.empty() || sign != ' ' ||
          std::string_view(",/->").find(c) == std::string_view::npos) {
        return std::nullopt;
      }
      sign = c;
    }
  }
  return sign == ' ' && all.size() > 1 ? std::optional(all) : std::nullopt;
}

// A server that is in no group keeps all its links.
std::optional<LinkSet> links_between_groups(const Named& all) {
  LinkSet links;
  std::size_t group = 0;  // where it begins
  for (std::size_t k = 0; k < all.size(); ++k) {
    const auto [sign, server] = all[k];
    if (sign == '/') group = k;
    if (sign != '/' && sign != ',') return std::nullopt;
    if (std::ranges::count(all, server, &Named::value_type::second) > 1) return std::nullopt;
    for (std::size_t j = 0; j < group; ++j) {
      links.insert(server, all[j].second);
      links.insert(all[j].second, server);
    }
  }
  return links;
}

std::optional<LinkSet> links_of(const Named& all) {
  if (std::ranges::count(all, '/', &Named::value_type::first) > 0) return links_between_groups(all);
  if (all.size() % 2 != 0) return std::nullopt;
  LinkSet links;
  for (std::size_t k = 0; k < all.size(); k += 2) {
    const ServerId from = all[k].second;
    const auto [sign, to] = all[k + 1];
    if (all[k].first != ',' || sign == ',' || from == to) return std::nullopt;
    links.insert(from, to);
    if (sign == '-') links.insert(to, from);
  }
  return links;
}

}  // namespace

std::optional<std::string> spelled_links(std::string_view text) {
  if (names_every_set(text)) return std::string(text);
  const std::optional<Named> all = named_in(text);
  if (!all || !links_of(*all)) return std::nullopt;
  std::string spelled;
  for (const auto& [sign, server] : *all) spelled += fmt::format("{}n{}", sign, server);
  return spelled.substr(1);
}

std::vector<LinkSet> splits_of(const Bounds& bounds) {
  if (bounds.failing_links.empty()) return partition_splits(bounds.servers);
  if (!names_every_set(bounds.failing_links))
    return {LinkSet(), links_of(named_in(bounds.failing_links).value()).value()};
  std::vector<LinkSet> all(1);
  for (const Shape& shape : shapes_of(bounds)) all.insert(all.end(), shape.begin(), shape.end());
  return all;
}

std::vector<LinkSet> partition_splits(int servers) {
  std::vector<LinkSet> splits;
  std::vector<ServerId> block_of(1, no_server);
  extend(block_of, 1, servers, splits);
  return splits;
}

std::vector<std::pair<ServerId, ServerId>> all_links(int servers) {
  std::vector<std::pair<ServerId, ServerId>> links;
  for (ServerId from = 1; from <= servers; ++from) {
    for (ServerId to = 1; to <= servers; ++to) {
      if (from != to) links.emplace_back(from, to);
    }
  }
  return links;
}

std::string groups_text(const LinkSet& links, int servers) {
  if (!is_split(links, servers)) return links_text(links, servers);
  std::vector<std::string> parts;
  for (ServerId i = 1; i <= servers; ++i) {
    if (is_least_of_its_group(i, links)) parts.push_back(group_of(i, links, servers));
  }
  return fmt::format("{}", fmt::join(parts, " "));
}

std::string links_text(const LinkSet& links, int servers) {
  std::vector<std::string> parts;
  for (const auto& [from, to] : all_links(servers)) {
    if (links.contains(from, to)) parts.push_back(fmt::format("n{}>n{}", from, to));
  }
  return fmt::format("{}", fmt::join(parts, " "));
}

std::string describe(const LinkSet& links, CutKind cut, int servers) {
  if (links.is_empty()) return "none";
  return cut == CutKind::groups ? groups_text(links, servers) : links_text(links, servers);
}

CutCode::CutCode(const Bounds& bounds) : kind_(bounds.cut) {
  if (bounds.max_cuts == 0 || bounds.servers == 1) return;
  if (kind_ == CutKind::groups) {
    splits_ = splits_of(bounds);
    greatest_ = splits_.size() - 1;
  } else {
    links_ = all_links(bounds.servers);
    greatest_ = (std::uint64_t{1} << links_.size()) - 1;
  }
}

std::uint64_t CutCode::encode(const LinkSet& cut) const {
  if (cut.is_empty()) return 0;
  if (greatest_ == 0) throw std::out_of_range("a failed link where max_cuts is 0");
  if (kind_ == CutKind::links) {
    std::uint64_t code = 0;
    for (std::size_t k = 0; k < links_.size(); ++k) {
      if (cut.contains(links_[k].first, links_[k].second)) code |= std::uint64_t{1} << k;
    }
    return code;
  }
  const auto found = std::find(splits_.begin(), splits_.end(), cut);
  if (found == splits_.end()) throw std::out_of_range("failed links that do not form a partition");
  return static_cast<std::uint64_t>(found - splits_.begin());
}

LinkSet CutCode::decode(std::uint64_t code) const {
  if (code == 0) return {};
  if (kind_ == CutKind::groups) return splits_.at(code);
  LinkSet cut;
  for (std::size_t k = 0; k < links_.size(); ++k) {
    if (((code >> k) & 1U) != 0) cut.insert(links_[k].first, links_[k].second);
  }
  return cut;
}

}  // namespace scrutineer::kit
