// The runtimes for ordinary Go, Python and Java. This program carries their sources, and unpacks
// them into the cache. Their own tools then do the work, with the user's Go, Python or JDK.
//
// The functions throw ConfigurationError with a tool's text, and OutputError. At a deadline they
// end the tool, and throw WorkStopped.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "explorer/deadline.h"
#include "programs/wire/child.h"
#include "programs/wire/language.h"

namespace scrutineer::cli {

/// Returns the limits under which code of this language runs. It may also write to `writable`.
[[nodiscard]] std::shared_ptr<node::Confinement> confinement_for(
    std::string_view language, std::vector<std::string> writable = {});

/// Returns the command that runs this code as a node program.
[[nodiscard]] std::vector<std::string> build_program(const node::Code& code,
                                                     const Deadline& deadline);
/// Returns the command that runs a package in Go with whole clients, on simulated sockets.
[[nodiscard]] std::vector<std::string> build_go_package_for_sockets(const std::string& folder,
                                                                    const Deadline& deadline);
/// Returns the path of a node program with symbols, and with the user's code as it is written.
[[nodiscard]] std::string build_go_package_to_debug(const std::string& folder, bool has_sockets);

/// What a runtime proposes as the adapter of some code.
struct AdapterDrafts {
  struct Candidate {
    std::string name, place, shape;
  };
  struct Draft {
    std::string text;
    std::string confirmed;  // This is the same code without the guesses that an election confirms.
  };

  std::string path;           // The adapter belongs here.
  std::string target;         // The language's option then takes this value.
  std::string gopls_setting;  // With this, an editor resolves the import of an adapter in Go.
  std::vector<Candidate> candidates =
      {};                          // These may be the election. The drafts are for the first.
  std::vector<Draft> drafts = {};  // There is at least one, and the likeliest comes first.
  /// If the code does not show its store, this draft runs its client, so that a trial can tell.
  std::string probe = {};
};
/// Unless they are empty, `name` chooses the type or the function, and `store` is the one that a
/// trial has found.
[[nodiscard]] AdapterDrafts draft_adapter(const node::Code& code, const std::string& name,
                                          std::string_view store = {});

/// Returns the program that a variable of the environment names, or else the usual one.
[[nodiscard]] std::string chosen_tool(const char* variable, const char* usual);

}  // namespace scrutineer::cli
