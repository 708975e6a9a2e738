// Package test holds what speaks of the whole tree. This file keeps the import
// rules, so that the two halves of the product stay apart and the data path
// stays small.
package test

import (
	"fmt"
	"go/ast"
	"go/token"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const (
	module = "github.com/lockstep-db/lockstep"
	server = module + "/server"
)

// Each rule reads as a sentence: packages below from do not reach never,
// directly or through anything of this module that they import.
var rules = []struct {
	name  string
	from  string // package pattern below the module
	never func(importPath string) bool
	// itself restricts the rule to what the packages import themselves: the
	// contract's types may be used, and its client with them is not called.
	itself bool
	why    string
}{
	{
		name:  "the data plane does not reach Kubernetes",
		from:  "server/...",
		never: below("k8s.io", "sigs.k8s.io"),
		why:   "a server has no access to the Kubernetes API and must start in milliseconds",
	},
	{
		name:  "the server links no cloud SDK",
		from:  "cmd/lockstep-server",
		never: below("gocloud.dev", "github.com/aws", "github.com/Azure/azure-sdk-for-go", "cloud.google.com"),
		why:   "only the archiver has the store's credentials, and the memory for its clients",
	},
	{
		name:  "the operator links no cloud SDK",
		from:  "cmd/lockstep-operator",
		never: below("gocloud.dev", "github.com/aws", "github.com/Azure/azure-sdk-for-go", "cloud.google.com"),
		why:   "only the archiver has the store's credentials, and the memory for its clients",
	},
	{
		name:  "make trial compiles neither Kubernetes nor a cloud SDK",
		from:  "hack/trial",
		never: below("k8s.io", "sigs.k8s.io", "gocloud.dev", "github.com/aws", "github.com/Azure/azure-sdk-for-go", "cloud.google.com"),
		why:   "it is the first thing that a new user builds",
	},
	{
		name:  "the server links no terminal library",
		from:  "cmd/lockstep-server",
		never: below("charm.land", "github.com/charmbracelet"),
		why:   "only the plugin draws on a terminal",
	},
	{
		name:  "the operator links no terminal library",
		from:  "cmd/lockstep-operator",
		never: below("charm.land", "github.com/charmbracelet"),
		why:   "only the plugin draws on a terminal",
	},
	{
		name:  "the archive's decisions link no cloud SDK",
		from:  "internal/archive",
		never: below("gocloud.dev", "github.com/aws", "github.com/Azure/azure-sdk-for-go", "cloud.google.com"),
		why:   "the simulation and the quick tests link them",
	},
	{
		name:  "the rule of lineage is standard library only",
		from:  "internal/lineage",
		never: outsideStandardLibrary,
		why:   "server, operator and archiver must get the same verdict from the same data",
	},
	{
		name:   "the hand-over of slots has neither sockets nor data",
		from:   "server/shard/move",
		never:  below(server, module+"/controllers", "os"),
		itself: true,
		why:    "the simulation must run the same code as the server",
	},
	{
		name:  "the contract with the archiver is standard library only",
		from:  "internal/archive/control",
		never: outsideStandardLibrary,
		why:   "the operator links it",
	},
	{
		name:   "the answers to Sentinel's clients change nothing",
		from:   "server/client/sentinel",
		never:  exactly(server, server+"/replication/link", server+"/replication/role", server+"/data/store"),
		itself: true,
		why:    "they report what the operator has decided; a second party that elects would risk split brain",
	},
	{
		name:  "the server does not import the operator",
		from:  "server/...",
		never: below(module + "/controllers"),
		why:   "they meet in api/instance only",
	},
	{
		name:  "the operator does not import the server",
		from:  "controllers/...",
		never: below(module + "/server"),
		why:   "they meet in api/instance only",
	},
	{
		name:  "the operator's decisions do not reach Kubernetes' machinery",
		from:  "controllers/decide",
		never: below("k8s.io/client-go", "sigs.k8s.io/controller-runtime", module+"/controllers/objects/pki"),
		why:   "they know what was observed and nothing else, and the simulation links them",
	},
	{
		name:   "the operator's decisions talk to nobody and wait for nothing",
		from:   "controllers/decide",
		never:  exactly("context", "net", "net/http", "os", "sync"),
		itself: true,
		why:    "same input, same output: that is what lets tables and the simulation drive them",
	},
	{
		name:   "the failover driver has no goroutines, clients or sockets",
		from:   "controllers/decide/failover",
		never:  either(exactly("context", "net", "net/http", "os", "sync"), below("k8s.io/client-go", "sigs.k8s.io")),
		itself: true,
		why:    "the simulation runs the very code that grants leases and promotes",
	},
	{
		name:   "the failure detector judges evidence, and collects none",
		from:   "controllers/decide/liveness",
		never:  either(exactly("context", "net", "os", "sync"), below("k8s.io", "sigs.k8s.io", module+"/controllers")),
		itself: true,
		why:    "the simulation runs the very code that declares a primary lost",
	},
	{
		name:   "the decisions about a set of shards know no Kubernetes, and talk to nobody",
		from:   "internal/shardset",
		never:  either(below("k8s.io", "sigs.k8s.io", module+"/api/v1alpha1"), exactly("context", "net", "net/http", "os", "sync")),
		itself: true,
		why:    "the simulation and tests with real servers drive them",
	},
	{
		name:   "the decision about a cluster's size talks to nobody, and knows no pod",
		from:   "controllers/decide/sizing",
		never:  either(exactly("context", "net", "os"), below("k8s.io/api", "k8s.io/client-go", "sigs.k8s.io", module+"/controllers")),
		itself: true,
		why:    "the simulation runs the very code that takes an instance out of service",
	},
	{
		name:   "the decisions about consistency checks talk to nobody and wait for nothing",
		from:   "controllers/decide/consistency",
		never:  either(exactly("context", "net", "net/http", "os", "sync"), below("k8s.io/client-go", "sigs.k8s.io", module+"/controllers")),
		itself: true,
		why:    "the simulation runs the very code that replaces a replica's data",
	},
	{
		name:  "the contract between them is standard library only",
		from:  "api/instance",
		never: outsideStandardLibrary,
		why:   "both sides link it",
	},
	{
		name:  "the rule about histories is standard library only, and knows no instance",
		from:  "api/instance/history",
		never: either(outsideStandardLibrary, othersOfThisModule("api/instance/history")),
		why:   "the operator predicts by it what a server will answer, so both must get the same result from the same data",
	},
	{
		name:  "the keyspace is standard library only",
		from:  "server/data/store/...",
		never: outsideStandardLibrary,
		why:   "it knows neither connections nor replication",
	},
	{
		name:  "the Lua machine is standard library only, and knows no server",
		from:  "server/data/lua",
		never: either(outsideStandardLibrary, othersOfThisModule("server/data/lua")),
		why:   "what a script can reach is decided by package script",
	},
	{
		name:  "the reactor is standard library only, and knows no client",
		from:  "server/net/reactor",
		never: either(outsideStandardLibrary, othersOfThisModule("server/net/reactor")),
		why:   "it says what can be read and written; what that means, and in which order, is read in the server's loop",
	},
	{
		name:  "files are replaced by a package that does not know what they hold",
		from:  "server/disk/durable",
		never: either(outsideStandardLibrary, othersOfThisModule("server/disk/durable")),
		why:   "snapshots, roles, settings and users rely on the same promise about a power loss",
	},
	{
		name: "the log on disk knows neither the data nor the server",
		from: "server/disk/aof",
		never: exactly(server, server+"/data/command", server+"/process/config", server+"/replication/link", server+"/net/reactor",
			server+"/data/store"),
		why: "it keeps a stream of bytes, and a test can lose what was not synced",
	},
	{
		name: "what asks a server outside the cluster knows nothing of this one",
		from: "server/replication/origin",
		never: exactly(server, server+"/data/command", server+"/process/config", server+"/replication/link", server+"/net/reactor",
			server+"/data/store"),
		why: "it waits for the network, which the reactor must never do",
	},
	{
		name: "snapshots know neither clients nor commands",
		from: "server/disk/snapshot",
		never: exactly("net/http", server, server+"/data/command", server+"/process/config", server+"/replication/log",
			server+"/data/script"),
		why: "who gets a snapshot, and when one is due, is decided by the server; this package needs a keyspace and a reactor",
	},
	{
		name:  "new data directories are filled without a server",
		from:  "server/disk/seed",
		never: exactly(server, server+"/data/command", server+"/replication/link"),
		why:   "it runs before the server, and beside the one whose files it reads",
	},
	{
		name:  "the judge of data directories knows neither a server nor commands",
		from:  "server/disk/datadir",
		never: exactly(server, server+"/data/command", server+"/process/config", server+"/replication/link"),
		why:   "the start, check and --seed must get the same answer from the same files",
	},
	{
		name:  "telemetry knows neither connections nor replication",
		from:  "server/report/telemetry",
		never: exactly(server, server+"/replication/link", server+"/replication/commit", server+"/net/wire"),
		why:   "it records what commands cost, and decides nothing",
	},
	{
		name:  "what tunes the process knows neither data nor clients",
		from:  "server/process",
		never: exactly(server, server+"/data/command", server+"/process/config", server+"/net/reactor", server+"/data/store"),
		why:   "it is told their sizes",
	},
	{
		name:  "scripts see the server through an interface",
		from:  "server/data/script",
		never: below(server+"/data/command", server+"/data/store", server+"/replication"),
		why:   "the sandbox does not decide what may run",
	},
	{
		name:  "commands see a keyspace, and neither sockets nor files",
		from:  "server/data/command",
		never: exactly("net", "net/http", "os", server, server+"/replication/link", server+"/replication/log", server+"/net/reactor"),
		why:   "the caller knows who asks, what time it is, and what becomes of the effects",
	},
	{
		name:   "users are a value",
		from:   "server/client/acl",
		never:  exactly("net", "os", server+"/data/store", server+"/net/reactor"),
		itself: true,
		why:    "whether a command may run depends on the users and the command, and on nothing else",
	},
	{
		name: "the instance API sees the server through an interface",
		from: "server/report/admin",
		never: exactly(server, server+"/data/command", server+"/replication/link", server+"/replication/log", server+"/net/reactor",
			server+"/data/store"),
		why: "it has to answer while the reactor is busy",
	},
	{
		name:  "settings do not know what they do",
		from:  "server/process/config",
		never: exactly(server, server+"/replication/link", server+"/net/reactor", server+"/data/store"),
		why:   "package server applies them, in one place",
	},
	{
		name:  "values travel between the keyspace and its formats, and nowhere else",
		from:  "server/data/dataset",
		never: exactly("net", "os", server, server+"/data/command", server+"/net/reactor"),
		why:   "snapshots, DUMP, RESTORE and digests must agree about every value",
	},
	{
		name:  "the log in memory is standard library only, and knows neither replicas nor commands",
		from:  "server/replication/log",
		never: either(outsideStandardLibrary, othersOfThisModule("server/replication/log")),
		why:   "it numbers bytes and keeps them for its readers",
	},
	{
		name:  "the snapshot format knows bytes, and no keyspace",
		from:  "server/disk/rdb",
		never: exactly("net", "os", server, server+"/data/command", server+"/net/reactor", server+"/data/store"),
		why:   "tools read snapshots without a server, and its data comes from strangers",
	},
	{
		name:   "a cluster's objects are built without asking anybody",
		from:   "controllers/objects/desired",
		never:  exactly("context", "net/http", "os", "sync"),
		itself: true,
		why:    "the same spec gives the same objects, so that they can be compared",
	},
	{
		name:   "certificates and passwords are values",
		from:   "controllers/objects/pki",
		never:  below("k8s.io", "sigs.k8s.io"),
		itself: true,
		why:    "where they are stored is decided by the operator",
	},
	{
		name:   "whether a password is valid depends on the book and the time",
		from:   "controllers/objects/credentials",
		never:  below("k8s.io", "sigs.k8s.io"),
		itself: true,
		why:    "where it is stored is decided by the operator",
	},
	{
		name:  "the wire format is standard library only",
		from:  "server/net/resp",
		never: outsideStandardLibrary,
		why:   "it knows neither connections nor replication",
	},
	{
		name:  "the replication cores see no sockets and no files",
		from:  "server/replication",
		never: exactly("net", "net/http", "os", "syscall", "golang.org/x/sys/unix"),
		why:   "same input, same output: that is what lets transcripts and the simulation drive them",
	},
	{
		name: "replication's links have no goroutines, files or clocks of their own",
		from: "server/replication/link",
		never: exactly("context", "os", "sync", server+"/net/reactor", server+"/data/store", server+"/data/command",
			server+"/disk/snapshot"),
		itself: true,
		why:    "a Host has the data and may wait; that is what lets the simulation drive several servers on one thread",
	},
	{
		name: "the commit core has no goroutines, files, sockets or data",
		from: "server/replication/commit",
		never: either(exactly("context", "net", "os", "sync", "syscall"), except(below(server),
			"server/disk/aof", "server/process/config", "server/replication", "server/replication/link", "server/replication/role")),
		itself: true,
		why:    "the simulation runs the very code that decides whether a write is safe",
	},
	{
		name:  "slots are standard library only",
		from:  "internal/slots",
		never: either(outsideStandardLibrary, othersOfThisModule("internal/slots")),
		why:   "whoever routes a key must get the same answer as the server",
	},
	{
		name: "admission sees neither connections nor data",
		from: "server/client/admit",
		never: either(exactly("context", "net", "os", "sync", "syscall"), below(server+"/net/reactor", server+"/data/store",
			server+"/process/config", server+"/net/wire")),
		itself: true,
		why:    "same input, same verdict: every entry and the simulation ask the one function",
	},
	{
		name:   "the AOF's disk work knows neither clients nor keys",
		from:   "server/disk/datadir/live",
		never:  exactly("net", server+"/data/command", server+"/data/store", server+"/replication/role", server+"/net/wire"),
		itself: true,
		why:    "it carries out what the commit core queues, and sees the data through an interface",
	},
	{
		name:   "the wire knows neither commands nor whether a write is safe",
		from:   "server/net/wire",
		never:  exactly(server+"/data/command", server+"/replication/commit", server+"/disk/aof"),
		itself: true,
		why:    "it sends what was released, and decides nothing",
	},
	{
		name:   "the role machine sees no sockets",
		from:   "server/replication/role",
		never:  exactly("net", "net/http"),
		itself: true,
		why:    "same input, same output: that is what lets the simulation drive it",
	},
}

func TestImportRules(t *testing.T) {
	for _, rule := range rules {
		t.Run(strings.ReplaceAll(rule.name, " ", "_"), func(t *testing.T) {
			for pkg, imports := range importsBelow(t, rule.from) {
				if rule.itself && pkg != module+"/"+rule.from {
					continue
				}
				for _, path := range imports {
					if rule.never(path) {
						t.Errorf("%s imports %s, but %s: %s", pkg, path, rule.name, rule.why)
					}
				}
			}
		})
	}
}

// The parts know a client through an interface, and changes of keys reach them through package observers alone.
func TestTheServersPartsKnowNeitherSocketsNorEachOther(t *testing.T) {
	parts := []string{
		"client/backpressure", "client/blocked", "client/pause", "client/pubsub", "client/revealed", "client/tracking", "client/watch",
		"data/eviction", "data/expiry", "data/scripts", "net/proxy",
	}
	forbidden := exactly("net", "os", "sync", server+"/net/wire", server+"/client/observers")
	imports := importsBelow(t, "server/...")
	for _, part := range parts {
		if imports[server+"/"+part] == nil {
			t.Errorf("there is no package %s", part)
		}
		for _, path := range imports[server+"/"+part] {
			if slices.Contains(parts, strings.TrimPrefix(path, server+"/")) || forbidden(path) {
				t.Errorf("%s imports %s", part, path)
			}
		}
	}
}

// TestDecisionsReadNoClock covers what an import cannot tell: package time is also where
// moments and durations come from.
func TestDecisionsReadNoClock(t *testing.T) {
	clock := []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"}
	for _, dir := range []string{
		"controllers/decide", "controllers/decide/consistency", "controllers/decide/failover", "controllers/decide/liveness",
		"internal/shardset", "controllers/decide/sizing",
		"server/client/admit", "server/replication/commit",
	} {
		inspect(t, dir, func(n ast.Node, at token.Position) {
			if _, ok := n.(*ast.GoStmt); ok {
				t.Errorf("%s starts a goroutine", at)
			}
			if s, ok := n.(*ast.SelectorExpr); ok && slices.Contains(clock, s.Sel.Name) {
				if pkg, ok := s.X.(*ast.Ident); ok && pkg.Name == "time" {
					t.Errorf("%s uses time.%s; the present is an argument of every decision", at, s.Sel.Name)
				}
			}
		})
	}
}

// importsBelow returns, for each package of this module that the pattern's
// packages reach, what it imports itself; so an error names the file to change
// and not only the far end of a chain. Packages outside the module are not
// followed: their own needs are theirs.
func importsBelow(t *testing.T, pattern string) map[string][]string {
	t.Helper()
	cmd := exec.Command("go", "list", "-deps", "-f", `{{.ImportPath}}{{range .Imports}} {{.}}{{end}}`, "./"+pattern)
	cmd.Dir = ".."
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("list imports of %s: %v\n%s", pattern, err, stderr(err))
	}
	imports := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if len(fields) > 0 && strings.HasPrefix(fields[0], module) {
			imports[fields[0]] = fields[1:]
		}
	}
	if len(imports) == 0 {
		t.Fatalf("no package of the module matches %s; is the rule out of date?", pattern)
	}
	return imports
}

