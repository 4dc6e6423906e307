//go:build scrutineer

package prometheus

// Register keeps nothing. A dependency's global registry outlasts a restart of the node, and would
// reject the metrics of its next start as duplicates.
func (*Registry) Register(Collector) error { return nil }
