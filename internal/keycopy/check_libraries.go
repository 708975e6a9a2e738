package keycopy

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/script"
)

// scriptRedisVersion is what the server tells scripts by default. A test compares the two.
const scriptRedisVersion = "7.4.0"

// loadPatience is ten times what a server allows a library to load in, because this machine may be slower.
const loadPatience = 5 * time.Second

var luaShebang = regexp.MustCompile(`^#!(?i:lua)[ \t]`)

// checkLibraries loads the function libraries of a server as Lockstep would. A replica refuses a whole snapshot
// for one library that does not load.
func (c *checker) checkLibraries(ctx context.Context, shard *end) error {
	libraries, refusal, err := shard.libraries(ctx)
	if refusal != nil {
		c.report.unchecked("the function libraries of %v: allow +function|list (%v)", shard, refusal)
	}
	for _, library := range libraries {
		c.checkLibrary(library.Code)
	}
	return err
}

func (c *checker) checkLibrary(source string) {
	library := Library{Name: nameOfLibrary(source), Err: errors.New("it is not written in Lua")}
	if slices.ContainsFunc(c.report.Libraries, func(l Library) bool { return l.Name == library.Name && l.Err != nil }) {
		return // each shard has it
	}
	if luaShebang.MatchString(source) {
		versions := script.Versions{Redis: scriptRedisVersion, Server: instance.Version, Name: "lockstep"}
		host := loadingHost{deadline: time.Now().Add(loadPatience)}
		_, library.Err = script.NewLibraries(host, versions).LoadLibrary(library.Name, source)
	}
	if library.Err != nil {
		c.report.Libraries = append(c.report.Libraries, library)
	}
}

// loadingHost is the server for a library that loads. Such code can only log and register functions, so the other
// methods of the embedded interface are never called.
type loadingHost struct {
	script.Host
	deadline time.Time
}

func (loadingHost) Log(int, string) {}

func (h loadingHost) Interrupt() string {
	if time.Now().After(h.deadline) {
		return "FUNCTION LOAD timeout"
	}
	return ""
}
