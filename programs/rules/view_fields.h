// Converts the members of a view into fields of the kit, for nodes and for the service.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "model/kit/fields.h"

namespace scrutineer::node {

/// `name` and `words` must outlive the field.
[[nodiscard]] kit::FieldPlace field_of(std::string_view name, kit::FieldKind kind,
                                       const kit::Extent& extent,
                                       std::span<const std::string_view> words = {});
/// Returns a field name for this member of the view that differs from all names in `others`.
[[nodiscard]] std::string field_name(const std::string& member,
                                     std::span<const kit::FieldPlace> others);
/// See kit::OpaqueValues::shows_renamed.
[[nodiscard]] bool is_renamed_view(std::span<const kit::FieldPlace> fields, kit::Value value,
                                   kit::Value image, std::span<const std::uint8_t> to);

}  // namespace scrutineer::node
