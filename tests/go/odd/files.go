//go:build scrutineer

package odd

import (
	"fmt"
	"log"
	"os"
	"time"
)

func logTo(name string) *log.Logger {
	f, _ := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	return log.New(f, "", 0)
}

func textOf(name string) string {
	text, err := os.ReadFile(name)
	if err != nil {
		return "none"
	}
	return "<" + string(text) + ">"
}

func flush(name string) {
	f, _ := os.Open(name)
	_ = f.Sync()
}

// A start shows what it finds in the files a and b. Later the node writes them, and is "done".
func (n *node) writes(f func()) {
	n.seen = textOf("a") + textOf("b")
	if n.seen == "nonenone" {
		later(func() { f(); n.seen = "done" })
	}
}

func init() {
	write := func(name string) { _ = os.WriteFile(name, []byte("1"), 0o600) }
	rename := func() { _ = os.Rename("new", "a") }
	for name, f := range map[string]func(){
		"two files":    func() { write("a"); write("b") },
		"renames":      func() { write("new"); rename() },
		"syncs file":   func() { write("new"); flush("new"); rename() },
		"syncs folder": func() { write("new"); rename(); flush(".") },
		"syncs both":   func() { write("new"); flush("new"); rename(); flush(".") },
		"opens synced": func() {
			f, _ := os.OpenFile("a", os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o600)
			_, _ = f.WriteString("1")
		},
	} {
		f := f
		oddities[name] = func(n *node) { n.writes(f) }
	}
	oddities["disk and file"] = func(n *node) {
		saved := "-"
		n.host.Load(&saved)
		n.Disk = func() any { return saved }
		n.writes(func() { saved = "\xff"; write("a") })
		n.seen += fmt.Sprintf("%q", saved)[1:2]
	}
	oddities["logs to files"] = func(n *node) {
		logger := logTo("node.log")
		table, _ := os.Create("times.csv")
		go func() {
			for range time.Tick(time.Second) {
				logger.Print("tick")
				fmt.Fprintln(table, "tick")
			}
		}()
	}
	oddities["lacks its settings"] = func(*node) {
		if _, err := os.ReadFile("settings.json"); err != nil {
			log.Fatal(err)
		}
	}
}
