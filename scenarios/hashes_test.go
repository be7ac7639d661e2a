package scenarios_test

import (
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/gomega"
)

// releasedHashes returns the hashes that the releases have recorded, by "PATH VARIANT" and then by the folder of the
// release. A correction replaces the recorded hash. The tests of sim/internal/util/compat check the form of the files.
func releasedHashes(g Gomega) map[string]map[string]string {
	files, err := filepath.Glob("../fixtures/releases/*/hashes.txt")
	g.Expect(files, err).NotTo(BeEmpty())
	hashes := map[string]map[string]string{}
	for _, file := range files {
		release := filepath.Dir(file)
		add := func(run, hash string) {
			if hashes[run] == nil {
				hashes[run] = map[string]string{}
			}
			hashes[run][release] = hash
		}
		for path, variants := range listing(g, file) {
			for entry := range strings.FieldsSeq(variants) {
				variant, hash, _ := strings.Cut(entry, "=")
				add(path+" "+variant, hash)
			}
		}
		for run, correction := range listing(g, filepath.Join(release, "corrections.txt")) {
			hash, _, _ := strings.Cut(correction, " ")
			add(run, hash)
		}
	}
	return hashes
}

// listing maps the text before the tab of each line of a file to the text after it.
func listing(g Gomega, file string) map[string]string {
	text, err := os.ReadFile(file)
	g.Expect(err).NotTo(HaveOccurred())
	items := map[string]string{}
	for line := range strings.SplitSeq(string(text), "\n") {
		if name, value, ok := strings.Cut(line, "\t"); ok && !strings.HasPrefix(line, "#") {
			items[name] = value
		}
	}
	return items
}
