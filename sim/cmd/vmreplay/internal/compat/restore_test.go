package compat

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// This file has the script commands that restore what a txtar file cannot hold: archives, binary
// files and absolute paths.

// cmdCopydir implements "copydir FROM TO".
func cmdCopydir(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.CopyFS(ts.MkAbs(args[1]), os.DirFS(ts.MkAbs(args[0]))))
}

// cmdUnbase64 implements "unbase64 FROM TO".
func cmdUnbase64(ts *testscript.TestScript, _ bool, args []string) {
	content, err := base64.StdEncoding.DecodeString(ts.ReadFile(args[0]))
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), content, 0o644))
}

// cmdUnpack implements "unpack RELEASE/NAME": it extracts an archive of fixtures/releases.
func cmdUnpack(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(unpack(args[0], ts.MkAbs(".")))
}

// cmdZip implements "zip DIR FILE". Like a bundle, the archive has no entries for folders.
func cmdZip(ts *testscript.TestScript, _ bool, args []string) {
	var content bytes.Buffer
	archive, dir := zip.NewWriter(&content), ts.MkAbs(args[0])
	for _, name := range filesBelow(ts, dir) {
		entry, err := archive.Create(filepath.ToSlash(name))
		ts.Check(err)
		_, err = entry.Write([]byte(ts.ReadFile(filepath.Join(dir, name))))
		ts.Check(err)
	}
	ts.Check(archive.Close())
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), content.Bytes(), 0o644))
}

// cmdUsecache implements "usecache DIR": DIR becomes the user's cache directory, so that the script
// sees no finding that another script has saved. $WORK in its files is expanded. The built
// operators remain shared with the other scripts.
func cmdUsecache(ts *testscript.TestScript, _ bool, args []string) {
	dir, home := ts.MkAbs(args[0]), ts.MkAbs("home")
	for _, name := range filesBelow(ts, dir) {
		path := filepath.Join(dir, name)
		ts.Check(os.WriteFile(path, []byte(strings.ReplaceAll(ts.ReadFile(path), "$WORK", ts.Getenv("WORK"))), 0o644))
	}
	builds := filepath.Join(cacheDirIn(ts.Getenv("HOME")), "vmreplay", "gate")
	ts.Check(os.MkdirAll(builds, 0o755))
	ts.Check(os.Symlink(builds, filepath.Join(dir, "vmreplay", "gate")))
	ts.Check(os.MkdirAll(filepath.Dir(cacheDirIn(home)), 0o755))
	ts.Check(os.Symlink(dir, cacheDirIn(home)))
	ts.Setenv("HOME", home)
}

// cacheDirIn is os.UserCacheDir for another home directory.
func cacheDirIn(home string) string {
	if runtime.GOOS == "darwin" {
		return filepath.Join(home, "Library", "Caches")
	}
	return filepath.Join(home, ".cache")
}

// filesBelow returns the paths of the files below dir, relative to dir.
func filesBelow(ts *testscript.TestScript, dir string) (names []string) {
	ts.Check(filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, strings.TrimPrefix(path, dir+string(filepath.Separator)))
		}
		return err
	}))
	return names
}

// messages holds the current wording of the messages that scripts name.
var messages = map[string]string{
	"rebuilt":        `from a bundle of vmreplay v\S+, whose programs are built again`,
	"upgraded":       `from v1\.0\.0 .*: [1-9]\d* takeover`,
	"needs-go":       `finds no go command in PATH: install Go, or run vmreplay bundle`,
	"repeated":       `repeating all runs here`,
	"same-commit":    `they and this operator have the commit [0-9a-f]{12}`,
	"same-code":      `they and this operator have .*source code`,
	"same-source":    `they and this operator have .*Go files with the hash`,
	"stored-choices": `the choices in vmreplay\.guesses\.yaml, without a new search`,
	"other-commit":   `expected the commit [0-9a-f]{40}, found [0-9a-f]{40}`,
	"missing-shard":  `missing 2/2`,
}

// cmdSays implements "says MESSAGE...": the last command has written these messages to standard error.
func cmdSays(ts *testscript.TestScript, _ bool, args []string) {
	for _, name := range args {
		if pattern, known := messages[name]; !known || !regexp.MustCompile(pattern).MatchString(ts.ReadFile("stderr")) {
			ts.Fatalf("expected the message %s (%s) on standard error", name, pattern)
		}
	}
}
