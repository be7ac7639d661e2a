package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestBusyCall(t *testing.T) {
	for stack, want := range map[string][2]string{
		"rsa.isPrime rsa.GenerateKey a.com/m/certs.renew a.com/m.main": {"a.com/m/certs.renew", "rsa.GenerateKey"},
		"runtime.mallocgc a.com/m_test.TestA testing.tRunner":          {"a.com/m_test.TestA", ""},
		"a.com/more.work http.serve runtime.goexit":                    {"", "http.serve"},
		"syscall.read vmreplay/agent/bubble.run runtime.goexit":        {},
		"": {},
	} {
		caller, callee := busyCall(strings.Fields(stack), "a.com/m")
		hooktest.ExpectEqual(t, stack, [2]string{caller, callee}, want)
	}
}

func TestASampleAllocatesNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "samples")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s := NewSampler(path, time.Hour)
	defer syscall.Close(s.descriptor)
	s.module = "m"
	stack := []string{"rsa.GenerateKey", "m.renew"}
	pc, file, number, _ := runtime.Caller(0)
	runningFunctions = func(pcs []uintptr, _ []string, _ int64) []string {
		pcs[1] = pc + 1
		return stack
	}
	s.Observe(wire.TestProgress{Test: hooktest.GoTest("Test\n"), State: wire.Running})

	hooktest.ExpectEqual(t, "allocations", testing.AllocsPerRun(1, s.take), 0)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	line := fmt.Sprintf(wire.SampleFormat, "Test\n", "m.renew", "rsa.GenerateKey", file, number)
	hooktest.ExpectEqual(t, "samples", string(text), line+line) // AllocsPerRun begins with a call that it does not count
}
