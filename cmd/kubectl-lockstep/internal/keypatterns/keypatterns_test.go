package keypatterns

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// family makes names from a template, in which N stands for a number, and U for a UUID.
func family(random *rand.Rand, template string, count int, size float64) (samples []Sample) {
	for range count {
		uuid := fmt.Sprintf("%08x-%04x-4%03x-%012x", random.Uint32(), random.IntN(1<<16), random.IntN(1<<12), random.Int64N(1<<48))
		name := strings.NewReplacer("N", fmt.Sprint(random.IntN(1e6)), "U", uuid).Replace(template)
		samples = append(samples, Sample{Name: name, Keys: 1, Bytes: size})
	}
	return samples
}

func TestPatternsAreThoseThatAPersonWouldWrite(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	some := func(template string) []Sample { return family(random, template, 300, 100) }
	var tenants, people []Sample
	for range 3 {
		tenants = append(tenants, some(family(random, "tenant:U", 1, 0)[0].Name+":order:N")...)
	}
	for i := range 26 {
		people = append(people, family(random, fmt.Sprintf("inbox:%cnna:N", 'a'+i), 20, 100)...)
	}
	for name, tt := range map[string]struct {
		samples []Sample
		want    string
	}{
		"the more specific comes first": {slices.Concat(some("user:N"), some("user:N:cart")), "user:*:cart user:*"},
		"a UUID is one wildcard":        {some("celery-task-meta-U"), "celery-task-meta-*"},
		"wildcards at the end are one":  {some("rate:N:N:N"), "rate:*"},
		"a shared ID does not stay":     {tenants, "tenant:*:order:*"},
		"nor does a date or an address": {slices.Concat(some("stats:2026-01-05:N"), some("ip:10.0.0.N")), "stats:* ip:*"},
		"nor do many people's names":    {people, "inbox:*"},
		"a version stays":               {slices.Concat(some(":1:views.N"), some("api/v2/N")), ":1:views.* api/v2/*"},
		"a number may follow a word":    {some("userN"), "user*"},
		"a hash tag may come first":     {some("{N}:profile"), "*:profile"},
		"names with nothing in common":  {some("U"), ""},
		"glob characters are escaped":   {some(`a[*]?\:N`), `a\[\*\]\?\\:*`},
		"few keys with most bytes are seen": {slices.Concat(family(random, "s:N", 4000, 10), family(random, "report:N", 3, 1e6)),
			"report:* s:*"},
	} {
		if got := strings.Join(Learn(tt.samples, keymetrics.MaxGroups), " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func mustBeUsable(t *testing.T, samples []Sample) {
	t.Helper()
	globs := Learn(samples, keymetrics.MaxGroups)
	if err := keymetrics.CheckGroups(globs); err != nil {
		t.Fatal(err)
	}
	for _, glob := range globs {
		if !slices.ContainsFunc(samples, func(s Sample) bool { return command.Match([]byte(glob), []byte(s.Name)) }) {
			t.Fatalf("%q matches none of %v", glob, samples)
		}
	}
}

func FuzzEveryPatternMatchesASampledName(f *testing.F) {
	f.Add("a:N:b c-U \xff*[:N " + strings.Repeat("long", 60) + ":N " + strings.Repeat("a:", 40) + "N " + strings.Repeat("*:", 100) + "N")
	f.Fuzz(func(t *testing.T, templates string) {
		random := rand.New(rand.NewPCG(1, 2))
		var samples []Sample
		for template := range strings.SplitSeq(templates[:min(len(templates), 2000)], " ") {
			samples = append(samples, family(random, template, 10, 1)...)
		}
		mustBeUsable(t, samples)
	})
}

func TestRandomNamesGiveUsablePatterns(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		var samples []Sample
		for range 1 + random.IntN(100) {
			template := make([]byte, random.IntN(12))
			for i := range template {
				const alphabet = "abNU1:::/-_*[\\\xff"
				template[i] = alphabet[random.IntN(len(alphabet))]
			}
			samples = append(samples, family(random, string(template), 1+random.IntN(15), float64(random.IntN(1000)))...)
		}
		mustBeUsable(t, samples)
	}
}

// The files list the size and name of every key that a real application has left on a server: BullMQ 6.7.0 with plain jobs,
// logs, UUIDs as job IDs and flows; asynq 0.26.0 with two queues and unique tasks; Celery 5.2.6, on redis-py, with groups.
func TestTheKeysOfRealApplications(t *testing.T) {
	for file, want := range map[string]string{
		"bullmq.txt": "bull:mail:* bull:mail:*:logs bull:parts:* bull:reports:* bull:reports:*:dependencies bull:resize-images:*",
		"asynq.txt": "asynq:* asynq:{critical}:* asynq:{critical}:t:* asynq:{critical}:unique:email:deliver:* " +
			"asynq:{default}:* asynq:{default}:t:* asynq:{default}:unique:email:deliver:*",
		"celery.txt": "celery-task-meta-* celery-taskset-meta-*",
	} {
		text, err := os.ReadFile(filepath.Join("testdata", file))
		if err != nil {
			t.Fatal(err)
		}
		var samples []Sample
		for line := range strings.Lines(string(text)) {
			s := Sample{Keys: 1}
			if _, err := fmt.Sscan(line, &s.Bytes, &s.Name); err != nil {
				t.Fatal(err)
			}
			samples = append(samples, s)
		}
		if got := strings.Join(slices.Sorted(slices.Values(Learn(samples, keymetrics.MaxGroups))), " "); got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}
