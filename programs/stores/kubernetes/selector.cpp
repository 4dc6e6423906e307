#include "programs/stores/kubernetes/selector.h"

#include <re2/re2.h>

#include "programs/stores/kubernetes/encoding.h"

namespace scrutineer::stores::kubernetes {

Selector::Selector(const Target& target, const std::string& labels, const std::string& fields) {
  if (!target.space.empty()) tests_.push_back({"/metadata/namespace"_json_pointer, {target.space}});
  if (!target.name.empty()) tests_.push_back({"/metadata/name"_json_pointer, {target.name}});
  add_tests(labels, true);
  add_tests(fields, false);
}

void Selector::add_tests(const std::string& text, bool are_labels) {
  static const RE2 one_test(
      R"( *(!?) *([\w./-]+)(?: *(!=|==?) *([^, ]*)| +(in|notin) *\(([^)]*)\))? *(?:,|$))"),
      word(R"(([^, ]+))");
  for (re2::StringPiece rest(text); !rest.empty();) {
    std::string lacks, name, sign, value, verb, list;
    if (!RE2::Consume(&rest, one_test, &lacks, &name, &sign, &value, &verb, &list) ||
        (sign.empty() && !are_labels) || (!lacks.empty() && !(sign + verb).empty()))
      throw Rejection::bad_request("unable to parse requirement: " + text);
    Test test{"/metadata/labels"_json_pointer / name,
              {},
              !lacks.empty() || sign == "!=" || verb == "notin",
              are_labels};
    if (!are_labels) {
      std::erase(name, '/');
      std::ranges::replace(name, '.', '/');
      test.path = json::json_pointer('/' + name);
    }
    for (re2::StringPiece words(list); RE2::FindAndConsume(&words, word, &name);)
      test.values.push_back(name);
    if (test.values.empty() && !(sign + verb).empty()) test.values = {value};
    tests_.push_back(std::move(test));
  }
}

bool Selector::selects(const json& object) const {
  return std::ranges::all_of(tests_, [&](const Test& test) {
    const bool exists = object.contains(test.path);
    if (!exists && !test.path.to_string().starts_with("/metadata/"))
      require_json(object, "a selector of its fields");
    if (test.values.empty() || (test.is_label && !exists)) return exists != test.is_negated;
    const json value = exists ? object[test.path] : json("");
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    return (std::ranges::count(test.values, text) > 0) != test.is_negated;
  });
}

}  // namespace scrutineer::stores::kubernetes
