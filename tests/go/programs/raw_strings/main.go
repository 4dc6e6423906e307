// Strings and runes that look like code stay as they are, also inside rewritten statements.
package main

import "fmt"

const code = `go f(<-c)
select { case c <- 1: }
import "time" // time.Sleep(1) /* \n`

func main() {
	c := make(chan string, 1)
	go func(text string, r rune) { c <- text + string(r) }(`first
	"second" }`, '`')
	fmt.Println(<-c)
	select {
	case c <- `a:
case <-c: // b`:
		fmt.Println(<-c, "\"<-c\\", '"', '\'', "/* `")
	}
	for k, v := range map[string]string{`{
`: `%d $1 \`} {
		fmt.Printf("%q %q\n", k, v)
	}
	fmt.Println(code)
}
