package machine

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// A Queue is the controller's work queue. It holds the namespaces and names of VMs.
type Queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// A Limiter determines how long a VM waits for its next reconcile after an error.
type Limiter = workqueue.TypedRateLimiter[reconcile.Request]

// Options configures the controller. The zero value is valid.
type Options struct {
	// Variant is the set of patches; empty means None.
	Variant Variant
	// Logger receives the controller's logs, and controller-runtime's at verbosity 3 and above.
	Logger logr.Logger
	// NewQueue creates the work queue. If nil, the controller uses controller-runtime's priority
	// queue. The limiter is Deckhouse's: 5 ms doubling up to 1000 s per VM, except in variant Level.
	NewQueue func(name string, limiter Limiter) Queue
}

// The back-off limits and cache timeout from deckhouse.md#queue-and-errors.
const (
	firstRetry       = 5 * time.Millisecond
	lastRetry        = 1000 * time.Second
	cacheSyncTimeout = 10 * time.Minute
)

// longestRetry returns the limit of a variant's back-off. Variant Level also backs off after conflicts, so a stale cache
// soon takes it to the limit, and one more error then costs that whole time.
func longestRetry(v Variant) time.Duration {
	if v.level() {
		return 330 * time.Second
	}
	return lastRetry
}

// A Controller is one process of the controller. It can be run only once.
type Controller struct{ manager manager.Manager }

// New creates a controller for the cluster at cfg. It reads and starts nothing until Run. New fails
// if cfg or the variant is invalid.
func New(cfg *rest.Config, o Options) (*Controller, error) {
	variant, err := ParseVariant(string(o.Variant))
	if err != nil {
		return nil, err
	}
	m, err := newManager(cfg, o.Logger)
	if err != nil {
		return nil, fmt.Errorf("kvvm: %w", err)
	}
	c, err := controller.New(ControllerName, m, controller.Options{
		Reconciler:              newReconciler(m.GetClient(), variant, o.Logger),
		MaxConcurrentReconciles: 1,
		CacheSyncTimeout:        cacheSyncTimeout,
		RecoverPanic:            ptr.To(true),
		UsePriorityQueue:        ptr.To(true),
		NeedLeaderElection:      ptr.To(false),
		// One OS process may run several controllers with this name.
		SkipNameValidation: ptr.To(true),
		RateLimiter:        workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](firstRetry, longestRetry(variant)),
		NewQueue:           o.NewQueue,
		LogConstructor:     logsFor(o.Logger),
	})
	if err != nil {
		return nil, fmt.Errorf("kvvm: %w", err)
	}
	if err := watch(m, c, variant); err != nil {
		return nil, fmt.Errorf("kvvm: %w", err)
	}
	return &Controller{m}, nil
}

// Run runs the controller until ctx is done. It returns nil after the last handler has finished.
func (c *Controller) Run(ctx context.Context) error { return c.manager.Start(ctx) }

// newManager creates a manager with a cached client. Its metrics and health endpoints are disabled.
func newManager(cfg *rest.Config, log logr.Logger) (manager.Manager, error) {
	cfg = rest.CopyConfig(cfg)
	if cfg.ContentType == "" {
		cfg.ContentType, cfg.AcceptContentTypes = runtime.ContentTypeJSON, runtime.ContentTypeJSON
	}
	return manager.New(cfg, manager.Options{
		Scheme:                 sharedScheme(),
		MapperProvider:         func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return restMapper(), nil },
		Logger:                 log.V(3).WithName("controller-runtime"),
		Metrics:                metricsserver.Options{BindAddress: "0"},
		HealthProbeBindAddress: "0",
	})
}

// logsFor returns a log constructor that adds the VM's key to every log line.
func logsFor(log logr.Logger) func(*reconcile.Request) logr.Logger {
	return func(r *reconcile.Request) logr.Logger {
		if r == nil {
			return log.V(3)
		}
		return log.WithValues("key", r.String())
	}
}

// sharedScheme returns the scheme with all kinds that the controller uses. It is built once,
// because building it takes longer than a short run.
var sharedScheme = sync.OnceValue(func() *runtime.Scheme {
	s := runtime.NewScheme()
	utilruntime.Must(corev1.AddToScheme(s))
	utilruntime.Must(kubevirtv1.AddToScheme(s))
	utilruntime.Must(v1alpha2.AddToScheme(s))
	return s
})

// restMapper maps kinds to resources without API discovery. The controller only works in a cluster
// that serves exactly these resources.
var restMapper = sync.OnceValue(func() meta.RESTMapper {
	groups := []schema.GroupVersion{corev1.SchemeGroupVersion, kubevirtv1.GroupVersion, v1alpha2.GroupVersion}
	m := meta.NewDefaultRESTMapper(groups)
	m.Add(corev1.SchemeGroupVersion.WithKind("Pod"), meta.RESTScopeNamespace)
	m.Add(kubevirtv1.VirtualMachineGroupVersionKind, meta.RESTScopeNamespace)
	m.Add(kubevirtv1.VirtualMachineInstanceGroupVersionKind, meta.RESTScopeNamespace)
	m.Add(v1alpha2.GroupVersion.WithKind(v1alpha2.VirtualMachineKind), meta.RESTScopeNamespace)
	m.Add(v1alpha2.GroupVersion.WithKind(v1alpha2.VirtualMachineClassKind), meta.RESTScopeRoot)
	return m
})
