// The members of structs as JSON, by their lists (`model/kit/fields.h`), and read back.
//
// A flag is true or false, a choice its word, a server its number or null for nobody, a set an
// array in order. What is written has one form, so that two texts of one struct are the same.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "model/kit/bounds.h"
#include "model/kit/fields.h"
#include "model/kit/protocol.h"
#include "model/settings.h"
#include "traces/json/place.h"
#include "traces/value.h"

namespace scrutineer {

using Json = nlohmann::ordered_json;  // members in the order of the schema

[[nodiscard]] Json number_json(const kit::FieldText& field, std::uint64_t number);
/// Throws NotATrace.
[[nodiscard]] std::uint64_t read_number(const JsonPlace& place, const kit::FieldText& field,
                                        const kit::Protocol& rules);

/// Reads what is in flight: sorted, each once, but where links are queues.
template <class Read>
void for_each_message(const JsonPlace& place, kit::Network network, const Read& read) {
  constexpr std::string_view accepted = "an array of messages";
  if (network != kit::Network::fifo) return place.for_each_sorted(accepted, read);
  for (std::size_t k = 0; k < place.size(accepted); ++k) (void)read(place.element(k));
}

// -------------------------------------------------------------------------------------------------
// Settings as JSON, read back, and as values of a story.

/// Every setting by its key; those with a dot in an object of their own.
[[nodiscard]] Json settings_json(const Settings& settings);

/// The inverse: every setting of the table is required, and nothing else. Throws NotATrace.
[[nodiscard]] Settings read_settings(const JsonPlace& place, SettingTable table);

/// Every setting under its key, in the order of the table.
[[nodiscard]] std::vector<NamedValue> setting_values(const Settings& settings);

}  // namespace scrutineer