func stderr(err error) string {
	if exit, ok := err.(*exec.ExitError); ok {
		return string(exit.Stderr)
	}
	return fmt.Sprint(err)
}

func below(prefixes ...string) func(string) bool {
	return func(path string) bool {
		for _, p := range prefixes {
			if path == p || strings.HasPrefix(path, p+"/") {
				return true
			}
		}
		return false
	}
}

func exactly(paths ...string) func(string) bool {
	return func(path string) bool {
		for _, p := range paths {
			if path == p {
				return true
			}
		}
		return false
	}
}

// othersOfThisModule holds for all packages of this module but one.
func othersOfThisModule(but string) func(string) bool {
	return func(path string) bool { return below(module)(path) && path != module+"/"+but }
}

// except takes these packages of this module out of a rule.
func except(rule func(string) bool, allowed ...string) func(string) bool {
	return func(path string) bool {
		return rule(path) && !slices.Contains(allowed, strings.TrimPrefix(path, module+"/"))
	}
}

func either(a, b func(string) bool) func(string) bool {
	return func(path string) bool { return a(path) || b(path) }
}

// outsideStandardLibrary holds for import paths whose first element has a dot,
// which is how the go command tells them apart, except for this module's own.
func outsideStandardLibrary(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return strings.Contains(first, ".") && !strings.HasPrefix(path, module)
}
