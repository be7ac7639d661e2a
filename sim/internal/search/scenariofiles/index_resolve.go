package scenariofiles

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// idPattern matches an ID, and fileName the name of a saved finding, which ends with one.
var (
	idPattern = regexp.MustCompile(`^[0-9a-f]{8}$`)
	fileName  = regexp.MustCompile(`-([0-9a-f]{8})\.yaml$`)
)

func isID(text string) bool { return idPattern.MatchString(text) }

// NamesFinding reports whether the argument of a command is the ID of a finding, and not a path.
func NamesFinding(arg string) bool { return isID(arg) && !userfile.Exists(arg) }

// KnowsFinding reports whether the argument of a command is the ID of a finding that the index or the project has.
func KnowsFinding(arg string) bool {
	if !NamesFinding(arg) {
		return false
	}
	path, _ := inProject(arg) // ResolveFinding reports a damaged project file
	return path != "" || len(records(arg)) > 0
}

// ResolveFinding returns the file that the argument of a command means: a path, or the ID of a finding. For an ID, it
// completes s with the variant and the source trees of the search, as far as the user has chosen none; in
// another checkout of the same module, those trees are the user's. For the path of a finding of try, it adds the
// trees if nothing else names any. The record is nil if the index has none.
func ResolveFinding(s *Selection, arg string) (path string, _ *FindingRecord, _ error) {
	if !NamesFinding(arg) {
		return arg, resolvePath(s, arg), nil
	}
	all := records(arg)
	r := savedHere(all)
	if r == nil {
		if path, err := inProject(arg); path != "" || err != nil {
			return path, nil, err
		}
		if i := slices.IndexFunc(all, (*FindingRecord).hasOtherCheckoutHere); i >= 0 {
			r = all[i]
		} else if err := requireOne(arg, all); err != nil {
			return "", nil, err
		} else if r = all[0]; !userfile.Exists(r.Repository) {
			return "", nil, fmt.Errorf("%s: expected the code of this finding in %s, found no such folder: run the command in another checkout of it, or repeat the search where the repository is now", arg, r.Repository)
		}
		if !choosesTrees(s) {
			r.moveHere(s)
		}
	}
	r.apply(s)
	return r.Scenario, r, nil
}

// savedHere returns the record that was saved in the user's repository or working directory, or nil.
func savedHere(all []*FindingRecord) *FindingRecord {
	here := userfile.Absolute(".")
	i := slices.IndexFunc(all, func(r *FindingRecord) bool {
		return filepath.IsLocal(run.SeenFrom(r.Repository, here)) && !r.hasOtherCheckoutHere() // one checkout may contain another
	})
	if i < 0 {
		i = slices.IndexFunc(all, func(r *FindingRecord) bool { return r.Dir == here })
	}
	if i < 0 {
		return nil
	}
	return all[i]
}

// inProject returns the file of a finding that the project has saved, or "".
func inProject(id string) (string, error) {
	p, err := Project(".")
	if err != nil {
		return "", err
	}
	for _, path := range SavedFindings(p) {
		if strings.HasSuffix(path, "-"+id+".yaml") {
			return path, nil
		}
	}
	return "", nil
}

func requireOne(id string, all []*FindingRecord) error {
	switch len(all) {
	case 0:
		return fmt.Errorf("%s: expected a file or the ID of a saved finding, found neither on this machine: repeat the search that reported it, which saves it. An upgrade hazard is not saved: its Replay line has the vmreplay diff that shows it. A trace of vmreplay test works only with show and debug, on the machine that ran the tests", id)
	case 1:
		return nil
	}
	var repositories []string
	for _, r := range all {
		repositories = append(repositories, r.Repository)
	}
	return fmt.Errorf("%s: expected one saved finding, found one in each of %s: run the command in that repository", id, strings.Join(repositories, ", "))
}

