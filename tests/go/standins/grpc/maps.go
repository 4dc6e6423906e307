package main

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"standins/events/outside"
	"standins/grpc/pb"
)

func marshalMaps() {
	wide := &pb.Note{Labels: map[string][]byte{}}
	for key := 'a'; key <= 'z'; key++ {
		wide.Labels[string(key)] = []byte{1}
	}
	for _, m := range []proto.Message{nil, (*pb.Note)(nil), &pb.Note{}, &pb.Note{Text: "a"}, wide} {
		data, err := proto.Marshal(m)
		if m == wide && outside.MapsAreRandom {
			data, err = proto.MarshalOptions{Deterministic: true}.Marshal(m)
		}
		fmt.Printf("%x %v %v\n", data, data == nil, err)
	}
}
