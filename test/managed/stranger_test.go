package managed

import (
	"crypto/tls"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// A stranger is somebody in the same network without a credential: any other pod. The
// test finds out by itself which ports, commands and requests there are, so that a new one
// cannot be forgotten.
func TestAStrangerCanDoNothingOnAnyPort(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("a"), {Name: "known-user", Passwords: []string{instancetest.Hash("r")}, Rules: []string{"~*", "+get"}}}
	health := servertest.FreePort(t)
	m := c.startProcess("demo-1", "--lockstep-http-port", strconv.Itoa(health))
	m.promote(7, 1)
	client := m.login(t, "a")
	client.Must("OK", "SET", "known-key", "known-value")
	client.Must("OK", "CLIENT", "SETNAME", "known-client")
	before := m.until("the key is counted", func(st *instance.Status) bool { return *st.Keys == 1 })

	_, api, err := net.SplitHostPort(m.api.Address())
	if err != nil {
		t.Fatal(err)
	}
	want := []string{strconv.Itoa(m.Port), api, strconv.Itoa(health)}
	slices.Sort(want)
	if ports := listensAt(t, m.PID()); !slices.Equal(ports, want) {
		t.Errorf("the server listens at %v; this test knows %v", ports, want)
	}
	t.Run("clients", func(t *testing.T) { strangerAtClientPort(t, m, client) })
	t.Run("instance API", func(t *testing.T) { strangerAtAPI(t, c, m.api.Address()) })
	t.Run("health", func(t *testing.T) { strangerAtHealth(t, fmt.Sprint("http://127.0.0.1:", health)) })

	after := m.status()
	if after.Epoch != before.Epoch || after.Writes != instance.WritesAllowed || len(after.Replicas) > 0 ||
		*after.Keys != *before.Keys || after.Users.Version != before.Users.Version || after.Window.CapacityBytes != before.Window.CapacityBytes {
		t.Errorf("a stranger has changed something:\nbefore %s\nafter  %s", spell(before), spell(after))
	}
	client.Must("known-value", "GET", "known-key")
}

