package archive_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/cloud"
)

// rclone 1.73, the quick start's store, lists objects by their age. The parts of a base are uploaded in parallel,
// so a part seemed to be missing whenever a later one had overtaken it.
func TestAStoreThatListsByAgeIsReadInTheOrderOfKeys(t *testing.T) {
	store := &fakeS3{intercept: func(w http.ResponseWriter, _ *http.Request) bool {
		fmt.Fprint(w, "<ListBucketResult>")
		for second, key := range []string{"a/1", "a/3", "a/0", "a/2"} {
			const object = "<Contents><Key>%s</Key><Size>1</Size><LastModified>2026-01-01T00:00:0%dZ</LastModified></Contents>"
			fmt.Fprintf(w, object, key, second)
		}
		fmt.Fprint(w, "</ListBucketResult>")
		return true
	}}
	l := store.start(t)
	for name, value := range l.env {
		t.Setenv(name, value)
	}
	b, err := cloud.Open(t.Context(), l.url, cloud.Options{})
	must(t, err)
	defer b.Close()
	var listed []string
	for key, err := range b.List(t.Context(), bucket.Query{Folder: "a/", Before: "a/3"}) {
		must(t, err)
		listed = append(listed, key)
	}
	if want := []string{"a/0", "a/1", "a/2"}; !slices.Equal(listed, want) {
		t.Errorf("got %q, want %q", listed, want)
	}
}
