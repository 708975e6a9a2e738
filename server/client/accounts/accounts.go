// Package accounts has the users of a server: where they are declared, the command ACL, and its log of
// denials. Package acl says what a user may do, and the server which connection acts as whom. The reactor
// owns the Accounts.
package accounts

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Host is the server as the Accounts see it.
type Host interface {
	Config() *config.Config
	// UsersFixed returns why clients may not change the users; "" if they may.
	UsersFixed() command.ReplyError
	// PutUser makes a staged user effective, also for its connections.
	PutUser(staged *acl.User)
	// UsersDeleted disconnects their clients.
	UsersDeleted(map[*acl.User]bool)
}

// Client is the Session of a call, as this package sees it.
type Client interface{ User() *acl.User }

// Accounts are the users in force.
type Accounts struct {
	*acl.Users
	Denials acl.Log

	host      Host
	log       link.Logger
	commands  *command.Table
	elsewhere map[string]userElsewhere // by name; fixed after the start
}

var (
	errUsersTwice = errors.New("Configuring Redis with users defined in redis.conf and at the same setting an ACL file path is invalid. " + //nolint:staticcheck // Redis' text
		"This setup is very likely to lead to configuration errors and security holes, please define either an ACL file or declare users directly in your redis.conf, but not both.")
	errDuplicateUser = errors.New("Duplicate user found. A user can only be defined once in config files") //nolint:staticcheck // Redis' text
)

// userElsewhere is a user that is declared outside the file that CONFIG REWRITE changes.
type userElsewhere struct {
	from  config.Origin
	rules string // as that declaration has made them
}

// Init creates the users that the configuration names, or those of its ACL file.
func (a *Accounts) Init(host Host, commands *command.Table, log link.Logger) error {
	a.host, a.commands, a.log = host, commands, log
	cfg := a.host.Config()
	if err := a.renameCommands(); err != nil {
		return err
	}
	a.Users = acl.New(a.commands, cfg.Databases, cfg.ACLPubSubDefault == "allchannels")
	if err := a.SetDefaultPassword(cfg.Requirepass); err != nil {
		return err
	}
	if cfg.ACLFile != "" && len(cfg.Users) > 0 {
		return errUsersTwice
	}
	seen := map[string]string{}
	a.elsewhere = map[string]userElsewhere{}
	for i := range cfg.Users {
		u := &cfg.Users[i]
		if err := a.declareUser(u, seen); err != nil {
			return u.Wrong(fmt.Errorf("Error in user declaration '%s': %w", u.Name, err)) //nolint:staticcheck // Redis' text
		}
		if u.From != config.InFile {
			a.elsewhere[u.Name] = userElsewhere{u.From, a.Find(u.Name).Describe()}
		}
	}
	if cfg.ACLFile != "" {
		file := FileOf(cfg)
		var loaded *acl.Users
		content, err := file.Read()
		if err == nil {
			loaded, err = a.LoadWithPassword(file.Name, string(content), cfg.Requirepass) // the users in force stay as they are
		}
		if err != nil {
			return fmt.Errorf("Aborting startup because of ACL errors: %w", err) //nolint:staticcheck // follows Redis' text
		}
		a.Replace(loaded)
	}
	if cfg.Requirepass != "" && a.Default().Enabled() && a.Default().NoPass() {
		return errors.New("requirepass is set, but the user default is declared with nopass, so anybody could log in: " +
			"give that user the password in place of nopass, or remove requirepass")
	}
	return nil
}

// renameCommands applies rename-command, which is the older way to keep commands from clients.
func (a *Accounts) renameCommands() error {
	for _, r := range a.host.Config().Renames {
		err := a.commands.Rename(r.From, r.To)
		if err != nil && !(errors.Is(err, command.ErrNoSuchCommand) && acl.Foreign(r.From)) {
			return fmt.Errorf("rename-command %.64q: %w; correct or remove the line", r.From, err)
		}
	}
	return nil
}

// declareUser creates the user of one line of the configuration. Only the default user
// exists already. seen has the sources of the earlier lines. Only a line of the main file replaces a user, and only
// if it begins with reset: CONFIG REWRITE would drop a line that another source has replaced. Without the reset,
// a line that CONFIG REWRITE once wrote, for the default user without a password for example, would win over
// one that somebody has added to an included file since.
func (a *Accounts) declareUser(u *config.User, seen map[string]string) error {
	earlier, again := seen[u.Name]
	replaces := u.From == config.InFile && earlier != u.Source() && len(u.Rules) > 0 && strings.EqualFold(u.Rules[0], "reset")
	if again && !replaces {
		return errDuplicateUser
	}
	if again {
		a.log.Warningf("The user '%s' is declared twice: the configuration %s replaces the configuration %s", u.Name, u.Source(), earlier)
	}
	seen[u.Name] = u.Source()
	rules := u.Rules
	if u.Name == acl.DefaultName {
		rules = append([]string{"reset"}, rules...)
	}
	if err := a.Set(u.Name, rules...); err != nil {
		var wrong *acl.RuleError
		if errors.As(err, &wrong) {
			return wrong.Err // the rule itself may be a password
		}
		return err
	}
	if !a.Find(u.Name).Enabled() {
		a.log.Noticef("The user '%s' is disabled (there is no 'on' modifier in the user description). Make sure this is not a configuration error.", u.Name)
	}
	return nil
}

// SetDefaultPassword sets the password of requirepass.
func (a *Accounts) SetDefaultPassword(password string) error {
	rule := "nopass"
	if password != "" {
		rule = ">" + password
	}
	return a.Set(acl.DefaultName, "resetpass", rule)
}

// File is the file with the users.
type File struct {
	Name string // as configured
	Path string
}

// FileOf returns the file that aclfile names.
func FileOf(c *config.Config) File {
	f := File{Name: c.ACLFile, Path: c.ACLFile}
	if !filepath.IsAbs(f.Path) {
		f.Path = filepath.Join(c.Dir, f.Path)
	}
	return f
}

// Read returns the content. Any goroutine may call it.
func (f File) Read() ([]byte, error) {
	content, err := os.ReadFile(f.Path)
	if err != nil {
		text := err.Error()
		var why *os.PathError
		if errors.As(err, &why) {
			text = why.Err.Error()
			text = strings.ToUpper(text[:1]) + text[1:] // as Redis spells it
		}
		return nil, fmt.Errorf("Error loading ACLs, opening file '%s': %s", f.Name, text) //nolint:staticcheck // Redis' text
	}
	return content, nil
}

// PrepareRewrite puts the users in force into the configuration, from where CONFIG REWRITE takes
// them. If there is an ACL file, users belong there instead.
func (a *Accounts) PrepareRewrite() {
	a.host.Config().Users = nil
	if a.host.Config().ACLFile != "" {
		return
	}
	for _, u := range a.Sorted() {
		rules := u.Describe()
		if other, declared := a.elsewhere[u.Name()]; declared {
			// A needless copy would hide later changes of the declaration, and its removal.
			if other.from == config.AfterFile || other.rules == rules {
				continue
			}
			rules = "reset " + rules
		}
		a.host.Config().Users = append(a.host.Config().Users, config.User{Name: u.Name(), Rules: strings.Split(rules, " ")})
	}
	for _, name := range slices.Sorted(maps.Keys(a.elsewhere)) {
		if a.elsewhere[name].from == config.Included && a.Find(name) == nil {
			// No line deletes a user, but this one leaves it no rights.
			a.host.Config().Users = append(a.host.Config().Users, config.User{Name: name, Rules: []string{"reset"}})
		}
	}
}
