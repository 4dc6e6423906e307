// Injected code cannot rely on true, false, nil, any, bool or int having their usual meaning.
package main

import "fmt"

func main() {
	c, m := make(chan string, 2), map[string]string{"k": "v"}
	type any struct{}
	type bool string
	type int []any
	true, false, nil := bool("yes"), bool("no"), int{{}}
	go func(text bool) { c <- string(text); c <- string(false); close(c) }(true)
	select {
	case v, ok := <-c:
		fmt.Println(v, ok, nil)
	}
	for v := range c {
		fmt.Println(v)
	}
	for k, v := range m {
		fmt.Println(k, v)
	}
	_, ok := <-c
	fmt.Println(ok)
}
