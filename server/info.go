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

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/reactor"
)

type infoSection struct {
	name     string
	standard bool // part of a plain INFO
	write    func(s *Server, b *infoBuilder)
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
	{"hotkeys", false, (*Server).infoHotkeys},
	{"modules", true, func(_ *Server, b *infoBuilder) { b.section("Modules") }},
	{"commandstats", false, (*Server).infoCommandstats},
	{"errorstats", true, (*Server).infoErrorstats},
	{"latencystats", false, (*Server).infoLatencystats},
	{"cluster", true, func(_ *Server, b *infoBuilder) { b.section("Cluster"); b.field("cluster_enabled", 0) }},
	{"keyspace", true, (*Server).infoKeyspace},
	{"keysizes", false, (*Server).infoKeysizes},
	{"debug", false, (*Server).infoDebug},
}

// selectedBy reports whether an argument of INFO asks for the section.
func (sec *infoSection) selectedBy(arg []byte) bool {
	return foldIs(arg, sec.name) || sec.standard && foldIs(arg, "default") ||
		sec.name != "debug" && (foldIs(arg, "all") || foldIs(arg, "everything"))
}

func (s *Server) cmdInfo(call *command.Call) {
	b, names := infoBuilder{s.text}, call.Args[1:]
	for i := range infoSections {
		if sec := &infoSections[i]; len(names) == 0 && sec.standard || slices.ContainsFunc(names, sec.selectedBy) {
			sec.write(s, &b)
		}
	}
	s.replyText(call.Out, b.text)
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

func (s *Server) infoServer(b *infoBuilder) {
	b.section("Server")
	up, process := seconds(s.clock.Elapsed()), thisProcess()
	b.field("redis_version", s.config.RedisVersion)
	b.field("redis_git_sha1", "00000000")
	b.field("redis_git_dirty", 0)
	b.field("redis_build_id", "0000000000000000")
	b.field("redis_mode", "standalone")
	b.field("server_mode", "standalone") // as Valkey 9 calls it
	b.field("lockstep_version", Version())
	b.field("os", process.system)
	b.field("arch_bits", 64)
	b.field("monotonic_clock", "POSIX clock_gettime")
	b.field("multiplexing_api", "epoll")
	b.field("atomicvar_api", "go-builtin")
	b.field("go_version", runtime.Version())
	b.field("process_id", process.id)
	b.field("process_supervised", "no")
	b.field("run_id", s.runID)
	b.field("tcp_port", cmp.Or(s.port, s.tls.port))
	b.field("server_time_usec", time.Now().UnixMicro())
	b.field("uptime_in_seconds", up)
	b.field("uptime_in_days", up/86400)
	b.field("hz", s.config.Hz)
	b.field("configured_hz", s.config.Hz)
	b.field("lru_clock", s.clock.Unix&0xffffff)
	b.field("executable", process.executable)
	b.field("config_file", s.config.File())
	b.field("io_threads_active", 0)
	b.field("availability_zone", s.config.AvailabilityZone)
	s.infoListeners(b)
	if st := s.stopping; st != nil {
		b.field("shutdown_in_milliseconds", max(0, st.deadline-s.clock.Elapsed()).Milliseconds())
	}
}

// infoListeners lists the listening sockets, a line for each kind.
func (s *Server) infoListeners(b *infoBuilder) {
	n := 0
	add := func(name string, bind []string, port int) {
		line := append(append(b.begin("listener"+strconv.Itoa(n)), "name="...), name...)
		for _, address := range bind {
			line = append(append(line, ",bind="...), address...)
		}
		if port != 0 {
			line = appendInt(append(line, ",port="...), port)
		}
		b.end(line)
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

func (s *Server) infoClients(b *infoBuilder) {
	b.section("Clients")
	conns := s.takeCensus()
	b.field("connected_clients", len(s.conns)-s.replicaConns)
	b.field("cluster_connections", 0)
	b.field("maxclients", s.config.MaxClients)
	b.field("client_recent_max_input_buffer", conns.mostIn)
	b.field("client_recent_max_output_buffer", conns.mostOut)
	b.field("blocked_clients", s.stats.blocked+len(s.paused))
	b.field("tracking_clients", s.tracking.clients)
	b.field("pubsub_clients", s.pubsub.clients)
	b.field("watching_clients", s.watch.clients)
	b.field("clients_in_timeout_table", s.waits.timed)
	b.field("total_watched_keys", len(s.watch.byKey))
	b.field("total_blocking_keys", len(s.waits.queues))
	b.field("total_blocking_keys_on_nokey", s.waits.goneKeys)
	why, what, left := s.pausedInfo()
	b.field("paused_reason", why)
	b.field("paused_actions", what)
	b.field("paused_timeout_milliseconds", left.Milliseconds())
}

func (s *Server) infoReplicationSection(b *infoBuilder) {
	b.section("Replication")
	s.infoReplication(b)
}

func (s *Server) infoCPU(b *infoBuilder) {
	b.section("CPU")
	for _, who := range []struct {
		name string
		used reactor.CPUTime
	}{{"", reactor.Usage(syscall.RUSAGE_SELF)}, {"_children", reactor.Usage(syscall.RUSAGE_CHILDREN)}, {"_main_thread", s.reactor.CPU()}} {
		b.fraction("used_cpu_sys"+who.name, who.used.System.Seconds(), 6)
		b.fraction("used_cpu_user"+who.name, who.used.User.Seconds(), 6)
	}
}

func (s *Server) infoKeyspace(b *infoBuilder) {
	b.section("Keyspace")
	for i := range s.keyspace.Databases() {
		if db := s.keyspace.DB(i); db.Len() > 0 {
			line := appendInt(append(b.begin("db"+strconv.Itoa(i)), "keys="...), db.Len())
			line = appendInt(append(line, ",expires="...), db.VolatileLen())
			line = appendInt(append(line, ",avg_ttl="...), s.expiring.averageOf(i))
			b.end(appendInt(append(line, ",subexpiry="...), db.TimedLen()))
		}
	}
}
