package main

import "testing"

func TestWhichVersionsAreNewer(t *testing.T) {
	const k8s, etcd = "k8s.io/client-go", "go.etcd.io/etcd/client/v3"
	for _, one := range []struct {
		module
		newer string
	}{
		{module{Path: k8s, Version: "v0.38.9"}, ""},
		{module{Path: k8s, Version: "v0.4.0"}, ""},
		{module{Path: k8s, Version: "v12.0.0+incompatible"}, ""},
		{module{Path: k8s, Version: "v0.39.0-rc.1"}, "v0.39.0-rc.1"},
		{module{Path: k8s, Version: "v1.0.0"}, "v1.0.0"},
		{module{Path: k8s, Version: "v1.5.2", Replace: &module{Path: k8s, Version: "v0.30.0"}}, ""},
		{module{Path: k8s, Version: "v0.30.0", Replace: &module{Path: "fork", Version: "v1.0.0"}}, ""},
		{module{Path: etcd, Version: "v3.7.99"}, ""},
		{module{Path: etcd, Version: "v3.10.0"}, "v3.10.0"},
		{module{Path: goRedis8, Version: "v8.11.5"}, ""},
		{module{Path: goRedis9, Version: "v9.99.0"}, ""},
		{module{Path: goRedis9}, ""},
		{module{Path: "github.com/redis/go-redis/v10", Version: "v10.0.0"}, "v10.0.0"},
	} {
		found := ""
		for _, c := range clients {
			for _, tested := range c.tested {
				found += tested.newer(&one.module)
			}
		}
		if found != one.newer {
			t.Errorf("%v: got %q, want %q", one.module, found, one.newer)
		}
	}
}
