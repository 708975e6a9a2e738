package config

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/plaintext"
)

var (
	errUnknown    = errors.New("Bad directive or wrong number of arguments") //nolint:staticcheck // Redis' text
	errUnbalanced = errors.New("Unbalanced quotes in configuration line")    //nolint:staticcheck // Redis' text
	errNesting    = errors.New("include files are nested too deeply; does a file include itself?")
)

// maxNesting bounds include; a file that includes itself would never end.
const maxNesting = 16

// maxMistakes ends the reading of a file that is no configuration at all.
const maxMistakes = 50

var errTooManyMistakes = fmt.Errorf("%d lines are wrong, so the rest was not read", maxMistakes)

// LineError says which line of which file could not be used.
type LineError struct {
	File string // "the command line" or "standard input" for these
	Line int    // from 1
	Text string
	Err  error
}

// Error is the report that stops the start. Its first lines are laid out as
// Redis does it, because people know where to look.
func (e *LineError) Error() string {
	return fmt.Sprintf("Reading the configuration %s, at line %d\n>>> '%s'\n%v%s", e.File, e.Line, e.Text, e.Err, e.hint())
}

func (e *LineError) Unwrap() error { return e.Err }

// hint says what to do.
func (e *LineError) hint() string {
	switch {
	case errors.Is(e.Err, errNotMemory), errors.Is(e.Err, errNotMemoryOrPercent):
		return " (" + memoryForms + ")"
	case !errors.Is(e.Err, errUnknown), byName[strings.ToLower(firstWord(e.Text))] != nil:
		return ""
	}
	word := firstWord(e.Text)
	if near := nearest(word); near != "" {
		return fmt.Sprintf(" (%q is not a directive; did you mean %q?)", word, near)
	}
	return fmt.Sprintf(" (%q is not a directive of this server; remove the line or correct the name)", word)
}

// Default returns the configuration of a server that was given none.
func Default() *Config {
	return &Config{
		Bind: []string{"*", "-::*"}, Port: 6379, ProtectedMode: true, TCPBacklog: 511, TCPKeepalive: 300, MaxClients: 10000,
		ProtoMaxBulkLen: 512 << 20, ClientQueryBuffer: 1 << 30,
		OutputLimits: [classes]OutputLimit{
			ClassReplica: {Hard: 256 << 20, Soft: 64 << 20, SoftSeconds: 60},
			ClassPubSub:  {Hard: 32 << 20, Soft: 8 << 20, SoftSeconds: 60},
		},
		ACLPubSubDefault: "resetchannels", ACLLogMaxLen: 128, TLSAuthClients: "yes", TLSSessionCaching: true,
		EnableDebugCommand: "no", EnableModuleCommand: "no", EnableProtectedConfs: "no",
		Supervised: "no", Hz: 10, DynamicHz: true, Databases: 16, LogLevel: "notice", LogFormat: "text",
		HideUserData: true, CrashLogEnabled: true, CrashMemcheckEnabled: true, ShutdownTimeout: 10,
		StreamClock: "auto", ReplCompression: "auto", FlushRetention: 3600, FieldTTLFormat: "redis",
		ShutdownOnSigterm: []string{"default"}, ShutdownOnSigint: []string{"default"},
		BusyReplyThreshold: 5000, SlowlogLogSlowerThan: 10000, SlowlogMaxLen: 128, SlowlogEntryMaxArgc: 32, SlowlogEntryMaxStringLen: 128,
		CommandlogRequestLargerThan: 1 << 20, CommandlogLargeRequestMaxLen: 128, CommandlogReplyLargerThan: 1 << 20, CommandlogLargeReplyMaxLen: 128,
		LatencyTracking: true, LatencyPercentiles: []float64{50, 99, 99.9},
		HashMaxListpackEntries: 512, HashMaxListpackValue: 64, ListMaxListpackSize: -2,
		SetMaxIntsetEntries: 512, SetMaxListpackEntries: 128, SetMaxListpackValue: 64,
		ZSetMaxListpackEntries: 128, ZSetMaxListpackValue: 64,
		StreamNodeMaxBytes: 4096, StreamNodeMaxEntries: 100, StreamIdmpDuration: 100, StreamIdmpMaxSize: 100, HLLSparseMaxBytes: 3000,
		MaxmemoryPolicy: "noeviction", MaxmemorySamples: 5, MaxmemoryTenacity: 10, LFULogFactor: 10, LFUDecayTime: 1,
		TrackingTableMaxKeys: 1000000,
		ActiveExpireEffort:   1, ActiveRehashing: true,
		Dir: workingDir(), DBFilename: "dump.rdb", Save: []SaveRule{{3600, 1}, {300, 100}, {60, 10000}},
		RDBCompression: true, RDBChecksum: true, RDBSaveIncrementalFsync: true, AppendFsync: "everysec", AppendDirName: "appendonlydir", AppendFilename: "appendonly.aof",
		AOFLoadTruncated: true, AutoAOFRewritePercent: 100, AutoAOFRewriteMinSize: 64 << 20,
		StopWritesOnBgsaveError: true,
		LoadingProcessEvents:    2 << 20,
		ReplicaServeStaleData:   "auto", StandbyStaleAfter: 60,
		ReplicaReadOnly: true, ReplicaIgnoreMaxmemory: true, ReplicaPriority: 100, ReplicaAnnounced: true,
		ReplDisklessSync: true, ReplDisklessSyncDelay: 5, ReplDisklessLoad: "disabled", ReplPingReplicaPeriod: 10, ReplTimeout: 60,
		PropagationErrorBehavior: "ignore", ReplBacklogSize: 1 << 20, ReplBacklogTTL: 3600, MinReplicasMaxLag: 10,
		APIPort: instance.DefaultPort, HTTPPort: httpPortDefault, SharedMemory: SharedMemoryAuto,
		SentinelName: "mymaster", RedisVersion: redisVersion,
	}
}

