package instance

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"
)

// ReplicationUser is the user as which instances of a cluster log in at each other. Only
// it can introduce an instance, and so fence another one or extend its lease.
const ReplicationUser = "lockstep-replication"

// ShardUser is the user as which the shards of a set log in at each other. It is not ReplicationUser, so that a replica
// whose primary's address has gone to a pod of another shard cannot follow that one.
const ShardUser = "lockstep-shard"

// DefaultUser is the user of clients that give a password and no name, and of those that
// give neither.
const DefaultUser = "default"

// UsersRequest: from now on these are the users, and there are no others. They are stored,
// so that a restart knows them. Clients stay connected unless their user is gone, or they
// came in without a password and the default user needs one now.
//
// A user whose rules have a mistake keeps the rules that it had, with the new passwords; a
// new one does not come to be. Status.Users names the mistakes.
type UsersRequest struct {
	Epoch     uint64 `json:"epoch"`     // 0 before the first election
	BootID    string `json:"bootID"`    // of the process that is meant
	StatusSeq uint64 `json:"statusSeq"` // the status of it on which this was decided
	// Version names the content (1 to 64 characters). The status repeats it.
	Version string `json:"version"`
	Users   []User `json:"users"`
	// ReplicationPassword is that of ReplicationUser, which is not in Users. The instance
	// logs in with it, and accepts it and the one before.
	ReplicationPassword string `json:"replicationPassword"`
	// ShardPassword is that of ShardUser, which is not in Users either; empty: the cluster is in no set.
	ShardPassword string `json:"shardPassword,omitempty"`
}

// User is somebody who may log in. DefaultUser cannot unless it is among the users.
type User struct {
	Name string `json:"name"`
	// Passwords are SHA-256 hashes, 64 hex digits each; any of them lets the user in.
	Passwords []string `json:"passwords,omitempty"`
	// NoPassword lets the user in with any password, and DefaultUser without logging in. A
	// client of DefaultUser that has given one of Passwords stays connected when this ends.
	NoPassword bool `json:"noPassword,omitempty"`
	// Rules are those of ACL SETUSER about commands, keys, channels and databases.
	Rules []string `json:"rules"`
}

// UsersState is what an instance knows of its users.
type UsersState struct {
	// Version is that of the last UsersRequest; empty when this process has had none, or
	// has not stored it.
	Version string `json:"version,omitempty"`
	// Awaited: nobody can log in, because the instance has never had a UsersRequest.
	Awaited bool `json:"awaited,omitempty"`
	// Open: everybody gets in without a password.
	Open     bool          `json:"open,omitempty"`
	Mistakes []UserMistake `json:"mistakes,omitempty"`
	// Lookups grows when somebody logs in with a password that this process does not know. It
	// may be new, so the operator should look for it.
	Lookups uint64 `json:"lookups,omitempty"`
}

// UserMistake is a rule of a user that this instance could not use.
type UserMistake struct {
	User    string `json:"user"`
	Message string `json:"message"` // in the words of ACL SETUSER
}

// Validate says which field is out of range; nil when none is.
func (r UsersRequest) Validate() error {
	if err := validBasis(r.BootID, r.StatusSeq); err != nil {
		return err
	}
	if len(r.Version) < 1 || len(r.Version) > 64 {
		return fmt.Errorf("version %.80q: want 1 to 64 characters", r.Version)
	}
	if r.ReplicationPassword == "" {
		return fmt.Errorf("replicationPassword is empty: want the password of user %s", ReplicationUser)
	}
	seen := map[string]bool{ReplicationUser: true, ShardUser: r.ShardPassword != ""}
	for i, u := range r.Users {
		if u.Name == "" || strings.ContainsAny(u.Name, " \t\n\v\f\r\x00") {
			return fmt.Errorf("users[%d].name %q: want a name without spaces", i, u.Name)
		}
		if seen[u.Name] {
			return fmt.Errorf("users[%d].name %q: there is another user of that name", i, u.Name)
		}
		seen[u.Name] = true
		for j, hash := range u.Passwords {
			if raw, err := hex.DecodeString(hash); err != nil || len(raw) != 32 || strings.ToLower(hash) != hash {
				return fmt.Errorf("users[%d].passwords[%d]: want a SHA-256 hash, 64 hex digits in lower case", i, j)
			}
		}
	}
	return nil
}

// Users sends a UsersRequest. Servers whose status has no Users do not know it.
func (c *Client) Users(ctx context.Context, r UsersRequest) (*Status, error) {
	return c.post(ctx, PathUsers, r)
}
