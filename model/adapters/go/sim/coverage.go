package sim

func forgetBlocks()                {}
func appendRan(text []byte) []byte { return text }
func blocksAnswer([]string) []byte { return []byte("{}") }