func workingDir() string {
	dir, err := os.Getwd()
	if err != nil {
		return "."
	}
	return dir
}

// loader reads one configuration from all of its sources.
type loader struct {
	config    *Config
	stdin     io.Reader
	seen      map[string]bool // repeated directives that a source has given already
	given     map[string]bool // all directives that have a line
	afterFile bool            // the configuration file, if there is one, has been read
	mistakes  []error         // of the lines so far, so that one start reports them all

	sourceName string            // the file that is being read; "": the command line
	nameLists  map[string]string // for each directive of addNames, the source of its last line
}

// Load makes a configuration from the arguments of the program: a file's path
// (or "-" for standard input) first, if any, then "--directive value ..." which
// come after the file. "-" may also stand at the end. The error joins a *LineError for each
// line that is at fault.
func Load(args []string, stdin io.Reader) (*Config, error) {
	l := &loader{config: Default(), stdin: stdin, seen: map[string]bool{}, given: map[string]bool{}, nameLists: map[string]string{}}
	err := l.load(args)
	if err := errors.Join(append(l.mistakes, err)...); err != nil {
		return nil, err
	}
	return l.config, cmp.Or(l.config.check(), l.imply())
}

// load returns only an error behind which it cannot go on.
func (l *loader) load(args []string) error {
	if len(args) > 0 && !strings.HasPrefix(args[0], "--") {
		if err := l.source(args[0]); err != nil {
			return notAnOption(args[0], err)
		}
		args = args[1:]
	}
	l.afterFile = true
	if n := len(args); n > 0 && args[n-1] == "-" {
		if err := l.source("-"); err != nil {
			return err
		}
		args = args[:n-1]
	}
	for i, line := range argumentLines(args) {
		if err := l.take([]byte(line), "of the command line", i+1, 0); err != nil {
			return err
		}
	}
	return nil
}

// take applies a line, or notes what is wrong with it. It returns only an error behind which it cannot go on.
func (l *loader) take(line []byte, source string, number, depth int) error {
	switch err := l.line(line, depth); {
	case err == nil:
		l.placed(source, number, depth)
	case errors.Is(err, errTooManyMistakes):
		return err
	case errors.Is(err, errNesting):
		return located(err, source, number, string(line))
	default:
		l.mistakes = append(l.mistakes, located(err, source, number, string(line)))
	}
	if len(l.mistakes) >= maxMistakes {
		return errTooManyMistakes
	}
	return nil
}

// check finds values that contradict each other.
func (c *Config) check() error {
	if !c.Managed {
		return nil
	}
	for _, need := range []struct{ name, value string }{
		{"lockstep-cluster", c.Cluster}, {"lockstep-instance-name", c.InstanceName},
		{"lockstep-api-cert-file", c.APICertFile}, {"lockstep-api-key-file", c.APIKeyFile}, {"lockstep-api-ca-file", c.APICAFile},
	} {
		if need.value == "" {
			return fmt.Errorf("lockstep-managed yes needs %s to be set as well", need.name)
		}
	}
	if c.ReplicaOf != nil {
		return errors.New("replicaof cannot be used with lockstep-managed yes: the operator decides whom to follow; remove the line")
	}
	return nil
}

