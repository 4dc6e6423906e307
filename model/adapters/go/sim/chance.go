package sim

import "scrutineer/sched"

func (p *program) declareTime(Object)         {}
func (p *program) takeTimeAndChance(*request) {}
func (l *life) takeEarly(string)              {}

func earlyInputs() []string                      { return []string{} }
func appendTokens(text []byte, _ effects) []byte { return text }
func appendAsks(text []byte) []byte              { return text }

// tick moves the clock.
func (l *life) tick() { sched.Live.Now += sched.Tick }
