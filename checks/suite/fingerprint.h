// Who a bug is: the same wherever it is found.
//
// A counterexample depends on bounds and on the numbering of servers; the bug does not. So its
// fingerprint is made from the property and the steps that the explanation needs, with the servers
// renamed so that the text of the steps is the least of all renamings. What stays: kinds of
// actions, terms, who acts on whom. (The habit is that of crash reports, which are grouped by the
// frames that matter; SARIF has `partialFingerprints` for it.)
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace scrutineer {

/// `slice`: see ProtocolServices::canonical_slice. "election_safety-" and 16 hexadecimal digits.
[[nodiscard]] std::string fingerprint(std::string_view property, std::string_view slice);

/// Whether a baseline's steps, "A | B", are those of `slice` as the first baselines stored them.
/// For a bug that involves mitigations these chose another order, other names and other words.
[[nodiscard]] bool is_first_form_of(std::string_view steps, std::string_view property,
                                    std::string_view slice);

/// FNV-1a, 64 bits: for identities and checksums, not against an adversary.
[[nodiscard]] std::uint64_t text_hash(std::string_view text);

}  // namespace scrutineer
