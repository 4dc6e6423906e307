#include "programs/stores/postgres/relay.h"

#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <re2/re2.h>

#include "model/kit/condition.h"
#include "programs/stores/postgres/stalls.h"

namespace scrutineer::postgres {
namespace {

using namespace std::string_view_literals;

// The server gets this syntax error in the place of a rejected statement, and so does all that it
// does after a real error.
constexpr std::string_view rejection = "scrutineer_rejects";
constexpr std::int64_t first_own_oid = 16384;

bool can_fail(const std::string& sql) {
  static const RE2 harmless(
      R"((?is)(\s|;|--[^\n]*|/\*.*?\*/)*($|(begin|start|commit|end|rollback|abort)\b[^;]*;?\s*$))");
  return !RE2::FullMatch(sql, harmless);
}

bool may_listen(const std::string& sql) {
  static const RE2 listen(R"((?i)\blisten\b)");
  return RE2::PartialMatch(sql, listen);
}

// A session never forgets that it has had a setting such as app.tenant.
bool may_define_setting(const std::string& sql) {
  static const RE2 own(R"((?i)\bset\s+(\w+\s+)?"?\w+"?\.|set_config\s*\(\s*(\$|'\w+\.))");
  return RE2::PartialMatch(sql, own);
}

std::string value_of(const auto& names, std::string_view name) {
  const auto found = names.find(name);
  return found == names.end() ? "" : found->second;
}

// The OID of a table depends on what earlier runs have created.
std::string without_table_oids(const Message& description) {
  Fields fields{description.body};
  std::string body(fields.bytes(2));
  while (!fields.rest.empty()) {
    body.append(fields.text()) += '\0';
    body += bytes_of(std::min(fields.number(4), first_own_oid));
    body += fields.bytes(14);
  }
  return message(description.type, body);
}

}  // namespace

std::vector<Statement> Relay::statements_in(std::string_view request,
                                            std::optional<Milliseconds> present) const {
  std::vector<Statement> running, preparing;
  Names parsed;
  while (const auto one = take_message(request)) {
    Fields fields{one->body};
    if (one->type == 'Q') running.push_back({std::string(fields.text())});
    if (one->type != 'P' && one->type != 'B') continue;
    const std::string name(fields.text()), text(fields.text());
    if (one->type == 'P') {
      preparing.push_back({.sql = parsed[name] = text, .is_prepare = true});
      continue;
    }
    running.push_back({value_of(parsed.contains(text) ? parsed : prepared_, text)});
    fields.bytes(2 * static_cast<std::size_t>(fields.number(2)));
    if (present) running.back().arguments = fields.values(*present);
  }
  return running.empty() ? preparing : running;
}

bool Relay::send(std::string_view request, bool rejects) {
  const bool may_reject = rejects && !is_busy() && status_ != 'E';
  bool has_rejected = false;
  while (const auto one = take_message(request)) {
    Fields fields{one->body};
    std::string passed(one->whole), sql;
    if (one->type == 'Q' || one->type == 'P') {
      const std::string name = one->type == 'P' ? std::string(fields.text()) + '\0' : "";
      sql = fields.text();
      if (one->type == 'P') prepared_[name.substr(0, name.size() - 1)] = sql;
      passed =
          message(one->type, fmt::format("{}{}{}{}", name, able_to_stall(sql), '\0', fields.rest));
      listens |= may_listen(sql);
      is_reusable_ &= !may_define_setting(sql);
    } else if (one->type == 'B') {
      const std::string portal(fields.text());
      sql = portals_[portal] = value_of(prepared_, fields.text());
    } else if (one->type == 'E') {
      sql = value_of(portals_, fields.text());
    }
    const bool runs = one->type == 'Q' || one->type == 'E';
    if (runs && may_reject && !has_rejected && can_fail(sql)) {
      has_rejected = true;
      passed = one->type == 'Q' ? message('Q', fmt::format("{}{}", rejection, '\0'))
                                : message('P', fmt::format("{1}{0}{1}{0}{0}{0}", '\0', rejection));
    }
    backend->unsent += passed;
    if (std::string_view("QPBESF").find(one->type) == std::string_view::npos) continue;
    awaited_.push_back({one->type, std::move(sql)});
    is_synced_ = one->type == 'Q' || one->type == 'S' || one->type == 'F';
  }
  return has_rejected;
}

std::string Relay::passed_error(const Message& one, Replies& replies) {
  Error& error = replies.shown.error = error_in(one);
  if (error["message"].find(rejection) != std::string::npos)
    error = {{"code", "57014"}, {"message", "canceling statement due to user request"}};
  if (is_busy() && !awaited_.front().sql.empty())
    replies.finished.push_back({awaited_.front().sql, "", error});
  // The details of a deadlock name processes and transactions.
  const bool is_replaced = error["code"] == "57014" || error["code"] == "40P01";
  return is_replaced ? error_message("ERROR", error["code"], error["message"])
                     : std::string(one.whole);
}

// After an error, the server skips all messages up to the next Sync.
void Relay::follow(const Message& one, Replies& replies, std::optional<Milliseconds> present) {
  Fields fields{one.body};
  std::vector<Reply::Part>& parts = replies.shown.parts;
  if ((one.type == 'D' || one.type == 'C') && (parts.empty() || !parts.back().tag.empty()))
    parts.emplace_back();
  if (one.type == 'D' && present) parts.back().rows.push_back(fields.values(*present));
  if (one.type == 'D')  // The value has the length 1, and is a text or binary.
    replies.ends_with_false = one.body.ends_with("\0\1f"sv) || one.body.ends_with("\0\1\0"sv);
  if (one.type == 'C') parts.back().tag = fields.text();
  if (one.type == 'Z') status_ = fields.bytes(1)[0];
  if (!is_busy()) return;
  const char first = awaited_.front().type;
  if (one.type == 'C') {
    replies.finished.push_back({awaited_.front().sql,
                                parts.back().tag,
                                {},
                                std::exchange(replies.ends_with_false, false)});
  }
  const bool ends_execution = one.type == 'C' || one.type == 'I' || one.type == 's';
  if (one.type == '1' || one.type == '2' || (ends_execution && first == 'E')) awaited_.pop_front();
  // The server ignores a Sync while it waits for the rows of a COPY.
  if (one.type == 'G' && first == 'E') awaited_.resize(1, {});
  for (bool is_skipped = one.type == 'Z'; is_skipped && is_busy(); awaited_.pop_front())
    is_skipped = std::string_view("PBE").find(awaited_.front().type) != std::string_view::npos;
}

Relay::Replies Relay::receive(FunctionRef<int(int)> shown_pid,
                              std::optional<Milliseconds> present) {
  Replies replies;
  std::string_view rest = backend->received;
  while (const auto one = take_message(rest)) {
    Fields fields{one->body};
    if (one->type == 'K' || one->type == 'A') {
      // The id of a process is also the key that cancels its statements.
      const std::string pid = bytes_of(shown_pid(static_cast<int>(fields.number(4))));
      replies.bytes +=
          message(one->type, pid + (one->type == 'K' ? pid : std::string(fields.rest)));
      replies.has_notification |= one->type == 'A';
    } else if (one->type == 'T') {
      replies.bytes += without_table_oids(*one);
    } else if (one->type == 'E') {
      replies.bytes += passed_error(*one, replies);
    } else {
      replies.bytes += one->whole;
      follow(*one, replies, present);
    }
  }
  backend->received = std::string(rest);
  return replies;
}

void Relay::end(BackendPool& pool) {
  const auto syncs = std::ranges::count_if(
      awaited_, [](const Awaited& one) { return one.type == 'Q' || one.type == 'S'; });
  if (is_reusable_ && is_synced_ && syncs == 1 && backend->unsent.empty()) {
    backend->signal(SIGINT);
    (void)backend->take_turn();
    (void)receive([](int pid) { return pid; }, std::nullopt);
  }
  if (is_reusable_ && is_synced_ && !is_busy()) pool.give_back(std::move(backend));
  backend.reset();
}

}  // namespace scrutineer::postgres
