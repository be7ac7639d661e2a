package suitetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkSuiteScale runs one suite with 300 and 3,000 specs, and with 300 and 3,000 live custom objects, each of which has a
// Secret. It reports the cost of both sizes, without the build, and their ratio. A linear cost has a ratio of at most 10.
func BenchmarkSuiteScale(b *testing.B) {
	const small, large = 300, 3000
	suite := filepath.Join(b.TempDir(), "scale.test")
	runInScale(b, nil, "-c", "-o", suite, ".")
	for _, variable := range []string{"SPECS", "OBJECTS"} {
		b.Run(strings.ToLower(variable), func(b *testing.B) {
			for b.Loop() {
				smallCost := costOfScale(b, suite, variable, small)
				largeCost := costOfScale(b, suite, variable, large)
				for unit := range smallCost {
					b.ReportMetric(smallCost[unit], fmt.Sprintf("%s/%d", unit, small))
					b.ReportMetric(largeCost[unit], fmt.Sprintf("%s/%d", unit, large))
					b.ReportMetric(largeCost[unit]/smallCost[unit], unit+"/ratio")
				}
			}
		})
	}
}

func runInScale(b *testing.B, variables []string, args ...string) {
	cmd := exec.Command(binary, append([]string{"test", "--date=2026-05-01"}, args...)...)
	cmd.Dir = filepath.Join(suiteFixture, "testdata/scale")
	cmd.Env = append(cmd.Environ(), variables...)
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("%q: %v\n%s", args, err, out)
	}
}

// costOfScale runs the suite at one size, and returns its figures by their units.
func costOfScale(b *testing.B, suite, variable string, size int) map[string]float64 {
	usage := b.TempDir()
	start := time.Now()
	runInScale(b, []string{"USAGE=" + usage, fmt.Sprint(variable, "=", size)}, "--", suite)
	cost := map[string]float64{"wall-s": time.Since(start).Seconds()}
	for _, process := range []string{"simulator", "test"} {
		// In the file stat of proc(5), these fields follow the command's name.
		const userTime, systemTime, ticksPerSecond = 11, 12, 100
		stat := filepath.Join(usage, process+".stat")
		ticks := numberAfter(b, stat, ")", userTime) + numberAfter(b, stat, ")", systemTime)
		cost[process+"-cpu-s"] = ticks / ticksPerSecond
		cost[process+"-MB"] = numberAfter(b, filepath.Join(usage, process+".status"), "VmHWM:", 0) / 1024
	}
	return cost
}

// numberAfter returns a field of a file. The field that follows the label has the index 0.
func numberAfter(b *testing.B, file, label string, index int) float64 {
	text, err := os.ReadFile(file)
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), label)
	number, err := strconv.ParseFloat(strings.Fields(rest)[index], 64)
	if err != nil {
		b.Fatalf("%s: %v", file, err)
	}
	return number
}
