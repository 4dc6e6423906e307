// Higher packages use this file to tell the dump how to write their types.

package state

import (
	"reflect"
	"strings"
	"time"
	"unsafe"
)

type writer func(d *Dumper, at unsafe.Pointer)

var writers = map[reflect.Type]writer{}

// Register makes `write` the way to dump the struct T.
func Register[T any](write func(*T, *Dumper)) {
	writers[reflect.TypeOf((*T)(nil)).Elem()] = func(d *Dumper, at unsafe.Pointer) {
		write((*T)(at), d)
	}
	dropCaches()
}

func writerOf(t reflect.Type) writer {
	if t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer[") {
		pointer, _ := t.FieldByName("v")
		of := typeOf(t.Field(0).Type.Elem()) // The first field has the type [0]*T.
		return func(d *Dumper, at unsafe.Pointer) { d.write(of, unsafe.Add(at, pointer.Offset)) }
	}
	return writers[t]
}

// Companion returns the data that a stand-in attaches to a real value, such as an http.Server. The
// data starts as zero in each incarnation.
func Companion[Data, Real any](of *Real) *Data {
	data, ok := live.companions[unsafe.Pointer(of)].(*Data)
	if !ok {
		data = new(Data)
		live.companions[unsafe.Pointer(of)] = data
	}
	return data
}

// Accompany makes the state show the Companion of a real type instead of its fields. `settings`
// names the fields that the stand-in reads at each use; the state shows these unless they are zero.
func Accompany[Real any](settings ...string) {
	Register(func(real *Real, d *Dumper) {
		for _, name := range settings {
			if setting := reflect.ValueOf(real).Elem().FieldByName(name); !setting.IsZero() {
				d.Put("{")
				d.Member(name, setting)
				d.Key("(rest)")
				defer d.Put("}")
			}
		}
		d.Value(reflect.ValueOf(live.companions[unsafe.Pointer(real)]))
	})
}

// A Scheduler adds goroutines and channels to the dump.
type Scheduler interface {
	// WriteChannel writes the simulated channel behind one of the user's channels.
	WriteChannel(d *Dumper, channel reflect.Value)
	// WriteRoots writes members for what the scheduler holds on behalf of the code.
	WriteRoots(d *Dumper)
	// AppendTasks appends all tasks. Tasks of the same site come oldest first.
	AppendTasks(all []Task) []Task
	// WriteQueues writes the order in which the tasks wait.
	WriteQueues(d *Dumper, tasks []DumpedTask)
}

// A TimeWriter writes timestamps so that states can repeat although the clock moves on.
type TimeWriter interface {
	// WriteTime writes a time.Time.
	WriteTime(d *Dumper, t *time.Time)
	// WriteNumber writes the integer v, whose value is n, if it is a timestamp.
	WriteNumber(d *Dumper, v reflect.Value, n int64) (isTimestamp bool)
	// Normalise returns the text with a fixed time in place of each timestamp.
	Normalise(d *Dumper, text string) (_ string, needsStoredTimes bool)
	// WriteStoredTimes is called at the end of a state if Normalise has asked for it.
	WriteStoredTimes(d *Dumper)
}

var (
	scheduler Scheduler
	times     TimeWriter
)

// SetScheduler must be called before the first dump.
func SetScheduler(s Scheduler) { scheduler = s }

// SetTimeWriter must be called before the first dump.
func SetTimeWriter(w TimeWriter) { times = w }

func init() { Register(func(t *time.Time, d *Dumper) { times.WriteTime(d, t) }) }
