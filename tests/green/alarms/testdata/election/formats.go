package election

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"time"
)

var layouts = map[string]string{"words": "2006-01-02 15:04:05.999999999 -0700 MST",
	"mail": time.RFC1123, "log": "2006/01/02 15:04:05", "day": "2006-01-02"}

func encode(format string, k Kept) []byte {
	var text bytes.Buffer
	switch format {
	case "gob":
		_ = gob.NewEncoder(&text).Encode(k)
	case "seconds":
		fmt.Fprintln(&text, k.Term, k.Vote, k.VotedAt.Unix())
	case "words", "mail", "log", "day":
		fmt.Fprintf(&text, "%d %d %q", k.Term, k.Vote, k.VotedAt.Format(layouts[format]))
	default:
		if _ = json.NewEncoder(&text).Encode(k); format == "checksum" {
			fmt.Fprintf(&text, "%x", crc32.ChecksumIEEE(text.Bytes()))
		}
	}
	return text.Bytes()
}

func decode(format string, saved []byte) (k Kept, err error) {
	switch text := bytes.NewReader(saved); format {
	case "gob":
		err = gob.NewDecoder(text).Decode(&k)
	case "seconds":
		var seconds int64
		_, err = fmt.Fscan(text, &k.Term, &k.Vote, &seconds)
		k.VotedAt = time.Unix(seconds, 0)
	case "words", "mail", "log", "day":
		var words string
		_, _ = fmt.Fscanf(text, "%d %d %q", &k.Term, &k.Vote, &words)
		k.VotedAt, err = time.Parse(layouts[format], words)
	default:
		err = json.NewDecoder(text).Decode(&k)
	}
	return k, err
}

// Each of these says whether a node forgets a vote of this age at its start.
var forgets = map[string]func(age time.Duration) bool{
	"never":  func(time.Duration) bool { return false },
	"future": func(age time.Duration) bool { return age < 0 },
	"recent": func(age time.Duration) bool { return age < time.Second },
	"old":    func(age time.Duration) bool { return age > 7*24*time.Hour },
}
