package mutants

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// BenchmarkOrders compares the order in which a search tries schedules with four alternatives. For
// each, it reports the median number of schedules needed to find a mutant that the reference run
// misses.
//
//	go test ./sim/packs/mutants -run none -bench Orders -benchtime 1x
func BenchmarkOrders(b *testing.B) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		b.Fatal(err)
	}
	test, err := filepath.Abs("testdata/orders_test.go.txt")
	if err != nil {
		b.Fatal(err)
	}
	binary := build(b, root, map[string]string{filepath.Join(root, "sim/search/orders_test.go"): test}, "test", "-c", "./sim/search")
	for b.Loop() {
		var tried [5][]int
		for _, s := range Subjects() {
			for _, m := range s.Mutants {
				cmd := exec.CommandContext(b.Context(), binary, "-test.run=^TestOrders$")
				cmd.Dir = root
				cmd.Env = append(os.Environ(), Variable+"="+m.Name, "VARIANT="+s.Variant, "SCENARIOS="+strings.Join(s.scenarios(&m), " "))
				out, err := cmd.Output()
				if err != nil {
					b.Fatalf("%s: %v\n%s", m.Name, err, out)
				}
				var n [5]int
				if _, err := fmt.Sscanf(string(out), "ORDERS %d %d %d %d %d", &n[0], &n[1], &n[2], &n[3], &n[4]); err != nil || m.Survives != "" {
					continue
				}
				b.Logf("%-26s %v", m.Name, n)
				for i := range n {
					tried[i] = append(tried[i], n[i])
				}
			}
		}
		for i, order := range []string{"ours", "singles", "run", "random", "PCT"} {
			slices.Sort(tried[i])
			b.ReportMetric(float64(tried[i][len(tried[i])/2]), order)
		}
	}
}
