package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllerconfig "sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/internal/configcheck"
)

// again is how long to wait before starting anew.
const again = time.Second

// operate runs until the context ends. A replica that has lost the lock, as in an
// outage of the API server, must drop everything and start anew. It does so within
// this process, because the kubelet starts a container that keeps ending ever more
// slowly, and clusters would be without an operator for minutes after such an
// outage.
func operate(ctx context.Context, f flags, stderr io.Writer) error {
	logger, err := newLogger(f, stderr)
	if err != nil {
		return err
	}
	ctrl.SetLogger(logger)
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("find the Kubernetes API server: %w", err)
	}
	// The usual limit of 20 requests a second would make failovers of several
	// clusters wait for each other. The API server has its own fairness.
	config.QPS, config.Burst = 200, 400
	config.UserAgent = "lockstep-operator/" + instance.Version
	config.Dial = dialAPIServer

	probes := &health{}
	stop, err := probes.serve(f.healthAddress)
	if err != nil {
		return err
	}
	defer stop()

	counters := controllers.NewMetrics(metrics.Registry)
	counters.RunsOn(f.lockNamespace, f.node)
	for {
		logger.Info("start", "version", instance.Version, "instanceImage", f.instanceImage, "namespaces", f.namespaces)
		err := manage(log.IntoContext(ctx, logger), config, f, counters, probes)
		if ctx.Err() != nil {
			return nil
		}
		if errors.Is(err, controllers.ErrDeposed) {
			// No pause: the API server answers, and the successor has no standby until this one is back.
			logger.Info("another operator has taken over, starting again as a standby")
			continue
		}
		logger.Error(err, "stopped, starting again", "in", again.String())
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(again):
		}
	}
}

// manage runs one manager, until it loses the lock.
func manage(ctx context.Context, config *rest.Config, f flags, counters *controllers.Metrics, probes *health) error {
	closed, err := leaveOut(ctx, config, &f)
	if err != nil {
		return err
	}
	leadership, installation := controllers.NewLeadership(0, time.Now), ""
	var lock resourcelock.Interface
	if f.leaderElect {
		leadership, installation = controllers.NewLeadership(failover.LockDuration, time.Now), f.lockNamespace+"/"+lockName
		if lock, err = newLock(config, f); err != nil {
			return err
		}
	}
	mgr, err := newManager(config, f, leadership, lock)
	if err != nil {
		return err
	}
	if len(closed) > 0 {
		if err := mgr.Add(controllers.ClosedNamespaces{Live: mgr.GetAPIReader(), Names: closed}); err != nil {
			return fmt.Errorf("add to manager: %w", err)
		}
	}
	reconciler := controllers.NewReconciler(controllers.Options{
		Client:     mgr.GetClient(),
		Live:       mgr.GetAPIReader(),
		Connect:    controllers.NewPodConnector(mgr.GetAPIReader()),
		Leadership: leadership,
		Events:     mgr.GetEventRecorder("lockstep-operator"),
		Metrics:    counters,
		Image:      f.instanceImage,
		Now:        time.Now,

		Installation:   installation,
		Namespaces:     f.namespaces,
		Workers:        f.workers,
		PasswordsEvery: f.secretsEvery,
		RoutingDelay:   f.routingDelay,
		CheckConfig:    configcheck.File,
	})
	if err := reconciler.AddTo(mgr); err != nil {
		return err
	}
	probes.follow(mgr.GetCache().WaitForCacheSync)
	defer probes.follow(nil)
	return reconciler.Run(ctx, mgr)
}

// leaveOut takes the namespaces out of the flags that the operator may not read, and returns them.
func leaveOut(ctx context.Context, config *rest.Config, f *flags) (closed []string, err error) {
	if len(f.namespaces) == 0 {
		return nil, nil
	}
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	live, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("make a client: %w", err)
	}
	open, closed, err := controllers.OpenNamespaces(ctx, live, f.namespaces)
	switch {
	case err != nil:
		return nil, err
	case len(open) == 0: // for the caches, none would mean all
		return nil, fmt.Errorf("the operator may read none of the namespaces that it should manage: %v; "+
			"do they exist, with its role binding in them?", f.namespaces)
	case len(closed) > 0:
		log.FromContext(ctx).Info("left out, because the operator may not read them: do they exist, with its role binding in them?", "namespaces", closed)
	}
	f.namespaces = open
	return closed, nil
}

func newLogger(f flags, out io.Writer) (logr.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(f.logLevel)); err != nil {
		return logr.Logger{}, fmt.Errorf("--log-level %q: want debug, info, warn or error", f.logLevel)
	}
	options := &slog.HandlerOptions{Level: level}
	if f.logFormat == "text" {
		return logr.FromSlogHandler(lostRaces{slog.NewTextHandler(out, options)}), nil
	}
	return logr.FromSlogHandler(lostRaces{slog.NewJSONHandler(out, options)}), nil
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("register types: %w", err)
		}
	}
	return scheme, nil
}

// newManager takes no lock if leader election is off.
func newManager(config *rest.Config, f flags, leadership *controllers.Leadership, lock resourcelock.Interface) (ctrl.Manager, error) {
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	ownObjects, err := controllers.CachedObjects()
	if err != nil {
		return nil, err
	}
	shutdown, sameNames := 5*time.Second, true
	options := ctrl.Options{
		// The controllers of the manager before this one had the same names.
		Controller:                    controllerconfig.Controller{SkipNameValidation: &sameNames},
		Scheme:                        scheme,
		Metrics:                       metricsserver.Options{BindAddress: f.metricsAddress},
		PprofBindAddress:              f.pprofAddress,
		GracefulShutdownTimeout:       &shutdown,
		Client:                        client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		Cache:                         cache.Options{ByObject: ownObjects, DefaultNamespaces: namespaceConfig(f.namespaces)},
		LeaderElection:                f.leaderElect,
		LeaderElectionReleaseOnCancel: true,
	}
	if f.leaderElect {
		duration, deadline, retry := failover.Stretch*failover.LockDuration, failover.Stretch*failover.RenewDeadline, failover.RenewEvery
		options.LeaseDuration, options.RenewDeadline, options.RetryPeriod = &duration, &deadline, &retry
		options.LeaderElectionResourceLockInterface = leadership.Lock(lock)
	}
	mgr, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, fmt.Errorf("set the manager up: %w", err)
	}
	return mgr, nil
}

func newLock(config *rest.Config, f flags) (resourcelock.Interface, error) {
	host := f.identity
	if host == "" {
		var err error
		if host, err = os.Hostname(); err != nil {
			return nil, fmt.Errorf("find a name for the lock: %w", err)
		}
	}
	identity := controllers.Identity(host, f.healthEndpoint(), string(uuid.NewUUID()))
	lock, err := resourcelock.NewFromKubeconfig(resourcelock.LeasesResourceLock, f.lockNamespace, lockName,
		resourcelock.ResourceLockConfig{Identity: identity}, config, failover.Stretch*failover.RenewDeadline)
	if err != nil {
		return nil, fmt.Errorf("make the leader's lock: %w", err)
	}
	return lock, nil
}

func namespaceConfig(namespaces []string) map[string]cache.Config {
	if len(namespaces) == 0 {
		return nil
	}
	config := map[string]cache.Config{}
	for _, namespace := range namespaces {
		config[namespace] = cache.Config{}
	}
	return config
}
