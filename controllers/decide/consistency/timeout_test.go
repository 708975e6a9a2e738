package consistency

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestACheckThatThePrimaryNeverFinishesEndsAtItsTimeout(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.after(s.Status.Consistency.Running.StartedAt.Add(checkTimeout).Sub(s.now).Round(time.Second))
	s.answers(v1alpha1.RequestFailed, "has not finished it")
}
