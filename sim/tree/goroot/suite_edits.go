package goroot

// suiteEdits let a whole test binary run in a bubble, from the initialization of its packages to its exit. The hooks
// are nil unless package sim/internal/suite/guest sets them.
var suiteEdits = []edit{
	// See added/runtime/vmreplay_suite.go.txt.
	{"runtime/proc.go", "\t\tdoInit(m.inittasks)\n", "\t\tdoEarlyInit(m.inittasks)\n"},
	{"runtime/proc.go", "\tfn := main_main ", "\tfn := mainOrHook() "},
	{"runtime/select.go", "\nretc:\n", "\nretc:\n\tcountSpin()\n"},
	prepend("runtime/chan.go", "selectnbrecv(elem unsafe.Pointer, c *hchan) (selected, received bool)", "countSpin()"),
	prepend("runtime/mfinal.go", "SetFinalizer(obj any, finalizer any)", "if inSuite() { return }"),
	prepend("runtime/mcleanup.go", "AddCleanup[T, S any](ptr *T, cleanup func(S), arg S) Cleanup", "if inSuite() { return Cleanup{} }"),

	// See added/runtime/vmreplay_nested.go.txt.
	prepend("runtime/synctest.go", "synctestRun(f func())", "outer := getg().bubble; if inSuite() { defer moveTo(moveTo(membership{})) }"),
	prepend("runtime/synctest.go", "(bubble *synctestBubble) incActive()", "if bubble.outer != nil { bubble.outer.incActive() }"),
	{"runtime/synctest.go", "*synctestBubble) decActive(", "*synctestBubble) decOwnActive("},
	{"runtime/synctest.go", "*synctestBubble) changegstatus(", "*synctestBubble) changeOwnStatus("},
	// A timer keeps the clock of its channel, whichever bubble waits for it.
	{"runtime/time.go", "\t\tts = &bubble.timers\n", "\t\tif t.isChan && bubble.outer != nil {\n\t\t\tbubble = t.hchan().bubble\n\t\t}\n\t\tts = &bubble.timers\n"},
	{"runtime/time.go", "\t\tnow = getg().bubble.now\n", "\t\tnow = c.bubble.now\n"},

	// See added/testing/vmreplay.go.txt.
	{"testing/testing.go", "\tt.resetRaces()\n\tfn(t)\n", "\tt.resetRaces()\n\tt.announce(testRuns)\n\tfn(t)\n"},
	{"testing/testing.go", "\t\tt.report() //", "\t\tt.announce(testEnds)\n\t\tt.report() //"},
	{"testing/testing.go", "\tif !ok || shouldFailFast() {\n", "\tif !ok || shouldFailFast() || vmreplaySkips != nil && vmreplaySkips(testName) {\n"},
	{"testing/testing.go", "\ts = strings.TrimSuffix(s, \"\\n\")\n", "\tc.announceLog(s)\n\ts = strings.TrimSuffix(s, \"\\n\")\n"},
	prepend("testing/run_example.go", "runExample(eg InternalExample) (ok bool)", "defer announceExample(eg.Name)(&ok)"),
	prepend("testing/testing.go", "(t *T) Parallel()", "t.announce(testPauses); defer t.announce(testRuns)"),
	{"testing/testing.go", "\tm.timer = time.AfterFunc(*timeout, func() {\n", "\tm.timer = time.AfterFunc(*timeout, func() {\n\t\tif vmreplayTimeout != nil {\n\t\t\tvmreplayTimeout()\n\t\t}\n"},

	prepend("net/http/roundtrip.go", "(t *Transport) RoundTrip(req *Request) (*Response, error)", "if vmreplayRoute != nil { if by := vmreplayRoute(t, req); by != nil { return by.RoundTrip(req) } }"),

	// Waits for pipes and for started programs: see added/internal/poll/vmreplay.go.txt and added/os/vmreplay.go.txt.
	prepend("internal/poll/fd_poll_runtime.go", "(pd *pollDesc) wait(mode int, isFile bool) error", "if pd.runtimeCtx != 0 && vmreplayWait != nil && vmreplayWait() { return pd.prepare(mode, isFile) }"),
	prepend("internal/poll/fd_poll_runtime.go", "(pd *pollDesc) evict()", "defer used(-1)"),
	prepend("internal/poll/fd_unix.go", "(fd *FD) destroy() error", "defer used(-1)"),
	{"internal/poll/fd_unix.go", "\t\tn, err := fn(fd, p)\n", "\t\tn, err := fn(fd, p)\n\t\tif n > 0 {\n\t\t\tused(fd)\n\t\t}\n"},
	prepend("os/exec.go", "(p *Process) Wait() (*ProcessState, error)", "defer vmreplayChanges.Add(1); if vmreplayWait != nil { return vmreplayWait(p.Pid, p.wait) }"),
}
