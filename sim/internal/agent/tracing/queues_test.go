package tracing

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

type namedItem struct{ name string }

func (*namedItem) GetNamespace() string { return "shops" }

func (n *namedItem) GetName() string { return n.name }

type requestItem struct{ namespace, name string }

func (r requestItem) String() string { return r.namespace + "/" + r.name }

func TestTheKeyOfAnItemHasNoAddress(t *testing.T) {
	type event struct {
		key    string
		old    *namedItem
		forced bool
	}
	for item, want := range map[any]string{
		"shops/web": "shops/web", 7: "7", nil: "nil", (*namedItem)(nil): "nil", &namedItem{"web"}: "shops/web",
		requestItem{"", "node-a"}: "node-a", &event{"shops/web", &namedItem{}, true}: "shops/web true",
	} {
		if got := keyOf(item); got != want {
			t.Errorf("%T: got %q, want %q", item, got, want)
		}
	}
}

func TestItemsShareAKeyOnlyIfTheQueueTakesThemForEqual(t *testing.T) {
	type event struct {
		kind   string
		object any
	}
	var keys itemKeys
	a, b := &namedItem{"a"}, &namedItem{"a"}
	for i, c := range []struct {
		item event
		want string
	}{
		{event{"pod", a}, "pod"}, {event{"pod", b}, "pod #2"}, {event{"node", b}, "node"}, {event{"pod", 7}, "pod #3"},
		{event{"pod", b}, "pod #2"}, {event{"pod", a}, "pod"},
	} {
		if got := keys.of(c.item); got != c.want {
			t.Errorf("item %d: got %q, want %q", i, got, c.want)
		}
	}
}

func TestNoQueueIsTracedWithoutTheCapability(t *testing.T) {
	self.MissingCapabilities = []string{"queue-tracing"}
	defer func() { self.MissingCapabilities = nil }()
	onWorkQueue = nil
	TraceQueues(nil)
	if onWorkQueue != nil {
		t.Error("some queues are traced although others cannot be")
	}
}
