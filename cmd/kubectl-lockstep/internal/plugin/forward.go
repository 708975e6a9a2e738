package plugin

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// electionPatience is how long a new connection waits for a primary.
const electionPatience = 15 * time.Second

func (p *plugin) portForwardCommand() *cobra.Command {
	var host string
	cmd := p.verb("port-forward NAME [LOCAL_PORT]", "Forward a local port to the primary, across failovers", p.onCluster(func(ctx context.Context, c *v1alpha1.LockstepCluster, args []string) error {
		port := append(args, strconv.Itoa(desired.ClientPort))[0]
		if _, err := strconv.ParseUint(port, 10, 16); err != nil {
			return fmt.Errorf("LOCAL_PORT %q: want a number up to 65535, or 0 for any free port", port)
		}
		listener, err := net.Listen("tcp", net.JoinHostPort(host, port))
		if err != nil {
			return fmt.Errorf("%w; give another LOCAL_PORT, or 0 for any free port", err)
		}
		p.say("Forwarding from %s to the primary of %s. Access: %s", listener.Addr(), c.Name, accessInWords(c))
		return p.forward(ctx, listener, c.Name)
	}), "port-forward demo", "port-forward demo 16379")
	cmd.Flags().StringVar(&host, "address", "127.0.0.1", "local address to listen on")
	return cmd
}

// forward leads each new connection to the primary of that moment, as the service does.
func (p *plugin) forward(ctx context.Context, listener net.Listener, name string) error {
	var connections sync.WaitGroup
	defer connections.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	for {
		local, err := listener.Accept()
		if err != nil {
			return unlessInterrupted(ctx, err)
		}
		connections.Go(func() {
			defer local.Close()
			primary, err := p.primary(ctx, name)
			if err == nil {
				err = p.carry(ctx, primary, local)
			}
			if unlessInterrupted(ctx, err) != nil {
				fmt.Fprintln(p.ErrOut, "connection dropped:", err)
			}
		})
	}
}

func (p *plugin) primary(ctx context.Context, name string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, electionPatience)
	defer cancel()
	for {
		c, err := get(ctx, p.client, p.key(name))
		if err != nil {
			return "", err
		}
		if hasPrimary(c) {
			return c.Status.Primary, awake(c)
		}
		if !pause(ctx, lookAgain) {
			return "", fmt.Errorf("%s has no primary", name)
		}
	}
}
