// A home-made election after Raft, as it was in the incident, after the proposed fix, and correct.
// This file is the code under test. It knows nothing of Scrutineer.

package main

// Version chooses the code that decides when a candidate leads.
type Version string

const (
	SplitBrain Version = "split-brain"
	WriteUpFix Version = "write-up-fix"
	Correct    Version = "correct"
)

// Message is a request for a vote, a heartbeat, or the answer to either.
type Message struct {
	Type    string `json:"type"`
	Term    uint64 `json:"term"`
	Granted bool   `json:"granted,omitempty"`
}

// Durable is what a server must remember after a crash.
type Durable struct {
	Term     uint64 `json:"term"`
	VotedFor string `json:"voted_for"`
}

// World is a server's network and disk.
type World interface {
	Send(to string, message any)
	Store(durable any)
}

// Server is one member of the cluster.
type Server struct {
	Durable
	id      string
	peers   []string // without this server
	version Version
	world   World
	role    string
	votes   map[string]bool
}

// NewServer starts a follower from what it has stored.
func NewServer(id string, peers []string, version Version, world World, stored Durable) *Server {
	return &Server{stored, id, peers, version, world, "follower", map[string]bool{}}
}

// StartElection runs when the election timer fires.
func (s *Server) StartElection() {
	s.Term++
	s.role, s.VotedFor = "candidate", s.id
	s.world.Store(s.Durable)
	s.broadcast("RequestVote")
	s.forgetVotes()
	if s.version == SplitBrain {
		s.becomeLeader() // the incident: no vote has arrived yet
		return
	}
	s.countVote(s.id)
}

// SendHeartbeats runs when a leader's timer fires.
func (s *Server) SendHeartbeats() { s.broadcast("Heartbeat") }

// Receive handles a message from a peer.
func (s *Server) Receive(from string, m Message) {
	switch m.Type {
	case "RequestVote":
		s.onRequestVote(from, m)
	case "Heartbeat":
		s.onHeartbeat(from, m)
	default:
		s.onReply(from, m)
	}
}

func (s *Server) onRequestVote(from string, m Message) {
	if m.Term > s.Term {
		s.becomeFollower(m.Term)
	}
	granted := m.Term == s.Term && (s.VotedFor == "" || s.VotedFor == from)
	if granted {
		s.VotedFor = from
		s.world.Store(s.Durable)
	}
	s.world.Send(from, Message{"Vote", s.Term, granted})
}

func (s *Server) onHeartbeat(from string, m Message) {
	if m.Term < s.Term {
		s.world.Send(from, Message{Type: "HeartbeatReject", Term: s.Term})
		return
	}
	s.becomeFollower(m.Term)
}

func (s *Server) onReply(from string, m Message) {
	switch s.version {
	case WriteUpFix:
		// The fix looks neither at the reply's term nor at this server's own term and role.
		if m.Granted {
			s.countVote(from)
		}
	case Correct:
		if m.Term > s.Term {
			s.becomeFollower(m.Term)
		} else if m.Granted && m.Term == s.Term && s.role == "candidate" {
			s.countVote(from)
		}
	}
}

func (s *Server) countVote(voter string) {
	s.votes[voter] = true
	if clusterSize := len(s.peers) + 1; len(s.votes) > clusterSize/2 {
		s.becomeLeader()
	}
}

// The fix never clears its map.
func (s *Server) forgetVotes() {
	if s.version != WriteUpFix {
		s.votes = map[string]bool{}
	}
}

func (s *Server) becomeLeader() {
	s.role = "leader"
	s.forgetVotes()
}

func (s *Server) becomeFollower(term uint64) {
	if term > s.Term {
		s.Durable = Durable{Term: term}
		s.world.Store(s.Durable)
	}
	s.role = "follower"
	s.forgetVotes()
}

func (s *Server) broadcast(kind string) {
	for _, peer := range s.peers {
		s.world.Send(peer, Message{Type: kind, Term: s.Term})
	}
}
