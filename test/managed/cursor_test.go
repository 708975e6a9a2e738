package managed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// As after a restore or an upgrade, the instances' data comes with other secrets, or with none.
func TestInstancesOrderKeysByTheOperatorsSecretWhereverTheirDataIsFrom(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	if err := os.WriteFile(filepath.Join(filepath.Dir(c.Files.Key), instance.HashSecretFile), []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	var pages []string
	for _, name := range []string{"demo-1", "demo-2"} {
		earlier := servertest.Start(t, "--enable-debug-command", "yes")
		earlier.Client(t).Must("OK", "DEBUG", "POPULATE", "1000")
		earlier.Client(t).Must("OK", "SAVE")
		earlier.Stop(t)
		m := c.start(name, "--dir", earlier.Dir)
		m.promote(1, 1)
		client := m.Client(t)
		page := client.Do("SCAN", "0", "COUNT", "100").([]any)
		keys := page[1].([]any)
		slices.SortFunc(keys, func(a, b any) int { return strings.Compare(a.(string), b.(string)) }) // a bucket has no order
		pages = append(pages, fmt.Sprint(page))

		client.Must("OK", "SAVE")
		file, err := os.ReadFile(filepath.Join(earlier.Dir, "dump.rdb"))
		if err != nil || strings.Contains(string(file), "hash-secret") {
			t.Errorf("the cluster's secret is in its snapshot (%v)", err)
		}
	}
	if pages[0] != pages[1] || !strings.Contains(pages[0], "key:") {
		t.Errorf("the first pages are %q", pages)
	}
}
