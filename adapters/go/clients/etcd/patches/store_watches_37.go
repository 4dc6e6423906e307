//go:build scrutineer

//scrutineer:unless func opWatch(

package clientv3

func opWatch(key string, options ...OpOption) Op { return OpWatch(key, options...) }
