package goroot

// An edit replaces a text that must occur exactly once in a file.
type edit struct {
	file     string // relative to GOROOT/src
	old, new string
}

// edits are the changes to existing Go source files that make runs deterministic. The code that
// they call is in the directory added.
var edits = []edit{
	// The patches apply only in a simulated process: see added/runtime/vmreplay_mode.go.txt.
	{"runtime/rand.go", "\tglobalRand.state.Init(*seed)\n", "\tchooseMode(seed)\n\tglobalRand.state.Init(*seed)\n"},

	// One goroutine of a bubble runs at a time: see added/runtime/vmreplay_turn.go.txt.
	{"runtime/synctest.go", "type synctestBubble struct {\n", "type synctestBubble struct {\n\tturn *turn\n\touter *synctestBubble\n\trandState randState\n\tstreamSeeds [numRandStreams]uint64\n\tclock programClock\n"},
	{"runtime/synctest.go", "\t\troot:    gp,\n\t}\n", "\t\troot:    gp,\n\t}\n\tbubble.nestIn(outer)\n"},
	{"runtime/proc.go", "\nfunc runqput(pp *p, gp *g, next bool) {\n", "\nfunc runqput(pp *p, gp *g, next bool) {\n\tif gp = admitByTurn(gp); gp == nil {\n\t\treturn\n\t}\n"},
	{"runtime/proc.go", "\t\tresetspinning()\n\t}\n", "\t\tresetspinning()\n\t}\n\tif gp = admitByTurn(gp); gp == nil {\n\t\tgoto top\n\t}\n"},
	{"runtime/proc.go", "\t\tbubble.incActive()\n", "\t\tbubble.incActive()\n\t\tbubble.turn.beginWait(gp)\n"},
	{"runtime/proc.go", "\t\t\t\tbubble.decActive()\n", "\t\t\t\tbubble.decActive()\n\t\t\t\tbubble.turn.assign(gp)\n"},
	{"runtime/proc.go", "\t\tbubble.decActive()\n\t}\n\n\tschedule()\n", "\t\tbubble.decActive()\n\t\tbubble.turn.passOn(mp.p.ptr())\n\t}\n\n\tschedule()\n"},
	{"runtime/proc.go", "\tgcController.addScannableStack(pp, -", "\tif gp.bubble != nil {\n\t\tgp.bubble.turn.release(gp, pp)\n\t}\n\tgcController.addScannableStack(pp, -"},
	{"runtime/proc.go", "\nfunc gosched_m(gp *g) {\n", "\nfunc gosched_m(gp *g) {\n\tyieldTurn(gp)\n"},
	{"runtime/proc.go", "\tdropg()\n\trunqput(pp, gp, false)\n", "\tdropg()\n\tyieldTurn(gp)\n\trunqput(pp, gp, false)\n"},
	{"runtime/coro.go", "\t\tbubble.incActive()\n", "\t\tbubble.incActive()\n\t\tbubble.turn.giveUp(gp)\n"},
	{"runtime/coro.go", "\tsetGNoWB(&mp.curg, gnext)\n", "\tif bubble != nil {\n\t\tbubble.turn.assign(gnext)\n\t}\n\tsetGNoWB(&mp.curg, gnext)\n"},
	{"runtime/traceback.go", "\t\tprint(\", synctest bubble \", bubble.id)\n", "\t\tprint(\", synctest bubble \", bubble.id)\n\t\tprintTurn(gp)\n"},
	// A goroutine that assists the garbage collector is preempted instead of yielding, so it keeps
	// the turn.
	{"runtime/mgcmark.go", "\t\tif gp.preempt {\n\t\t\tGosched()\n", "\t\tif gp.preempt {\n\t\t\tyieldProcessor()\n"},
	{"runtime/sema.go", "\tsemacquire1(addr, false, 0, 0, waitReasonSemacquire)\n", "\tsemacquire1(addr, false, 0, 0, runtimeWaitReason())\n"},
	{"os/exec_unix.go", "\nfunc (p *Process) wait() (ps *ProcessState, err error) {\n", "\nfunc (p *Process) wait() (ps *ProcessState, err error) {\n\tdefer withoutTurn()()\n"},

	// Virtual time advances while a goroutine waits for a lock that is held in the same bubble.
	{"runtime/sema.go", "goparkunlock(&root.lock, reason,", "goparkunlock(&root.lock, lockWaitReason(addr, reason),"},
	{"runtime/sema.go", "\t\tv := atomic.Load(addr)\n\t\tif v == 0 {\n", "\t\tv := atomic.Load(addr)\n\t\tif withoutMark(v) == 0 {\n"},
	{"internal/sync/mutex.go", "\tif atomic.CompareAndSwapInt32(&m.state, 0, mutexLocked) {\n", "\tif atomic.CompareAndSwapInt32(&m.state, 0, mutexLocked) {\n\t\tm.markHeld()\n"},
	{"internal/sync/mutex.go", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\treturn true\n", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\tm.markHeld()\n\treturn true\n"},
	{"internal/sync/mutex.go", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n}\n", "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\tm.markHeld()\n}\n"},
	prepend("internal/sync/mutex.go", "(m *Mutex) Unlock()", "m.unmark()"),
	// A mutex enters starvation mode after a millisecond of virtual time, not real time.
	{"runtime/sema.go", "\nfunc internal_sync_nanotime() int64 {\n", "\nfunc internal_sync_nanotime() int64 {\n\tif gp := getg(); gp.isSimulated() {\n\t\treturn gp.bubble.now\n\t}\n"},
	// Virtual time also advances while a goroutine waits on a channel that was created before main.
	// Programs use such channels to mean "never" or "the process is exiting".
	{"runtime/chan.go", "\tbubble   *synctestBubble\n", "\tbubble   *synctestBubble\n\tpreMain bool\n"},
	{"runtime/chan.go", "\tc.elemtype = elem\n", "\tc.elemtype = elem\n\tc.preMain = simulated && (!userMainStarted || getg().fromInit && getg().bubble == nil)\n"},
	{"runtime/proc.go", "\tinittrace.active = false\n", "\tinittrace.active = false\n\tuserMainStarted = true\n\tgetg().fromInit = false\n"},
	{"runtime/chan.go", "\tif c.bubble != nil {\n\t\treason = waitReasonSynctestChanSend\n", "\tif blocksDurably(c) {\n\t\treason = waitReasonSynctestChanSend\n"},
	{"runtime/chan.go", "\tif c.bubble != nil {\n\t\treason = waitReasonSynctestChanReceive\n", "\tif blocksDurably(c) {\n\t\treason = waitReasonSynctestChanReceive\n"},
	{"runtime/select.go", "\t\t} else {\n\t\t\tallSynctest = false\n", "\t\t}\n\t\tif !blocksDurably(cas.c) {\n\t\t\tallSynctest = false\n"},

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
	{"runtime/synctest.go", "\t\tgopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)\n", "\t\tgopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)\n\t\tfor outer == nil && vmreplayIdle != nil && vmreplayIdle() {\n\t\t\tgopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)\n\t\t}\n"},

	// All randomness comes from the run's seed: see added/runtime/vmreplay_rand.go.txt.
	{"runtime/runtime2.go", "\tbubble  *synctestBubble\n", "\tbubble  *synctestBubble\n\trandState randState\n\tmapLoops mapLoops\n\tselects uint32\n\tspins uint32\n\tfromInit bool\n"},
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

	// The order of maps: see added/runtime/vmreplay_maps.go.txt. In a bubble, rand only seeds the maps on the stack.
	prepend("runtime/rand.go", "rand() uint64", "if getg().isSimulated() { return mapSeed() }"),
	prepend("runtime/rand.go", "maps_rand() uint64", "if simulated { return mapSeed() }"),
	{"internal/runtime/maps/table.go", "\tit.entryOffset = rand()\n\tit.dirOffset = rand()\n", "\tit.entryOffset, it.dirOffset = loopOffsets(typ.Hash, m.used)\n"},
	{"internal/sync/hashtriemap.go", "uintptr(runtime_rand())", "uintptr(syncMapSeed())"},
	prepend("internal/sync/hashtriemap.go", "(ht *HashTrieMap[K, V]) Range(yield func(K, V) bool)", "countSyncMapLoop()"),
	prepend("runtime/alg.go", "f32hash(p unsafe.Pointer, h uintptr) uintptr", "if f := *(*float32)(p); f != f && simulated { return nanHash() }"),
	prepend("runtime/alg.go", "f64hash(p unsafe.Pointer, h uintptr) uintptr", "if f := *(*float64)(p); f != f && simulated { return nanHash() }"),

	// Profilers run outside the bubble: see added/runtime/vmreplay_profilers.go.txt.
	{"runtime/pprof/pprof.go", "\nfunc StartCPUProfile(", "\nfunc stockStartCPUProfile("},
	{"runtime/pprof/pprof.go", "\nfunc StopCPUProfile(", "\nfunc stockStopCPUProfile("},
	{"runtime/trace/trace.go", "\nfunc Start(", "\nfunc stockStart("},
	{"runtime/trace/trace.go", "\nfunc Stop(", "\nfunc stockStop("},

	// Decoded JSON documents are cached: see added/encoding/json/vmreplay.go.txt. Which of these
	// two files is compiled depends on the Go version.
	{"encoding/json/decode.go", unmarshal, unmarshalCached},
	{"encoding/json/v2_decode.go", unmarshal, unmarshalCached},
	// The heap uses huge pages. Otherwise a process that serves one run spends a sixth of its time
	// on page faults.
	{"runtime/mheap.go", heapGrows, heapGrows + "\tif simulated {\n\t\tsysHugePage(unsafe.Pointer(v), nBase-v)\n\t}\n"},
	// Pointers in map keys are hashed by ID: see added/runtime/vmreplay_pointers.go.txt.
	{"runtime/alg.go", "\tif t.TFlag&abi.TFlagRegularMemory != 0 {\n", "\tif k := t.Kind(); simulated && (k == abi.Pointer || k == abi.Chan || k == abi.UnsafePointer) {\n\t\treturn pointerHash(p, h)\n\t}\n\tif t.TFlag&abi.TFlagRegularMemory != 0 && (t.PtrBytes == 0 || !simulated) {\n"},
	{"runtime/mheap.go", "\n\tspeciallock           mutex", "\n\tpointerEntries *pointerEntry\n\tspeciallock           mutex"},
	{"runtime/mgcsweep.go", "\tif hadSpecials && s.specials == nil {\n", "\tpointerIDs.sweep(s)\n\tif hadSpecials && s.specials == nil {\n"},
}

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
