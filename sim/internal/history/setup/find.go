package setup

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// The names of the folder of generated scenarios. A project that has FormerScenariosFolder, from release 1c90397,
// keeps it.
const (
	ScenariosFolder       = "scenarios"
	FormerScenariosFolder = "stories"
)

// Find discovers the operator and its project file. The project's tree, if there is one, chooses
// the program.
func (s *OperatorUnderTest) Find(argument, initFolder string) error {
	s.Skipped, s.Idle, s.Distrusted = map[*discover.Sample]bool{}, map[*discover.Sample]bool{}, map[*discover.Sample]bool{}
	dir, err := filepath.Abs(argument)
	if err != nil {
		return err
	}
	if err := userfile.CheckFolder(dir); err != nil {
		return fmt.Errorf("%s: expected the folder of an operator's repository, %w", dir, err)
	}
	named := dir
	dir = userfile.RealPath(dir) // git reports paths without links, and the folders above the checkout count too
	behindLink := dir != named
	choice := s.Choice
	choice.Args = nil // ApplyProject adds them
	dir = choice.Resolve(dir)
	if s.Installing {
		restoreScenariosFolder(dir, initFolder)
	}
	if s.Project, err = scenariofiles.Project(dir); err == nil && s.Project.Path == "" && behindLink {
		s.Project, err = scenariofiles.Project(named) // a project may have a link to its tree
	}
	if err != nil {
		return err
	}
	if argument == "" && choice.Main == "" && s.Project.Findings != "" { // in a subfolder of a repository that init has set up
		dir = userfile.Absolute(filepath.Dir(s.Project.Path))
	}
	choice = AnswersOf(s).steer(dir, choice)
	if t := mainTree(s.Project, dir, choice.Main); t != nil {
		choice.Main = filepath.Clean(t.Tree.Package)
	}
	s.Log.Notify(render.Repository, dir)
	err = s.discover(dir, choice)
	if module := source.ModuleOf(dir); err != nil && argument == "" && module != "" && module != dir { // the user is in a subfolder
		dir = module
		s.Log.Notify(render.Repository, dir+", which has its go.mod")
		err = s.discover(dir, choice)
	}
	if err != nil {
		return AnswersOf(s).blame(err)
	}
	if s.Operator.Dir != dir {
		s.Log.Notify(render.Repository, s.Operator.Dir+", which has its CRDs")
	}
	s.Tree = mainTree(s.Project, s.Operator.Dir, s.Operator.Programs[0].Dir)
	return nil
}

// mainTree returns the project's first tree that runs a main function in dir, or nil. If pkg is
// not "", the tree must have that package.
func mainTree(p *project.File, dir, pkg string) *project.Tree {
	i := slices.IndexFunc(p.Trees, func(t project.Tree) bool {
		return t.Main != nil && userfile.RealPath(t.Tree.Dir) == userfile.RealPath(dir) && (pkg == "" || filepath.Clean(t.Tree.Package) == filepath.Clean(pkg))
	})
	if i < 0 {
		return nil
	}
	return &p.Trees[i]
}

// AddForeignKinds adds the CRDs of other projects that the operator's installation refers to, from its dependencies.
func (s *OperatorUnderTest) AddForeignKinds() {
	if foreign := s.Operator.ForeignKinds(); len(foreign) > 0 {
		source := s.SourceTree()
		s.Operator.AddCRDFiles(source.Definitions(foreign))
		s.Operator.SetForeignOwners()
	}
}

// Introduce reports what discovery found, before anything takes time.
func (s *OperatorUnderTest) Introduce() {
	o := s.Operator
	s.announceRebuild()
	main := o.Programs[0]
	args := func(args []string) string { return cmp.Or(strings.Join(args, " "), "no arguments") }
	s.Log.Notifyf(render.Program, "%s: %s", strings.Join(append([]string{main.Dir}, main.Flags...), " "), cmp.Or(strings.Join(main.Why, ", "), "the only one"))
	by := cmp.Or(o.Source, "nothing")
	if s.replaced {
		by = fmt.Sprintf("the tree %s in %s alone, in place of %s", s.Tree.Name, s.Project.Path, by)
	} else if s.overridden {
		by += ", with changes from " + s.Project.Path
	}
	passed := args(o.Pod.Args)
	if n := len(AnswersOf(s).List); n > 0 {
		by, passed = by+", with "+render.Plural(n, "answer"), mask.Foreign(passed)
	}
	s.Log.Notifyf(render.Installed, "by %s: %s", by, passed)
	announceValues(s)
	for _, p := range o.Companions {
		s.Log.Notifyf(render.Companion, "%s, built from %s: %s", p.Name, p.Program, args(p.Pod.Args))
	}
	var kinds, names []string
	for _, sample := range o.Samples {
		names = append(names, sample.GetKind())
		kinds = append(kinds, fmt.Sprintf("%s (%s)", sample.GetKind(), cmp.Or(sample.From, "synthesized")))
	}
	samples := render.Notice{Topic: render.Samples, Text: cmp.Or(strings.Join(kinds, ", "), "none")}
	if len(kinds) > 2 { // their files would not fit on the screen
		samples.Brief = fmt.Sprintf("%d kinds: %s", len(kinds), strings.Join(names, ", "))
	}
	s.Log.Send(samples)
	for _, m := range o.Missing {
		s.Log.Notify(render.Missing, m)
	}
	announceProfile(s.Log, o.Profile)
	s.announceFakes()
}

// announceRebuild tells the user if the operator is in a bundle of another version.
func (s *OperatorUnderTest) announceRebuild() {
	if b := bundle.Containing(s.Operator.Dir); b != nil && !b.Prebuilt() {
		s.Log.Notify(render.Repository, "from a bundle of vmreplay "+b.Version+", whose programs are built again from its sources",
			"the go command needs the operator's dependencies for that; vmreplay bundle in the checkout writes a bundle that needs no Go")
	}
}

// restoreScenariosFolder recreates the folder of generated scenarios if the project lists it. The
// project would otherwise be invalid after the user has deleted the folder to start over.
func restoreScenariosFolder(dir, folder string) {
	path, _ := project.Locate(dir) // loading the project reports every error
	text, _ := os.ReadFile(path)
	for _, name := range []string{ScenariosFolder, FormerScenariosFolder} {
		if bytes.Contains(text, []byte(filepath.ToSlash(filepath.Join(folder, name)))) {
			_ = os.MkdirAll(filepath.Join(dir, folder, name), 0o755)
		}
	}
}
