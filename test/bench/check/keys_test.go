package check

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// What statistics of keys and the load profile cost, and whether other programs arrive at the same figures.

var families = []string{"sess", "user", "job"}

// withFamilies starts a server that has about so many small keys.
func withFamilies(b *testing.B, program string, keys int, directives ...string) *subject {
	server := servertest.StartBinary(b, program, append(directives, "--enable-debug-command", "yes")...)
	s := &subject{Instance: server, b: b, admin: server.Client(b)}
	for _, family := range families {
		s.admin.Must("OK", "DEBUG", "POPULATE", strconv.Itoa(keys/len(families)), family)
	}
	return s
}

func field(reply any, name string) any {
	pairs := reply.([]any)
	return pairs[slices.Index(pairs, any(name))+1]
}

// walk polls as the plugin does.
func (s *subject) walk(options ...string) (result any) {
	id := s.admin.Text(append([]string{"KEYSTATS", "START"}, options...)...)
	for result = s.admin.Do("KEYSTATS", "GET", id); field(result, "state") == "running"; result = s.admin.Do("KEYSTATS", "GET", id) {
		time.Sleep(20 * time.Millisecond)
	}
	if field(result, "state") != "done" {
		s.b.Fatal(result)
	}
	s.admin.Must("OK", "KEYSTATS", "STOP", id)
	return result
}

func (s *subject) bothWalks() {
	s.walk("SAMPLE", "8192")
	s.walk("GROUPS", "3", "sess:*", "user:*", "job:*")
}

// scrape waits until a port serves metrics with a text.
func (s *subject) scrape(port int, want string) (metrics string) {
	servertest.Until(s.b, "the metrics have "+want, func() error {
		reply, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/metrics", port))
		if err != nil {
			return err
		}
		defer reply.Body.Close()
		body, _ := io.ReadAll(reply.Body) // a short one lacks the text
		if metrics = string(body); !strings.Contains(metrics, want) {
			return fmt.Errorf("got %.2000s", metrics)
		}
		return nil
	})
	return metrics
}

// exporter starts redis_exporter for the server, and returns a function that scrapes it.
func (s *subject) exporter(flags ...string) func() string {
	program, err := exec.LookPath("prometheus-redis-exporter")
	if err != nil {
		s.b.Skip("needs redis_exporter: run make bench-insight")
	}
	port := servertest.FreePort(s.b)
	rig.Start(s.b, exec.Command(program, append(flags, "-redis.addr", s.Addr, "-web.listen-address", fmt.Sprint("127.0.0.1:", port),
		"-connection-timeout", "2m", "-check-key-groups", "^(sess):,^(user):,^(job):")...), "")
	return func() string { return s.scrape(port, "redis_key_group_count") }
}

