package keycopy

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"
)

// info is the fields of INFO; none if the server refuses that command.
type info map[string]string

func (e *end) info(ctx context.Context, section ...any) (info, error) {
	c := e.client(0)
	defer c.Close()
	replies, err := pipeline(ctx, c, [][]any{append([]any{"INFO"}, section...)})
	if err == nil && redis.HasErrorPrefix(replies[0].Err(), "NOAUTH") {
		err = replies[0].Err()
	}
	if err != nil {
		return nil, fmt.Errorf("%v: %w", e, err)
	}
	text, _ := replies[0].Text()
	return parseInfo(text), nil
}

func parseInfo(text string) info {
	fields := info{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		if name == "module" { // each module has a line of this name: module:name=search,ver=…
			module, _, _ := strings.Cut(strings.TrimPrefix(value, "name="), ",")
			value = fields[name] + " " + module
		}
		fields[name] = value
	}
	return fields
}

// modules are the names of those that the server has loaded.
func (i info) modules() []string { return strings.Fields(i["module"]) }

func (i info) number(name string) (n int64, known bool) {
	n, err := strconv.ParseInt(i[name], 10, 64)
	return n, err == nil
}

// growth is 0 for a counter that the server does not have.
func (i info) growth(name string, before info) int64 {
	now, _ := i.number(name)
	then, _ := before.number(name)
	return now - then
}

// writtenSince reports whether the server is known to have taken writes. A save sets the counter back.
func (i info) writtenSince(before info) bool {
	const changes = "rdb_changes_since_last_save"
	return i[changes] != before[changes] && i[changes] != "0"
}

// keyspace is the number of keys by database.
func (i info) keyspace() map[int]int64 {
	all := map[int]int64{}
	for name, value := range i {
		var db int
		var keys int64
		if _, err := fmt.Sscanf(name+":"+value, "db%d:keys=%d", &db, &keys); err == nil {
			all[db] = keys
		}
	}
	return all
}

// keys is their number in all databases.
func (i info) keys() (all int64) {
	for _, n := range i.keyspace() {
		all += n
	}
	return all
}
