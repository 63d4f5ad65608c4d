package main

import (
	"sort"

	"store/kvorum"
)

const (
	heartbeatMs       = 100
	electionTimeoutMs = 300
	pendingReadsMax   = 10_000
	batchEntriesMax   = 64
)

type stateMachine interface {
	// apply executes a committed command. isProposer is true on the leader that appended it.
	apply(command []byte, isProposer bool)
	encode() []byte
	restore(data []byte)
}

// raftMessage has the fields of all of Raft's messages.
type raftMessage struct {
	Term int `json:"term"`
	// Index is a candidate's last entry, the entry before Entries, or the entry after which the leader should continue.
	Index    int            `json:"index"`
	LogTerm  int            `json:"log_term,omitempty"`
	Entries  []kvorum.Entry `json:"entries,omitempty"`
	Snapshot *snapshot      `json:"snapshot,omitempty"`
	Commit   int            `json:"commit,omitempty"`
	Round    int            `json:"round,omitempty"`
	OK       bool           `json:"ok,omitempty"`
}

// A peer is another member of the group, as this node knows it in the term of its last campaign.
type peer struct {
	id         string
	sentIndex  int
	matchIndex int
	round      int
}

type pendingRead struct {
	round  int
	answer func()
}

type raft struct {
	storage
	machine       stateMachine
	id            string
	logEntriesMax int
	peers         []*peer
	role          kvorum.Role
	leader        string
	commitIndex   int
	votes         map[string]bool
	// round counts broadcasts. Followers echo it, which proves that they still followed after a read arrived.
	round int
	reads []pendingRead
}

func newRaft(env *kvorum.Env, config kvorum.Init, machine stateMachine) *raft {
	r := &raft{
		storage:       recoverStorage(env, config.Files[walFile]),
		machine:       machine,
		id:            config.NodeID,
		logEntriesMax: config.LogEntriesMax,
		role:          kvorum.Follower,
	}
	for _, id := range config.NodeIDs {
		if id != r.id {
			r.peers = append(r.peers, &peer{id: id})
		}
	}
	if r.snapshot.Index > 0 {
		r.restoreSnapshot()
	}
	r.resetElectionTimer()
	return r
}

func (r *raft) state() *kvorum.RaftState {
	return &kvorum.RaftState{
		Role:          r.role,
		Term:          r.term,
		VotedFor:      r.votedFor,
		CommitIndex:   r.commitIndex,
		SnapshotIndex: r.snapshot.Index,
		Entries:       r.entries,
	}
}

// propose appends a command to the leader's log. A nil command is a no-op.
func (r *raft) propose(command any) {
	r.saveEntries(r.lastIndex(), kvorum.Entry{Term: r.term, Command: kvorum.Encode(command)})
	r.broadcast()
}

// read calls answer once the leader's state machine is known to be current. If it drops the read, the client retries.
func (r *raft) read(answer func()) {
	if len(r.reads) < pendingReadsMax {
		r.reads = append(r.reads, pendingRead{r.round + 1, answer})
		r.broadcast()
	}
}

// tick handles the only timer, which is a leader's heartbeat and any other node's election timeout.
func (r *raft) tick() {
	if r.role == kvorum.Leader {
		r.broadcast()
		return
	}
	r.saveVote(r.term+1, r.id)
	r.role, r.leader, r.votes = kvorum.Candidate, "", map[string]bool{}
	r.resetElectionTimer()
	for _, p := range r.peers {
		*p = peer{id: p.id, sentIndex: r.lastIndex()}
		r.send(p.id, "request_vote", raftMessage{Index: r.lastIndex(), LogTerm: r.termAt(r.lastIndex())})
	}
	r.countVote(r.id)
}

func (r *raft) resetElectionTimer() {
	r.env.SetTimer("tick", electionTimeoutMs+r.env.Random.Intn(electionTimeoutMs))
}

func (r *raft) send(dest, kind string, m raftMessage) {
	m.Term = r.term
	r.env.Send(dest, kind, m)
}

func (r *raft) receive(src, kind string, m raftMessage) {
	if m.Term > r.term {
		if r.role == kvorum.Leader {
			r.resetElectionTimer()
		}
		r.saveVote(m.Term, "")
		r.role, r.leader, r.reads = kvorum.Follower, "", nil
	}
	switch {
	case m.Term < r.term:
		if kind == "request_vote" || kind == "append_entries" {
			r.send(src, "newer_term", raftMessage{})
		}
	case kind == "request_vote":
		r.onRequestVote(src, m)
	case kind == "vote" && r.role == kvorum.Candidate:
		r.countVote(src)
	case kind == "append_entries":
		r.onAppendEntries(src, m)
	case kind == "append_result" && r.role == kvorum.Leader:
		for _, p := range r.peers {
			if p.id == src {
				r.onAppendResult(p, m)
			}
		}
	}
}

