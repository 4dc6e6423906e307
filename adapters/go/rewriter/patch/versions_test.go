package patch

import "testing"

func TestWhichVersionsAreNewer(t *testing.T) {
	const k8s, etcd = "k8s.io/client-go", "go.etcd.io/etcd/client/v3"
	for _, one := range []struct {
		module Module
		newer  string
	}{
		{Module{Path: k8s, Version: "v0.38.9"}, ""},
		{Module{Path: k8s, Version: "v0.4.0"}, ""},
		{Module{Path: k8s, Version: "v12.0.0+incompatible"}, ""},
		{Module{Path: k8s, Version: "v0.39.0-rc.1"}, "v0.39.0-rc.1"},
		{Module{Path: k8s, Version: "v1.0.0"}, "v1.0.0"},
		{Module{Path: k8s, Version: "v1.5.2", Replace: &Module{Path: k8s, Version: "v0.30.0"}}, ""},
		{Module{Path: k8s, Version: "v0.30.0", Replace: &Module{Path: "fork", Version: "v1.0.0"}}, ""},
		{Module{Path: etcd, Version: "v3.7.99"}, ""},
		{Module{Path: etcd, Version: "v3.10.0"}, "v3.10.0"},
		{Module{Path: GoRedis8, Version: "v8.11.5"}, ""},
		{Module{Path: GoRedis9, Version: "v9.99.0"}, ""},
		{Module{Path: GoRedis9}, ""},
		{Module{Path: "github.com/redis/go-redis/v10", Version: "v10.0.0"}, "v10.0.0"},
	} {
		found := ""
		for _, c := range Clients {
			for _, tested := range c.Tested {
				found += tested.Newer(&one.module)
			}
		}
		if found != one.newer {
			t.Errorf("%v: got %q, want %q", one.module, found, one.newer)
		}
	}
}
