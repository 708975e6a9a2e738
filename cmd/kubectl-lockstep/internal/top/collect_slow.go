package top

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
)

const (
	// slowInPeriod is how many entries of the slow log are fetched each time. While more are new, the whole log is fetched.
	slowInPeriod = 20
	wholeSlowLog = 1024
	// The keptSlowest entries of the last slowestWithin are remembered however many shorter ones follow.
	keptSlowest   = 10
	slowestWithin = 15 * time.Minute
	longestName   = 128
)

// readSlowLog returns the entries of a reply that the worker has not seen, without those of the plugin and of replication.
func (w *worker) readSlowLog(ctx context.Context, log []console.Value) (entries []slowEntry, _ error) {
	if len(log) == 0 {
		return nil, nil
	}
	if w.slowEntries == slowInPeriod && log[len(log)-1].At(0).Int() > w.nextSlowID {
		w.slowEntries = wholeSlowLog // the slowest may be among the missing ones
		return nil, nil
	}
	firstNew := w.nextSlowID
	w.nextSlowID, w.slowEntries = log[0].At(0).Int()+1, wholeSlowLog
	if w.nextSlowID-firstNew < slowInPeriod {
		w.slowEntries = slowInPeriod
	}
	var arguments []console.Value
	for _, item := range log {
		entry := slowEntry{
			id: item.At(0).Int(), at: time.Unix(item.At(1).Int(), 0), instance: w.name,
			took: time.Duration(item.At(2).Int()) * time.Microsecond, command: strings.ToUpper(cut(item.At(3).At(0).Text())),
		}
		entry.client, entry.port = slowClient(item.At(4).Text(), item.At(5).Text())
		if entry.id >= firstNew && entry.isOfApplication() {
			entries, arguments = append(entries, entry), append(arguments, item.At(3))
		}
	}
	err := w.learnCommands(ctx, entries)
	for i, entry := range entries {
		entries[i].key = firstKey(w.commands[entry.command], arguments[i])
	}
	return entries, err
}

// learnCommands asks where the keys of the entries' commands are. After a refusal the entries are nulls, and no key is shown.
func (w *worker) learnCommands(ctx context.Context, entries []slowEntry) error {
	var unknown []string
	for _, entry := range entries {
		if _, known := w.commands[entry.command]; !known && !slices.Contains(unknown, entry.command) {
			unknown = append(unknown, entry.command)
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	answers, err := w.ask(ctx, append([]string{"COMMAND", "INFO"}, unknown...))
	for i, name := range unknown {
		w.commands[name] = answers["COMMAND"].At(i)
	}
	return err
}

func slowClient(peer, name string) (_ client, port string) {
	host, port, err := net.SplitHostPort(peer)
	if err != nil { // a Unix socket
		host = peer
	}
	hasNoPeer := host == "" || host == "?" // as while the AOF is replayed
	return client{host: host, name: cut(name), stream: hasNoPeer}, port
}

func (e slowEntry) isOfApplication() bool {
	isHandshake := slices.Contains([]string{"REPLCONF", "PSYNC", "SYNC"}, e.command)
	return !e.client.stream && !isHandshake && e.client.name != clientName
}

// The places in an entry of COMMAND INFO.
const (
	docName        = 0
	docKeySpecs    = 8
	docSubcommands = 9
)

// firstKey finds a command's first key among its logged arguments, by the key specifications in its entry of COMMAND INFO. It is nil
// if there is none. No other argument may be shown, since that could be a value.
func firstKey(doc, args console.Value) *string {
	for _, sub := range doc.At(docSubcommands).Items() {
		if _, name, _ := strings.Cut(sub.At(docName).Text(), "|"); strings.EqualFold(name, args.At(1).Text()) {
			doc = sub
		}
	}
	spec, words := doc.At(docKeySpecs).At(0), args.Items()
	begin, find := spec.Field("begin_search").Field("spec"), spec.Field("find_keys")
	at := int(begin.Field("index").Int())
	if keyword := begin.Field("keyword").Text(); keyword != "" {
		at = 1 + slices.IndexFunc(words, func(word console.Value) bool { return strings.EqualFold(word.Text(), keyword) })
	}
	if at > 0 && find.Field("type").Text() == "keynum" {
		if args.At(at+int(find.Field("spec").Field("keynumidx").Int())).Int() <= 0 {
			return nil
		}
		at += int(find.Field("spec").Field("firstkey").Int())
	}
	if at <= 0 || at >= len(words) || strings.HasSuffix(words[at].Text(), " more arguments)") {
		return nil
	}
	return new(cut(words[at].Text()))
}

// noteSlow adds the entries of one process. r is the reading that followed them.
func (o *observations) noteSlow(entries []slowEntry, r reading) {
	serverTime := r.at
	if micros := r.info.number("server_time_usec"); micros != nil {
		serverTime = time.UnixMicro(*micros)
	}
	for _, entry := range entries {
		entry.runID, entry.endedAt = r.info["run_id"], r.at.Add(entry.at.Sub(serverTime))
		known := func(e slowEntry) bool {
			return e.id == entry.id && e.runID == entry.runID && e.instance == entry.instance
		}
		// The peer of a replicated write is a server's listening port, which no client has.
		isReplicated := entry.port != "" && (entry.port == r.info["tcp_port"] || entry.port == r.info["master_port"])
		if !isReplicated && !slices.ContainsFunc(o.slow, known) {
			o.slow = append(o.slow, entry)
		}
	}
	slices.SortFunc(o.slow, func(a, b slowEntry) int {
		return cmp.Or(b.at.Compare(a.at), cmp.Compare(a.instance, b.instance), cmp.Compare(b.id, a.id))
	})
	if len(o.slow) > kept {
		older := slowestFirst(o.slow[kept:], r.at)
		o.slow = append(o.slow[:kept], older[:min(len(older), keptSlowest)]...)
	}
	o.nameSlowClients(r.at)
}

// slowestFirst returns a copy of the entries of the last slowestWithin.
func slowestFirst(entries []slowEntry, now time.Time) []slowEntry {
	recent := slices.DeleteFunc(slices.Clone(entries), func(e slowEntry) bool { return now.Sub(e.endedAt) > slowestWithin })
	slices.SortStableFunc(recent, func(a, b slowEntry) int { return cmp.Compare(b.took, a.took) })
	return recent
}

func cut(name string) string { return name[:min(len(name), longestName)] }
