package kind

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// Rules complete and check what is written of one kind, by the code of Kubernetes.
// What they say depends on the objects alone, and runs of one story write the same
// thousands of times: so results are remembered by content, for all runs of the
// process.
type Rules struct {
	resource schema.GroupVersionResource
	code     func() *Code

	results    recent.Memo[write, Result]
	states     recent.Memo[recent.Hash, *State]
	fitResults recent.Memo[recent.Hash, struct{}]
}

// Code is what Kubernetes has for a kind.
type Code struct {
	Codec Codec
	// Strategy is nil for tables of other systems, whose content is stored as it is.
	Strategy rest.RESTCreateUpdateStrategy
	// Below are the strategies of subresources that change a part of the object.
	Below map[string]rest.RESTUpdateStrategy
	// Allocate gives an object what its cluster hands out, as the address of a
	// Service; taken is what others have. Nil if it gets nothing.
	Allocate func(ctx context.Context, object, old runtime.Object, taken []string) error
	// Types of server-side apply.
	Types func() managedfields.TypeConverter
}

// NewRules calls code when something is written for the first time: to compile the
// schema of a custom resource takes longer than a run.
func NewRules(resource schema.GroupVersionResource, code func() *Code) *Rules {
	return &Rules{resource: resource, code: sync.OnceValue(code)}
}

// Code gives the code that the rules are of.
func (r *Rules) Code() *Code { return r.code() }

// Complete gives content with the defaults of its kind.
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
	// Odd says which fields of a JSON text the kind does not have, or has once.
	Odd(text []byte) []string
}

type write struct {
	subresource string
	next, old   recent.Hash // old is zero for a new object
	taken       string
}

// A Result is what rules make of a write.
type Result struct {
	*State
	Warnings
}

// Warnings are what a client is told beside its answer.
type Warnings []string

// AddWarning implements warning.Recorder.
func (w *Warnings) AddWarning(_, text string) {
	if !slices.Contains(*w, text) {
		*w = append(*w, text)
	}
}

// State gives the state that content is of.
func (r *Rules) State(content map[string]any) *State {
	which := Identify(content)
	state, _ := r.states.Get(which, func() (*State, error) {
		return &State{Content: withoutRunMetadata(content), ID: which, TellsTime: containsNow(content)}, nil
	})
	return state
}

// Create gives the state that is stored of a new object, which has its name and
// UID already. For taken, see Allocate.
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

// Update gives the state that is stored of an object after a write to it or to a
// subresource.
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
		before, accessorBefore, err := r.decode(old.Content)
		if err != nil {
			return nil, err
		}
		for _, a := range []metav1.Object{accessor, accessorBefore} {
			a.SetCreationTimestamp(fixedCreationTime)
			a.SetResourceVersion("1") // which one is the store's concern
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

// someTime is when all objects were made as far as rules can see.
var fixedCreationTime = metav1.Unix(0, 0)

func (r *Rules) decode(content map[string]any) (runtime.Object, metav1.Object, error) {
	object, err := r.code().Codec.Decode(withoutRunMetadata(content))
	if err != nil {
		return nil, nil, err
	}
	accessor, err := meta.Accessor(object)
	return object, accessor, err
}

func (r *Rules) cached(this write, content, old map[string]any, apply func(*Warnings) (runtime.Object, error)) (Result, error) {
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
		maskWallClock(stored, content, old)
		slices.Sort(made.Warnings) // some come out of maps
		made.State = r.State(stored)
		return made, nil
	})
}

// Orphans says that a deletion that does not say what becomes of the dependents
// leaves them, as that of a Job does.
func (r *Rules) Orphans() bool {
	strategy, ok := r.code().Strategy.(rest.GarbageCollectionDeleteStrategy)
	return ok && strategy.DefaultGarbageCollectionPolicy(r.context(&metav1.ObjectMeta{}, "delete", "")) == rest.OrphanDependents
}

// Fits says what keeps content from being of the kind at all.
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

// Everybody is the administrator here.
var Everybody = &user.DefaultInfo{Name: "admin", Groups: []string{user.SystemPrivilegedGroup, user.AllAuthenticated}}

// context is that of a request, as far as strategies look at it.
func (r *Rules) context(object metav1.Object, verb, subresource string) context.Context {
	ctx := klog.NewContext(context.Background(), logr.Discard()) // strategies log duplicate errors
	ctx = request.WithNamespace(ctx, object.GetNamespace())
	ctx = request.WithUser(ctx, Everybody)
	return request.WithRequestInfo(ctx, &request.RequestInfo{
		IsResourceRequest: true, Verb: verb, APIGroup: r.resource.Group, APIVersion: r.resource.Version,
		Resource: r.resource.Resource, Subresource: subresource, Namespace: object.GetNamespace(), Name: object.GetName(),
	})
}

// untime replaces the times that rules read off the wall clock by Now: a run has
// a clock of its own. Those are in nothing that the rules were given.
func maskWallClock(stored any, given ...any) {
	known := map[any]bool{}
	eachTime(given, func(in map[string]any, key string) { known[in[key]] = true })
	eachTime(stored, func(in map[string]any, key string) {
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
		for key, value := range x {
			if _, isText := value.(string); isText && timeFields[key] {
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

// clocks are the fields that rules write times into.
var timeFields = map[string]bool{"lastTransitionTime": true, "lastUpdateTime": true, "lastPhaseTransitionTime": true, "timeAdded": true}
