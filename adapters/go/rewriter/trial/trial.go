// Package trial takes a node program through one short simulated run, to find out what its build
// lacks. It judges nothing: what it misses, the check still refuses. docs/wire.md has the requests.
package trial

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"scrutineer/advice"
	"scrutineer/rewriter/try"
)

var parties = []string{"n1", "n2", "n3", "store"}

type object = map[string]any

type answer struct {
	Unsupported, Service string
	SearchOnly           bool `json:"search_only"`
	Clients              bool
	Due                  []string
	Next, Timer          int64
	Sockets              json.RawMessage // The answer to hello has a boolean here.
	Send                 []struct {
		Dest, Call string
		Body       json.RawMessage
		ID         int
		ReplyTo    int `json:"reply_to"`
	}
}

// A process plays one party.
type process struct {
	command *exec.Cmd
	input   io.Writer
	output  *bufio.Reader
	errors  strings.Builder
	last    answer
}

// A Result is empty if the trial has met no obstacle.
type Result struct {
	Refusal    string // This is the first line of the first refusal.
	Differs    bool   // Other processes give other answers.
	IsCutShort bool   // The trial has learnt nothing, for example because its time has run out.
}

// Confined asks Scrutineer, on our standard streams, to run the trial as a command of its own.
// A trial runs the user's code, so it needs the kernel's limits, which a build does not have.
func Confined(program string, steps int) (result Result) {
	words := []string{try.Must(os.Executable()), "trial", program, strconv.Itoa(steps)}
	try.Check(json.NewEncoder(os.Stdout).Encode(object{"trial": words}))
	try.Check(json.NewDecoder(os.Stdin).Decode(&result))
	return result
}

// Run takes the program through this many steps, twice.
func Run(program string, steps int) (result Result) {
	// A node may hang. The check will say so.
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	var all []*process
	defer func() {
		cancel()
		for _, one := range all {
			_ = one.command.Wait() // The context has killed the process.
		}
	}()
	err := try.Catch(func() {
		for range parties {
			all = append(all, start(ctx, program))
		}
		result.Differs = answersOf(all, steps) != answersOf(append(all[1:4:4], all[0]), steps)
	})
	if err != nil {
		result.Refusal, _, _ = strings.Cut(err.Error(), "\n")
		result.IsCutShort = ctx.Err() != nil
	}
	return result
}

func start(ctx context.Context, program string) *process {
	p := &process{command: exec.CommandContext(ctx, program)}
	p.input, p.command.Stderr = try.Must(p.command.StdinPipe()), &p.errors
	p.output = bufio.NewReader(try.Must(p.command.StdoutPipe()))
	try.Check(p.command.Start())
	return p
}

// ask returns the text of the answer. It fails with a refusal, or with a process's last words.
func (p *process) ask(request object) []byte {
	_ = json.NewEncoder(p.input).Encode(request) // If the process has ended, the read fails too.
	line, err := p.output.ReadBytes('\n')
	if err != nil {
		_ = p.command.Wait() // Only then has all its output arrived.
		try.Fail("%s%s", remedyForDeadlock(p.errors.String()), &p.errors)
	}
	p.last = answer{}
	if try.Check(json.Unmarshal(line, &p.last)); p.last.Unsupported != "" &&
		(!p.last.SearchOnly || advice.ArgumentIn(p.last.Unsupported, advice.Rewrite) != "") {
		try.Fail("%s", p.last.Unsupported)
	}
	return line
}
