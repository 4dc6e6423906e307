#include "audit/cluster/names_in_use.h"

#include <algorithm>
#include <set>
#include <string_view>

namespace scrutineer::audit {

NamesInUse::NamesInUse(const Logs& logs, const std::vector<Member>& members,
                       const std::vector<ClusterNode>& nodes, const std::vector<std::size_t>& known,
                       const std::vector<Name>& main)
    : in_lines_(nodes.size() + 1), of_log_(nodes.size() + 1) {
  std::set<Name> listed;
  std::set<std::string_view> texts;
  for (const Member& member : members) {
    listed.insert({member.id, member.address});
    texts.insert(logs.names.text_of(member.id));
  }
  const auto look = [&](Name name) {
    if (name == 0) return;
    Use& use = in_lines_[known[name]];
    use = std::max(use, listed.contains(name) ? Use::listed : Use::other);
  };
  for (const Name name : main) look(name);
  for (const OwnName& own : logs.own_names) look(own.own);
  for (std::size_t node = 1; node < of_log_.size(); ++node) {
    of_log_[node] = texts.contains(nodes[node - 1].name) ? Use::listed : Use::other;
  }
}

bool NamesInUse::says_other(std::size_t node) const {
  return in_lines_[node] == Use::other && std::ranges::count(in_lines_, Use::listed) > 0;
}

bool NamesInUse::is_called_otherwise(std::size_t node) const {
  return of_log_[node] == Use::other && std::ranges::count(of_log_, Use::listed) > 1;
}

}  // namespace scrutineer::audit
