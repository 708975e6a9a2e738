package resp

import (
	"bytes"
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
