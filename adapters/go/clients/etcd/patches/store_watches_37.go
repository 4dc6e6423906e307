//go:build scrutineer

// Version 3.7 renames opWatch to OpWatch.

package clientv3

func opWatch(key string, options ...OpOption) Op { return OpWatch(key, options...) }
