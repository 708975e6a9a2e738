package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/timestamp"
)

// storeFlags say how pods are admitted to a store.
type storeFlags struct{ credentials, ca, account string }

func (s *storeFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&s.credentials, "credentials-secret", "", "Secret with the store's keys")
	cmd.Flags().StringVar(&s.ca, "ca-secret", "", "Secret with the store's CA, under the key ca.crt")
	cmd.Flags().StringVar(&s.account, "service-account", "", "account with a workload identity for the store")
}

// over changes what the flags name, and keeps the rest.
func (s storeFlags) over(a v1alpha1.StoreAccess) v1alpha1.StoreAccess {
	a.ServiceAccountName, a.CASecret = cmp.Or(s.account, a.ServiceAccountName), cmp.Or(secretKey(s.ca, desired.TrustKey), a.CASecret)
	if s.credentials != "" {
		a.CredentialsSecret = &corev1.LocalObjectReference{Name: s.credentials}
	}
	return a
}

// exactTime spells the time of --until as the API and the archiver take it. An empty one stays empty.
func exactTime(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	t, err := timestamp.ParseOrAgo(text, time.Now())
	if err != nil {
		return "", fmt.Errorf("--until: %w", err)
	}
	return t.UTC().Format(time.RFC3339Nano), nil
}

// fixTimes replaces periods before now by times, so that they do not move while a pod starts, or from shard to shard.
func (q *query) fixTimes() (err error) {
	if timestamp.IsPeriod(q.until) && timestamp.IsPeriod(q.since) { // otherwise the archiver would count --since back from --until
		if q.since, err = exactTime(q.since); err != nil {
			return err
		}
	}
	q.until, err = exactTime(q.until)
	return err
}

// archiveAt is the cluster's own archive. For a time before its creation it is empty, so that the archiver looks
// among those of earlier clusters of that name.
func archiveAt(c *v1alpha1.LockstepCluster, until string) string {
	if t, err := time.Parse(time.RFC3339Nano, until); err == nil && t.Before(c.CreationTimestamp.Time) {
		return ""
	}
	return desired.ArchiveID(c)
}

// query has the flags of the verbs that read an archive.
type query struct {
	storeFlags
	from, image, login, set, setAside      string
	archive, history, since, until, backup string
	match, keys, commands                  []string
	db, limit                              int
	beforeFlush, dryRun, replace, shift    bool
	allowEviction, values, latest          bool
	as                                     string
}

// args are those of the archiver.
func (q *query) args() (args []string) {
	add := func(flag string, values ...string) {
		for _, value := range values {
			args = append(args, control.Arg(flag, value))
		}
	}
	add(control.FlagMatch, q.match...)
	for _, key := range q.keys {
		add(control.FlagMatch, control.PatternOf(key))
	}
	add(control.FlagCommand, q.commands...)
	for _, f := range []struct{ flag, value, unset string }{
		{control.FlagArchive, q.archive, ""}, {control.FlagHistory, q.history, ""}, {control.FlagBackup, q.backup, ""},
		{control.FlagSince, q.since, ""}, {control.FlagUntil, q.until, ""},
		{control.FlagDB, strconv.Itoa(q.db), "-1"}, {control.FlagLimit, strconv.Itoa(q.limit), "0"},
		{control.FlagBeforeFlush, strconv.FormatBool(q.beforeFlush), "false"}, {control.FlagDryRun, strconv.FormatBool(q.dryRun), "false"},
		{control.FlagReplace, strconv.FormatBool(q.replace), "false"}, {control.FlagShiftTTLs, strconv.FormatBool(q.shift), "false"},
		{control.FlagAllowEviction, strconv.FormatBool(q.allowEviction), "false"}, {control.FlagAs, q.as, ""},
		{control.FlagValues, strconv.FormatBool(q.values), "false"}, {control.FlagLatest, strconv.FormatBool(q.latest), "false"},
	} {
		if f.value != f.unset {
			add(f.flag, f.value)
		}
	}
	return args
}

