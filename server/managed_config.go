package server

import (
	"fmt"
	"os"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/process/declared"
)

// errConfigDeclared answers a CONFIG REWRITE that has failed on the read-only file of a pod.
const errConfigDeclared command.ReplyError = "ERR The operator of this cluster writes the configuration file. To keep a change, put it into spec.config of the LockstepCluster."

// declaredAtStart is the configuration that the operator has declared by the file that the server starts with.
func declaredAtStart(running *config.Config) *declared.Config {
	file, _ := os.ReadFile(running.File()) // without one, the defaults are what was declared
	return declared.New(string(file), running)
}

// reconfigure applies the operator's new configuration file.
func (s *Server) reconfigure(r instance.ConfigRequest) *instance.Error {
	s.followContainer() // a resize of the pod changes the file
	if r.BootID != s.runID || !s.managed.declared.Declare(r, s.setDeclared) {
		return &instance.Error{Code: instance.CodeOutdated, Message: fmt.Sprintf(
			"this was decided on status %d of process %s; this is process %s, or it has had a newer configuration", r.StatusSeq, r.BootID, s.runID)}
	}
	s.aof.BoundReplay(r.Replay)
	return nil
}

// setDeclared changes a directive that leads to no file.
func (s *Server) setDeclared(p config.Pair) error {
	next, changed, err := s.config.Set([]config.Pair{p}, false)
	if err == nil {
		err = s.switchConfig(next, changed)
	}
	if err != nil {
		s.log.Noticef("The operator's change of %s waits for a restart: %v", p.Name, err)
		return err
	}
	s.log.Noticef("The operator has changed %s", p.Name)
	return nil
}

// learnZone takes the zone of the pod's node, which nobody knows yet when the configuration file is written.
func (s *Server) learnZone(zone string) {
	s.managed.declared.Supply(config.Pair{Name: "availability-zone", Value: zone}, s.setDeclared)
}
