package server

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/process/config"
)

func (s *Server) cmdConfigRewrite(call *command.Call) {
	s.users.PrepareRewrite()
	now := *s.config // a later CONFIG SET changes the other one
	s.withFiles(call, now.Rewrite, func(err error) command.ReplyError {
		switch {
		case err == nil:
			s.log.Noticef("CONFIG REWRITE executed with success.")
			return ""
		case now.Managed && errors.Is(err, syscall.EROFS):
			return errConfigDeclared
		case !errors.Is(err, config.ErrNoFile):
			s.log.Warningf("CONFIG REWRITE failed: %v", err)
			err = fmt.Errorf("Rewriting config file: %w", err) //nolint:staticcheck // Redis' text
		}
		return command.ReplyError("ERR " + err.Error())
	})
}

// errLogStays refuses another dir, in which the next start would find no log.
var errLogStays = errors.New("the append-only file is in use in the present directory: set appendonly to no first, and to yes again afterwards")

// changeFiles returns a function that has the server use the files to which changed directives lead, or why
// it cannot use them. c has sent the CONFIG SET, and awaitsFiles has read them for it.
func (s *Server) changeFiles(c *conn, next *config.Config, changed []string) (use func(), err error) {
	if filepath.Clean(next.Dir) != filepath.Clean(s.config.Dir) && s.aof.UsesFiles() {
		return nil, &config.SetError{Name: "dir", Err: errLogStays}
	}
	var certificates certificatesFound
	var dataFile *dataFileFound // nil: it stays
	for _, need := range configNeeds(next, changed, s.dataFile.LockedPath()) {
		found, err := c.file(need)
		about := movesDataFile
		if _, encrypts := need.(certificatesNeeded); encrypts {
			about = isTLS
			if err != nil {
				s.log.Warningf("Failed to configure TLS: %v", err)
				err = errTLSUpdate
			}
		}
		if err != nil {
			return nil, &config.SetError{Name: changed[slices.IndexFunc(changed, about)], Err: err}
		}
		switch found := found.(type) {
		case certificatesFound:
			certificates = found
		case dataFileFound:
			dataFile = &found
		}
	}
	return func() {
		if slices.ContainsFunc(changed, isTLS) {
			s.tls.Use(certificates.set)
		}
		if dataFile != nil {
			_ = s.dataFile.Locked(dataFile.lock.Share(), dataFile.err) // another server does not hold it
		}
	}, nil
}
