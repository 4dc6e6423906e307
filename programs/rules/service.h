// The service of a node program, as a service of the kit.
//
// Its value has a member for each member of its view, and a hidden one for its local state. The kit
// begins a service at the value 0, so each member counts from what the first answer has.
#pragma once

#include <deque>
#include <span>
#include <string>
#include <vector>

#include "model/kit/protocol.h"
#include "programs/cache/program.h"

namespace scrutineer::node {

/// Immutable; any thread.
class Service {
 public:
  /// `first` is the row of its start. `name` must outlive it.
  Service(std::string_view name, const Transition& first, const std::set<std::string>& members);
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  [[nodiscard]] const kit::ServiceText& text() const { return text_; }
  [[nodiscard]] std::uint64_t local_in(kit::Value value) const {
    return fields_.back().number_in(value);
  }
  /// The value after this row.
  [[nodiscard]] kit::Value value_after(const Transition& transition) const;

 private:
  std::vector<std::string> members_;  // by field: its name in the view
  std::deque<std::string> names_;     // of the fields
  std::vector<kit::FieldPlace> fields_;
  kit::ServiceText text_;
};

/// Says what is wrong with the answer of a row, where only its request and its party can tell that;
/// else returns an empty text.
[[nodiscard]] std::string fault_of_exchange(const Transition& transition);

}  // namespace scrutineer::node
