// Package driver stands for a dependency that reaches the world without the runtime's help.
package driver

// #include <stdlib.h>
// void touch_the_world(void);
import "C"

import (
	"net"
	"os"
	"strings"
)

func init() { Touch("import") }

// Touch acts if WHEN has this value.
func Touch(when string) {
	if os.Getenv("WHEN") != when {
		return
	}
	switch os.Getenv("WAY") {
	case "cgo":
		C.touch_the_world()
	case "shell":
		C.system(C.CString(os.Getenv("DRIVER")))
	case "log":
		if _, err := os.Create(os.Getenv("STRAY_FILE")); err != nil {
			panic(err)
		}
	default:
		dial()
	}
}

// dial uses a goroutine of its own, as most clients do.
func dial() {
	network, address := "unix", os.Getenv("ADDRESS")
	if !strings.HasPrefix(address, "/") {
		network, address = "tcp", "127.0.0.1:"+address
	}
	if os.Getenv("WAY") == "lookup" {
		network, address = "tcp", "db.invalid:5432" // Without its files, Go would ask 127.0.0.1.
	}
	done := make(chan bool)
	go func() {
		_, _ = net.Dial(network, address)
		close(done)
	}()
	<-done
}
