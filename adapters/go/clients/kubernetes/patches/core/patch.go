//go:build scrutineer

package v1

import "k8s.io/client-go/rest"

// A lock and a recorder of events take these, and never call them.

func NewForConfig(*rest.Config) (*CoreV1Client, error) { return &CoreV1Client{}, nil }
func NewForConfigOrDie(*rest.Config) *CoreV1Client     { return &CoreV1Client{} }
func New(rest.Interface) *CoreV1Client                 { return &CoreV1Client{} }
func (*CoreV1Client) RESTClient() rest.Interface       { return &rest.RESTClient{} }
func (c *CoreV1Client) Events(string) EventInterface   { return nil }
