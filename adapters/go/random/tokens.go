// A token is a random value that must differ from all others that still exist.
//
// Each node has a few token numbers, and the node and the number decide the value. A draw takes the
// lowest free number, and the answer lists the texts in which the token may appear. If Scrutineer
// finds one of them anywhere in the cluster, it repeats the request with that number marked as
// taken. So numbers are reused, and the states stay finite.

package random

import (
	"encoding/base32"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"scrutineer/clock"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

const (
	tokensMax     = 8
	textLengthMin = 8
)

// A token is a number, a string of bytes, or a sequence of small draws.
type token struct {
	number int

	value   uint64
	bytes   []byte // Only the first eight bytes are kept.
	drawn   int    // The token consists of this many small draws.
	letters []byte // The code has made these characters from the draws.
}

// Tokens lists the tokens that one step has drawn.
type Tokens []*token

var (
	drawnTokens  Tokens
	takenNumbers []int
)

// BeginStep takes the numbers of the node's tokens that still exist.
func BeginStep(taken []int) { drawnTokens, takenNumbers = nil, taken }

// Drawn returns the tokens of the present step.
func Drawn() Tokens { return drawnTokens }

// AppendTo adds the member `tokens` to an answer, if there are any.
func (tokens Tokens) AppendTo(text []byte) []byte {
	var all []jsonbuf.Object
	for _, t := range tokens {
		if texts := t.texts(); texts != nil {
			all = append(all, jsonbuf.Object{"number": t.number, "texts": texts})
		}
	}
	if all == nil {
		return text
	}
	return jsonbuf.Member(append(text, ','), "tokens", all)
}

// newToken returns nil if no number is free.
func newToken() *token {
	var isTaken [tokensMax + 1]bool
	for _, number := range takenNumbers {
		isTaken[number] = true
	}
	for _, t := range drawnTokens {
		isTaken[t.number] = true
	}
	t := &token{}
	for isTaken[t.number] {
		t.number++
	}
	if t.number == tokensMax {
		step.Bound(fmt.Sprintf("a node has at most %d different random ids, then repeats one",
			tokensMax))
		return nil
	} else if !sched.IsOutside() {
		drawnTokens = append(drawnTokens, t)
	}
	return t
}

// rank is unique in the cluster. It is small, so tokens still differ if the code takes a remainder.
func (t *token) rank() uint64 {
	if t == nil {
		return uint64(node.Index)
	}
	return uint64(t.number*node.Count + node.Index)
}

// tokenBelow varies both the first and the last digits, because code may cut off either end.
func tokenBelow(n uint64) uint64 {
	t := newToken()
	value := n/5*3 + (t.rank()+1)*(n/250/30*30+1)
	for clock.TimestampUnit(int64(value)) > 0 {
		value -= n / 10
	}
	if t != nil {
		t.value = value
	}
	return value
}

func isToken(value uint64) bool {
	for _, t := range drawnTokens {
		if t.value == value && value != 0 {
			return true
		}
	}
	return false
}

// nextLetter treats consecutive letters as one token.
func nextLetter(n uint64) uint64 {
	var t *token
	if last := len(drawnTokens) - 1; last >= 0 && drawnTokens[last].drawn > 0 && !sched.IsOutside() {
		t = drawnTokens[last]
	} else if t = newToken(); t == nil {
		return t.rank() % n
	}
	if t.drawn++; t.drawn == 1 {
		return t.rank() % n
	}
	mixed := (t.rank()<<32 + uint64(t.drawn)) * 0x9e3779b97f4a7c15
	mixed = (mixed ^ mixed>>29) * 0xbf58476d1ce4e5b9
	return (mixed ^ mixed>>32) % n
}

// fillToken makes all bytes equal, so any part of them looks the same in either byte order. They
// are not UTF-8, so a state or a message shows them in hex.
func fillToken(bytes []byte) {
	if len(bytes) < textLengthMin/2 {
		for i := range bytes {
			bytes[i] = byte(nextLetter(256))
		}
		return
	}
	t := newToken()
	if t == nil {
		ownSource().fill(bytes)
		return
	}
	for i := range bytes {
		bytes[i] = 0xa1 + byte(t.rank())
	}
	t.bytes = []byte(strings.Repeat(string(bytes[:1]), 8))
}

// Letter wraps a character that the code makes of a draw.
func Letter[T ~byte | ~rune](c T) T {
	const lettersMax = 4 * textLengthMin
	if last := len(drawnTokens) - 1; last >= 0 && len(drawnTokens[last].letters) < lettersMax {
		drawnTokens[last].letters = append(drawnTokens[last].letters, byte(c))
	}
	return c
}

// texts returns the forms in which JSON may contain the token. A very short token has none.
func (t *token) texts() (all []string) {
	add := func(texts ...string) {
		for _, text := range texts {
			forms := []string{text}
			if len(text) < textLengthMin { // The surrounding punctuation makes a short text distinctive.
				forms = []string{`"` + text + `"`, "-" + text + `"`, ":" + text + `"`, ":" + text + ","}
			}
			for _, form := range forms {
				if len(form) >= textLengthMin {
					all = lists.WithLast(all, form)
				}
			}
		}
	}
	if t.value != 0 {
		add(numberTexts(t.value)...)
		add(head(hex.EncodeToString(binary.LittleEndian.AppendUint64(nil, t.value))))
	}
	if t.bytes != nil {
		add(byteTexts(t.bytes)...)
		wide := binary.BigEndian.Uint64(t.bytes)
		for _, number := range []uint64{wide, wide >> 1, wide << 1 >> 1, wide >> 32} {
			add(decimal(number)...)
		}
		add(fmt.Sprintf("%d %[1]d %[1]d", t.bytes[0]), fmt.Sprintf("%d,%[1]d,%[1]d", t.bytes[0]))
	}
	// The code may cut one sequence of letters into several ids.
	for rest := t.letters; len(rest) > 0; rest = rest[len(head(string(rest))):] {
		if piece := head(string(rest)); len(piece) < textLengthMin && len(rest) < len(t.letters) {
			break
		} else if quoted := jsonbuf.String(nil, piece); string(quoted) == `"`+piece+`"` {
			add(piece)
		} else {
			add(byteTexts(rest)...)
		}
	}
	return all
}

func head(text string) string {
	if len(text) > textLengthMin {
		return text[:textLengthMin]
	}
	return text
}

func decimal(number uint64) []string {
	return []string{head(strconv.FormatUint(number, 10)),
		head(strings.TrimPrefix(strconv.FormatInt(int64(number), 10), "-"))}
}

func numberTexts(number uint64) []string {
	inHex := head(strconv.FormatUint(number, 16))
	return append(decimal(number), inHex, strings.ToUpper(inHex),
		head(strconv.FormatUint(number, 36)), head(fmt.Sprintf("%08x", number)))
}

func byteTexts(bytes []byte) []string {
	inHex, inBase32 := head(hex.EncodeToString(bytes)), head(base32.StdEncoding.EncodeToString(bytes))
	return []string{inHex, strings.ToUpper(inHex), inBase32, strings.ToLower(inBase32),
		head(base64.StdEncoding.EncodeToString(bytes)), head(base64.URLEncoding.EncodeToString(bytes))}
}

// ShowTokensOfGlobals is called after the packages are initialised. The state omits a global that
// never changes, but an id in it depends on which tokens of earlier incarnations still exist. So
// the state shows these tokens, unless they have the lowest numbers.
func ShowTokensOfGlobals() {
	if count := len(drawnTokens); count > 0 && drawnTokens[count-1].number >= count {
		var texts []string
		for _, t := range drawnTokens {
			texts = append(append(texts, strconv.Itoa(t.number)), t.texts()...)
		}
		state.AddRoot("(ids of globals)", &texts)
	}
}
