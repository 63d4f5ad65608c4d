// Package kvorum implements the node protocol, which `kvorum project show protocol` describes.
package kvorum

import "encoding/json"

// Node has the event handlers. Each call is one step.
type Node interface {
	// OnRequest handles a client's request. Answer it with Env.Reply, now or in a later step.
	OnRequest(request Request)
	// OnMessage handles a message that a node passed to Env.Send.
	OnMessage(src, kind string, body []byte)
	// OnTimer handles a timer that has fired.
	OnTimer(name string)
	// State returns the Raft state, or nil before stage 3. The library calls it after every step.
	State() *RaftState
}

// Init is the event that starts or restarts a node.
type Init struct {
	Protocol      int                 `json:"protocol"`
	NodeID        string              `json:"node_id"`
	NodeIDs       []string            `json:"node_ids"` // this node's Raft group, including itself
	Seed          int64               `json:"seed"`
	Files         map[string][]byte   `json:"files"`
	LogEntriesMax int                 `json:"log_entries_max"`
	Group         string              `json:"group"`
	Groups        map[string][]string `json:"groups"`
	Shards        []string            `json:"shards"` // the original owner of each shard
}

// Request is a client's request, which you can put in a log entry or in a field of a message.
type Request struct {
	Type   string  `json:"type"`   // get, put, delete, cas or move_shard
	Client string  `json:"client"` // the src of the event
	MsgID  int64   `json:"msg_id"`
	Seq    int64   `json:"seq"`
	Key    string  `json:"key,omitempty"`
	Value  string  `json:"value,omitempty"`
	From   *string `json:"from,omitempty"` // nil if a cas expects no value
	To     string  `json:"to,omitempty"`
	Shard  int     `json:"shard,omitempty"`
	Epoch  int     `json:"epoch,omitempty"`
}

// Code identifies an error.
type Code int

// These are Maelstrom's error codes.
const (
	NotSupported           Code = 10
	TemporarilyUnavailable Code = 11
	Crash                  Code = 13
	KeyDoesNotExist        Code = 20
	PreconditionFailed     Code = 22
)

// Reply is the result of a request, such as Reply{Type: "put_ok", Version: 1}.
type Reply struct {
	Type    string  `json:"type"`
	Value   *string `json:"value,omitempty"`
	Version int     `json:"version,omitempty"`
	Code    Code    `json:"code,omitempty"`
	Leader  string  `json:"leader,omitempty"`
}

// Error returns an error reply.
func Error(code Code) Reply {
	return Reply{Type: "error", Code: code}
}

// NotLeader returns error 11 with the node to try next, which can be empty.
func NotLeader(leader string) Reply {
	return Reply{Type: "error", Code: TemporarilyUnavailable, Leader: leader}
}

// Role is a node's role in Raft.
type Role string

// These are Raft's roles.
const (
	Follower  Role = "follower"
	Candidate Role = "candidate"
	Leader    Role = "leader"
)

// Entry is an entry of the Raft log. Create its command with Encode.
type Entry struct {
	Term    int             `json:"term"`
	Command json.RawMessage `json:"command"`
}

// RaftState is the state that a node reports.
type RaftState struct {
	Role          Role    `json:"role"`
	Term          int     `json:"term"`
	VotedFor      string  `json:"voted_for,omitempty"`
	CommitIndex   int     `json:"commit_index"`
	SnapshotIndex int     `json:"snapshot_index"`
	Entries       []Entry `json:"entries,omitempty"` // the whole log after the snapshot
}

// Encode returns a value as one line of JSON, or panics. Only exported fields are included.
func Encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}

// Decode parses JSON, or panics.
func Decode[T any](data []byte) T {
	var value T
	if err := json.Unmarshal(data, &value); err != nil {
		panic(err)
	}
	return value
}