// notAnOption explains why the configuration file cannot be opened, if its name looks
// like an option in the style of other programs.
func notAnOption(word string, err error) error {
	name, dashed := strings.CutPrefix(word, "-")
	var inside *LineError // the file is there, and one that it includes is not
	if !dashed || name == "" || !errors.Is(err, os.ErrNotExist) || errors.As(err, &inside) {
		return err
	}
	meant := nearest(name)
	switch {
	case name == "p": // as for redis-cli
		meant = "port"
	case len(name) == 1 || meant == "":
		return fmt.Errorf("%q is neither an option nor a file that is there: directives are given as --name value, for example --port 6379", word)
	}
	return fmt.Errorf("%q is neither an option nor a file that is there: did you mean --%s?", word, meant)
}

// argumentLines converts arguments to lines of a file, as Redis does: "--name value
// value", where the first value may begin with dashes, or all of it in one argument. A
// bare --save is an empty one. Words before the first name form a line as well.
func argumentLines(args []string) []string {
	var lines []string
	wantsValue := false
	for i, arg := range args {
		name, isName := strings.CutPrefix(arg, "--")
		if isName && !wantsValue {
			lines = append(lines, name)
			words, err := resp.SplitArgs([]byte(name))
			wantsValue = err == nil && len(words) == 1
			last := i == len(args)-1
			if wantsValue && strings.EqualFold(name, "save") && (last || strings.HasPrefix(args[i+1], "--")) {
				lines[len(lines)-1] += ` ""`
				wantsValue = false
			}
			continue
		}
		wantsValue = false
		if len(lines) == 0 {
			lines = append(lines, arg)
			continue
		}
		lines[len(lines)-1] += " " + quoteArgument(arg)
	}
	return lines
}

// quoteArgument spells an argument as a word of a line, always in quotes.
func quoteArgument(arg string) string {
	var b strings.Builder
	b.WriteByte('"')
	for _, ch := range []byte(arg) {
		switch {
		case ch == '"' || ch == '\\':
			b.Write([]byte{'\\', ch})
		case ch < ' ' || ch >= 0x7f:
			fmt.Fprintf(&b, `\x%02x`, ch)
		default:
			b.WriteByte(ch)
		}
	}
	b.WriteByte('"')
	return b.String()
}

func (l *loader) source(path string) error {
	if path == "-" {
		return l.read(l.stdin, "read from standard input", 0)
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		return fmt.Errorf("find config file %s: %w", path, err)
	}
	l.config.file = abs
	return l.file(abs, 0)
}

func (l *loader) file(path string, depth int) error {
	if depth > maxNesting {
		return errNesting
	}
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("can't open config file '%s': %w", path, errors.Unwrap(err))
	}
	defer f.Close()
	return l.read(f, "file "+path, depth)
}

// errZeroByte refuses a file whose lines would end at their first zero byte. One that a crash has filled with
// zeros would pass for empty, and the server would run without its password and its data directory.
var errZeroByte = errors.New("the line has a zero byte: the file is damaged, or is not saved as UTF-8")

// maxLine and maxUserLine bound one line of a file, in bytes. Rewrite puts all rules of a user on one line,
// and what it has written must be read. But a large file that was named by mistake must not fill the memory.
const (
	maxLine     = 1 << 20
	maxUserLine = 1 << 30
)

func scanLine(data []byte, atEOF bool) (advance int, line []byte, err error) {
	advance, line, err = plaintext.ScanLines(data, atEOF)
	if advance == 0 && len(data) >= maxLine && !bytes.HasPrefix(data, []byte("user ")) {
		return 0, nil, bufio.ErrTooLong
	}
	return advance, line, err
}

func (l *loader) read(r io.Reader, name string, depth int) error {
	defer func(outer string) { l.sourceName = outer }(l.sourceName)
	l.sourceName = name
	sc := bufio.NewScanner(r)
	sc.Buffer(nil, maxUserLine)
	sc.Split(scanLine)
	for n := 1; sc.Scan(); n++ {
		line := bytes.TrimSpace(sc.Bytes())
		if before, _, found := bytes.Cut(line, []byte{0}); found {
			return located(errZeroByte, name, n, string(before))
		}
		if len(line) == 0 || line[0] == '#' {
			continue
		}
		if err := l.take(line, name, n, depth); err != nil {
			return err
		}
	}
	if err := sc.Err(); err != nil {
		return fmt.Errorf("read configuration %s: %w", name, err)
	}
	return nil
}

// located adds where an error happened, unless an included file has done so.
func located(err error, file string, line int, text string) error {
	var le *LineError
	if errors.As(err, &le) {
		return err
	}
	if word := firstWord(text); Secret(word) || errors.Is(err, errUnknown) && Secret(nearest(word)) {
		text = word + " (hidden)"
	}
	return &LineError{File: file, Line: line, Text: text, Err: err}
}