// BenchmarkKeysAgreeWithOtherTools measures nothing. It fails if a figure differs.
func BenchmarkKeysAgreeWithOtherTools(b *testing.B) {
	port := servertest.FreePort(b)
	s := withFamilies(b, rig.Program(b, "lockstep-server"), 3000, "--lockstep-http-port", strconv.Itoa(port))
	kinds := []string{"list", "set", "zset", "hash", "stream", "text"}
	for i := range 700 {
		n := strconv.Itoa(i)
		for _, command := range [][]string{
			{"RPUSH", "job:list", n}, {"SADD", "job:set", "m" + n}, {"ZADD", "job:zset", n, n}, {"HSET", "job:hash", n, n},
			{"XADD", "job:stream", "*", "n", n}, {"APPEND", "job:text", n}, {"HSET", "user:h" + n, "a", n}, {"EXPIRE", "sess:" + n, "9999"},
		} {
			s.admin.Do(command...)
		}
	}
	s.admin.Must("OK", "XGROUP", "CREATE", "job:stream", "billing", "0")
	s.admin.Do("XREADGROUP", "GROUP", "billing", "worker", "COUNT", "42", "STREAMS", "job:stream", ">")
	s.admin.Must("OK", "CONFIG", "SET", "lockstep-key-groups", "sess:* user:* job:*", "lockstep-watched-keys",
		"0:job:"+strings.Join(kinds, " 0:job:"))
	ours := s.scrape(port, "lockstep_key_group_keys")
	theirs := s.exporter("-check-single-keys", "job:"+strings.Join(kinds, ",job:"), "-check-single-streams", "job:stream")()

	value := func(metrics, series string) string {
		match := regexp.MustCompile(`(?m)^` + series + `\} (\S+)$`).FindStringSubmatch(metrics)
		if match == nil {
			b.Fatalf("there is no series %s in:\n%s", series, metrics)
		}
		return match[1]
	}
	same := func(our, their string) {
		if got, want := value(ours, "lockstep_"+our), value(theirs, "redis_"+their); got != want {
			b.Errorf("%s is %s, and %s is %s", our, got, their, want)
		}
	}
	for _, family := range families {
		same(`key_group_keys.*"`+family+`:\*"`, `key_group_count.*"`+family+`"`)
		same(`key_group_memory_bytes.*"`+family+`:\*"`, `key_group_memory_usage_bytes.*"`+family+`"`)
	}
	for _, kind := range kinds {
		same(`key_length.*"job:`+kind+`"`, `key_size.*"job:`+kind+`"`)
	}
	same(`stream_group_pending.*`, `stream_group_messages_pending.*`)
	lag := field(s.admin.Do("XINFO", "GROUPS", "job:stream").([]any)[0], "lag") // this version of the exporter has none
	if got := value(ours, `lockstep_stream_group_lag.*`); got != fmt.Sprint(lag) {
		b.Errorf("the lag is %s, and XINFO says %v", got, lag)
	}

	out, err := exec.Command(rig.RedisTool(b, "redis-cli"), "-u", "redis://"+s.Addr, "--memkeys").Output()
	largest := field(s.walk(), "largest").([]any)[0]
	want := fmt.Sprintf(`'"%s"' has %d bytes`, field(largest, "name"), field(largest, "bytes"))
	if err != nil || !strings.Contains(string(out), want) {
		b.Errorf("redis-cli --memkeys does not say %s (%v):\n%s", want, err, out)
	}
}

func BenchmarkKeysCPU(b *testing.B) {
	program := rig.Program(b, "lockstep-server")
	measure := func(s *subject) (cpu, peakBytes float64) {
		var each []float64
		before := read(s, rig.PeakBytes)
		for range 3 {
			each = append(each, s.cpuOf(s.bothWalks))
		}
		return median(each), read(s, rig.PeakBytes) - before
	}
	million := withFamilies(b, program, 1_000_000)
	cpu, peak := measure(million)
	scrape := million.exporter()
	b.ReportMetric(cpu/million.cpuOf(func() { scrape() }), "cpu/exporter's")
	b.ReportMetric(cpu/float64(time.Second), "cpu-seconds-1M")
	b.ReportMetric(peak/(1<<20), "more-MiB-1M")
	tenCPU, tenPeak := measure(withFamilies(b, program, 10_000_000))
	b.ReportMetric(tenCPU/cpu, "cpu-10M/1M")
	b.ReportMetric(tenPeak/(1<<20), "more-MiB-10M")
}

func BenchmarkKeysLatency(b *testing.B) {
	s := start(b)
	p99 := func(work func()) float64 {
		latencies := s.under(8, get, forARound(work))
		return float64(latencies[len(latencies)*99/100])
	}
	var ratios []float64
	for range rounds {
		ratios = append(ratios, p99(s.bothWalks)/p99(s.check))
	}
	b.ReportMetric(median(ratios), "p99/check's")
}

// BenchmarkLoadProfile compares the CPU time of pipelined GETs with and without the profile, in short turns.
func BenchmarkLoadProfile(b *testing.B) {
	const depth, batches, turns = 500, 100, 201
	var request []byte
	for i := range depth {
		request = append(request, servertest.Request("GET", fmt.Sprint("sess:", i))...)
	}
	reply := 0
	for i := range depth {
		value := fmt.Sprint("value:", i)
		reply += len(fmt.Sprintf("$%d\r\n%s\r\n", len(value), value))
	}
	turn := func(s *subject) float64 {
		return s.cpuOf(func() {
			for range batches {
				s.admin.Write(request)
				if _, err := io.CopyN(io.Discard, s.admin.Conn(), int64(reply)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	program := rig.Program(b, "lockstep-server")
	off, on := withFamilies(b, program, 3000), withFamilies(b, program, 3000)
	var ratios []float64
	for range turns {
		on.admin.Do("LOADPROFILE")
		ratios = append(ratios, turn(on)/turn(off))
	}
	b.ReportMetric(median(ratios), "on/off")
}
