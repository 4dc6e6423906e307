#include "cli/files/allowed_remarks.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/files/protocols.h"
#include "cli/files/toml_file.h"
#include "cli/system/errors.h"
#include "model/nearest_name.h"

namespace scrutineer::cli {
namespace {

// What is wrong with the word; empty if nothing is.
std::string fault_of(const std::string& word) {
  std::vector<std::string> accepted;
  for (const ProtocolServices* protocol : known_protocols()) {
    for (std::string& subject : protocol->remark_subjects()) {
      const bool is_new = std::find(accepted.begin(), accepted.end(), subject) == accepted.end();
      if (is_new) accepted.push_back(std::move(subject));
    }
  }
  if (std::find(accepted.begin(), accepted.end(), word) != accepted.end()) return "";
  const std::vector<std::string_view> names(accepted.begin(), accepted.end());
  return fmt::format("'{}'{}; accepted: {}", word, did_you_mean(word, names),
                     fmt::join(names, ", "));
}

}  // namespace

std::set<std::string> allowed_words(const std::string& path, const toml::node& node) {
  std::set<std::string> words;
  const auto take = [&](const toml::node& one) {
    if (!one.is_string()) {
      reject_node(path, one,
                  fmt::format("allow has {}; accepted: names of guards, properties, actions, or "
                              "max_term",
                              toml_type_name(one)));
    }
    const std::string& word = one.as_string()->get();
    const std::string fault = fault_of(word);
    if (!fault.empty()) reject_node(path, one, "allow has " + fault);
    words.insert(word);
  };
  if (const toml::array* const array = node.as_array()) {
    require_short(path, "allow", *array);
    for (const toml::node& one : *array) take(one);
  } else {
    take(node);
  }
  return words;
}

std::set<std::string> allowed_words(const std::vector<std::string>& typed) {
  std::set<std::string> words;
  for (const std::string& list : typed) {
    std::istringstream stream(list);
    for (std::string word; std::getline(stream, word, ',');) {
      const std::string fault = fault_of(word);
      if (!fault.empty()) throw UsageError("--allow is " + fault);
      words.insert(word);
    }
  }
  return words;
}

}  // namespace scrutineer::cli
