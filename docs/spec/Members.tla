------------------------------ MODULE Members ------------------------------
(***************************************************************************)
(* Raft with changes of its members (Ongaro's dissertation, chapter 4).    *)
(* This module is the meaning of examples/protocols/raft-members.lua: with *)
(* every reduction off, that file has the reachable states, transitions    *)
(* and shortest counterexamples of this module.                            *)
(*                                                                         *)
(* Every entry is a configuration, and a leader sends its whole log.       *)
(* Failed links and queues are left out; Raft.tla defines them.            *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets, Sequences

CONSTANTS
  \* ---- bounds
  N, T, MaxCrashes,      \* servers 1..N; terms 0..T; crashes in one behaviour
  MaxEntries,            \* entries after the first configuration
  Candidates,            \* the servers that ever stand
  \* ---- environment, as in Election.tla
  Duplicating, SuspectOnly,
  \* ---- the operator's plan: sets of servers
  FirstVoters, FirstLearners, NewVoters, NewLearners,
  \* ---- choices
  Joint,                 \* TRUE: joint consensus; FALSE: one server at a time
  WhenApplied,           \* a configuration counts when applied (TRUE) or when appended (FALSE)
  BeginsWithLeader,      \* the least voter leads term 1
  StickyVotes,           \* whoever hears a leader ignores requests for votes
  \* ---- guards; FALSE is a bug
  OwnEntryFirst,         \* no change before an entry of the leader's term is committed
  ApplyBeforeStanding,   \* no candidacy while a committed entry is not in force
  BothMajorities,        \* a joint configuration elects with a majority of each part
  OnlyVotersCount,       \* a learner neither stands nor counts
  OldVoterCountsItself,  \* a candidate that votes only in C_old counts its own vote
  AnybodyVotes,          \* a server votes without consulting its configuration
  InformRemoved          \* a leader also sends to the members of earlier configurations

Servers == 1..N
None == 0
Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a < b THEN b ELSE a

VARIABLES node,     \* what each server knows: see Init
          up, msgs, crashes,
          elected   \* the terms in which each server has won an election
vars == <<node, up, msgs, crashes, elected>>

(* ---- configurations; `s` is what one server knows ---- *)
Entry(t, v, o, l) == [term |-> t, voters |-> v, old |-> o, learners |-> l]
Voters(c) == c.voters \cup c.old
MembersOf(c) == Voters(c) \cup c.learners
Counted(c) == IF OnlyVotersCount THEN {} ELSE c.learners
Last(s) == s.log[Len(s.log)]
At(s, k) == IF k = 0 THEN Entry(0, {}, {}, {}) ELSE s.log[k]
InForce(s) == IF WhenApplied THEN s.applied ELSE Len(s.log)
Config(s) == At(s, InForce(s))

IsMajority(c, part, S) == 2 * Cardinality(S \cap (part \cup Counted(c))) > Cardinality(part)
IsQuorum(c, S) == IsMajority(c, c.voters, S) /\ (c.old = {} \/ IsMajority(c, c.old, S))
Elects(c, S) == IF BothMajorities THEN IsQuorum(c, S) ELSE IsMajority(c, Voters(c), S)

Init ==
  /\ node = [i \in Servers |->
       LET member == i \in FirstVoters \cup FirstLearners
           t == IF member /\ BeginsWithLeader THEN 1 ELSE 0
           leads == BeginsWithLeader /\ i \in FirstVoters /\ \A j \in FirstVoters : i <= j
       IN [term |-> t, votedFor |-> None,
           log |-> IF member THEN <<Entry(t, FirstVoters, {}, FirstLearners)>> ELSE <<>>,
           commit |-> IF member THEN 1 ELSE 0, applied |-> IF member THEN 1 ELSE 0,
           role |-> IF leads THEN "L" ELSE "F", leader |-> None, supporters |-> {}]]
  /\ up = [i \in Servers |-> TRUE]
  /\ msgs = {} /\ crashes = 0
  /\ elected = [i \in Servers |-> {}]

Follow(s, t) == [s EXCEPT !.term = t, !.votedFor = IF t > s.term THEN None ELSE @,
                          !.role = "F", !.leader = None, !.supporters = {}]

Hears(i) == \E l \in Servers \ {i} : /\ node[l].role = "L" /\ node[l].term >= node[i].term
                                     /\ InformRemoved \/ node[i].leader = l

Appends(i, s) ==
  LET known == IF InformRemoved THEN 1..InForce(s) ELSE {InForce(s)}
  IN {[type |-> "Append", from |-> i, to |-> j, term |-> s.term, log |-> s.log, commit |-> s.commit]
        : j \in UNION {MembersOf(At(s, k)) : k \in known} \ {i}}

(* ---- how a step ends: server i now knows s, and ms are in flight ---- *)
Become(i, s, ms) == node' = [node EXCEPT ![i] = s] /\ msgs' = ms /\ UNCHANGED elected

CountVotes(i, s, ms) ==
  IF Elects(Config(s), s.supporters)
  THEN /\ node' = [node EXCEPT ![i] = [s EXCEPT !.role = "L", !.supporters = {}]]
       /\ msgs' = ms \cup Appends(i, s)
       /\ elected' = [elected EXCEPT ![i] = @ \cup {s.term}]
  ELSE Become(i, s, ms)

\* A leader sends its new state, and steps down if its own removal is committed.
Announce(i, s, ms) ==
  LET removed == InForce(s) <= s.commit /\ i \notin Voters(Config(s))
  IN Become(i, IF removed THEN Follow(s, s.term) ELSE s, ms \cup Appends(i, s))

Committing(s) == IF IsQuorum(Config(s), s.supporters)
                 THEN [s EXCEPT !.commit = Len(s.log), !.supporters = {}] ELSE s

(* ---- inputs ---- *)
Timeout(i) ==
  LET s == node[i]
      c == Config(s)
      own == IF OldVoterCountsItself \/ i \in c.voters THEN {i} ELSE {}
      next == [Follow(s, s.term + 1) EXCEPT !.role = "C", !.votedFor = i, !.supporters = own]
      Request(j) == [type |-> "RequestVote", from |-> i, to |-> j, term |-> next.term,
                     lastTerm |-> Last(s).term, size |-> Len(s.log)]
  IN /\ s.role # "L" /\ s.term < T /\ i \in Candidates
     /\ i \in Voters(c) \cup Counted(c) \cup Voters(At(s, Min(s.commit, InForce(s))))
     /\ ApplyBeforeStanding => InForce(s) >= s.commit
     /\ SuspectOnly => ~Hears(i)
     /\ CountVotes(i, next, msgs \cup {Request(j) : j \in Voters(c) \ {i}})

Heartbeat(i) == node[i].role = "L" /\ Become(i, node[i], msgs \cup Appends(i, node[i]))

Apply(i) ==
  LET s == [node[i] EXCEPT !.applied = @ + 1]
  IN /\ InForce(node[i]) < node[i].commit
     /\ IF s.role = "L" THEN Announce(i, s, msgs) ELSE Become(i, s, msgs)

Write(i, v, o, l) ==
  LET s == node[i]
  IN /\ Len(s.log) <= MaxEntries
     /\ Announce(i, Committing([s EXCEPT !.log = Append(@, Entry(s.term, v, o, l)),
                                         !.supporters = {i}]), msgs)

NoOp(i) ==
  LET s == node[i]
      c == Last(s)
  IN s.role = "L" /\ c.term # s.term /\ Write(i, c.voters, c.old, c.learners)

Ready(s) == /\ s.role = "L" /\ s.commit = Len(s.log) /\ InForce(s) = Len(s.log)
            /\ OwnEntryFirst => Last(s).term = s.term

ChangeOne(i, j) ==  \* j gets the part that the plan has for it
  LET c == Config(node[i])
      v == (c.voters \ {j}) \cup (NewVoters \cap {j})
      l == (c.learners \ {j}) \cup (NewLearners \cap {j})
  IN ~Joint /\ Ready(node[i]) /\ v # {} /\ <<v, l>> # <<c.voters, c.learners>> /\ Write(i, v, {}, l)

EnterJoint(i) ==
  LET c == Config(node[i])
  IN /\ Joint /\ Ready(node[i]) /\ <<c.voters, c.learners>> # <<NewVoters, NewLearners>>
     /\ Write(i, NewVoters, c.voters, NewLearners)

LeaveJoint(i) ==
  LET c == Config(node[i]) IN Ready(node[i]) /\ c.old # {} /\ Write(i, c.voters, {}, c.learners)

(* ---- messages; `rest` stays in flight ---- *)
ReceiveRequestVote(m, i, rest) ==
  LET s == IF m.term > node[i].term THEN Follow(node[i], m.term) ELSE node[i]
      ignores == \/ StickyVotes /\ (node[i].role = "L" \/ Hears(i))
                 \/ ~AnybodyVotes /\ i \notin Voters(Config(s))
      grants == /\ m.term = s.term /\ s.votedFor \in {None, m.from}
                /\ \/ s.log = <<>> \/ m.lastTerm > Last(s).term
                   \/ m.lastTerm = Last(s).term /\ m.size >= Len(s.log)
  IN IF ignores THEN Become(i, node[i], rest)
     ELSE IF ~grants THEN Become(i, s, rest)
     ELSE Become(i, [s EXCEPT !.votedFor = m.from],
                 rest \cup {[type |-> "Vote", from |-> i, to |-> m.from, term |-> s.term]})

ReceiveVote(m, i, rest) ==
  IF node[i].role = "C" /\ m.term = node[i].term
  THEN CountVotes(i, [node[i] EXCEPT !.supporters = @ \cup {m.from}], rest)
  ELSE Become(i, node[i], rest)

ReceiveAppend(m, i, rest) ==
  LET s == node[i]
      has == Len(m.log) <= Len(s.log) /\ SubSeq(s.log, 1, Len(m.log)) = m.log
      log == IF has THEN s.log ELSE m.log
      commit == Min(Max(s.commit, m.commit), Len(log))
      Reply(t, k) == {[type |-> "Appended", from |-> i, to |-> m.from, term |-> t, size |-> k]}
  IN IF m.term < s.term THEN Become(i, s, rest \cup Reply(s.term, 0))
     ELSE Become(i, [Follow(s, m.term) EXCEPT !.leader = IF InformRemoved THEN None ELSE m.from,
                                              !.log = log, !.commit = commit,
                                              !.applied = Min(@, commit)],
                 IF m.commit < Len(m.log) THEN rest \cup Reply(m.term, Len(m.log)) ELSE rest)

ReceiveAppended(m, i, rest) ==
  LET s == node[i]
      counts == /\ s.role = "L" /\ m.term = s.term /\ m.size = Len(s.log)
                /\ s.commit < Len(s.log) /\ Last(s).term = s.term
      next == Committing([s EXCEPT !.supporters = @ \cup {m.from}])
  IN IF m.term > s.term THEN Become(i, Follow(s, m.term), rest)
     ELSE IF ~counts THEN Become(i, s, rest)
     ELSE IF next.commit > s.commit THEN Announce(i, next, rest)
     ELSE Become(i, next, rest)

Receive(m) ==
  LET rest == IF Duplicating THEN msgs ELSE msgs \ {m}
  IN CASE m.type = "RequestVote" -> ReceiveRequestVote(m, m.to, rest)
       [] m.type = "Vote" -> ReceiveVote(m, m.to, rest)
       [] m.type = "Append" -> ReceiveAppend(m, m.to, rest)
       [] m.type = "Appended" -> ReceiveAppended(m, m.to, rest)

(* ---- faults ---- *)
Crash(i) ==
  /\ up[i] /\ crashes < MaxCrashes
  /\ up' = [up EXCEPT ![i] = FALSE] /\ crashes' = crashes + 1
  /\ Become(i, Follow(node[i], node[i].term), msgs)

Restart(i) == ~up[i] /\ up' = [up EXCEPT ![i] = TRUE] /\ UNCHANGED <<node, msgs, crashes, elected>>

Input(i) == \/ Timeout(i) \/ Heartbeat(i) \/ Apply(i) \/ NoOp(i) \/ EnterJoint(i) \/ LeaveJoint(i)
            \/ \E j \in Servers : ChangeOne(i, j)

Next == \/ \E i \in Servers : up[i] /\ Input(i) /\ UNCHANGED <<up, crashes>>
        \/ \E m \in msgs : up[m.to] /\ Receive(m) /\ UNCHANGED <<up, crashes>>
        \/ \E i \in Servers : Crash(i) \/ Restart(i)

Spec == Init /\ [][Next]_vars

(* ---- properties ---- *)
ElectionSafety == \A i, j \in Servers : i # j => elected[i] \cap elected[j] = {}
LeaderCompleteness ==
  \A i, j \in Servers : node[i].role = "L" /\ node[j].term <= node[i].term =>
    \A k \in 1..node[j].commit : k <= Len(node[i].log) /\ node[i].log[k] = node[j].log[k]
=============================================================================
