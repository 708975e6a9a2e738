package admin

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

const (
	// reactorPatience is how long a request waits for the reactor. It is shorter than the
	// deadlines of an operator in the middle of a failover, and much longer than a healthy
	// reactor needs.
	reactorPatience = 400 * time.Millisecond

	// originPatience is how long the questions to a server outside the cluster may take, before
	// and after its writers wait.
	originPatience = 5 * time.Second

	// diskPatience is how long a request waits if it is answered only when its content is on
	// disk.
	diskPatience = 2 * time.Second

	// watchSilence is when a stream says something although the backend has published nothing, as
	// when its reactor hangs. The watcher expects a line every instance.WatchInterval.
	watchSilence = instance.WatchInterval - 50*time.Millisecond

	// watchPause is the shortest time between two lines of a stream, so that a server with many
	// changes does not spend all its time on reporting them.
	watchPause = 5 * time.Millisecond

	// watchPatience is how long it may take to write one line to the watcher.
	watchPatience = 5 * time.Second
)

// API serves the instance API.
type API struct {
	backend Backend
	log     *slog.Logger
	http    *http.Server
	ending  context.Context // done when Serve is to return: ends the watch streams
	end     context.CancelFunc
}

// NewAPI makes an API that is not yet served. The config is one that
// instance.ServerTLS makes.
func NewAPI(backend Backend, config *tls.Config, log *slog.Logger) *API {
	a := &API{backend: backend, log: log}
	a.ending, a.end = context.WithCancel(context.Background())
	a.http = newHTTPServer(a.handler(), log)
	a.http.TLSConfig = config
	return a
}

// newHTTPServer sets limits, so that a stuck or hostile client cannot occupy resources for long.
func newHTTPServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       10 * time.Second,
		IdleTimeout:       2 * time.Minute, // longer than clients keep theirs, so that they close first
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

// Serve answers on l until ctx ends, then gives running requests a moment to finish. It returns
// nil when it ended because of ctx.
func (a *API) Serve(ctx context.Context, l net.Listener) error {
	defer a.end()
	return serve(ctx, a.http, tls.NewListener(l, a.http.TLSConfig), a.end)
}

// serve runs s until ctx ends. before is called when it does.
func serve(ctx context.Context, s *http.Server, l net.Listener, before func()) error {
	failed := make(chan error, 1)
	go func() { failed <- s.Serve(l) }()
	select {
	case err := <-failed:
		return fmt.Errorf("serve %s: %w", l.Addr(), err)
	case <-ctx.Done():
	}
	before()
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	if s.Shutdown(grace) != nil {
		_ = s.Close() // closes the connections that are still open
	}
	<-failed
	return nil
}

// handler adds instance.LevelHeader to every answer, refusals included.
func (a *API) handler() http.Handler {
	paths := a.paths()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(instance.LevelHeader, instance.Level)
		paths.ServeHTTP(w, r)
	})
}

func (a *API) paths() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc(instance.PathStatus, only(http.MethodGet, a.status))
	mux.HandleFunc(instance.PathWatch, only(http.MethodGet, a.watch))
	mux.HandleFunc(instance.PathFence, only(http.MethodPost, accept(a, fence)))
	mux.HandleFunc(instance.PathPromote, only(http.MethodPost, accept(a, promote)))
	mux.HandleFunc(instance.PathFollow, only(http.MethodPost, accept(a, follow)))
	mux.HandleFunc(instance.PathLease, only(http.MethodPost, accept(a, lease)))
	mux.HandleFunc(instance.PathTerms, only(http.MethodPost, accept(a, terms)))
	mux.HandleFunc(instance.PathHandover, only(http.MethodPost, accept(a, handover)))
	mux.HandleFunc(instance.PathCutover, only(http.MethodPost, accept(a, cutover)))
	mux.HandleFunc(instance.PathDeletion, only(http.MethodPost, accept(a, kind[instance.DeletionRequest]{})))
	mux.HandleFunc(instance.PathUsers, only(http.MethodPost, accept(a, users)))
	mux.HandleFunc(instance.PathConfig, only(http.MethodPost, accept(a, configure)))
	mux.HandleFunc(instance.PathSlotMap, only(http.MethodPost, accept(a, kind[instance.SlotMapRequest]{maxBytes: instance.MaxSlotMapBytes})))
	mux.HandleFunc(instance.PathCheck, only(http.MethodPost, accept(a, compare)))
	mux.HandleFunc(instance.PathRecord, only(http.MethodPost, accept(a, record)))
	mux.HandleFunc(instance.PathSlotOrder, only(http.MethodPost, accept(a, kind[instance.SlotOrder]{})))
	mux.HandleFunc(instance.PathVouch, only(http.MethodPost, accept(a, kind[instance.VouchRequest]{})))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		answer(w, http.StatusNotFound, &instance.Error{Code: instance.CodeInvalidRequest, Message: fmt.Sprintf("no such path: %.100q", r.URL.Path)})
	})
	return mux
}

