// The methods and messages of etcd's version 3, and their forms in the gateway and in traces.
#pragma once

#include "programs/stores/etcd/keys.h"
#include "programs/stores/protobuf.h"

namespace scrutineer::stores::etcd {

struct Method {
  /// `path` is that of gRPC or of the gateway. Throws kit::Refusal if we do not play the method.
  [[nodiscard]] static const Method& at(std::string_view path);

  [[nodiscard]] bool is_stream() const { return name == "Watch" || name == "LeaseKeepAlive"; }
  [[nodiscard]] json request_in_protobuf(std::string_view bytes) const;
  [[nodiscard]] std::string protobuf_of(const json& response) const;
  /// Throws nlohmann::json::exception if a member has the wrong type.
  [[nodiscard]] json request_in_gateway(const json& sent) const;

  std::string name;
  std::string_view last_word;  // The gateway's path ends with this.
};

/// Drops the members that have their default, as the JSON of protobuf does.
[[nodiscard]] json without_defaults(json message);
/// The gateway writes numbers as texts, and bytes in Base64.
[[nodiscard]] json gateway_form_of(const json& response);

/// These return what a trace shows, such as "Put /leader/10001 n1, lease 10001".
[[nodiscard]] std::string request_label(std::string_view method, const json& request);
[[nodiscard]] std::string response_label(std::string_view method, const json& response);

}  // namespace scrutineer::stores::etcd
