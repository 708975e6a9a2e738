package scope

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Problem adds one to Problems, unless another part has found it before.
func (s *Scope) Problem(reason, format string, args ...any) {
	problem := decide.Problem{Reason: reason, Message: fmt.Sprintf(format, args...)}
	if !slices.Contains(s.Problems, problem) {
		s.Problems = append(s.Problems, problem)
	}
}

// Note writes a normal event. Events are for things that happen once, never for a
// state that lasts over many reconciles. For events about an instance use NoteOf
// and WarnOf.
func (s *Scope) Note(reason, action, format string, args ...any) {
	s.event(nil, corev1.EventTypeNormal, reason, action, format, args)
}

// Warn is Note for a warning.
func (s *Scope) Warn(reason, action, format string, args ...any) {
	s.event(nil, corev1.EventTypeWarning, reason, action, format, args)
}

// NoteOf writes a normal event about an instance, with its pod as the related
// object. Kubernetes merges events that differ only in their text, and keeps the first
// text: without the pod, the second pod to be created would never be named.
func (s *Scope) NoteOf(name, reason, action, format string, args ...any) {
	s.event(s.podOf(name), corev1.EventTypeNormal, reason, action, format, args)
}

// WarnOf is NoteOf for a warning.
func (s *Scope) WarnOf(name, reason, action, format string, args ...any) {
	s.event(s.podOf(name), corev1.EventTypeWarning, reason, action, format, args)
}

// longestNote is how long the text of an event may be, in bytes: the API server drops
// an event with a longer one.
const longestNote = 1024

func (s *Scope) event(about runtime.Object, kind, reason, action, format string, args []any) {
	s.Events.Eventf(s.Cluster, about, kind, reason, action, "%s", decide.Shorten(fmt.Sprintf(format, args...), longestNote))
}

// podOf refers to an instance's pod, whichever has its name at the time.
func (s *Scope) podOf(name string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Cluster.Namespace, Name: name}}
}

// longestQuote limits the part of another program's text that a condition shows, in bytes: a few lines of a terminal.
const longestQuote = 300

// Shortened cuts another program's text for a message.
func Shortened(text string) string { return decide.Shorten(text, longestQuote) }
