// Orders through go-redis; test_clients.py says what for.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/redis/go-redis/v9"
)

func main() {
	turn, err := strconv.Atoi(os.Args[4])
	if err != nil {
		log.Fatal(err)
	}
	client := redis.NewUniversalClient(&redis.UniversalOptions{
		Addrs:         []string{os.Args[1] + ":" + os.Args[2]},
		IsClusterMode: os.Args[3] == "cluster",
	})
	ctx, found := context.Background(), 0
	for order := 100 * (turn - 1); order < 100*turn; order++ {
		if err := client.Set(ctx, fmt.Sprint("order:", order), fmt.Sprint("milk ", order), 0).Err(); err != nil {
			log.Fatal(err)
		}
	}
	for order := range 100 * turn {
		if client.Get(ctx, fmt.Sprint("order:", order)).Val() == fmt.Sprint("milk ", order) {
			found++
		}
	}
	fmt.Println(found)
}
