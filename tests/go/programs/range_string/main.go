// Range over strings yields byte offsets and runes, also for invalid text and when it blocks.
package main

import "fmt"

type word string

func main() {
	runes := make(chan rune)
	go func() {
		defer close(runes)
		for _, r := range word("a\u00e9\xff\u4e16") {
			runes <- r
		}
	}()
	text := "w\u00f6rd"
	for i, r := range text {
		text = ""
		fmt.Printf("%d %U %U\n", i, r, <-runes)
	}
	var i int
	var r rune
	for i, r = range "x\u00e9z" {
		<-runes
	}
	fmt.Println(i, string(r), len(text))
	for i, b := range []byte("\u00e9") {
		fmt.Println(i, b, <-runes)
	}
}
