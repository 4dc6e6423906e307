#include "model/lua/rewriting.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <tao/pegtl/contrib/parse_tree.hpp>

#include "model/kit/condition.h"
#include "model/lua/grammar.h"

namespace scrutineer::script {
namespace {

namespace g = grammar;
namespace tree = tao::pegtl::parse_tree;

template <class Rule>
using Selected =
    tree::selector<Rule,
                   tree::store_content::on<
                       g::and_expression, g::assigned, g::assignment_or_call, g::block, g::by_zero,
                       g::comparator, g::comparison, g::condition, g::expression, g::function_body,
                       g::function_name, g::function_statement, g::jump, g::local_function,
                       g::local_variables, g::loop, g::name_declared, g::name_used, g::named_key,
                       g::needs, g::not_expression, g::operand, g::repeat_loop, g::return_statement,
                       g::slash, g::table, g::table_alone, g::target, g::unary>>;

using Node = tree::node;

// What the chunk is called with: these functions of the prelude.
constexpr std::string_view opening = "local __c, __b, __q, __d, __k, __r, __t, __p = ...; ";

std::string in_one_line(std::string_view text) {
  std::string line;
  for (const char c : text) {
    const bool is_blank = c == ' ' || c == '\n' || c == '\t' || c == '\r';
    if (!is_blank) {
      line += c;
    } else if (!line.empty() && line.back() != ' ') {
      line += ' ';
    }
  }
  return line;
}

bool is_constant(std::string_view text) {
  constexpr std::string_view digits_and_quotes = "0123456789\"'";
  return digits_and_quotes.find(text.front()) != std::string_view::npos || text == "true" ||
         text == "false" || text == "nil" || text == "none" || text == "nobody";
}

std::string_view opposite(std::string_view comparator) {
  if (comparator == "==") return "~=";
  if (comparator == "~=") return "==";
  if (comparator == "<") return ">=";
  if (comparator == "<=") return ">";
  return comparator == ">" ? "<=" : "<";
}

class Writer {
 public:
  Writer(const Places& places, std::string_view text, Rewritten& result)
      : places_(places), text_(text), result_(result) {}

  // The text of a node, rewritten.
  std::string write(const Node& node) {
    if (node.is_type<g::expression>()) return write_junction(node, true);
    if (node.is_type<g::and_expression>()) return write_junction(node, false);
    if (node.is_type<g::comparison>()) return write_comparison(node);
    if (node.is_type<g::not_expression>()) {
      return joined(node, {"__b(" + write(*node.children.front()) + ")"});
    }
    if (node.is_type<g::condition>()) return write_decision(node);
    if (node.is_type<g::needs>()) {
      std::vector<std::string> parts = {write_condition(*node.children.front())};
      for (std::size_t k = 1; k < node.children.size(); ++k) {
        parts.push_back(write(*node.children[k]));
      }
      return joined(node, parts);
    }
    if (node.is_type<g::table>()) return write_table(node);
    if (node.is_type<g::table_alone>()) return "(" + write_table(node) + ")";
    if (node.is_type<g::slash>())
      reject(node, "/ gives fractions, as 7 / 2 gives 3.5; accepted: //, which gives 3");
    if (node.is_type<g::by_zero>()) reject(node, "a division by 0 has no result");
    if (node.is_type<g::jump>()) return "__r(); " + node.string();
    if (node.is_type<g::return_statement>()) return write_return(node);
    if (node.is_type<g::name_used>()) use(node);
    return write_statement(node);
  }

 private:
  struct Scope {
    int function = 0;  // how many functions are around it
    std::set<std::string> names;
    int line = 0;                              // of a function's parameters,
    std::vector<std::string> parameters = {};  // which these are
    bool is_handler = false;                   // `function input.NAME(me)` and its like
  };

  [[noreturn]] void reject(const Node& node, std::string_view why) const {
    const int line = line_of(node);
    std::string text = fmt::format("{}: {}", places_.of(line), why);
    if (line <= places_.lines) text += ", in: " + script::line_of(text_, line);
    throw kit::RuleFault(text);
  }
  static int line_of(const Node& node) { return static_cast<int>(node.m_begin.line); }