func only(method string, h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method != method {
			w.Header().Set("Allow", method)
			answer(w, http.StatusMethodNotAllowed, &instance.Error{Code: instance.CodeInvalidRequest, Message: fmt.Sprintf("%s takes %s, not %s", r.URL.Path, method, r.Method)})
			return
		}
		h(w, r)
	}
}

func (a *API) status(w http.ResponseWriter, _ *http.Request) {
	answer(w, http.StatusOK, a.backend.Status())
}

// watch writes the newest status at every change. A slow watcher misses the statuses in between:
// nothing is queued for it.
func (a *API) watch(w http.ResponseWriter, r *http.Request) {
	out := http.NewResponseController(w)
	w.Header().Set("Content-Type", "application/x-ndjson")
	lines := &instance.StreamEncoder{Deltas: slices.Contains(r.Header.Values("Accept"), instance.DeltaStream)}
	if lines.Deltas {
		w.Header().Set("Content-Type", instance.DeltaStream)
	}
	// The read deadline of the request must not end a stream that only writes.
	if err := out.SetReadDeadline(time.Time{}); err != nil {
		a.log.Error("instance API: cannot stream", "error", err)
		return
	}
	silence := time.NewTimer(watchSilence)
	defer silence.Stop()
	for {
		// The channel is fetched before the status. So a change in between is not lost; at worst
		// it is reported twice.
		published := a.backend.Published()
		if err := a.writeLine(out, w, lines); err != nil {
			return // the watcher is gone
		}
		written := time.Now()
		silence.Reset(watchSilence)
		select {
		case <-published:
		case <-silence.C:
		case <-r.Context().Done():
		case <-a.ending.Done():
		}
		if !a.pause(r.Context(), watchPause-time.Since(written)) {
			break
		}
	}
	// The last line of a stream that ends in order says that the instance takes no more
	// writes. So the operator need not wait for its lease.
	_ = a.writeLine(out, w, lines) // the watcher may be gone
}

func (a *API) writeLine(out *http.ResponseController, w io.Writer, lines *instance.StreamEncoder) error {
	line, err := lines.Line(a.backend.Status())
	if err != nil {
		return err
	}
	if err := out.SetWriteDeadline(time.Now().Add(watchPatience)); err != nil {
		return err
	}
	if _, err := w.Write(line); err != nil {
		return err
	}
	return out.Flush()
}

// pause waits for the next line, and returns false when the stream must end.
func (a *API) pause(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil && a.ending.Err() == nil
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
	case <-a.ending.Done():
	}
	return false
}

// kind describes one sort of request.
type kind[R any] struct {
	// renews says that the request gives no epoch to an instance that has none: see role.Machine.RenewLease.
	renews bool
	// maxBytes is the longest body, if that is not instance.MaxRequestBytes.
	maxBytes int64
	epoch    func(R) uint64        // nil: the request fences nobody
	patience func(R) time.Duration // nil: reactorPatience
}

var (
	fence     = kind[instance.FenceRequest]{epoch: func(r instance.FenceRequest) uint64 { return r.Epoch }}
	promote   = kind[instance.PromoteRequest]{epoch: func(r instance.PromoteRequest) uint64 { return r.Epoch }}
	follow    = kind[instance.FollowRequest]{epoch: func(r instance.FollowRequest) uint64 { return r.Epoch }}
	lease     = kind[instance.LeaseRequest]{epoch: func(r instance.LeaseRequest) uint64 { return r.Epoch }, renews: true}
	terms     = kind[instance.TermsRequest]{epoch: func(r instance.TermsRequest) uint64 { return r.Epoch }}
	configure = kind[instance.ConfigRequest]{epoch: func(r instance.ConfigRequest) uint64 { return r.Epoch }}
	compare   = kind[instance.CheckRequest]{epoch: func(r instance.CheckRequest) uint64 { return r.Epoch }}
	record    = kind[instance.RecordRequest]{patience: func(instance.RecordRequest) time.Duration { return diskPatience }}
	users     = kind[instance.UsersRequest]{
		epoch:    func(r instance.UsersRequest) uint64 { return r.Epoch },
		patience: func(instance.UsersRequest) time.Duration { return diskPatience },
	}
	handover = kind[instance.HandoverRequest]{
		epoch: func(r instance.HandoverRequest) uint64 { return r.Epoch },
		patience: func(r instance.HandoverRequest) time.Duration {
			return reactorPatience + time.Duration(r.TimeoutMillis)*time.Millisecond
		},
	}
	cutover = kind[instance.CutoverRequest]{
		epoch: func(r instance.CutoverRequest) uint64 { return r.Epoch },
		patience: func(r instance.CutoverRequest) time.Duration {
			return originPatience + time.Duration(r.TimeoutMillis)*time.Millisecond
		},
	}
)

