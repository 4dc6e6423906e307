// Package election picks one leader among a fixed set of peers.
package election

import (
	"bytes"
	"context"
	"encoding/json"
	"log"
	"math/rand"
	"net/http"
	"sync"
	"time"
)

type State int

const (
	Follower State = iota
	Candidate
	Leader
)

type Config struct {
	ID    string
	Peers []string
}

type voteRequest struct {
	Term      int    `json:"term"`
	Candidate string `json:"candidate"`
}

type voteResponse struct {
	Term    int  `json:"term"`
	Granted bool `json:"granted"`
}

type heartbeat struct {
	Term   int    `json:"term"`
	Leader string `json:"leader"`
}

type Elector struct {
	cfg    Config
	client *http.Client
	reset  chan struct{}

	mu       sync.Mutex
	state    State
	term     int
	votedFor string
	votes    int
}

func New(cfg Config) *Elector {
	return &Elector{
		cfg:    cfg,
		client: &http.Client{Timeout: 100 * time.Millisecond},
		reset:  make(chan struct{}, 1),
	}
}

func (e *Elector) IsLeader() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.state == Leader
}

func (e *Elector) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/vote", e.handleVote)
	mux.HandleFunc("/heartbeat", e.handleHeartbeat)
	return mux
}

func (e *Elector) Run(ctx context.Context) {
	for {
		wait := time.Duration(300+rand.Intn(300)) * time.Millisecond
		if e.IsLeader() {
			wait = 50 * time.Millisecond
		}
		select {
		case <-ctx.Done():
			return
		case <-e.reset:
		case <-time.After(wait):
			if e.IsLeader() {
				e.broadcast()
			} else {
				e.campaign()
			}
		}
	}
}

func (e *Elector) campaign() {
	e.mu.Lock()
	e.term++
	e.state = Candidate
	e.votedFor = e.cfg.ID
	e.votes = 1
	req := voteRequest{Term: e.term, Candidate: e.cfg.ID}
	e.mu.Unlock()
	log.Printf("campaigning in term %d", req.Term)

	for _, peer := range e.cfg.Peers {
		go e.askForVote(peer, req)
	}
}

func (e *Elector) askForVote(peer string, req voteRequest) {
	var resp voteResponse
	if err := e.post(peer, "/vote", req, &resp); err != nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if resp.Term > e.term {
		e.stepDown(resp.Term)
		return
	}
	if e.state != Candidate || req.Term != e.term || !resp.Granted {
		return
	}
	e.votes++
	if e.votes > (len(e.cfg.Peers)+1)/2 {
		e.state = Leader
		log.Printf("won term %d", e.term)
		e.poke()
	}
}

func (e *Elector) broadcast() {
	e.mu.Lock()
	hb := heartbeat{Term: e.term, Leader: e.cfg.ID}
	e.mu.Unlock()
	for _, peer := range e.cfg.Peers {
		go e.post(peer, "/heartbeat", hb, nil)
	}
}

func (e *Elector) handleVote(w http.ResponseWriter, r *http.Request) {
	var req voteRequest
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if req.Term > e.term {
		e.stepDown(req.Term)
	}
	granted := req.Term == e.term && (e.votedFor == "" || e.votedFor == req.Candidate)
	if granted {
		e.votedFor = req.Candidate
		e.poke()
	}
	json.NewEncoder(w).Encode(voteResponse{Term: e.term, Granted: granted})
}

func (e *Elector) handleHeartbeat(w http.ResponseWriter, r *http.Request) {
	var hb heartbeat
	if err := json.NewDecoder(r.Body).Decode(&hb); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if hb.Term > e.term {
		e.stepDown(hb.Term)
	}
	if hb.Term == e.term {
		e.state = Follower
		e.poke()
	}
}

func (e *Elector) stepDown(term int) {
	e.term = term
	e.state = Follower
	e.votedFor = ""
}

func (e *Elector) poke() {
	select {
	case e.reset <- struct{}{}:
	default:
	}
}

func (e *Elector) post(peer, path string, in, out any) error {
	body, _ := json.Marshal(in)
	resp, err := e.client.Post("http://"+peer+path, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if out == nil {
		return nil
	}
	return json.NewDecoder(resp.Body).Decode(out)
}
