// A trace as a file: written by `check --trace` and `show --format json`, read back by `replay`.
// `docs/json-schema.md` describes it.
//
// The digest: most changes to a trace make a step illegal, but not all (a bound that is raised, a
// description, a step that changes nothing and is left out). So the file carries a UUID of version
// 5 (RFC 4122: the first 122 bits of SHA-1) of all the rest in its canonical form, which is the
// JSON without white space and with the members in the order of the schema. It is against slips,
// not against forgery: whoever changes a file can write a new digest too. Boost.Uuid makes it;
// Boost's bare SHA-1 is a detail of that library whose interface has changed.
//
// The functions are templates over the readable model, defined in `trace_file_definitions.h` for
// the files that instantiate them: `checks/protocols/kit_subject.cpp`, for one.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "explorer/path.h"
#include "traces/story/sequel.h"

namespace scrutineer {

/// Grows when a member is added, removed or changes its meaning. A file has the least one that
/// has its members: 2 if it has a sequel.
inline constexpr int trace_file_version = 2;

/// The property of a trace that claims nothing: a behaviour and no more.
inline constexpr std::string_view no_property = "none";

/// A trace and what it is a trace of.
template <class Model>
struct TraceFileOf {
  std::string variant;      // a variant's name or a settings file's
  std::string description;  // may be empty
  typename Model::Settings settings;
  std::string property;  // that the end of the path decides; or "none"
  Path<Model> path;
  std::string program = {};           // that wrote it, "scrutineer 0.1.0"; empty for this one
  std::string model = {};             // where the protocol file was then; empty for where it is
  std::optional<Sequel> sequel = {};  // then it has no property
};

/// A place where a file that can be read does not agree with itself.
struct Contradiction {
  std::optional<std::size_t> step;  // 1-based; none for the whole file
  std::string text;                 // with the JSON pointer, as in NotATrace
};

/// A trace and its contradictions in the order of the file, those of the whole last.
template <class Model>
struct TraceReadingOf {
  TraceFileOf<Model> trace;
  std::vector<Contradiction> contradictions;
};

/// The file's text: one JSON object, indented, ending with a newline.
template <class Model>
[[nodiscard]] std::string trace_file_text(const TraceFileOf<Model>& trace);

/// The digest of that text, "6d9f1c0e-...".
template <class Model>
[[nodiscard]] std::string digest_of(const TraceFileOf<Model>& trace);

/// Reads such a document; every member is looked at, unknown ones are refused. Whether the steps
/// are legal is for `replay` to say, not for this. Texts of actions and the digest may contradict
/// the rest: a changed action is better told as the step that is not legal than as a text that does
/// not fit. The result of `check --json` is read as well: the trace of `property`, or without one
/// of the first property that is violated, or else that has a trace. With a trace file `property`
/// may only be its own. `like`: any settings of the protocol. Throws NotATrace.
template <class Model>
[[nodiscard]] TraceReadingOf<Model> read_trace(const nlohmann::json& document,
                                               std::string_view property,
                                               const typename Model::Settings& like);

}  // namespace scrutineer
