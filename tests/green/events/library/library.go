// Package library is a dependency that runs as it is.
package library

import "net"

// IsUp dials through a net.Dialer.
func IsUp(address string) bool {
	var dialer net.Dialer
	_, err := dialer.Dial("tcp", address)
	return err == nil
}
