package managed

import (
	"bytes"
	"fmt"
	"math/bits"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// application is the user of a closed cluster as which programs log in.
func application(passwords ...string) instance.User {
	u := instance.User{Name: instance.DefaultUser, Rules: []string{"~*", "&*", "+@all"}}
	for _, p := range passwords {
		u.Passwords = append(u.Passwords, instancetest.Hash(p))
	}
	return u
}

// login connects as the application.
func (m *member) login(t testing.TB, password string) *servertest.Client {
	t.Helper()
	c := m.Client(t)
	c.Must("OK", "AUTH", password)
	return c
}

// threeMembers starts a primary with two replicas, as processes.
func (c *cluster) threeMembers() [3]*member {
	c.t.Helper()
	all := [3]*member{c.startProcess("demo-1"), c.startProcess("demo-2"), c.startProcess("demo-3")}
	all[0].promote(1, 3)
	for _, replica := range all[1:] {
		replica.follow(1, all[0])
		replica.connected()
	}
	return all
}

// Clients that are connected notice nothing, and those that connect find a password that
// works at any moment, although the instances learn of it one after the other.
func TestAHundredRotationsOfThePasswordFailNoCommand(t *testing.T) {
	t.Parallel()
	const rotations = 100
	password := func(n int) string { return "password-" + strconv.Itoa(n) }
	c := newCluster(t, longLease)
	c.users = []instance.User{application(password(0))}
	all := c.threeMembers()

	var secret atomic.Int64 // the number of the password that programs read
	var clients sync.WaitGroup
	ended := make(chan struct{})
	commands := atomic.Int64{}
	repeat := func(step func(n int) error) {
		clients.Go(func() {
			for n := 0; ; n++ {
				select {
				case <-ended:
					return
				default:
				}
				if err := step(n); err != nil {
					t.Errorf("after %d rotations: %v", secret.Load(), err)
					return
				}
				commands.Add(1)
			}
		})
	}
	for k := range 4 {
		open := all[0].login(t, password(0))
		repeat(func(n int) error { return replies(open, "OK", "SET", fmt.Sprint("key-", k), strconv.Itoa(n)) })
	}
	reader := all[1].login(t, password(0))
	repeat(func(int) error { return replies(reader, "PONG", "PING") })
	repeat(func(int) error {
		now := password(int(secret.Load()))
		anew := all[0].Client(t)
		defer anew.Close()
		return replies(anew, "OK", "AUTH", now)
	})

	syncs := func() (n int64) {
		for _, replica := range all[1:] {
			up := replica.status().Upstream
			n += up.FullSyncs + up.PartialSyncs
		}
		return n
	}
	before := syncs()
	valid := []string{password(0)}
	for n := 1; n <= rotations; n++ {
		// A program may have read the secret several rotations ago, in the time that the old
		// ones overlap with the new.
		valid = append([]string{password(n)}, valid[:min(len(valid), 31)]...)
		for _, m := range all {
			m.admit(application(valid...))
		}
		secret.Store(int64(n))
	}
	close(ended)
	clients.Wait()
	t.Logf("%d commands", commands.Load())

	if after := syncs(); after != before {
		t.Errorf("replicas connected again: %d synchronizations, %d before", after, before)
	}
	for _, m := range all {
		m.login(t, password(rotations))
		if reply := m.Client(t).Do("AUTH", password(0)); !refused(reply, "WRONGPASS") {
			t.Errorf("with the first password: %v", reply)
		}
	}
}

func replies(c *servertest.Client, want string, args ...string) error {
	if _, err := c.Conn().Write(servertest.Request(args...)); err != nil {
		return fmt.Errorf("%s: %w", args[0], err)
	}
	if reply, err := c.Read(); err != nil || reply != want {
		return fmt.Errorf("%s: %v, %v", args[0], reply, err)
	}
	return nil
}

// The operator may be away while a process is started again.
func TestARestartKnowsTheUsersWithoutTheOperator(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("secret-of-the-app"), {Name: "reader", Passwords: []string{instancetest.Hash("r")}, Rules: []string{"~*", "+@read"}}}
	dir := t.TempDir()
	m := c.startProcess("demo-1", "--dir", dir)
	m.promote(1, 1)
	m.login(t, "secret-of-the-app").Must("OK", "SET", "key", "value")
	m.login(t, "secret-of-the-app").Must("OK", "SAVE")
	m.Kill()

	m = c.untold(c.process("demo-1", "--dir", dir))
	if reply := m.Client(t).Do("GET", "key"); !refused(reply, "NOAUTH") {
		t.Errorf("without a password: %v", reply)
	}
	m.login(t, "secret-of-the-app").Must("PONG", "PING")
	reader := m.Client(t)
	reader.Must("OK", "AUTH", "reader", "r")
	if reply := reader.Do("ACL", "LIST"); !refused(reply, "NOPERM") {
		t.Errorf("a user who may only read: %v", reply)
	}
	if st := m.status(); st.Users.Version != "" || st.Users.Open {
		t.Errorf("the operator is told %+v, and would not tell the users again", st.Users)
	}

	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("files in the data directory: %v, %v", files, err)
	}
	for _, name := range files {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(content, []byte("secret-of-the-app")) || bytes.Contains(content, []byte(instancetest.ReplicationPassword)) {
			t.Errorf("%s holds a password", name)
		}
		if bytes.Contains(content, []byte(instancetest.Hash("r"))) && info.Mode().Perm() != 0o600 {
			t.Errorf("%s holds hashes and has mode %o", name, info.Mode().Perm())
		}
	}
}

