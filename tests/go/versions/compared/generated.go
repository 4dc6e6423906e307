package main

// Behind such a directive, some compilers forget the version of the file.
//
//line grammar.y:10
func behindLineDirective() {
	for n := 0; n < 2; n++ {
		seen.add(func() int { return n })
	}
	for _, v := range []int{3, 4} {
		seen.add(func() int { return v })
	}
	for job := range jobs() {
		seen.add(func() int { return job() })
	}
	seen.show("behind a line directive")
}
