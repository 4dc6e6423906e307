// The ages of time stamps, if there are ticks.
//
// The state has the age of a stamp up to Memory. It cannot just omit a greater age, since code adds
// a lease to an old stamp, and the sum may be young again. So an old stamp is *blurred* before any
// code reads it: it moves back by some gaps of days, and what remains of its age is the least that
// the true age can be. A sum then carries that least age along. The state has the least age of each
// blurred stamp, and their order.

package sched

import (
	"fmt"
	"reflect"
	"sort"
	"time"
)

// Memory is the age up to which the state tells time stamps apart, if there are ticks.
var Memory time.Duration

// No code is likely to subtract this from the time.
func gap() time.Duration { return (77*time.Hour + 17*time.Minute) / Tick * Tick }

func leastAge(age time.Duration) time.Duration {
	if age < gap()-LongestTimer {
		return age
	}
	return (age+LongestTimer)%gap() - LongestTimer
}

// An OldStamp is one whose exact age the state lacks.
type OldStamp struct {
	Name string // of its field or variable

	age    time.Duration
	setAge func(time.Duration)
}

// Blur gives each old stamp a value that follows from the state.
func (s *Survey) Blur() { s.setAges(gap()) }

// MakeYoungest gives each old stamp the least age that it can have.
func (s *Survey) MakeYoungest() { s.setAges(0) }

func (s *Survey) setAges(gap time.Duration) {
	var ages []time.Duration
	for _, one := range s.Old {
		ages = append(Without(ages, one.age), one.age)
	}
	sort.Slice(ages, func(i, j int) bool { return ages[i] < ages[j] })
	wanted, forgotten := map[time.Duration]time.Duration{}, Memory
	for rank, age := range ages {
		least := leastAge(age)
		if least > Memory {
			forgotten += Tick
			least = forgotten
		}
		wanted[age] = least + time.Duration(rank+1)*gap
	}
	for _, one := range s.Old {
		one.setAge(wanted[one.age])
	}
}

// StateAtLeastAges is the state as if each stamp had the least age that it can have.
func StateAtLeastAges() string {
	d := &dumper{hidesBlur: true}
	d.everything(nil)
	return string(d.text)
}

// agingStamp writes the stamp `t`. `move` adds to the value that its variable has now.
func (d *dumper) agingStamp(t time.Duration, move func(by time.Duration)) {
	age := Live.Now - t
	least := leastAge(age)
	text := "past"
	if least <= Memory {
		text = distanceFromNow(least)
	}
	if least != age && least <= Memory && !d.hidesBlur {
		text += " or earlier"
	}
	if d.put(`"` + text + `"`); age > Memory && !d.hidesBlur {
		d.stamps = append(d.stamps, t)
	}
	if d.survey == nil {
		return
	}
	if writeBack := d.survey.writeBack; age%Tick != 0 {
		d.survey.Refusal = notWholeTicks("the time in "+d.lastKey()+" differs from now by", least.Abs())
	} else if age > Memory {
		d.survey.Old = append(d.survey.Old, OldStamp{d.lastKey(), age, func(wanted time.Duration) {
			move(age - wanted)
			writeBack()
		}})
	}
}

// agingNumber writes the stamp `n`, which counts in this unit.
func (d *dumper) agingNumber(v reflect.Value, n int64, unit time.Duration) {
	d.agingStamp(time.Duration(n)*unit-time.Duration(epoch)*time.Second, func(by time.Duration) {
		if v.CanAddr() { // the key of a map cannot change
			Exposed(v).Set(reflect.ValueOf(n + int64(by/unit)).Convert(v.Type()))
		}
	})
	if d.survey != nil && Tick%unit != 0 {
		d.survey.Refusal = fmt.Sprintf("the time in %s counts in units of %v, so it cannot follow "+
			"ticks of %v; give %s a Tick of whole units", d.lastKey(), unit, Tick, StoreCall)
	}
}

// contained writes the value that a map has at a key, or that an interface has. That is only a
// copy, so a survey has to put a changed stamp back.
func (d *dumper) contained(v, container, key reflect.Value) {
	if d.survey == nil {
		d.copied(v)
		return
	}
	copied, outer := Addressable(v), d.survey.writeBack
	d.survey.writeBack = func() {
		if key.IsValid() {
			container.SetMapIndex(key, copied)
		} else {
			Exposed(container).Set(copied)
		}
		outer()
	}
	d.value(copied)
	d.survey.writeBack = outer
}
