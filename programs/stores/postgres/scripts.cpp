#include "programs/stores/postgres/scripts.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/case_conv.hpp>

#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::postgres {
namespace {

using re2::StringPiece;

// A statement with the comments before it, or a command of psql.
struct Piece {
  std::string text = {};
  std::string code =
      {};        // It has one blank between its words, no comment, and no text of a literal.
  int line = 1;  // The code begins there.
};

// What is left out keeps its line ends, so that an error has the right line.
std::string blanked(std::string text) {
  std::erase_if(text, [](char c) { return c != '\n'; });
  return text;
}

// goose, sql-migrate, dbmate and tern keep the way back below a comment.
std::string way_forward_in(const std::string& text) {
  static const RE2 line_form(R"(([^\r\n]*(?:\r\n?|\n|$)))", RE2::Latin1),
      down(
          R"((?i)^\s*--+\s*(\+goose\s+down|\+migrate\s+down|migrate:down|create above / drop below)\b)"),
      up(R"((?i)^\s*--+\s*(\+goose\s+up|\+migrate\s+up|migrate:up)\b)");
  std::string kept, left_out;
  bool is_down = false;
  StringPiece rest(text);
  for (std::string line; !rest.empty() && RE2::Consume(&rest, line_form, &line);) {
    is_down = is_down ? !RE2::PartialMatch(line, up) : RE2::PartialMatch(line, down);
    left_out += is_down ? line : "";
    if (!is_down) kept += blanked(std::exchange(left_out, "")) + line;
  }
  return kept;
}

// Takes a comment such as /* a /* b */ c */.
void take_nested_comment(StringPiece& rest) {
  static const RE2 mark(R"((?s).*?(/\*|\*/|$))", RE2::Latin1);
  std::string found;
  for (int depth = 1; depth > 0 && !rest.empty() && RE2::Consume(&rest, mark, &found);)
    depth += found == "/*" ? 1 : -1;
}

// Returns the next word or sign in capitals, "'" for a literal, or "" for a blank or a comment. The
// server reports a literal without an end.
std::string take_token(StringPiece& rest) {
  static const RE2 blank(R"(\s+|--[^\r\n]*)", RE2::Latin1), comment(R"(/\*)", RE2::Latin1),
      literal(R"((?s)[eE]'(?:[^'\\]|\\.|'')*'?|'[^']*'?)", RE2::Latin1),
      dollars(R"((\$(?:[A-Za-z_\x80-\xff][\w\x80-\xff]*)?\$))", RE2::Latin1),
      word(R"((?s)("[^"]*"?|[\w\x80-\xff][\w$\x80-\xff]*|\\[^\r\n]*|.))", RE2::Latin1);
  std::string token;
  if (RE2::Consume(&rest, blank)) return "";
  if (RE2::Consume(&rest, literal)) return "'";
  if (RE2::Consume(&rest, comment)) {
    take_nested_comment(rest);
    return "";
  }
  if (RE2::Consume(&rest, dollars, &token)) {
    const std::size_t end = rest.find(token);
    rest.remove_prefix(end == StringPiece::npos ? rest.size() : end + token.size());
    return "'";
  }
  RE2::Consume(&rest, word, &token);
  if (token[0] == '\\') return token;
  for (char& c : token) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return token;
}

// A semicolon ends no statement inside parentheses, or inside a function's BEGIN ATOMIC ... END.
Piece take_piece(StringPiece& rest, int line) {
  const char* const begin = rest.data();
  Piece piece{.line = line};
  for (int depth = 0; !rest.empty();) {
    const char* const place = rest.data();
    const std::string token = take_token(rest);
    if (token.empty()) continue;
    if (piece.code.empty()) piece.line += static_cast<int>(std::count(begin, place, '\n'));
    if (token == ";" && depth <= 0) break;
    if (token == "(" || token == "CASE" || (token == "ATOMIC" && piece.code.ends_with("BEGIN")))
      ++depth;
    if (token == ")" || token == "END") --depth;
    piece.code += (piece.code.empty() ? "" : " ") + token;
    if (piece.code[0] == '\\') break;
  }
  piece.text.assign(begin, rest.data());
  return piece;
}

// The escapes of COPY are those of E'...', except for \v and \N.
std::string literal_of_field(const std::string& field) {
  static const RE2 sign(R"(([^\\']+|\\.|.))", RE2::Latin1);
  if (field == "\\N") return "NULL";
  std::string literal = "E'";
  StringPiece rest(field);
  for (std::string one; RE2::Consume(&rest, sign, &one);)
    literal += one == "'" ? "''" : one == "\\v" ? "\v" : one;
  return literal + "'";
}

// Takes the rows below "COPY t (a, b) FROM stdin;", and returns an INSERT of as many lines.
std::string insert_for(std::string copy, StringPiece& rest) {
  static const RE2 head(R"((?ism)^[ \t]*COPY\b(.*)\bFROM\s+stdin\s*;)", RE2::Latin1),
      line_form(R"(([^\r\n]*)(?:\r\n?|\n|$))", RE2::Latin1);
  RE2::Consume(&rest, line_form);
  std::string rows;
  for (std::string line; !rest.empty() && RE2::Consume(&rest, line_form, &line) && line != "\\.";) {
    rows += rows.empty() ? "\n(" : ",\n(";
    std::istringstream fields(line + '\t');
    for (std::string one; std::getline(fields, one, '\t');) rows += literal_of_field(one) + ',';
    rows.back() = ')';
  }
  if (rows.empty()) return blanked(copy) + "\n\n";
  RE2::Replace(&copy, head, R"(INSERT INTO\1OVERRIDING SYSTEM VALUE VALUES)");
  return copy + rows + "\n;\n";
}

// These statements are about the server around the database, and change no result here.
bool is_about_surroundings(const Piece& piece) {
  const std::string& code = piece.code;
  static const RE2 always(
      R"(\\(?:(?:un)?restrict|c|connect|encoding)\b.*|)"
      R"((?:CREATE|DROP) (?:DATABASE|ROLE|USER) .*|)"
      R"(ALTER (?:DATABASE|ROLE|USER) \S+ SET "?(?:TIMEZONE|LOG_\w+)\b.*|)"
      R"(CREATE EXTENSION (?:IF NOT EXISTS )?"?(?:PG_STAT_STATEMENTS|PGAUDIT)\b.*|)"
      R"(COMMENT ON (?:EXTENSION|DATABASE) .*|(?:RE)?SET SESSION AUTHORIZATION.*|)"
      R"(SET TRANSACTION_TIMEOUT = 0)",
      RE2::Latin1),
      owner(R"(ALTER [^,(]*(?:\(.*\) )?OWNER TO (?:\S+|"[^"]*"))", RE2::Latin1),
      rights(R"((?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) .*|CREATE POLICY [^(]* TO .*)",
             RE2::Latin1),
      of_owner(R"(REVOKE .* FROM (?:APP|CURRENT_USER)\b.*|GRANT .* TO (?:APP|CURRENT_USER)\b.*|)"
               R"(CREATE POLICY .* TO (?:APP|CURRENT_USER|PUBLIC)\b.*)",
               RE2::Latin1),
      new_role(R"((?i)\bcreate\s+(role|user)\b)", RE2::Latin1),
      other_work(R"((?i)\b(table|index|insert|update|function|type|schema|view)\b)", RE2::Latin1);
  return RE2::FullMatch(code, always) ||
         (code.starts_with("DO ") && RE2::PartialMatch(piece.text, new_role) &&
          !RE2::PartialMatch(piece.text, other_work)) ||
         (RE2::FullMatch(code, owner) && code.find(" RENAME ") == std::string::npos) ||
         (RE2::FullMatch(code, rights) && !RE2::FullMatch(code, of_owner));
}

