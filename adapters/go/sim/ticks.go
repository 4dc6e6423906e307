// Time beside a store. Scrutineer sends ticks, and each timer that has run out is a due input.
//
// A time stamp that is older than the memory gets a huge age (see sched/ages.go). That is right
// only if the code treats all its possible ages alike. So each step and each view is also tried
// with the least age, and the check is refused if that makes a difference.

package sim

import (
	"fmt"
	"strings"
	"time"

	"scrutineer/choice"
	"scrutineer/sched"
)

func hasTicks() bool { return sched.Tick > 0 }

// The code mostly compares an age with one of its constants. A very long one is rarely meant for
// that, and would cost many states.
func usualMemory() (longest time.Duration) {
	const ticksMax = 30
	for _, length := range sched.Build.Durations {
		if length > longest && length <= ticksMax*sched.Tick && !played.Remembers {
			longest = length
		}
	}
	return (longest + sched.Tick - 1) / sched.Tick * sched.Tick
}

func inTicks(length time.Duration) int { return int((length + sched.Tick - 1) / sched.Tick) }

func (p *program) declareTime(declared Object) {
	if p.settings.Memory = inTicks(storeOptions.Memory); storeOptions.Memory == 0 {
		p.settings.Memory = inTicks(usualMemory())
	}
	declared["memory"] = Object{"default": p.settings.Memory, "min": 0, "max": inTicks(time.Hour),
		"sentence": "the age in ticks up to which timestamps are told apart; with 4, ages of " +
			"5 and 9 ticks count as the same"}
}

var chosenMemory time.Duration

func (p *program) takeMemory() {
	chosenMemory = time.Duration(p.settings.Memory) * sched.Tick
	sched.Memory = chosenMemory
}

// longerMemory returns the ticks to try next: the code's next constant, or twice as many. It
// returns 0 where the code more likely depends on every age.
func longerMemory() int {
	const ticksMax = 128
	ticks := 2*inTicks(sched.Memory) + 1
	for _, length := range sched.Build.Durations {
		if length > sched.Memory && length <= time.Hour && inTicks(length) < ticks {
			ticks = inTicks(length)
		}
	}
	if ticks > ticksMax || ticks > inTicks(time.Hour) {
		return 0
	}
	return ticks
}

const forgetsAges = "the state forgets ages above "

func appendAsks(text []byte) []byte {
	if !strings.HasPrefix(sched.Live.Unsupported, forgetsAges) || longerMemory() == 0 {
		return text
	}
	return appendMember(append(text, ','), "asks", Object{"memory": longerMemory()})
}

func tickText() string {
	if sched.Tick%time.Second == 0 {
		return fmt.Sprint(int64(sched.Tick/time.Second), "s")
	}
	return fmt.Sprint(sched.Tick.Milliseconds(), "ms")
}

// dueInputs returns what a node does at once, unless it pauses.
func dueInputs(survey *sched.Survey) []string {
	all := live.pickInputs(true)
	for i := 0; i < choice.DueTimer.Inputs(len(survey.Due)); i++ {
		all = append(all, numbered("wake", i))
	}
	for i := range sched.Live.Held {
		all = append(all, numbered("resume", i))
	}
	return append(all, jitterInputs()...)
}

// surveyedView blurs the old stamps, and then reads the view. Without ticks there is no survey.
func (l *life) surveyedView() (view, *sched.Survey) {
	if !hasTicks() {
		return l.view(), nil
	}
	survey := sched.TakeSurvey()
	if len(survey.Old) == 0 {
		return l.view(), survey
	}
	survey.MakeYoungest()
	youngest := l.view()
	survey.Blur()
	v := l.view()
	if v != youngest && survey.Refusal == "" {
		survey.Refusal = memoryIsTooShort(survey)
	}
	return v, survey
}

// describeTime adds to the report of a node that has begun.
func (p *program) describeTime(v view, survey *sched.Survey) {
	p.report = appendMember(append(p.report, ','), "due", dueInputs(survey))
	live.requireNode()
	switch l := sched.Live; {
	case l.IsOver():
	case sched.HasStamp(v.text):
		l.Unsupported = "the view has a timestamp, so no state would repeat: " + v.text
	case sched.HasStamp(string(p.disk)):
		l.Unsupported = "the disk has a timestamp, but the clock begins anew after a crash; leave " +
			"it out of Disk, or name its file in sim.Main: " + string(p.disk)
	default:
		l.Unsupported = survey.Refusal
	}
}

// prepareStep comes before any code runs.
func (l *life) prepareStep() {
	l.sendUnsent()
	var survey *sched.Survey
	if l.isReplay && l.start.hash != 0 { // the runtime's own requests have no hash
		survey = sched.SurveyInReplay(l.way)
	} else {
		survey = sched.TakeSurvey()
	}
	if l.due = survey.Due; l.isTrial {
		survey.MakeYoungest()
	} else {
		survey.Blur()
	}
}

// stepWithTrial is `step`, but first takes the step on trial with the least ages.
func (p *program) stepWithTrial(r *request) (isKept bool) {
	if !hasTicks() || r.Replay || r.Type == "start" || r.Type == "tick" || !live.hasBegun {
		return p.step(r)
	}
	survey := sched.TakeSurvey()
	if len(survey.Old) == 0 {
		return p.step(r)
	}
	live.isTrial = true
	p.apply(r, true, false)
	youngest := live.outcome()
	p.replay(p.history)
	if isKept = p.step(r); live.outcome() != youngest && sched.Live.Unsupported == "" {
		sched.Live.Unsupported = memoryIsTooShort(survey)
	}
	return isKept
}

func (l *life) outcome() string {
	if sched.Live.IsOver() {
		return "the life is over"
	}
	return fmt.Sprint(l.sent, sched.StateAtLeastAges())
}

func memoryIsTooShort(survey *sched.Survey) string {
	var names []string
	for _, one := range survey.Old {
		names = append(sched.Without(names, one.Name), one.Name)
	}
	advice := "give " + sched.StoreCall + " a longer Memory"
	if ticks := longerMemory(); ticks > 0 {
		advice = fmt.Sprintf("try --set memory=%d", ticks)
	}
	return fmt.Sprintf("%s%v, but the code still depends on the age of %s; %s, or leave out the "+
		"field that keeps this age", forgetsAges, sched.Memory, strings.Join(names, " or "), advice)
}
