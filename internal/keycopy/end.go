package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/redisurl"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// timeout is for one pipeline.
const timeout = time.Minute

// end is a server at one end of the copy.
type end struct {
	name      string // "source" or "target"
	options   *redis.Options
	before    info      // when the copy began
	databases []int     // that may have keys
	slots     slots.Set // when it was found; none for a server by itself

	hidesDatabases bool // it may have keys in others too
}

func (e *end) String() string { return fmt.Sprintf("the %s %s", e.name, e.options.Addr) }

func newEnd(name, address, password string) (*end, error) {
	options, err := parseAddress(address)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	options.Password = cmp.Or(options.Password, password)
	options.Protocol, options.DisableIdentity = 2, true // an old server knows neither
	options.ReadTimeout, options.WriteTimeout = timeout, timeout
	return &end{name: name, options: options}, nil
}

var errAddress = errors.New("want HOST:PORT, redis://USER:PASSWORD@HOST:PORT, rediss://… or unix://PATH. " +
	"Write a % in the password as %25, or give the password in the environment: see -help")

// parseAddress passes on no error of a library, since these quote their input.
func parseAddress(address string) (*redis.Options, error) {
	if address = strings.TrimSpace(address); address != "" && !strings.Contains(address, "://") && !strings.HasPrefix(address, "unix:/") {
		address = "redis://" + address
	}
	u, err := redisurl.Parse(address)
	if err != nil {
		return nil, errAddress
	}
	options, err := redis.ParseURL(u.String())
	if err != nil {
		return nil, errAddress
	}
	if u.Query().Has("db") || u.Scheme != "unix" && strings.Trim(u.Path, "/") != "" {
		return nil, fmt.Errorf("the URL names database %d, but all databases are copied, and pruned with -prune: leave the number out if you want that", options.DB)
	}
	return options, nil
}

// sibling is another node of the same cluster. One without a host is on the same host.
func (e *end) sibling(address string) *end {
	options := *e.options
	colon := strings.LastIndexByte(address, ':') // MOVED puts no brackets around IPv6
	host, port := strings.Trim(address[:max(colon, 0)], "[]"), address[colon+1:]
	if host == "" {
		host, _, _ = net.SplitHostPort(options.Addr)
	}
	options.Network, options.Addr = "tcp", net.JoinHostPort(host, port)
	if options.TLSConfig != nil && net.ParseIP(host) == nil {
		options.TLSConfig = options.TLSConfig.Clone()
		options.TLSConfig.ServerName = host
	}
	return &end{name: e.name, options: &options}
}

func (e *end) client(db int) *redis.Client {
	options := *e.options
	options.DB = db
	return redis.NewClient(&options)
}

// pipeline sends commands at once. Without an error each of them has its own reply, which may be a
// refusal. A server may also refuse the connection, for its password or its database: then no command
// was sent, and none of them has an error.
func pipeline(ctx context.Context, c *redis.Client, commands [][]any) ([]*redis.Cmd, error) {
	p := c.Pipeline()
	replies := make([]*redis.Cmd, len(commands))
	for i, command := range commands {
		replies[i] = p.Do(ctx, command...)
	}
	_, err := p.Exec(ctx)
	if answered(err) && slices.ContainsFunc(replies, func(r *redis.Cmd) bool { return errors.Is(r.Err(), err) }) {
		err = nil
	}
	for _, r := range replies {
		if !answered(r.Err()) {
			err = cmp.Or(err, r.Err())
		}
	}
	return replies, err
}

// pipelineOfValues is pipeline for commands that carry values, and can be repeated. A server refuses a value that
// is too large by closing the connection. If it is still there afterwards, only that command has failed.
func pipelineOfValues(ctx context.Context, c *redis.Client, commands [][]any) ([]*redis.Cmd, error) {
	replies, err := pipeline(ctx, c, commands)
	if err == nil || os.IsTimeout(err) {
		return replies, err
	}
	if _, gone := pipeline(ctx, c, [][]any{{"PING"}}); gone != nil {
		return nil, err
	}
	if len(commands) == 1 {
		replies[0].SetErr(fmt.Errorf("the connection is closed at this value: raise the server's proto-max-bulk-len and client buffer limits (%w)", err))
		return replies, nil
	}
	first, err := pipelineOfValues(ctx, c, commands[:len(commands)/2])
	if err != nil {
		return nil, err
	}
	rest, err := pipelineOfValues(ctx, c, commands[len(first):])
	return append(first, rest...), err
}

// askEach is a pipeline of one command for each key.
func askEach(ctx context.Context, c *redis.Client, keys []string, command ...any) ([]*redis.Cmd, error) {
	return pipeline(ctx, c, forEach(keys, command...))
}

func forEach(keys []string, command ...any) [][]any {
	commands := make([][]any, len(keys))
	for i, key := range keys {
		commands[i] = append(slices.Clip(command), key)
	}
	return commands
}

// answered says whether an error is a server's answer, so that the connection can go on.
func answered(err error) bool {
	var said redis.Error
	return errors.As(err, &said)
}

func redirected(err error) bool {
	return redis.HasErrorPrefix(err, "MOVED ") || redis.HasErrorPrefix(err, "ASK ")
}
