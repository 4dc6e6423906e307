// The objects of the API server, and the verbs that change one. Whole clients (`server.h`) and the
// calls of a search (`calls.h`) both end here.
#pragma once

#include "programs/stores/kubernetes/patches.h"
#include "programs/stores/store.h"

namespace scrutineer::stores::kubernetes {

using Revision = std::int64_t;

/// One version of an object. It never changes.
struct Stored {
  json object;
  std::string holder = {};      // The object is a lock, and names this holder.
  ServerId writer = no_server;  // This node has last taken or renewed that lock.
  Managers managers = {};
  Time renewed{};  // The writer has taken or renewed the lock at this time.
};
using Version = std::shared_ptr<const Stored>;

struct Change {
  Target target;
  Revision revision = 0;
  Time time;
  Version before;  // It is null if the object is new.
  Version after;   // It is null if the object is deleted.
};

/// Returns the `holderIdentity` of a Lease, or of the record that an older lock keeps in a text.
[[nodiscard]] std::string holder_in(const json& object);

/// The verbs throw a Rejection, and then change nothing.
class Objects {
 public:
  /// Adds an object that exists at the start, with its status.
  void put(const Target& target, json object);

  /// Stands for a user's edit of the spec, whose meaning we do not know: only an annotation and the
  /// generation change. Does nothing if the object is gone.
  void edit(const Target& target);

  [[nodiscard]] const Stored& get(const Target& target) const;
  /// The object brings its name.
  json create(Target target, json object);
  json update(const Target& target, json object);
  json patch(const Target& target, const json& patch, std::string_view format);
  json apply(const Target& target, json wanted, const std::string& manager, bool forces);
  /// Returns the object if finalizers keep it, or if its kind answers so. Otherwise a Status.
  json remove(const Target& target, const json& preconditions);

  [[nodiscard]] const std::map<std::string, Version>& all() const { return all_; }
  [[nodiscard]] Revision revision() const { return revision_; }

  Time now{};  // It counts from 1970.
  ServerId caller = no_server;
  std::vector<Change> changes;  // The owner takes them out.

 private:
  [[nodiscard]] Version find(const Target& target) const;
  json write(const Target& target, json object, const std::optional<Managers>& applied = {});
  json commit(const Target& target, Stored next, bool deletes = false);

  std::map<std::string, Version> all_;  // The keys are those of `Target::key`.
  Revision revision_ = 1;               // To a client, the version 0 means any.
};

}  // namespace scrutineer::stores::kubernetes
