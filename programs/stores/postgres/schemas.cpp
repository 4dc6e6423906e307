#include "programs/stores/postgres/schemas.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "model/contract.h"
#include "model/kit/fields.h"

namespace scrutineer::postgres {
namespace {

// Each row has a kind, a name and a definition. The objects of initdb have the OIDs below 16384.
constexpr const char* catalog_sql = R"sql(
WITH own AS (SELECT oid, relkind, relacl, relrowsecurity, relforcerowsecurity, relpartbound,
               oid::regclass::text AS name FROM pg_class WHERE oid >= 16384),
columns AS (SELECT * FROM pg_attribute WHERE attrelid >= 16384 AND attnum > 0 AND NOT attisdropped)
SELECT 'table', name, string_agg(quote_ident(attname), ', ' ORDER BY attnum)
  FROM own JOIN columns ON attrelid = oid WHERE relkind = 'r' AND attgenerated = '' GROUP BY name
UNION ALL SELECT 'sequence', seqrelid::regclass::text,
  concat_ws(' ', seqincrement, seqstart, seqmin, seqmax, seqcache, seqcycle) FROM pg_sequence
UNION ALL SELECT 'function', oid::regprocedure::text,
  concat_ws(' ', prosrc, proconfig, provolatile, pg_get_function_sqlbody(oid)) FROM pg_proc
  WHERE oid >= 16384 AND probin IS NULL AND pronamespace::regnamespace::text
  NOT IN ('scrutineer', 'pg_catalog')
UNION ALL SELECT 'relation', name, concat_ws(' ', relkind, relacl, relrowsecurity,
  relforcerowsecurity, pg_get_expr(relpartbound, oid), pg_get_indexdef(oid))
  FROM own WHERE name NOT LIKE 'pg\_toast.%'
UNION ALL SELECT 'column', name, concat_ws(' ', attname, format_type(atttypid, atttypmod),
  attnotnull, attidentity, pg_get_expr(adbin, adrelid)) FROM own JOIN columns ON attrelid = oid
  LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE relkind NOT IN ('i', 't')
UNION ALL SELECT 'constraint', conname, conrelid::regclass || pg_get_constraintdef(oid)
  FROM pg_constraint WHERE oid >= 16384 AND conname <> 'scrutineer_commit'
UNION ALL SELECT 'trigger', tgenabled::text, pg_get_triggerdef(oid) FROM pg_trigger
  WHERE NOT tgisinternal AND tgname NOT IN ('scrutineer_write', 'scrutineer_commit')
UNION ALL SELECT 'rule', ev_class::regclass::text, pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384
UNION ALL SELECT 'policy', polname, concat_ws(' ', polrelid::regclass, polcmd,
  pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)) FROM pg_policy
UNION ALL SELECT 'type', oid::regtype::text, typtype::text FROM pg_type WHERE oid >= 16384
UNION ALL SELECT 'label', enumtypid::regtype::text, enumsortorder || enumlabel FROM pg_enum
UNION ALL SELECT 'extension', extname, extversion FROM pg_extension
UNION ALL SELECT 'schema', nspname, '' FROM pg_namespace
ORDER BY 1, 2, 3
)sql";

// Returns "rank" for public."Rank"(integer).
std::string bare_name_of(std::string name) {
  RE2::GlobalReplace(&name, R"(\(.*|^[^(]*\.|")", "");
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name;
}

}  // namespace

Schema Schema::read(Connection& connection) {
  Schema schema;
  std::string all;
  std::vector<std::pair<std::string, std::string>> definitions;
  const Result catalog = connection.run(catalog_sql).back();
  for (const std::vector<Text>& row : catalog.rows) {
    const std::string kind = row[0].value(), name = row[1].value(), text = row[2].value_or("");
    all += fmt::format("{} {} {}\n", kind, name, text);
    if (kind == "table") schema.tables[name] = text;
    if (kind == "sequence" && name != "scrutineer.ddl") schema.sequences[name] = std::stoll(text);
    schema.has_functions |= kind == "function";
    if (kind == "function" || kind == "rule") definitions.emplace_back(bare_name_of(name), text);
    schema.has_own_sql |= kind == "function" || kind == "rule" || kind == "policy";
    schema.sets_timeouts |= kind == "function" && (text.find("lock_timeout") != text.npos ||
                                                   text.find("statement_timeout") != text.npos);
  }
  schema.hash = kit::hash_of_text(all);
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (const auto& [name, text] : definitions)
      has_grown |= schema.orders_rows(text) && schema.ordering.insert(name).second;
  }
  return schema;
}

bool Schema::orders_rows(const std::string& sql) const {
  static const RE2 order(R"((?is)\border\b.*\bby\b|\breturn\s+next\b)");
  const Statement statement{sql};
  return RE2::PartialMatch(sql, order) ||
         std::ranges::any_of(ordering,
                             [&](const std::string& one) { return statement.mentions(one); });
}

Tables Schema::rows(Connection& connection, Milliseconds present, std::string_view ending) const {
  std::string sql;
  for (const auto& [name, columns] : tables)
    sql += fmt::format("SELECT {} FROM ONLY {}{};", columns, name, ending);
  const std::vector<Result> results = sql.empty() ? std::vector<Result>() : connection.run(sql);
  Tables all;
  for (auto result = results.begin(); const auto& [name, columns] : tables) {
    std::vector<Row> rows = rows_of(*result++, present);
    std::ranges::sort(rows);
    if (!rows.empty()) all[name] = std::move(rows);
  }
  return all;
}

Sequences Schema::sequence_values(Connection& connection) const {
  std::string sql;
  for (const auto& [name, increment] : sequences)
    sql += fmt::format("SELECT last_value, is_called FROM {};", name);
  const std::vector<Result> results = connection.run(sql);
  Sequences all;
  for (auto result = results.begin(); const auto& [name, increment] : sequences) {
    const std::vector<Text>& row = result++->rows.at(0);
    all[name] = std::stoll(row[0].value()) - (row[1] == "t" ? 0 : increment);
  }
  return all;
}

std::string Schema::insert_sql(const std::string& table, const std::vector<Row>& rows,
                               Milliseconds present) const {
  SCRUTINEER_REQUIRES(!rows.empty());
  std::vector<std::string> tuples;
  for (const Row& row : rows) {
    std::vector<std::string> literals;
    for (const Value& one : row) literals.push_back(literal_of(one.text_at(present)));
    tuples.push_back(fmt::format("({})", fmt::join(literals, ",")));
  }
  return fmt::format("INSERT INTO {} ({}) OVERRIDING SYSTEM VALUE VALUES {};", table,
                     tables.at(table), fmt::join(tuples, ","));
}

std::string setting_sql(const Sequences& sequences) {
  std::string sql;
  for (const auto& [name, value] : sequences)
    sql += fmt::format("SELECT scrutineer.set_sequence({}, {});", literal_of(name), value);
  return sql;
}

}  // namespace scrutineer::postgres