  // The text of a node with others in the places of its children.
  static std::string joined(const Node& node, const std::vector<std::string>& parts) {
    std::string text;
    const char* from = node.m_begin.data;
    const auto is_of_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
    for (std::size_t k = 0; k < parts.size(); ++k) {
      text.append(from, node.children[k]->m_begin.data);
      // `not(a)` has become `not` and `__b((a))`.
      if (!text.empty() && is_of_word(text.back()) && parts[k].starts_with("__")) text += ' ';
      text += parts[k];
      from = node.children[k]->m_end.data;
    }
    return text.append(from, node.m_end.data);
  }
  std::string write_children(const Node& node) {
    std::vector<std::string> parts;
    for (const auto& child : node.children) parts.push_back(write(*child));
    return joined(node, parts);
  }

  int add_site(const Node& node, std::string denial) {
    const std::string text = in_one_line(node.string_view());
    if (denial.empty()) denial = "not (" + text + ")";
    result_.sites.push_back({line_of(node), text, std::move(denial)});
    return static_cast<int>(result_.sites.size());
  }

  // ---- expressions

  // `x or y`, `x and y`: all but the last are conditions. Of `c and x or y`, x is a value.
  std::string write_junction(const Node& node, bool is_or) {
    std::vector<std::string> parts;
    for (const auto& child : node.children) {
      const bool is_in_parentheses = child->string_view().starts_with("(");  // (c and x) or y
      const bool is_choice = is_or && (child->children.size() > 1 || is_in_parentheses);
      const bool is_last = child == node.children.back();
      parts.push_back(write(*child));
      if (!is_last && !is_choice) parts.back() = "__b(" + parts.back() + ")";
    }
    return joined(node, parts);
  }

  std::string write_comparison(const Node& node) {
    if (node.children.size() == 1) return write_children(node);
    if (node.children.size() > 3) reject(node, "one comparison at a time: a < b and b < c");
    const Node& left = *node.children[0];
    const Node& comparator = *node.children[1];
    const Node& right = *node.children[2];
    const int place = add_site(node, denial_of(node));
    Site& site = result_.sites.back();
    site.comparator = comparator.string();
    if (!is_constant(left.string_view())) site.left = in_one_line(left.string_view());
    if (!is_constant(right.string_view())) site.right = in_one_line(right.string_view());
    const std::string first = write(left);  // which may add sites
    // In parentheses it is no tail call, which would hide the line from errors.
    return fmt::format("(__c({}, {}))", place, joined(node, {first, ",", write(right)}));
  }

  // Returns the `not x` that makes up all of `node`, or null.
  static const Node* negation_in(const Node& node) {
    if (node.is_type<g::not_expression>()) return &node;
    if (node.children.size() != 1) return nullptr;
    const Node& child = *node.children.front();
    const bool is_all = in_one_line(child.string_view()) == in_one_line(node.string_view());
    return is_all ? negation_in(child) : nullptr;
  }

  // What is true where a condition is not: "" if that has no shorter form.
  static std::string denial_of(const Node& comparison) {
    if (const Node* const negation = negation_in(comparison)) {
      const std::string text = in_one_line(negation->string_view());
      return text.substr(text.find_first_not_of(' ', std::string_view("not").size())) + " is true";
    }
    if (comparison.children.size() != 3) return "";
    const auto part = [&](std::size_t k) {
      return in_one_line(comparison.children[k]->string_view());
    };
    return fmt::format("{} {} {}", part(0), opposite(part(1)), part(2));
  }

  // Its conjuncts, each of which is told by itself.
  std::string write_condition(const Node& node) {
    if (node.children.size() > 1) {
      const int place = add_site(node, "");
      return fmt::format("__q({}, {})", place, write_junction(node, true));
    }
    const Node& all = *node.children.front();
    std::vector<std::string> parts;
    for (const auto& conjunct : all.children) {
      const int place = add_site(*conjunct, denial_of(*conjunct));
      parts.push_back(fmt::format("__q({}, {})", place, write(*conjunct)));
    }
    return joined(all, parts);
  }
  std::string write_decision(const Node& node) {
    const int place = add_site(node, "");
    const std::string condition = write_condition(node);
    result_.sites[static_cast<std::size_t>(place) - 1].last =
        static_cast<int>(result_.sites.size());
    return fmt::format("__d({}, {})", place, condition);
  }

  // Lua forgets the order of `{ role = ..., term = ... }`; a reader does not.
  std::string write_table(const Node& node) {
    const std::string text = write_children(node);
    const bool is_in_function = !scopes_.empty() && scopes_.back().function > 0;
    if (is_in_function) return "__t(" + text + ")";
    std::string names;
    for (const auto& child : node.children) {
      if (child->is_type<g::named_key>()) names += "\"" + child->string() + "\", ";
    }
    return names.empty() ? text : fmt::format("__k({{ {}}}, {})", names, text);
  }

