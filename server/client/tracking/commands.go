package tracking

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Refusals of CLIENT TRACKING and CLIENT CACHING, as Redis spells them.
const (
	errTwoRedirects  command.ReplyError = "ERR A client can only redirect to a single other client"
	errRedirectGone  command.ReplyError = "ERR The client ID you want redirect to does not exist"
	errPrefixNoBcast command.ReplyError = "ERR PREFIX option requires BCAST mode to be enabled"
	errSwitchBcast   command.ReplyError = "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode."
	errBcastOpt      command.ReplyError = "ERR OPTIN and OPTOUT are not compatible with BCAST"
	errBothOpts      command.ReplyError = "ERR You can't specify both OPTIN mode and OPTOUT mode"
	errSwitchOpt     command.ReplyError = "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode."
	errNotTracking   command.ReplyError = "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled"
	errCachingYes    command.ReplyError = "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode."
	errCachingNo     command.ReplyError = "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode."
)

// CmdTracking is CLIENT TRACKING.
func (t *Table) CmdTracking(call *command.Call) {
	o, refusal := t.parseTracking(call.Args[3:])
	if refusal != "" {
		call.Fail(refusal)
		return
	}
	c := call.Session.(Client)
	switch {
	case arg.Is(call.Args[2], "on"):
		if refusal := trackingConflict(o, t.caller(call)); refusal != "" {
			call.Fail(refusal)
			return
		}
		t.start(c, o)
	case arg.Is(call.Args[2], "off"):
		t.Stop(c.ID())
	default:
		call.Fail(command.ErrSyntax)
		return
	}
	call.Out.OK()
}

func (t *Table) parseTracking(args [][]byte) (*options, command.ReplyError) {
	o := &options{}
	for i := 0; i < len(args); i++ {
		more := i+1 < len(args)
		switch {
		case arg.Is(args[i], "redirect") && more:
			i++
			if o.redirect != 0 {
				return nil, errTwoRedirects
			}
			id, ok := resp.ParseInt(args[i])
			if !ok {
				return nil, command.ErrNotInteger
			}
			if t.host.Client(id) == nil {
				return nil, errRedirectGone
			}
			o.redirect = id
		case arg.Is(args[i], "bcast"):
			o.broadcast = true
		case arg.Is(args[i], "optin"):
			o.optIn = true
		case arg.Is(args[i], "optout"):
			o.optOut = true
		case arg.Is(args[i], "noloop"):
			o.noLoop = true
		case arg.Is(args[i], "prefix") && more:
			i++
			o.prefixes = append(o.prefixes, string(args[i]))
		default:
			return nil, command.ErrSyntax
		}
	}
	return o, ""
}

// trackingConflict returns why a mode makes no sense, or contradicts the present one.
func trackingConflict(o *options, old *Tracker) command.ReplyError {
	switch {
	case !o.broadcast && len(o.prefixes) > 0:
		return errPrefixNoBcast
	case old != nil && old.broadcast != o.broadcast:
		return errSwitchBcast
	case o.broadcast && (o.optIn || o.optOut):
		return errBcastOpt
	case o.optIn && o.optOut:
		return errBothOpts
	case old != nil && (o.optIn && old.optOut || o.optOut && old.optIn):
		return errSwitchOpt
	case o.broadcast:
		return prefixCollision(o, old)
	}
	return ""
}

// prefixComparisons limits the search for the pair of prefixes that Redis would
// name to a few milliseconds.
const prefixComparisons = 1 << 20

// prefixCollision finds two prefixes of which one begins with the other: a key
// would be announced twice.
func prefixCollision(o *options, old *Tracker) command.ReplyError {
	var existing []string
	if old != nil {
		existing = old.prefixes
	}
	one, other, found := someOverlap(existing, o.prefixes)
	if !found {
		return ""
	}
	overlaps := func(p string) func(string) bool {
		return func(q string) bool { return strings.HasPrefix(p, q) || strings.HasPrefix(q, p) }
	}
	compared := 0
	for i := 0; i < len(o.prefixes) && compared < prefixComparisons; i++ {
		p, rest := o.prefixes[i], o.prefixes[i+1:]
		if k := slices.IndexFunc(existing, overlaps(p)); k >= 0 {
			return errPrefixes(p, "an existing", existing[k])
		}
		if k := slices.IndexFunc(rest, overlaps(p)); k >= 0 {
			return errPrefixes(p, "another provided", rest[k])
		}
		compared += len(existing) + len(rest)
	}
	return errPrefixes(one, "another provided", other)
}

func errPrefixes(p, which, q string) command.ReplyError {
	return command.ReplyError(fmt.Sprintf("ERR Prefix '%s' overlaps with %s prefix '%s'. Prefixes for a single client must not overlap.", p, which, q))
}

// someOverlap finds a prefix that another one begins with, if any of the new ones overlaps. In
// sorted order, everything that begins with a prefix follows it directly.
func someOverlap(existing, added []string) (one, other string, found bool) {
	if len(added) == 0 {
		return "", "", false // existing prefixes may overlap, because a client can have asked for all keys first
	}
	all := slices.Concat(existing, added)
	slices.Sort(all)
	for i, p := range all[1:] {
		if strings.HasPrefix(p, all[i]) {
			return p, all[i], true
		}
	}
	return "", "", false
}

// CmdCaching is CLIENT CACHING.
func (t *Table) CmdCaching(call *command.Call) {
	c := t.caller(call)
	yes := arg.Is(call.Args[2], "yes")
	switch {
	case c == nil:
		call.Fail(errNotTracking)
	case !yes && !arg.Is(call.Args[2], "no"):
		call.Fail(command.ErrSyntax)
	case yes && !c.optIn:
		call.Fail(errCachingYes)
	case !yes && !c.optOut:
		call.Fail(errCachingNo)
	default:
		c.caching = true
		call.Out.OK()
	}
}

// CmdGetRedir is CLIENT GETREDIR.
func (t *Table) CmdGetRedir(call *command.Call) { call.Out.Int(t.caller(call).Redirection()) }

// CmdTrackingInfo is CLIENT TRACKINGINFO.
func (t *Table) CmdTrackingInfo(call *command.Call) {
	c := t.caller(call)
	flags, prefixes := []string{"off"}, []string(nil)
	if c != nil {
		flags, prefixes = c.flags(), c.prefixes
	}
	call.Out.Map(3)
	call.Out.BulkString("flags")
	call.Out.Set(len(flags))
	for _, f := range flags {
		call.Out.BulkString(f)
	}
	call.Out.BulkString("redirect")
	call.Out.Int(c.Redirection())
	call.Out.BulkString("prefixes")
	call.Out.Array(len(prefixes))
	for _, p := range prefixes {
		call.Out.BulkString(p)
	}
}

func (c *Tracker) flags() []string {
	flags := []string{"on"}
	for _, f := range []struct {
		on   bool
		name string
	}{
		{c.broadcast, "bcast"}, {c.optIn, "optin"}, {c.optIn && c.caching, "caching-yes"},
		{c.optOut, "optout"}, {c.optOut && c.caching, "caching-no"},
		{c.noLoop, "noloop"}, {c.broken, "broken_redirect"},
	} {
		if f.on {
			flags = append(flags, f.name)
		}
	}
	return flags
}

func (t *Table) caller(call *command.Call) *Tracker { return t.Of(call.Session.(Client).ID()) }
