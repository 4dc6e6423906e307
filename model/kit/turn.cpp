#include "model/kit/turn.h"

namespace scrutineer::kit {

// "n1 [is|is not] up" is "n1 is up" and "n1 is not up".
void TurnBase::put_texts(Condition& one, const std::string& both) {
  std::size_t at = 0;
  for (;;) {
    const std::size_t open = both.find('[', at);
    const std::size_t middle = both.find('|', open);
    const std::size_t close = both.find(']', middle);
    if (open == std::string::npos || close == std::string::npos) break;
    const std::string between = both.substr(at, open - at);
    one.text += between + both.substr(open + 1, middle - open - 1);
    one.denial += between + both.substr(middle + 1, close - middle - 1);
    at = close + 1;
  }
  one.text += both.substr(at);
  one.denial += both.substr(at);
}

Condition TurnBase::waived_without(unsigned guard, Condition one, bool applies) const {
  one.is_waived = one.is_waived || (applies && is_off(guard));
  if (one.setting.empty() || (applies && is_off(guard))) one.setting = guards_.keys[guard];
  return one;
}

Condition TurnBase::under(unsigned guard, Condition one) const {
  return by(guards_.keys[guard], std::move(one));
}

bool TurnBase::needs(std::initializer_list<Condition> conditions) {
  is_possible_ = is_possible_ && are_met(conditions);
  if (notes_ != nullptr) notes_->needs.insert(notes_->needs.end(), conditions);
  return is_possible_;
}

void TurnBase::wants(std::initializer_list<Condition> conditions) {
  is_wanted_ = is_wanted_ || are_met(conditions);
  if (notes_ != nullptr) notes_->wants.insert(notes_->wants.end(), conditions);
}

}  // namespace scrutineer::kit
