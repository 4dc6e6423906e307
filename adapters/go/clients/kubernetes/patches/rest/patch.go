//go:build scrutineer

package rest

func InClusterConfig() (*Config, error) { return &Config{Host: "https://kubernetes.invalid"}, nil }
