package resp

import (
	"bytes"
	"runtime"
	"slices"
	"testing"
)

// manyArguments are those of a batch job's DEL.
var manyArguments = slices.Repeat([][]byte{[]byte("key")}, 200_000)

func TestManyShortArgumentsAreStreamedInParts(t *testing.T) {
	var got []byte
	rest := StreamCommand(nil, func(p []byte) { got = append(got, p...) }, manyArguments...)
	if !bytes.Equal(append(got, rest...), AppendCommand(nil, manyArguments...)) {
		t.Error("the command is not what AppendCommand makes of it")
	}
	if cap(rest) > 2*longArgument {
		t.Errorf("the buffer has grown to %d bytes", cap(rest))
	}
}

func TestManyArgumentsLeaveLittleGarbageInTheParser(t *testing.T) {
	var p Parser
	var before, after runtime.MemStats
	request := AppendCommand(nil, manyArguments...)
	runtime.ReadMemStats(&before)
	args, _, err := p.Next(request)
	runtime.ReadMemStats(&after)
	if err != nil || len(args) != len(manyArguments) {
		t.Fatalf("%d arguments, %v", len(args), err)
	}
	// A slice (with the race detector, slices.Grow makes two), a span, and up to two spans in the lists that were outgrown.
	const most = 2*24 + 3*16
	if each := int(after.TotalAlloc-before.TotalAlloc) / len(args); each > most {
		t.Errorf("an argument took %d bytes; want %d at most", each, most)
	}
}
