#include "programs/stores/etcd/messages.h"

#include <fmt/ranges.h>
#include <re2/re2.h>

#include "model/kit/condition.h"
#include "model/user_text.h"

namespace scrutineer::stores::etcd {
namespace {

// The numbers are those of etcd's rpc.proto. The request of a method has the method's name.
const protobuf::Schema& schema() {
  static const protobuf::Schema table(R"(
    Header { 1 cluster_id int  2 member_id int  3 revision int  4 raft_term int }
    KeyValue { 1 key string  2 create_revision int  3 mod_revision int  4 version int
      5 value string  6 lease int }
    Range { 1 key string  2 range_end string  3 limit int  4 revision int
      5 sort_order NONE|ASCEND|DESCEND  6 sort_target KEY|VERSION|CREATE|MOD|VALUE
      8 keys_only bool  9 count_only bool  10 min_mod_revision int  11 max_mod_revision int
      12 min_create_revision int  13 max_create_revision int }
    RangeResponse { 1 header Header  2 kvs []KeyValue  3 more bool  4 count int }
    Put { 1 key string  2 value string  3 lease int  4 prev_kv bool  5 ignore_value bool
      6 ignore_lease bool }
    PutResponse { 1 header Header  2 prev_kv KeyValue }
    DeleteRange { 1 key string  2 range_end string  3 prev_kv bool }
    DeleteRangeResponse { 1 header Header  2 deleted int  3 prev_kvs []KeyValue }
    Compare { 1 result EQUAL|GREATER|LESS|NOT_EQUAL  2 target VERSION|CREATE|MOD|VALUE|LEASE
      3 key string  4 version int  5 create_revision int  6 mod_revision int  7 value string
      8 lease int  64 range_end string }
    RequestOp { 1 request_range Range  2 request_put Put  3 request_delete_range DeleteRange
      4 request_txn Txn }
    ResponseOp { 1 response_range RangeResponse  2 response_put PutResponse
      3 response_delete_range DeleteRangeResponse  4 response_txn TxnResponse }
    Txn { 1 compare []Compare  2 success []RequestOp  3 failure []RequestOp }
    TxnResponse { 1 header Header  2 succeeded bool  3 responses []ResponseOp }
    Compact { 1 revision int }
    CompactResponse { 1 header Header }

    WatchCreate { 1 key string  2 range_end string  3 start_revision int
      5 filters []NOPUT|NODELETE  6 prev_kv bool  7 watch_id int }
    WatchCancel { 1 watch_id int }
    Watch { 1 create_request WatchCreate  2 cancel_request WatchCancel
      3 progress_request WatchCancel }
    Event { 1 type PUT|DELETE  2 kv KeyValue  3 prev_kv KeyValue }
    WatchResponse { 1 header Header  2 watch_id int  3 created bool  4 canceled bool
      5 compact_revision int  6 cancel_reason string  11 events []Event }

    LeaseGrant { 1 TTL int  2 ID int }
    LeaseGrantResponse { 1 header Header  2 ID int  3 TTL int }
    LeaseRevoke { 1 ID int }
    LeaseRevokeResponse { 1 header Header }
    LeaseKeepAlive { 1 ID int }
    LeaseKeepAliveResponse { 1 header Header  2 ID int  3 TTL int }
    LeaseTimeToLive { 1 ID int  2 keys bool }
    LeaseTimeToLiveResponse { 1 header Header  2 ID int  3 TTL int  4 grantedTTL int
      5 keys []string }
    LeaseLeases { }
    LeaseLeasesResponse { 1 header Header  2 leases []LeaseRevoke }

    Member { 1 ID int  2 name string  4 clientURLs []string }
    MemberList { }
    MemberListResponse { 1 header Header  2 members []Member }
    Status { }
    StatusResponse { 1 header Header  2 version string  4 leader int  6 raftTerm int }
    Check { }
    CheckResponse { 1 status UNKNOWN|SERVING }
    Authenticate { }
    AuthenticateResponse { 1 header Header  2 token string })");
  return table;
}

bool has_bytes(std::string_view member) {
  return member == "key" || member == "range_end" || member == "value" || member == "keys";
}

// The gateway also takes names like rangeEnd, and numbers in texts.
json from_gateway(const json& value, std::string_view member) {
  static const RE2 hump("([a-z])([A-Z])"), digits("(-?[0-9]+)");
  Number number = 0;
  if (value.is_string()) {
    const std::string text = value;
    if (has_bytes(member)) return protobuf::from_base64(text);
    return RE2::FullMatch(text, digits, &number) ? json(number) : value;
  }
  if (!value.is_structured()) return value;
  json result(value.type());
  for (const auto& one : value.items()) {
    std::string name = one.key();
    if (RE2::GlobalReplace(&name, hump, R"(\1_\2)") > 0)
      std::ranges::transform(name, name.begin(),
                             [](char c) { return c == '_' ? c : char(c | ' '); });
    if (value.is_array())
      result.push_back(from_gateway(one.value(), member));
    else
      result[name] = from_gateway(one.value(), name);
  }
  return result;
}

void to_gateway(json& value, std::string_view member) {
  if (value.is_number())
    value = value.dump();
  else if (value.is_string() && has_bytes(member))
    value = protobuf::to_base64(value.get<std::string>());
  if (!value.is_structured()) return;
  for (const auto& one : value.items())
    to_gateway(one.value(), value.is_array() ? member : one.key());
}

std::string span_label(const json& request) {
  const Span span = Span::of(request);
  std::string after = span.key;
  if (!after.empty()) ++after.back();
  if (span.end.empty() || span.end == after)
    return printable(span.key) + (span.end.empty() ? "" : "*");
  return printable(span.key) + ".." + (span.is_open_ended() ? "" : printable(span.end));
}

template <typename Label>
std::string joined(const json& list, Label label) {
  std::vector<std::string> all;
  for (const json& one : list) all.push_back(label(one));
  return fmt::format("{}", fmt::join(all, ", "));
}

std::string entry_label(const json& entry) {
  const Number lease = number_in(entry, "lease");
  return fmt::format("{}={}{}", span_label(entry), printable(entry.value("value", "")),
                     lease == 0 ? "" : fmt::format(" (lease {:x})", lease));
}

std::string comparison_label(const json& test) {
  static const std::map<std::string, const char*> signs = {
      {"EQUAL", "="}, {"GREATER", ">"}, {"LESS", "<"}, {"NOT_EQUAL", "!="}};
  const std::string target = test.value("target", "VERSION");
  Number number = 0;
  for (const char* one : {"version", "create_revision", "mod_revision", "lease"})
    number |= number_in(test, one);
  return fmt::format(
      "{}({}) {} {}", target, span_label(test), signs.at(test.value("result", "EQUAL")),
      target == "VALUE" ? printable(test.value("value", "")) : std::to_string(number));
}

std::string operation_label(const json& operation) {
  if (operation.empty()) return "nothing";
  return request_label(operation.contains("request_range") ? "Range"
                       : operation.contains("request_put") ? "Put"
                       : operation.contains("request_txn") ? "Txn"
                                                           : "DeleteRange",
                       operation.front());
}

}  // namespace

const Method& Method::at(std::string_view path) {
  // clang-format off
  static const std::vector<Method> all = {
      {"Range", "/kv/range"}, {"Put", "/kv/put"}, {"DeleteRange", "/kv/deleterange"},
      {"Txn", "/kv/txn"}, {"Compact", "/kv/compaction"}, {"Watch", "/watch"},
      {"LeaseGrant", "/lease/grant"}, {"LeaseRevoke", "/lease/revoke"},
      {"LeaseKeepAlive", "/lease/keepalive"}, {"LeaseTimeToLive", "/lease/timetolive"},
      {"LeaseLeases", "/lease/leases"}, {"MemberList", "/member/list"},
      {"Status", "/maintenance/status"}, {"Authenticate", "/auth/authenticate"},
      {"Check", "/health"}};
  // clang-format on
  for (const Method& one : all) {
    if (path.starts_with("/v3") ? path.ends_with(one.last_word) : path.ends_with("/" + one.name))
      return one;
  }
  throw kit::Refusal(fmt::format(
      "{} is called, but no node has that address, and our etcd has only keys, transactions, "
      "leases, watches, compaction, its status and its members; let the adapter replace your "
      "function that calls it",
      printable(path)));
}

json Method::request_in_protobuf(std::string_view bytes) const {
  return schema().decode(name, bytes);
}

std::string Method::protobuf_of(const json& response) const {
  return schema().encode(name + "Response", response);
}

json Method::request_in_gateway(const json& sent) const {
  return request_in_protobuf(schema().encode(name, from_gateway(sent, "")));
}

json without_defaults(json message) {
  if (!message.is_structured()) return message;
  for (auto one = message.begin(); one != message.end();) {
    *one = without_defaults(std::move(*one));
    const bool is_default = one->is_null() || *one == json(one->type());
    one = message.is_object() && is_default && !one->is_object() ? message.erase(one)
                                                                 : std::next(one);
  }
  return message;
}

json gateway_form_of(const json& response) {
  json result = without_defaults(response);
  to_gateway(result, "");
  return result;
}

std::string request_label(std::string_view method, const json& request) {
  std::string label(method);
  const auto add = [&](const char* word, const char* member, auto label_of) {
    if (const json& list = member_of(request, member); !list.empty())
      label += word + joined(list, label_of);
  };
  add(" if ", "compare", comparison_label);
  add(" then ", "success", operation_label);
  add(" else ", "failure", operation_label);
  if (request.contains("create_request")) return request_label(method, request["create_request"]);
  if (request.contains("cancel_request")) label += " cancel";
  if (request.contains("key"))
    label += " " + (method == "Put" ? entry_label(request) : span_label(request));
  if (const Number id = number_in(request, "ID"); id != 0) label += fmt::format(" {:x}", id);
  for (const char* member : {"TTL", "revision", "start_revision", "max_create_revision"}) {
    if (const Number one = number_in(request, member); one != 0)
      label += fmt::format(" {}={}", member, one);
  }
  return label;
}

std::string response_label(std::string_view method, const json& response) {
  if (method == "Txn") return response.at("succeeded") == true ? "succeeded" : "not succeeded";
  if (method == "Range")
    return response.contains("kvs") ? joined(response["kvs"], entry_label) : "no keys";
  if (response.contains("TTL"))
    return fmt::format("lease {:x} TTL={}", number_in(response, "ID"), number_in(response, "TTL"));
  if (response.contains("compact_revision")) return "compacted";
  if (response.contains("canceled")) return "canceled";
  if (!response.contains("events")) return "OK";
  return joined(response["events"], [](const json& one) {
    return one.contains("type") ? "DELETE " + span_label(one["kv"])
                                : "PUT " + entry_label(one["kv"]);
  });
}

}  // namespace scrutineer::stores::etcd
