package sim

func (p *program) declareTime(Object)         {}
func (p *program) takeTimeAndChance(*request) {}
func (l *life) takeEarly(string)              {}

func earlyInputs() []string                      { return []string{} }
func appendTokens(text []byte, _ effects) []byte { return text }
func appendAsks(text []byte) []byte              { return text }
