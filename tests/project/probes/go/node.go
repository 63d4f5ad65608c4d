// This node calls every function of the library, for test_libraries.py.
package main

import "store/kvorum"

type forward struct {
	Request kvorum.Request `json:"request"`
}

type setLog struct {
	Snapshot int
	Entries  []kvorum.Entry
}

type node struct {
	env   *kvorum.Env
	state kvorum.RaftState
}

func (n *node) OnRequest(request kvorum.Request) {
	n.env.Send("n2", "forward", forward{request})
}

func (n *node) OnMessage(src, kind string, body []byte) {
	if kind == "set_log" {
		log := kvorum.Decode[setLog](body)
		n.state.SnapshotIndex, n.state.CommitIndex = log.Snapshot, log.Snapshot
		n.state.Entries = append(n.state.Entries[:0], log.Entries...)
	} else {
		n.env.Reply(kvorum.Decode[forward](body).Request, kvorum.NotLeader(src))
	}
}

func (n *node) OnTimer(name string) {
	n.env.CancelTimer(name)
	n.env.Fsync("copy")
	n.env.Truncate("copy", 0)
	n.env.Rename("copy", "wal")
	n.env.Remove("wal")
	n.env.Logf("%d", n.env.NowMs)
}

func (n *node) State() *kvorum.RaftState {
	return &n.state
}

func main() {
	kvorum.Run(func(env *kvorum.Env, config kvorum.Init) kvorum.Node {
		env.Append("copy", config.Files["wal"])
		env.SetTimer("random", env.Random.Intn(1_000_000))
		return &node{env, kvorum.RaftState{Role: kvorum.Follower, Term: 2, VotedFor: "n2"}}
	})
}
