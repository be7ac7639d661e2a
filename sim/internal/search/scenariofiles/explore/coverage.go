package explore

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime/coverage"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/cover"
)

// prepareCoverage checks that this binary is instrumented and that dir is empty, unless dir is "".
func prepareCoverage(dir string) error {
	if dir == "" {
		return nil
	}
	if err := coverage.WriteMeta(io.Discard); err != nil {
		return errors.New("--coverage: this binary has no coverage counters: build one with make build-cover")
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("--coverage: %w", err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		return fmt.Errorf("--coverage: expected an empty folder, or none, at %s: its files would be counted too", dir)
	}
	return nil
}

// profileName is the file in the coverage folder that go tool cover reads.
const profileName = "profile.txt"

// commandPath is the prefix of the command's own files in a profile.
const commandPath = "github.com/vmreplay/vmreplay/sim/cmd/"

// WriteCoverage merges the counters of this process and its workers, and lists the blocks that no
// schedule reached.
func WriteCoverage(w io.Writer, dir string) error {
	if err := errors.Join(coverage.WriteMetaDir(dir), coverage.WriteCountersDir(dir)); err != nil {
		return fmt.Errorf("--coverage: %w", err)
	}
	profile := filepath.Join(dir, profileName)
	if out, err := exec.Command("go", "tool", "covdata", "textfmt", "-i="+dir, "-o="+profile).CombinedOutput(); err != nil {
		return fmt.Errorf("--coverage: go tool covdata: %w: %s", err, strings.TrimSpace(string(out)))
	}
	files, err := cover.ParseProfiles(profile)
	if err != nil {
		return fmt.Errorf("--coverage: %s: %w", profile, err)
	}
	// The command is instrumented only because the main package has to write the counters.
	files = slices.DeleteFunc(files, func(f *cover.Profile) bool { return strings.HasPrefix(f.FileName, commandPath) })
	return printCoverage(w, files, profile)
}

// missed returns the line ranges of the blocks that no schedule reached: "12" or "12-15".
func missed(f *cover.Profile) []string {
	var all []string
	for _, b := range f.Blocks {
		switch {
		case b.Count > 0:
		case b.StartLine == b.EndLine:
			all = append(all, strconv.Itoa(b.StartLine))
		default:
			all = append(all, fmt.Sprintf("%d-%d", b.StartLine, b.EndLine))
		}
	}
	return all
}

// printCoverage lists the unreached blocks by file. A package with no reached block, such as
// another controller's, gets a single line.
func printCoverage(w io.Writer, files []*cover.Profile, profile string) error {
	packages, reached, all := map[string]int{}, 0, 0
	for _, f := range files {
		n := len(f.Blocks) - len(missed(f))
		packages[path.Dir(f.FileName)] += n
		reached, all = reached+n, all+len(f.Blocks)
	}
	var out strings.Builder
	fmt.Fprintf(&out, "\ncode: %d of %d blocks reached, see go tool cover -html=%s\n", reached, all, profile)
	last := ""
	for _, f := range files {
		folder, lines := path.Dir(f.FileName), missed(f)
		switch {
		case packages[folder] == 0:
			if folder != last {
				fmt.Fprintf(&out, "  nothing of %s\n", folder)
			}
		case len(lines) == len(f.Blocks):
			fmt.Fprintf(&out, "  nothing of %s\n", f.FileName)
		case len(lines) > 0:
			fmt.Fprintf(&out, "  not all of %s: lines %s\n", f.FileName, strings.Join(lines, " "))
		}
		last = folder
	}
	_, err := io.WriteString(w, out.String())
	return err
}