func (r *raft) onRequestVote(candidate string, m raftMessage) {
	lastTerm := r.termAt(r.lastIndex())
	isUpToDate := m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= r.lastIndex()
	if isUpToDate && (r.votedFor == "" || r.votedFor == candidate) {
		r.saveVote(r.term, candidate)
		r.resetElectionTimer()
		r.send(candidate, "vote", raftMessage{})
	}
}

func (r *raft) countVote(voter string) {
	r.votes[voter] = true
	if 2*len(r.votes) > len(r.peers)+1 {
		r.role, r.leader = kvorum.Leader, r.id
		r.env.Logf("won term %d", r.term)
		r.propose(nil)
	}
}

func (r *raft) broadcast() {
	r.round++
	for _, p := range r.peers {
		r.replicate(p)
	}
	r.env.SetTimer("tick", heartbeatMs)
	r.advance()
}

// replicate sends the next entries without waiting for earlier ones. After a loss, the follower rejects a later message.
func (r *raft) replicate(p *peer) {
	m := raftMessage{Index: p.sentIndex, Commit: r.commitIndex, Round: r.round}
	if m.Index < r.snapshot.Index {
		m.Index, m.Snapshot = r.snapshot.Index, &r.snapshot
	}
	m.LogTerm, m.Entries = r.termAt(m.Index), r.entriesAfter(m.Index)
	if len(m.Entries) > batchEntriesMax {
		m.Entries = m.Entries[:batchEntriesMax]
	}
	p.sentIndex = m.Index + len(m.Entries)
	r.send(p.id, "append_entries", m)
}

func (r *raft) onAppendEntries(leader string, m raftMessage) {
	r.role, r.leader = kvorum.Follower, leader
	r.resetElectionTimer()
	if m.Snapshot != nil && m.Snapshot.Index > r.commitIndex {
		r.saveSnapshot(*m.Snapshot)
		r.restoreSnapshot()
	}
	if !r.matches(m.Index, m.LogTerm) {
		r.send(leader, "append_result", raftMessage{Index: r.commitIndex, Round: m.Round})
		return
	}
	for i, entry := range m.Entries {
		if !r.matches(m.Index+i+1, entry.Term) {
			r.saveEntries(m.Index+i, m.Entries[i:]...)
			break
		}
	}
	matched := m.Index + len(m.Entries)
	r.send(leader, "append_result", raftMessage{OK: true, Index: matched, Round: m.Round})
	if m.Commit > matched {
		m.Commit = matched
	}
	r.commit(m.Commit)
}

func (r *raft) onAppendResult(p *peer, m raftMessage) {
	if m.Round > p.round {
		p.round = m.Round
	}
	// A rejection carries the follower's commit index, so its log matches up to Index in both cases.
	if m.Index > p.matchIndex {
		p.matchIndex = m.Index
	}
	if !m.OK {
		p.sentIndex = p.matchIndex
	}
	if p.sentIndex < r.lastIndex() {
		r.replicate(p)
	}
	r.advance()
}

// advance commits the entries and answers the reads that a majority has acknowledged.
func (r *raft) advance() {
	index := r.reachedByMajority(r.lastIndex(), func(p *peer) int { return p.matchIndex })
	if index > r.commitIndex && r.termAt(index) == r.term {
		r.commit(index)
	}
	if r.termAt(r.commitIndex) != r.term {
		return
	}
	round := r.reachedByMajority(r.round, func(p *peer) int { return p.round })
	for len(r.reads) > 0 && r.reads[0].round <= round {
		read := r.reads[0]
		r.reads = r.reads[1:]
		read.answer()
	}
}

func (r *raft) reachedByMajority(own int, value func(*peer) int) int {
	values := []int{own}
	for _, p := range r.peers {
		values = append(values, value(p))
	}
	sort.Ints(values)
	return values[len(r.peers)/2]
}

func (r *raft) commit(index int) {
	for r.commitIndex < index {
		entry := r.entriesAfter(r.commitIndex)[0]
		r.commitIndex++
		r.machine.apply(entry.Command, r.role == kvorum.Leader && entry.Term == r.term)
	}
	if r.commitIndex-r.snapshot.Index > r.logEntriesMax {
		r.saveSnapshot(snapshot{r.commitIndex, r.termAt(r.commitIndex), r.machine.encode()})
	}
}

func (r *raft) restoreSnapshot() {
	r.machine.restore(r.snapshot.Data)
	r.commitIndex = r.snapshot.Index
}
