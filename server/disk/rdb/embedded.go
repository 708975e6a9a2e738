package rdb

import (
	"bytes"
	"encoding/binary"
	"io"
)

// The commands by which the keys of a slot arrive at a shard. They are in its replication stream, AOF and archive.
// Their arguments, joined, are a small file with entries and notes of database 0. In place of an idle time an entry
// has the access bits of its key, which do not depend on when the command is executed.
const (
	KeysCommand   = "lockstep-keys"   // each entry replaces its key
	ExtendCommand = "lockstep-extend" // each entry is a piece of a stream
)

// Embed ends a file that begins with AppendHeader, and returns one of these commands for it.
func Embed(command string, file []byte) (args [][]byte) {
	file = AppendEOF(file, Checksum(0, file))
	args = [][]byte{[]byte(command)}
	for ; len(file) > MaxString; file = file[MaxString/2:] { // one entry of a stream can be longer than any argument
		args = append(args, file[:MaxString/2])
	}
	return append(args, file)
}

// Embedded returns the file of such a command. It compares the checksum first, so that
// nothing of a damaged one is applied. The error is ErrChecksum.
func Embedded(args [][]byte) (io.Reader, error) {
	const sumSize = 8
	last := args[len(args)-1]
	if len(args) < 2 || len(last) < sumSize {
		return nil, ErrChecksum
	}
	var (
		sum   uint64
		parts []io.Reader
	)
	for _, part := range args[1 : len(args)-1] {
		sum, parts = Checksum(sum, part), append(parts, bytes.NewReader(part))
	}
	if end := len(last) - sumSize; Checksum(sum, last[:end]) != binary.LittleEndian.Uint64(last[end:]) {
		return nil, ErrChecksum
	}
	return io.MultiReader(append(parts, bytes.NewReader(last))...), nil
}
