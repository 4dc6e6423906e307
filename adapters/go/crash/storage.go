// Package crash works out what survives a crash of a node, at each point of a step at which one may
// come. On the wire, that is the member `disk`.
//
// For a node without files, the disk is what the adapter's Disk returns. Otherwise it has the form
// {"(files)":{PATH:TEXT},"(grants)":...,"Disk":...}.
package crash

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strings"

	"scrutineer/clock"
	"scrutineer/codec"
	"scrutineer/datastore"
	"scrutineer/disk"
	"scrutineer/jsonbuf"
	"scrutineer/nodeview"
	"scrutineer/state"
)

const filesKey = "(files)"

// Storage is the persistent data of one incarnation.
type Storage struct {
	// Source is the adapter's Disk. It is nil if there is none, or the start has not yet returned.
	Source func() any

	loaded any     // Source returned this value, now parsed, before the last crash.
	points []Point // The current step has passed these crash points.
}

// Mount gives a new incarnation its parsed disk, which is nil at a first start.
func Mount(tree any) Storage {
	whole, _ := tree.(jsonbuf.Object)
	files, hasFiles := whole[filesKey].(jsonbuf.Object)
	image := disk.Image{}
	for name, content := range files {
		if image[name] = content; content != true {
			image[name] = jsonbuf.StringIn(content)
		}
	}
	disk.Mount(image)
	if saved, hasGrants := whole[datastore.GrantsKey]; hasGrants {
		codec.Decoder{}.Into(datastore.OwnGrants(), saved)
	}
	if hasFiles {
		tree = whole["Disk"]
	}
	return Storage{loaded: tree}
}

// AddRoots puts the node's files into the state.
func AddRoots() { state.AddRoot(filesKey, &disk.Root) }

// Load implements sim.Host.Load.
func (s *Storage) Load(into any) bool {
	if s.loaded != nil {
		codec.Decoder{WithPrivate: true}.Into(into, s.loaded)
	}
	return s.loaded != nil
}

// OfAdapter returns the JSON of what the adapter's Disk returns now.
func (s *Storage) OfAdapter() []byte {
	text := []byte("null")
	if s.Source != nil {
		nodeview.Guard("Disk", func() { text = codec.AppendWhole(nil, reflect.ValueOf(s.Source())) })
	} else if s.loaded != nil {
		text, _ = json.Marshal(s.loaded) // Values that come from JSON always marshal.
	}
	return text
}

// AfterCrash returns the disk that the next start gets after the worst possible crash now.
func (s *Storage) AfterCrash() []byte { return s.after(disk.Losses()[0]) }

// AfterExit is like AfterCrash, but the machine stays on, and keeps what has not been synced.
func (s *Storage) AfterExit() []byte { return s.after(disk.Loss{}) }

func (s *Storage) after(loss disk.Loss) []byte {
	return clock.ForNextIncarnation(s.asWritten(loss))
}

// PossibleDisks implements the method of node.Observer.
func (s *Storage) PossibleDisks() (all string) {
	for _, loss := range disk.Losses() {
		all += string(s.asWritten(loss))
	}
	return all
}

// asWritten returns the disk before its timestamps move to the next clock.
func (s *Storage) asWritten(loss disk.Loss) []byte {
	own, grants := s.OfAdapter(), datastore.OwnGrants()
	var files []string
	for name, content := range loss.Image() {
		value := []byte("true")
		if text, isText := content.(string); isText {
			value = jsonbuf.String(nil, text)
		}
		files = append(files, string(append(jsonbuf.Key(nil, name), value...)))
	}
	if files == nil && (grants.Latest == 0 || string(own) == "null") {
		return own
	}
	sort.Strings(files)
	text := fmt.Appendf(nil, `{"%s":{%s},`, filesKey, strings.Join(files, ","))
	if grants.Latest > 0 {
		text = jsonbuf.Key(text, datastore.GrantsKey)
		text = append(codec.AppendWhole(text, reflect.ValueOf(*grants)), ',')
	}
	if string(own) != "null" {
		text = append(append(text, `"Disk":`...), own...)
	}
	return jsonbuf.Close(text, '}')
}
