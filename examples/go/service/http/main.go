// One node that talks HTTP: FOLDER OWN_ADDRESS PEER_ADDRESS...
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log"
	"math/rand"
	"net/http"
	"os"
	"time"

	"example.com/service/internal/election"
)

func main() {
	if len(os.Args) < 3 {
		log.Fatalf("usage: %s FOLDER OWN_ADDRESS PEER_ADDRESS...", os.Args[0])
	}
	rand.Seed(time.Now().UnixNano())
	start(os.Args[1], os.Args[2], os.Args[3:])
	select {}
}

func start(folder, address string, others []string) *election.Node {
	var peers []election.Peer
	for _, other := range others {
		peers = append(peers, peer("http://"+other))
	}
	node := election.Start(address, peers, folder)
	http.Handle("/raft/vote", handler(node.Vote))
	http.Handle("/raft/heartbeat", handler(node.Heartbeat))
	go func() { log.Fatal(http.ListenAndServe(address, nil)) }()
	return node
}

type handler func(context.Context, election.Request) (election.Reply, error)

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request election.Request
	var reply election.Reply
	err := json.NewDecoder(r.Body).Decode(&request)
	if err == nil {
		reply, err = h(r.Context(), request)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	} else if err := json.NewEncoder(w).Encode(reply); err != nil {
		log.Print(err)
	}
}

type peer string

func (p peer) Vote(ctx context.Context, request election.Request) (election.Reply, error) {
	return post(ctx, string(p)+"/raft/vote", request)
}

func (p peer) Heartbeat(ctx context.Context, request election.Request) (election.Reply, error) {
	return post(ctx, string(p)+"/raft/heartbeat", request)
}

func post(ctx context.Context, url string, request any) (reply election.Reply, err error) {
	text, err := json.Marshal(request)
	if err != nil {
		return reply, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(text))
	if err != nil {
		return reply, err
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return reply, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return reply, errors.New(response.Status)
	}
	err = json.NewDecoder(response.Body).Decode(&reply)
	return reply, err
}
