// The texts that `init`, `--go`, `--python` and `--java` write. They are files of `examples/` and
// `adapters/`; the build writes them into a source, so the program needs no file beside it.
#pragma once

#include <span>
#include <string_view>

namespace scrutineer::cli {

struct Template {
  std::string_view name;  // of the file; "new" is the page to begin with
  std::string_view text;
};
[[nodiscard]] std::span<const Template> templates();

/// A node program to start from, as one file and as two.
struct NodeTemplate {
  std::string_view language;
  std::string_view whole;
  Template page;  // the part that the user changes
  Template wire;  // the library
};
[[nodiscard]] std::span<const NodeTemplate> node_templates();

/// The rewriter and the runtime for ordinary Go, by their paths in `adapters/go`.
[[nodiscard]] std::span<const Template> go_sources();
/// The runtime for ordinary Python, by its paths in `adapters/python`.
[[nodiscard]] std::span<const Template> python_sources();
/// The runtime for ordinary Java, by its paths in `adapters/java`.
[[nodiscard]] std::span<const Template> java_sources();

}  // namespace scrutineer::cli
