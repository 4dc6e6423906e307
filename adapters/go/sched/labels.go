// The names of sites, variables and globals as a dump writes them. Each is put together once.

package sched

type variable struct {
	key       string // empty if it is left out
	mayChange bool
}

type siteTexts struct {
	label     string // begins the text by which its goroutines are sorted
	head      string // begins a frame
	variables []variable
}

var labels = struct {
	leftOut int // how many names were left out when they were made; a dump may come before sim.Main
	sites   map[*Site]*siteTexts
	globals map[string][]string // by package
}{leftOut: -1}

func refreshLabels() {
	if labels.leftOut != len(LeftOut) {
		labels.leftOut = len(LeftOut)
		labels.sites, labels.globals = map[*Site]*siteTexts{}, map[string][]string{}
	}
}

func variableNamed(name string) (v variable) {
	if v.mayChange = name[0] == '&'; v.mayChange {
		name = name[1:]
	}
	if !LeftOut[name] {
		v.key = string(AppendText(nil, name)) + ":"
	}
	return v
}

func textsOf(site *Site) *siteTexts {
	refreshLabels()
	texts := labels.sites[site]
	if texts != nil {
		return texts
	}
	texts = &siteTexts{label: site.name() + " ", head: "{"}
	if site.name() != "" {
		texts.head = string(AppendText([]byte(`{"(at)":`), site.name())) + ","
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
