package single

import "example.com/library/names"

type Process struct{ id string }

var This Process

func (p *Process) ID() string {
	if p.id == "" {
		p.id = names.Random()
	}
	return p.id
}
