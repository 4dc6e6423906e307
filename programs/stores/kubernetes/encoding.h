// Reads and writes the bodies of the API server, in JSON and in protobuf.
//
// We have the schemas of the metadata and of the kinds that elections use. An object of another
// kind keeps the rest of its protobuf as bytes, so it can only be sent on as protobuf.
#pragma once

#include "programs/stores/http.h"
#include "programs/stores/kubernetes/resources.h"

namespace scrutineer::stores::kubernetes {

/// Returns the Content-Type without its parameters.
[[nodiscard]] std::string format_of(const http::Request& request);
/// Returns null for an empty body. Throws a Rejection, or kit::Refusal for a format that we lack.
[[nodiscard]] json body_of(const http::Request& request, const Resource& resource);

/// Throws kit::Refusal if the object keeps bytes. `use` says what needs its fields.
void require_json(const json& object, std::string_view use);

/// The form of one response.
class Encoder {
 public:
  /// Chooses protobuf if the client prefers it, unless one of the objects has members that we
  /// cannot write in it.
  Encoder(const http::Request& request, Resource resource, const std::vector<const json*>& objects);

  [[nodiscard]] bool is_protobuf() const { return is_protobuf_; }
  [[nodiscard]] const char* content_type(bool is_watch = false) const;
  /// These throw kit::Refusal if an object does not have the chosen form.
  [[nodiscard]] std::string object(const json& object) const;
  [[nodiscard]] std::string list(const std::vector<const json*>& items, json metadata) const;
  [[nodiscard]] std::string event(std::string_view type, const json& object) const;

 private:
  [[nodiscard]] json prepared(json object) const;

  Resource resource_;
  bool is_protobuf_ = false;
  bool has_only_metadata_ = false;
};

}  // namespace scrutineer::stores::kubernetes
