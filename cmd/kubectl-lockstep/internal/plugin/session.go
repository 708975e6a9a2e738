package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// session is a console.Session through a tunnel. A tunnel has no deadlines, so a question that takes too long ends it.
type session struct {
	server *console.Console
	end    context.CancelFunc
	hangUp func() error
}

// openSession connects and logs in. ctx bounds only that.
func (p *plugin) openSession(ctx context.Context, c *v1alpha1.LockstepCluster, l login) (*session, error) {
	life, end := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, end)()
	server, hangUp, err := p.openConsole(life, c, l)
	if err != nil {
		end()
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	return &session{server: server, end: end, hangUp: hangUp}, nil
}

func (s *session) Ask(ctx context.Context, words ...string) (console.Value, error) {
	defer context.AfterFunc(ctx, s.end)()
	value, err := s.server.Ask(words...)
	if err != nil && !errors.As(err, new(console.Refusal)) {
		err = cmp.Or(context.Cause(ctx), s.hangUp(), err)
	}
	return value, err
}

func (s *session) Pipeline(ctx context.Context, commands ...[]string) ([]console.Answer, error) {
	defer context.AfterFunc(ctx, s.end)()
	answers, err := s.server.Pipeline(commands...)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), s.hangUp(), err)
	}
	return answers, nil
}

func (s *session) Close() {
	s.end()
	_ = s.hangUp() // Ask has reported it, if it mattered
}

// printModel prints a value that is no resource, as --output asks.
func (p *plugin) printModel(model any) error {
	text, err := display.JSON(model)
	if err == nil && p.output == "yaml" {
		text, err = asYAML(text)
	}
	if err != nil {
		return fmt.Errorf("encode the output: %w", err)
	}
	_, err = io.WriteString(p.Out, text)
	return err
}

// asYAML decodes the JSON as JSON. A parser of YAML would refuse some of its escapes.
func asYAML(text string) (string, error) {
	var value map[string]any
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		return "", err
	}
	encoded, err := yaml.Marshal(value)
	return string(encoded), err
}
