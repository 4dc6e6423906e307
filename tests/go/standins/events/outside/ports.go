package outside

import (
	"fmt"
	"net"
	"strings"
)

// DialClosedPort gives the dial the address of a listener that it has closed. It prints the error
// without that address.
func DialClosedPort(dial func(address string) error) error {
	listener, _ := net.Listen("tcp", "127.0.0.2:0")
	address := fmt.Sprint("127.0.0.2:", listener.Addr().(*net.TCPAddr).Port)
	_ = listener.Close()
	failNextDial()
	err := dial(address)
	fmt.Println(strings.ReplaceAll(fmt.Sprint(err), address, "ADDRESS"))
	return err
}
