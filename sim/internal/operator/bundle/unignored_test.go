package bundle

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// withIgnoredFiles returns a folder with ignored files, which links lead to as well, after running a script in it.
func withIgnoredFiles(t *testing.T, script string) string {
	t.Helper()
	isolate(t)
	t.Setenv("XDG_CONFIG_HOME", "")
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	parent, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	dir := filepath.Join(parent, "op")
	for name, text := range map[string]string{
		".gitignore": ".env", ".env": "", "config/a.yaml": "", "config/.env": "", "lib/.gitignore": "kubeconfig", "lib/kubeconfig": "", "lib/a.go": "",
	} {
		put(t, filepath.Join(dir, name), []byte(text))
	}
	must(t, os.Symlink("config", filepath.Join(dir, "deploy")))
	must(t, os.Symlink(".env", filepath.Join(dir, "settings")))
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

func TestIgnoredFilesAreNotPacked(t *testing.T) {
	const commitLib = "git init lib; git -C lib add .; git -C lib -c user.name=a -c user.email=a@example.com commit -m a; "
	for _, test := range []struct {
		name, script string
		tracked      bool
	}{
		{"a submodule", commitLib + "git init; git add .", true},
		{"an untracked repository within", commitLib + "git init; git add config", true},
		{"nothing tracked yet", "git init", false},
		{"no repository", "true", false},
		{"an enclosing repository that ignores all", "git init ..; echo '*' >../.gitignore", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := withIgnoredFiles(t, test.script)
			if root, err := TrackingRepository(t.Context(), filepath.Join(dir, "config")); err != nil || (root == dir) != test.tracked {
				t.Errorf("got the repository %q, %v", root, err)
			}
			listed, err := Unignored(t.Context(), dir, filepath.Join(t.TempDir(), "empty.git"))
			must(t, err)
			p := NewPacker()
			must(t, p.AddRepository("", dir, listed))
			want := []string{"op/.gitignore", "op/config/a.yaml", "op/deploy/a.yaml", "op/lib/.gitignore", "op/lib/a.go"}
			if got := slices.Sorted(maps.Values(p.files)); !slices.Equal(got, want) {
				t.Errorf("want %q, got %q", want, got)
			}
		})
	}
}

func TestNothingIsListedIfGitFails(t *testing.T) {
	for _, test := range []struct{ name, script, variable, value, want string }{
		{"another owner", "git init; git add .", "GIT_TEST_ASSUME_DIFFERENT_OWNER", "1", "safe.directory"},
		{"no git for a repository", "git init", "PATH", "", "executable file not found"},
		{"no git for a .gitignore", "true", "PATH", "", "executable file not found"},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := withIgnoredFiles(t, test.script)
			t.Setenv(test.variable, test.value)
			listed, err := Unignored(t.Context(), dir, filepath.Join(t.TempDir(), "empty.git"))
			if listed != nil || err == nil || !strings.Contains(err.Error(), test.want) || !strings.Contains(err.Error(), `make "git status" work`) {
				t.Errorf("want advice and %q, got %q, %v", test.want, listed, err)
			}
		})
	}
}
