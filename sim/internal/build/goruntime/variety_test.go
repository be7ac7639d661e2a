package goruntime

import (
	crand "crypto/rand"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	_ "unsafe" // for go:linkname
)

//go:linkname orderPerLoop runtime.vmreplayOrderPerLoop
var orderPerLoop bool

// countOrders returns how many orders 200 new maps with equal entries have.
func countOrders(size int) (builtIn, concurrent int) {
	builtInOrders := map[string]bool{}
	concurrentOrders := map[string]bool{}
	for range 200 {
		m := map[int]bool{}
		for i := range size {
			m[i] = true
		}
		builtInOrders[fmt.Sprint(slices.Collect(maps.Keys(m)))] = true
	}
	for range 200 {
		var m sync.Map
		for i := range size {
			m.Store(i, true)
		}
		var keys []any
		for key := range m.Range {
			keys = append(keys, key)
		}
		concurrentOrders[fmt.Sprint(keys)] = true
	}
	return len(builtInOrders), len(concurrentOrders)
}

// checkVariety expects what stock Go gives: the rotations of a small map, and any order of a large one.
func checkVariety(t *testing.T) {
	if small, _ := countOrders(5); small != 5 {
		t.Errorf("a map of 5 entries has %d orders, want 5", small)
	}
	if builtIn, concurrent := countOrders(20); builtIn < 190 || concurrent < 190 {
		t.Errorf("200 maps of 20 entries have %d orders, and 200 sync.Maps have %d, want about 200", builtIn, concurrent)
	}
}

func TestBubbleDrawsAnOrderForEachLoop(t *testing.T) {
	if seedRun == nil {
		return
	}
	orderPerLoop = true
	defer func() { orderPerLoop = false }()
	runInBubble(t, func(func(...any)) { checkVariety(t) }, 1, [5]uint64{})

	// Other maps, such as those in a pool, are used a varying number of times.
	run := func(otherLoops int) string {
		return runInBubble(t, func(emit func(...any)) {
			for range otherLoops {
				_ = slices.Collect(maps.Keys(map[bool]bool{true: true}))
			}
			for range 10 {
				emit(orderOf(func(i int) int { return i }))
			}
		}, 1, [5]uint64{})
	}
	first := run(0)
	if second := run(3); second != first {
		t.Errorf("loops over another map changed the orders:\n%s\n%s", first, second)
	}
	fmt.Print(first) // TestPatchedRuntime compares it between processes
}

func TestBubbleKeepsTheOrderOfReleasedRuns(t *testing.T) {
	if seedRun == nil {
		return
	}
	got := runInBubble(t, func(emit func(...any)) { emit(countOrders(20)) }, 1, [5]uint64{})
	if !strings.HasSuffix(got, " [1 1]\n") {
		t.Errorf("got %q, want one order at one instant", got)
	}
}

// These maps are so large that a quadratic cost would not end before the test's timeout.
func TestBubbleLargeMaps(t *testing.T) {
	if seedRun == nil {
		return
	}
	synctest.Test(t, func(t *testing.T) {
		text := make([]byte, 1<<20)
		pointers := map[*byte]int{}
		nans := map[float64]bool{}
		for i := range text {
			pointers[&text[i]] = i
			nans[math.NaN()] = true
		}
		runtime.GC()
		for i := range text {
			if pointers[&text[i]] != i {
				t.Fatalf("key %d is lost", i)
			}
		}
		if len(nans) != len(text) {
			t.Errorf("%d NaN keys, want %d", len(nans), len(text))
		}
	})
}

func TestBubbleLeavesNoMarkInAMutex(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		used := new(sync.Mutex)
		used.Lock()
		used.Unlock() //nolint:staticcheck // the empty critical section is the point
		if !reflect.DeepEqual(used, new(sync.Mutex)) {
			t.Error("an unlocked mutex differs from a new one")
		}
	})
}

// The count of a semaphore may need more bits than the mark of a mutex leaves.
func TestBubbleWakesManyWaiters(t *testing.T) {
	if seedRun == nil {
		return
	}
	synctest.Test(t, func(*testing.T) {
		var start, waiters sync.WaitGroup
		start.Add(1)
		for range 1 << 16 {
			waiters.Go(start.Wait)
		}
		synctest.Wait()
		start.Done()
		waiters.Wait() // synctest reports a lost wakeup as a deadlock
	})
}

// TestPatchedRuntime runs this test in a patched binary that is not simulated, and compares the output of two processes.
func TestStockBehaviour(t *testing.T) {
	checkVariety(t)
	t.Log("random:", rand.Uint64())
	synctest.Test(t, func(t *testing.T) {
		checkVariety(t)
		t.Log("random:", rand.Uint64())
		t.Log("random:", crand.Text())
		begin := time.Now()
		for range 10_000 {
			if passed := time.Since(begin); passed != 0 {
				t.Fatalf("reading the clock has advanced it by %v", passed)
			}
		}
	})
}
