// Answers the calls of the patched clients of a search, in states that repeat.
//
// A resourceVersion counts up for ever, and a counter modulo n would accept a stale write. So we
// keep one bit for each node: that node's name for the current version. A change clears all bits. A
// node's next call gets the opposite of the bit that it holds, so a lost reply does no harm. The
// client turns each new bit into a made-up version, and only its newest can be current.
//
// That is exact while a node makes one call at a time. An orphan's bit is outdated, so its write
// may succeed where Kubernetes would refuse it. That adds runs and removes none.
//
// The state has only what the clients have written. For each call, we give `Objects` that object.
//
// The answer to hello has "kubernetes":{"objects":{PATH:OBJECT},"files":[PATH],"epoch":SECONDS}.
// Only whole clients see these objects and those of the files. A call has these members:
//
//   type     Get or Read, Create, Update or Replace, or Patch
//   name     "Lease NAMESPACE/NAME" or "ConfigMap NAMESPACE/NAME"
//   record   the object without its name, or a patch with its media type in `format`. A
//            resourceVersion is "last seen" or "stale". A Lease's time is a timestamp, or the start
//            of 1970 if the client omits it
//   bit      what the last reply has called the version. `new_bit` may name this call's version
//   dates    if the record has dates: `seen` if they are those of that version, and otherwise `new`
//
// A reply has the reason of an error as its `type`, or `OK` with `record`, `holder` and `bit`. It
// has `idle` if a write has changed nothing.
#pragma once

#include "programs/stores/kubernetes/resources.h"
#include "programs/stores/store.h"

namespace scrutineer::stores::kubernetes {

class Calls {
 public:
  explicit Calls(const Options& options);

  /// See `Store::take`.
  [[nodiscard]] json take(const json& request);
  [[nodiscard]] json view() const;

 private:
  [[nodiscard]] json serve(const std::string& node, const json& call, Time age, json& answer);
  void pass(Time length);

  Time tick_;
  Time widest_gap_;  // Between two past times, the state keeps no wider gap than this.
  bool repeats_;     // Otherwise each "bit" is a new number, so that no stale write succeeds.
  int last_number_ = 1;
  json state_ = json::object();  // Each object has a `record`, and the `bits` of the nodes.
};

}  // namespace scrutineer::stores::kubernetes
