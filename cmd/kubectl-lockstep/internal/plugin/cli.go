package plugin

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"sync"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// login says to which instance to connect, and as whom.
type login struct {
	instance  string // empty: the primary
	user      string // empty: the default user
	cert, key string
}

func (l *login) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&l.instance, "instance", "", "connect to this instance")
	l.addUserFlags(cmd)
}

// addUserFlags is for a verb that chooses the instances itself.
func (l *login) addUserFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&l.user, "login", "", "log in as this user of spec.users")
	cmd.Flags().StringVar(&l.cert, "tls-cert", "", "client certificate file, for a cluster that requires one")
	cmd.Flags().StringVar(&l.key, "tls-key", "", "private key file for --tls-cert")
	cmd.MarkFlagsRequiredTogether("tls-cert", "tls-key")
}

// secretValue is empty for nil.
func (p *plugin) secretValue(ctx context.Context, from *corev1.SecretKeySelector) (string, error) {
	if from == nil {
		return "", nil
	}
	secret := &corev1.Secret{}
	if err := p.client.Get(ctx, p.key(from.Name), secret); err != nil {
		return "", fmt.Errorf("get secret: %w", err)
	}
	value, ok := secret.Data[from.Key]
	if !ok {
		return "", fmt.Errorf("secret %s has no key %q", from.Name, from.Key)
	}
	return string(value), nil
}

// password is empty when none is needed.
func (p *plugin) password(ctx context.Context, c *v1alpha1.LockstepCluster, user string) (string, error) {
	secret, err := passwordSecret(c, user)
	if err != nil {
		return "", err
	}
	return p.secretValue(ctx, secret)
}

// passwordSecret is nil when no password is needed.
func passwordSecret(c *v1alpha1.LockstepCluster, user string) (*corev1.SecretKeySelector, error) {
	switch i := slices.IndexFunc(c.Spec.Users, func(u v1alpha1.UserSpec) bool { return u.Name == user }); {
	case user == v1alpha1.DefaultUser && c.Status.Access != v1alpha1.AccessClosed:
		return nil, nil
	case user == v1alpha1.DefaultUser:
		return appPassword(c), nil
	case i >= 0 && c.Spec.Users[i].PasswordSecret == nil:
		return nil, fmt.Errorf("%s has only the hash of the password of user %q: connect as another user, and send AUTH", c.Name, user)
	case i >= 0:
		return c.Spec.Users[i].PasswordSecret, nil
	}
	return nil, fmt.Errorf("%s has no user %q in spec.users", c.Name, user)
}

func appPassword(c *v1alpha1.LockstepCluster) *corev1.SecretKeySelector {
	return cmp.Or(c.Spec.PasswordSecret, secretKey(desired.AppSecretName(c.Name), corev1.BasicAuthPasswordKey))
}

// tlsConfig is nil for a cluster without TLS.
func (l login) tlsConfig(c *v1alpha1.LockstepCluster) (*tls.Config, error) {
	if c.Spec.TLS == nil {
		return nil, nil
	}
	// The API server has authenticated the pod at the tunnel's end. A user's own certificate has names
	// and a CA that the plugin cannot know.
	config := &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12}
	if l.cert != "" {
		pair, err := tls.LoadX509KeyPair(l.cert, l.key)
		if err != nil {
			return nil, fmt.Errorf("read --tls-cert and --tls-key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	} else if c.Spec.TLS.ClientCertificates == v1alpha1.ClientCertificatesRequired {
		return nil, fmt.Errorf("%s requires a client certificate: give --tls-cert and --tls-key", c.Name)
	}
	return config, nil
}

// withConsole calls use with a connection that is logged in. One to the primary of a shard follows redirects.
func (p *plugin) withConsole(ctx context.Context, c *v1alpha1.LockstepCluster, l login, use func(*console.Console) error) error {
	server, hangUp, err := p.openConsole(ctx, c, l)
	if err != nil {
		return err
	}
	if c.ShardSet() != "" && l.instance == "" {
		server.Redirect = func(address string) (*console.Console, error) {
			shard, err := p.shardAt(ctx, c.ShardSet(), address)
			if err := cmp.Or(err, hangUp()); err != nil {
				return nil, err
			}
			if server.Pretty {
				fmt.Fprintln(p.ErrOut, "-> shard", shard.Name)
			}
			next, hangUpNext, err := p.openConsole(ctx, shard, l)
			if err == nil {
				hangUp = hangUpNext
			}
			return next, err
		}
	}
	err = use(server)
	return cmp.Or(hangUp(), err)
}

// openConsole connects and logs in. hangUp returns the tunnel's error, which is the cause of any other.
func (p *plugin) openConsole(ctx context.Context, c *v1alpha1.LockstepCluster, l login) (_ *console.Console, hangUp func() error, _ error) {
	if l.instance == "" && c.Status.Primary == "" {
		return nil, nil, fmt.Errorf("%s has no primary: see kubectl lockstep status %s, or give --instance", c.Name, c.Name)
	}
	user := cmp.Or(l.user, v1alpha1.DefaultUser)
	m, noMember := member(c, cmp.Or(l.instance, c.Status.Primary))
	password, noPassword := p.password(ctx, c, user)
	config, noTLS := l.tlsConfig(c)
	if err := cmp.Or(awake(c), noMember); err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(noPassword, noTLS); err != nil {
		return nil, nil, console.LoginError{Err: err}
	}
	// The first attempt asks for no spare connection, since a user who may not would leave an entry in the ACL log each time.
	const attempts = 4
	for attempt := 1; ; attempt++ {
		server, hangUp := p.dial(ctx, m.Name, config)
		err := server.LogIn(user, password, attempt > 1)
		if err == nil {
			return server, hangUp, nil
		}
		if noTunnel := hangUp(); noTunnel != nil {
			return nil, nil, noTunnel
		}
		if attempt > 1 && errors.Is(err, console.ErrMaxClients) {
			return nil, nil, fmt.Errorf("%w; only a user who may send REPLCONF gets a spare connection: give --login with one", err)
		}
		if attempt == attempts || !console.MayBeFull(err) || ctx.Err() != nil {
			return nil, nil, err
		}
	}
}

// dial opens a tunnel to an instance. config is nil without TLS.
func (p *plugin) dial(ctx context.Context, instance string, config *tls.Config) (_ *console.Console, hangUp func() error) {
	ctx, cancel := context.WithCancel(ctx)
	conn, far := net.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- p.carry(ctx, instance, far) }()
	if config != nil {
		conn = tls.Client(conn, config)
	}
	return console.New(conn), sync.OnceValue(func() error { cancel(); return <-ended })
}