// readerVerb makes a verb that runs a subcommand of the archiver in a pod.
func (p *plugin) readerVerb(use, command, short string, examples ...string) (*cobra.Command, *query) {
	q := &query{db: -1}
	cmd := p.verb(use, short, func(ctx context.Context, args []string) error {
		if q.setAside != "" {
			return p.restoreSetAside(ctx, args[0], q)
		}
		if set := p.setNamed(ctx, args[0]); set != nil {
			return p.querySet(ctx, set, command, q)
		}
		return p.query(ctx, args[0], command, q)
	}, examples...)
	q.addFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&q.from, "from", "", "the URL that was the cluster's destination; by default its spec.backup")
	f.StringVar(&q.archive, "archive", "", "the archive's ID, if several clusters have had that name, or it is of another namespace")
	f.StringVar(&q.set, "set", "", "read the archives of the shard set of this name, which need not exist any more")
	f.StringVar(&q.image, "image", "", "image of the pod that reads the archive; by default the cluster's")
	f.DurationVar(&p.timeout, "timeout", 0, "give up after this long, such as 5m")
	if command != control.CommandList {
		f.StringVar(&q.history, "history", "", "the history's ID, if the archive has several")
		f.StringArrayVar(&q.match, "match", nil, "pattern of keys, as for SCAN; may be repeated")
		f.IntVar(&q.db, "db", -1, "only this database; -1 for all")
		f.StringVar(&q.until, "until", "", "leave out what was written at this time and later; 10m is ten minutes ago")
		f.BoolVar(&q.values, "values", false, "show the values, cut if they are long")
	}
	return cmd, q
}

func (p *plugin) archivesCommand() *cobra.Command {
	cmd, _ := p.readerVerb("archives NAME", control.CommandList, "List what can be restored: archives, periods, backups and flushes",
		"archives demo", "archives demo --from 's3://backups/prod?region=eu-west-1' --credentials-secret s3   # only the bucket is left")
	return cmd
}

func (p *plugin) searchCommand() *cobra.Command {
	cmd, q := p.readerVerb("search NAME", control.CommandSearch, "Find writes in the archive by key, command and time",
		"search demo --match 'user:*' --command DEL --since 2h", "search demo --match price --since 2h --values   # the history of one key")
	cmd.Flags().StringArrayVar(&q.keys, "key", nil, "name of a key, in which no character is special; may be repeated")
	cmd.Flags().StringArrayVar(&q.commands, "command", nil, "name of a command, such as DEL; may be repeated")
	cmd.Flags().StringVar(&q.since, "since", "", "a time, or how long before the archive's end, such as 2h")
	cmd.Flags().IntVar(&q.limit, "limit", 0, "how many writes to show")
	cmd.Flags().BoolVar(&q.latest, "latest", false, "show the last writes that match instead of the first")
	return cmd
}

func (p *plugin) restoreKeysCommand() *cobra.Command {
	cmd, q := p.readerVerb("restore-keys NAME", control.CommandRestoreKeys, "Bring keys back into the running cluster, as they were at a time",
		"restore-keys demo --match 'user:*' --until 2026-11-30T02:59:31.128Z --dry-run", "restore-keys demo --match '*' --before-flush",
		"restore-keys demo --match price --until 10m --dry-run --values   # what it held ten minutes ago",
		"restore-keys demo --match price --until 10m --as price:old",
		"restore-keys demo --set-aside demo-3 --match 'user:7' --replace   # undo a repair")
	f := cmd.Flags()
	f.StringVar(&q.backup, "backup", "", "take the keys from the backup of this name")
	f.BoolVar(&q.beforeFlush, "before-flush", false, "take them from before the last FLUSHALL or FLUSHDB")
	f.StringVar(&q.setAside, "set-aside", "", "take them from the data that this `instance` has set aside before a full resync")
	f.BoolVar(&q.dryRun, "dry-run", false, "only count what would be written")
	f.BoolVar(&q.replace, "replace", false, "also overwrite keys that exist")
	f.Func("as", "restore the key under this `name`; for several keys, a * in it stands for each key's name", func(name string) error {
		q.as = name
		if name == "" { // as from an unset shell variable; it must not mean the live key
			return errors.New("want a name")
		}
		return nil
	})
	f.BoolVar(&q.shift, "shift-ttls", false, "give each key the TTL that it had left then, so that none has expired")
	f.BoolVar(&q.allowEviction, "allow-eviction", false, "also restore keys that do not fit below maxmemory, so that the server evicts others")
	f.StringVar(&q.login, "login", v1alpha1.DefaultUser, "log in as this user of spec.users")
	cobra.CheckErr(cmd.MarkFlagRequired("match"))
	cmd.MarkFlagsOneRequired("until", "backup", "before-flush", "history", "set-aside")
	cmd.MarkFlagsMutuallyExclusive("until", "backup", "before-flush", "set-aside")
	for _, ofArchives := range []string{"from", "archive", "history", "set"} {
		cmd.MarkFlagsMutuallyExclusive("set-aside", ofArchives)
	}
	return cmd
}