// The operator reads the Secrets now and then, and a program may be faster.
func TestALoginWithANewPasswordWaitsUntilTheOperatorHasReadIt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("old")}
	m := c.startProcess("demo-1")
	m.promote(1, 1)
	for n, login := range [][]string{{"AUTH", "new-0"}, {"AUTH", "default", "new-1"}, {"HELLO", "3", "AUTH", "default", "new-2"}} {
		early := m.Client(t)
		before := m.status().Users.Lookups
		early.Send(login...)
		early.Send("SET", "key", "value") // in a pipeline, as clients do
		m.until("the operator is asked to look", func(st *instance.Status) bool { return st.Users.Lookups > before })
		m.admit(application(fmt.Sprint("new-", n), "old"))
		reply := early.Receive()
		if _, isError := reply.(servertest.ReplyError); isError {
			t.Errorf("%v: %v", login, reply)
		}
		if reply := early.Receive(); reply != "OK" {
			t.Errorf("%v, then SET: %v", login, reply)
		}
	}
	if reply := m.Client(t).Do("AUTH", "wrong"); !refused(reply, "WRONGPASS") {
		t.Errorf("with a password that nobody has set: %v", reply)
	}
}

// The operator may have a primary to replace.
func TestWhoeverGuessesPasswordsDoesNotKeepTheOperatorBusy(t *testing.T) {
	c := newCluster(t, longLease)
	c.users = []instance.User{application("right")}
	m := c.startProcess("demo-1")
	began := time.Now()
	var guessers sync.WaitGroup
	for n := range 20 {
		guesser := m.Client(t)
		guessers.Go(func() {
			for range 50 {
				if err := replies(guesser, "", "AUTH", fmt.Sprint("guess-", n)); !strings.Contains(err.Error(), "WRONGPASS") {
					t.Error(err)
				}
			}
		})
	}
	guessers.Wait()
	// The operator is asked at 0, 0.5, 1.5, 3.5, ... seconds.
	halves := uint(time.Since(began) / (500 * time.Millisecond))
	if asked, most := m.status().Users.Lookups, uint64(bits.Len(halves+1)); asked == 0 || asked > most {
		t.Errorf("1000 wrong passwords in %v had the operator look %d times; at most %d are expected", time.Since(began), asked, most)
	}
}

func TestNobodyLogsInBeforeTheOperatorHasSaidWho(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	m := c.untold(c.process("demo-1"))
	m.promote(1, 1)
	for _, request := range [][]string{{"GET", "key"}, {"AUTH", "anything"}, {"HELLO", "3", "AUTH", "default", "anything"}} {
		// Clients take this for a reason to try again, which a wrong password is not.
		if reply := m.Client(t).Do(request...); !refused(reply, "LOADING") {
			t.Errorf("%v: %v", request, reply)
		}
	}
	m.admit(application("a"))
	m.login(t, "a").Must("OK", "SET", "key", "value")
}

func TestARequestWithoutTheLevelHeaderLetsNobodyIn(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	m := c.untold(c.process("demo-1"))
	old := http.Client{Transport: &http.Transport{TLSClientConfig: c.authority.ClientTLS()}}
	defer old.CloseIdleConnections()
	answer, err := old.Post("https://"+m.api.Address()+instance.PathPromote, "application/json", strings.NewReader(`{"epoch":1,"members":1,"leaseMillis":2000}`))
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		t.Fatal(answer.Status)
	}
	if reply := m.Client(t).Do("GET", "key"); !refused(reply, "LOADING") {
		t.Errorf("the instance serves a client without a password: %v", reply)
	}
}

// The links between instances are not clients': they stay.
func TestClosingAClusterDisconnectsThoseWithoutAPassword(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	open := application("a")
	open.NoPassword = true
	c.users = []instance.User{open}
	all := c.threeMembers()
	stranger, mistaken := all[0].Client(t), all[0].Client(t)
	stranger.Must("OK", "SET", "key", "value")
	mistaken.Must("OK", "AUTH", "b")
	prepared := all[0].login(t, "a") // its owner has given it the password before
	before := all[1].status().Upstream
	for _, m := range all {
		if st := m.status(); !st.Users.Open {
			t.Errorf("%s does not report that it is open: %+v", st.Name, st.Users)
		}
		if st := m.admit(application("a")); st.Users.Open || st.Users.Version == "" {
			t.Errorf("%s reports %+v", st.Name, st.Users)
		}
	}
	stranger.AwaitClose()
	mistaken.AwaitClose()
	prepared.Must("value", "GET", "key")
	all[0].login(t, "a").Must("OK", "SET", "key", "other")
	all[1].caughtUp(all[0])
	if after := all[1].status().Upstream; after.PartialSyncs != before.PartialSyncs || after.FullSyncs != before.FullSyncs {
		t.Errorf("the replica had to connect again: %+v, before %+v", after, before)
	}
}

