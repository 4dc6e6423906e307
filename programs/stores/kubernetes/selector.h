// Chooses the objects of a list or a watch.
#pragma once

#include "programs/stores/kubernetes/resources.h"

namespace scrutineer::stores::kubernetes {

class Selector {
 public:
  /// The target may name one object, or one namespace. Throws a Rejection if a text is malformed.
  Selector(const Target& target, const std::string& labels, const std::string& fields);

  /// Throws kit::Refusal if a field may lie in bytes that we cannot read.
  [[nodiscard]] bool selects(const json& object) const;

 private:
  struct Test {
    json::json_pointer path;
    std::vector<std::string> values;  // Without values, the test is whether the member exists.
    bool is_negated = false;
    bool is_label = false;
  };

  void add_tests(const std::string& text, bool are_labels);

  std::vector<Test> tests_;
};

}  // namespace scrutineer::stores::kubernetes
