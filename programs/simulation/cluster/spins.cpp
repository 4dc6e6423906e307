#include "programs/simulation/cluster/spins.h"

#include <fmt/format.h>

#include "model/user_text.h"
#include "programs/simulation/cluster/reply.h"
#include "programs/wire/json_text.h"

namespace scrutineer::simulation {

void Spins::read(std::string_view list, bool leads) {
  current_.clear();
  leads_ = leads;
  for (const std::string_view one : node::parts_of(list)) {
    const std::vector<std::string_view> members = node::parts_of(one);
    const std::string file = text_in(node::member_in(members, R"("file")"));
    const std::string place =
        fmt::format("{}:{}", printable(file.substr(file.rfind('/') + 1)),
                    number_in(node::member_in(members, R"("line")"), "a line of spins"));
    current_.push_back(
        {place, std::string(one), node::member_in(members, R"("blocks")") == "true"});
    is_of_leader_.try_emplace(place, leads);
  }
}

const Spin* Spins::harmful(bool are_leaders_silent) const {
  for (const Spin& one : current_) {
    if (one.blocks || (are_leaders_silent && !leads_ && is_of_leader_.at(one.place))) return &one;
  }
  return nullptr;
}

}  // namespace scrutineer::simulation
