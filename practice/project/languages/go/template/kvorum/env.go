package kvorum

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"os"
	"strings"
)

const (
	protocol = 1
	driver   = "kvorum"
)

type fields map[string]any

// Env is a node's access to time, randomness, the network and the disk. Kvorum executes the effects in order.
type Env struct {
	// NowMs is the node's monotonic clock.
	NowMs int64
	// Random is seeded by Kvorum. Any other source of randomness breaks replay.
	Random *rand.Rand

	nodeID   string
	output   bytes.Buffer
	reported *RaftState
}

// Reply answers a request that this node received.
func (e *Env) Reply(request Request, reply Reply) {
	e.emit(request.Client, Encode(struct {
		Reply
		InReplyTo int64 `json:"in_reply_to"`
	}{reply, request.MsgID}))
}

// Send sends a struct or a map to a node. The message's type field is set to kind, so the body must not have one.
func (e *Env) Send(dest, kind string, body any) {
	object := Encode(body)
	if object[0] != '{' {
		panic(fmt.Sprintf("the body of %s must be a struct or a map, not %s", kind, object))
	}
	object = object[:len(object)-1]
	if len(object) > 1 {
		object = append(object, ',')
	}
	e.emit(dest, fmt.Appendf(object, `"type":%s}`, Encode(kind)))
}

// SetTimer sets a timer that fires once. It replaces a pending timer with the same name.
func (e *Env) SetTimer(name string, afterMs int) {
	e.Send(driver, "set_timer", fields{"name": name, "after_ms": afterMs})
}

// CancelTimer cancels a timer, if it's pending.
func (e *Env) CancelTimer(name string) {
	e.Send(driver, "cancel_timer", fields{"name": name})
}

// Append appends to a file. A crash can damage the data until you call Fsync.
func (e *Env) Append(file string, data []byte) {
	e.Send(driver, "append", fields{"file": file, "data": base64.StdEncoding.EncodeToString(data)})
}

// Fsync makes a file's contents durable before any later effect happens.
func (e *Env) Fsync(file string) {
	e.Send(driver, "fsync", fields{"file": file})
}

// Truncate shortens a file.
func (e *Env) Truncate(file string, sizeBytes int) {
	e.Send(driver, "truncate", fields{"file": file, "size": sizeBytes})
}

// Rename renames a file atomically, and replaces any file that has the new name.
func (e *Env) Rename(file, to string) {
	e.Send(driver, "rename", fields{"file": file, "to": to})
}

// Remove deletes a file, if it exists.
func (e *Env) Remove(file string) {
	e.Send(driver, "remove", fields{"file": file})
}

// Logf records a line of debugging output. fmt.Println works too.
func (e *Env) Logf(format string, args ...any) {
	e.Send(driver, "log", fields{"text": fmt.Sprintf(format, args...)})
}

func (e *Env) emit(dest string, body []byte) {
	fmt.Fprintf(&e.output, `{"src":%q,"dest":%q,"body":%s}`+"\n", e.nodeID, dest, body)
}

// report sends the state if it has changed, without the entries that Kvorum already has.
func (e *Env) report(state RaftState) {
	var known []Entry
	if old := e.reported; old != nil && old.SnapshotIndex == state.SnapshotIndex {
		known = commonPrefix(old.Entries, state.Entries)
		if len(known) == len(old.Entries) && len(known) == len(state.Entries) && old.Role == state.Role &&
			old.Term == state.Term && old.VotedFor == state.VotedFor && old.CommitIndex == state.CommitIndex {
			return
		}
	}
	state.Entries = state.Entries[len(known):]
	e.Send(driver, "state", struct {
		RaftState
		LogFrom int `json:"log_from"`
	}{state, state.SnapshotIndex + len(known) + 1})
	state.Entries = append(known, state.Entries...)
	e.reported = &state
}

func commonPrefix(a, b []Entry) []Entry {
	n := 0
	for n < len(a) && n < len(b) && a[n].Term == b[n].Term && bytes.Equal(a[n].Command, b[n].Command) {
		n++
	}
	return a[:n]
}

// Run handles the events on standard input, or in the file that the program's only argument names.
func Run(newNode func(*Env, Init) Node) {
	input, err := openInput(os.Args[1:])
	if err == nil {
		err = runSteps(json.NewDecoder(input), newNode)
	}
	if !errors.Is(err, io.EOF) {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func openInput(args []string) (*os.File, error) {
	switch len(args) {
	case 0:
		return os.Stdin, nil
	case 1:
		return os.Open(args[0])
	default:
		return nil, errors.New("pass one file of events, or no arguments")
	}
}

func runSteps(events *json.Decoder, newNode func(*Env, Init) Node) error {
	var node Node
	env := &Env{}
	for {
		var event struct {
			Src   string
			NowMs int64 `json:"now_ms"`
			Body  json.RawMessage
		}
		if err := events.Decode(&event); err != nil {
			return err
		}
		env.NowMs = event.NowMs
		switch kind := Decode[struct{ Type string }](event.Body).Type; {
		case event.Src == driver && kind == "init":
			config := Decode[Init](event.Body)
			if config.Protocol != protocol {
				return fmt.Errorf("protocol %d isn't supported; copy the library from a new starter", config.Protocol)
			}
			env = &Env{NowMs: event.NowMs, Random: rand.New(rand.NewSource(config.Seed)), nodeID: config.NodeID}
			node = newNode(env, config)
		case node == nil:
			return errors.New("the first event must be init")
		case event.Src == driver:
			node.OnTimer(Decode[struct{ Name string }](event.Body).Name)
		case strings.HasPrefix(event.Src, "c"):
			request := Decode[Request](event.Body)
			request.Client = event.Src
			node.OnRequest(request)
		default:
			node.OnMessage(event.Src, kind, event.Body)
		}
		if state := node.State(); state != nil {
			env.report(*state)
		}
		env.Send(driver, "done", struct{}{})
		if _, err := env.output.WriteTo(os.Stdout); err != nil {
			return err
		}
	}
}