func (l *loader) line(line []byte, depth int) error {
	split, err := resp.SplitArgs(line)
	if err != nil {
		return errUnbalanced
	}
	w := make([]string, len(split))
	for i, arg := range split {
		w[i] = string(arg)
	}
	if len(w) == 0 {
		return nil
	}
	if err := l.words(w, depth); err != nil {
		return withSyntaxHint(err, w)
	}
	if listsAComment(line, w) {
		return errListedComment
	}
	return nil
}

var errListedComment = errors.New("a comment needs a line of its own; put a value that begins with # in quotes")

// listsAComment reports whether a directive that takes any number of words has taken a comment for some of them.
// The rules of a user are exempt, because # begins the hash of a password.
func listsAComment(line []byte, words []string) bool {
	d := byName[strings.ToLower(words[0])]
	if d == nil || !d.has(list) || d.name == "user" {
		return false
	}
	bare := strings.Fields(string(line)) // a quoted word begins with its quote here
	return slices.ContainsFunc(words[1:], func(w string) bool { return strings.HasPrefix(w, "#") && slices.Contains(bare, w) })
}

// firstWord is what a line seems to name, also if it has the syntax of another program.
func firstWord(line string) string {
	line = strings.TrimSpace(line)
	if end := strings.IndexFunc(line, func(r rune) bool { return unicode.IsSpace(r) || r == '=' || r == ':' }); end > 0 {
		return line[:end]
	}
	return line
}

// withSyntaxHint explains the error of a line that is written as other programs would take it.
func withSyntaxHint(err error, words []string) error {
	name := firstWord(words[0])
	switch {
	case byName[strings.ToLower(name)] == nil:
	case name != words[0], len(words) > 2 && words[1] == "=":
		return fmt.Errorf("%w (only a plain space stands between a directive and its value)", err)
	case slices.Contains(words, "#"), errors.Is(err, errArgs) && slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(w, "#") }):
		return fmt.Errorf("%w (a comment needs a line of its own)", err)
	}
	return err
}

func (l *loader) words(w []string, depth int) error {
	name := strings.ToLower(w[0])
	if name == "include" {
		return l.include(w[1:], depth)
	}
	d := byName[name]
	if d == nil {
		return errUnknown
	}
	l.given[d.name] = true
	if depth > 0 {
		defer l.config.noteIncluded(d)
	}
	if d.has(repeated) && d.name == "save" {
		return l.save(d, w[1:])
	}
	if d.name == keymetrics.GroupsDirective || d.name == keymetrics.KeysDirective {
		return l.addNames(d, w[1:])
	}
	if len(w) == 1 && !d.has(list) {
		return errArgs
	}
	return d.set(l.config, w[1:])
}

// save adds a rule to those of earlier lines; the first line replaces the
// defaults, and an empty one all of them.
func (l *loader) save(d *directive, words []string) error {
	words = splitWords(words)
	if len(words) == 0 {
		l.seen["save"] = true
		l.config.Save = nil
		return nil
	}
	var earlier []SaveRule
	if l.seen["save"] {
		earlier = l.config.Save
	}
	if err := d.set(l.config, words); err != nil {
		return err
	}
	l.seen["save"] = true
	l.config.Save = append(earlier[:len(earlier):len(earlier)], l.config.Save...)
	return nil
}

func (l *loader) include(patterns []string, depth int) error {
	if len(patterns) != 1 {
		return errArgs
	}
	paths := []string{patterns[0]}
	if strings.ContainsAny(patterns[0], "*?[") {
		matches, err := filepath.Glob(patterns[0])
		if err != nil {
			return fmt.Errorf("include %s: %w", patterns[0], err)
		}
		slices.Sort(matches)
		paths = matches
	}
	for _, p := range paths {
		if err := l.file(p, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// nearest finds the directive that the user may have meant; "" when none is close.
func nearest(word string) string {
	best, closest := "", 3
	bare := strings.NewReplacer("-", "", "_", "", ".", "").Replace // as in maxMemoryPolicy and MIN_REPLICAS_TO_WRITE
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if d := distance(bare(strings.ToLower(word)), bare(name), closest); d < closest {
			best, closest = name, d
		}
	}
	return best
}

// distance counts the letters to insert, delete or replace, up to limit.
func distance(a, b string, limit int) int {
	if len(a)-len(b) >= limit || len(b)-len(a) >= limit {
		return limit
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diagonal
			if a[i] != b[j] {
				cost = 1 + min(diagonal, row[j], row[j+1])
			}
			diagonal, row[j+1] = row[j+1], cost
		}
	}
	return min(row[len(b)], limit)
}
