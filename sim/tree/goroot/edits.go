package goroot

import "strings"

// An edit replaces a text that must occur exactly once in a file.
type edit struct {
	file     string // relative to GOROOT/src
	old, new string
}

// edits are the changes to existing Go source files that make runs deterministic. The code that
// they call is in the directory added.
var edits = []edit{
	// One goroutine of a bubble runs at a time: see added/runtime/vmreplay_turn.go.txt.
	{"runtime/synctest.go", "type synctestBubble struct {\n", "type synctestBubble struct {\n\tturn turn\n\trandState randState\n\tstreamSeeds [numRandStreams]uint64\n\tclock programClock\n"},
	{"runtime/synctest.go", "\t\troot:    gp,\n", "\t\troot:    gp,\n\t\tturn:    turn{holder: pointerTo(gp)},\n"},
	{"runtime/proc.go", "\nfunc runqput(pp *p, gp *g, next bool) {\n", "\nfunc runqput(pp *p, gp *g, next bool) {\n\tif gp = admitByTurn(gp); gp == nil {\n\t\treturn\n\t}\n"},
	{"runtime/proc.go", "\t\tresetspinning()\n\t}\n", "\t\tresetspinning()\n\t}\n\tif gp = admitByTurn(gp); gp == nil {\n\t\tgoto top\n\t}\n"},
	{"runtime/proc.go", "\t\tbubble.incActive()\n", "\t\tbubble.incActive()\n\t\tbubble.turn.beginWait(gp)\n"},
	{"runtime/proc.go", "\t\t\t\tbubble.decActive()\n", "\t\t\t\tbubble.decActive()\n\t\t\t\tbubble.turn.assign(gp)\n"},
	{"runtime/proc.go", "\t\tbubble.decActive()\n\t}\n\n\tschedule()\n", "\t\tbubble.decActive()\n\t\tbubble.turn.passOn(mp.p.ptr())\n\t}\n\n\tschedule()\n"},
	{"runtime/proc.go", "\tgcController.addScannableStack(pp, -", "\tif gp.bubble != nil {\n\t\tgp.bubble.turn.release(gp, pp)\n\t}\n\tgcController.addScannableStack(pp, -"},
	{"runtime/proc.go", "\nfunc gosched_m(gp *g) {\n", "\nfunc gosched_m(gp *g) {\n\tyieldTurn(gp)\n"},
	{"runtime/proc.go", "\tdropg()\n\trunqput(pp, gp, false)\n", "\tdropg()\n\tyieldTurn(gp)\n\trunqput(pp, gp, false)\n"},
	{"runtime/coro.go", "\t\tbubble.incActive()\n", "\t\tbubble.incActive()\n\t\tbubble.turn.holder.cas(pointerTo(gp), turnInTransit)\n"},
	{"runtime/coro.go", "\tsetGNoWB(&mp.curg, gnext)\n", "\tif bubble != nil {\n\t\tbubble.turn.assign(gnext)\n\t}\n\tsetGNoWB(&mp.curg, gnext)\n"},
	// A goroutine that assists the garbage collector is preempted instead of yielding, so it keeps
	// the turn.
	{"runtime/mgcmark.go", "\t\tif gp.preempt {\n\t\t\tGosched()\n", "\t\tif gp.preempt {\n\t\t\tmcall(gopreempt_m)\n"},
	{"runtime/sema.go", "\tsemacquire1(addr, false, 0, 0, waitReasonSemacquire)\n", "\tsemacquire1(addr, false, 0, 0, waitReasonOutsideBubble)\n"},
	{"os/exec_unix.go", "\nfunc (p *Process) wait() (ps *ProcessState, err error) {\n", "\nfunc (p *Process) wait() (ps *ProcessState, err error) {\n\tdefer withoutTurn()()\n"},

	// Virtual time advances while a goroutine waits for a lock that is held in the same bubble.
	{"runtime/runtime2.go", "\twaitReasonSyncCondWait:          true,\n", "\twaitReasonSyncCondWait:          true,\n\twaitReasonSyncMutexLock: true,\n\twaitReasonSyncRWMutexRLock: true,\n\twaitReasonSyncRWMutexLock: true,\n"},
	{"runtime/sema.go", "goparkunlock(&root.lock, reason,", "goparkunlock(&root.lock, lockWaitReason(addr, reason),"},
	{"runtime/sema.go", "\t\tv := atomic.Load(addr)\n\t\tif v == 0 {\n", "\t\tv := atomic.Load(addr)\n\t\tif v&0xffff == 0 {\n"},
	{"internal/sync/mutex.go", "\tif atomic.CompareAndSwapInt32(&m.state, 0, mutexLocked) {\n", "\tif atomic.CompareAndSwapInt32(&m.state, 0, mutexLocked) {\n\t\tm.markHeld()\n"},
	{"internal/sync/mutex.go", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\treturn true\n", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\tm.markHeld()\n\treturn true\n"},
	{"internal/sync/mutex.go", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n}\n", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\tm.markHeld()\n}\n"},
	// A mutex enters starvation mode after a millisecond of virtual time, not real time.
	{"runtime/sema.go", "\nfunc internal_sync_nanotime() int64 {\n", "\nfunc internal_sync_nanotime() int64 {\n\tif bubble := getg().bubble; bubble != nil {\n\t\treturn bubble.now\n\t}\n"},
	// Virtual time also advances while a goroutine waits on a channel that was created before main.
	// Programs use such channels to mean "never" or "the process is exiting".
	{"runtime/chan.go", "\tbubble   *synctestBubble\n", "\tbubble   *synctestBubble\n\tpreMain bool\n"},
	{"runtime/chan.go", "\tc.elemtype = elem\n", "\tc.elemtype = elem\n\tc.preMain = !userMainStarted || getg().fromInit && getg().bubble == nil\n"},
	{"runtime/proc.go", "\tinittrace.active = false\n", "\tinittrace.active = false\n\tuserMainStarted = true\n\tgetg().fromInit = false\n"},
	{"runtime/chan.go", "\tif c.bubble != nil {\n\t\treason = waitReasonSynctestChanSend\n", "\tif c.bubble != nil || c.preMain {\n\t\treason = waitReasonSynctestChanSend\n"},
	{"runtime/chan.go", "\tif c.bubble != nil {\n\t\treason = waitReasonSynctestChanReceive\n", "\tif c.bubble != nil || c.preMain {\n\t\treason = waitReasonSynctestChanReceive\n"},
	{"runtime/select.go", "\t\t} else {\n\t\t\tallSynctest = false\n", "\t\t} else if !cas.c.preMain {\n\t\t\tallSynctest = false\n"},

	// A goroutine that an init function has started can join the bubble: see added/runtime/vmreplay_adopt.go.txt.
	{"runtime/proc.go", "\tnewg.startpc = fn.fn\n", "\tnewg.startpc = fn.fn\n\tnewg.fromInit = (!userMainStarted || callergp.fromInit) && !isSystemGoroutine(newg, false)\n"},
	prepend("runtime/proc.go", "ready(gp *g, traceskip int, next bool)", "adoptWoken(gp)"),
	prepend("runtime/chan.go", "chansend(c *hchan, ep unsafe.Pointer, block bool, callerpc uintptr) bool", "adoptUserOf(c)"),
	prepend("runtime/chan.go", "chanrecv(c *hchan, ep unsafe.Pointer, block bool) (selected, received bool)", "adoptUserOf(c)"),
	prepend("runtime/chan.go", "closechan(c *hchan)", "adoptUserOf(c)"),
	{"runtime/select.go", "\t\tif cas.c.bubble != nil {\n", "\t\tif cas.c.bubble != nil {\n\t\t\tadoptUserOf(cas.c)\n"},

	// The clock advances for a goroutine that busy-waits on it: see
	// added/runtime/vmreplay_clock.go.txt.
	{"runtime/time.go", "\t\tsec = bubble.now / (1000 * 1000 * 1000)\n\t\tnsec = int32(bubble.now %", "\t\tnow := bubble.read()\n\t\tsec = now / (1000 * 1000 * 1000)\n\t\tnsec = int32(now %"},
	{"runtime/time.go", "\t\treturn gp.bubble.now\n", "\t\treturn gp.bubble.lastRead()\n"},
	{"runtime/time.go", "\t\tnow = bubble.now\n\t} else {\n\t\tnow = nanotime()\n", "\t\tnow = bubble.lastRead()\n\t} else {\n\t\tnow = nanotime()\n"},
	{"runtime/time.go", "\t\tthrow(\"timer period must be non-negative\")\n\t}\n", "\t\tthrow(\"timer period must be non-negative\")\n\t}\n\tif t.isFake {\n\t\twhen, period = getg().bubble.timerTimes(when, period)\n\t}\n"},
	{"runtime/synctest.go", "\t\tbubble.now = next\n", "\t\tbubble.advance(next)\n"},

	// File watchers receive their events before virtual time advances.
	{"runtime/synctest.go", "\t\tgopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)\n", "\t\tgopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)\n\t\tfor vmreplayIdle != nil && vmreplayIdle() {\n\t\t\tgopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)\n\t\t}\n"},

	// All randomness comes from the run's seed: see added/runtime/vmreplay_rand.go.txt.
	{"runtime/runtime2.go", "\tbubble  *synctestBubble\n", "\tbubble  *synctestBubble\n\trandState randState\n\tselects uint32\n\tspins uint32\n\tfromInit bool\n"},
	{"runtime/select.go", "\nretc:\n", "\nretc:\n\tafterSelect()\n"},
	{"runtime/proc.go", "\t\tnewg.bubble = callergp.bubble\n", "\t\tnewg.bubble = callergp.bubble\n\t\tseedGoroutine(newg, callergp)\n"},
	{"runtime/select.go", "cheaprandn(uint32(norder + 1))", "bubbleRandn(uint32(norder + 1))"},
	{"runtime/time.go", "t.rand = cheaprand()", "t.rand = bubbleRandn(1<<32 - 1)"},
	{"hash/maphash/maphash.go", "\t\ts = randUint64()\n", "\t\ts = programRand()\n"},
	{"math/rand/rand.go", runtimeRand, runtimeProgramRand},
	{"math/rand/v2/rand.go", runtimeRand, runtimeProgramRand},
	{"os/tempfile.go", runtimeRand, runtimeProgramRand},
	{"runtime/rand.go", "(uint32(rand())) *", "(uint32(programRand())) *"},
	{"runtime/rand.go", "\nfunc legacy_fastrand() uint32 {\n\treturn uint32(rand())\n", "\nfunc legacy_fastrand() uint32 {\n\treturn uint32(programRand())\n"},
	{"runtime/rand.go", "\nfunc legacy_fastrand64() uint64 {\n\treturn rand()\n", "\nfunc legacy_fastrand64() uint64 {\n\treturn programRand()\n"},
	{"crypto/internal/sysrand/rand.go", "\nfunc Read(b []byte) {\n", "\nfunc Read(b []byte) {\n\tif bubbleRandBytes(b) {\n\t\treturn\n\t}\n"},
	{"crypto/rsa/rsa.go", "\nfunc GenerateKey(random io.Reader, bits int) (*PrivateKey, error) {\n", "\nfunc GenerateKey(random io.Reader, bits int) (*PrivateKey, error) {\n\tif key := precomputedKey(bits); key != nil {\n\t\treturn key, nil\n\t}\n"},
	// A math/rand source that was seeded before the run, as libraries do with the process start
	// time, returns the run's random numbers.
	{"math/rand/rng.go", "type rngSource struct {\n", "type rngSource struct {\n\tbubble uint32\n"},
	// rand.Seed does nothing in a bubble, so that a concurrent run cannot reseed the global source.
	{"math/rand/rand.go", "\nfunc Seed(seed int64) {\n", "\nfunc Seed(seed int64) {\n\tif bubbleID() != 0 {\n\t\treturn\n\t}\n"},
	{"math/rand/rng.go", "\nfunc (rng *rngSource) Seed(seed int64) {\n", "\nfunc (rng *rngSource) Seed(seed int64) {\n\trng.bubble = bubbleID()\n"},
	{"math/rand/rng.go", "\nfunc (rng *rngSource) Uint64() uint64 {\n", "\nfunc (rng *rngSource) Uint64() uint64 {\n\tif id := bubbleID(); id != 0 && id != rng.bubble {\n\t\treturn runtime_rand()\n\t}\n"},
	// Randomness before the first run is the same in every process: hash keys, and hence map order,
	// and the start of the heap.
	{"runtime/rand.go", "\tglobalRand.state.Init(*seed)\n", "\t*seed = [32]byte{1}\n\tglobalRand.state.Init(*seed)\n"},

	// Maps with equal contents have equal layouts, whichever goroutine created them and when.
	{"runtime/rand.go", "\nfunc rand() uint64 {\n", "\nfunc rand() uint64 {\n\tif getg().bubble != nil {\n\t\treturn 1\n\t}\n"},
	{"runtime/rand.go", "\nfunc maps_rand() uint64 {\n\treturn rand()\n", "\nfunc maps_rand() uint64 {\n\treturn 1\n"},
	{"internal/sync/hashtriemap.go", "uintptr(runtime_rand())", "1"},
	{"internal/runtime/maps/table.go", "\tit.entryOffset = rand()\n\tit.dirOffset = rand()\n", "\tit.entryOffset = mapOffset(uint64(typ.Hash)<<32 ^ m.used)\n\tit.dirOffset = it.entryOffset >> 32\n"},
	// Decoded JSON documents are cached: see added/encoding/json/vmreplay.go.txt. Which of these
	// two files is compiled depends on the Go version.
	{"encoding/json/decode.go", unmarshal, unmarshalCached},
	{"encoding/json/v2_decode.go", unmarshal, unmarshalCached},
	// The heap uses huge pages. Otherwise a process that serves one run spends a sixth of its time
	// on page faults.
	{"runtime/mheap.go", heapGrows, heapGrows + "\tsysHugePage(unsafe.Pointer(v), nBase-v)\n"},
	// Pointers in map keys are hashed by ID: see added/runtime/vmreplay_pointers.go.txt.
	{"runtime/alg.go", "\tif t.TFlag&abi.TFlagRegularMemory != 0 {\n", "\tif k := t.Kind(); k == abi.Pointer || k == abi.Chan || k == abi.UnsafePointer {\n\t\treturn pointerHash(p, h)\n\t}\n\tif t.TFlag&abi.TFlagRegularMemory != 0 && t.PtrBytes == 0 {\n"},
	{"runtime/mheap.go", "\tcase _KindSpecialBubble:\n", "\tcase _KindSpecialBubble, specialKindPointerID, specialKindMixedPointerID:\n"},
}

