// Package needs finds what the applications of a Redis or Valkey rely on, and replication does not carry: directives and
// users. The trial, lockstep-copy -check and the cutover all ask and compare here, so that they cannot disagree.
//
// It opens no connection, and changes nothing at the source. Only Needs.Hashes gives the hashes of passwords away.
package needs

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// ErrRefused marks an error of Ask that is the source's own reply, so that the connection can be used further.
var ErrRefused = errors.New("the source refuses the command")

// Ask sends a command to the source, and returns the words of the reply.
type Ask func(words ...string) ([]string, error)

// Permissions are the ACL rules with which Read sees everything.
const Permissions = "+info +config|get +acl|list"

// CutoverPermissions are what a cutover needs beyond them, and beyond replication.
const CutoverPermissions = "+client +config|set"

// Options is what no server tells about its clients.
const Options = "the options of commands, which no server counts: docs/reference/differences.md lists what differs"

// Needs is what a source has shown.
type Needs struct {
	// Settings has the directives that matter to applications, spelled as Lockstep takes them. One that is missing is unknown.
	Settings  map[string]string `json:"settings,omitempty"`
	Maxmemory int64             `json:"maxmemory,omitempty"` // bytes; 0: none, or unknown
	Users     []User            `json:"users,omitempty"`
	Unseen    []string          `json:"unseen,omitempty"` // what the source has refused to show, each with its remedy
	Open      bool              `json:"open,omitempty"`   // the default user needs no password

	defaultHashes []string // of the default user, who is among Users only with other rules than the standard ones
}

// Read asks the source. What it refuses to show is no error, but is listed in Unseen.
func Read(ask Ask) (Needs, error) {
	n := Needs{Settings: map[string]string{}}
	for _, read := range []func(Ask) error{n.readMemory, n.readSettings, n.readUsers} {
		if err := read(ask); err != nil {
			return n, fmt.Errorf("ask for the source's settings and users: %w", err)
		}
	}
	return n, nil
}

// readMemory finds the eviction policy in INFO, which also managed services answer.
func (n *Needs) readMemory(ask Ask) error {
	reply, err := ask("INFO", "memory")
	if errors.Is(err, ErrRefused) {
		return nil // readSettings finds the policy too, or lists it as unseen
	}
	for line := range strings.Lines(strings.Join(reply, "")) {
		switch name, value, _ := strings.Cut(strings.TrimSpace(line), ":"); name {
		case "maxmemory_policy":
			n.Settings[policy] = value
		case "maxmemory":
			n.Maxmemory, _ = strconv.ParseInt(value, 10, 64)
		}
	}
	return err
}

// CacheBytes is how far the data grows before the source evicts keys; 0 if it never does.
func (n Needs) CacheBytes() int64 {
	if n.Settings[policy] == "noeviction" {
		return 0
	}
	return n.Maxmemory
}

// Cluster is the side that takes over.
type Cluster struct {
	Directives map[string]string // as CONFIG GET has them
	// User compares a user of the cluster with rules; exists is false if there is none of that name.
	User func(name, rules string) (exists, sameRules bool, hashes []string)
}

// Differences names what would give applications other results in the cluster, each with its remedy.
func (n Needs) Differences(c Cluster) (all []string) {
	for _, s := range settings {
		theirs, known := n.Settings[s.name]
		// Such a source was never full, so a policy in the cluster's spec takes the place of none.
		isUnused := s.name == policy && theirs == s.standard && n.Maxmemory == 0
		if ours := c.Directives[s.name]; known && !isUnused && s.changesResults && !s.serves(ours, theirs) {
			all = append(all, fmt.Sprintf("%s is %.60q there and %.60q here: set it in spec.config", s.name, theirs, ours))
		}
	}
	return append(all, n.userDifferences(c)...)
}