// accept handles one sort of request: it decodes the request, obeys its epoch, and passes it to
// the reactor.
func accept[R interface{ Validate() error }](a *API, k kind[R]) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		request, err := decode[R](http.MaxBytesReader(w, r.Body, cmp.Or(k.maxBytes, instance.MaxRequestBytes)))
		if err != nil {
			answer(w, http.StatusBadRequest, &instance.Error{Code: instance.CodeInvalidRequest, Message: err.Error()})
			return
		}
		isForEarlierVolume := k.renews && a.backend.SeenEpoch() == 0
		if k.epoch != nil && !isForEarlierVolume {
			if refusal := a.obey(k.epoch(request), clusterUIDOf(request)); refusal != nil {
				a.refuse(w, r, refusal)
				return
			}
		}
		patience := reactorPatience
		if k.patience != nil {
			patience = k.patience(request)
		}
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		status, err := a.backend.Apply(ctx, request)
		if err != nil {
			a.refuse(w, r, asRefusal(err))
			return
		}
		answer(w, http.StatusOK, status)
	}
}

// clusterUIDOf is the cluster that a request names; empty when it names none.
func clusterUIDOf(request any) string {
	switch r := request.(type) {
	case instance.FenceRequest:
		return r.ClusterUID
	case instance.PromoteRequest:
		return r.ClusterUID
	case instance.FollowRequest:
		return r.ClusterUID
	}
	return ""
}

// obey records the epoch on this goroutine, because the disk may be slow, and the reactor may be
// busy for longer than the sender can wait.
func (a *API) obey(epoch uint64, clusterUID string) *instance.Error {
	if seen := a.backend.SeenEpoch(); epoch < seen {
		return &instance.Error{Code: instance.CodeStaleEpoch, Message: fmt.Sprintf("epoch %d is over: this instance obeys epoch %d", epoch, seen)}
	}
	if err := a.backend.RecordEpoch(epoch, clusterUID); err != nil {
		return &instance.Error{Code: instance.CodeStorage, Message: err.Error()}
	}
	return nil
}

func asRefusal(err error) *instance.Error {
	var refusal *instance.Error
	if errors.As(err, &refusal) {
		return refusal
	}
	why := fmt.Sprintf("the server is busy: %v", err) // the reactor did not execute it in time
	code := instance.CodeBusy
	if errors.Is(err, ErrShutDown) {
		why, code = err.Error(), instance.CodeShuttingDown
	}
	return &instance.Error{Code: code, Message: why + "; the epoch has been recorded, and nothing of a lower one is written or acknowledged any more"}
}

func (a *API) refuse(w http.ResponseWriter, r *http.Request, refusal *instance.Error) {
	if refusal.Status == nil {
		refusal.Status = a.backend.Status()
	}
	if refusal.Code != instance.CodeCatchingUp { // the operator asks several times a second, and the server logs the beginning
		a.log.Warn("instance API: request refused",
			"path", r.URL.Path, "from", r.RemoteAddr, "code", refusal.Code, "reason", refusal.Message)
	}
	answer(w, httpStatus(refusal.Code), refusal)
}

func httpStatus(code instance.Code) int {
	switch code {
	case instance.CodeInvalidRequest:
		return http.StatusBadRequest
	case instance.CodeHandoverTimeout:
		return http.StatusGatewayTimeout
	case instance.CodeNotReady, instance.CodeBusy, instance.CodeShuttingDown:
		return http.StatusServiceUnavailable
	case instance.CodeOrigin:
		return http.StatusBadGateway
	case instance.CodeStorage:
		return http.StatusInternalServerError
	}
	return http.StatusConflict
}

// decode accepts exactly one JSON object whose values are in range. It ignores unknown fields, so
// that a newer operator can add some.
func decode[R interface{ Validate() error }](body io.Reader) (R, error) {
	var request R
	content, err := io.ReadAll(body)
	if err != nil {
		return request, fmt.Errorf("read request: %w", err)
	}
	d := json.NewDecoder(bytes.NewReader(content))
	if err := d.Decode(&request); err != nil {
		return request, fmt.Errorf("request at byte %d: %s", d.InputOffset(), describe(err))
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return request, fmt.Errorf("request at byte %d: something follows the object", d.InputOffset())
	}
	return request, request.Validate()
}

// describe explains an error of the JSON decoder in words that help the sender.
func describe(err error) string {
	var kind *json.UnmarshalTypeError
	switch {
	case errors.As(err, &kind):
		return fmt.Sprintf("%s cannot be a %s", kind.Field, kind.Value)
	case errors.Is(err, io.EOF):
		return "the body is empty; want a JSON object"
	case errors.Is(err, io.ErrUnexpectedEOF):
		return "the body ends in the middle of the JSON object"
	}
	return strings.TrimPrefix(err.Error(), "json: ")
}

func answer(w http.ResponseWriter, status int, body any) {
	content, err := json.Marshal(body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(content, '\n')) // the caller is gone
}
