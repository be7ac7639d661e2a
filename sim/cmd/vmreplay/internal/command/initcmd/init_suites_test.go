package initcmd

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestTheWorkflowOfAMonorepoRunsForWhatItsSuitesUse(t *testing.T) {
	root := testfiles.New(t, map[string]string{
		"ops/[a]/go.mod":        "module example.com/a\n\nreplace example.com/api => ../../api\n\nreplace example.com/far => ../../../far\n",
		"ops/[a]/suite_test.go": "package a\nimport \"example.com/docs\"\nvar crds = filepath.Join(\"..\", \"..\", \"charts\", \"crds\")\n",
		"ops/b/go.mod":          "module example.com/b\n\nreplace example.com/root => ../..\n",
		"api/go.mod":            "", "charts/crds/a.yaml": "", "charts/.git": "", "docs/index.md": "", "vmreplay.yaml": "",
	})
	s := &InitSetup{root: root, Dir: "ops/[a]", Gate: "gate", Branches: "main", Paths: pathsOf(root, filepath.Join(root, "ops/[a]"))}
	if want := []string{"api/**", "charts", "charts/**", `ops/\[a\]/**`, "vmreplay.yaml"}; !slices.Equal(s.Paths, want) {
		t.Errorf("expected %q, found %q", want, s.Paths)
	}
	if text := s.fill(workflowText); strings.Count(text, `"vmreplay.yaml", "`+s.WorkflowFile()+`"]`) != 2 {
		t.Errorf("expected the filter for pull requests and for pushes in\n%s", text)
	}
	for _, module := range []string{".", "ops/b"} {
		if paths := pathsOf(root, filepath.Join(root, module)); paths != nil {
			t.Errorf("%s: expected no filter for a module that needs the root, found %q", module, paths)
		}
	}
}

func TestTheNameOfAWorkflowsFile(t *testing.T) {
	root := testfiles.New(t, map[string]string{workflowFolder + "/vmreplay-old%2Fop.yaml": ""})
	for dir, want := range map[string]string{".": "vmreplay", "ops/my-op": "vmreplay-ops_my-op", "ops_my-op": "vmreplay-ops__my-op", "old/op": "vmreplay-old%2Fop"} {
		if got := (&InitSetup{root: root, Dir: dir}).WorkflowFile(); got != workflowFolder+"/"+want+".yaml" {
			t.Errorf("%s: expected %s, found %s", dir, want, got)
		}
	}
}

func TestAModuleOnAnotherBranch(t *testing.T) {
	root := testfiles.New(t, map[string]string{"old/go.mod": "", "next/go.mod": ""})
	for _, args := range []string{
		"init --initial-branch=work", "add old", "commit -m old", "update-ref refs/remotes/origin/main HEAD",
		"add next", "commit -m next", "update-ref refs/remotes/origin/v2 HEAD", "commit --allow-empty -m work",
	} {
		settings := "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false "
		if out, err := exec.Command("git", append([]string{"-C", root}, strings.Fields(settings+args)...)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
	for _, c := range []struct{ module, flag, want, hint string }{
		{"old", "", "", ""}, {"next", "", "", "v2"}, {"unpushed", "", "", ""}, {"next", "main", "", ""}, {"old", "v3", "v3", ""},
	} {
		s := &InitSetup{root: root, GoMod: c.module + "/go.mod", Gate: "gate"}
		if err := s.chooseBranch(t.Context(), c.flag); err != nil || s.OtherBranch != c.want {
			t.Errorf("%+v: found the branch %q and the error %v", c, s.OtherBranch, err)
		}
		text := s.fill(workflowText) + s.Instructions()
		if strings.Contains(text, "again with --branch "+c.hint) != (c.hint != "") || strings.Contains(s.fill(workflowText), "v2") {
			t.Errorf("%+v: expected a guessed branch only in a hint, found\n%s", c, text)
		}
		for _, part := range []string{
			`    branches: ["` + c.want + `"]`, `push: {branches: ["` + c.want + `"]}`, `merge_group: {branches: ["` + c.want + `"]}`,
			`'schedule' && '` + c.want + `' || ''`, "the default branch has the same file",
		} {
			if strings.Contains(text, part) != (c.want != "") {
				t.Errorf("%+v: expected %s only for another branch, found\n%s", c, part, text)
			}
		}
	}
	if err := (&InitSetup{root: root}).chooseBranch(t.Context(), "a b"); err == nil {
		t.Error("expected an error for a name that git rejects, found none")
	}
}
