package sentinel

import (
	"bytes"
	"crypto/tls"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type fakeInstance struct {
	view      atomic.Pointer[View]
	encrypted bool
}

func (f *fakeInstance) View() View               { return *f.view.Load() }
func (*fakeInstance) Changed() <-chan struct{}   { return nil }
func (f *fakeInstance) TLS() (*tls.Config, bool) { return &tls.Config{}, !f.encrypted }
func (*fakeInstance) Admits(user string, password []byte) bool {
	return user == "default" && string(password) == "secret"
}

func newSentinel(anonymous bool) (*Sentinel, *fakeInstance) {
	f := &fakeInstance{}
	f.view.Store(&View{Primary: Address{"one", 6379}, Epoch: 1, Replicas: []Address{{"two", 6379}}, Peers: []string{"two"}})
	return New(Options{Instance: f, Name: "m", Port: 26379, Anonymous: anonymous, MaxClients: 1}), f
}

// dial returns a function that sends a request, unless that is empty, and returns what comes next on one line.
func dial(t *testing.T, s *Sentinel) (ask func(request string) string) {
	near, far := net.Pipe()
	go s.serve(t.Context(), far)
	return func(request string) string {
		if request != "" {
			go func() { _, _ = near.Write([]byte(request + "\r\n")) }() // the reply may come before all is read
		}
		reply := make([]byte, 4096)
		n, err := near.Read(reply)
		for n == 0 && err == nil {
			n, err = near.Read(reply)
		}
		return strings.Join(strings.Fields(regexp.MustCompile(`\$\d+`).ReplaceAllString(string(reply[:n]), "")), " ")
	}
}

func TestAnswers(t *testing.T) {
	s, instance := newSentinel(false)
	ask := dial(t, s)
	expect := func(rows ...[2]string) {
		for _, row := range rows {
			if got := ask(row[0]); !regexp.MustCompile(row[1]).MatchString(got) {
				t.Errorf("%.40s: %q, want %s", row[0], got, row[1])
			}
		}
	}
	expect([][2]string{
		{"SENTINEL masters", "^-NOAUTH"}, {"HELLO 3", "^-NOAUTH"}, {"AUTH wrong", "^-WRONGPASS"}, {"AUTH secret", `^\+OK`},
		{"SENTINEL get-master-addr-by-name m", `^\*2 one 6379$`}, {"SENTINEL get-master-addr-by-name other", `^\*-1$`},
		{"SENTINEL masters", "name m ip one port 6379 .* flags master .* config-epoch 1 .* num-other-sentinels 1"},
		{"SENTINEL slaves m", "ip two port 6379 .* flags slave"}, {"SENTINEL sentinels m", "ip two port 26379"},
		{"SENTINEL failover m", "^-ERR .* switchover"}, {"GET k", "^-ERR unknown command"},
		{"ROLE", `^\*2 sentinel \*1 m$`}, {"INFO", "redis_mode:sentinel"},
		{"HELLO 3 AUTH default secret", "^%6 .* mode sentinel"}, {"SENTINEL master m", "^%10 "},
	}...)
	instance.view.Store(&View{})
	expect([][2]string{
		{"SENTINEL get-master-addr-by-name m", "^_$"}, {"SENTINEL masters", "ip port 0 .*s_down"},
		{"*1\r\n$99999", "^-ERR .* at most 16384 bytes"},
	}...)
}

func TestOnlyAnonymousDiscoveryWorksWithoutTLS(t *testing.T) {
	for anonymous, want := range map[bool]string{true: "+PONG", false: "-ERR this port needs TLS"} {
		s, instance := newSentinel(anonymous)
		instance.encrypted = true
		if got := dial(t, s)("PING"); !strings.HasPrefix(got, want) {
			t.Errorf("anonymous %v: %q, want %s", anonymous, got, want)
		}
	}
}

func TestSubscribersHearOfTheNextPrimaryOrAreSentAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, instance := newSentinel(true)
		s.look()
		ask := dial(t, s)
		ask("PSUBSCRIBE +switch-*")
		instance.view.Store(&View{Primary: Address{"two", 6379}, Epoch: 2})
		s.look()
		if got := ask(""); got != "*4 pmessage +switch-* +switch-master m one 6379 two 6379" {
			t.Errorf("the event is %q", got)
		}
		instance.view.Store(&View{})
		time.Sleep(patience + time.Second)
		s.look()
		if got := ask(""); got != "" {
			t.Errorf("got %q, want the end of the connection", got)
		}
	})
}

func TestANewSubscriberIsToldThePrimaryOnce(t *testing.T) {
	s, instance := newSentinel(true)
	s.look()
	ask := dial(t, s)
	ask("SUBSCRIBE +switch-master +reset-master")
	s.look()
	s.look()
	instance.view.Store(&View{Primary: Address{"two", 6379}, Epoch: 2})
	s.look()
	for _, want := range []string{"+reset-master master m one 6379", "+switch-master m one 6379 two 6379"} {
		if got := ask(""); got != "*3 message "+want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func FuzzAddressesSurviveTheRelay(f *testing.F) {
	f.Add("demo-1.demo-instances.prod.svc:6379 [::1]:1 portless")
	f.Fuzz(func(t *testing.T, text string) {
		if all := parseAddresses(text); !slices.Equal(parseAddresses(formatAddresses(all)), all) {
			t.Errorf("%q gives %v", text, all)
		}
	})
}

func FuzzEachCommandGetsAReply(f *testing.F) {
	for name := range commands {
		for _, args := range []string{"", " 3", " 3 auth a", " master m", " 2 setname a auth default secret"} {
			f.Add(name + args)
		}
	}
	f.Fuzz(func(t *testing.T, line string) {
		s, _ := newSentinel(true)
		conn, _ := net.Pipe()
		c, args := &client{Sentinel: s, conn: conn, loggedIn: true}, bytes.Split([]byte(line), []byte(" "))
		if c.execute(string(args[0]), args[1:]); !bytes.HasSuffix(c.out.Buf, []byte("\r\n")) {
			t.Errorf("%q gets %q", line, c.out.Buf)
		}
	})
}
