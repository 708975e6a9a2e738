package server

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"strings"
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

func (s *Server) cmdInfo(call *command.Call) {
	wanted := map[string]bool{}
	all := false
	for _, arg := range call.Args[1:] {
		switch name := strings.ToLower(string(arg)); name {
		case "all", "everything":
			all = true
		case "default":
			for _, sec := range infoSections {
				wanted[sec.name] = wanted[sec.name] || sec.standard
			}
		default:
			wanted[name] = true
		}
	}
	plain := len(call.Args) == 1
	call.Out.Verbatim("txt", s.info(func(sec *infoSection) bool {
		return all && sec.name != "debug" || wanted[sec.name] || plain && sec.standard
	}))
}

// info is the text of the sections that want selects.
func (s *Server) info(want func(*infoSection) bool) string {
	var b infoBuilder
	for i := range infoSections {
		if want(&infoSections[i]) {
			infoSections[i].write(s, &b)
		}
	}
	return b.b.String()
}

func (s *Server) infoServer(b *infoBuilder) {
	b.section("Server")
	up := int64(s.clock.Elapsed() / time.Second)
	var uts syscall.Utsname
	system := runtime.GOOS
	if syscall.Uname(&uts) == nil {
		system = cString(uts.Sysname[:]) + " " + cString(uts.Release[:]) + " " + cString(uts.Machine[:])
	}
	exe, err := os.Executable()
	if err != nil {
		exe = ""
	}
	b.field("redis_version", compatVersion)
	b.field("redis_git_sha1", "00000000")
	b.field("redis_git_dirty", 0)
	b.field("redis_build_id", "0000000000000000")
	b.field("redis_mode", "standalone")
	b.field("server_mode", "standalone") // as Valkey 9 calls it
	b.field("lockstep_version", Version())
	b.field("os", system)
	b.field("arch_bits", 64)
	b.field("monotonic_clock", "POSIX clock_gettime")
	b.field("multiplexing_api", "epoll")
	b.field("atomicvar_api", "go-builtin")
	b.field("go_version", runtime.Version())
	b.field("process_id", os.Getpid())
	b.field("process_supervised", "no")
	b.field("run_id", s.runID)
	b.field("tcp_port", cmp.Or(s.port, s.tls.port))
	b.field("server_time_usec", time.Now().UnixMicro())
	b.field("uptime_in_seconds", up)
	b.field("uptime_in_days", up/86400)
	b.field("hz", s.config.Hz)
	b.field("configured_hz", s.config.Hz)
	b.field("lru_clock", uint32(s.clock.Unix)&0xffffff)
	b.field("executable", exe)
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
		line := "name=" + name
		for _, address := range bind {
			line += ",bind=" + address
		}
		if port != 0 {
			line += fmt.Sprintf(",port=%d", port)
		}
		b.field(fmt.Sprintf("listener%d", n), line)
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
	clients, listeners, replicas, maxIn, maxOut := 0, 0, 0, 0, 0
	for _, c := range s.conns {
		if c.has(flagReplica) {
			replicas++
			continue
		}
		clients++
		if c.listens() {
			listeners++
		}
		maxIn, maxOut = max(maxIn, cap(c.in)), max(maxOut, cap(c.out.Buf))
	}
	b.field("connected_clients", clients)
	b.field("cluster_connections", 0)
	b.field("maxclients", s.config.MaxClients)
	b.field("client_recent_max_input_buffer", maxIn)
	b.field("client_recent_max_output_buffer", maxOut)
	b.field("blocked_clients", s.stats.blocked+len(s.paused))
	b.field("tracking_clients", s.tracking.clients)
	b.field("pubsub_clients", listeners)
	b.field("watching_clients", s.watch.clients)
	b.field("clients_in_timeout_table", s.waits.timed)
	b.field("total_watched_keys", len(s.watch.byKey))
	b.field("total_blocking_keys", len(s.waits.queues))
	b.field("total_blocking_keys_on_nokey", s.waits.keysAwaitedGone())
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
		b.fieldf("used_cpu_sys"+who.name, "%.6f", who.used.System.Seconds())
		b.fieldf("used_cpu_user"+who.name, "%.6f", who.used.User.Seconds())
	}
}

func (s *Server) infoKeyspace(b *infoBuilder) {
	b.section("Keyspace")
	for i := range s.keyspace.Databases() {
		if db := s.keyspace.DB(i); db.Len() > 0 {
			b.fieldf(fmt.Sprintf("db%d", i), "keys=%d,expires=%d,avg_ttl=%d,subexpiry=%d", db.Len(), db.VolatileLen(), s.expiring.averageOf(i), db.TimedLen())
		}
	}
}
