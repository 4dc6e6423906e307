// What gob and JSON do to the arguments and replies of net/rpc, also to a reply that is used twice.
package main

import (
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log"
	"math/big"
	"net"
	"net/netip"
	"net/rpc"
	"net/rpc/jsonrpc"
	"strconv"
)

type Inner struct {
	A int
	B *bool
}

// A Ballot forgets its term on the way.
type Ballot struct{ term, voter int }

func (b Ballot) GobEncode() ([]byte, error)   { return b.MarshalJSON() }
func (b *Ballot) GobDecode(text []byte) error { return b.UnmarshalJSON(text) }
func (b Ballot) MarshalJSON() ([]byte, error) { return []byte(strconv.Itoa(b.voter)), nil }

func (b *Ballot) UnmarshalJSON(text []byte) (err error) {
	b.voter, err = strconv.Atoi(string(text))
	return err
}

type Shapes struct {
	Flag    *bool
	Text    *string
	Twice   **int
	Pointer *Inner
	Nested  Inner
	List    []Inner
	Array   [2]int
	Map     map[string]Inner
	Any     any
	Ballot  Ballot
	Big     *big.Int
	Address netip.Addr
	Hidden  int `json:"-"`
	Omitted int `json:"omitted,omitempty"`
	private int
}

type Flat struct {
	Term    int
	Granted bool
}

func show(s *Shapes) string {
	text, _ := json.Marshal(s)
	return fmt.Sprintf("%s %T %v %v %d %d", text, s.Any, s.Ballot, s.Address.Is4(), s.Hidden,
		s.private)
}

func pointer[T any](value T) *T { return &value }

func shapes(kind int) Shapes {
	switch kind {
	case 0:
		return Shapes{}
	case 1:
		return Shapes{Flag: new(bool), Text: new(string), Twice: pointer(new(int)), Pointer: &Inner{},
			Nested: Inner{B: new(bool)}, List: []Inner{{}}, Map: map[string]Inner{}, Any: 0,
			Big: new(big.Int)}
	}
	full := Inner{kind, pointer(true)}
	return Shapes{pointer(true), pointer("a"), pointer(pointer(kind)), &full, full,
		[]Inner{full, full}, [2]int{kind, kind}, map[string]Inner{fmt.Sprint(kind): full}, full,
		Ballot{kind, kind}, big.NewInt(7), netip.MustParseAddr("10.0.0.1"), kind, kind, kind}
}

type Service struct{}

func (Service) Show(args Shapes, reply *string) error { *reply = show(&args); return nil }
func (Service) Make(kind int, reply *Shapes) error    { *reply = shapes(kind); return nil }
func (Service) Echo(args Flat, reply *Flat) error     { *reply = args; return nil }
func (Service) Flag(args *bool, reply *bool) error    { *reply = *args; return nil }
func (Service) Ping(struct{}, *struct{}) error        { return nil }

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func compare(client *rpc.Client) {
	for kind := 0; kind < 3; kind++ {
		var seen string
		fresh, used := Shapes{}, shapes(3)
		fmt.Println(client.Call("Service.Show", shapes(kind), &seen), seen)
		fmt.Println(client.Call("Service.Make", kind, &fresh), show(&fresh))
		fmt.Println(client.Call("Service.Make", kind, &used), show(&used))
	}
	flat, flag := Flat{1, true}, true
	err := client.Call("Service.Echo", Flat{Term: 2}, &flat)
	fmt.Println(err, flat)
	err = client.Call("Service.Flag", new(bool), &flag)
	fmt.Println(err, flag, client.Call("Service.Ping", struct{}{}, &struct{}{}))
}

func main() {
	gob.Register(Inner{})
	must(0, rpc.Register(Service{}))
	forGob, forJSON := must(net.Listen("tcp", "127.0.0.1:0")), must(net.Listen("tcp", "127.0.0.1:0"))
	go rpc.Accept(forGob)
	go func() { jsonrpc.ServeConn(must(forJSON.Accept())) }()
	compare(must(rpc.Dial("tcp", forGob.Addr().String())))
	compare(must(jsonrpc.Dial("tcp", forJSON.Addr().String())))
}
