package check

import (
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// heed reports what a start would say of files that are whole.
func (c *checker) heed(path, warning string, refusal error) {
	if warning != "" {
		c.tell(path, "a start warns: %s", warning)
	}
	if refusal != nil {
		c.faults++
		c.tell(path, "A START FAILS: %v", refusal)
	}
}

// try loads data as a start does, or says what remains unknown without that.
func (c *checker) try(path string, load func() (server.Trial, error)) {
	if !c.load || c.inUse { // in a server's container a second copy of the data could get the server killed
		c.tell(path, "not examined: whether its values and functions load and its commands succeed. That is tried when no server uses the files, and without --no-load")
		return
	}
	switch trial, err := load(); {
	case err != nil:
		c.heed(path, "", err)
	case trial.Databases > config.Default().Databases:
		c.tell(path, "a start loads %s, if the directive databases is at least %d", human.Count(trial.Keys, "key", "keys"), trial.Databases)
	default:
		c.tell(path, "a start loads %s", human.Count(trial.Keys, "key", "keys"))
	}
}
