// Command load is the load generator of speed.py. It sends the same keys and values over RESP or to etcd.
//
// For each request, it prints the Unix time when it was sent and its latency, both in nanoseconds. It fails at the
// first error or missing key.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// The number of unanswered requests at which a paced connection waits.
	pacedRequestsMax = 1 << 20
	runTimeMax       = time.Hour
)

var (
	address     = flag.String("address", "", "the server's host and port")
	isEtcd      = flag.Bool("etcd", false, "use etcd's gRPC API instead of RESP")
	command     = flag.String("command", "get", "get or set random keys, or fill, which sets the keys in order")
	connections = flag.Int("connections", 1, "the number of connections")
	pipeline    = flag.Int("pipeline", 1, "the number of requests that a connection sends before it reads")
	requests    = flag.Int64("requests", 1000, "the number of requests")
	prefix      = flag.String("prefix", "key", "the start of every key")
	keys        = flag.Int64("keys", 1000, "the number of keys")
	valueBytes  = flag.Int("bytes", 100, "the size of a value")
	every       = flag.Duration("every", 0, "send RESP requests at this interval, without waiting, until the input ends")
)

type protocol interface {
	// encode appends a write, or a read if value is nil.
	encode(out, key, value []byte) []byte
	// receive waits for one reply and returns the size of its payload.
	receive() int
}

type client struct {
	protocol
	socket  net.Conn
	value   []byte
	random  *rand.ChaCha8
	samples [][2]int64
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect(number int) *client {
	socket := must(net.Dial("tcp", *address))
	must(0, socket.SetDeadline(time.Now().Add(runTimeMax)))
	c := &client{socket: socket, random: rand.NewChaCha8([32]byte{byte(number)})}
	if *isEtcd {
		c.protocol = newGRPC(socket)
	} else {
		c.protocol = resp{bufio.NewReader(socket)}
	}
	if *command != "get" {
		c.value = make([]byte, *valueBytes)
	}
	return c
}

func (c *client) appendRequest(out []byte, number int64) []byte {
	if *command != "fill" {
		number = rand.Int64()
	}
	// Random values can't be compressed.
	must(c.random.Read(c.value))
	return c.encode(out, fmt.Appendf(nil, "%s:%012d", *prefix, number%*keys), c.value)
}

func (c *client) awaitReply(sent time.Time) {
	if c.receive() < *valueBytes && c.value == nil {
		log.Fatal("a key is missing; run -command fill first")
	}
	c.samples = append(c.samples, [2]int64{sent.UnixNano(), int64(time.Since(sent))})
}

func (c *client) runPipelines(taken *atomic.Int64) {
	var out []byte
	for depth := int64(*pipeline); ; out = out[:0] {
		first := taken.Add(depth) - depth
		count := min(depth, *requests-first)
		if count <= 0 {
			return
		}
		for offset := range count {
			out = c.appendRequest(out, first+offset)
		}
		sent := time.Now()
		must(c.socket.Write(out))
		for range count {
			c.awaitReply(sent)
		}
	}
}

// runPaced keeps sending while the server stalls. A client that waited would count a long stall as one slow request.
func (c *client) runPaced() {
	var stopped atomic.Bool
	go func() {
		must(io.Copy(io.Discard, os.Stdin))
		stopped.Store(true)
	}()
	unanswered := make(chan time.Time, pacedRequestsMax)
	go func() {
		defer close(unanswered)
		for number, ticks := int64(0), time.Tick(*every); !stopped.Load(); number++ {
			request := c.appendRequest(nil, number)
			<-ticks
			unanswered <- time.Now()
			must(c.socket.Write(request))
		}
	}()
	for sent := range unanswered {
		c.awaitReply(sent)
	}
}

func main() {
	flag.Parse()
	if *every > 0 && *isEtcd {
		log.Fatal("-every works only with RESP")
	}
	clients := make([]*client, *connections)
	for number := range clients {
		clients[number] = connect(number)
	}
	var taken atomic.Int64
	var running sync.WaitGroup
	for _, c := range clients {
		if *every > 0 {
			running.Go(c.runPaced)
		} else {
			running.Go(func() { c.runPipelines(&taken) })
		}
	}
	running.Wait()
	out := bufio.NewWriter(os.Stdout)
	for _, c := range clients {
		for _, sample := range c.samples {
			fmt.Fprintln(out, sample[0], sample[1])
		}
	}
	must(0, out.Flush())
}
