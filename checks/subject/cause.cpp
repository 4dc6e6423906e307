#include "checks/subject/cause.h"

#include <re2/re2.h>

namespace scrutineer {

std::string Cause::name() const {
  static const RE2 gaps("[^A-Za-z0-9_.]+");
  static const RE2 receivers("[(*)]");
  std::string all;
  for (std::string part : {property, line && !ignores_line ? line->function : "", symptom}) {
    RE2::GlobalReplace(&part, receivers, "");
    RE2::GlobalReplace(&part, gaps, "-");
    if (!part.empty()) all += (all.empty() ? "" : "/") + part;
  }
  return all;
}

std::string Cause::words_of_panic() const {
  static const RE2 values(R"(\S*\d\S*|"[^"]*"|'[^']*'|\[.*\]|\{.*\}|\s)");
  std::string words = panic;
  RE2::GlobalReplace(&words, values, "");
  return words;
}

}  // namespace scrutineer
