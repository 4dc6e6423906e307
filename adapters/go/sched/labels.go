// The names of sites, variables and globals as a dump writes them. Each is put together once.

package sched

import (
	"strconv"
	"unsafe"
)

// A label is a text that is quick to append: a short one is copied as one block with its padding.
type label struct {
	text  string
	block [32]byte
}

func labelOf(text string) label {
	l := label{text: text}
	copy(l.block[:], text)
	return l
}

func keyLabel(name string) label { return labelOf(string(AppendText(nil, name)) + ":") }

func (d *dumper) label(l *label) {
	size := len(d.text)
	if len(l.text) > len(l.block) || cap(d.text)-size < len(l.block) {
		d.put(l.text)
		return
	}
	d.text = d.text[:size+len(l.text)]
	*(*[len(l.block)]byte)(unsafe.Pointer(&d.text[size])) = l.block
}

// references has the texts for the first numbers of targets.
var references = func() (all [256]label) {
	for number := range all {
		all[number] = labelOf(`"same as ` + strconv.Itoa(number) + `"`)
	}
	return all
}()

type variable struct {
	key       label // empty if it is left out
	mayChange bool
}

type siteTexts struct {
	site      *Site
	sortKey   string // begins the text by which its goroutines are sorted
	head      label  // begins a frame
	variables []variable
}

var labels = struct {
	leftOut int // how many names were left out when they were made; a dump may come before sim.Main
	sites   map[*Site]*siteTexts
	recent  [256]*siteTexts
	globals map[string][]string // by package
}{leftOut: -1}

func refreshLabels() {
	if labels.leftOut != len(LeftOut) {
		labels.leftOut, labels.recent = len(LeftOut), [len(labels.recent)]*siteTexts{}
		labels.sites, labels.globals = map[*Site]*siteTexts{}, map[string][]string{}
	}
}

func variableNamed(name string) (v variable) {
	if v.mayChange = name[0] == '&'; v.mayChange {
		name = name[1:]
	}
	if !LeftOut[name] {
		v.key = keyLabel(name)
	}
	return v
}

func textsOf(site *Site) *siteTexts {
	refreshLabels()
	recent := &labels.recent[uint64(uintptr(unsafe.Pointer(site)))*0x9e3779b97f4a7c15>>56]
	if *recent == nil || (*recent).site != site {
		*recent = findTexts(site)
	}
	return *recent
}

func findTexts(site *Site) *siteTexts {
	texts := labels.sites[site]
	if texts != nil {
		return texts
	}
	texts = &siteTexts{site: site, sortKey: site.name() + " ", head: labelOf("{")}
	if site.name() != "" {
		texts.head = labelOf(string(AppendText([]byte(`{"(at)":`), site.name())) + ",")
	}
	for _, name := range site.Names {
		texts.variables = append(texts.variables, variableNamed(name))
	}
	labels.sites[site] = texts
	return texts
}

// keysOfGlobals has an empty key for a global that is left out.
func keysOfGlobals(p *Package) []string {
	refreshLabels()
	keys := labels.globals[p.Path]
	if len(keys) == len(p.Globals) {
		return keys
	}
	keys = make([]string, len(p.Globals))
	for i, global := range p.Globals {
		if !LeftOut[global.Name] {
			keys[i] = string(AppendText(nil, "global "+p.ShortFolder+global.Name)) + ":"
		}
	}
	labels.globals[p.Path] = keys
	return keys
}

var quotedCalls = map[string]string{}

// A call has its whole body, which takes long to quote.
func quotedCall(text string) string {
	quoted, isKnown := quotedCalls[text]
	if !isKnown {
		if len(quotedCalls) == 4096 {
			quotedCalls = map[string]string{}
		}
		quoted = string(AppendText(nil, text))
		quotedCalls[text] = quoted
	}
	return quoted
}
