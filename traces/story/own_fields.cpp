#include "traces/story/own_fields.h"

#include <algorithm>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <nlohmann/json.hpp>

namespace scrutineer {
namespace {

using Tree = nlohmann::json;

// No state has a binary value, so one can mark what a person should not see.
Tree unshown() { return Tree::binary({}); }

bool is_runtimes(const std::string& name) { return name.starts_with('('); }

bool has_only(const Tree& object, const char* name) {
  return object.size() == 1 && object.contains(name);
}

bool is_text_like(const Tree& value, const RE2& form) {
  return value.is_string() && RE2::FullMatch(value.get_ref<const std::string&>(), form);
}

std::string text_of_field(const Tree& value) {
  static const RE2 word(R"([A-Za-z_][\w.:/-]*)");
  if (value.is_binary()) return "...";
  if (is_text_like(value, word)) return value.get<std::string>();
  if (!value.is_structured()) return value.dump(-1, ' ', false, Tree::error_handler_t::replace);
  std::vector<std::string> parts;
  for (const auto& [name, part] : value.items()) {
    if (value.is_array()) parts.push_back(text_of_field(part));
    if (value.is_object() && !part.is_binary()) parts.push_back(name + ": " + text_of_field(part));
  }
  return value.is_array() ? fmt::format("[{}]", fmt::join(parts, ", "))
                          : fmt::format("{{{}}}", fmt::join(parts, ", "));
}

// Returns the elements or the members after `clean`, without the members of the runtime.
template <class Clean>
Tree cleaned_parts(const Tree& value, const Clean& clean) {
  if (!value.is_structured()) return value;
  Tree parts = value.is_array() ? Tree::array() : Tree::object();
  for (const auto& [name, part] : value.items()) {
    if (value.is_array()) parts.push_back(clean(part));
    if (value.is_object() && !is_runtimes(name)) parts[name] = clean(part);
  }
  return parts;
}

// In Python and Java, the state reaches the user's objects through the functions that the adapter
// has given to the runtime. Those paths mean nothing to the user, so such an object becomes a root
// with the name of its class.
void add_root(const std::string& name, Tree value, Tree& roots) {
  if (value.is_binary()) return;
  std::string unique = name;
  for (int k = 2; roots.contains(unique); ++k) unique = fmt::format("{}#{}", name, k);
  roots[unique] = std::move(value);
}

// ---- Go: `adapters/go/state` and `adapters/go/sched/writers.go` write these forms.

Tree from_go(const Tree& value) {
  static const RE2 reference(R"(same as \d+)");
  static const RE2 type_name(R"(\*.+|\w+\.[A-Z]\w*(\[.*\])?|bool|string|u?int\d*)");
  if (is_text_like(value, reference)) return unshown();
  if (!value.is_object()) return cleaned_parts(value, from_go);
  if (value.contains("ticks") && value.contains("timer")) return unshown();
  if (value.contains("room") && value.contains("queue")) return from_go(value["queue"]);
  // The types of sync/atomic keep their value in `v`, and an interface names the type inside it.
  const bool is_wrapper = has_only(value, "v") || has_only(value, "(points to)") ||
                          (value.size() == 1 && RE2::FullMatch(value.begin().key(), type_name));
  return is_wrapper ? from_go(value.front()) : cleaned_parts(value, from_go);
}

// ---- Java: `adapters/java/scrutineer/state/Dump.java` writes these forms.

// A collection ends with its class, and a map lists each key before its value.
Tree from_java_list(Tree items, const Tree& last) {
  static const RE2 collection(R"(\([\w$.]+\))");
  static const RE2 map(R"(\([\w$.]*(Map[1N]?|Hashtable|Properties)\))");
  if (!is_text_like(last, collection)) return items;
  items.erase(items.size() - 1);
  if (!is_text_like(last, map)) return items;
  Tree entries = Tree::object();
  for (std::size_t k = 0; k + 1 < items.size(); k += 2)
    entries[items[k].is_string() ? items[k].get<std::string>() : text_of_field(items[k])] =
        items[k + 1];
  return entries;
}

class JavaFields {
 public:
  // The runtime's `node` has the adapter's functions. A static field has its class in its name.
  Tree of(const Tree& state) && {
    for (const auto& [name, part] : state.items()) {
      if (is_runtimes(name)) continue;
      if (name != "node") {
        Tree cleaned = clean(part);
        roots_[name] = std::move(cleaned);
      } else if (part.is_object()) {
        for (const Tree& function : part) add_object(function);
      }
    }
    return std::move(roots_);
  }

 private:
  Tree clean(const Tree& value) {
    static const RE2 reference(R"([\w$.\[\];/]+#\d+)");
    static const RE2 atomic(R"(Atomic(Boolean|Integer|Long|Reference))");
    const auto of_part = [this](const Tree& part) { return clean(part); };
    if (is_text_like(value, reference)) return unshown();
    if (value.is_array() && !value.empty())
      return from_java_list(cleaned_parts(value, of_part), value.back());
    if (!value.is_object()) return value;
    if (value.contains("arg$1")) {  // A lambda has no names for what it has captured.
      for (const Tree& captured : value) add_object(captured);
      return unshown();
    }
    if (value.contains("(items)")) return clean(value["(items)"]);
    for (const char* name : {"(pool)", "(thread)", "(frames)", "(waiters)"}) {
      if (value.contains(name)) return unshown();
    }
    const Tree type = value.value("(class)", Tree());
    if (!is_text_like(type, atomic) || !value.contains("value"))
      return cleaned_parts(value, of_part);
    return type == "AtomicBoolean" ? Tree(value["value"] != 0) : clean(value["value"]);
  }