func (p *plugin) query(ctx context.Context, name, command string, q *query) error {
	pod, err := p.readerPod(ctx, name, command, q)
	if err != nil {
		return err
	}
	return p.runReader(ctx, pod)
}

// readerPod is the pod that answers a query, once the archive has what the query is about.
func (p *plugin) readerPod(ctx context.Context, name, command string, q *query) (_ *corev1.Pod, err error) {
	if err := q.fixTimes(); err != nil {
		return nil, err
	}
	c, err := p.queried(ctx, name, q)
	if err != nil {
		return nil, err
	}
	var password *corev1.SecretKeySelector
	if command == control.CommandRestoreKeys {
		password, err = passwordSecret(c, q.login)
		if err := cmp.Or(takesWrites(c), err); err != nil {
			return nil, err
		}
	}
	image, err := p.readerImage(ctx, c)
	if err != nil {
		return nil, err
	}
	if command != control.CommandList && q.from == "" && q.archive == "" && q.set == "" {
		if q.archive = archiveAt(c, q.until); q.backup == "" {
			err = p.awaitArchive(ctx, name, q.until)
		}
	}
	if command == control.CommandRestoreKeys {
		return desired.RestoreKeysPod(c, image, q.login, password, q.argsFor(c)), err
	}
	return desired.ReaderPod(c, image, command, q.argsFor(c)), err
}

// queried is the cluster with the store and the image that the flags name. With --from it need not exist.
func (p *plugin) queried(ctx context.Context, name string, q *query) (*v1alpha1.LockstepCluster, error) {
	c, err := get(ctx, p.client, p.key(name))
	switch {
	case apierrors.IsNotFound(err) && q.from != "":
		c = &v1alpha1.LockstepCluster{}
		c.Namespace, c.Name = p.namespace, name
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("%w; %s", err, adviseURL)
	case err != nil:
		return nil, err
	case c.Spec.Backup == nil && q.from == "":
		return nil, fmt.Errorf("%s has no spec.backup; if it had one, give --from the URL of its destination", name)
	}
	b := cmp.Or(c.Spec.Backup, &v1alpha1.BackupSpec{})
	b.Destination, b.StoreAccess = cmp.Or(v1alpha1.StoreURL(q.from), b.Destination), q.over(b.StoreAccess)
	c.Spec.Backup, c.Spec.Image = b, cmp.Or(q.image, c.Spec.Image)
	if _, err := p.secretValue(ctx, secretKey(q.ca, desired.TrustKey)); err != nil { // the pod would wait for it without a word
		return nil, err
	}
	return c, nil
}

func takesWrites(c *v1alpha1.LockstepCluster) error {
	switch {
	case isStandby(c):
		return fmt.Errorf("%s is a standby, and accepts no writes: bring the keys back at its source", c.Name)
	case c.Status.Primary == "":
		return fmt.Errorf("%s has no primary; kubectl lockstep restore creates a new cluster from the archive", c.Name)
	}
	return awake(c)
}
