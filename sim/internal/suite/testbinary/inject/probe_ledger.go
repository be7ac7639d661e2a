package inject

import (
	"bytes"
	"net/http"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ledger follows the objects that the test binary creates. It reads an object again after each write, because the answer to
// that write may be in protobuf, or only a part of the object. It is safe for concurrent use.
type ledger struct {
	report func(wire.RealEvent)
	// clients maps the URL of each etcd to a *client with the credentials of the test's first request.
	clients sync.Map

	mu sync.Mutex
	// objects is in the order of creation.
	objects    []object
	counts     map[string]int
	lastChange time.Time
	// target is the zero value until the probe deletes an object.
	target object
}

// learnCredentials takes a request. The test's first one for a resource is usually that of envtest's administrator.
func (t *transport) learnCredentials(r *http.Request, to target) {
	if t.ledger != nil && t.origin.Actor == wire.ActorTest && to.resource != "" {
		t.ledger.clients.LoadOrStore(t.etcd, &client{next: t.next, host: r.URL.Host, authorization: r.Header.Get("Authorization")})
	}
}

// follow enters a write that has succeeded.
func (t *transport) follow(o *operation, r *http.Request, status int, answer []byte) {
	if t.ledger == nil || o.Object.Kind == "Event" {
		return
	}
	c, isKnown := t.ledger.clients.Load(t.etcd)
	if !isKnown {
		return
	}
	a := address{client: c.(*client), kind: o.Object.Kind, namespace: o.Object.Namespace, name: o.Object.Name}
	if status != http.StatusCreated || o.Detail != "" {
		t.ledger.refresh(a, t.origin.Actor)
		return
	}
	a.name = metadataOf(answer).name
	a.collection = r.URL.Path
	if o.Verb != "create" { // such as an apply
		a.collection = path.Dir(r.URL.Path)
	}
	t.ledger.add(a, t.origin.Actor, answer, o.test != nil)
}

// add enters a creation. answer is the server's.
func (l *ledger) add(a address, actor string, answer []byte, isDuringTest bool) {
	first := snapshotOf(answer)
	if first.Metadata.UID == "" && a.name != "" {
		answer, _ = a.do(http.MethodGet, a.path(), nil) // then the object stays unknown
		first = snapshotOf(answer)
	}
	if first.Metadata.UID == "" { // such as a review, which is not stored
		return
	}
	o := object{address: a, creator: actor, first: first, last: first}
	l.mu.Lock()
	if isDuringTest {
		l.counts[a.kind]++
		o.number = l.counts[a.kind]
	}
	l.objects = append(l.objects, o)
	l.changed(o, actor, wire.Creates)
	l.mu.Unlock()
	l.refresh(a, wire.ActorController) // a controller may have written while the object was unknown
}

// refresh reads the objects that an actor may have changed. An address without a name stands for a whole collection.
func (l *ledger) refresh(written address, actor string) {
	for i, o := range l.all() {
		a := written
		if a.name == "" {
			a.name = o.name
		}
		if o.isGone || !o.isSame(a) {
			continue
		}
		answer, err := o.do(http.MethodGet, o.path(), nil)
		if err == nil {
			l.update(i, snapshotOf(answer), actor)
		}
	}
}

// update enters what a read of the object with some index has returned.
func (l *ledger) update(index int, found snapshot, actor string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	o := &l.objects[index]
	before := o.last
	switch {
	case o.isGone:
	case found.Metadata.UID != o.uid():
		o.isGone = true
		l.changed(*o, actor, wire.Removes)
	case found.revision() > before.revision():
		o.last = found
		if actor == wire.ActorController && !bytes.Equal(before.Status, found.Status) {
			o.controllerOwnsStatus = true
		}
		if found.meaning() != before.meaning() {
			l.changed(*o, actor, wire.Changes)
		}
	}
}

// changed reports a write. The caller holds mu.
func (l *ledger) changed(o object, actor string, effect wire.WriteEffect) {
	l.lastChange = time.Now()
	change := o.describe()
	change.Actor = actor
	change.Effect = effect
	change.IsOfPredecessor = o.belongsOnlyTo(l.target)
	l.report(wire.RealEvent{Probe: &wire.RealProbeEvent{Change: change}})
}

// all returns a copy of the objects, also of those that are gone.
func (l *ledger) all() []object {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.objects)
}

func (l *ledger) where(matches func(object) bool) []object {
	return slices.DeleteFunc(l.all(), func(o object) bool { return !matches(o) })
}

// latest returns what has become of an object.
func (l *ledger) latest(old object) object {
	return l.where(func(o object) bool { return o.uid() == old.uid() })[0]
}

func (l *ledger) sinceLastChange() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.lastChange)
}

// chooseTarget returns the object that a probe means. It must agree with world.Inventory.Target.
func (l *ledger) chooseTarget(t wire.ProbeTarget) (_ object, isFound bool) {
	ofKind := l.where(func(o object) bool { return o.kind == t.Kind && o.mayBeDeleted() })
	if len(ofKind) == 0 {
		return object{}, false
	}
	i := slices.IndexFunc(ofKind, func(o object) bool { return o.number == t.Number })
	if i < 0 {
		i = len(ofKind) - 1
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.target = ofKind[i]
	return l.target, true
}

// write makes a request of the probe for an object or its subresource, and enters the effect.
func (l *ledger) write(o object, method, subresource string, body any) error {
	_, err := o.do(method, path.Join(o.path(), subresource), body)
	l.refresh(o.address, wire.ProbeProcess)
	return err
}

// remove deletes an object as kubectl does. A pod gets no grace period, because no kubelet would end it.
func (l *ledger) remove(o object) error {
	options := map[string]any{"propagationPolicy": "Background", "gracePeriodSeconds": 0}
	return l.write(o, http.MethodDelete, "", options)
}
