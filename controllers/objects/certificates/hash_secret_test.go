package certificates

import (
	"bytes"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

func TestTheHashSecretOutlastsARenewalAndTheLossOfItsSecret(t *testing.T) {
	authority, renewed := map[string][]byte{"a": []byte("certificate"), "b": []byte("key")}, map[string][]byte{"b": []byte("other")}
	first := hashSecret(nil, authority)
	if !bytes.Equal(hashSecret(nil, authority), first) {
		t.Error("it is not the same again")
	}
	if !bytes.Equal(hashSecret(map[string][]byte{instance.HashSecretFile: first}, renewed), first) {
		t.Error("a renewal has changed it")
	}
	if bytes.Equal(hashSecret(nil, renewed), first) {
		t.Error("another cluster has the same")
	}
}