// hashCallFiles are the files that hash map keys, written as "old|new" where Go versions name them
// differently. hashCallReplacer redirects each call to hashOf. Its second pair is for go1.27, which
// bypasses the hasher for integer and pointer keys.
var (
	hashCallFiles = []string{
		"internal/runtime/maps/map.go",
		"internal/runtime/maps/table.go",
		"internal/runtime/maps/runtime_swiss.go|internal/runtime/maps/runtime.go",
		"internal/runtime/maps/runtime_fast64_swiss.go|internal/runtime/maps/runtime_fast64.go",
	}
	hashCallReplacer = strings.NewReplacer(
		"typ.Hasher(", "hashOf(typ.Key, typ.Hasher, ",
		"if memHashAESImplemented && UseAeshash {", "if typ.Key.PtrBytes != 0 {\n\t\thash = hashOf(typ.Key, nil, abi.NoEscape(unsafe.Pointer(&key)), m.seed)\n\t} else if memHashAESImplemented && UseAeshash {",
	)
)

// The linkname of a package's random source, before and after patching.
const (
	runtimeRand        = "//go:linkname runtime_rand runtime.rand\n"
	runtimeProgramRand = "//go:linkname runtime_rand runtime.programRand\n"
)

const heapGrows = "\tsysMap(unsafe.Pointer(v), nBase-v, &gcController.heapReleased, \"heap\")\n"

const (
	unmarshal       = "\nfunc Unmarshal(data []byte, v any) error {\n"
	unmarshalCached = unmarshal + "\treturn cachedDecode(data, v, 0, unmarshalUncached)\n}\n\nfunc unmarshalUncached(data []byte, v any) error {\n"
)
