package tracing

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// A queueHook is called for each new work queue, and returns the function to which the queue reports its operations.
type queueHook = func(name string) func(op string, item any, delay time.Duration)

// These are the hooks that package build adds to client-go and controller-runtime. In any other program they are ordinary
// unused variables.

//go:linkname onWorkQueue k8s.io/client-go/util/workqueue.vmreplayOnQueue
var onWorkQueue queueHook

//go:linkname onPriorityQueue sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue.vmreplayOnQueue
var onPriorityQueue queueHook

// TraceQueues records the operations of every work queue that a main function creates from now on, as Queue does for one.
// A delayed add has its delay as its text. A get has a text too, by which an analysis tells such a queue from one that
// the program has wrapped itself.
//
// The hooks must not affect the run, so they draw no random number, as creating or ranging over a map would.
func TraceQueues(env *agent.Env) {
	if slices.Contains(self.MissingCapabilities, queueTracing) {
		return // if only one of the two hooks worked, an analysis would take its queues for all that the program has
	}
	var mu sync.Mutex
	var names []string
	trace := func(given, textOfGet string) func(string, any, time.Duration) {
		mu.Lock()
		defer mu.Unlock()
		given = cmp.Or(given, "queue")
		name := given
		for n := 2; name == protocol.SourceLog || slices.Contains(names, name); n++ {
			name = given + "-" + strconv.Itoa(n)
		}
		names = append(names, name)
		var keys itemKeys
		return func(op string, item any, delay time.Duration) {
			text := ""
			switch op {
			case protocol.QueueGet:
				text = textOfGet
			case protocol.QueueAddAfter, protocol.QueueRateLimited:
				text = delay.String()
			}
			env.Note(name, op, keys.of(item), text)
		}
	}
	onWorkQueue = func(name string) func(string, any, time.Duration) { return trace(name, "main") }
	onPriorityQueue = func(name string) func(string, any, time.Duration) { return trace(name, protocol.GetByPriority) }
}

// itemKeys gives the items of one queue their keys in the trace. Items that differ only in a pointer or an interface have
// the same text, but the queue keeps them apart. The second such item therefore gets the key "TEXT #2".
type itemKeys struct {
	mu     sync.Mutex
	byText []namesakes // sorted
}

// namesakes are the distinct items with one text, in the order of their first operations.
type namesakes struct {
	text  string
	items []any
}

// maxNamesakes bounds the search for an item. Further items share the plain text, so a loop that allocates a new item in
// every turn still counts as a hot loop of one key.
const maxNamesakes = 1000

func (k *itemKeys) of(item any) string {
	text := keyOf(item)
	if _, isText := item.(string); isText { // equal texts are one item
		return text
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	at, known := slices.BinarySearchFunc(k.byText, text, func(n namesakes, text string) int { return strings.Compare(n.text, text) })
	if !known {
		k.byText = slices.Insert(k.byText, at, namesakes{text: text})
	}
	same := &k.byText[at]
	i := slices.Index(same.items, item)
	if i < 0 && len(same.items) < maxNamesakes {
		i, same.items = len(same.items), append(same.items, item)
	}
	if i <= 0 {
		return text
	}
	return text + " #" + strconv.Itoa(i+1)
}

// keyOf returns the text for an item of a queue. That text must be the same in every run, so it has no address.
func keyOf(item any) string {
	if key, isText := item.(string); isText {
		return key
	}
	value := reflect.ValueOf(item)
	if !value.IsValid() || value.Kind() == reflect.Pointer && value.IsNil() {
		return "nil"
	}
	switch item := item.(type) {
	case interface {
		GetNamespace() string
		GetName() string
	}:
		return strings.TrimPrefix(item.GetNamespace()+"/"+item.GetName(), "/")
	case fmt.Stringer:
		if value.Kind() != reflect.Pointer { // a generated method for a pointer may range over maps
			return strings.TrimPrefix(item.String(), "/")
		}
	}
	return strings.Join(scalarsOf(reflect.Indirect(value)), " ")
}

// scalarsOf returns the texts, numbers and flags in a value, without following pointers.
func scalarsOf(v reflect.Value) (all []string) {
	switch {
	case v.Kind() == reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			all = append(all, scalarsOf(v.Field(i))...)
		}
	case v.Kind() == reflect.String, v.Kind() == reflect.Bool, v.CanInt(), v.CanUint():
		all = append(all, fmt.Sprint(v))
	}
	return all
}

// queueTracing repeats a name of package capability, which this package may not import.
const queueTracing = "queue-tracing"
