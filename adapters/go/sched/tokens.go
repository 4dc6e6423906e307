// Tokens: random values that must differ from all others that still exist.
//
// Each node has a few numbers, and a node and a number decide the value. A draw takes the lowest
// free number. The answer says how the token may look, and if Scrutineer finds that text anywhere,
// it sends the request again with this number among the taken ones. So the states stay finite.

package sched

import (
	"encoding/base32"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
)

const (
	tokensMax     = 8
	textLengthMin = 8
)

// A Token is one that the present step has drawn.
type Token struct {
	Number int

	value   uint64 // if it is a number
	bytes   []byte // if it is bytes; only the first
	drawn   int    // if it is a row of small draws: how many
	letters []byte // that the code has made of it
}

// Draws is what a step has drawn.
type Draws struct {
	Tokens []*Token
	taken  []int
}

// BeginDraws takes the numbers of the node's tokens that still exist.
func BeginDraws(taken []int) { Live.taken = taken }

// newToken returns nil if no number is free.
func newToken() *Token {
	var isTaken [tokensMax + 1]bool
	for _, number := range Live.taken {
		isTaken[number] = true
	}
	for _, t := range Live.Tokens {
		isTaken[t.Number] = true
	}
	t := &Token{}
	for isTaken[t.Number] {
		t.Number++
	}
	if t.Number == tokensMax {
		Bound(fmt.Sprintf("a node has at most %d different random ids, then repeats one", tokensMax))
		return nil
	} else if me != outside {
		Live.Tokens = append(Live.Tokens, t)
	}
	return t
}

// rank is small, so tokens still differ if the code takes a remainder.
func (t *Token) rank() uint64 {
	if t == nil {
		return uint64(Node)
	}
	return uint64(t.Number*Nodes + Node)
}

// Both the first digits and the last differ, since code may cut either.
func tokenBelow(n uint64) uint64 {
	t := newToken()
	value := n/5*3 + (t.rank()+1)*(n/250/30*30+1)
	for stampUnit(int64(value)) > 0 {
		value -= n / 10
	}
	if t != nil {
		t.value = value
	}
	return value
}

func isToken(value uint64) bool {
	for _, t := range Live.Tokens {
		if t.value == value && value != 0 {
			return true
		}
	}
	return false
}

// All letters in a row make one token.
func nextLetter(n uint64) uint64 {
	var t *Token
	if last := len(Live.Tokens) - 1; last >= 0 && Live.Tokens[last].drawn > 0 && me != outside {
		t = Live.Tokens[last]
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

// The bytes are equal, so any part of them looks the same in either byte order. They are not UTF-8,
// so a state or a message has them in hex.
func fillToken(bytes []byte) {
	if len(bytes) < textLengthMin/2 {
		for i := range bytes {
			bytes[i] = byte(nextLetter(256))
		}
		return
	}
	t := newToken()
	if t == nil {
		_, _ = Dice{}.Read(bytes)
		return
	}
	for i := range bytes {
		bytes[i] = 0xa1 + byte(t.rank())
	}
	t.bytes = []byte(strings.Repeat(string(bytes[:1]), 8))
}

// Letter stands around a character that the code makes of a draw.
func Letter[T ~byte | ~rune](c T) T {
	const lettersMax = 4 * textLengthMin
	if last := len(Live.Tokens) - 1; last >= 0 && len(Live.Tokens[last].letters) < lettersMax {
		Live.Tokens[last].letters = append(Live.Tokens[last].letters, byte(c))
	}
	return c
}

// Texts returns the ways in which JSON may have the token. A very short token has none.
func (t *Token) Texts() (all []string) {
	add := func(texts ...string) {
		for _, text := range texts {
			forms := []string{text}
			if len(text) < textLengthMin { // its neighbours must help
				forms = []string{`"` + text + `"`, "-" + text + `"`, ":" + text + `"`, ":" + text + ","}
			}
			for _, form := range forms {
				if len(form) >= textLengthMin {
					all = append(Without(all, form), form)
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
	// The row may make several ids.
	for rest := t.letters; len(rest) > 0; rest = rest[len(head(string(rest))):] {
		if piece := head(string(rest)); len(piece) < textLengthMin && len(rest) < len(t.letters) {
			break
		} else if quoted := AppendText(nil, piece); string(quoted) == `"`+piece+`"` {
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

// The state lacks a plain global that never changes. But an id in it depends on which tokens of the
// node's earlier lives still exist, so the state shows the tokens unless they are the usual ones.
func showTokensOfGlobals() {
	if count := len(Live.Tokens); count > 0 && Live.Tokens[count-1].Number >= count && RenewsIDs() {
		var texts []string
		for _, t := range Live.Tokens {
			texts = append(append(texts, strconv.Itoa(t.Number)), t.Texts()...)
		}
		Roots = append(Roots, Global{"(ids of globals)", &texts})
	}
}
