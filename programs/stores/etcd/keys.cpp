#include "programs/stores/etcd/keys.h"

#include <span>

namespace scrutineer::stores::etcd {

using namespace std::chrono_literals;
using std::chrono::seconds;

namespace {

// These are the defaults of the server. It grants no ttl that is near its election timeout.
constexpr std::ptrdiff_t operations_max = 128;
constexpr Number ttl_min = 2, ttl_max = 9'000'000'000;
constexpr Time election_timeout = 1s;

// An operation is a RequestOp, which has one member. Any request for keys becomes one.
json operation_of(std::string_view method, const json& request) {
  const char* const name = method == "Range"         ? "request_range"
                           : method == "Put"         ? "request_put"
                           : method == "DeleteRange" ? "request_delete_range"
                           : method == "Txn"         ? "request_txn"
                                                     : nullptr;
  return name == nullptr ? json() : json{{name, request}};
}

const json& branch_of(const json& operation, const char* name) {
  return member_of(member_of(operation, "request_txn"), name);
}

void require_key(const json& request) {
  if (request.value("key", "").empty()) throw Error(Error::invalid_argument, "key is not provided");
}

// As etcd does, this checks both branches.
void validate(const json& operation, std::ptrdiff_t room) {
  if (operation.empty()) throw Error(Error::invalid_argument, "key not found");
  const json& request = operation.front();
  if (!operation.contains("request_txn")) require_key(request);
  if (request.value("ignore_value", false) && !request.value("value", "").empty())
    throw Error(Error::invalid_argument, "value is provided");
  if (request.value("ignore_lease", false) && number_in(request, "lease") != 0)
    throw Error(Error::invalid_argument, "lease is provided");
  const json &tests = member_of(request, "compare"), &success = member_of(request, "success"),
             &failure = member_of(request, "failure");
  room -= std::max({std::ssize(tests), std::ssize(success), std::ssize(failure)});
  if (room < 0) throw Error(Error::invalid_argument, "too many operations in txn request");
  std::ranges::for_each(tests, require_key);
  for (const json& one : success) validate(one, room);
  for (const json& one : failure) validate(one, room);
}

struct Write {
  Span span;
  bool is_put;
};

std::vector<Write> writes_of(const json& operation) {
  if (operation.contains("request_put") || operation.contains("request_delete_range"))
    return {{Span::of(operation.front()), operation.contains("request_put")}};
  std::vector<Write> all;
  for (const char* name : {"success", "failure"}) {
    for (const json& one : branch_of(operation, name))
      std::ranges::move(writes_of(one), std::back_inserter(all));
  }
  return all;
}

// Says whether `other` writes a key that `one` puts. Real etcd overlooks a deletion of an
// open-ended range, and a deletion in the later of two nested transactions.
bool clashes(const json& one, const json& other, bool is_earlier) {
  const bool overlooks = is_earlier && one.contains("request_txn") && other.contains("request_txn");
  return std::ranges::any_of(writes_of(one), [&](const Write& put) {
    return put.is_put && std::ranges::any_of(writes_of(other), [&](const Write& write) {
             return write.span.has(put.span.key) &&
                    (write.is_put || !(overlooks || write.span.is_open_ended()));
           });
  });
}

void require_single_writes(const json& operation) {
  for (const char* name : {"success", "failure"}) {
    const json& branch = branch_of(operation, name);
    for (std::size_t i = 0; i < branch.size(); ++i) {
      require_single_writes(branch[i]);
      for (std::size_t j = 0; j < branch.size(); ++j) {
        if (i != j && clashes(branch[i], branch[j], i < j))
          throw Error(Error::invalid_argument, "duplicate key given in txn request");
      }
    }
  }
}

std::strong_ordering compare(const Entry& a, const Entry& b, std::string_view target) {
  if (target == "KEY") return a.key <=> b.key;
  if (target == "VALUE") return a.value <=> b.value;
  const auto member = target == "VERSION"  ? &Entry::version
                      : target == "CREATE" ? &Entry::created
                      : target == "MOD"    ? &Entry::modified
                                           : &Entry::lease;
  return a.*member <=> b.*member;
}

}  // namespace

Number number_in(const json& message, const char* name) { return message.value(name, Number{0}); }

Span Span::of(const json& request) {
  return {request.value("key", ""), request.value("range_end", "")};
}

json Entry::message() const {
  return {{"key", key},         {"value", value},           {"create_revision", created},
          {"version", version}, {"mod_revision", modified}, {"lease", lease}};
}

bool may_write(std::string_view method, const json& request) {
  return method == "LeaseGrant" || method == "LeaseRevoke" || method == "Compact" ||
         !writes_of(operation_of(method, request)).empty();
}

json Keys::serve(std::string_view method, const json& request, ServerId node, int grant) {
  if (json operation = operation_of(method, request); !operation.is_null())
    return transact(std::move(operation), node, grant);
  const Number id = number_in(request, "ID");
  const auto lease = leases.find(id);
  json response = json::object();
  if (method == "Compact") {
    const Number at = number_in(request, "revision");
    if (at <= compacted)
      throw Error(Error::out_of_range, "mvcc: required revision has been compacted");
    require_readable(at);
    compacted = at;
  } else if (method == "LeaseGrant") {
    response = grant_lease(id, number_in(request, "TTL"), node);
  } else if (method == "LeaseRevoke") {
    require_lease(id);
    revoke(id);
  } else if (method == "LeaseLeases") {
    for (const auto& one : leases) response["leases"].push_back({{"ID", one.first}});
  } else if (lease == leases.end()) {
    response = {{"ID", id}, {"TTL", method == "LeaseKeepAlive" ? 0 : -1}};
  } else if (method == "LeaseKeepAlive") {
    lease->second.end = now + seconds(lease->second.ttl);
    response = {{"ID", id}, {"TTL", lease->second.ttl}};
  } else {
    // A full lease of 5 s has 4 s left, since etcd rounds down, and a little time has passed.
    const Number left = (lease->second.end - now - 1us) / 1s;
    response = {{"ID", id}, {"TTL", left}, {"grantedTTL", lease->second.ttl}};
    if (request.value("keys", false)) response["keys"] = keys_of(id);
  }
  return response;
}

// ---- keys

std::vector<Entry> Keys::in(const Span& span, Number at) const {
  std::map<std::string, Entry> past;
  for (auto one = history.begin(); one != history.end() && one->modified <= at; ++one) {
    if (span.has(one->key)) past[one->key] = *one;
  }
  const auto& keys = at > 0 ? past : live;
  std::vector<Entry> all;
  for (auto one = keys.lower_bound(span.key); one != keys.end() && span.has(one->first); ++one) {
    if (one->second.exists()) all.push_back(one->second);
  }
  return all;
}

void Keys::record(Entry entry) {
  if (entry.exists())
    live[entry.key] = entry;
  else
    live.erase(entry.key);
  history.push_back(std::move(entry));
}

json Keys::events(const json& watch, Number from) const {
  const Span span = Span::of(watch);
  json all = json::array();
  for (auto one = std::ranges::lower_bound(history, from, {}, &Entry::modified);
       one != history.end(); ++one) {
    const json& filters = member_of(watch, "filters");
    if (!span.has(one->key) ||
        std::count(filters.begin(), filters.end(), one->exists() ? "NOPUT" : "NODELETE") > 0)
      continue;
    json& event = all.emplace_back(json{{"kv", one->message()}});
    if (!one->exists()) event["type"] = "DELETE";
    if (!watch.value("prev_kv", false) || one->created == one->modified ||
        one->modified <= compacted)
      continue;
    const auto old = std::find_if(std::reverse_iterator(one), history.rend(), [&](const Entry& e) {
      return e.key == one->key && e.modified < one->modified;
    });
    if (old != history.rend() && old->exists()) event["prev_kv"] = old->message();
  }
  return all;
}

// ---- transactions

json Keys::transact(json operation, ServerId node, int grant) {
  validate(operation, operations_max);
  require_single_writes(operation);
  std::vector<const json*> chosen;
  choose_branches(operation, chosen);
  for (const json* one : chosen) {
    const json& request = one->front();
    const Number lease = number_in(request, "lease");
    if (lease != 0 && one == &operation) require_lease(lease);  // A single put checks this first.
    if ((request.value("ignore_value", false) || request.value("ignore_lease", false)) &&
        !live.contains(request.at("key")))
      throw Error(Error::invalid_argument, "key not found");
    if (lease != 0) require_lease(lease);
  }
  for (const json* one : chosen) require_readable(number_in(one->front(), "revision"));

  const std::size_t known = history.size();
  json response = std::move(run(operation, revision() + 1).front());
  // One transaction may both take the lease and write under it.
  const auto changes = std::span(history).subspan(known);
  for (const Entry& one : changes) {
    if (!one.exists())
      fence.end(one.key);
    else if (fence.begins(node, one.key))
      grant = fence.reached_by(node);
  }
  for (const Entry& one : changes) {
    if (fence.is_protected(one.key)) fence.write_term = grant;
  }
  return response;
}

// The numbers of an absent key are 0, and every comparison with its value fails.
bool Keys::holds(const json& comparison) const {
  const std::string target = comparison.value("target", "VERSION");
  const std::string result = comparison.value("result", "EQUAL");
  const Entry given{.value = comparison.value("value", ""),
                    .created = number_in(comparison, "create_revision"),
                    .modified = number_in(comparison, "mod_revision"),
                    .version = number_in(comparison, "version"),
                    .lease = number_in(comparison, "lease")};
  std::vector<Entry> all = in(Span::of(comparison));
  if (all.empty() && target == "VALUE") return false;
  if (all.empty()) all.emplace_back();
  return std::ranges::all_of(all, [&](const Entry& one) {
    const auto order = compare(one, given, target);
    if (std::is_eq(order)) return result == "EQUAL";
    return result == "NOT_EQUAL" || result == (std::is_lt(order) ? "LESS" : "GREATER");
  });
}

// All conditions, nested ones too, see the keys as they were before the transaction.
void Keys::choose_branches(json& operation, std::vector<const json*>& chosen) const {
  if (!operation.contains("request_txn")) return chosen.push_back(&operation);
  json& txn = operation.front();
  const bool succeeds =
      std::ranges::all_of(member_of(txn, "compare"), [&](const json& one) { return holds(one); });
  txn["succeeded"] = succeeds;
  for (json& one : txn[succeeds ? "success" : "failure"]) choose_branches(one, chosen);
}

void Keys::require_readable(Number at) const {
  if (at > revision())
    throw Error(Error::out_of_range, "mvcc: required revision is a future revision");
  if (at > 0 && at < compacted)
    throw Error(Error::out_of_range, "mvcc: required revision has been compacted");
}

// Returns a ResponseOp. The writes get the revision `next`.
json Keys::run(const json& operation, Number next) {
  const std::string kind = operation.begin().key().substr(std::size("request"));
  const json& request = operation.front();
  json response;
  if (kind == "txn") {
    response = {{"succeeded", request.at("succeeded")}};
    for (const json& one : request.at(request.at("succeeded") == true ? "success" : "failure"))
      response["responses"].push_back(run(one, next));
  } else if (kind == "delete_range") {
    const std::vector<Entry> all = in(Span::of(request));
    response = {{"deleted", all.size()}};
    for (const Entry& one : all) {
      record({.key = one.key, .modified = next});
      if (request.value("prev_kv", false)) response["prev_kvs"].push_back(one.message());
    }
  } else {
    response = kind == "put" ? put(request, next) : range(request);
  }
  response["header"] = {{"revision", kind == "txn" ? 0 : revision()}};
  return {{"response_" + kind, std::move(response)}};
}

json Keys::range(const json& request) const {
  std::vector<Entry> all = in(Span::of(request), number_in(request, "revision"));
  json response = {{"count", all.size()}};
  if (request.value("count_only", false)) return response;
  const std::string order = request.value("sort_order", "NONE");
  const std::string target = request.value("sort_target", "KEY");
  bool reads_all = order != "NONE";
  for (const auto& [name, member] :
       {std::pair("create", &Entry::created), {"mod", &Entry::modified}}) {
    const Number least = number_in(request, (std::string("min_") + name + "_revision").c_str());
    const Number most = number_in(request, (std::string("max_") + name + "_revision").c_str());
    reads_all |= least != 0 || most != 0;
    std::erase_if(all, [least, most, of = member](const Entry& one) {
      return one.*of < least || (most != 0 && one.*of > most);
    });
  }
  const auto limit = static_cast<std::size_t>(std::max<Number>(number_in(request, "limit"), 0));
  const bool has_more = limit > 0 && all.size() > limit;
  // Otherwise etcd reads only one key beyond the limit, even if it then sorts them.
  if (has_more && !reads_all) all.resize(limit + 1);
  std::ranges::stable_sort(all, [&](const Entry& a, const Entry& b) {
    return std::is_lt(order == "DESCEND" ? compare(b, a, target) : compare(a, b, target));
  });
  if (response["more"] = has_more; has_more) all.resize(limit);
  for (Entry& one : all) {
    if (request.value("keys_only", false)) one.value.clear();
    response["kvs"].push_back(one.message());
  }
  return response;
}

json Keys::put(const json& request, Number next) {
  const std::string key = request.at("key");
  const Entry old = live.contains(key) ? live.at(key) : Entry{.created = next};
  record({key, request.value("ignore_value", false) ? old.value : request.value("value", ""),
          old.created, next, old.version + 1,
          request.value("ignore_lease", false) ? old.lease : number_in(request, "lease")});
  if (old.exists() && request.value("prev_kv", false)) return {{"prev_kv", old.message()}};
  return json::object();
}

// ---- leases

// Each node has its own numbers: the second lease of n1 is 0x10002. A shared counter would multiply
// the states of a search.
json Keys::grant_lease(Number id, Number ttl, ServerId node) {
  if (ttl > ttl_max) throw Error(Error::out_of_range, "too large lease TTL");
  if (leases.contains(id)) throw Error(Error::failed_precondition, "lease already exists");
  if (++granted[node]; id == 0) id = (Number{node} << 16) + granted[node];
  while (leases.contains(id)) id += 1 << 20;  // A client has chosen this id itself.
  ttl = std::max(ttl, ttl_min);
  leases[id] = {node, ttl, now + seconds(ttl)};
  return {{"ID", id}, {"TTL", ttl}};
}

void Keys::require_lease(Number id) const {
  if (!leases.contains(id)) throw Error(Error::not_found, "requested lease not found");
}

std::vector<std::string> Keys::keys_of(Number lease) const {
  std::vector<std::string> all;
  for (const auto& [key, one] : live) {
    if (one.lease == lease) all.push_back(key);
  }
  return all;
}

void Keys::revoke(Number id) {
  leases.erase(id);
  const Number next = revision() + 1;
  for (const std::string& key : keys_of(id)) {
    record({.key = key, .modified = next});
    fence.end(key);
  }
}

void Keys::advance(Time to) {
  now = to;
  for (auto next = leases.begin(); next != leases.end();) {
    if (const auto [id, one] = *next++; one.end <= now) revoke(id);
  }
}

// A server that becomes the leader gives each lease its whole ttl again, and a little more.
void Keys::restart() {
  for (auto& [id, one] : leases) one.end = now + seconds(one.ttl) + election_timeout;
}

}  // namespace scrutineer::stores::etcd
