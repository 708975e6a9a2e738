package main

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// end is a server at one end of the copy.
type end struct {
	name    string // for errors: "source" or "target"
	options *redis.Options
}

func newEnd(name, address string) (*end, error) {
	options, err := redis.ParseURL(address)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if namesDatabase(address) {
		return nil, fmt.Errorf("%s: the URL names database %d, but all databases are copied, and pruned with -prune: leave the number out if you want that", name, options.DB)
	}
	options.Protocol, options.DisableIdentity = 2, true // an old server knows neither
	options.ReadTimeout, options.WriteTimeout = time.Minute, time.Minute
	return &end{name, options}, nil
}

// namesDatabase also tells database 0 from none, which the parsed options do not.
func namesDatabase(address string) bool {
	u, err := url.Parse(address)
	return err == nil && (u.Query().Has("db") || u.Scheme != "unix" && strings.Trim(u.Path, "/") != "")
}

func (e *end) client(db int) *redis.Client {
	options := *e.options
	options.DB = db
	return redis.NewClient(&options)
}

// databases are those with keys.
func (e *end) databases(ctx context.Context) (map[int]bool, error) {
	c := e.client(0)
	defer c.Close()
	info, err := c.Info(ctx, "keyspace").Result()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", e.name, e.options.Addr, err)
	}
	all := map[int]bool{}
	for line := range strings.Lines(info) {
		name, _, _ := strings.Cut(line, ":")
		if db, err := strconv.Atoi(strings.TrimPrefix(name, "db")); err == nil {
			all[db] = true
		}
	}
	return all, nil
}
