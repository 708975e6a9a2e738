#!/usr/bin/env bash
# After a planned failover, transactions that watch keys go to the old primary for ever, although
# all other writes of the same library find the new one.
#
# Software  go-redis 9.24.1 with Valkey 8.1.1 (Debian 13).
# Expected  A client has one address for the primary, as behind a Kubernetes service. After FAILOVER
#           the old primary answers writes with READONLY. go-redis takes that as a sign to leave: it
#           closes the connection, and repeats the write on a new one, which leads to the new primary.
# Seen      So it does for commands, pipelines and TxPipelined. Within Watch, the same transaction fails
#           with EXECABORT, goes back to the pool with its connection, and fails there each time.
#
# The old primary has to close its clients' connections (CLIENT KILL TYPE normal) when its role ends.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
readonly port=27396 replica_port=27397
start old --bind 127.0.0.1 --port "$port"
start new --bind 127.0.0.1 --port "$replica_port" --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask new INFO replication

mkdir "$work/client"
cat >"$work/client/main.go" <<'GO'
package main

import (
	"context"
	"fmt"
	"net"
	"os"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	primary := os.Args[1]
	connect := func() *redis.Client {
		c := redis.NewClient(&redis.Options{PoolSize: 1, Dialer: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("unix", primary)
		}})
		if err := c.Ping(ctx).Err(); err != nil {
			panic(err)
		}
		return c
	}
	write := func(p redis.Pipeliner) error { return p.Set(ctx, "key", "value", 0).Err() }
	kinds := []struct {
		name string
		run  func(*redis.Client) error
	}{
		{"command", func(c *redis.Client) error { return c.Set(ctx, "key", "value", 0).Err() }},
		{"transaction", func(c *redis.Client) error { _, err := c.TxPipelined(ctx, write); return err }},
		{"watching", func(c *redis.Client) error {
			return c.Watch(ctx, func(tx *redis.Tx) error { _, err := tx.TxPipelined(ctx, write); return err }, "key")
		}},
	}
	var clients []*redis.Client
	for range kinds {
		clients = append(clients, connect())
	}
	fmt.Println("connected")
	fmt.Scanln(&primary)
	for i, kind := range kinds {
		done := 0
		for range 20 {
			if kind.run(clients[i]) == nil {
				done++
			}
		}
		fmt.Printf("%s %d/20 ", kind.name, done)
	}
}
GO
export GOPATH=$work/go GOFLAGS=-modcacherw
(cd "$work/client" && go mod init client && go get github.com/redis/go-redis/v9@v9.24.1 && go build -o client .) 2>"$work/build" || changed "$(tail "$work/build")"

mkfifo "$work/orders"
"$work/client/client" "$work/old/socket" <"$work/orders" >"$work/answers" &
client=$!
exec 3>"$work/orders"
until_it_is connected cat "$work/answers"
ask old FAILOVER >/dev/null
until_it_is master ask new ROLE
until_it_is slave ask old ROLE
echo "$work/new/socket" >&3
wait "$client"
answers=$(tail -n 1 "$work/answers")
echo "writes that reached the new primary: $answers"
[[ $answers == 'command 20/20 transaction 20/20 watching 0/20 ' ]] || changed
