package link

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/replication"
)

// The stream also carries commands that change no data. A failover that loses only such commands has lost nothing.

// LastWrite is the offset behind the last command that may have changed data. After a restart or a full resync it may
// be higher than that, never lower.
func (n *Node) LastWrite() int64 { return n.Offset() - n.time.idle }

// AppendControl is Append for commands that change no data.
func (n *Node) AppendControl(commands []byte) {
	if n.Records() {
		n.appendControl(commands)
	}
}

func (n *Node) appendControl(commands []byte) {
	n.append(commands)
	n.time.idle += int64(len(commands))
}

// RequestAcks asks all replicas for an acknowledgement at once.
func (n *Node) RequestAcks() { n.AppendControl(replication.GetAck) }

// noteWrite records that the stream ends in a write.
func (n *Node) noteWrite() { n.time.idle, n.time.lastWrite = 0, n.time.last }

// IsMessage reports whether a command of the stream carries a pub/sub message.
func IsMessage(name []byte) bool { return isNamed(name, "publish") || isNamed(name, "spublish") }

func isControl(name []byte) bool {
	return isNamed(name, "ping") || isNamed(name, "replconf") || isNamed(name, "select") || IsMessage(name)
}

func isNamed(name []byte, want string) bool {
	return len(name) == len(want) && bytes.EqualFold(name, []byte(want))
}
