// Package http serves only net/rpc, whose calls need no server. The rewriter refuses the rest.
package http

import (
	"net"
	"net/http"

	standin "scrutineer/standin/net"
)

func Serve(listener net.Listener, _ http.Handler) error {
	_, err := listener.Accept()
	return err
}

func ListenAndServe(address string, handler http.Handler) error {
	listener, _ := standin.Listen("tcp", address)
	return Serve(listener, handler)
}

// No request ever comes, and the real ones would refuse the pattern at the second start.
func Handle(string, http.Handler)                                 {}
func HandleFunc(string, func(http.ResponseWriter, *http.Request)) {}
