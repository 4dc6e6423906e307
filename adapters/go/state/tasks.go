// The order of tasks in a dump must follow from the state, and not from their age. So they are
// sorted by the text that each would have alone. Written together, they then show what they share.
// Most texts differ early, so the sort mostly needs only their beginnings.

package state

import (
	"strings"

	"scrutineer/program"
)

// A Task is something that may run later: a goroutine, or the function of a timer.
type Task interface {
	// Site returns where the task was made.
	Site() *program.Site
	// Write appends the task.
	Write(d *Dumper)
	// WritePrefix appends a beginning of the same text that is cheap to make.
	WritePrefix(d *Dumper)
	// Compare orders two tasks as their texts would, if that is possible without a dump.
	Compare(other Task) (isBefore, isKnown bool)
	// IsAheadOf orders two tasks whose texts are equal.
	IsAheadOf(other Task) bool
	// MayRun reports whether anything that the dump has reached so far could wake the task.
	MayRun() bool
	// SetDead is called for a task that nothing in the dump could wake. The argument is false if the
	// dump has left out other tasks, which still might.
	SetDead(isDead bool)
}

// A WaitPoint is the part of a channel, a lock or a similar object on which goroutines wait. If no
// one else can reach it, its waiters never wake, and the state leaves them out.
type WaitPoint struct{ serial int }

func init() {
	Register(func(p *WaitPoint, d *Dumper) {
		d.Reach(p)
		d.Put("0")
	})
}

// Reach marks a wait point as reached.
func (d *Dumper) Reach(p *WaitPoint) {
	if d.serial > 0 {
		p.serial = d.serial
	}
}

// IsReached reports whether the latest dump of the whole state has reached the wait point.
func (p *WaitPoint) IsReached() bool { return p.serial == lastSerial }

// A DumpedTask is a task with as much of its text as the sort has needed.
type DumpedTask struct {
	Task
	site    *program.Site
	text    string
	targets []target // The task reaches these targets beyond the roots.

	hasPrefix, isWhole bool
}

// liveTasks writes the tasks that may still run. Each one may reach what another waits for, so it
// adds tasks until no more turn up.
func (d *Dumper) liveTasks(without []Task) []DumpedTask {
	d.candidates = scheduler.AppendTasks(d.candidates[:0])
	open := d.candidates
	tasks := make([]DumpedTask, 0, len(open))
	addRunnable := func() (hasAny bool) {
		others := open[:0]
		for _, one := range open {
			if isAmong(without, one) {
				continue
			} else if !one.MayRun() {
				others = append(others, one)
				continue
			}
			site := one.Site()
			tasks = append(tasks, DumpedTask{Task: one, site: site, text: textsOf(site).sortKey})
			hasAny = true
		}
		open = others
		return hasAny
	}
	addRunnable()
	roots, known := d.position(), len(tasks)
	if d.sortedTasks(tasks); addRunnable() {
		for hasMore := true; hasMore; hasMore = addRunnable() {
			for d.backTo(roots); known < len(tasks); known++ {
				d.complete(&tasks[known]) // Mark the wait points that the task reaches.
			}
		}
		d.sortedTasks(tasks)
	}
	for _, one := range open {
		one.SetDead(without == nil)
		d.hasDeadTasks = true
	}
	return tasks
}

// Go 1.19 does not let lists.Has compare interfaces.
func isAmong(all []Task, task Task) bool {
	for _, one := range all {
		if one == task {
			return true
		}
	}
	return false
}

// sortedTasks uses an insertion sort, because the tasks come ordered by their sites.
func (d *Dumper) sortedTasks(tasks []DumpedTask) {
	for i := range tasks {
		if !d.isQuick && !tasks[i].isWhole {
			d.complete(&tasks[i])
		}
		for k := i; k > 0 && d.isBefore(&tasks[k], &tasks[k-1]); k-- {
			tasks[k], tasks[k-1] = tasks[k-1], tasks[k]
		}
	}
	// The tasks are grouped by site, so that a report on a growing state can name the line.
	d.Put(`"(goroutines)":{`)
	for i := range tasks {
		one := &tasks[i]
		if i == 0 || one.site != tasks[i-1].site {
			d.Key(one.site.UniqueName())
			d.Put("[")
		}
		one.Write(d)
		if d.Put(","); i+1 == len(tasks) || one.site != tasks[i+1].site {
			d.Close("],")
		}
	}
	d.Close("},")
}

func (d *Dumper) isBefore(a, b *DumpedTask) bool {
	if a.site == b.site {
		if isBefore, isKnown := a.Compare(b.Task); isKnown {
			return isBefore
		}
	}
	for {
		if !a.isWhole && strings.HasPrefix(b.text, a.text) {
			d.lengthen(a)
		} else if !b.isWhole && strings.HasPrefix(a.text, b.text) {
			d.lengthen(b)
		} else if a.text == b.text { // CountDuplicates needs equal tasks in the order of their age.
			return d.isQuick && a.IsAheadOf(b.Task)
		} else {
			return a.text < b.text
		}
	}
}

func (d *Dumper) lengthen(one *DumpedTask) {
	if one.hasPrefix {
		d.complete(one)
		return
	}
	one.hasPrefix = true
	one.text = d.preview(func() {
		d.Put(one.text)
		one.WritePrefix(d)
	})
}

func (d *Dumper) complete(one *DumpedTask) {
	one.text, one.isWhole = d.preview(func() {
		known := d.progress()
		d.Put(textsOf(one.site).sortKey)
		one.Write(d)
		d.innerPointers(known.regions)
		one.targets = append(one.targets, d.targets[known.targets:]...)
	}), true
}

var outliner = Dumper{isShallow: true} // Reusing one dumper keeps its buffers.

// Outline returns a cheap text of a task, which follows no reference.
func Outline(task Task) string {
	outliner.text, outliner.past = outliner.text[:0], outliner.past[:0]
	task.Write(&outliner)
	return string(outliner.text)
}

// TextOfTask returns the task with all that it reaches.
func TextOfTask(task Task) string {
	var d Dumper
	task.Write(&d)
	return string(d.text)
}

// TextWithRoots returns all that the task can reach, also through global variables.
func TextWithRoots(task Task) string {
	var d Dumper
	d.roots(program.Packages)
	task.Write(&d)
	return string(d.text)
}

// FindDeadTasks calls SetDead on each task that can never run again.
func FindDeadTasks() { new(Dumper).wholeState(nil) }

// CountDuplicates calls `visit` for each live task, with the number of younger tasks that equal it.
func CountDuplicates(visit func(task Task, younger int)) {
	tasks := new(Dumper).wholeState(nil)
	users := map[target]int{}
	for _, one := range tasks {
		for _, reached := range one.targets {
			users[reached]++
		}
	}
	for i, one := range tasks {
		younger := 0
		for _, other := range tasks[i+1:] {
			if one.isDuplicateOf(other, users) {
				younger++
			}
		}
		visit(one.Task, younger)
	}
}

// isDuplicateOf compares more than the texts. Two tasks may look alike, and yet each share an
// object with a different third task.
func (t DumpedTask) isDuplicateOf(other DumpedTask, users map[target]int) bool {
	if t.text != other.text || len(t.targets) != len(other.targets) {
		return false
	}
	for i, own := range t.targets {
		if its := other.targets[i]; own != its && users[own]+users[its] > 2 {
			return false
		}
	}
	return true
}
