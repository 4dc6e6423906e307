// Statements span lines, and comments stand between their tokens.
package main

import "fmt"

func main() {
	größe, done := make(chan int, 2), make(chan bool)
	go /* go f() */ func(a, // first
		b int, /* second */
	) {
		größe /* <- */ <- // the value follows
		a +
			b
		close( // )
			done, // ,
		)
	}(
		1, // one
		2, /* two */
	) // }
	<- // the channel follows
	done
	select /* { */ {
	// case <-done:
	case v, // value
		ok := <- /* : */ größe: // default:
		fmt.Println(v, ok)
		/* } */
	}
	for k,// key
	v := range /* range */ map[string]int{
		"a": len( /* ( */ größe), // }
	} /* { */ {
		fmt.
			Println(k, v)
	}
}