// goose, sql-migrate, dbmate and yoyo are told so by a comment, and Flyway sees it by itself.
bool runs_without_transaction(const std::string& text, const std::vector<Piece>& pieces) {
  static const RE2 comment(
      R"((?i)--\s*(?:\+goose\s+no\s+transaction|\+migrate\s+up\s+notransaction|)"
      R"(migrate:up\s+transaction:false|transactional:\s*false))",
      RE2::Latin1),
      statement(
          R"(^(?:VACUUM|(?:CREATE|DROP|REINDEX|ALTER) .*\bCONCURRENTLY|ALTER TYPE .* ADD VALUE)\b)",
          RE2::Latin1);
  return RE2::PartialMatch(text, comment) || std::ranges::any_of(pieces, [](const Piece& one) {
           return RE2::PartialMatch(one.code, statement);
         });
}

}  // namespace

std::vector<Script> scripts_in(const std::string& name, const std::string& text) {
  static const RE2 copy("COPY .* FROM STDIN", RE2::Latin1),
      cleaning("DROP .*|ALTER .* DROP .*", RE2::Latin1),
      schema_owner(
          R"((?i)(\bschema\s+(?:if\s+not\s+exists\s+)?[^\s;]+)[ \t]+authorization[ \t]+[^\s;]+)",
          RE2::Latin1);
  // A dump has no way back, and with --clean it first drops what an empty database lacks.
  const bool is_dump = RE2::PartialMatch(text, R"(^--\s+-- PostgreSQL database dump)");
  const std::string forward = is_dump ? text : way_forward_in(text);
  std::vector<Piece> pieces;
  std::vector<Script> scripts;
  int line = 1;
  for (StringPiece rest(forward); !rest.empty();) {
    Piece& piece = pieces.emplace_back(take_piece(rest, line));
    if (RE2::FullMatch(piece.code, copy)) {
      piece.text = insert_for(piece.text, rest);
    } else if (is_about_surroundings(piece) || (is_dump && RE2::FullMatch(piece.code, cleaning))) {
      piece = {blanked(piece.text)};
    } else if (piece.code.starts_with("CREATE SCHEMA ")) {
      RE2::Replace(&piece.text, schema_owner, R"(\1)");
    } else if (piece.code.starts_with('\\')) {
      throw kit::Refusal(printable(fmt::format(
          "line {} of {} has {}, a command of psql; accepted: SQL", piece.line, name, piece.code)));
    }
    scripts.push_back({name, piece.text, line});
    if (!piece.code.empty()) scripts.back().statement_lines = {piece.line};
    line += static_cast<int>(std::ranges::count(piece.text, '\n'));
  }
  // A dump empties the search path, and the next file must not inherit that.
  if (text.find("set_config('search_path', '', false)") != std::string::npos)
    scripts.push_back({name, "\n;RESET ALL", line});
  if (runs_without_transaction(forward, pieces)) return scripts;
  Script whole{name, ""};
  for (const Script& one : scripts) {
    whole.sql += one.sql;
    std::ranges::copy(one.statement_lines, std::back_inserter(whole.statement_lines));
  }
  return {whole};
}

std::string code_of(std::string_view sql) {
  std::string code;
  for (StringPiece rest(sql.data(), sql.size()); !rest.empty();) {
    std::string token = take_token(rest);
    if (std::erase(token, '"') > 0) boost::to_upper(token, std::locale::classic());
    if (!token.empty()) code += token + ' ';
  }
  return code;
}

std::set<std::string> tables_written_by(std::string code) {
  static const RE2 other_words(R"(\b(FOR (NO KEY )?|DO |THEN )UPDATE\b|\bPUBLIC \. )", RE2::Latin1),
      table(R"(\b(?:INTO|UPDATE(?: OR \w+)?|DELETE FROM) (?:ONLY )?(\S+(?: \. \S+)?))",
            RE2::Latin1);
  RE2::GlobalReplace(&code, other_words, "");
  std::set<std::string> tables;
  StringPiece rest(code);
  for (std::string name; RE2::FindAndConsume(&rest, table, &name);) tables.insert(name);
  return tables;
}

}  // namespace scrutineer::postgres
