package servertest

import (
	"github.com/lockstep-db/lockstep/server/disk/diskhealth"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/commit/model"
)

// The commit core and its model disk, for test/sim, which Go does not let import them. These names are as
// internal as what they stand for, and change with it.
type (
	Core        = commit.Core
	CoreOptions = commit.Options
	Session     = commit.Session
	Ticket      = commit.Ticket
	Need        = commit.Need
	Turn        = commit.Turn
	Decisions   = commit.Ready
	RoleChange  = commit.RoleChange
	Purpose     = commit.Purpose
	ModelDisk   = model.Disk
	ModelLog    = model.Log
	Crash       = model.Crash

	DiskJudge       = diskhealth.Judge
	DiskObservation = diskhealth.Observation
)

// Their constructors.
var (
	NewCore      = commit.New
	OpenModelLog = model.Open
)

// Their constants.
const (
	Hold, Stall, Advance, Release, Drop = commit.Hold, commit.Stall, commit.Advance, commit.Release, commit.Drop
	Undecided, Safe                     = commit.Wait, commit.Safe
	Primary, Yielded                    = commit.Primary, commit.Yielded
	NoSnapshot, ForReplicas, ForBase    = commit.NoSnapshot, commit.ForReplicas, commit.ForBase
	ClaimsNothing                       = commit.ClaimsNothing
	Kill, PodLoss, PowerLoss            = model.Kill, model.PodLoss, model.PowerLoss
)
