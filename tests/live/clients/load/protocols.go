package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"math"
	"net"
	"strconv"
)

type resp struct{ input *bufio.Reader }

func (resp) encode(out, key, value []byte) []byte {
	if value == nil {
		return fmt.Appendf(out, "*2\r\n$3\r\nGET\r\n$%d\r\n%s\r\n", len(key), key)
	}
	return fmt.Appendf(out, "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", len(key), key, len(value), value)
}

func (r resp) receive() int {
	line := must(r.input.ReadSlice('\n'))
	if line[0] == '-' {
		log.Fatalf("%s", line)
	}
	if line[0] != '$' || line[1] == '-' {
		return 0
	}
	return must(r.input.Discard(must(strconv.Atoi(string(line[1:len(line)-2])))+2)) - 2
}

// The frame types and flags of HTTP/2.
const (
	dataFrame, headersFrame, resetFrame, settingsFrame = 0, 1, 3, 4
	pingFrame, goAwayFrame, windowFrame                = 6, 7, 8
	endStream, ack, endHeaders                         = 1, 1, 4
	initialWindowBytes                                 = 65535
)

// grpc implements only what small unary calls need. A complete client would take processor time from etcd that the RESP
// client doesn't take from the other servers. All calls on a connection use one method.
type grpc struct {
	socket net.Conn
	input  *bufio.Reader
	stream uint32
	// The bytes received for each unfinished call.
	received map[uint32]int
}

func appendFrame(out []byte, kind, flags byte, stream uint32, body []byte) []byte {
	out = binary.BigEndian.AppendUint32(out, uint32(len(body))<<8|uint32(kind))
	return append(binary.BigEndian.AppendUint32(append(out, flags), stream), body...)
}

func appendSized(out, text []byte) []byte {
	return append(binary.AppendUvarint(out, uint64(len(text))), text...)
}

func newGRPC(socket net.Conn) *grpc {
	out := appendFrame([]byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), settingsFrame, 0, 0, nil)
	window := binary.BigEndian.AppendUint32(nil, math.MaxInt32-initialWindowBytes)
	must(socket.Write(appendFrame(out, windowFrame, 0, 0, window)))
	return &grpc{socket, bufio.NewReader(socket), 1, map[uint32]int{}}
}

func (g *grpc) encode(out, key, value []byte) []byte {
	// The key and the value are protobuf fields 1 and 2. By default, a read is linearizable.
	path, message := "/etcdserverpb.KV/Range", appendSized([]byte{1<<3 | 2}, key)
	if value != nil {
		path, message = "/etcdserverpb.KV/Put", appendSized(append(message, 2<<3|2), value)
	}
	fields := [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", path}, {":authority", *address},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	}
	// The first call adds the headers to the HPACK table, after its 61 static entries. Later calls refer to them.
	var headers []byte
	for at, field := range fields {
		if g.stream == 1 {
			headers = appendSized(appendSized(append(headers, 0x40), []byte(field[0])), []byte(field[1]))
		} else {
			headers = append(headers, 0x80|byte(61+len(fields)-at))
		}
	}
	body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
	out = appendFrame(out, headersFrame, endHeaders, g.stream, headers)
	out = appendFrame(out, dataFrame, endStream, g.stream, body)
	g.stream += 2
	return out
}

func (g *grpc) receive() int {
	for head := make([]byte, 9); ; {
		must(io.ReadFull(g.input, head))
		body := make([]byte, binary.BigEndian.Uint32(head)>>8)
		must(io.ReadFull(g.input, body))
		switch kind, flags, stream := head[3], head[4], binary.BigEndian.Uint32(head[5:]); {
		case kind == dataFrame:
			g.received[stream] += len(body)
		case kind == headersFrame && flags&endStream != 0:
			// A call that fails has no message.
			size := g.received[stream]
			if size == 0 {
				log.Fatal("etcd rejected a request; see its log")
			}
			delete(g.received, stream)
			return size
		case kind == settingsFrame && flags&ack == 0:
			must(g.socket.Write(appendFrame(nil, kind, ack, 0, nil)))
		case kind == pingFrame && flags&ack == 0:
			must(g.socket.Write(appendFrame(nil, kind, ack, 0, body)))
		case kind == goAwayFrame || kind == resetFrame && binary.BigEndian.Uint32(body) != 0:
			log.Fatalf("etcd ended a stream or the connection: %q", body)
		}
	}
}