// resolvePath returns the record of a saved file, or nil.
func resolvePath(s *Selection, path string) *FindingRecord {
	parts := fileName.FindStringSubmatch(path)
	if parts == nil {
		return nil
	}
	if p, err := Project("."); err == nil && len(p.Trees) == 0 && !choosesTrees(s) {
		// These are the layouts of try --out and try --keep.
		for _, trees := range []string{"_operator/trees.yaml", "../trees.yaml"} {
			trees = filepath.Join(filepath.Dir(path), trees)
			if s.Trees.File == "" && userfile.Exists(trees) {
				s.Trees.File = trees
			}
		}
	}
	all := records(parts[1])
	i := slices.IndexFunc(all, func(r *FindingRecord) bool { return r.Scenario == userfile.Absolute(path) })
	if i < 0 {
		return nil
	}
	r := all[i]
	if savedHere(all[i:i+1]) == nil && s.Trees.Dir == "" && userfile.Absolute(s.Trees.File) == r.Trees.File { // as in the commands that a replay by ID prints
		r.moveHere(s)
	}
	return r
}

func choosesTrees(s *Selection) bool { return s.Trees.Dir != "" || s.Trees.File != "" }

// apply completes a selection with the settings of the search.
func (r *FindingRecord) apply(s *Selection) {
	if s.DefaultVariant || s.Variant == "" {
		s.Variant, s.DefaultVariant = r.Variant, false
	}
	s.CRDs = or(s.CRDs, r.CRDs)
	t, was := &s.Trees, &r.Trees
	t.Dir = cmp.Or(t.Dir, was.Dir)
	t.File = cmp.Or(t.File, was.File)
	t.Package = cmp.Or(t.Package, was.Package)
	t.Binding = cmp.Or(t.Binding, was.Binding)
	t.Patches = cmp.Or(t.Patches, was.Patches)
	t.ModFile = cmp.Or(t.ModFile, was.ModFile)
	t.BuildFlags = or(t.BuildFlags, was.BuildFlags)
	t.As = or(t.As, was.As)
	r.ApplyReal(t)
	t.Isolate, t.PlainGo = t.Isolate || was.Isolate, t.PlainGo || was.PlainGo
	if p, err := Project("."); userfile.Exists(r.Project) && (err != nil || userfile.Absolute(p.Path) != r.Project) { // the user stands outside the project
		if t.File == "" {
			t.File = r.Project
		} else {
			s.ProjectDir = filepath.Dir(r.Project)
		}
	}
}

// ApplyReal gives t the real programs of the search, in place of those of the project file. The user's flags may name other trees,
// and another folder for a neighbour.
func (r *FindingRecord) ApplyReal(t *Trees) {
	saved := parseReal(r.Trees.Real)
	if len(t.RealChoice().Names()) > 0 {
		saved = slices.DeleteFunc(saved, func(v realValue) bool { return !v.hasFolder })
	}
	t.Real = realTexts(mergeReal(parseReal(t.Real), saved))
	t.implied = []realValue{}
}

func or(chosen, saved []string) []string {
	if len(chosen) > 0 {
		return chosen
	}
	return saved
}

// Warning says that the replay runs another checkout than the user is in, or that the marked source has changed since
// the finding was saved. It returns "" otherwise. r may be nil.
func (r *FindingRecord) Warning() string {
	if root := render.RepositoryRoot("."); r != nil && r.Trees.File != "" && userfile.Exists(filepath.Join(root, ".git")) && root != render.RepositoryRoot(r.Repository) && r.Dir != userfile.Absolute(".") {
		return fmt.Sprintf("finding %s replays the code in %s, not this checkout: repeat the search here to replay it here", r.ID, r.Repository)
	}
	if r == nil || r.Source == nil || !r.Source.Changed() {
		return ""
	}
	return fmt.Sprintf("%s has changed since finding %s was saved: line %d is no longer the marked one, and the replay runs the current code",
		run.SeenFrom(".", r.Source.File), r.ID, r.Source.Line)
}
