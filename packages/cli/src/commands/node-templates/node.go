// A node for `quorate test`. It reads messages from standard input and writes
// them to standard output, one JSON object per line. Standard error is its log.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sync"
)

// Body is the payload of a message. Its numbers are decoded as float64.
type Body map[string]any

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

var (
	nodeID  string   // This node's name, such as "n1". The init message sets it.
	nodeIDs []string // The names of all nodes, including this one.

	elements = []any{} // This node's copy of the set in the g-set workload.

	// Handlers hold this lock. So must any goroutine that sends or shares their state.
	lock sync.Mutex
)

func send(dest string, body Body) {
	if err := json.NewEncoder(os.Stdout).Encode(Message{nodeID, dest, body}); err != nil {
		log.Fatal(err)
	}
}

func reply(request Message, body Body) {
	body["in_reply_to"] = request.Body["msg_id"]
	send(request.Src, body)
}

func handle(message Message) {
	lock.Lock()
	defer lock.Unlock()
	switch kind := message.Body["type"].(string); kind {
	case "init":
		nodeID = message.Body["node_id"].(string)
		for _, id := range message.Body["node_ids"].([]any) {
			nodeIDs = append(nodeIDs, id.(string))
		}
		reply(message, Body{"type": "init_ok"})
	case "echo":
		reply(message, Body{"type": "echo_ok", "echo": message.Body["echo"]})

	// An example to replace with your own handlers: the g-set workload, a replicated
	// set that only grows. It has a flaw, which --faults partition finds.
	case "add":
		element := message.Body["element"]
		elements = append(elements, element)
		for _, id := range nodeIDs {
			if id != nodeID {
				send(id, Body{"type": "replicate", "element": element})
			}
		}
		reply(message, Body{"type": "add_ok"})
	case "replicate":
		elements = append(elements, message.Body["element"])
	case "read":
		reply(message, Body{"type": "read_ok", "value": elements})

	default:
		if _, isReply := message.Body["in_reply_to"]; isReply {
			log.Println("ignored a reply of type", kind)
			return
		}
		reply(message, Body{"type": "error", "code": 10, "text": "there is no handler for " + kind})
	}
}

func main() {
	input := json.NewDecoder(os.Stdin)
	for {
		var message Message
		if err := input.Decode(&message); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		handle(message)
	}
}
