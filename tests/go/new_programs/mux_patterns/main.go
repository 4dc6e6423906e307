// Patterns with methods and wildcards, which Go's library knows only if go.mod is new enough.
package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
)

func main() {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /vote/{term}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.PathValue("term"))
	})
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go func() { panic(http.Serve(listener, mux)) }()
	for _, method := range []string{"POST", "GET"} {
		request, _ := http.NewRequest(method, "http://"+listener.Addr().String()+"/vote/7", nil)
		response, _ := http.DefaultClient.Do(request)
		text, err := io.ReadAll(response.Body)
		fmt.Printf("%d %q %v\n", response.StatusCode, text, err)
	}
}