  void add_object(const Tree& value) {
    if (!value.contains("(class)") || !value["(class)"].is_string()) return;
    add_root(value["(class)"].get<std::string>(), clean(value), roots_);
  }

  Tree roots_ = Tree::object();
};

// ---- Python: `adapters/python/sim/state/dump.py` writes these forms.

class PythonFields {
 public:
  Tree of(const Tree& state) && {
    for (const auto& [name, part] : state.items()) {
      const bool is_global = name.find('.') != std::string::npos;
      if (!is_global && name != "node" && name != "network") continue;
      Tree cleaned = clean(part);
      if (is_global) roots_[name] = std::move(cleaned);
    }
    return std::move(roots_);
  }

 private:
  Tree clean(const Tree& value) {
    const auto of_part = [this](const Tree& part) { return clean(part); };
    if (!value.is_object()) return cleaned_parts(value, of_part);
    if (has_only(value, "same as") || has_only(value, "global")) return unshown();
    if (has_only(value, "tuple") || has_only(value, "bytes")) return clean(value.front());
    const bool has_class = value.contains("class");
    if (!has_class && (value.contains("function") || value.contains("method"))) {
      for (const auto& [name, part] : value.items()) add_captured(name, part);
      return unshown();
    }
    if (value.contains("(contents)")) return clean(value["(contents)"]);
    if (has_class && value.size() == 2 && value.contains("name")) return value["name"];  // an enum
    Tree members = cleaned_parts(value, of_part);
    members.erase("class");
    const Tree none = value.value("(none)", Tree());
    std::istringstream names(none.is_string() ? none.get<std::string>() : "");
    for (std::string name; names >> name;) members[name] = nullptr;
    return members;
  }

  // A closure keeps each variable in a cell, which is a list of one.
  void add_captured(const std::string& name, const Tree& part) {
    const bool is_cell = part.is_array() && part.size() == 1;
    const Tree& value = is_cell ? part[0] : part;
    Tree cleaned = clean(value);
    const bool is_object = cleaned.is_object() && value.value("class", Tree()).is_string() &&
                           !value.contains("(contents)");
    if (is_runtimes(name) || (!is_cell && !is_object)) return;
    add_root(is_object ? value["class"].get<std::string>() : name, std::move(cleaned), roots_);
  }

  Tree roots_ = Tree::object();
};

// ---- comparing

Tree own_fields(const Tree& answer, StateForm form) {
  const Tree state = answer.value("state", Tree());
  if (!state.is_object()) return Tree::object();
  if (form == StateForm::python) return PythonFields().of(state);
  return form == StateForm::java ? JavaFields().of(state) : cleaned_parts(state, from_go);
}

// Java's runtime wraps what the code has stored, and adds its class.
Tree own_disk(const Tree& answer) {
  Tree disk = answer.value("disk", Tree());
  if (!has_only(disk, "(stored)")) return disk;
  if (disk.front().is_object()) disk.front().erase("java");
  return disk.front();
}

std::string short_text_of_field(const Tree* value) {
  constexpr std::size_t size_max = 200;
  if (value == nullptr) return "";
  std::string text = text_of_field(*value);
  if (text.size() <= size_max) return text;
  std::size_t size = size_max;
  while ((static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80U) --size;  // within a character
  return text.substr(0, size) + "...";
}

const Tree* member_or_null(const Tree& object, const std::string& name) {
  return object.contains(name) ? &object[name] : nullptr;
}

// A null pointer means that the field is not there.
void compare_field(const std::string& name, const Tree* before, const Tree* after,
                   std::vector<FieldChange>& changes) {
  if ((before != nullptr && before->is_binary()) || (after != nullptr && after->is_binary()))
    return;
  const bool are_alike = before != nullptr && after != nullptr && before->type() == after->type();
  if (are_alike && *before == *after) return;
  if (are_alike && after->is_object()) {
    std::set<std::string> keys;
    for (const Tree* side : {before, after}) {
      for (const auto& [key, part] : side->items()) keys.insert(key);
    }
    static const RE2 identifier(R"([A-Za-z_$][\w$]*)");
    for (const std::string& key : keys) {
      compare_field(RE2::FullMatch(key, identifier) ? fmt::format("{}.{}", name, key)
                                                    : fmt::format("{}[{}]", name, key),
                    member_or_null(*before, key), member_or_null(*after, key), changes);
    }
  } else if (are_alike && after->is_array() &&
             std::ranges::any_of(*after, [](const Tree& one) { return one.is_structured(); })) {
    for (std::size_t k = 0; k < std::max(before->size(), after->size()); ++k) {
      compare_field(fmt::format("{}[{}]", name, k), k < before->size() ? &(*before)[k] : nullptr,
                    k < after->size() ? &(*after)[k] : nullptr, changes);
    }
  } else {
    changes.push_back({name, short_text_of_field(before), short_text_of_field(after)});
  }
}

}  // namespace

std::vector<FieldChange> changed_fields(const Tree& before, const Tree& after, StateForm form) {
  constexpr std::size_t changes_max = 200;
  std::vector<FieldChange> changes;
  const Tree old_fields = own_fields(before, form);
  const Tree new_fields = own_fields(after, form);
  for (const auto& [name, value] : new_fields.items()) {
    // A whole object appears when the node begins to run, and that changes none of its fields.
    if (old_fields.contains(name) || !value.is_structured())
      compare_field(name, member_or_null(old_fields, name), &value, changes);
  }
  const Tree old_disk = own_disk(before);
  const Tree new_disk = own_disk(after);
  if (!new_disk.is_null())
    compare_field("disk", old_disk.is_null() ? nullptr : &old_disk, &new_disk, changes);
  changes.resize(std::min(changes.size(), changes_max));
  return changes;
}

}  // namespace scrutineer
