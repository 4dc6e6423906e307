// The kinds of objects that the API server has, the paths that name them, and its errors.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace scrutineer::stores::kubernetes {

using nlohmann::json;

struct Resource {
  std::string api;  // It is "v1", or a group and a version.
  std::string plural;
  std::string kind;
  bool is_namespaced = true;
  bool has_status = false;  // Only a write to `/status` changes the status.
  bool is_custom = false;

  [[nodiscard]] std::string group() const;
  /// Returns a name such as "leases.coordination.k8s.io", which all versions share.
  [[nodiscard]] std::string full_name() const;
  /// `kinds` is a list of words. No custom resource is among them.
  [[nodiscard]] bool is_one_of(std::string_view kinds) const;
};

/// What a path names.
struct Target {
  Resource resource;
  std::string space = {};  // This is the namespace.
  std::string name = {};   // A collection has no name.
  std::string subresource = {};

  [[nodiscard]] std::string key() const { return resource.full_name() + ' ' + space + '/' + name; }
};

/// The server answers with an error.
class Rejection : public std::runtime_error {
 public:
  Rejection(int status, std::string why, const std::string& message)
      : std::runtime_error(message), code(status), reason(std::move(why)) {}

  [[nodiscard]] static Rejection bad_request(const std::string& message);
  [[nodiscard]] static Rejection invalid(const Target& target, std::string_view cause);
  [[nodiscard]] static Rejection conflict(const Target& target, std::string_view cause);

  /// Returns the object of the kind Status.
  [[nodiscard]] json status() const;

  int code;
  std::string reason;
};

class Resources {
 public:
  /// Returns nothing if the path names no objects. An unknown resource counts as a custom one.
  [[nodiscard]] std::optional<Target> target_of(std::string_view path) const;
  [[nodiscard]] std::optional<Resource> of_kind(std::string_view api, std::string_view kind) const;
  /// Makes a custom resource known, unless it is already.
  void add(const Resource& resource);
  /// Adds what a CustomResourceDefinition defines.
  void define(const json& definition);
  /// Returns the answer to a path of discovery, or null.
  [[nodiscard]] json discovery(std::string_view path) const;

 private:
  [[nodiscard]] const Resource* find(std::string_view api, std::string_view name,
                                     std::string Resource::* member = &Resource::plural) const;

  std::vector<Resource> custom_;
};

/// Returns null if the object lacks the member.
[[nodiscard]] const json& member_at(const json& object, std::initializer_list<const char*> path);
/// Returns "" if the member is not a text.
[[nodiscard]] std::string text_at(const json& object, std::initializer_list<const char*> path);

}  // namespace scrutineer::stores::kubernetes
