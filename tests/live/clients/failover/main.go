// Writes to three hash slots forever with go-redis's cluster client, and prints a line after each round.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	client := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: []string{os.Args[1] + ":" + os.Args[2]},
		// A failed connection doesn't make go-redis reload the slots, so it must do that regularly.
		ClusterStateReloadInterval: 500 * time.Millisecond,
	})
	set := func(key string) error { return client.Set(context.Background(), key, "go-redis", 0).Err() }
	for ; ; time.Sleep(50 * time.Millisecond) {
		if err := errors.Join(set("a"), set("b"), set("c")); err != nil {
			log.Print(err)
		} else {
			fmt.Println("ok")
		}
	}
}
