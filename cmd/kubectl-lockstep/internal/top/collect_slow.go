package top

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
)

const (
	// slowInPeriod is how many entries of the slow log are fetched each time. If all of them are new, so is the whole log.
	slowInPeriod = 20
	wholeSlowLog = 1024
	// The keptSlowest entries of the last slowestWithin are remembered however many shorter ones follow.
	keptSlowest   = 10
	slowestWithin = 15 * time.Minute
	longestName   = 128
)

// readSlowLog returns the entries that the worker has not seen, without those of the plugin and of replication.
func (w *worker) readSlowLog(ctx context.Context, session console.Session) ([]slowEntry, error) {
	log := w.ask(ctx, session, "SLOWLOG", "GET", strconv.Itoa(slowInPeriod))
	if items := log.Items(); len(items) == slowInPeriod && items[len(items)-1].At(0).Int() > w.nextSlowID {
		log = w.ask(ctx, session, "SLOWLOG", "GET", strconv.Itoa(wholeSlowLog))
	}
	var entries []slowEntry
	for _, item := range log.Items() {
		args := item.At(3)
		entry := slowEntry{
			id: item.At(0).Int(), at: time.Unix(item.At(1).Int(), 0), instance: w.name,
			took: time.Duration(item.At(2).Int()) * time.Microsecond, command: strings.ToUpper(cut(args.At(0).Text())),
		}
		entry.client, entry.port = slowClient(item.At(4).Text(), item.At(5).Text())
		if entry.id < w.nextSlowID || !entry.isOfApplication() {
			continue
		}
		doc, known := w.commands[entry.command]
		if !known {
			a := w.ask(ctx, session, "COMMAND", "INFO", entry.command)
			if a.broken() {
				return nil, a.err
			}
			doc = a.At(0) // a null after a refusal, and then no key is shown
			w.commands[entry.command] = doc
		}
		entry.key = firstKey(doc, args)
		entries = append(entries, entry)
	}
	if newest := log.At(0); !newest.IsNull() {
		w.nextSlowID = newest.At(0).Int() + 1
	}
	return entries, log.err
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
