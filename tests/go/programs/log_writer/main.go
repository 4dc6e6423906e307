// The log package writes to standard output, and to a writer that blocks inside the logger's lock.
package main

import (
	"fmt"
	"log"
	"os"
)

type lines chan string

func (l lines) Write(text []byte) (int, error) {
	l <- string(text)
	return len(text), nil
}

func main() {
	log.SetFlags(0)
	log.SetOutput(os.Stdout)
	log.SetPrefix("main: ")
	log.Println("one", 1)
	log.Default().Printf("two %d", 2)
	out := make(lines)
	logger := log.New(out, "own: ", 0)
	for i := 0; i < 3; i++ {
		go logger.Print("same")
	}
	fmt.Print(<-out, <-out, <-out)
	defer func() { fmt.Println("recovered", recover()) }()
	log.Panic("three")
}
