package execute

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"
)

// goBenchmarks are benchmarks of the installed toolchain that spend their time in patched code.
var goBenchmarks = []struct {
	pkg   stdPackage
	names []string
}{
	{"runtime", []string{
		"MapIter/Key=int32/Elem=int32/len=6", "MapIter/Key=string/Elem=string/len=65536",
		"MapAccessHit/Key=string/Elem=string/len=64", `MapAccessHit/Key=\*int32/Elem=int32/len=64`, `MapAccessHit/Key=\*int32/Elem=int32/len=65536`,
		`MapAssignFillNoHint/Key=\*int32/Elem=int32/len=64`, `MapAssignFillNoHint/Key=\*int32/Elem=int32/len=65536`, "NewSmallMap",
		"ChanUncontended", "ChanSync", "SelectUncontended", "CreateGoroutines",
	}},
	{"sync", []string{"MutexUncontended", "RWMutexUncontended", "Cond4"}},
	{"encoding/json", []string{"CodeUnmarshal", "UnmarshalMap"}},
	{"math/rand", []string{"Int63Threadsafe"}},
}

// BenchmarkGoRuntime reports the CPU time of goBenchmarks in a patched binary, as a multiple of that with stock Go. A
// simulated benchmark cannot time itself, so each side runs the same number of iterations, and the process is measured.
func BenchmarkGoRuntime(b *testing.B) {
	b.Setenv("GOMAXPROCS", "1")
	b.Setenv("GOGC", "400") // as in a simulated process
	for _, group := range goBenchmarks {
		stock := group.pkg.buildStock(b)
		patched := group.pkg.buildPatched(b)
		for _, name := range group.names {
			b.Run(strings.ReplaceAll(name, `\`, ""), func(b *testing.B) {
				selection := "-test.bench=^Benchmark" + strings.ReplaceAll(name, "/", "$/^") + "$"
				iterations := calibrate(b, stock, selection)
				reference := costOf(selection, iterations, func(args []string) { mustRun(b, stock.command(b, args...)) })
				outside := costOf(selection, iterations, func(args []string) { mustRun(b, patched.command(b, args...)) })
				inside := costOf(selection, iterations, func(args []string) {
					result, output := patched.simulate(b, args...)
					if !result.Passed() {
						b.Fatalf("the benchmark fails in the simulation: %s\n%s", result.Detail, output)
					}
				})
				b.ReportMetric(float64(reference)/float64(iterations), "ns/op")
				b.ReportMetric(float64(outside)/float64(reference), "outside/stock")
				b.ReportMetric(float64(inside)/float64(reference), "inside/stock")
			})
		}
	}
}

// calibrate returns how many iterations of a benchmark take half a second.
func calibrate(b *testing.B, stock stdBinary, selection string) int {
	output := mustRun(b, stock.command(b, "-test.run=^$", selection, "-test.benchtime=500ms"))
	for line := range strings.Lines(output) {
		var name string
		var iterations int
		_, err := fmt.Sscanf(line, "Benchmark%s %d", &name, &iterations)
		if err == nil {
			return iterations
		}
	}
	b.Fatalf("expected %s to select a benchmark, found none: update goBenchmarks\n%s", selection, output)
	return 0
}

// costOf returns the CPU time of some iterations, without that of starting the process.
func costOf(selection string, iterations int, run func(args []string)) time.Duration {
	measure := func(n int) time.Duration {
		before := childrenCPU()
		run([]string{"-test.run=^$", "-test.timeout=1000h", selection, fmt.Sprintf("-test.benchtime=%dx", n)})
		return childrenCPU() - before
	}
	return measure(iterations+2) - measure(2)
}

func childrenCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage) // the arguments are valid
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
