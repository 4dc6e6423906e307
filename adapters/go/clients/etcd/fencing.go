// This file keeps the counters for the property `fencing`.
//
// Each key at or below the adapter's Lease is a grant. Grants are numbered from 1 in the order of
// their creation, which is also the order in which etcd's elections and locks serve them. Each
// reply carries the node's latest grant that has reached the front of that queue. The node's
// protected writes count for this grant.

package etcd

import (
	"strings"

	"scrutineer/datastore"
)

var options datastore.Options

func isProtected(key Text) bool { return options.Protects(string(key)) }

func isCandidate(key Text) bool {
	folder := strings.TrimSuffix(options.Lease, "/") + "/"
	return options.HasFencing() && !isProtected(key) && strings.HasPrefix(string(key)+"/", folder)
}

type grant struct {
	Node string `json:"node"`
	Key  Text   `json:"key,omitempty"` // The key is empty once the grant has ended.
}

type fence struct {
	Grants    []grant `json:"grants,omitempty"`
	WriteTerm int64   `json:"write_term,omitempty"`
}

// reachedGrant returns the node's latest grant that has reached the front of the queue. A grant
// that has ended while it waited counts too, because Campaign succeeds even then.
func (f *fence) reachedGrant(node string) (latest int64) {
	for i, one := range f.Grants {
		if one.Node == node {
			latest = int64(i + 1)
		}
		if one.Key != "" {
			break
		}
	}
	return latest
}

func (f *fence) end(key Text) {
	for i := range f.Grants {
		if f.Grants[i].Key == key {
			f.Grants[i].Key = ""
		}
	}
}

func (f *fence) has(wanted grant) bool {
	for _, one := range f.Grants {
		if one == wanted {
			return true
		}
	}
	return false
}

// note records the changes of one transaction, which may both take the lease and write under it.
func (f *fence) note(node string, heard int64, changes []Entry) {
	for _, one := range changes {
		if own := (grant{node, one.Key}); !one.Exists() {
			f.end(one.Key)
		} else if isCandidate(one.Key) && !f.has(own) {
			f.end(one.Key)
			f.Grants = append(f.Grants, own)
			heard = f.reachedGrant(node)
		}
	}
	for _, one := range changes {
		if isProtected(one.Key) {
			f.WriteTerm = heard
		}
	}
}
