package revision_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// lastRelease returns the tag for the program in dir, or why there is none.
func lastRelease(t *testing.T, dir string) string {
	t.Helper()
	_, release, err := revision.LastRelease(t.Context(), dir)
	if err != nil {
		return "none: " + err.Error()
	}
	return release.Name
}

func TestLastRelease(t *testing.T) {
	t.Setenv("GITHUB_BASE_REF", "")
	r := repository(t, map[string]string{"operators/web/cmd/main.go": "", "operators/db/main.go": ""})
	tag := func(names ...string) {
		commit(t, r.Root, names[0])
		for _, name := range names {
			git(t, r.Root, "tag", name)
		}
	}
	tag("chart-0.5.0")
	tag("v1.9.0", "operators/web/v0.2.0", "db-v0.3.0", "db-7.0.0")
	git(t, r.Root, "switch", "--quiet", "--create", "release-1.9")
	tag("v1.9.1")
	tag("backport")
	git(t, r.Root, "switch", "--quiet", "--orphan", "pages")
	tag("v8.0.0")
	git(t, r.Root, "switch", "--quiet", "main")
	tag("v1.10.0-rc.1", "v9.0.0-1.2")
	git(t, r.Root, "switch", "--quiet", "--create", "release-1.10")
	tag("v1.10.0")
	tag("v1.10.1")
	git(t, r.Root, "switch", "--quiet", "main")
	tag("later")
	for _, test := range []struct{ head, dir, want string }{
		{"main", ".", "v1.10.1"},
		{"v1.10.1", ".", "v1.10.0"},
		{"backport", ".", "v1.9.1"},
		{"main", "operators/web/cmd", "operators/web/v0.2.0"},
		{"main", "operators/db", "db-v0.3.0"},
		{"v1.9.0", ".", "none: no tag such as v1.2.3 precedes HEAD, and chart-0.5.0 does not name the operator's folder"},
		{"chart-0.5.0", ".", "none: no tag such as v1.2.3 precedes HEAD"},
	} {
		git(t, r.Root, "switch", "--quiet", "--detach", test.head)
		if got := lastRelease(t, filepath.Join(r.Root, test.dir)); got != test.want {
			t.Errorf("%s in %s: got %q, want %q", test.dir, test.head, got, test.want)
		}
	}

	git(t, r.Root, "switch", "--quiet", "main")
	shallow, empty := t.TempDir(), t.TempDir()
	git(t, shallow, "clone", "--quiet", "--depth=1", "file://"+r.Root, ".")
	git(t, empty, "init", "--quiet")
	for dir, want := range map[string]string{shallow: "fetch-depth: 0", empty: "has no commit", t.TempDir(): "not in a git repository"} {
		if got := lastRelease(t, dir); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
	git(t, r.Root, "branch", "--move", "main", "trunk")
	if got := lastRelease(t, r.Root); got != "v1.9.0" {
		t.Errorf("without a default branch, got %q, want the release among the ancestors", got)
	}
	t.Setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1") // either configuration may declare all folders safe
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(empty, "none"))
	if got := lastRelease(t, r.Root); !strings.Contains(got, "safe.directory") {
		t.Errorf("got %q, want git's refusal", got)
	}
}
