package robustness

import (
	"context"
	"net"
	"strings"
	"time"
)

// Application is a writer behind the Service, with a workload that a test chooses.
type Application struct {
	// Name is in the application's keys and requests.
	Name string
	// Routes are taken in turn: the next one after each failure.
	Routes     []Route
	ValueBytes int
	// Pace is the pause after each write and after each failure. Timeout is how long a write may take.
	Pace, Timeout time.Duration
}

// Route is a way to a primary.
type Route struct {
	// Address returns host:port, and is asked before each connection.
	Address  func() string
	Password string
}

// WriteAs runs an application until the context ends.
func (r *Recorder) WriteAs(ctx context.Context, app Application) {
	turn := 0
	w := &writer{
		recorder: r, identity: Request{Client: AtService, Application: app.Name},
		value: strings.Repeat("v", app.ValueBytes), pace: app.Pace, timeout: app.Timeout,
		dial: func(ctx context.Context) (net.Conn, string, error) {
			route := app.Routes[turn%len(app.Routes)]
			turn++
			conn, err := dialService(ctx, route.Address())
			return conn, route.Password, err
		},
	}
	repeat(ctx, app.Pace, w.session)
}
