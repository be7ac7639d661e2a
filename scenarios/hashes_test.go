package scenarios_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/vmreplay/vmreplay/sim"
)

// hashesFile has a line for each scenario: its path, a tab, and VARIANT=HASH for each variant. Hashes are not promised to
// users. The file shows which runs a change of the simulation affects.
const hashesFile = "testdata/hashes.txt"

var update = flag.Bool("update", false, "rewrite "+hashesFile)

// recordedHashes returns the hashes of hashesFile by runName. With -update, it first writes the file.
func recordedHashes(g Gomega, t *testing.T) map[string]string {
	if *update {
		g.Expect(os.WriteFile(hashesFile, []byte(currentHashes(t)), 0o644)).To(Succeed())
	}
	text, err := os.ReadFile(hashesFile)
	g.Expect(err).NotTo(HaveOccurred())
	hashes := map[string]string{}
	for line := range strings.Lines(string(text)) {
		path, variants, _ := strings.Cut(line, "\t")
		for entry := range strings.FieldsSeq(variants) {
			variant, hash, _ := strings.Cut(entry, "=")
			hashes[path+" "+variant] = hash
		}
	}
	return hashes
}

// currentHashes runs every scenario under every variant, and returns the content of hashesFile.
func currentHashes(t *testing.T) string {
	var text strings.Builder
	for _, scenario := range builtIn() {
		var entries []string
		for _, variant := range scenario.Variants() {
			entries = append(entries, variant+"="+hashOf(runOnce(t, scenario, variant)))
		}
		fmt.Fprintf(&text, "%s\t%s\n", scenario.Pos.File, strings.Join(entries, " "))
	}
	return text.String()
}

func hashOf(r *sim.Result) string { return fmt.Sprintf("%016x", r.Trace.Hash) }
