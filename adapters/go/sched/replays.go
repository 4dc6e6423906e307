// A replay leads through the same few states again and again, and a survey of each would take most
// of its time. It asks for no answer, so remembering what a survey has found hides nothing.

package sched

// The due timers after each history, by their places among all timers.
var dueAfter = map[uint64]string{}

// ForgetSurveys is for new settings, under which a history may lead elsewhere.
func ForgetSurveys() { dueAfter = map[uint64]string{} }

// SurveyInReplay is TakeSurvey for the state after the history with this hash.
func SurveyInReplay(history uint64) *Survey {
	places, isKnown := dueAfter[history]
	survey := &Survey{}
	for i := 0; isKnown && i < len(places); i++ {
		if isKnown = int(places[i]) < len(Live.timers); isKnown { // else the code is not deterministic
			survey.Due = append(survey.Due, Live.timers[places[i]])
		}
	}
	if !isKnown {
		survey = TakeSurvey()
		survey.remember(history)
	}
	return survey
}

// Old stamps and dead goroutines must be found anew in each life.
func (s *Survey) remember(history uint64) {
	const historiesMax, timersMax = 1 << 18, 256
	if len(s.Old) > 0 || len(Live.timers) > timersMax || Live.IsOver() {
		return
	} else if len(dueAfter) == historiesMax {
		ForgetSurveys()
	}
	for _, g := range Live.all {
		if g.isDead {
			return
		}
	}
	var places []byte
	for _, due := range s.Due {
		for place, t := range Live.timers {
			if t == due {
				places = append(places, byte(place))
			}
		}
	}
	dueAfter[history] = string(places)
}
