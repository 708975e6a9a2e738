package decide

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	databasesDirective = "databases"
	defaultDatabases   = 16
)

// TooFewDatabases says why a server with the spec's directives could not load the data; empty when no reason is known.
func TooFewDatabases(c *v1alpha1.LockstepCluster, views map[string]View) string {
	databases, valid := databasesIn(c.Spec.Config)
	if !valid {
		return "" // the parser of directives reports that
	}
	highest := 0
	for _, view := range views {
		highest = max(highest, highestDatabase(view))
	}
	if highest == 0 || highest < databases {
		return ""
	}
	return fmt.Sprintf("spec.config: databases is %d, and database %d has keys: move or delete those keys, or set databases to %d or more",
		databases, highest, highest+1)
}

// AcceptedConfig returns the directives to store as accepted, for a spec in which no mistake is known.
//
// A lower number of databases is accepted only once the primary runs with that number. Until then clients can write to
// the other databases, and the status that tells of such a write may be on its way. Meanwhile the spec differs from the
// accepted one, so every reconcile checks the spec again, and a lost pod can come back with the earlier number.
func AcceptedConfig(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) map[string]v1alpha1.DirectiveValue {
	if c.Status.Accepted == nil {
		return c.Spec.Config
	}
	earlier, _ := databasesIn(c.Status.Accepted.Config)
	wanted, valid := databasesIn(c.Spec.Config)
	if !valid || wanted >= earlier {
		return c.Spec.Config
	}
	if fs := newFacts(c, obs, now); fs.primaryActs() && fs.primary.View.Status.Databases <= wanted {
		return c.Spec.Config
	}
	config := map[string]v1alpha1.DirectiveValue{}
	maps.Copy(config, c.Spec.Config)
	delete(config, databasesDirective)
	if text, stated := c.Status.Accepted.Config[databasesDirective]; stated {
		config[databasesDirective] = text
	}
	return config
}

// databasesIn returns the number of databases that a server with these directives has.
func databasesIn(config map[string]v1alpha1.DirectiveValue) (databases int, valid bool) {
	text, stated := config[databasesDirective]
	if !stated {
		return defaultDatabases, true
	}
	databases, err := strconv.Atoi(strings.Trim(string(text), ` "'`))
	return databases, err == nil
}

// highestDatabase returns the last database in which an instance has keys. A server without a role may have yet to load
// or restore its data, so the keys of the previous process count too.
func highestDatabase(view View) int {
	switch {
	case view.Status == nil:
		return 0
	case view.Status.Role == instance.RoleUnassigned && view.LastBoot != nil:
		return max(view.Status.HighestDatabase, view.LastBoot.HighestDatabase)
	}
	return view.Status.HighestDatabase
}
