// The server and the workload of compose.yml. The first argument selects one of them.
package main

import (
	"bufio"
	"bytes"
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/antithesishq/antithesis-sdk-go/lifecycle"
	"github.com/antithesishq/antithesis-sdk-go/random"
)

const (
	path = "/journal/entries"
	// So many entries come before the end of a batch.
	batch = 10
)

// serve appends one line from each connection to the journal, and acknowledges it. A line that begins with "!" ends a batch.
func serve(isBuffered bool) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		log.Fatal(err)
	}
	journal := bufio.NewWriter(file)
	for {
		connection, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		connection.SetDeadline(time.Now().Add(time.Second))
		if line, err := bufio.NewReader(connection).ReadString('\n'); err == nil {
			journal.WriteString(line)
			if (isBuffered && line[0] != '!') || (journal.Flush() == nil && file.Sync() == nil) {
				fmt.Fprintln(connection, "ok")
			}
		}
		connection.Close()
	}
}

// send returns whether the server has acknowledged the entry within a second.
func send(server, entry string) bool {
	connection, err := net.DialTimeout("tcp", server, time.Second)
	if err != nil {
		return false
	}
	defer connection.Close()
	connection.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintln(connection, entry)
	answer, _ := bufio.NewReader(connection).ReadString('\n')
	return answer == "ok\n"
}

// work sends batches for ever. When the end of a batch is acknowledged, all acknowledged entries must be in the file.
func work(server string) {
	for !send(server, "!") {
		time.Sleep(100 * time.Millisecond)
	}
	lifecycle.SetupComplete(nil)
	var owed []string
	for {
		for i := 0; i < batch; i++ {
			if entry := fmt.Sprintf("%016x", random.GetRandom()); send(server, entry) {
				owed = append(owed, entry)
			}
			time.Sleep(100 * time.Millisecond)
		}
		if !send(server, "!") {
			continue
		}
		content, _ := os.ReadFile(path)
		for _, entry := range owed {
			assert.Always(bytes.Contains(content, []byte(entry)), "an acknowledged entry is in the journal", map[string]any{"entry": entry})
		}
		owed = nil
	}
}

func main() {
	if len(os.Args) == 3 && os.Args[1] == "work" {
		work(os.Args[2])
	}
	serve(os.Getenv("WRITES") == "buffered")
}
