// Translates the calls of a patched client in a search. They have short names, and a reply leaves
// out what would only multiply the states of its node.
//
// The answer to hello has "etcd":{"lease":KEY,"protects":PREFIX,"sessions":true,"epoch":SECONDS}.
// `protects` switches on fencing. With `sessions` the view has the keys and each node's ttl, and
// otherwise only `holder` and `ttl`. A call looks like {"type":"Put","key":"/a","value":"1"};
// `adapters/go/clients/etcd/calls.go` lists them all with their replies.
#pragma once

#include "model/function_ref.h"
#include "programs/stores/etcd/keys.h"

namespace scrutineer::stores::etcd {

/// Runs a method as `Keys::serve` does.
using Serve = FunctionRef<json(std::string_view method, const json& request, int grant)>;

/// Returns the reply to a call of this node.
[[nodiscard]] json reply_in_search(const json& call, ServerId node, const Keys& keys, Serve serve);
/// Returns all that later replies depend on. Times are in ticks from now.
[[nodiscard]] json state_in_search(const Keys& keys, Time tick);
/// Returns the bytes as a string, or as {"hex": "ff"} if they are not UTF-8.
[[nodiscard]] json text_on_wire(const std::string& bytes);

}  // namespace scrutineer::stores::etcd
