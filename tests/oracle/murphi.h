// Models in Murphi, and what Rumur counts in them.
//
// Each configuration is generated: the template's placeholders are replaced, Rumur makes a checker
// in C, the C compiler builds it.
#pragma once

#include <cstdint>
#include <functional>
#include <regex>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/sizes.h"
#include "tests/skipping.h"

namespace scrutineer::test {

/// A template of this folder. The line `@part@` becomes the text of the file part.m.in, for each of
/// these parts.
inline std::string murphi_source(const std::string& name,
                                 const std::vector<std::string>& parts = {}) {
  const std::string folder = test_paths::source() + "/tests/oracle/";
  std::string text = read_file(folder + name);
  for (const std::string& part : parts) {
    const std::string place = "@" + part + "@";
    text.replace(text.find(place), place.size(), read_file(folder + part + ".m.in"));
  }
  return text;
}

/// The text with each `@name@` replaced by value(name).
inline std::string filled(const std::string& text,
                          const std::function<std::string(const std::string&)>& value) {
  const std::regex placeholder("@([a-z_]+)@");
  std::string model;
  auto last = text.cbegin();
  for (std::sregex_iterator it(text.cbegin(), text.cend(), placeholder), end; it != end; ++it) {
    model.append(last, text.cbegin() + it->position());
    model += value((*it)[1]);
    last = text.cbegin() + it->position() + it->length();
  }
  return model.append(last, text.cend());
}

struct MurphiCounts {
  std::uint64_t states = 0;
  std::uint64_t rules = 0;
  int errors = 0;
};

/// Has Rumur explore the model; stops the test if that fails.
inline MurphiCounts run_murphi(const std::string& model) {
  const TemporaryFolder folder;
  folder.write("model.m", model);
  const std::string optimisation = sized("-O0", "-O1");  // small models take longer to compile
  const ProgramResult run = run_shell(
      "cd '" + folder.path() +
      "' && rumur --quiet --deadlock-detection off --symmetry-reduction off --threads 1 "
      "--counterexample-trace off --output-format machine-readable --set-capacity 8388608 "
      "--output e.c model.m && cc -std=c11 " +
      optimisation + " -o e e.c -lpthread && ./e");
  std::smatch found;
  const std::regex summary(R"x(<summary states="(\d+)" rules_fired="(\d+)" errors="(\d+)")x");
  REQUIRE_MESSAGE(std::regex_search(run.out, found, summary), run.err);
  const MurphiCounts counts = {std::stoull(found[1]), std::stoull(found[2]), std::stoi(found[3])};
  CHECK(run.exit_status == (counts.errors == 0 ? 0 : 1));
  return counts;
}

inline bool has_rumur() { return has_tool("rumur") && has_tool("cc"); }

}  // namespace scrutineer::test
