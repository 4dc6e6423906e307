// How long a node is down matters if its disk has timestamps; see sched/stored_stamps.go. The usual
// disk is that of a restart at once. A long downtime needs no preemption, so it is a crash point.

package sim

import (
	"fmt"
	"time"

	"scrutineer/disk"
	"scrutineer/sched"
)

// This is longer than the usual expiries, and a number that is so old still counts as a timestamp.
const daysDown = 100

func init() {
	sched.Disks = func() (all string) {
		for _, loss := range disk.Losses() {
			all += string(live.writtenDisk(loss))
		}
		return all
	}
}

func (l *life) noteDowntime() {
	sched.MeetOtherDates(string(l.start.Disk))
	if sched.StampsOnDisk(string(l.start.Disk)) != nil {
		sched.Bound(fmt.Sprintf("a node with a timestamp on its disk is down for no time or for %d "+
			"days", daysDown))
	}
}

// withDowntimes adds a twin for each crash point with a timestamp, and for the end of the step.
func (p *program) withDowntimes(points []crashPoint, sent int) []crashPoint {
	points = withoutDisk(points, p.disk)
	for i, count := 0, len(points); i <= count; i++ {
		point := crashPoint{sent: sent, disk: p.disk}
		if i < count {
			point = points[i]
		}
		later := sched.MovedOnDisk(string(point.disk), func(t time.Duration) time.Duration {
			return t - daysDown*24*time.Hour
		})
		if later == string(point.disk) {
			continue
		} else if point.disk = []byte(later); p.explains {
			note := sched.Deed{Text: "the crash comes right after the step", Why: true}
			if point.note != nil {
				note = *point.note
			}
			note.Text += fmt.Sprintf(", and %s stays down for %d days", nameOf(sched.Node), daysDown)
			point.note = &note
		}
		points = append(points, point)
	}
	return points
}

// isMovable has the disks that have passed requireMovableStamps.
var isMovable = map[string]bool{}

// requireMovableStamps plays the life again with a clock that starts later. If more of the disk
// changes than its timestamps, as a checksum does, moving them would corrupt it.
func (p *program) requireMovableStamps() {
	if isMovable[string(p.disk)] || sched.Live.IsOver() || sched.StampsOnDisk(string(p.disk)) == nil {
		return
	}
	blank := func() string {
		return sched.MovedOnDisk(sched.Disks(), func(time.Duration) time.Duration { return 0 })
	}
	usual := blank()
	later := *p.history[0]
	if later.clock = sched.LongestTimer; later.Disk != nil {
		later.disk = parse([]byte(sched.MovedOnDisk(string(later.Disk),
			func(t time.Duration) time.Duration { return t + later.clock })))
	}
	p.replay(append([]*request{&later}, p.history[1:]...))
	other := blank()
	if p.replay(p.history); other == usual {
		isMovable[string(p.disk)] = true
		return
	}
	sched.Live.Unsupported = "the disk has a timestamp and something that depends on it, such as a " +
		"checksum, so it cannot move to the clock of the next start; leave the timestamp out with " +
		"sim.Replace, or name its file in sim.Main: " + string(p.disk)
}
