// What a server did and forgot, because it was killed before its store had it.
//
// etcd's raft package logs a step, then saves the term and the vote, and sends messages only after
// that. A server that is killed in between starts again in the term before, with its log whole, and
// may vote anew. That is legal, but a store that lost the step leaves the same lines. So these
// lines are left out, before they look like a term that went back, and the logs cannot be checked.
//
// If another server heard of the step, it was saved, and the store lost it later. So it did if the
// log is shorter than it was, or has entries of a later term. And what the server saw of others did
// happen: a leader of the term that it forgot is one, whoever leads that term again (etcd issue
// 10000).
#pragma once

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// REQUIRES: clocks are compared.
void drop_unsaved_steps(Logs& logs, Cluster& cluster);

}  // namespace scrutineer::audit
