#include "model/kit/links.h"

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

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

}  // namespace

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
    splits_ = partition_splits(bounds.servers);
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
