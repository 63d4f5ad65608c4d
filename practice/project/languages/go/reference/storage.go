package main

import (
	"encoding/binary"
	"encoding/json"
	"hash/crc32"

	"store/kvorum"
)

const (
	walFile       = "wal"
	temporaryFile = "wal.tmp"
	headerBytes   = 8 // a length and a CRC-32
)

type snapshot struct {
	Index int
	Term  int
	Data  json.RawMessage
}

// A record sets the term and the vote, and replaces the log after index After.
type record struct {
	Term     int
	VotedFor string
	Snapshot *snapshot `json:",omitempty"`
	After    int
	Entries  []kvorum.Entry
}

// storage holds Raft's persistent state. Each change is durable before the next effect.
type storage struct {
	env      *kvorum.Env
	term     int
	votedFor string
	snapshot snapshot
	entries  []kvorum.Entry
}

func recoverStorage(env *kvorum.Env, wal []byte) storage {
	s := storage{env: env}
	rest := wal
	for len(rest) >= headerBytes {
		length := int(binary.BigEndian.Uint32(rest))
		// A zeroed header would pass the checksum, because the CRC-32 of no bytes is 0.
		if length <= 0 || length > len(rest)-headerBytes {
			break
		}
		payload := rest[headerBytes:][:length]
		if crc32.ChecksumIEEE(payload) != binary.BigEndian.Uint32(rest[4:]) {
			break
		}
		s.load(kvorum.Decode[record](payload))
		rest = rest[headerBytes+length:]
	}
	env.Truncate(walFile, len(wal)-len(rest))
	env.Remove(temporaryFile)
	return s
}

func (s *storage) load(r record) {
	s.term, s.votedFor = r.Term, r.VotedFor
	if r.Snapshot != nil {
		s.snapshot = *r.Snapshot
	}
	s.entries = append(s.entries[:r.After-s.snapshot.Index], r.Entries...)
}

func (s *storage) save(file string, r record) {
	payload := kvorum.Encode(r)
	header := binary.BigEndian.AppendUint32(nil, uint32(len(payload)))
	header = binary.BigEndian.AppendUint32(header, crc32.ChecksumIEEE(payload))
	s.env.Append(file, append(header, payload...))
	s.env.Fsync(file)
	s.load(r)
}

func (s *storage) saveVote(term int, votedFor string) {
	s.save(walFile, record{Term: term, VotedFor: votedFor, After: s.lastIndex()})
}

func (s *storage) saveEntries(after int, entries ...kvorum.Entry) {
	s.save(walFile, record{Term: s.term, VotedFor: s.votedFor, After: after, Entries: entries})
}

// saveSnapshot replaces the WAL atomically, and keeps the entries that follow the snapshot.
func (s *storage) saveSnapshot(next snapshot) {
	r := record{Term: s.term, VotedFor: s.votedFor, Snapshot: &next, After: next.Index}
	if s.matches(next.Index, next.Term) {
		r.Entries = s.entriesAfter(next.Index)
	}
	s.save(temporaryFile, r)
	s.env.Rename(temporaryFile, walFile)
}

func (s *storage) lastIndex() int {
	return s.snapshot.Index + len(s.entries)
}

func (s *storage) entriesAfter(index int) []kvorum.Entry {
	return s.entries[index-s.snapshot.Index:]
}

func (s *storage) termAt(index int) int {
	if index == s.snapshot.Index {
		return s.snapshot.Term
	}
	return s.entriesAfter(index - 1)[0].Term
}

// matches reports whether the log has the leader's entry. Discarded entries are committed, so they always match.
func (s *storage) matches(index, term int) bool {
	return index <= s.snapshot.Index || index <= s.lastIndex() && s.termAt(index) == term
}
