package goruntime

import (
	"context"
	crand "crypto/rand"
	"crypto/rsa"
	"fmt"
	"hash/fnv"
	"hash/maphash"
	"iter"
	"maps"
	"math/rand"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unsafe" // for go:linkname, too
)

// seedRun is nil without the patched runtime. The tests below need it, so TestPatchedRuntime builds
// and runs them with the patches.
//
//go:linkname seedRun runtime.vmreplaySeed
var seedRun func(seed uint64, streamSeeds [5]uint64)

// State that a package has before the first run: a random source seeded with the time, a large map,
// a channel that is never closed, and a goroutine.
var (
	old   = rand.New(rand.NewSource(time.Now().UnixNano()))
	large = func() map[string]int {
		m := map[string]int{}
		for i := range 100 {
			m[fmt.Sprint(i)] = i
		}
		return m
	}()
	never = make(chan int)
	once  sync.Once
)

// initMapOrder hashes the order of a map during initialization, which must not depend on the number
// of earlier iterations.
var initMapOrder = fnv.New64()

func init() {
	go func() {
		for range time.Tick(time.Millisecond) {
			_ = make([]byte, 1e5) // keeps the garbage collector busy
		}
	}()
	for range time.Now().Nanosecond() / 1e3 % 7 {
		for range large {
			break
		}
	}
	for k := range map[int]int{1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 6: 6, 7: 7} {
		fmt.Fprint(initMapOrder, k)
	}
}

// Packages that pad structs to a cache line depend on the size of a mutex.
var _ [8]byte = [unsafe.Sizeof(sync.Mutex{})]byte{}

// programs are nondeterministic without the patched runtime.
var programs = map[string]func(emit func(...any)){
	"maps": func(emit func(...any)) {
		once.Do(func() { large[fmt.Sprint((rand.Int()+time.Now().Second())%100)]++ }) // extra work in the first run only
		small := map[int]int{1: 1, 2: 2, 3: 3}
		emit(slices.Collect(maps.Keys(small)), slices.Collect(maps.Keys(large)))
		var m sync.Map
		for k := range large {
			m.Store(k, k)
		}
		m.Range(func(k, _ any) bool { emit(k); return true })
	},
	"pointers": func(emit func(...any)) {
		type key struct {
			p *int
			i int
		}
		plain, inside, mixed, either := map[*int]int{}, map[any]int{}, map[key]int{}, map[[2]unsafe.Pointer]int{}
		for i := range 100 {
			p := new(int)
			plain[p], inside[p], mixed[key{p, i}], either[[2]unsafe.Pointer{nil, unsafe.Pointer(p)}] = i, i, i, i
			if i%3 == 0 {
				delete(plain, p)
				_ = make([]byte, 1e5)
			}
		}
		emit(slices.Collect(maps.Values(plain)), slices.Collect(maps.Values(inside)))
		emit(slices.Collect(maps.Values(mixed)), slices.Collect(maps.Values(either)))
		for p, i := range plain {
			if again := inside[p]; again != i {
				emit(p, "is lost")
			}
		}
	},
	"mixed keys": mixedKeys,
	"select": func(emit func(...any)) {
		a, b := make(chan int, 50), make(chan int, 50)
		for i := range 50 {
			a <- i
			b <- -i
		}
		for range 50 {
			select {
			case i := <-a:
				emit(i)
			case i := <-b:
				emit(i)
			}
		}
	},
	"numbers": func(emit func(...any)) {
		emit(rand.Int(), old.Int(), crand.Text(), maphash.String(maphash.MakeSeed(), "x"))
		key, err := rsa.GenerateKey(crand.Reader, 1024)
		if err == nil {
			err = key.Validate()
		}
		emit(err, key.N)
		rand.Seed(time.Now().UnixNano()) //nolint:staticcheck // programs do
		emit(rand.Int())
	},
	"timers": func(emit func(...any)) {
		for i := range 20 {
			time.AfterFunc(time.Second, func() { emit(i) })
		}
		time.Sleep(time.Minute)
	},
	"goroutines": func(emit func(...any)) {
		ctx, cancel := context.WithCancel(context.Background())
		var mu sync.Mutex
		var wg sync.WaitGroup
		for i := range 20 {
			child, stop := context.WithCancel(ctx)
			defer stop()
			wg.Go(func() {
				next, end := iter.Pull(slices.Values([]int{1, 2, 3}))
				defer end()
				for range 3 {
					mu.Lock()
					n, _ := next()
					emit(i, n, len(make([]byte, 1e5)))
					time.Sleep(time.Millisecond)
					mu.Unlock()
					runtime.Gosched()
				}
				<-child.Done()
				emit(i)
			})
		}
		time.Sleep(time.Minute)
		cancel()
		wg.Wait()
	},
}

