package transfer

import (
	"encoding/json"
	"fmt"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// Command is a source's request. Its arguments are a move.Message in JSON, and the next bytes of the exported
// commands. The answer is an error, or how many bytes the target's slowest replica is behind.
const Command = "lockstep-move"

const messageWords = 3

func appendMessage(dst []byte, msg move.Message, data []byte) []byte {
	head, _ := json.Marshal(msg) // it has only numbers
	return resp.AppendCommand(dst, []byte(Command), head, data)
}

func parseMessage(args [][]byte) (msg move.Message, data []byte, err error) {
	if err := json.Unmarshal(args[1], &msg); err != nil {
		return msg, nil, fmt.Errorf("read the source's message: %w", err)
	}
	return msg, args[2], nil
}
