package server

import (
	"errors"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// ExitStatus returns the status with which a process should end whose server has failed with err, and the error to show.
// An operator replaces the pod of a server whose volume has to be mounted again.
func ExitStatus(err error, cfg *config.Config) (int, error) {
	err = diskio.Explain(err, cfg.Dir)
	if cfg.Managed && errors.Is(err, diskio.ErrShutDown) {
		return instance.ExitVolumeShutDown, err
	}
	return 1, err
}
