package origin

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Cutover describes how the writes at an origin are to end.
type Cutover struct {
	// Reach waits until a position in the origin's stream has been applied here. Its error ends
	// the cutover.
	Reach func(context.Context, Position) error
	// Successor is where the cluster's primary can be reached, host and port.
	Successor [2]string
	// Patience is for how long writers may have to wait.
	Patience time.Duration
}

// pauseSlack is for how long a pause outlasts the patience, so that writers go on only after
// the cutover has succeeded or was undone.
const pauseSlack = time.Second

// Stop makes the origin refuse writes for good, and returns when everything that it had
// acknowledged before is here. After an error the origin accepts writes as before, unless the
// error says otherwise. remark is what a person should know about the origin from now on.
//
// Writers first wait, and are refused only when the last byte is here. So if this process dies in
// between, the pause ends by itself, and the writers continue.
func (p *Peer) Stop(ctx context.Context, c Cutover) (remark string, err error) {
	_, follows, err := p.Position()
	if err != nil {
		return "", err
	}
	if err := p.unstoppable(follows); err != nil {
		return "", err
	}
	if err := ctx.Err(); err != nil { // a primary that knows of its successor leaves that one's cutover alone
		return "", err
	}
	if err := p.supersede(); err != nil {
		return "", fmt.Errorf("end earlier cutovers: %w", err)
	}
	f, noConfig := p.findFence()
	ctx, cancel := context.WithTimeout(ctx, c.Patience) // for reaching positions; the connection must outlast it
	defer cancel()
	began := time.Now()
	length := c.Patience + pauseSlack
	_, unpaused := p.do("CLIENT", "PAUSE", strconv.FormatInt(length.Milliseconds(), 10), "WRITE")
	if unpaused == nil {
		defer func() { _, e := p.do("CLIENT", "UNPAUSE"); err = join(err, e) }()
		if err := p.reach(ctx, c); err != nil {
			return "", err
		}
	}
	switch {
	case noConfig == nil:
		return p.refuseWrites(ctx, c, f)
	case unpaused != nil:
		return "", fmt.Errorf("%w, and it cannot make writers wait either: %w", noConfig, unpaused)
	}
	return p.demote(c, began.Add(length), noConfig)
}

// cutoverName is what the connection of a cutover is called at the origin.
const cutoverName = "lockstep-cutover"

// supersede has the origin close the connections of earlier cutovers. A primary that was frozen in one would wake
// up to find that it has failed, and undo it: the origin would take writes again, beside the cluster.
//
// An origin that refuses CLIENT does without that.
func (p *Peer) supersede() error {
	var named []string
	_, err := p.do("CLIENT", "SETNAME", cutoverName) // first, so that of two cutovers one at least sees the other
	if err == nil {
		err = p.eachLine(func(client string) {
			if id, rest, _ := strings.Cut(client, " "); strings.Contains(rest, " name="+cutoverName+" ") {
				named = append(named, strings.TrimPrefix(id, "id="))
			}
		}, "CLIENT", "LIST")
	}
	for i := 0; i < len(named) && err == nil; i++ {
		_, err = p.do("CLIENT", "KILL", "ID", named[i], "SKIPME", "yes")
	}
	if errors.As(err, new(refusal)) {
		return nil
	}
	return err
}

// join adds an error to another one. It drops an error that nobody needs to know, because
// everything else has succeeded.
func join(err, more error) error {
	if err == nil {
		return nil
	}
	return errors.Join(err, more)
}

// reach waits for everything that the origin has written so far.
func (p *Peer) reach(ctx context.Context, c Cutover) error {
	at, _, err := p.Position()
	if err != nil {
		return err
	}
	return c.Reach(ctx, at)
}

// refuseWrites closes the fence, and waits for what the origin has written before. A paused
// origin has written nothing since; one that did not allow the pause has written until now.
func (p *Peer) refuseWrites(ctx context.Context, c Cutover, f fence) (remark string, err error) {
	err = p.closeFence(f)
	if err == nil {
		err = p.reach(ctx, c)
	}
	if err != nil {
		if undo := p.openFence(f); undo != nil {
			open := strings.Replace(f.replicas, unreachable, "0", 1)
			return "", fmt.Errorf("%w; and it keeps refusing writes until somebody sends it CONFIG SET %s %s: %w",
				err, minReplicas, open, undo)
		}
		return "", err
	}
	remark = fmt.Sprintf("it refuses writes, because %s is %s", minReplicas, unreachable)
	if _, err := p.do("CONFIG", "REWRITE"); err != nil {
		remark += "; a restart would end that, because its configuration file was not changed"
	}
	return remark, nil
}

// demote makes the origin a replica: of the cluster if it can reach that, otherwise of an address
// where nobody answers. Either way it refuses writes. It must reply before its pause is over, or
// a write may have come in between.
func (p *Peer) demote(c Cutover, before time.Time, noConfig error) (remark string, err error) {
	_, err = p.do("REPLICAOF", c.Successor[0], c.Successor[1])
	if err != nil {
		return "", fmt.Errorf("%w, nor make it a replica: %w", noConfig, err)
	}
	if !time.Now().Before(before) {
		late := errors.New("it became a replica too late: its writers had waited long enough, and wrote again")
		if _, undo := p.do("REPLICAOF", "NO", "ONE"); undo != nil {
			return "", fmt.Errorf("%w; and it keeps refusing writes until somebody sends it REPLICAOF NO ONE: %w", late, undo)
		}
		return "", late
	}
	return fmt.Sprintf("it refuses writes, because it was made a replica of %s:%s", c.Successor[0], c.Successor[1]), nil
}
