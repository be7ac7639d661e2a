package kind

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Rules default and validate the writes of one kind with Kubernetes' own code. Results depend only
// on the objects and the release, and runs of one scenario repeat the same writes thousands of times, so results
// are cached by content across all runs of the process.
type Rules struct {
	resource schema.GroupVersionResource
	code     func() *Code

	results    memo.Memo[write, Result]
	states     memo.Memo[memo.Hash, *State]
	fitResults memo.Memo[memo.Hash, struct{}]
}

// Code holds the Kubernetes code that implements a kind.
type Code struct {
	Codec Codec
	// Strategy is nil for internal kinds, whose content is stored unchanged.
	Strategy rest.RESTCreateUpdateStrategy
	// Below holds the strategies of subresources that update a part of the object, by name.
	Below map[string]rest.RESTUpdateStrategy
	// Allocate assigns cluster-wide values, such as a Service's IP; taken lists those that other
	// objects use. It is nil for kinds that need none.
	Allocate func(ctx context.Context, object, old runtime.Object, taken []string) error
	// Types returns the type converter for server-side apply.
	Types func() managedfields.TypeConverter
	// FromCRD is set for a version of a CRD. Its strategy gets the old object of an update without the
	// version's defaults, and never reads the clock.
	FromCRD bool
}

// NewRules returns Rules that call code on first use, because compiling the schema of a custom
// resource takes longer than a run.
func NewRules(resource schema.GroupVersionResource, code func() *Code) *Rules {
	return &Rules{resource: resource, code: sync.OnceValue(code)}
}

// Code returns the code behind the rules.
func (r *Rules) Code() *Code { return r.code() }

// Complete returns content with the kind's defaults applied.
func (c *Code) Complete(content map[string]any) (map[string]any, error) {
	object, err := c.Codec.Decode(content)
	if err != nil {
		return nil, err
	}
	return c.Codec.Encode(object)
}

// A Codec translates between content and the form that strategies work on.
type Codec interface {
	// Decode also fills in the defaults of the kind.
	Decode(content map[string]any) (runtime.Object, error)
	Encode(object runtime.Object) (map[string]any, error)
	// Odd returns an error text for each unknown or duplicate field in JSON text.
	Odd(text []byte) []string
}

type write struct {
	release     emulation.Release
	subresource string
	next, old   memo.Hash // content hashes after and before the write; old is zero for a create
	taken       string
}

// A Result is the state to store after a write, with its warnings.
type Result struct {
	*State
	Warnings
}

// Warnings are sent to the client in the response headers.
type Warnings []string

// AddWarning implements warning.Recorder.
func (w *Warnings) AddWarning(_, text string) {
	if !slices.Contains(*w, text) {
		*w = append(*w, text)
	}
}

// State returns the shared State of content.
func (r *Rules) State(content map[string]any) *State {
	which := Identify(content)
	state, _ := r.states.Get(which, func() (*State, error) {
		return &State{Content: withoutRunMetadata(content), ID: which, TellsTime: containsNow(content)}, nil
	})
	return state
}

// Create defaults and validates a new object, which must already have its name and UID. taken lists
// the cluster-wide values, such as Service IPs, that other objects use.
func (r *Rules) Create(content map[string]any, taken []string) (Result, error) {
	code := r.code()
	if code.Strategy == nil {
		return Result{State: r.State(content)}, nil
	}
	return r.cached(write{next: Identify(content), taken: strings.Join(taken, " ")}, content, nil, func(warnings *Warnings) (runtime.Object, error) {
		object, accessor, err := r.decode(content)
		if err != nil {
			return nil, err
		}
		accessor.SetCreationTimestamp(fixedCreationTime)
		ctx := warning.WithWarningRecorder(r.context(accessor, "create", ""), warnings)
		if code.Allocate != nil {
			if err := code.Allocate(ctx, object, nil, taken); err != nil {
				return nil, err
			}
		}
		return object, rest.BeforeCreate(code.Strategy, ctx, object)
	})
}

// Update defaults and validates a write to an object or one of its subresources.
func (r *Rules) Update(content map[string]any, old *State, subresource string, taken []string) (Result, error) {
	code := r.code()
	if code.Strategy == nil {
		return Result{State: r.State(content)}, nil
	}
	strategy := rest.RESTUpdateStrategy(code.Strategy)
	if subresource != "" {
		strategy = code.Below[subresource]
	}
	this := write{subresource: subresource, next: Identify(content), old: old.ID, taken: strings.Join(taken, " ")}
	return r.cached(this, content, old.Content, func(warnings *Warnings) (runtime.Object, error) {
		object, accessor, err := r.decode(content)
		if err != nil {
			return nil, err
		}
		before, accessorBefore, err := r.decodeOld(old.Content)
		if err != nil {
			return nil, err
		}
		for _, a := range []metav1.Object{accessor, accessorBefore} {
			a.SetCreationTimestamp(fixedCreationTime)
			a.SetResourceVersion("1") // a placeholder: the store checks the real version
		}
		ctx := warning.WithWarningRecorder(r.context(accessorBefore, "update", subresource), warnings)
		if code.Allocate != nil && subresource == "" {
			if err := code.Allocate(ctx, object, before, taken); err != nil {
				return nil, err
			}
		}
		return object, rest.BeforeUpdate(strategy, ctx, object, before)
	})
}

