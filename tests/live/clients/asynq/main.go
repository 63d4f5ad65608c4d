// Runs asynq tasks for test_libraries.py, and prints what its inspector reports before and after.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/hibiken/asynq"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func report(info *asynq.QueueInfo) {
	fmt.Printf("pending=%d scheduled=%d completed=%d archived=%d measured=%t\n",
		info.Pending, info.Scheduled, info.Completed, info.Archived, info.MemoryUsage > 0)
}

func handle(_ context.Context, task *asynq.Task) error {
	if task.Type() == "hopeless" {
		return asynq.SkipRetry
	}
	return nil
}

func main() {
	connection := must(asynq.ParseRedisURI(os.Args[1]))
	client, inspector := asynq.NewClient(connection), asynq.NewInspector(connection)
	for _, name := range []string{"plain", "canceled", "hopeless"} {
		must(client.Enqueue(asynq.NewTask(name, nil), asynq.TaskID(name), asynq.Retention(time.Hour)))
	}
	must(client.Enqueue(asynq.NewTask("later", nil), asynq.ProcessIn(time.Hour), asynq.Retention(time.Hour)))
	check(inspector.DeleteTask("default", "canceled"))
	report(must(inspector.GetQueueInfo("default")))

	must(inspector.RunAllScheduledTasks("default"))
	server := asynq.NewServer(connection, asynq.Config{})
	check(server.Start(asynq.HandlerFunc(handle)))
	defer server.Shutdown()
	for must(inspector.GetQueueInfo("default")).ProcessedTotal < 3 {
		time.Sleep(20 * time.Millisecond)
	}
	report(must(inspector.GetQueueInfo("default")))
	fmt.Println(must(inspector.ListArchivedTasks("default"))[0].ID)
}
