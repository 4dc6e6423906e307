#include "programs/rules/ballots.h"

#include "programs/rules/rules.h"

namespace scrutineer::node {

const kit::FieldPlace* Rules::announced_field() const {
  return words_.keeps_announced ? &node_[members_.size()] : nullptr;
}

Ballot Rules::ballot_in(kit::Value node) const {
  const auto number = [&](std::string_view name) {
    const kit::FieldPlace* const field = member(name);
    return field == nullptr ? 0 : field->number_in(node);
  };
  return {number("term"), static_cast<ServerId>(number("voted_for"))};
}

Ballot Rules::announced_in(kit::Value node) const {
  return Ballot::of(announced_field()->number_in(node));
}

kit::Value Rules::with_announced(kit::Value node, kit::Value before, bool announces) const {
  if (!words_.keeps_announced) return node;
  const Ballot ballot = announces ? ballot_in(node) : announced_in(before);
  return kit::ValueEditor(node).set(*announced_field(), ballot.number()).value();
}

bool Rules::loses_ballot(kit::Value before, kit::Value after) const {
  return !(is_up(before) && is_up(after)) && !ballot_in(after).may_follow(ballot_in(before));
}

// A node may send a message in the step in which it goes down. In that case the announced ballot
// comes from `after`.
bool Rules::loses_unannounced_ballot(kit::Value before, kit::Value after) const {
  return loses_ballot(before, after) &&
         ballot_in(after).may_follow(announced_in(is_up(after) ? before : after));
}

bool Rules::asks_for_announced(Steps steps) const {
  if (words_.keeps_announced || steps.empty() || !words_.has("term")) return false;
  ServerId loser = no_server;
  for (ServerId i = 1; i <= extent_.servers; ++i) {
    const kit::Value before = steps.size() > 1 ? steps.end()[-2].second.node[at(i)] : initial(i);
    if (loses_ballot(before, steps.back().second.node[at(i)])) loser = i;
  }
  if (loser == no_server) return false;
  Vocabulary more = words_;
  more.keeps_announced = true;
  const auto keeping = std::make_shared<const Rules>(program_, bounds_, needed_, more, settings_);
  const kit::Machine machine(keeping, bounds_.cluster);
  kit::World world = machine.first_state();
  kit::Value before = 0;
  for (const auto& [action, state] : steps) {
    before = world.node[at(loser)];
    world = machine.after(world, action).value();
  }
  if (!keeping->loses_unannounced_ballot(before, world.node[at(loser)])) return false;
  const std::lock_guard lock(needed_->mutex);
  return needed_->words.keeps_announced = true;
}

}  // namespace scrutineer::node
