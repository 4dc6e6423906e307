// A trace as a file: written by `check --trace` and `show --format json`, read back by `replay`.
// `docs/schemas/trace.json` describes it.
//
// The digest: most changes to a trace make a step illegal, but not all (a bound that is raised, a
// description, a step that changes nothing and is left out). So the file carries a UUID of version
// 5 (RFC 4122: the first 122 bits of SHA-1) of all the rest in its canonical form, which is the
// JSON without white space and with the members in the order of the schema. It is against slips,
// not against forgery: whoever changes a file can write a new digest too. Boost.Uuid makes it;
// Boost's bare SHA-1 is a detail of that library whose interface has changed.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "traces/replay/trace_model.h"

namespace scrutineer {

/// Grows when a member is added, removed or changes its meaning. A file has the least one that
/// has its members: 2 if it has a sequel, 3 if that is about `recovers`, 4 if it is simulated, and
/// 5 if it leaves out states.
inline constexpr int trace_file_version = 5;

/// Returns the file's text: one JSON object, indented, with a newline at its end.
[[nodiscard]] std::string trace_file_text(const TraceFile& trace);

/// Returns the members `initial` and `steps`, which results have too.
[[nodiscard]] nlohmann::ordered_json path_json(const TraceModel& model, const Trace& path);

/// Returns the digest of a trace, or of the members of its file without `digest`.
[[nodiscard]] std::string digest_of(const TraceFile& trace);
[[nodiscard]] std::string digest_of_content(nlohmann::ordered_json content,
                                            std::string_view recording_member = {});

using ModelMaker =
    std::function<std::shared_ptr<const TraceModel>(const Settings&, std::string_view property)>;

/// Reads a trace file strictly: an unknown member is an error. Whether the steps are legal is left
/// to `replay`. Texts of actions and the digest may contradict the rest, because a changed action
/// is better reported as an illegal step than as a text that does not fit.
///
/// It also reads a result of `check --json`, and takes the trace of `property`. Without a name it
/// takes the first violated property, or else the first with a trace. Throws NotATrace.
[[nodiscard]] TraceFile read_trace(const nlohmann::json& document, std::string_view property,
                                   const Catalogue& protocol, const ModelMaker& make_model);

}  // namespace scrutineer
