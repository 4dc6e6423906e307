// Applies the four kinds of patch to an object. The functions throw a Rejection.
#pragma once

#include <map>
#include <set>

#include "programs/stores/kubernetes/resources.h"

namespace scrutineer::stores::kubernetes {

inline constexpr std::string_view apply_format = "application/apply-patch+yaml";

/// `format` is the media type of a JSON patch, a merge or a strategic merge.
[[nodiscard]] json patched(json object, const json& patch, std::string_view format);

/// For server-side apply, this says which managers own each field of one object.
class Managers {
 public:
  /// Returns the object with this manager's fields, and without those that it has given up.
  [[nodiscard]] json apply(json object, const json& wanted, const std::string& manager,
                           bool forces);
  /// Any other write takes the fields that it changes from their managers.
  void note_write(const json& before, const json& after);

  bool operator==(const Managers&) const = default;

 private:
  // The values are JSON pointers. The manager "" has the fields of all other writes.
  std::map<std::string, std::set<std::string>> fields_;
};

}  // namespace scrutineer::stores::kubernetes
