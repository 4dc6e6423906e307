// Links between servers, and which of them may fail together: set partitions of the servers, or
// single directed links.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/kit/bounds.h"
#include "model/servers.h"

namespace scrutineer::kit {

/// A set of directed links <<from, to>>.
class LinkSet {
 public:
  [[nodiscard]] bool contains(ServerId from, ServerId to) const {
    return ((bits_ >> bit(from, to)) & 1U) != 0;
  }
  [[nodiscard]] bool is_empty() const { return bits_ == 0; }
  [[nodiscard]] bool is_subset_of(const LinkSet& other) const {
    return (bits_ & ~other.bits_) == 0;
  }
  void insert(ServerId from, ServerId to) { bits_ |= std::uint64_t{1} << bit(from, to); }
  void erase(ServerId from, ServerId to) { bits_ &= ~(std::uint64_t{1} << bit(from, to)); }
  void insert(const LinkSet& others) { bits_ |= others.bits_; }
  void erase(const LinkSet& others) { bits_ &= ~others.bits_; }
  auto operator<=>(const LinkSet&) const = default;
  friend std::size_t hash_value(const LinkSet& set) { return set.bits_; }

 private:
  static int bit(ServerId from, ServerId to) { return from * 8 + to; }
  std::uint64_t bits_ = 0;
};

/// `Split(p)` of Election.tla for every set partition p of the servers, in the order of the
/// functions "server -> least member of its block". The first is the whole (no link fails).
[[nodiscard]] std::vector<LinkSet> partition_splits(int servers);

/// The same where these bounds name no links; else no link, and then each named set.
[[nodiscard]] std::vector<LinkSet> splits_of(const Bounds& bounds);
/// The usual spelling of a text that names links or groups: "n1-n2,n3>n1", "n1,n2/n3". Nothing for
/// any other text.
[[nodiscard]] std::optional<std::string> spelled_links(std::string_view text);

/// All directed links, by `from`, then by `to`.
[[nodiscard]] std::vector<std::pair<ServerId, ServerId>> all_links(int servers);

/// "{n1} {n2 n3}": the groups into which the links split the servers. If they do not, the
/// links.
[[nodiscard]] std::string groups_text(const LinkSet& links, int servers);
/// "n1>n2 n3>n1"
[[nodiscard]] std::string links_text(const LinkSet& links, int servers);
/// One of the two, as links fail by this kind of cut; "none" for no link.
[[nodiscard]] std::string describe(const LinkSet& links, CutKind cut, int servers);

/// The failed links as a number, as dense as the kind of cut allows: the index of the partition,
/// or a bit a link.
class CutCode {
 public:
  explicit CutCode(const Bounds& bounds);

  /// 0 if no link can ever fail.
  [[nodiscard]] std::uint64_t greatest() const { return greatest_; }

  /// Throws std::out_of_range for a set of links that this configuration cannot cut.
  [[nodiscard]] std::uint64_t encode(const LinkSet& cut) const;
  [[nodiscard]] LinkSet decode(std::uint64_t code) const;

 private:
  CutKind kind_;
  std::uint64_t greatest_ = 0;
  std::vector<LinkSet> splits_;                       // groups
  std::vector<std::pair<ServerId, ServerId>> links_;  // links
};

}  // namespace scrutineer::kit
