// Store is your key-value store. `kvorum project show` describes the next stage, and `kvorum project check` tests it.
package main

import "store/kvorum"

// Every start and restart creates a new node, so keep state out of global variables.
// Go iterates over maps in random order, so sort the keys before a loop that sends or writes.
type node struct {
	env *kvorum.Env
}

func newNode(env *kvorum.Env, config kvorum.Init) kvorum.Node {
	// Stage 2: recover from config.Files.
	return &node{env: env}
}

func (n *node) OnRequest(request kvorum.Request) {
	// Stage 1: handle get, put, delete and cas.
	n.env.Reply(request, kvorum.Error(kvorum.NotSupported))
}

func (n *node) OnMessage(src, kind string, body []byte) {
	// Stage 3: switch on kind, and read the body with kvorum.Decode.
}

func (n *node) OnTimer(name string) {
	// Stage 3: start an election, or send heartbeats.
}

func (n *node) State() *kvorum.RaftState {
	// Stage 3: return the node's Raft state.
	return nil
}

func main() {
	kvorum.Run(newNode)
}
