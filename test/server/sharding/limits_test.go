package sharding

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestLinksBetweenShardsAreNoClients(t *testing.T) {
	s := shards.Start(t, shards.Plain)
	subscriber := s.High.Client(t)
	subscriber.Must("OK", "CONFIG", "SET", "maxclients", "1")
	subscriber.Do("SUBSCRIBE", "news")
	s.Low.Client(t).Do("PUBLISH", "news", "arrives")
	if got := fmt.Sprint(subscriber.Receive()); got != "[message news arrives]" {
		t.Errorf("the subscriber gets %s", got)
	}
	if got := s.High.Client(t).Raw("GET", "a"); !strings.Contains(got, "max number of clients") {
		t.Errorf("a second client gets %q", got)
	}
	subscriber.Close()
	servertest.Until(t, "a client takes the free place beside the links", func() error {
		c := s.High.Client(t)
		defer c.Close()
		err, _ := c.Do("GET", "a").(error)
		return err
	})
}

func TestAShardSaysWhyItRefusesAnAOFWithOtherDatabases(t *testing.T) {
	dir := t.TempDir()
	aof := append(servertest.Request("SELECT", "2"), servertest.Request("SET", "k", "v")...)
	if err := os.WriteFile(filepath.Join(dir, "appendonly.aof"), aof, 0o600); err != nil {
		t.Fatal(err)
	}
	port := servertest.FreePort(t)
	shard := servertest.Command(t, port, "--dir", dir, "--appendonly", "yes", "--lockstep-slots", fmt.Sprint("0-16383 127.0.0.1:", port))
	watchdog := time.AfterFunc(servertest.Deadline, func() { _ = shard.Process.Kill() })
	defer watchdog.Stop()
	if log, err := shard.CombinedOutput(); err == nil || !strings.Contains(string(log), "a shard has only database 0") {
		t.Errorf("the start gives %v:\n%s", err, log)
	}
}
