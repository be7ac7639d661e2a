package lockstep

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
)

// A queueHook is called for each new work queue, and returns the function to which the queue reports its operations.
type queueHook = func(name string) func(op string, item any, delay time.Duration)

// These are the hooks that package tree adds to client-go and controller-runtime. In any other program they are ordinary
// unused variables.

//go:linkname onWorkQueue k8s.io/client-go/util/workqueue.vmreplayOnQueue
var onWorkQueue queueHook

//go:linkname onPriorityQueue sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue.vmreplayOnQueue
var onPriorityQueue queueHook

// traceQueues records the operations of every work queue that a main function creates from now on, as Queue does for one.
// A delayed add has its delay as its text. A get has the text "main", by which an analysis tells such a queue from one that
// the program has wrapped itself.
//
// The hooks must not affect the run, so they draw no random number, as creating or ranging over a map would.
func traceQueues(env *Env) {
	var mu sync.Mutex
	var names []string
	onWorkQueue = func(given string) func(string, any, time.Duration) {
		mu.Lock()
		defer mu.Unlock()
		given = cmp.Or(given, "queue")
		name := given
		for n := 2; name == SourceLog || slices.Contains(names, name); n++ {
			name = given + "-" + strconv.Itoa(n)
		}
		names = append(names, name)
		return func(op string, item any, delay time.Duration) {
			text := ""
			switch op {
			case QueueGet:
				text = "main"
			case QueueAddAfter, QueueRateLimited:
				text = delay.String()
			}
			env.Note(name, op, keyOf(item), text)
		}
	}
	onPriorityQueue = onWorkQueue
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
