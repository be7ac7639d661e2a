package suitetest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAShardGetsOnlyItsOwnResultFromTheCache(t *testing.T) {
	const source = "package %s\nimport \"testing\"\nfunc TestA(*testing.T) { println(\"ran %[1]sA\") }\nfunc TestB(*testing.T) { println(\"ran %[1]sB\") }\n"
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod":          "module example.com/cached\n\ngo 1.25\n",
		"small/x_test.go": fmt.Sprintf(source, "small"),
		"huge/x_test.go":  fmt.Sprintf(source, "huge") + strings.Repeat("\n", 10_000),
	})
	past := time.Now().Add(-time.Hour) // no result is cached while its files are new
	filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { return os.Chtimes(path, past, past) })
	out := t.TempDir()
	shard := func(index int, packages string, patterns ...string) {
		vmreplayTest(t, dir, "--simulate", fmt.Sprintf("--shard=%d/2", index), "--out="+out, "--divide=./...", "-v", packages).withCache().expect(exitOK, patterns...)
	}
	vmreplayTest(t, dir, "--simulate", "-v", "./small").withCache().expect(exitOK, `2 passed`)
	for index := 1; index <= 2; index++ {
		shard(index, "./small", `: 1 passed`)
		shard(index, "./small", `: 1 passed.* came from the cache`)
	}
	vmreplay(t, out, "merge", ".").expect(exitOK, `^2 shards: 2 passed`)

	// Beside a huge suite, the small one runs whole in one shard, for which the cached half must not answer.
	for index := 2; index >= 1; index-- {
		shard(index, "./small")
		shard(index, "./...")
	}
	vmreplay(t, out, "merge", ".").expect(exitOK, `^2 shards: 4 passed`)
	shard(1, "./small")
	vmreplayTest(t, dir, "--simulate", "-v", "./small").withCache().expect(exitOK, `2 passed`)
}
