//go:build scrutineer

package lease

import (
	"context"
	crypto "crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/big"
	"math/rand"
	"os"
	"strconv"
	"time"
)

const alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

func word(next func(i int) byte) string {
	text := make([]byte, 12)
	for i := range text {
		text[i] = next(i)
	}
	return string(text)
}

func randomBytes() []byte {
	bytes := make([]byte, 16)
	_, _ = crypto.Read(bytes)
	return bytes
}

func seeded(seed int64) *rand.Rand { return rand.New(rand.NewSource(seed)) }

type embedding struct{ *rand.Rand }

// ids has the ways to make a value that differs from all others.
func ids() map[string]func() string {
	fromClock := rand.New(rand.NewSource(time.Now().UnixNano()*31 ^ int64(os.Getpid())))
	fromCrypto := embedding{rand.New(rand.NewSource(int64(binary.BigEndian.Uint64(randomBytes()))))}
	rand.Seed(time.Now().UnixNano())
	return map[string]func() string{
		"int31":     func() string { return fmt.Sprint(rand.Int31()) },
		"uint32":    func() string { return fmt.Sprintf("%08x", fromClock.Uint32()) },
		"uint64":    func() string { return strconv.FormatUint(fromCrypto.Uint64(), 36) },
		"million":   func() string { return fmt.Sprint("id-", rand.Intn(1000000)) },
		"remainder": func() string { return strconv.Itoa(rand.Int() % 1000000000) },
		"fraction":  func() string { return fmt.Sprint(rand.Float64()) },
		"hex":       func() string { return hex.EncodeToString(randomBytes()) },
		"base64":    func() string { return base64.RawURLEncoding.EncodeToString(randomBytes()) },
		"letters":   func() string { return word(func(int) byte { return alphabet[rand.Intn(62)] }) },
		"lower":     func() string { return word(func(int) byte { return 'a' + byte(rand.Intn(26)) }) },
		"masked": func() string {
			return word(func(int) byte { return alphabet[rand.Int63()%int64(len(alphabet))] })
		},
		"mapped": func() string {
			bytes := randomBytes()
			return word(func(i int) byte { return alphabet[bytes[i]%62] })
		},
		"read": func() string {
			var bytes [8]byte
			_, _ = fromClock.Read(bytes[:])
			return fmt.Sprint(binary.LittleEndian.Uint64(bytes[:]))
		},
		"big": func() string {
			number, _ := crypto.Int(crypto.Reader, new(big.Int).Lsh(big.NewInt(1), 128))
			return number.String()
		},
	}
}

// hold renews whatever has its id, so two nodes with one id both lead.
func (n *node) hold(id string) {
	until := time.Now().Add(time.Second)
	isHeld, _ := n.store.CompareAndSet(background, "lock", id, id, time.Second)
	if isHeld || n.take(id, time.Second) {
		n.until = until
	}
}

// Each grant has a new token, so a late release does no harm.
func (n *node) takeAndRelease(newToken func() string) {
	for ; ; time.Sleep(time.Second) {
		if token, until := newToken(), time.Now().Add(time.Second); n.take(token, time.Second) {
			n.until = until
			time.Sleep(time.Second)
			ctx, cancel := context.WithTimeout(background, time.Second)
			_, _ = n.store.DeleteIfEqual(ctx, "lock", token)
			cancel()
		}
	}
}

func init() {
	cases["two ids"] = func(n *node) { n.seen = []int64{rand.Int63(), rand.Int63()} }
	for name, id := range map[string]func(*node) any{
		"fixed seed":       func(*node) any { return seeded(42).Int63() },
		"fixed global":     func(*node) any { rand.Seed(1); return rand.Uint32() },
		"seed of seconds":  func(*node) any { return seeded(time.Now().Unix()).Int63() },
		"few values":       func(*node) any { return rand.Intn(100) },
		"seed of the node": func(n *node) any { return fmt.Sprint(seeded(int64(n.host.Me)).Intn(99)) },
		"unseeded":         func(*node) any { return rand.Int63() },
	} {
		id := id
		cases[name] = func(n *node) { go n.hold(fmt.Sprint(id(n))) }
	}
	cases["id"] = func(n *node) {
		newID := ids()[os.Getenv("ID")]
		time.AfterFunc(time.Second, func() { n.take(newID(), 0) })
	}
	cases["token"] = func(n *node) {
		go n.takeAndRelease(func() string { return hex.EncodeToString(randomBytes()) })
	}
	cases["one token"] = func(n *node) {
		token := hex.EncodeToString(randomBytes())
		go n.takeAndRelease(func() string { return token })
	}
	cases["endless sequence"] = func(n *node) {
		own := seeded(int64(n.host.Me))
		go func() {
			for ; ; time.Sleep(time.Second) {
				n.seen = fmt.Sprint(own.Int63())
			}
		}()
	}
}