  // `return f(x)` is a tail call: f takes the place of the function that calls it, whose line an
  // error could not tell any more.
  std::string write_return(const Node& node) {
    if (node.children.size() != 1) return write_children(node);
    const std::string text = write(*node.children.front());
    const bool is_call = text.ends_with(')') && !text.starts_with('(') && !text.starts_with("not");
    return joined(node, {is_call ? "__p(" + text + ")" : text});
  }

  // ---- names

  void declare(const Node& name) {
    require_own(name);
    if (scopes_.size() == 1) result_.own_names.push_back({name.string(), line_of(name)});
    scopes_.back().names.insert(name.string());
    if (scopes_.back().line != 0) scopes_.back().parameters.push_back(name.string());
  }
  void require_own(const Node& name) const {
    if (name.string_view().substr(0, 2) == "__")
      reject(name, "names with __ are reserved for Scrutineer");
  }
  [[nodiscard]] const Scope* scope_of(const std::string& name) const {
    const auto found = std::find_if(scopes_.rbegin(), scopes_.rend(),
                                    [&](const Scope& one) { return one.names.count(name) == 1; });
    return found == scopes_.rend() ? nullptr : &*found;
  }
  void use(const Node& name) {
    require_own(name);
    std::string_view rest = text_.substr(static_cast<std::size_t>(name.m_end.data - text_.data()));
    if (const Scope* const scope = scope_of(name.string())) {
      note_member(*scope, name, rest);
    } else {
      const std::size_t next = rest.find_first_not_of(" \t");
      result_.free_names.push_back({name.string(), line_of(name),
                                    assigned_.count(name.m_begin.data) == 1,
                                    next != std::string_view::npos && rest[next] == '('});
    }
  }
  static bool is_parameter(const Scope& scope, const Node& name) {
    return std::find(scope.parameters.begin(), scope.parameters.end(), name.string_view()) !=
           scope.parameters.end();
  }
  // `name.member`, where the name is that of a parameter.
  void note_member(const Scope& scope, const Node& name, std::string_view rest) {
    const auto parameter =
        std::find(scope.parameters.begin(), scope.parameters.end(), name.string_view());
    if (parameter == scope.parameters.end() || !rest.starts_with('.')) return;
    rest.remove_prefix(1);
    const auto end = std::find_if(rest.begin(), rest.end(), [](char c) {
      return std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_';
    });
    if (end == rest.begin()) return;  // `name .. text`
    result_.members.push_back({std::string(rest.begin(), end), line_of(name), scope.line,
                               static_cast<int>(parameter - scope.parameters.begin()) + 1});
  }
  // A function that keeps something would not be one of its arguments alone.
  void assign(const Node& name) {
    assigned_.insert(name.m_begin.data);
    const Scope* const scope = scope_of(name.string());
    if (scope != nullptr && scope->is_handler && is_parameter(*scope, name)) {
      reject(name, fmt::format("'{}' cannot be assigned to; accepted: its members, {}.NAME = VALUE",
                               name.string(), name.string()));
    }
    if (scopes_.back().function == (scope == nullptr ? 0 : scope->function)) return;
    reject(name,
           fmt::format("a function may change only `me` and its own local variables, not '{}'",
                       name.string()));
  }

  // ---- statements

  std::string write_statement(const Node& node) {
    const bool is_function = node.is_type<g::function_body>();
    const bool is_scope = is_function || node.is_type<g::block>() || node.is_type<g::repeat_loop>();
    if (is_scope) {
      const int around = scopes_.empty() ? 0 : scopes_.back().function;
      scopes_.push_back({around + (is_function ? 1 : 0), {}, is_function ? line_of(node) : 0});
      if (is_function && std::exchange(is_method_, false)) scopes_.back().names.insert("self");
      if (is_function) scopes_.back().is_handler = std::exchange(is_handler_, false);
    }
    const bool is_body = is_function_begun_ && node.is_type<g::block>();
    is_function_begun_ = is_function || (is_function_begun_ && !is_body);
    std::string text;
    if (node.is_type<g::local_variables>() || node.is_type<g::loop>()) {
      text = write_declaration(node);
    } else {
      if (node.is_type<g::assignment_or_call>()) check_targets(node);
      if (node.is_type<g::function_name>()) {
        check_function(node);
        is_method_ = node.string_view().find(':') != std::string_view::npos;
        is_handler_ =
            node.string_view().starts_with("input.") || node.string_view().starts_with("receive.");
      }
      if (node.is_type<g::name_declared>()) declare(node);
      text = write_children(node);
    }
    if (is_scope) scopes_.pop_back();
    return is_body ? "__r(); " + text : text;  // a function that calls itself may have no end
  }

