//go:build scrutineer

package v1

import "k8s.io/client-go/rest"

// A resource lock and an event recorder need these clients as arguments, but never call them.

func NewForConfig(*rest.Config) (*CoreV1Client, error) { return &CoreV1Client{}, nil }
func NewForConfigOrDie(*rest.Config) *CoreV1Client     { return &CoreV1Client{} }
func New(rest.Interface) *CoreV1Client                 { return &CoreV1Client{} }
func (*CoreV1Client) RESTClient() rest.Interface       { return &rest.RESTClient{} }
func (c *CoreV1Client) Events(string) EventInterface   { return nil }
