package server

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/backpressure"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/setaside"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/process/declared"
	"github.com/lockstep-db/lockstep/server/replication/relay"
	"github.com/lockstep-db/lockstep/server/replication/role"
	"github.com/lockstep-db/lockstep/server/report/keystats"
	"github.com/lockstep-db/lockstep/server/shard"
	"github.com/lockstep-db/lockstep/server/shard/transfer"
)

var (
	errManagedReplicaOf = errors.New("replicaof is set, but lockstep-managed is yes: the operator says whom to follow; remove the directive")
	errManagedUsers     = errors.New("requirepass, user or aclfile is set, but lockstep-managed is yes: the operator says who may log in; remove the directive")
	errNoCertificates   = errors.New("lockstep-managed is yes, but lockstep-api-cert-file, lockstep-api-key-file or lockstep-api-ca-file is not set: the operator is talked to with mutual TLS only")
)

// defaultHTTPPort is where a managed server serves health and metrics.
const defaultHTTPPort = 8080

// managedState is the server's role under an operator, and the status that it publishes.
// A server without an operator has no ledger and no machine, but publishes a status for
// health checks and metrics in the same way.
type managedState struct {
	// Fixed once initManaged has run.
	ledger *role.Ledger     // nil: not managed; safe for concurrent use
	copies *setaside.Keeper // nil: not managed; for the reactor alone
	tls    *tls.Config

	// Shared.
	board statusBoard
	beat  atomic.Int64 // nanoseconds on the server's clock, by when the reactor is to publish again

	// Owned by the reactor.
	machine *role.Machine // the core's, for reading; nil: not managed
	users   toldUsers
	// backpressure delays writes while the operator can still raise maxmemory. Without an operator it delays nothing.
	backpressure *backpressure.Gate
	keyStats     *keystats.Stats  // also without an operator
	declared     *declared.Config // nil: not managed, or not started
	pending      *reactor.Timer   // a publication that is due
	published    time.Duration
	leaseEnd     *reactor.Timer // when the lease ends unless it is renewed
	refusal      toldRefusal
	relay        *relay.Relay
	node         *shard.Node // becomes Server.shard when the server has slots
	// serviceLagsUntil is on the clock: see mayBeByService.
	serviceLagsUntil time.Duration
	lateClients      lateClients
	lastCopyFor      time.Duration // instance.PromoteRequest.LastCopyMillis; 0: a volume outlives the pod
	mover            *transfer.Mover
	slotFloor        slots.Position // of the last PromoteRequest
	growth           growth
	seq              uint64 // of statuses, when there is no machine

	// What startManaged began and stopManaged ends.
	alive    context.Context
	stop     context.CancelFunc
	running  sync.WaitGroup
	apiAddr  net.Addr // nil: not served
	httpAddr net.Addr
}

// initManaged reads the stored state of this instance. The server does not start with one
// that it cannot read.
func (s *Server) initManaged() error {
	m := &s.managed
	m.board.init()
	if !s.config.Managed {
		return nil
	}
	if s.config.ReplicaOf != nil {
		return errManagedReplicaOf
	}
	if s.config.Requirepass != "" || s.config.ACLFile != "" || len(s.config.Users) > 0 {
		return errManagedUsers
	}
	files := instance.Files{Cert: s.config.APICertFile, Key: s.config.APIKeyFile, CA: s.config.APICAFile}
	if files.Cert == "" || files.Key == "" || files.CA == "" {
		return errNoCertificates
	}
	var err error
	if m.tls, err = instance.ServerTLS(files, func(err error) {
		s.log.Warningf("Instance API: the certificates in use stay in use: %v", err)
	}); err != nil {
		return err
	}
	file, kept, err := role.OpenFile(s.config.Dir, s.config.InstanceName, randomID)
	if err != nil {
		return err
	}
	if file.CopyOf != "" {
		s.log.Noticef("The data directory is a copy of that of %s, so this instance gets an ID of its own", file.CopyOf)
	}
	m.ledger = role.NewLedger(kept, file)
	m.copies = setaside.Open(partsHost{linkHost{s}}, s.log, s.config.Dir, kept.InstanceID, file.CopyOf != "")
	s.log.Noticef("Instance %s of cluster %s starts unassigned; the highest epoch it has obeyed is %d", kept.InstanceID, s.config.Cluster, kept.Epoch)
	return nil
}

// clusterHashSecret is known before any data is loaded, so instances agree also if their data is from a backup or an earlier
// version. It is zero without an operator, or under one of an earlier version.
func clusterHashSecret(cfg *config.Config) (secret store.HashSecret, _ error) {
	if !cfg.Managed {
		return secret, nil
	}
	content, err := os.ReadFile(filepath.Join(filepath.Dir(cfg.APIKeyFile), instance.HashSecretFile))
	if errors.Is(err, os.ErrNotExist) {
		return secret, nil
	}
	if err != nil {
		return secret, fmt.Errorf("read the cluster's hash secret: %w", err)
	}
	sum := sha256.Sum256(content)
	return store.HashSecret(sum[:len(secret)]), nil
}

// leaderless reports whether the server neither leads nor follows: it has no role yet, or its
// role has ended. Tools that only know masters and slaves must not take it for a second master.
func (s *Server) leaderless() bool {
	m := s.managed.machine
	return m != nil && !m.ActingPrimary() && !s.repl.Follows()
}