// One mistake must not keep the others' passwords from being changed.
func TestAMistakeInARuleIsNamedAndCostsOnlyTheRule(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	m := c.start("demo-1")
	m.promote(1, 1)
	reader := func(password string, rules ...string) instance.User {
		return instance.User{Name: "reader", Passwords: []string{instancetest.Hash(password)}, Rules: rules}
	}
	m.admit(application("a"), reader("old", "~*", "+get"))
	stranger := instance.User{Name: "stranger", Passwords: []string{instancetest.Hash("s")}, Rules: []string{"+@nonsense"}}
	st := m.admit(application("b"), reader("new", "~*", "+gett"), stranger)
	want := []instance.UserMistake{
		{User: "reader", Message: "Error in ACL SETUSER modifier '+gett': Unknown command or category name in ACL"},
		{User: "stranger", Message: "Error in ACL SETUSER modifier '+@nonsense': Unknown command or category name in ACL"},
	}
	if fmt.Sprint(st.Users.Mistakes) != fmt.Sprint(want) {
		t.Errorf("mistakes %v\nwant     %v", st.Users.Mistakes, want)
	}
	m.login(t, "b")
	for _, try := range []struct{ user, password, want string }{
		{"reader", "new", "OK"},
		{"reader", "old", "WRONGPASS invalid username-password pair or user is disabled."},
		{"stranger", "s", "WRONGPASS invalid username-password pair or user is disabled."},
	} {
		if reply := m.Client(t).Do("AUTH", try.user, try.password); fmt.Sprint(reply) != try.want {
			t.Errorf("%s with %q: %v", try.user, try.password, reply)
		}
	}
	for _, change := range [][]string{{"ACL", "SETUSER", "mallory", "on", "nopass"}, {"ACL", "DELUSER", "reader"}, {"CONFIG", "SET", "requirepass", "mine"}} {
		if reply := m.login(t, "b").Do(change...); !refused(reply, "ERR") || !strings.Contains(fmt.Sprint(reply), "spec.users") {
			t.Errorf("%v beside the operator: %v", change, reply)
		}
	}
}

// A request that the network has held up must not bring a revoked password back.
func TestALateRequestDoesNotBringOldUsersBack(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	m := c.start("demo-1")
	seen := m.status()
	m.admit(application("new"))
	_, err := m.api.Users(m.ctx(), instance.UsersRequest{
		BootID: seen.BootID, StatusSeq: seen.Seq, Version: "old", Users: []instance.User{application("old")}, ReplicationPassword: "x",
	})
	if instance.CodeOf(err) != instance.CodeOutdated {
		t.Errorf("a request that was decided before: %v", err)
	}
	m.login(t, "new")
}

// The instances learn of a new password for replication one after the other, the primary
// first.
func TestInstancesLogInWhileTheirOwnPasswordChanges(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("a")}
	all := c.threeMembers()
	change := func(m *member, password string) {
		st := m.status()
		m.must(m.api.Users(m.ctx(), instance.UsersRequest{
			Epoch: st.Epoch, BootID: st.BootID, StatusSeq: st.Seq, Version: password, Users: c.users, ReplicationPassword: password,
		}))
	}
	for _, password := range []string{"second", "third"} {
		for _, m := range all {
			change(m, password)
			all[0].login(t, "a").Must("2", "CLIENT", "KILL", "TYPE", "replica")
			for _, replica := range all[1:] {
				replica.caughtUp(all[0])
			}
		}
	}
}

func TestNoSpellingOfAnEpochLetsAClientFenceAnOpenCluster(t *testing.T) {
	t.Parallel()
	m := newCluster(t, longLease).start("demo-1")
	m.lead()
	for _, epoch := range []string{"2", "02", "+2"} {
		for _, hello := range []string{"lockstep-hello", "LOCKSTEP-HELLO", "lock\u017ftep-hello"} { // Unicode folds the long s to s
			m.Client(t).Do("REPLCONF", hello, epoch, strings.Repeat("a", 40))
			m.Client(t).Must("OK", "SET", "key", epoch)
		}
	}
}

func TestWhoGaveThePasswordBeforeAClusterWasOpenedStaysWhenItCloses(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("a")}
	m := c.start("demo-1")
	m.lead()
	early := m.login(t, "a")
	open := application("a")
	open.NoPassword = true
	m.admit(open)
	m.admit(application("a"))
	early.Must("PONG", "PING")
}

func TestAClientWithoutThePasswordDoesNotStayAboveMaxclients(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("a")}
	m := c.start("demo-1", "--maxclients", "1")
	m.lead()
	m.login(t, "a")
	stranger := m.Client(t)
	stranger.Do("REPLCONF", "listening-port", "1")
	if got := stranger.Do("GET", "key"); !refused(got, "ERR") {
		t.Errorf("after REPLCONF, one client too many was answered with %v", got)
	}
}
