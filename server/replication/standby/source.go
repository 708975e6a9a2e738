package standby

import (
	"context"
	"time"

	"github.com/lockstep-db/lockstep/internal/psynccost"
	"github.com/lockstep-db/lockstep/server/replication/origin"
)

// askEvery is the resolution of the lag, and adds to the pause of a planned promotion.
const askEvery = 250 * time.Millisecond

// connectionLife bounds how long the questions go to an instance that the source's service has left.
const connectionLife = 5 * time.Second

// Ask asks the source once.
func Ask(peer *origin.Peer) (Source, error) {
	info, err := peer.Replication()
	if err != nil {
		return Source{}, err
	}
	s, err := ParseSource(info)
	if err == nil && s.Ancestors == nil && s.Stream.Second != "" {
		s.Uptime, _ = peer.Uptime() // without it the fork counts as a restart, which asks a person
	}
	if err == nil && psynccost.Info(info).LacksBacklog() {
		info, err = peer.Info()
		s.Full = psynccost.Info(info).CheckMemory()
	}
	return s, err
}

// Watch asks the source until ctx ends, and calls each with every reply or failure.
func Watch(ctx context.Context, login origin.Login, each func(s Source, failure error, asked time.Time)) {
	for ctx.Err() == nil {
		if err := converse(ctx, login, each); err != nil {
			each(Source{}, err, time.Now())
			pause(ctx, time.Second)
		}
	}
}

// converse uses one connection.
func converse(ctx context.Context, login origin.Login, each func(Source, error, time.Time)) error {
	peer, err := origin.Dial(ctx, login)
	if err != nil {
		return err
	}
	defer peer.Close()
	for began := time.Now(); time.Since(began) < connectionLife; {
		asked := time.Now()
		s, err := Ask(peer)
		if err != nil {
			return err
		}
		each(s, nil, asked)
		if !pause(ctx, askEvery) {
			return ctx.Err()
		}
	}
	return nil
}

func pause(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(length):
		return true
	}
}