// runInBubble runs a program in a bubble and returns its output.
func runInBubble(t *testing.T, program func(emit func(...any)), seed uint64, streamSeeds [5]uint64) string {
	var b strings.Builder
	synctest.Test(t, func(*testing.T) {
		seedRun(seed, streamSeeds)
		done := make(chan bool)
		go func() {
			defer close(done)
			program(func(what ...any) { fmt.Fprintln(&b, time.Now().UnixNano(), what) })
		}()
		<-done
	})
	return b.String()
}

// Runs with the same seed are equal, also in parallel and in different processes. Changing the
// seed, or the seed of one stream, changes the run.
func TestBubbleIsDeterministic(t *testing.T) {
	if seedRun == nil {
		return
	}
	sum := initMapOrder
	seeds := [][6]uint64{{1}, {3}, {1, 1}, {1, 0, 1}, {1, 0, 0, 1}}
	differ := map[string]int{"maps": 3, "select": 3, "numbers": 2, "pointers": 3, "mixed keys": 3, "timers": 4, "goroutines": 4}
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		runs := map[string]bool{}
		for _, s := range seeds {
			want := runInBubble(t, programs[name], s[0], [5]uint64(s[1:]))
			runs[want] = true
			fmt.Fprint(sum, want)
			var wg sync.WaitGroup
			for range 20 {
				wg.Go(func() {
					if got := runInBubble(t, programs[name], s[0], [5]uint64(s[1:])); got != want {
						t.Errorf("%s, seeds %v: two runs differ:\n%s\n%s", name, s, want, got)
					}
				})
			}
			wg.Wait()
		}
		if len(runs) != differ[name] {
			t.Errorf("%s: %d seeds gave %d different runs, want %d", name, len(seeds), len(runs), differ[name])
		}
	}
	fmt.Printf("all runs: %x\n", sum.Sum(nil))
}

// Virtual time advances while a goroutine waits for a lock, waits on a channel that is never ready,
// or busy-waits on the clock. A child process can write more than a pipe holds, because its reader
// gets to run.
func TestBubbleTimeAdvances(t *testing.T) {
	if seedRun == nil {
		return
	}
	synctest.Test(t, func(*testing.T) {
		var mu sync.RWMutex
		mu.Lock()
		begin := time.Now()
		go func() {
			select {
			case <-never:
			case <-time.After(time.Hour):
				mu.Unlock()
			}
		}()
		mu.RLock()
		if d := time.Since(begin); d < time.Hour || d > time.Hour+time.Millisecond {
			t.Errorf("the lock was free after %v, want 1h", d)
		}
		for begin = time.Now(); time.Since(begin) < time.Minute; {
		}
		closed, sent := make(chan int), make(chan int)
		close(closed)
		go func() { sent <- 1 }()
		for received := false; !received; { // a loop that never blocks still lets other goroutines run
			select {
			case <-closed:
			case <-sent:
				received = true
			}
		}
		if out, err := exec.Command("head", "-c", "1000000", "/dev/zero").Output(); err != nil || len(out) != 1e6 {
			t.Errorf("a child wrote %d bytes, error %v", len(out), err)
		}
	})
}

// The heap uses huge pages if the system supports them.
func TestBubbleHeap(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage/hpage_pmd_size"); seedRun == nil || err != nil {
		return
	}
	heap := make([]byte, 1<<20) // allocated before the mappings are read, since the heap may grow
	maps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Fatal(err)
	}
	at, here := uint64(uintptr(unsafe.Pointer(&heap[0]))), false
	for line := range strings.Lines(string(maps)) {
		var from, to uint64
		if n, _ := fmt.Sscanf(line, "%x-%x ", &from, &to); n == 2 {
			here = from <= at && at < to
		}
		if flags, ok := strings.CutPrefix(line, "VmFlags:"); ok && here {
			if !slices.Contains(strings.Fields(flags), "hg") {
				t.Errorf("the heap has the flags %s, want hg among them", flags)
			}
			runtime.KeepAlive(heap)
			return
		}
	}
	t.Errorf("no mapping has %#x", at)
}
