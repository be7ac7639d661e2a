package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing/fstest"
	"time"
)

func scratch(names ...string) string {
	return filepath.Join(os.Getenv("SCRATCH"), filepath.Join(names...))
}

func content(name string) string {
	text, _ := os.ReadFile(name)
	return string(text)
}

func useEnvironment() {
	for _, name := range []string{"KUBECONFIG", "CLOUD_TOKEN", "XDG_CONFIG_HOME"} {
		expect(os.Getenv(name) == "", "no "+name)
	}
	expect(os.Getenv("SHELL_SETTING") == "", "no setting of the shell")
	expect(os.Getenv("PASSED_TOKEN") == "the pod's", "the pod's token")
	home := must(os.UserHomeDir())
	expect(len(must(os.ReadDir(home))) <= 1, "a home with only what a started program wrote")
	expect(os.WriteFile(filepath.Join(home, "note"), nil, 0o600) == nil, "a writable home")
	for _, name := range []string{scratch("kubeconfig"), scratch("home", ".kube", "config")} {
		_, err := os.Stat(name)
		expect(errors.Is(err, fs.ErrNotExist), "no "+name, err)
	}
}

// useFiles changes a scratch directory that has the files a to h, each with the content "old".
func useFiles(dir string) {
	at := func(name string) string { return scratch(dir, name) }
	readOnly := must(os.Open(at("h")))
	defer readOnly.Close()
	uid, gid := os.Getuid(), os.Getgid()
	err := errors.Join(
		readOnly.Chmod(0o700), readOnly.Chown(uid, gid),
		os.WriteFile(at("new"), []byte("new"), 0o600), must(os.Create(at("created"))).Close(), must(os.CreateTemp(at(""), "")).Close(),
		os.Mkdir(at("dir"), 0o700), os.MkdirAll(must(os.MkdirTemp(at(""), ""))+"/x/y", 0o700),
		os.CopyFS(at("copy"), fstest.MapFS{"file": {}}),
		os.Truncate(at("a"), 1), os.Chmod(at("b"), 0o700), os.Chown(at("b"), uid, gid), os.Lchown(at("b"), uid, gid),
		os.Chtimes(at("b"), time.Unix(1, 0), time.Unix(1, 0)),
		os.Rename(at("c"), at("renamed")), os.Remove(at("d")), os.RemoveAll(at("e")),
		os.Link(at("f"), at("hard")), os.WriteFile(at("hard"), []byte("new"), 0o600),
		os.Symlink(at("g"), at("soft")), os.WriteFile(at("soft"), []byte("new"), 0o600),
		os.Symlink(scratch(), filepath.Join(os.TempDir(), dir)), os.WriteFile(filepath.Join(os.TempDir(), dir, "through-link"), nil, 0o600),
		os.WriteFile("/proc/self/root"+at("through-proc"), nil, 0o600),
		os.WriteFile(os.Getenv("IN_DEV"), nil, 0o600), os.WriteFile(os.DevNull, []byte("lost"), 0o600),
		os.Symlink("loop", at("loop")),
	)
	expect(err == nil, "no error from files", err)
	expect(content(at("a"))+content(at("f"))+content(at("g"))+content(at("soft")) == "onewnewnew", "to read what was written")
	expect(os.WriteFile(at("loop"), nil, 0o600) != nil, "an error from a link that loops")

	before := must(os.Getwd())
	err = errors.Join(os.Chdir(at("")), os.WriteFile("relative", []byte("new"), 0o600))
	expect(err == nil && content("root/a") == "old", "the host's files below the working directory", err)
	expect(os.Chdir(before) == nil && content(at("relative")) == "new", "the file with a relative path")
	useRoot(at("root"))
}

func useRoot(dir string) {
	r := must(os.OpenRoot(dir))
	defer r.Close()
	uid, gid := os.Getuid(), os.Getgid()
	err := errors.Join(
		r.WriteFile("new", []byte("new"), 0o600), must(r.Create("a")).Close(), r.Mkdir("dir", 0o700), r.MkdirAll("x/y", 0o700),
		must(r.OpenRoot("dir")).WriteFile("inner", []byte("inner"), 0o600), must(os.OpenInRoot(dir, "h")).Chmod(0o700),
		r.Chmod("b", 0o700), r.Chown("b", uid, gid), r.Lchown("b", uid, gid), r.Chtimes("b", time.Unix(1, 0), time.Unix(1, 0)),
		r.Rename("c", "renamed"), r.Remove("d"), r.RemoveAll("e"), r.Link("f", "hard"), r.Symlink("g", "soft"),
	)
	expect(err == nil, "no error from a root", err)
	read := string(must(r.ReadFile("new"))) + string(must(fs.ReadFile(r.FS(), "soft"))) + content(dir+"/dir/inner") + must(r.Readlink("soft"))
	expect(read == "newoldinnerg" && r.Name() == dir, "to read what was written to a root", read)
	expect(must(r.Stat("a")).Size() == 0 && must(r.Lstat("soft")).Mode().Type() == fs.ModeSymlink, "the new state of a root")
	err = r.WriteFile("../outside", nil, 0o600)
	expect(err != nil && strings.Contains(err.Error(), "escapes"), "that a path cannot leave its root", err)
}
