package main

import "store/kvorum"

// An item with no value is a tombstone, which keeps the key's version.
type item struct {
	Value   *string
	Version int
}

// A session holds the result of a client's last write.
type session struct {
	Seq   int64
	Reply kvorum.Reply
}

// shardData is everything that moves with a shard.
type shardData struct {
	Items    map[string]item
	Sessions map[string]session
}

// A shard is frozen if this group has its data, but is no longer its owner.
type shard struct {
	Owner string
	Epoch int
	Data  *shardData
}

func (d *shardData) get(key string) kvorum.Reply {
	current := d.Items[key]
	if current.Value == nil {
		return kvorum.Error(kvorum.KeyDoesNotExist)
	}
	return kvorum.Reply{Type: "get_ok", Value: current.Value, Version: current.Version}
}

// writeOnce applies a write unless it's a retry. An outdated request gets the latest result, which its client ignores.
func (d *shardData) writeOnce(request kvorum.Request) kvorum.Reply {
	if request.Seq > d.Sessions[request.Client].Seq {
		d.Sessions[request.Client] = session{request.Seq, d.write(request)}
	}
	return d.Sessions[request.Client].Reply
}

func (d *shardData) write(request kvorum.Request) kvorum.Reply {
	current := d.Items[request.Key]
	next := item{Version: current.Version + 1}
	switch request.Type {
	case "put":
		next.Value = &request.Value
	case "delete":
		if current.Value == nil {
			return kvorum.Error(kvorum.KeyDoesNotExist)
		}
	case "cas":
		if !sameValue(current.Value, request.From) {
			return kvorum.Error(kvorum.PreconditionFailed)
		}
		next.Value = &request.To
	default:
		return kvorum.Error(kvorum.NotSupported)
	}
	d.Items[request.Key] = next
	return kvorum.Reply{Type: request.Type + "_ok", Version: next.Version}
}

func sameValue(a, b *string) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}
