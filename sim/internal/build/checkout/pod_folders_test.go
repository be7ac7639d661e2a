package checkout

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const walkingMain = `package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

func say(all ...any) {
	fmt.Println(all...)
	time.Sleep(time.Second)
}

func main() {
	say(filepath.WalkDir("./templates", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		text, _ := os.ReadFile(path)
		say(path, entry.Type().IsRegular(), info.Size(), string(text))
		return err
	}))
	say(filepath.Walk("/pod-app", func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Name() != filepath.Base(path) {
			say(path, "is called", info.Name())
		}
		return err
	}))
	say(filepath.Glob("*/*/*.tmpl"))
	_, err := os.Stat("/etc/passwd")
	say(err)
	_, err = os.ReadFile("version.txt")
	say(err)
}
`

// A program finds the folders of its image by relative paths, and the same in every run.
func TestFoldersOfAPod(t *testing.T) {
	binding := strings.Replace(mainBinding, `Files: map[string]string{`, `WorkingDir: "/pod-app",
		Image: map[string]string{"/pod-app/templates/notices/first.tmpl": "../deploy/a.txt", "/pod-app/templates/pages": "../deploy"},
		Files: map[string]string{"/pod-app/templates/pages/b.tmpl": "mounted", "/etc/answer": "1", `, 1)
	dir := testfiles.New(t, map[string]string{"go.mod": tinyMod, "cmd/main.go": walkingMain, "deploy/a.txt": "copied", "binding.go.txt": binding})
	s := open(t, Config{Tree: Tree{Dir: dir, Package: "./cmd"}, Binding: filepath.Join(dir, "binding.go.txt"), Cache: t.TempDir()})
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"info : templates/notices/first.tmpl true 6 copied",
		"info : templates/pages/a.txt true 6 copied",
		"info : templates/pages/b.tmpl true 7 mounted",
		"info : <nil>",
		"info : <nil>",
		"info : [templates/notices/first.tmpl templates/pages/b.tmpl] <nil>",
		"info : <nil>",
		"info : open /pod-app/version.txt: no such file or directory",
		"ended: exit status 0",
	}
	for range 2 {
		var engine podEngine
		report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
		if diff := cmp.Diff(want, engine.log); diff != "" || !report.Clean() {
			t.Errorf("want a clean report, got %+v, and (-want +got)\n%s", report, diff)
		}
	}
}