  // The names are known after the expressions only: in what follows, or in the loop.
  std::string write_declaration(const Node& node) {
    const bool is_loop = node.is_type<g::loop>();
    std::vector<std::string> parts;
    std::vector<const Node*> names;
    for (const auto& child : node.children) {
      const bool is_name = child->is_type<g::name_declared>();
      if (is_name) names.push_back(child.get());
      const bool is_body = is_loop && child->is_type<g::block>();
      if (is_body) {
        scopes_.push_back({scopes_.back().function, {}});
        for (const Node* name : names) declare(*name);
      }
      parts.push_back(is_name ? child->string() : write(*child));
      if (!is_body) continue;
      parts.back().insert(0, "__r(); ");
      scopes_.pop_back();
    }
    if (!is_loop) {
      for (const Node* name : names) declare(*name);
    }
    return joined(node, parts);
  }

  void check_targets(const Node& node) {
    if (!node.children.back()->is_type<g::assigned>()) return;
    for (const auto& target : node.children) {
      if (!target->is_type<g::target>()) continue;
      const Node& name = *target->children.front();
      if (name.is_type<g::name_used>() && name.m_end.data == target->m_end.data) assign(name);
    }
  }
  void check_function(const Node& node) {
    const Node& name = *node.children.front();
    if (name.m_end.data == node.m_end.data) assign(name);
  }

  const Places& places_;
  std::string_view text_;  // all of it
  Rewritten& result_;
  std::vector<Scope> scopes_;
  bool is_method_ = false;          // `function t:f()`, whose parameters come next
  bool is_handler_ = false;         // `function input.NAME(me)`, the same
  bool is_function_begun_ = false;  // its parameters are written, and its block is not
  std::set<const char*> assigned_;  // where names stand that are given a value
};

}  // namespace

std::string Places::of(int line) const {
  if (line <= lines || more.empty()) return fmt::format("{}:{}", file, line);
  return more[std::min(static_cast<std::size_t>(line - lines), more.size()) - 1];
}

std::string line_of(std::string_view text, int number) {
  for (; number > 1; --number) text = text.substr(std::min(text.find('\n'), text.size() - 1) + 1);
  text = text.substr(0, text.find('\n'));
  const std::size_t begin = text.find_first_not_of(" \t");
  const std::size_t end = text.find_last_not_of(" \t\r");
  return begin == std::string_view::npos ? "" : std::string(text.substr(begin, end + 1 - begin));
}

Rewritten rewritten(const Places& places, std::string_view text) {
  tao::pegtl::memory_input input(text.data(), text.size(), places.file);
  const auto root = tree::parse<g::file, Selected>(input);
  if (root == nullptr) throw kit::RuleFault(places.file + ": this text is not understood");
  Rewritten result;
  result.bare = without_remarks(text);
  Writer writer(places, text, result);
  result.text = opening;
  const Node& block = *root->children.front();
  result.text.append(text.data(), block.m_begin.data);
  result.text += writer.write(block);
  result.text.append(block.m_end.data, text.data() + text.size());
  return result;
}

namespace {

struct ToBlanks {
  template <class Input>
  static void apply(const Input& piece, std::string& text, const char* begin) {
    for (const char* c = piece.begin(); c != piece.end(); ++c) {
      if (*c != '\n') text[static_cast<std::size_t>(c - begin)] = ' ';
    }
  }
};
template <class Rule>
struct OfPieces : grammar::nothing<Rule> {};
template <>
struct OfPieces<grammar::comment> : ToBlanks {};
template <>
struct OfPieces<grammar::text> {
  template <class Input>
  static void apply(const Input& piece, std::string& text, const char* begin) {
    const bool is_sentence = piece.string_view().find(' ') != std::string_view::npos;
    if (is_sentence) ToBlanks::apply(piece, text, begin);
  }
};
}  // namespace

std::string without_remarks(std::string_view text) {
  std::string bare(text);
  tao::pegtl::memory_input input(text.data(), text.size(), "");
  tao::pegtl::parse<grammar::pieces, OfPieces>(input, bare, text.data());
  return bare;
}

}  // namespace scrutineer::script
