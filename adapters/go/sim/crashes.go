// What survives a crash: the node's files, and what the adapter's Disk returns.

package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strings"

	"scrutineer/disk"
	"scrutineer/sched"
)

type crashPoint struct {
	sent int
	disk []byte
	note *sched.Deed // only for a trace
}

// With files, a disk is {"(files)":{PATH:TEXT},"Disk":...}. Without any it is what Disk returns.
// If there is a disk, the node's grants of the lease are on it too, as the code's token may be.
const filesKey, grantsKey = "(files)", "(grants)"

func init() {
	disk.AfterChange = func(what string) {
		live.hasWritten = true
		live.noteCrashPoint(what)
	}
}

// mount takes a parsed disk, and keeps the part that Host.Load reads.
func (l *life) mount(tree any) {
	whole, _ := tree.(map[string]any)
	files, hasFiles := whole[filesKey].(map[string]any)
	image := disk.Image{}
	for name, content := range files {
		if image[name] = content; content != true {
			image[name] = textIn(content)
		}
	}
	disk.Mount(image)
	l.disk, l.isFirst = tree, tree == nil
	saved, hasGrants := whole[grantsKey]
	if hasGrants {
		decoder{}.into(&l.grants, saved)
	}
	if hasFiles {
		l.disk = whole["Disk"]
	}
}

func (l *life) ownDiskText() []byte {
	own := []byte("null")
	if l.Disk != nil {
		read("Disk", func() { own = encode(nil, reflect.ValueOf(l.Disk()), true) })
	} else if l.disk != nil { // the start has not returned yet
		own, _ = json.Marshal(l.disk)
	}
	return own
}

// diskText returns the disk that the next start gets.
func (l *life) diskText(loss disk.Loss) []byte { return sched.ForNextLife(l.writtenDisk(loss)) }

func (l *life) writtenDisk(loss disk.Loss) []byte {
	own := l.ownDiskText()
	var files []string
	for name, content := range loss.Image() {
		value := []byte("true")
		if text, isText := content.(string); isText {
			value = sched.AppendText(nil, text)
		}
		files = append(files, string(append(appendKey(nil, name), value...)))
	}
	if files == nil && (l.grants.Latest == 0 || string(own) == "null") {
		return own
	}
	sort.Strings(files)
	text := fmt.Appendf(nil, `{"%s":{%s},`, filesKey, strings.Join(files, ","))
	if l.grants.Latest > 0 {
		text = append(encode(appendKey(text, grantsKey), reflect.ValueOf(l.grants), true), ',')
	}
	if string(own) != "null" {
		text = append(append(text, `"Disk":`...), own...)
	}
	return closed(text, '}')
}

// noteCrashPoint comes after each write. It comes after each send too, since the write that the
// message relies on may come later. `what` says for a trace what has just happened.
func (l *life) noteCrashPoint(what string) {
	if l.isReplay {
		return
	}
	for _, loss := range disk.Losses() {
		point := crashPoint{sent: len(l.sent), disk: l.diskText(loss)}
		if what != "" {
			note := sched.DeedHere("the crash comes right after " + nameOf(sched.Node) + " " + what)
			note.Quiet, note.Why, point.note = false, true, &note
			if lost := loss.Lost(); lost != nil {
				note.Text += ", and drops what is not synced of " + strings.Join(lost, ", ")
			}
		}
		// The network may lose any message, so the later of two points with one disk stands for both.
		l.crashPoints = append(withoutDisk(l.crashPoints, point.disk), point)
	}
}

func withoutDisk(points []crashPoint, text []byte) (others []crashPoint) {
	for _, one := range points {
		if !bytes.Equal(one.disk, text) {
			others = append(others, one)
		}
	}
	return others
}

// The wire has one disk for a crash between two steps, so the milder losses are crash points.
func (l *life) endDiskStep() {
	if disk.EndStep(); !disk.LosesPower || sched.Live.IsOver() && sched.Live.Exit == "" {
		return
	}
	what := ""
	if sched.Watching {
		what = "has ended the step"
		l.tellUnsynced()
	}
	l.noteCrashPoint(what)
}

func (l *life) tellUnsynced() {
	if !l.hasWritten {
		return
	} else if lost := (disk.Loss{OfData: true}).Lost(); lost != nil {
		sched.Say("nothing has synced the data of " + strings.Join(lost, ", "))
	} else if lost := (disk.Loss{OfNames: true}).Lost(); lost != nil {
		sched.Say("nothing has synced the folder that names " + strings.Join(lost, ", "))
	}
}

// appendCrashPoints takes the disk after the step: a crash there stands for a point that has it.
func appendCrashPoints(text []byte, points []crashPoint, last []byte, step *sched.Step) []byte {
	const pointsMax = 15
	if points = withoutDisk(points, last); len(points) == 0 {
		return text
	} else if len(points) > pointsMax {
		points = points[:pointsMax]
		step.Bounds = append(step.Bounds, "a step has only its first 15 crash points")
	}
	text = append(text, `,"crash_points":[`...)
	for _, one := range points {
		text = fmt.Appendf(text, `{"sent":%d,"disk":%s,`, one.sent, one.disk)
		if one.note != nil {
			text = appendMember(text, "note", one.note)
		}
		text = append(closed(text, '}'), ',')
	}
	return closed(text, ']')
}