// listensAt returns the TCP ports at which a process listens, sorted as text.
func listensAt(t *testing.T, pid int) []string {
	t.Helper()
	own := map[string]bool{}
	open, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	if err != nil {
		t.Fatal(err)
	}
	for _, fd := range open {
		if to, err := os.Readlink(fd); err == nil {
			own[strings.TrimSuffix(strings.TrimPrefix(to, "socket:["), "]")] = true
		}
	}
	var ports []string
	for _, table := range []string{"tcp", "tcp6"} {
		content, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", pid, table))
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range strings.Split(string(content), "\n") {
			const listening = "0A"
			f := strings.Fields(line)
			if len(f) < 10 || f[3] != listening || !own[f[9]] {
				continue
			}
			port, err := strconv.ParseInt(f[1][strings.LastIndexByte(f[1], ':')+1:], 16, 32)
			if err != nil {
				t.Fatal(err)
			}
			ports = append(ports, strconv.FormatInt(port, 10))
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// strangerAtClientPort sends every command that the server has.
func strangerAtClientPort(t *testing.T, m *member, known *servertest.Client) {
	names, ok := known.Do("COMMAND", "LIST").([]any)
	if !ok || len(names) < 200 {
		t.Fatalf("COMMAND LIST: %v", names)
	}
	needNoLogin := map[string]string{"auth": "WRONGPASS", "hello": "NOAUTH", "quit": "OK", "reset": "RESET"}
	for _, name := range names {
		name := fmt.Sprint(name)
		info, ok := known.Do("COMMAND", "INFO", name).([]any)
		if !ok || len(info) != 1 {
			t.Fatalf("COMMAND INFO %s: %v", name, info)
		}
		fields := info[0].([]any)
		arity, subcommands := fields[1].(int64), fields[9].([]any)
		if len(subcommands) > 0 {
			continue // they are listed by themselves
		}
		request := strings.Split(name, "|")
		for len(request) < int(max(arity, -arity)) {
			request = append(request, "1")
		}
		want := "NOAUTH"
		if other := needNoLogin[name]; other != "" {
			want = other
		}
		if name == "hello" {
			request = []string{"hello", "3"}
		}
		if reply := fmt.Sprint(m.Client(t).Do(request...)); !strings.Contains(reply, want) {
			t.Errorf("%v: %s", request, reply)
		}
	}
	// An application has a password, and is no instance all the same.
	id := strings.Repeat("ab", 20)
	if reply := known.Do("REPLCONF", "lockstep-hello", "8", id); !refused(reply, "NOPERM") {
		t.Errorf("a client that would fence the primary: %v", reply)
	}
	if reply := known.Do("REPLCONF", "lockstep-client", "a", "0", "2", "0", "", "", "", "1000"); !refused(reply, "NOPERM") {
		t.Errorf("a client passes for another one: %v", reply)
	}
}

// strangerAtAPI sends every request of the instance API.
func strangerAtAPI(t *testing.T, c *cluster, address string) {
	asServer, err := instance.ClientTLS(c.authority.Server(), instancetest.Name)
	if err != nil {
		t.Fatal(err)
	}
	unnamed := c.authority.ClientTLS()
	unnamed.Certificates = nil
	paths := served(t, "api.go")
	if _, ok := paths[instance.PathFence]; !ok || len(paths) < 10 {
		t.Fatalf("the instance API has only %v", paths)
	}
	strangers := map[string]*tls.Config{
		"without a certificate": unnamed, "of another cluster": instancetest.New(t).ClientTLS(), "with the certificate of an instance": asServer,
	}
	for who, config := range strangers {
		config.InsecureSkipVerify = true // a stranger does not care whom it attacks
		caller := http.Client{Transport: &http.Transport{TLSClientConfig: config}}
		for path := range paths {
			for _, method := range []string{http.MethodGet, http.MethodPost} {
				request, err := http.NewRequestWithContext(t.Context(), method, "https://"+address+path, strings.NewReader(`{"epoch":9}`))
				if err != nil {
					t.Fatal(err)
				}
				if answer, err := caller.Do(request); err == nil {
					_ = answer.Body.Close()
					t.Errorf("%s %s %s: %s", method, path, who, answer.Status)
				}
			}
		}
		caller.CloseIdleConnections()
	}
}

// served are the paths that a file of package admin registers, by the method if it names one.
func served(t *testing.T, file string) map[string]string {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), "../../server/report/admin/"+file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	named, paths := pathConstants(t), map[string]string{}
	ast.Inspect(parsed, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || method.Sel.Name != "Handle" && method.Sel.Name != "HandleFunc" {
			return true
		}
		pattern := ""
		switch arg := call.Args[0].(type) {
		case *ast.BasicLit:
			pattern = arg.Value
		case *ast.SelectorExpr:
			pattern = named[arg.Sel.Name]
		}
		text, err := strconv.Unquote(pattern)
		if err != nil {
			t.Fatalf("%s registers a path that this test cannot read: %v", file, err)
		}
		verb, path, hasVerb := strings.Cut(text, " ")
		if !hasVerb {
			verb, path = "", text
		}
		paths[path] = verb
		return true
	})
	return paths
}

// pathConstants are the constants of package instance, as they are spelled there.
func pathConstants(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob("../../api/instance/*.go")
	if err != nil {
		t.Fatal(err)
	}
	spelled := map[string]string{}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if v, ok := n.(*ast.ValueSpec); ok && len(v.Values) == 1 {
				if text, ok := v.Values[0].(*ast.BasicLit); ok {
					spelled[v.Names[0].Name] = text.Value
				}
			}
			return true
		})
	}
	return spelled
}

// strangerAtHealth reads what the kubelet and Prometheus read: health and numbers.
func strangerAtHealth(t *testing.T, url string) {
	known := map[string]int{"/livez": 200, "/readyz": 200, "/metrics": 200, "/": 404, "/debug/pprof/": 404, instance.PathStatus: 404}
	for path, method := range served(t, "health.go") {
		if known[path] != http.StatusOK || method != http.MethodGet {
			t.Errorf("%s %s is served to everybody, and this test does not know it", method, path)
		}
	}
	for path, status := range known {
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			request, err := http.NewRequestWithContext(t.Context(), method, url+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			answer, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(answer.Body)
			_ = answer.Body.Close()
			if err != nil {
				t.Fatal(err)
			}
			if method == http.MethodGet && answer.StatusCode != status || method == http.MethodPost && answer.StatusCode < 400 {
				t.Errorf("%s %s: %s", method, path, answer.Status)
			}
			if strings.Contains(string(body), "known-") {
				t.Errorf("%s %s names a key, a user or a client:\n%s", method, path, body)
			}
		}
	}
}
