package pod

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// mountInRepository mounts a pod in a repository with a few templates, and makes that the process's directory.
func mountInRepository(t *testing.T, p *agent.Pod) *mounts {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, name := range []string{"deploy/started.tmpl", "deploy/ended.tmpl", "ui/page.html"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m, err := mountPod(p)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(m.root) })
	return m
}

// walkPod returns "path=content" for each file below a folder. Like filepath.Walk in a pod, it maps each path.
func walkPod(t *testing.T, m *mounts, folder string) (all []string) {
	t.Helper()
	entries, err := os.ReadDir(m.path(useRead, folder))
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		name := filepath.Join(folder, entry.Name())
		info, err := os.Lstat(m.path(useReadEntry, name))
		if err != nil || info.Name() != entry.Name() || info.Mode().Type() != entry.Type() {
			t.Fatalf("%s: the entry is %v, but Lstat gives %v, %v", name, entry, info, err)
		}
		if entry.IsDir() {
			all = append(all, walkPod(t, m, name)...)
			continue
		}
		text, err := os.ReadFile(m.path(useRead, name))
		if err != nil || !entry.Type().IsRegular() || int64(len(text)) != info.Size() {
			t.Fatalf("%s: want a regular file of %d bytes, got %v with %q, %v", name, info.Size(), entry, text, err)
		}
		all = append(all, fmt.Sprintf("%s=%s", name, text))
	}
	return all
}

// A folder has the entries of the image, of the mounts and of the program's writes, by any path.
func TestFoldersOfAnImage(t *testing.T) {
	m := mountInRepository(t, &agent.Pod{
		WorkingDir: "/pod-app",
		Image: map[string]string{
			"/pod-app/templates/notices/first.tmpl": "deploy/started.tmpl",
			"/pod-app/templates/ui":                 "ui",
			"/pod-app/templates/ui/last.tmpl":       "deploy/ended.tmpl",
			"/pod-app/cache/hidden":                 "ui",
		},
		Files: map[string]string{"/pod-app/templates/ui/answer": "1", "version.txt": "2", "/pod-app/cache/": "", "/pod-app/cache/a/b": "3"},
	})
	if hostfile.Exists(m.listings()) {
		t.Error("want no listing before a folder is opened")
	}
	files := []string{"cache/a/b=3", "templates/notices/first.tmpl=deploy/started.tmpl", "templates/ui/answer=1",
		"templates/ui/last.tmpl=deploy/ended.tmpl", "templates/ui/page.html=ui/page.html", "version.txt=2"}
	check := func(want []string) {
		t.Helper()
		for _, folder := range []string{".", "/pod-app"} {
			got := walkPod(t, m, folder)
			for i := range got {
				got[i] = strings.TrimPrefix(got[i], "/pod-app/")
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", folder, got, want)
			}
		}
	}
	check(files)
	if err := os.WriteFile(m.path(useOpenWrite, "written"), []byte("4"), 0o600); err != nil {
		t.Fatal(err)
	}
	check(append(slices.Clone(files), "written=4"))
	if err := os.Remove(m.path(useWriteEntry, "written")); err != nil {
		t.Fatal(err)
	}
	check(files)
	if dir := m.programDir("templates"); hostfile.IsBelow(dir, m.listings()) || !hostfile.IsFolder(dir) {
		t.Errorf("want a directory without stand-ins for a started program, got %s", dir)
	}
	t.Chdir(m.path(useRead, "templates/notices"))
	if got := walkPod(t, m, "."); !slices.Equal(got, []string{"first.tmpl=deploy/started.tmpl"}) {
		t.Errorf("after a change of directory, got %q", got)
	}
}

// Neither a mounted file nor a copied folder hides the files that the host has in the same folder.
func TestHostFilesBesideThePods(t *testing.T) {
	host := t.TempDir()
	for _, name := range []string{"hosts", "secret"} {
		if err := os.WriteFile(filepath.Join(host, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m := mountInRepository(t, &agent.Pod{Image: map[string]string{host: "ui"}, Files: map[string]string{host + "/version": "1"}})
	m.hidden = []string{host + "/secret"}
	if got, want := walkPod(t, m, host), []string{host + "/hosts=hosts", host + "/page.html=ui/page.html", host + "/version=1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The error for a missing file names its container path, which is the same in every run.
func TestMissingFilesOfAPod(t *testing.T) {
	m := mountInRepository(t, &agent.Pod{WorkingDir: "/pod-app", Image: map[string]string{"/pod-app/ui": "ui"}, Files: map[string]string{"/pod-data/": ""}})
	for name, want := range map[string]string{
		"version.txt": "/pod-app/version.txt", "./ui/none": "/pod-app/ui/none", "/pod-data/none": "/pod-data/none",
		filepath.Join(m.startDir, "a/b"): "/pod-app/a/b",
	} {
		if host, container := m.path(useRead, name), m.containerPath(name); host != want || container != want {
			t.Errorf("%s: want %s, got %s on the host and %s in the container", name, want, host, container)
		}
	}
	if got := mountInRepository(t, &agent.Pod{WorkingDir: "/pod-app"}).containerPath("a"); got != "/pod-app/a" {
		t.Errorf("in a pod without files, got %s", got)
	}
}
