package trial

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/psynccost"
)

// answerTimeout outlasts the fork of a large source, during which it answers nothing.
const answerTimeout = 15 * time.Second

// source makes the connections to the server. It is safe for concurrent use.
type source struct {
	address control.Source
	dialer  uplink.Dialer
	options *redis.Options
	client  *redis.Client // for INFO
}

// newSource connects when it is used. All its connections are closed when ctx ends.
func newSource(ctx context.Context, o Options) *source {
	s := &source{address: o.Source}
	s.dialer = uplink.Dialer{TLS: func() (*tls.Config, error) { return o.TLS, nil }, Timeout: answerTimeout, Consent: o.Consent}
	s.options = &redis.Options{
		Addr: o.Source.Address, Username: o.Source.User, Password: o.Source.Password,
		Protocol: 2, DisableIdentity: true, MaxRetries: -1, DialerRetries: 1,
		DialTimeout: answerTimeout, ReadTimeout: answerTimeout, WriteTimeout: answerTimeout,
		Dialer: func(dialing context.Context, _, _ string) (net.Conn, error) {
			conn, err := s.dialer.Connect(dialing, o.Source)
			if err == nil {
				context.AfterFunc(ctx, func() { conn.Close() }) // go-redis does not interrupt a read
			}
			return conn, err
		},
	}
	s.client = redis.NewClient(new(*s.options))
	return s
}

// close may be repeated.
func (s *source) close() { _ = s.client.Close() }

func (s *source) dial(ctx context.Context) (*uplink.Link, error) {
	return s.dialer.Dial(ctx, s.address)
}

func (s *source) look(ctx context.Context) (sourceState, error) {
	info, err := s.client.Info(ctx).Result()
	return parseState(info), err
}

// sourceState is what a trial needs from INFO.
type sourceState struct {
	product, version string
	major            int // of the Redis that the source is compatible with
	sentinel, shard  bool
	replica          bool
	lacksData        bool // it is loading, or a replica without a link to its primary
	keys             int64
	dataBytes        int64 // memory, without what the empty server, its clients and its replication take
	info             psynccost.Info
	primary          string // of a replica, as host:port

	id, formerID string
	offset       int64
	readOffset   int64 // of a replica: what it has received, whether or not it has counted that into offset
	formerEnd    int64 // the first byte that is not formerID's
	// The backlog has the bytes from backlogFirst to offset; 0: there is no backlog.
	backlogFirst, backlogSize int64
}

func parseState(info string) sourceState {
	fields := psynccost.ParseInfo(info)
	s := sourceState{info: fields}
	for name, value := range fields {
		if counts, isDatabase := strings.CutPrefix(value, "keys="); isDatabase && strings.HasPrefix(name, "db") {
			s.keys += leadingNumber(counts)
		}
	}
	number := func(name string) int64 { return leadingNumber(fields[name]) }
	s.product, s.version, s.major = "Redis", fields["redis_version"], int(number("redis_version"))
	for _, product := range []string{"Valkey", "Lockstep"} {
		if version, is := fields[strings.ToLower(product)+"_version"]; is {
			s.product, s.version = product, version
		}
	}
	s.sentinel, s.shard = cmp.Or(fields["server_mode"], fields["redis_mode"]) == "sentinel", number("cluster_enabled") == 1
	s.replica = fields["role"] == "slave"
	s.lacksData = number("loading") == 1 || (s.replica && fields["master_link_status"] != "up")
	if s.replica {
		s.primary = net.JoinHostPort(fields["master_host"], fields["master_port"])
	}
	s.dataBytes = number("used_memory")
	for _, other := range []string{
		"used_memory_startup", "mem_replication_backlog", "mem_clients_slaves", "mem_clients_normal", "mem_aof_buffer",
	} {
		s.dataBytes = max(0, s.dataBytes-number(other))
	}
	s.id, s.offset = fields["master_replid"], number("master_repl_offset")
	s.readOffset = number("slave_read_repl_offset")
	s.formerID, s.formerEnd = fields["master_replid2"], number("second_repl_offset")
	s.backlogFirst, s.backlogSize = number("repl_backlog_first_byte_offset"), number("repl_backlog_size")
	return s
}

// leadingNumber is 0 for a text that begins with no digit, such as that of a field which the server does not have.
func leadingNumber(text string) int64 {
	digits := text[:len(text)-len(strings.TrimLeft(text, "0123456789"))]
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

// oldestMajor is the first Redis that replicates every TTL as an absolute time. With a relative one,
// no replica has exactly the primary's data.
const oldestMajor = 7

// unfit says why a trial cannot begin with this source; nil if it can.
func (s sourceState) unfit(o Options) error {
	switch {
	case s.sentinel:
		return &Cause{
			Problem: "the source is a Sentinel, which has no data",
			Remedy:  "Name one of the servers that SENTINEL REPLICAS lists",
		}
	case s.major < oldestMajor:
		return &Cause{
			Problem: "the source is older than Redis 7.0, so its stream does not say exactly when keys expire",
			Remedy:  "Check its types and commands with lockstep-copy -check URL",
		}
	case s.lacksData:
		return &Cause{
			Problem: "the source is loading its data, or is a replica that is disconnected from its primary",
			Remedy:  "Try again when INFO shows loading:0 and, on a replica, master_link_status:up",
		}
	}
	return o.Check(s.info)
}

// cannotContinue says why the source would answer PSYNC from that position with a snapshot; nil if it would continue.
// With 100 bytes received, the next is byte 101: a backlog that begins with 101, or a former history that ends before it, will do.
func (s sourceState) cannotContinue(from position) error {
	next := from.offset + 1
	sharesHistory := (from.id == s.id && from.offset <= s.offset) || (from.id == s.formerID && next <= s.formerEnd)
	switch {
	case !sharesHistory:
		return errOtherHistory
	case s.backlogFirst == 0 || next < s.backlogFirst:
		return errBacklog
	}
	return nil
}
