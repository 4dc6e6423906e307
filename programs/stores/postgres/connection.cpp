#include "programs/stores/postgres/connection.h"

#include <array>
#include <mutex>
#include <utility>

#include <dlfcn.h>
#include <fmt/format.h>
#include <poll.h>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/stores/private_server.h"
#include "programs/wire/spawn.h"

namespace scrutineer::postgres {
namespace {

void* libpq = nullptr;

// A function of libpq. Its binary interface has not changed since 2006.
template <class Signature>
class Function;
template <class Returned, class... Arguments>
class Function<Returned(Arguments...)> {
 public:
  explicit Function(const char* name) : address_(dlsym(libpq, name)) {
    if (address_ == nullptr) throw kit::Refusal(fmt::format("libpq.so.5 has no {}", name));
  }
  Returned operator()(Arguments... arguments) const {
    return reinterpret_cast<Returned (*)(Arguments...)>(address_)(arguments...);
  }

 private:
  void* address_;
};

struct Libpq {
  using Name = const char*;
  Function<void*(Name)> connect{"PQconnectdb"};
  Function<void(void*)> finish{"PQfinish"}, clear{"PQclear"};
  Function<void*(void*, void (*)(void*, Name), void*)> on_notice{"PQsetNoticeProcessor"};
  Function<int(void*)> status{"PQstatus"}, transaction_status{"PQtransactionStatus"},
      pid{"PQbackendPID"}, socket{"PQsocket"}, consume{"PQconsumeInput"}, is_busy{"PQisBusy"},
      result_status{"PQresultStatus"}, rows{"PQntuples"}, columns{"PQnfields"},
      parameters{"PQnparams"};
  Function<Name(void*)> error{"PQerrorMessage"}, tag{"PQcmdStatus"};
  Function<int(void*, Name)> send{"PQsendQuery"}, send_describe{"PQsendDescribePrepared"};
  Function<int(void*, Name, int, const Oid*, const Name*, const int*, const int*, int)>
      send_with_arguments{"PQsendQueryParams"};
  Function<int(void*, Name, Name, int, const Oid*)> send_prepare{"PQsendPrepare"};
  Function<void*(void*)> next_result{"PQgetResult"};
  Function<Name(void*, int)> column_name{"PQfname"}, error_field{"PQresultErrorField"};
  Function<Oid(void*, int)> column_type{"PQftype"}, parameter_type{"PQparamtype"};
  Function<Name(void*, int, int)> value{"PQgetvalue"};
  Function<int(void*, int, int)> is_null{"PQgetisnull"};
};

const Libpq& pq() {
  static const Libpq all;
  return all;
}

// These are values of libpq's ExecStatusType.
constexpr int tuples_ok = 2, copy_out = 3, copy_in = 4;

constexpr auto error_fields = std::to_array<std::pair<char, const char*>>({{'C', "code"},
                                                                           {'M', "message"},
                                                                           {'D', "detail"},
                                                                           {'H', "hint"},
                                                                           {'P', "position"},
                                                                           {'s', "schema"},
                                                                           {'t', "table"},
                                                                           {'c', "column"},
                                                                           {'d', "datatype"},
                                                                           {'n', "constraint"}});

Result result_of(void* raw) {
  Result result{.tag = pq().tag(raw)};
  for (const auto& [letter, name] : error_fields) {
    if (const char* const text = pq().error_field(raw, letter)) result.error[name] = text;
  }
  const int columns = pq().columns(raw);
  if (columns > 0 || pq().result_status(raw) == tuples_ok) result.columns.emplace();
  for (int k = 0; k < columns; ++k)
    result.columns->push_back({pq().column_name(raw, k), pq().column_type(raw, k)});
  for (int k = 0; k < pq().parameters(raw); ++k)
    result.parameters.push_back(pq().parameter_type(raw, k));
  result.rows.resize(static_cast<std::size_t>(pq().rows(raw)));
  for (int r = 0; std::vector<Text> & row : result.rows) {
    for (int k = 0; k < columns; ++k)
      row.push_back(pq().is_null(raw, r, k) != 0 ? Text() : Text(pq().value(raw, r, k)));
    ++r;
  }
  return result;
}

void* open_quietly(const std::string& parameters) {
  void* const handle = pq().connect(parameters.c_str());
  (void)pq().on_notice(handle, [](void*, const char*) {}, nullptr);
  return handle;
}

}  // namespace

void load_libpq(const std::filesystem::path& folder) {
  static std::mutex loading;
  const std::lock_guard lock(loading);
  // With a variable such as PGHOSTADDR or PGSERVICE, libpq would connect to the user's own server.
  node::keep_variables_for_children("PG");
  for (const std::filesystem::path& place : {std::filesystem::path(), folder}) {
    if (libpq == nullptr) libpq = dlopen((place / "libpq.so.5").c_str(), RTLD_NOW | RTLD_LOCAL);
  }
  if (libpq == nullptr)
    throw kit::Refusal("PostgreSQL's libpq.so.5 is missing; install it: apt-get install libpq5");
}

std::string literal_of(const Text& text) {
  if (!text) return "NULL";
  std::string literal = "'";
  for (const char c : *text) literal.append(c == '\'' ? 2 : 1, c);
  return literal + "'";
}

Connection::Connection(const std::string& socket_folder, const std::string& user)
    : folder_(socket_folder),
      parameters_(fmt::format("host='{}' port=5432 dbname=postgres user={} password=none",
                              socket_folder, user)),
      handle_(open_quietly(parameters_)) {}

Connection::~Connection() { pq().finish(handle_); }

std::string Connection::problem() const {
  if (pq().status(handle_) == 0) return "";
  const std::string text = pq().error(handle_);
  return text.empty() ? "it has closed the connection" : text.substr(0, text.find('\n'));
}

int Connection::pid() const { return pq().pid(handle_); }

Connection::Status Connection::status() const {
  require(problem().empty());
  return static_cast<Status>(pq().transaction_status(handle_));
}

void Connection::require(bool has_worked) const {
  if (has_worked) return;
  if (speaks_of_full_disk(pq().error(handle_))) stores::throw_full_disk("PostgreSQL", folder_);
  throw kit::Refusal(fmt::format("the private PostgreSQL server has failed: {}", problem()));
}

void Connection::send(const std::string& sql) { require(pq().send(handle_, sql.c_str()) != 0); }

void Connection::send(const std::string& sql, const std::vector<Text>& arguments,
                      std::vector<Oid> types) {
  std::vector<const char*> values;
  for (const Text& one : arguments) values.push_back(one ? one->c_str() : nullptr);
  types.resize(values.size());
  require(pq().send_with_arguments(handle_, sql.c_str(), static_cast<int>(values.size()),
                                   types.data(), values.data(), nullptr, nullptr, 0) != 0);
}

void Connection::send_describe(const std::string& sql, const std::vector<Oid>& types) {
  require(pq().send_prepare(handle_, "", sql.c_str(), static_cast<int>(types.size()),
                            types.data()) != 0);
  describes_ = true;
}

std::optional<std::vector<Result>> Connection::receive(std::chrono::microseconds patience) {
  for (;;) {
    while (pq().is_busy(handle_) != 0) {
      pollfd socket{pq().socket(handle_), POLLIN, 0};
      const timespec wait{patience.count() / 1'000'000, patience.count() % 1'000'000 * 1000};
      if (ppoll(&socket, 1, &wait, nullptr) <= 0) return std::nullopt;
      require(pq().consume(handle_) != 0);
    }
    void* const raw = pq().next_result(handle_);
    if (raw == nullptr && std::exchange(describes_, false) && received_.back().error.empty()) {
      received_.clear();
      require(pq().send_describe(handle_, "") != 0);
      continue;
    }
    if (raw == nullptr) return std::exchange(received_, {});
    const int status = pq().result_status(raw);
    const bool is_copy = status == copy_in || status == copy_out;
    received_.push_back(is_copy ? Result{.tag = "COPY"} : result_of(raw));
    pq().clear(raw);
    // The user's code must not get this error as its own.
    if (const auto& error = received_.back().error;
        error.contains("code") && error.at("code") == "53100")
      stores::throw_full_disk("PostgreSQL", folder_);
    if (!is_copy) continue;
    // The caller refuses a COPY by its tag, and a new connection is the shortest way out of it.
    pq().finish(std::exchange(handle_, open_quietly(parameters_)));
    return std::exchange(received_, {});
  }
}

std::vector<Result> Connection::await() {
  const auto end = std::chrono::steady_clock::now() + statement_time_max;
  while (std::chrono::steady_clock::now() < end) {
    if (auto results = receive(std::chrono::seconds(1))) return *std::move(results);
  }
  throw kit::Refusal(fmt::format("the private PostgreSQL server has not answered within {} s",
                                 statement_time_max.count()));
}

std::vector<Result> Connection::run(const std::string& sql) {
  send(sql);
  std::vector<Result> results = await();
  if (results.back().error.empty()) return results;
  throw kit::Refusal(fmt::format("the private PostgreSQL server rejects a statement of ours: {}",
                                 results.back().error["message"]));
}

}  // namespace scrutineer::postgres
