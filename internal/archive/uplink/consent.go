package uplink

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/internal/psynccost"
)

// The flags by which every program takes a Consent.
const (
	FlagAllowFull    = "allow-full"
	FlagAllowPrimary = "allow-primary"
)

// Consent is the harm to a source that the user accepts.
type Consent struct {
	AllowFull    bool // see psynccost.ErrFull
	AllowPrimary bool // see psynccost.ErrCounted
}

// HarmError is a harm without consent.
type HarmError struct {
	Harm   error
	Remedy string // a sentence without its full stop
}

func (e *HarmError) Error() string { return fmt.Sprintf("%v. %s", e.Harm, e.Remedy) }
func (e *HarmError) Unwrap() error { return e.Harm }

// Check returns a *HarmError if a link would harm the source, and the user has not accepted that.
func (c Consent) Check(source psynccost.Info) error {
	if harm := source.CheckMemory(); harm != nil && !c.AllowFull {
		return &HarmError{harm,
			"Name a replica as the source, raise its maxmemory, lower its repl-backlog-size, or accept that with --" + FlagAllowFull}
	}
	if harm := source.CheckQuorum(); harm != nil && !c.AllowPrimary {
		return &HarmError{harm, "Name a replica as the source, or accept that with --" + FlagAllowPrimary}
	}
	return nil
}

// checkConsent asks the very server that PSYNC would reach. One that refuses INFO may come to either harm.
func (l *Link) checkConsent() error {
	if l.Info != nil || (l.consent.AllowFull && l.consent.AllowPrimary) {
		return nil
	}
	text, err := l.AskInfo()
	if errors.Is(err, errInfoForbidden) {
		return &HarmError{fmt.Errorf("it is not known whether following would harm the source, because %w", err),
			"Allow the user +info, or accept any harm with --" + FlagAllowFull + " --" + FlagAllowPrimary}
	}
	if err != nil {
		return err
	}
	return l.consent.Check(psynccost.ParseInfo(text))
}
