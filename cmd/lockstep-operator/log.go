package main

import (
	"context"
	"errors"
	"log/slog"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// lostRaces logs it as information, and not as an error, when another replica was quicker to create or take the
// leader's lock. That happens at every installation.
type lostRaces struct{ slog.Handler }

func (h lostRaces) Handle(ctx context.Context, r slog.Record) error {
	for attr := range r.Attrs {
		if err, ok := attr.Value.Any().(error); ok && lostLock(err) {
			r.Level = slog.LevelInfo
		}
	}
	if !h.Enabled(ctx, r.Level) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func (h lostRaces) WithAttrs(attrs []slog.Attr) slog.Handler {
	return lostRaces{h.Handler.WithAttrs(attrs)}
}

func (h lostRaces) WithGroup(name string) slog.Handler { return lostRaces{h.Handler.WithGroup(name)} }

func lostLock(err error) bool {
	refusal, ok := errors.AsType[*apierrors.StatusError](err)
	return ok && refusal.ErrStatus.Details != nil && refusal.ErrStatus.Details.Kind == "leases" &&
		(apierrors.IsAlreadyExists(err) || apierrors.IsConflict(err))
}
