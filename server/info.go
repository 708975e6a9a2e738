package server

import (
	"cmp"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

type infoSection struct {
	name     string
	standard bool // part of a plain INFO
	write    func(s *Server, b *telemetry.Info)
}

// infoSections are in the order in which Redis prints them.
var infoSections = []infoSection{
	{"server", true, (*Server).infoServer},
	{"clients", true, (*Server).infoClients},
	{"memory", true, (*Server).infoMemory},
	{"persistence", true, (*Server).infoPersistence},
	{"stats", true, (*Server).infoStats},
	{"replication", true, (*Server).infoReplicationSection},
	{"lockstep", true, (*Server).infoLockstep},
	{"cpu", true, (*Server).infoCPU},
	{"hotkeys", false, func(s *Server, b *telemetry.Info) { s.telemetry.InfoHotkeys(b) }},
	{"modules", true, func(_ *Server, b *telemetry.Info) { b.Section("Modules") }},
	{"commandstats", false, func(s *Server, b *telemetry.Info) { s.telemetry.InfoCommandstats(b) }},
	{"errorstats", true, func(s *Server, b *telemetry.Info) { s.telemetry.InfoErrorstats(b) }},
	{"latencystats", false, func(s *Server, b *telemetry.Info) { s.telemetry.InfoLatencystats(b) }},
	{"cluster", true, func(s *Server, b *telemetry.Info) {
		b.Section("Cluster")
		b.Field("cluster_enabled", flag(s.shard != nil))
	}},
	{"keyspace", true, (*Server).infoKeyspace},
	{"keysizes", false, func(s *Server, b *telemetry.Info) { b.Keysizes(s.keyspace) }},
	{"waits", false, (*Server).infoWaits},
	{"debug", false, (*Server).infoDebug},
}

// selectedBy reports whether an argument of INFO asks for the section.
func (sec *infoSection) selectedBy(arg []byte) bool {
	onlyByName := sec.name == "debug" || sec.name == "waits"
	asksForAll := foldIs(arg, "all") || foldIs(arg, "everything")
	return foldIs(arg, sec.name) || (sec.standard && foldIs(arg, "default")) || (asksForAll && !onlyByName)
}

func (s *Server) cmdInfo(call *command.Call) {
	b, names := telemetry.Info{Text: s.text}, call.Args[1:]
	for i := range infoSections {
		if sec := &infoSections[i]; len(names) == 0 && sec.standard || slices.ContainsFunc(names, sec.selectedBy) {
			sec.write(s, &b)
		}
	}
	s.replyText(call.Out, b.Text)
}

// processFacts stay the same as long as the process runs.
type processFacts struct {
	id         int
	system     string
	executable string // "" when unknown
}

var thisProcess = sync.OnceValue(func() processFacts {
	p := processFacts{id: os.Getpid(), system: runtime.GOOS}
	var uts syscall.Utsname
	if syscall.Uname(&uts) == nil {
		p.system = cString(uts.Sysname[:]) + " " + cString(uts.Release[:]) + " " + cString(uts.Machine[:])
	}
	if path, err := os.Executable(); err == nil {
		p.executable = path
	}
	return p
})

func (s *Server) infoServer(b *telemetry.Info) {
	b.Section("Server")
	up, process := seconds(s.clock.Elapsed()), thisProcess()
	b.Field("redis_version", s.config.RedisVersion)
	b.Field("redis_git_sha1", "00000000")
	b.Field("redis_git_dirty", 0)
	b.Field("redis_build_id", "0000000000000000")
	b.Field("redis_mode", s.mode())
	b.Field("server_mode", s.mode()) // as Valkey 9 calls it
	b.Field("lockstep_version", Version())
	b.Field("os", process.system)
	b.Field("arch_bits", 64)
	b.Field("monotonic_clock", "POSIX clock_gettime")
	b.Field("multiplexing_api", "epoll")
	b.Field("atomicvar_api", "go-builtin")
	b.Field("go_version", runtime.Version())
	b.Field("process_id", process.id)
	b.Field("process_supervised", "no")
	b.Field("run_id", s.runID)
	b.Field("tcp_port", cmp.Or(s.port, s.tls.port))
	b.Field("server_time_usec", time.Now().UnixMicro())
	b.Field("uptime_in_seconds", up)
	b.Field("uptime_in_days", up/86400)
	b.Field("hz", s.config.Hz)
	b.Field("configured_hz", s.config.Hz)
	b.Field("lru_clock", s.clock.Unix&0xffffff)
	b.Field("executable", process.executable)
	b.Field("config_file", s.config.File())
	b.Field("io_threads_active", 0)
	b.Field("availability_zone", s.config.AvailabilityZone)
	s.infoListeners(b)
	if st := s.stopping; st != nil {
		b.Field("shutdown_in_milliseconds", max(0, st.deadline-s.clock.Elapsed()).Milliseconds())
	}
}

// infoListeners lists the listening sockets, a line for each kind.
func (s *Server) infoListeners(b *telemetry.Info) {
	n := 0
	add := func(name string, bind []string, port int) {
		line := append(append(b.Begin("listener"+strconv.Itoa(n)), "name="...), name...)
		for _, address := range bind {
			line = append(append(line, ",bind="...), address...)
		}
		if port != 0 {
			line = telemetry.AppendInt(append(line, ",port="...), port)
		}
		b.End(line)
		n++
	}
	if s.port != 0 {
		add("tcp", s.config.Bind, s.port)
	}
	if s.config.UnixSocket != "" {
		add("unix", []string{s.config.UnixSocket}, 0)
	}
	if s.tls.port != 0 {
		add("tls", s.config.Bind, s.tls.port)
	}
}

// cString reads a C string out of a kernel structure.
func cString[T ~int8 | ~uint8](raw []T) string {
	var b []byte
	for _, ch := range raw {
		if ch == 0 {
			break
		}
		b = append(b, byte(ch))
	}
	return string(b)
}

func (s *Server) infoClients(b *telemetry.Info) {
	b.Section("Clients")
	conns := s.takeCensus()
	b.Field("connected_clients", len(s.conns)-s.replicaConns)
	b.Field("cluster_connections", 0)
	b.Field("maxclients", s.config.MaxClients)
	b.Field("client_recent_max_input_buffer", conns.mostIn)
	b.Field("client_recent_max_output_buffer", conns.mostOut)
	b.Field("blocked_clients", s.stats.Blocked+len(s.line.clients))
	b.Field("tracking_clients", s.observers.Tracking.Clients())
	b.Field("pubsub_clients", s.pubsub.Clients())
	b.Field("watching_clients", s.observers.Watches.Clients())
	b.Field("clients_in_timeout_table", s.observers.Blocked.Timed())
	b.Field("total_watched_keys", s.observers.Watches.Keys())
	b.Field("total_blocking_keys", s.observers.Blocked.Keys())
	b.Field("total_blocking_keys_on_nokey", s.observers.Blocked.GoneKeys())
	why, what, left := s.pause.Info()
	b.Field("paused_reason", why)
	b.Field("paused_actions", what)
	b.Field("paused_timeout_milliseconds", left.Milliseconds())
}

func (s *Server) infoReplicationSection(b *telemetry.Info) {
	b.Section("Replication")
	s.infoReplication(b)
}

func (s *Server) infoCPU(b *telemetry.Info) {
	b.Section("CPU")
	for _, who := range []struct {
		name string
		used reactor.CPUTime
	}{{"", reactor.Usage(syscall.RUSAGE_SELF)}, {"_children", reactor.Usage(syscall.RUSAGE_CHILDREN)}, {"_main_thread", s.reactor.CPU()}} {
		b.Fraction("used_cpu_sys"+who.name, who.used.System.Seconds(), 6)
		b.Fraction("used_cpu_user"+who.name, who.used.User.Seconds(), 6)
	}
}

func (s *Server) infoKeyspace(b *telemetry.Info) {
	b.Section("Keyspace")
	for i := range s.keyspace.Databases() {
		db := s.keyspace.DB(i)
		if shown := db.Len() - db.HiddenLen(); shown > 0 {
			line := telemetry.AppendInt(append(b.Begin("db"+strconv.Itoa(i)), "keys="...), shown)
			line = telemetry.AppendInt(append(line, ",expires="...), min(shown, db.VolatileLen()))
			line = telemetry.AppendInt(append(line, ",avg_ttl="...), s.expiring.AverageTTL(i))
			b.End(telemetry.AppendInt(append(line, ",subexpiry="...), db.TimedLen()))
		}
	}
}

// replyText replies with a text that was appended to s.text, and keeps the buffer for the next one.
func (s *Server) replyText(out *resp.Writer, text []byte) {
	if out.RESP3() {
		out.Verbatim("txt", string(text))
	} else {
		out.Bulk(text)
	}
	s.text = s.buffers.Empty(text)
}

// flag is how INFO spells a boolean.
func flag(on bool) int {
	if on {
		return 1
	}
	return 0
}

func okErr(ok bool) string {
	if ok {
		return "ok"
	}
	return "err"
}

// secondsOrNone converts milliseconds; -1 stands for a time that is not known.
func secondsOrNone(ms int64) int64 {
	if ms < 0 {
		return -1
	}
	return ms / 1000
}

// seconds is a duration in INFO's unit.
func seconds(d time.Duration) int64 { return int64(d / time.Second) }