// terminal is the file behind a stream if that is a terminal, and otherwise nil.
func terminal(stream any) *os.File {
	if f, ok := stream.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return f
	}
	return nil
}

func (p *plugin) cliCommand() *cobra.Command {
	var l login
	var db int
	talk := func(ctx context.Context, c *v1alpha1.LockstepCluster, words []string) error {
		err := p.withConsole(ctx, c, l, func(server *console.Console) error {
			if db != 0 {
				if err := server.Run(io.Discard, "SELECT", strconv.Itoa(db)); err != nil {
					return err
				}
			}
			if server.Pretty = terminal(p.Out) != nil; len(words) > 0 {
				return server.Run(p.Out, words...)
			}
			return p.converse(server, cmp.Or(l.instance, c.ShardSet(), c.Status.Primary)+"> ")
		})
		return cmp.Or(context.Cause(ctx), err)
	}
	cmd := p.verb("cli NAME [-- COMMAND...]", "Open a prompt on the primary, or run one command", p.onEither(talk, func(ctx context.Context, set *v1alpha1.LockstepShardSet, words []string) error {
		if l.instance != "" {
			return needsAShard(ctx, set, words)
		}
		c, err := p.entrance(ctx, set)
		if err != nil {
			return err
		}
		fmt.Fprintf(p.ErrOut, "Connected to shard %s. A command without keys, such as DBSIZE, runs on one shard only: this one, or the target of the last redirect.\n", c.Name)
		return talk(ctx, c, words)
	}), "cli demo", "cli demo -- LRANGE jobs 0 -1", "cli demo --instance demo-2 -- INFO replication", "cli demo < commands.txt")
	l.addFlags(cmd)
	cmd.Flags().IntVar(&db, "db", 0, "database to select")
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		return fmt.Errorf("%w; if that belongs to the command, put -- before the command", err)
	})
	return cmd
}

func (p *plugin) converse(server *console.Console, prompt string) error {
	if in := terminal(p.In); in != nil {
		_, err := server.Converse(lineEditor(in, p.ErrOut, prompt), p.Out, p.ErrOut)
		return err
	}
	lines := bufio.NewReader(p.In)
	refused, err := server.Converse(func() (string, error) {
		line, err := lines.ReadString('\n')
		if line != "" && errors.Is(err, io.EOF) {
			err = nil
		}
		return line, err
	}, p.Out, p.ErrOut)
	if err == nil && refused > 0 {
		return fmt.Errorf("%d of the commands failed", refused)
	}
	return err
}

// lineEditor reads lines with editing and history. The terminal is raw only meanwhile, so that
// Ctrl-C ends a command that blocks.
func lineEditor(in *os.File, echo io.Writer, prompt string) func() (string, error) {
	fd := int(in.Fd())
	editor := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{in, echo}, prompt)
	return func() (string, error) {
		before, err := term.MakeRaw(fd)
		if err != nil {
			return "", fmt.Errorf("use the terminal: %w", err)
		}
		if width, height, err := term.GetSize(fd); err == nil && width > 0 {
			_ = editor.SetSize(width, height) // a broken terminal fails the read, too
		}
		line, err := editor.ReadLine()
		return line, cmp.Or(term.Restore(fd, before), err)
	}
}
