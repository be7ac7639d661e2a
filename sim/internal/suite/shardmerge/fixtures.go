package shardmerge

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// digestFixtures returns a hash of what a module's folder has beyond its commit: the edited files, and the new ones in testdata.
// Other new files are usually the logs and reports of the job. The result is "" if git cannot tell.
func digestFixtures(ctx context.Context, dir string) string {
	edited, err := revision.Command(ctx, dir, "ls-files", "-z", "--modified").Output()
	if err != nil {
		return ""
	}
	staged, err := revision.Command(ctx, dir, "diff", "--cached", "--name-only", "--relative", "-z").Output()
	if err != nil {
		return ""
	}
	added, err := revision.Command(ctx, dir, "ls-files", "-z", "--others", "--exclude-standard", "--", ":(glob)**/testdata/**").Output()
	if err != nil {
		return ""
	}
	names := strings.Split(string(slices.Concat(edited, staged, added)), "\x00")
	slices.Sort(names)
	hash := sha256.New()
	for _, name := range slices.Compact(names) {
		if name == "" || strings.HasSuffix(name, Suffix) {
			continue
		}
		text, _ := os.ReadFile(filepath.Join(dir, name)) // a deleted file counts by its name
		fmt.Fprintf(hash, "%q %x\n", name, sha256.Sum256(text))
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil))
}