// fixedCreationTime is the creationTimestamp that strategies see on every object.
var fixedCreationTime = metav1.Unix(0, 0)

func (r *Rules) decode(content map[string]any) (runtime.Object, metav1.Object, error) {
	object, err := r.code().Codec.Decode(withoutRunMetadata(content))
	if err != nil {
		return nil, nil, err
	}
	accessor, err := meta.Accessor(object)
	return object, accessor, err
}

func (r *Rules) decodeOld(content map[string]any) (runtime.Object, metav1.Object, error) {
	if !r.code().FromCRD {
		return r.decode(content)
	}
	object := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
	return object, object, nil
}

func (r *Rules) cached(this write, content, old map[string]any, apply func(*Warnings) (runtime.Object, error)) (Result, error) {
	this.release = emulation.Current()
	return r.results.Get(this, func() (made Result, _ error) {
		object, err := apply(&made.Warnings)
		if err != nil {
			return Result{}, sortCauses(err)
		}
		stored, err := r.code().Codec.Encode(object)
		if err != nil {
			return Result{}, err
		}
		stored = withoutRunMetadata(stored)
		if !r.code().FromCRD { // a timestamp that a schema gives as a default must stay
			maskWallClock(stored, content, old)
		}
		slices.Sort(made.Warnings) // some warnings are produced in map order
		made.State = r.State(stored)
		return made, nil
	})
}

// Orphans reports whether a delete without a propagation policy orphans the dependents, as it does
// for a Job.
func (r *Rules) Orphans() bool {
	strategy, ok := r.code().Strategy.(rest.GarbageCollectionDeleteStrategy)
	return ok && strategy.DefaultGarbageCollectionPolicy(r.context(&metav1.ObjectMeta{}, "delete", "")) == rest.OrphanDependents
}

// Fits returns an error if content cannot be decoded as the kind.
func (r *Rules) Fits(content map[string]any) error {
	codec := r.code().Codec
	if codec == nil {
		return nil
	}
	_, err := r.fitResults.Get(Identify(content), func() (struct{}, error) {
		_, err := codec.Decode(withoutRunMetadata(content))
		return struct{}{}, err
	})
	return err
}

// Everybody is the default user, a cluster administrator.
var Everybody = &user.DefaultInfo{Name: "admin", Groups: []string{user.SystemPrivilegedGroup, user.AllAuthenticated}}

// context returns a request context with the values that strategies read.
func (r *Rules) context(object metav1.Object, verb, subresource string) context.Context {
	ctx := klog.NewContext(context.Background(), logr.Discard()) // discard logs: strategies log when validation yields duplicate errors
	ctx = request.WithNamespace(ctx, object.GetNamespace())
	ctx = request.WithUser(ctx, Everybody)
	return request.WithRequestInfo(ctx, &request.RequestInfo{
		IsResourceRequest: true, Verb: verb, APIGroup: r.resource.Group, APIVersion: r.resource.Version,
		Resource: r.resource.Resource, Subresource: subresource, Namespace: object.GetNamespace(), Name: object.GetName(),
	})
}

// maskWallClock replaces the timestamps that a strategy took from the wall clock with the
// placeholder Now, because a run has its own virtual clock. It recognizes those timestamps by their
// absence from the given objects.
func maskWallClock(stored any, given ...any) {
	var known map[any]bool
	eachTime(stored, func(in map[string]any, key string) {
		if known == nil { // most objects have no timestamp
			known = map[any]bool{}
			eachTime(given, func(in map[string]any, key string) { known[in[key]] = true })
		}
		if !known[in[key]] {
			in[key] = Now
		}
	})
}

func containsNow(content any) (found bool) {
	eachTime(content, func(in map[string]any, key string) { found = found || in[key] == Now })
	return found
}

func eachTime(content any, do func(in map[string]any, key string)) {
	switch x := content.(type) {
	case map[string]any:
		if frozen.IsSchema(x) && !bool(frozen.Derive(x, hasTimes)) {
			return
		}
		for key, value := range x {
			if _, isText := value.(string); isText && isTimeField(key) {
				do(x, key)
				continue
			}
			eachTime(value, do)
		}
	case []any:
		for _, value := range x {
			eachTime(value, do)
		}
	}
}

// A timed is true for a schema with a timestamp, which only a default or an example can be.
type timed bool

func hasTimes(schema map[string]any) (found timed) {
	for _, content := range schema {
		eachTime(content, func(map[string]any, string) { found = true })
	}
	return found
}

// isTimeField reports whether strategies write timestamps in a field.
func isTimeField(key string) bool {
	return key == "lastTransitionTime" || key == "lastUpdateTime" || key == "lastPhaseTransitionTime" || key == "timeAdded"
}
