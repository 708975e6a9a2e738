package process

import (
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// supervisor is the program that started this server and waits until it serves clients: systemd
// with Type=notify, or upstart with "expect stop".
type supervisor struct {
	kind    string      // systemd, upstart, no
	waiting atomic.Bool // it waits until the server has started, or until it has ended
	quit    chan struct{}
	ended   chan struct{}
}

// A data set may take longer to load or to save than a unit's time limit, after which systemd
// would kill the server. So the server asks systemd every patiencePeriod for the additional time
// in patience.
const (
	patiencePeriod = 10 * time.Second
	patience       = "EXTEND_TIMEOUT_USEC=30000000"
)

// StartSupervised finds the supervisor, if there is one, and tells it that the server is
// starting. want is the directive supervised.
func (p *Process) StartSupervised(want string) {
	v := &p.supervisor
	systemd, upstart := os.Getenv("NOTIFY_SOCKET") != "", os.Getenv("UPSTART_JOB") != ""
	switch {
	case p.Embedded || want == "no":
		v.kind = "no"
	case want != "upstart" && systemd:
		v.kind = "systemd"
	case want != "systemd" && upstart:
		v.kind = "upstart"
	default:
		v.kind = "no"
		if want != "auto" {
			p.Log.Warningf("supervised is %s, but the environment has no NOTIFY_SOCKET or UPSTART_JOB: the server cannot report that it is ready", want)
		}
	}
	if v.kind != "systemd" {
		return
	}
	p.Log.Noticef("supervised by systemd, will signal readiness")
	v.quit, v.ended = make(chan struct{}), make(chan struct{})
	v.waiting.Store(true)
	p.tellSystemd("STATUS=Loading the data set\n" + patience)
	go func() {
		defer close(v.ended)
		tick := time.NewTicker(patiencePeriod)
		defer tick.Stop()
		for {
			select {
			case <-v.quit:
				return
			case <-tick.C:
				if v.waiting.Load() {
					p.tellSystemd(patience)
				}
			}
		}
	}()
}

// TellReady reports that clients are served.
func (p *Process) TellReady() {
	switch p.supervisor.kind {
	case "systemd":
		p.supervisor.waiting.Store(false)
		p.tellSystemd(daemon.SdNotifyReady + "\nSTATUS=Ready to accept connections")
	case "upstart":
		p.Log.Noticef("supervised by upstart, will stop to signal readiness")
		if err := syscall.Kill(os.Getpid(), syscall.SIGSTOP); err != nil {
			p.Log.Warningf("Signalling readiness to upstart: %v", err)
		}
	}
}

// TellStopping reports that the server is about to end, which may take a while.
func (p *Process) TellStopping() {
	if p.supervisor.kind == "systemd" {
		p.supervisor.waiting.Store(true)
		p.tellSystemd(daemon.SdNotifyStopping + "\nSTATUS=Shutting down\n" + patience)
	}
}

// StopSupervised ends what StartSupervised has begun.
func (p *Process) StopSupervised() {
	if v := &p.supervisor; v.quit != nil {
		close(v.quit)
		<-v.ended
	}
}

func (p *Process) tellSystemd(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		p.Log.Warningf("Notifying systemd: %v", err)
	}
}
