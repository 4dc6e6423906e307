// The protocol files that `scrutineer init` writes. They are files of `examples/protocols/`; the
// build writes them into a source, so that the program needs no file beside it.
#pragma once

#include <span>
#include <string_view>

namespace scrutineer::cli {

struct Template {
  std::string_view name;  // of the file; "new" is the page to begin with
  std::string_view text;
};
[[nodiscard]] std::span<const Template> templates();
/// Node programs, by their language.
[[nodiscard]] std::span<const Template> node_templates();

}  // namespace scrutineer::cli
