// Store solves all eight stages. This file routes requests and moves shards, on top of the Raft log in raft.go.
package main

import (
	"hash/crc32"

	"store/kvorum"
)

// An operation is both a message between groups and a command in the log. It names the node that the client is waiting
// on, so no node needs a table of open requests. The client's retries repair any loss.
type operation struct {
	// Action is get or write, or one of the three steps of a move: freeze, install and drop.
	Action  string         `json:"action"`
	Origin  string         `json:"origin"`
	Request kvorum.Request `json:"request"`
	Hops    int            `json:"hops,omitempty"`
	Data    *shardData     `json:"data,omitempty"`
}

type result struct {
	Request kvorum.Request `json:"request"`
	Reply   kvorum.Reply   `json:"reply"`
}

type node struct {
	env    *kvorum.Env
	config kvorum.Init
	raft   *raft
	shards []shard
}

func newNode(env *kvorum.Env, config kvorum.Init) kvorum.Node {
	n := &node{env: env, config: config, shards: make([]shard, len(config.Shards))}
	for i, owner := range config.Shards {
		n.shards[i].Owner = owner
		if owner == config.Group {
			n.shards[i].Data = &shardData{map[string]item{}, map[string]session{}}
		}
	}
	n.raft = newRaft(env, config, n)
	return n
}

func (n *node) OnRequest(request kvorum.Request) {
	op := operation{Action: "write", Origin: n.config.NodeID, Request: request}
	switch request.Type {
	case "get":
		op.Action = "get"
	case "move_shard":
		op.Action = "freeze"
	}
	switch {
	case n.raft.role == kvorum.Leader:
		n.submit(op)
	case len(n.config.Groups) == 1 || op.Action == "freeze":
		n.env.Reply(request, kvorum.NotLeader(n.raft.leader))
	default:
		n.forward(op)
	}
}

func (n *node) OnMessage(src, kind string, body []byte) {
	switch kind {
	case "operation":
		if n.raft.role == kvorum.Leader {
			n.submit(kvorum.Decode[operation](body))
		}
	case "result":
		relayed := kvorum.Decode[result](body)
		n.env.Reply(relayed.Request, relayed.Reply)
	default:
		n.raft.receive(src, kind, kvorum.Decode[raftMessage](body))
	}
}

func (n *node) OnTimer(string) {
	n.raft.tick()
}

func (n *node) State() *kvorum.RaftState {
	return n.raft.state()
}

func (n *node) shardFor(request kvorum.Request) *shard {
	if request.Type == "move_shard" {
		return &n.shards[request.Shard]
	}
	return &n.shards[crc32.ChecksumIEEE([]byte(request.Key))%uint32(len(n.shards))]
}

// submit starts an operation on the leader.
func (n *node) submit(op operation) {
	s := n.shardFor(op.Request)
	switch {
	case op.Request.Type != "move_shard" && s.Owner != n.config.Group:
		n.forward(op)
	case op.Action == "get":
		n.raft.read(func() { n.serve(op) })
	case (op.Action == "freeze" || op.Action == "install") && s.Epoch >= op.Request.Epoch:
		n.continueMove(op)
	default:
		n.raft.propose(op)
	}
}

func (n *node) apply(command []byte, isProposer bool) {
	op := kvorum.Decode[*operation](command)
	if op == nil {
		return
	}
	s, request := n.shardFor(op.Request), op.Request
	var reply kvorum.Reply
	switch {
	case op.Action == "write" && s.Owner == n.config.Group:
		reply = s.Data.writeOnce(request)
	case op.Action == "freeze" && s.Epoch < request.Epoch:
		s.Owner, s.Epoch = request.To, request.Epoch
	case op.Action == "install" && s.Epoch < request.Epoch:
		*s = shard{request.To, request.Epoch, op.Data}
	case op.Action == "drop" && s.Epoch == request.Epoch:
		s.Data = nil
	}
	if !isProposer {
		return
	}
	switch {
	case op.Action != "write":
		n.continueMove(*op)
	case s.Owner == n.config.Group:
		n.respond(*op, reply)
	default:
		n.forward(*op)
	}
}

// serve answers a confirmed read, unless its shard was frozen while it waited.
func (n *node) serve(op operation) {
	if s := n.shardFor(op.Request); s.Owner == n.config.Group {
		n.respond(op, s.Data.get(op.Request.Key))
	} else {
		n.forward(op)
	}
}

// continueMove starts the step that follows op, which this group has committed.
func (n *node) continueMove(op operation) {
	switch s := n.shardFor(op.Request); {
	case op.Action == "install":
		op.Action, op.Data = "drop", nil
		n.sendToGroup(*op.Request.From, op)
	case s.Epoch == op.Request.Epoch && s.Data != nil:
		op.Action, op.Data = "install", s.Data
		n.sendToGroup(op.Request.To, op)
	default:
		n.respond(op, kvorum.Reply{Type: "move_shard_ok"})
	}
}

// forward sends a request to its last known owner. During a move, two groups can each name the other.
func (n *node) forward(op operation) {
	if op.Hops < len(n.config.Groups) {
		op.Hops++
		n.sendToGroup(n.shardFor(op.Request).Owner, op)
	}
}

func (n *node) sendToGroup(group string, op operation) {
	for _, id := range n.config.Groups[group] {
		if id != n.config.NodeID {
			n.env.Send(id, "operation", op)
		}
	}
}

func (n *node) respond(op operation, reply kvorum.Reply) {
	if op.Origin == n.config.NodeID {
		n.env.Reply(op.Request, reply)
	} else {
		n.env.Send(op.Origin, "result", result{op.Request, reply})
	}
}

func (n *node) encode() []byte {
	return kvorum.Encode(n.shards)
}

func (n *node) restore(data []byte) {
	n.shards = kvorum.Decode[[]shard](data)
}

func main() {
	kvorum.Run(newNode)
}
