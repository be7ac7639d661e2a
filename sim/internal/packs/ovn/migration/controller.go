package migration

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// crdPeriod is the interval at which the controller polls discovery for the migration CRD.
const crdPeriod = 10 * time.Second

// Options configures the controller. The zero value is valid.
type Options struct {
	// Variant is the set of patches; empty means None.
	Variant Variant
	// Logger receives the logs of the controller and of client-go.
	Logger logr.Logger
	// NewQueue creates each of the two work queues. If nil, the controller uses named client-go
	// queues with the default rate limiter.
	NewQueue func(name string) workqueue.TypedRateLimitingInterface[string]
	// Codecs wraps the codecs of the API clients. It may be nil.
	Codecs func(runtime.NegotiatedSerializer) runtime.NegotiatedSerializer
	// Restarted marks a process that has just started, as opposed to one that has been running for
	// a long time. After a restart only variant Wake polls for the migration CRD immediately; the
	// other variants first wait one polling interval.
	Restarted bool
}

// A reader reads single objects directly from the API server, bypassing the caches.
type reader interface {
	migration(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachineInstanceMigration, error)
	instance(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachineInstance, error)
	machine(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachine, error)
}

// A Controller is one process of the controller. It can be run only once.
type Controller struct {
	variant        Variant
	delayDiscovery bool // wait one crdPeriod before the first poll for the CRD
	log            logr.Logger
	clients        clients
	live           reader
	ovn            OVN

	pods, migrations         cache.SharedIndexInformer
	migrationQueue, podQueue queue
	// vanished holds the VMs that lost a pod which the cache never showed with a deletionTimestamp.
	vanished sync.Map
	// turn is the lock that each of variant Wake's two workers holds while it decides and writes.
	// It is a channel rather than a mutex so that a waiting worker still stops when its context is
	// cancelled.
	turn chan struct{}
}

// New creates a controller that reads from the cluster at cfg and writes to ovn. It reads nothing
// and starts no workers until Run. The caller must call Run, because New already starts the queues'
// goroutines. New fails if cfg or the variant is invalid.
func New(cfg *rest.Config, ovn OVN, o Options) (*Controller, error) {
	variant, err := ParseVariant(string(o.Variant))
	if err != nil {
		return nil, err
	}
	clients, err := newClients(cfg, o.Codecs)
	if err != nil {
		return nil, fmt.Errorf("migration: %w", err)
	}
	c := &Controller{
		variant:        variant,
		delayDiscovery: o.Restarted && variant != Wake,
		log:            o.Logger,
		clients:        clients,
		live:           clients,
		ovn:            ovn,
		pods:           newPodInformer(clients),
		migrations:     newMigrationInformer(clients),
		turn:           make(chan struct{}, 1),
	}
	if err := c.addEventHandlers(); err != nil {
		return nil, fmt.Errorf("migration: %w", err)
	}
	newQueue := o.NewQueue
	if newQueue == nil {
		newQueue = defaultQueue
	}
	c.migrationQueue = queue{MigrationQueue, newQueue(MigrationQueue)}
	c.podQueue = queue{PodQueue, newQueue(PodQueue)}
	return c, nil
}

// Run runs the controller until ctx is done. It returns nil after all its goroutines have stopped.
func (c *Controller) Run(ctx context.Context) error {
	ctx = logr.NewContext(ctx, c.log)
	var running sync.WaitGroup
	defer running.Wait()
	defer c.podQueue.ShutDown()
	defer c.migrationQueue.ShutDown()

	running.Go(func() { c.pods.RunWithContext(ctx) })
	if !cache.WaitFor(ctx, "", c.pods.HasSyncedChecker()) {
		return nil
	}
	if c.variant != Wake {
		c.startWorkers(ctx, &running)
	}
	if err := c.awaitCRD(ctx); err != nil {
		return nil
	}
	running.Go(func() { c.migrations.RunWithContext(ctx) })
	if c.variant == Wake {
		// Variant Wake removes options from ports that no cached migration needs, so the migration
		// cache must sync before the workers start.
		if !cache.WaitFor(ctx, "", c.migrations.HasSyncedChecker()) {
			return nil
		}
		c.startWorkers(ctx, &running)
	}
	<-ctx.Done()
	return nil
}

// awaitCRD blocks until the API server serves the migration resource or ctx is done
// (kube-ovn.md#what-triggers-the-handler).
func (c *Controller) awaitCRD(ctx context.Context) error {
	ticker := time.NewTicker(crdPeriod)
	defer ticker.Stop()
	if c.delayDiscovery {
		if err := tick(ctx, ticker); err != nil {
			return err
		}
	}
	for {
		served, err := c.clients.servesMigrations(ctx)
		switch {
		case served:
			return nil
		case err != nil && !errors.Is(err, context.Canceled):
			c.log.Error(err, "cannot discover the resource of migrations, asking again", "in", crdPeriod)
		case err == nil:
			c.log.Info("the API server does not serve migrations, asking again", "resource", migrationResource, "in", crdPeriod)
		}
		if err := tick(ctx, ticker); err != nil {
			return err
		}
	}
}

func tick(ctx context.Context, ticker *time.Ticker) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-ticker.C:
		return nil
	}
}
