// A node program's JSON as text for people: values, the bodies of messages, and what a step
// changed.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace scrutineer::node {

/// At most `size` bytes in whole characters, and "..." if there is more.
[[nodiscard]] std::string beginning_of(std::string_view text, std::size_t size);
/// JSON without its punctuation. Different values have different texts, since an action is known
/// by its text. An entry of a log is "TERM:VALUE".
[[nodiscard]] std::string plain_text(const nlohmann::json& value);
/// The members of an object: "granted last=2".
[[nodiscard]] std::string members_text(const nlohmann::json& object);
/// A text that is cut keeps a part of its value's number, so that it still differs from all others.
[[nodiscard]] std::string shortened(const std::string& text, std::uint64_t number,
                                    std::size_t size_max = 90);

/// The texts of the bodies in one trace, by their data, without the `hidden` members. A long text
/// loses members that have one value in the whole trace, but no flag and nothing inside `reply`.
[[nodiscard]] std::map<std::uint64_t, std::string> body_texts(const std::set<std::uint64_t>& bodies,
                                                              const std::set<std::string>& hidden);

/// One line for each innermost member in which `state` and `disk` of two answers differ:
/// "state.votes: [n1] -> [n1 n2]".
[[nodiscard]] std::vector<std::string> change_texts(const nlohmann::json& before,
                                                    const nlohmann::json& after);

}  // namespace scrutineer::node
