// Presents the service of a node program as a service of the kit.
//
// Its value has a field for each member of its view, and a hidden field for its local state. The
// kit starts a service at the value 0, so each field is stored relative to the first answer.
#pragma once

#include <deque>
#include <span>
#include <string>
#include <vector>

#include "model/kit/protocol.h"
#include "programs/cache/program.h"

namespace scrutineer::node {

/// The class is immutable and thread-safe.
class Service {
 public:
  /// `first` is the transition that starts the service. `name` must outlive this object.
  Service(std::string_view name, const Transition& first, const std::set<std::string>& members);
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  [[nodiscard]] const kit::ServiceText& text() const { return text_; }
  [[nodiscard]] std::uint64_t local_in(kit::Value value) const {
    return fields_.back().number_in(value);
  }
  [[nodiscard]] kit::Value value_after(const Transition& transition) const;

 private:
  std::vector<std::string> members_;  // The name in the view for each field.
  std::deque<std::string> names_;     // Owns the names of the fields.
  std::vector<kit::FieldPlace> fields_;
  kit::ServiceText text_;
};

/// Checks the rules that depend on the request or on who answers, such as "a tick sends nothing".
/// Returns the error, or "".
[[nodiscard]] std::string fault_of_exchange(const Transition& transition,
                                            const Environment& environment);

}  // namespace scrutineer::node
