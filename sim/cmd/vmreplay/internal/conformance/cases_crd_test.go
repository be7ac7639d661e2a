package conformance

import (
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
)

// crdCases create, change and delete CRDs.
var crdCases = []testCase{
	throughClients("CRDs: a deleted one waits for its objects", func(c *clients) {
		name, toys := c.defineToys("toys", "InitialNamesAccepted")
		need(toys.Create(c.ctx, c.toy("name: a, finalizers: [example.com/hold]"), metav1.CreateOptions{}))(c.caseRun)
		c.ok(c.definitions().Delete(c.ctx, name, metav1.DeleteOptions{}))
		c.noteCRD(name, "InstanceDeletionInProgress")
		c.noteResult(c.waitForWord(toys, "a", "deletionTimestamp"), nil)
		c.noteResult(toys.Create(c.ctx, c.toy("name: b"), metav1.CreateOptions{}))
		need(toys.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), patchOptions))(c.caseRun)
		c.waitForWord(c.definitions(), name, "NotFound")
	}),
	throughClients("CRDs: new defaults of old objects", func(c *clients) {
		name, toys := c.defineToys("toys", "InitialNamesAccepted")
		c.noteResult(toys.Create(c.ctx, c.toy("name: a"), metav1.CreateOptions{}))
		for _, color := range []string{"yellow", "blue"} {
			need(c.definitions().Patch(c.ctx, name, types.JSONPatchType, fmt.Appendf(nil,
				`[{"op":"add","path":"/spec/versions/0/schema/openAPIV3Schema/properties","value":{"color":{"type":"string","default":%q}}}]`, color), patchOptions))(c.caseRun)
			c.noteResult(c.waitForWord(toys, "a", color), nil)
		}
		c.noteResult(toys.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"color":"green"}`), patchOptions))
	}),
	throughClients("CRDs: a change ends watches", func(c *clients) {
		name, toys := c.defineToys("toys", "InitialNamesAccepted")
		from := metav1.ListOptions{ResourceVersion: need(toys.List(c.ctx, metav1.ListOptions{}))(c.caseRun).GetResourceVersion()}
		w, err := toys.Watch(c.ctx, from)
		need(c.definitions().Patch(c.ctx, name, types.MergePatchType, []byte(`{"spec":{"names":{"categories":["fun"]}}}`), patchOptions))(c.caseRun)
		c.events(1, w, err)
		again := need(toys.Watch(c.ctx, from))(c.caseRun)
		defer again.Stop()
		e, _ := c.next(again)
		c.note("too old", apierrors.IsResourceExpired(apierrors.FromObject(e.Object)))
	}),
	throughClients("CRDs: two of one kind", func(c *clients) {
		first, _ := c.defineToys("toys", "InitialNamesAccepted")
		second, games := c.defineToys("games", "NotAccepted")
		_, err := games.List(c.ctx, metav1.ListOptions{})
		c.note("not served", apierrors.IsNotFound(err))
		c.ok(c.definitions().Delete(c.ctx, first, metav1.DeleteOptions{}))
		c.noteCRD(second, "InitialNamesAccepted")
	}),
}

// unservedCases cover a CRD that serves no version.
var unservedCases = []testCase{
	throughClients("CRDs: no served version", func(c *clients) {
		name, toys := c.createToyCRD("toys", false)
		c.noteCRD(name, "InitialNamesAccepted")
		c.noteResult(toys.List(c.ctx, metav1.ListOptions{}))
		c.noteResult(c.discovery.ServerResourcesForGroupVersion(c.ns + ".example.com/v1"))
		c.defineToys("games", "NotAccepted")
	}),
	throughClients("CRDs: objects outlast a time with no served version", func(c *clients) {
		name, toys := c.defineToys("toys", "InitialNamesAccepted")
		c.noteResult(toys.Create(c.ctx, c.toy("name: a"), metav1.CreateOptions{}))
		setServed := func(served bool) {
			patch := fmt.Appendf(nil, `[{"op":"replace","path":"/spec/versions/0/served","value":%t}]`, served)
			need(c.definitions().Patch(c.ctx, name, types.JSONPatchType, patch, patchOptions))(c.caseRun)
		}
		setServed(false)
		c.waitForWord(toys, "a", "NotFound")
		setServed(true)
		c.noteResult(c.waitForWord(toys, "a", "Toy"), nil)
	}),
}

func (c *clients) definitions() dynamic.ResourceInterface {
	return c.dynamic.Resource(schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"})
}

func (c *clients) toy(metadata string) *unstructured.Unstructured {
	return c.object("{apiVersion: %s.example.com/v1, kind: Toy, metadata: {%s}}", c.ns, metadata)
}

// defineToys creates a served CRD of kind Toy, and records it once one of its conditions has the given reason.
func (c *clients) defineToys(plural, reason string) (name string, objects dynamic.ResourceInterface) {
	name, objects = c.createToyCRD(plural, true)
	c.noteCRD(name, reason)
	return name, objects
}

// createToyCRD creates a CRD of kind Toy in a group unique to the case.
func (c *clients) createToyCRD(plural string, served bool) (name string, objects dynamic.ResourceInterface) {
	at := schema.GroupVersionResource{Group: c.ns + ".example.com", Version: "v1", Resource: plural}
	name = at.GroupResource().String()
	need(c.definitions().Create(c.ctx, c.object(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %s},
  spec: {group: %s, scope: Namespaced, names: {kind: Toy, plural: %s},
    versions: [{name: v1, served: %t, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`, name, at.Group, plural, served), metav1.CreateOptions{}))(c.caseRun)
	return name, c.dynamic.Resource(at).Namespace(c.ns)
}

// noteCRD records a CRD once one of its conditions has the given reason.
func (c *clients) noteCRD(name, reason string) {
	o := c.waitForWord(c.definitions(), name, reason)
	o.SetResourceVersion("")
	c.note(reason, o)
}

// waitForWord waits until an object, or the reason of the error from getting it, contains a word. A
// real server reacts to CRD changes after a short delay.
func (c *clients) waitForWord(r dynamic.ResourceInterface, name, word string) (o *unstructured.Unstructured) {
	c.ok(wait.PollUntilContextTimeout(c.ctx, 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (_ bool, err error) {
		o, err = r.Get(ctx, name, metav1.GetOptions{})
		return strings.Contains(fmt.Sprint(o, apierrors.ReasonForError(err)), word), nil
	}))
	return o
}
