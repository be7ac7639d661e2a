package fake

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
)

// Route sends all requests of a fake clientset to the server in config. scheme must be the scheme
// that the fake uses. Reactors that are prepended later still run first. Objects passed to the
// fake's constructor stay in its tracker, which is no longer consulted: create them through the
// clientset instead.
func Route(f *clienttesting.Fake, config *rest.Config, scheme *runtime.Scheme) error {
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("routing a fake clientset: %w", err)
	}
	r := router{fake: f, client: client, scheme: scheme}
	f.PrependReactor("*", "*", r.react)
	f.PrependWatchReactor("*", r.watch)
	return nil
}

type router struct {
	fake   *clienttesting.Fake
	client dynamic.Interface
	scheme *runtime.Scheme
}

// unlocked runs a request without the lock that a fake clientset holds while its reactors run.
// Otherwise a request that waits for the simulation engine to schedule it would block all other
// requests, and a goroutine that waits for a mutex stops virtual time from advancing.
func (r router) unlocked(request func()) {
	r.fake.Unlock()
	defer r.fake.Lock()
	request()
}

func (r router) endpoint(a clienttesting.Action) dynamic.ResourceInterface {
	return r.client.Resource(a.GetResource()).Namespace(a.GetNamespace())
}

func (r router) react(a clienttesting.Action) (handled bool, ret runtime.Object, err error) {
	r.unlocked(func() { handled, ret, err = r.request(a) })
	return handled, ret, err
}

func (r router) request(a clienttesting.Action) (bool, runtime.Object, error) {
	ctx, to, sub := context.Background(), r.endpoint(a), subresources(a)
	var u *unstructured.Unstructured
	var err error
	switch a := a.(type) {
	case clienttesting.ListActionImpl:
		return r.list(ctx, a)
	case clienttesting.GetActionImpl:
		u, err = to.Get(ctx, a.Name, a.GetOptions, sub...)
	case clienttesting.CreateActionImpl:
		return r.create(ctx, a)
	case clienttesting.UpdateActionImpl:
		var given *unstructured.Unstructured
		if given, err = r.untyped(a.Object, a); err == nil {
			u, err = to.Update(ctx, given, a.UpdateOptions, sub...)
		}
	case clienttesting.PatchActionImpl:
		u, err = to.Patch(ctx, a.Name, a.PatchType, a.Patch, a.PatchOptions, sub...)
	case clienttesting.DeleteActionImpl:
		return true, nil, to.Delete(ctx, a.Name, a.DeleteOptions, sub...)
	case clienttesting.DeleteCollectionActionImpl:
		return true, nil, to.DeleteCollection(ctx, a.DeleteOptions, a.ListOptions)
	default:
		return false, nil, nil
	}
	if err != nil {
		return true, nil, err
	}
	typed, err := r.typed(u)
	return true, typed, err
}

func subresources(a clienttesting.Action) []string {
	if s := a.GetSubresource(); s != "" {
		return []string{s}
	}
	return nil
}

// create also handles POSTs to subresources: bindings and evictions.
func (r router) create(ctx context.Context, a clienttesting.CreateActionImpl) (bool, runtime.Object, error) {
	given, err := r.untyped(a.Object, a)
	if err != nil {
		return true, nil, err
	}
	if a.GetSubresource() != "" && a.Name != "" {
		given.SetName(a.Name)
	}
	u, err := r.endpoint(a).Create(ctx, given, a.CreateOptions, subresources(a)...)
	if err != nil {
		return true, nil, err
	}
	if u.GetKind() == "Status" { // the response is a success Status, not an object
		return true, a.Object, nil
	}
	typed, err := r.typed(u)
	return true, typed, err
}

func (r router) list(ctx context.Context, a clienttesting.ListActionImpl) (bool, runtime.Object, error) {
	found, err := r.endpoint(a).List(ctx, a.ListOptions)
	if err != nil {
		return true, nil, err
	}
	list, err := r.typed(&unstructured.Unstructured{Object: found.UnstructuredContent()})
	return true, list, err
}

// untyped converts a typed object to unstructured, with its apiVersion and kind set.
func (r router) untyped(o runtime.Object, a clienttesting.Action) (*unstructured.Unstructured, error) {
	kinds, _, err := r.scheme.ObjectKinds(o)
	if err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("the scheme passed to fake.Route does not know the type %T, used for %s: %v", o, a.GetResource(), err))
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(kinds[0])
	return u, nil
}

func (r router) typed(u *unstructured.Unstructured) (runtime.Object, error) {
	o, err := r.scheme.New(u.GroupVersionKind())
	if err != nil {
		return nil, err
	}
	return o, runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, o)
}

func (r router) watch(a clienttesting.Action) (handled bool, ret watch.Interface, err error) {
	o := metav1.ListOptions{}
	if w, ok := a.(clienttesting.WatchActionImpl); ok {
		o = w.ListOptions
	}
	r.unlocked(func() { ret, err = r.endpoint(a).Watch(context.Background(), o) })
	if err != nil {
		return true, nil, err
	}
	return true, r.typedWatch(ret), nil
}

// typedWatch converts a watch's objects to their Go types. Unlike watch.Filter, it ends on Stop
// even while an event is waiting to be received.
func (r router) typedWatch(from watch.Interface) watch.Interface {
	result := make(chan watch.Event)
	w := watch.NewProxyWatcher(result)
	go func() {
		<-w.StopChan()
		from.Stop()
	}()
	go func() {
		defer close(result)
		defer w.Stop()
		for e := range from.ResultChan() {
			select {
			case result <- r.typedEvent(e):
			case <-w.StopChan():
				return
			}
		}
	}()
	return w
}

func (r router) typedEvent(e watch.Event) watch.Event {
	u, ok := e.Object.(*unstructured.Unstructured)
	if !ok {
		return e
	}
	typed, err := r.typed(u)
	if err != nil {
		return watch.Event{Type: watch.Error, Object: &apierrors.NewInternalError(err).ErrStatus}
	}
	return watch.Event{Type: e.Type, Object: typed}
}
