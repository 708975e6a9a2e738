package server

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/lockstep-db/lockstep/server/client/accounts"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/net/tlsconf"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// ACL LOAD and CONFIG SET need something from files before they can run: the users, certificates, or the
// lock of another data file. The client waits while that is read outside the reactor. Then its request
// passes the gates again, and the command finds in c.files what it needs. So commands behind it, also those
// of the same transaction, see its effect.

// fileNeed is something that a command needs from files. Equal needs are the same thing.
type fileNeed interface {
	meet(locks *durable.Holder) fileFound // runs outside the reactor
}

// fileFound is how a need was met.
type fileFound interface {
	refusal() error // why the command cannot have it; nil: it can
}

// filesMet is what was read for the request of a client.
type filesMet struct {
	reading bool
	found   map[fileNeed]fileFound
}

// errFilesChange is for a command whose need nobody could foresee.
var errFilesChange = errors.New("an earlier command of this transaction changes the files that this one needs; send it alone")

// usersNeeded are the users in the ACL file.
type usersNeeded accounts.File

type usersFound struct {
	content []byte
	err     error
}

func (n usersNeeded) meet(*durable.Holder) fileFound {
	content, err := accounts.File(n).Read()
	return usersFound{content, err}
}

func (f usersFound) refusal() error { return f.err }

// certificatesNeeded are what the TLS directives lead to.
type certificatesNeeded tlsconf.Settings

type certificatesFound struct {
	set *tlsconf.Set
	err error
}

func (n certificatesNeeded) meet(*durable.Holder) fileFound {
	set, err := tlsconf.Load(tlsconf.Settings(n))
	return certificatesFound{set, err}
}

func (f certificatesFound) refusal() error { return f.err }

// dataFileNeeded is the right to write another data file.
type dataFileNeeded struct{ dir, name string }

func (n dataFileNeeded) path() string { return filepath.Join(n.dir, n.name) }

type dataFileFound struct {
	noDir error // why the directory cannot be used; nil: it can
	lock  *durable.Lock
	err   error // of durable.Acquire
}

func (n dataFileNeeded) meet(locks *durable.Holder) fileFound {
	info, err := os.Stat(n.dir)
	switch {
	case err != nil:
		return dataFileFound{noDir: errors.Unwrap(err)}
	case !info.IsDir():
		return dataFileFound{noDir: syscall.ENOTDIR}
	}
	lock, err := locks.Acquire(n.path())
	return dataFileFound{lock: lock, err: err}
}

func (f dataFileFound) refusal() error {
	var held *durable.HeldError
	if errors.As(f.err, &held) {
		return held
	}
	return f.noDir // a volume without locks can be used
}

// worksOnFiles reports whether a command uses files.
func worksOnFiles(spec *command.Spec) bool {
	if spec.Flags&command.Admin == 0 || spec.Parent() == nil {
		return false
	}
	switch spec.Parent().Name {
	case "acl":
		return spec.Name == "load" || spec.Name == "save"
	case "config":
		return spec.Name == "set" || spec.Name == "rewrite"
	}
	return false
}

// awaitsFiles reports whether a request has to wait for files, and has them read.
func (s *Server) awaitsFiles(c *conn, spec *command.Spec, args [][]byte) bool {
	var missing []fileNeed
	for _, need := range s.fileNeeds(c, spec, args) {
		if c.files == nil {
			c.files = &filesMet{found: map[fileNeed]fileFound{}}
		}
		if _, met := c.files.found[need]; !met && !slices.Contains(missing, need) {
			missing = append(missing, need)
		}
	}
	if len(missing) == 0 {
		return false
	}
	files := c.files
	if files.reading {
		return true // something else has released the client
	}
	files.reading = true
	found := make([]fileFound, len(missing))
	s.onFiles(func() error {
		for i, need := range missing {
			found[i] = need.meet(&s.files.locks)
		}
		return nil
	}, func(error) {
		files.reading = false
		for i, need := range missing {
			files.found[need] = found[i]
		}
		if c.has(flagClosed) {
			s.forgetFiles(c)
		}
		s.release(c)
	})
	return true
}

// fileNeeds returns what a command needs, or all commands of the transaction that it executes.
func (s *Server) fileNeeds(c *conn, spec *command.Spec, args [][]byte) []fileNeed {
	p := needsPlan{config: s.config, locked: s.dataFile.LockedPath(), client: c}
	if spec != s.execCommand {
		p.add(spec, args)
	} else if c.tx != nil && c.tx.files {
		for _, q := range c.tx.queue {
			p.add(q.spec, q.args)
		}
	}
	return p.needs
}

// needsPlan foresees what commands need that run one after the other.
type needsPlan struct {
	client *conn
	config *config.Config // after the commands so far
	locked string         // the data file that is locked then
	saved  bool           // they have written the ACL file
	needs  []fileNeed
}

func (p *needsPlan) add(spec *command.Spec, args [][]byte) {
	switch {
	case !worksOnFiles(spec):
	case spec.Name == "save":
		p.saved = true
	case spec.Name == "load" && p.config.ACLFile != "" && !p.saved:
		p.needs = append(p.needs, usersNeeded(accounts.FileOf(p.config)))
	case spec.Name == "set":
		next, changed, err := configAfter(p.config, configPairs(args), p.client.isLocal())
		if err != nil {
			return
		}
		needs := configNeeds(next, changed, p.locked)
		p.needs = append(p.needs, needs...)
		if p.client.files.refuses(needs) {
			return
		}
		p.config = next
		if slices.ContainsFunc(changed, movesDataFile) {
			p.locked = filepath.Join(next.Dir, next.DBFilename)
		}
	}
}

// refuses reports whether a need is known to be one that cannot be met.
func (f *filesMet) refuses(needs []fileNeed) bool {
	return f != nil && slices.ContainsFunc(needs, func(need fileNeed) bool {
		found := f.found[need]
		return found != nil && found.refusal() != nil
	})
}

// configNeeds returns what a changed configuration needs, given the data file that this server has locked.
func configNeeds(next *config.Config, changed []string, locked string) (needs []fileNeed) {
	if slices.ContainsFunc(changed, isTLS) && wire.UsesTLS(next) {
		needs = append(needs, certificatesNeeded(wire.TLSSettings(next)))
	}
	if slices.ContainsFunc(changed, movesDataFile) && filepath.Join(next.Dir, next.DBFilename) != locked {
		needs = append(needs, dataFileNeeded{next.Dir, next.DBFilename})
	}
	return needs
}

func isTLS(directive string) bool { return strings.HasPrefix(directive, "tls-") }

func movesDataFile(directive string) bool { return directive == "dir" || directive == "dbfilename" }

// file returns what was read for the command that c executes, or why the command cannot have it. Whoever
// keeps a lock takes a share of it.
func (c *conn) file(need fileNeed) (fileFound, error) {
	if c.files == nil || c.files.found[need] == nil {
		return nil, errFilesChange
	}
	found := c.files.found[need]
	return found, found.refusal()
}

// forgetFiles gives up what was read for a request.
func (s *Server) forgetFiles(c *conn) {
	if c.files.reading {
		return // it is called again
	}
	for _, found := range c.files.found {
		if file, is := found.(dataFileFound); is {
			s.dataFile.Unlock(file.lock)
		}
	}
	c.files = nil
}
