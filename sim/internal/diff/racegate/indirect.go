package racegate

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// An indirectReach is how a change affects a suite in ways that the suite's source does not show.
type indirectReach struct {
	// files holds the inputs that differ from the base's, or that may differ. Any test may depend on them.
	files []string
	// doubt is the value for suiteChange.baseDoubt.
	doubt string
}

// indirectReachOf compares what a suite reads with the base. known holds the changed files that filesReaching has found, and linked
// the suite's own folders. The suite does not run if the change has only tests and ordinary edits of code that the suite links.
func (g *gate) indirectReachOf(ctx context.Context, s *suite.BuiltSuite, linked, known []string) (indirectReach, error) {
	c := g.change
	sources := c.generatorSources(linked)
	others := slices.DeleteFunc(slices.Clone(c.files), func(file string) bool { return source.IsTest(file) || slices.Contains(known, file) })
	if len(sources) == 0 && len(others) == 0 {
		return indirectReach{}, nil
	}
	in, err := g.measureInputs(ctx, s)
	if err != nil {
		return indirectReach{}, err
	}
	r := in.compare(others, sources, linked)
	if g.options.Command == nil {
		return r, nil
	}
	variables := slices.Concat(in.variables, namesOfVariables(g.options.Env))
	if file := c.changedRecipe(g.options.Command, userfile.RealPath("."), variables); file != "" {
		r.files = append(r.files, file)
		r.doubt = fmt.Sprintf("runs with the variables and flags that the command sets now, and the change edits %s: %s", userfile.Relative(file), acceptOldRace)
	}
	return r, nil
}

// acceptOldRace is the remedy for a doubt that the user cannot remove.
const acceptOldRace = "if the race is old, list it in a baseline"

// compare looks for the inputs that the change affects. others holds the changed files about which only the run can tell, and sources
// those from which a generator may have written another file.
func (in *suiteInputs) compare(others, sources, linked []string) (r indirectReach) {
	for _, file := range others {
		mayBeRead := in.isPartial && in.mattersToPrograms(file, sources)
		if mayBeRead || in.notices(file) {
			r.files = append(r.files, file)
		}
	}
	var ignored []string
	for _, file := range in.readFiles() {
		switch {
		case in.base.Ignores(file):
			ignored = append(ignored, file)
		case !slices.Contains(in.files, file) && in.base.Differs(file): // the user's command has generated it again
			r.files = append(r.files, file)
		}
	}
	if i := slices.IndexFunc(in.files, func(file string) bool { return in.shared[file] != "" }); i >= 0 {
		r.doubt = fmt.Sprintf("reads the changed %s through the link %s: commit that link with a relative target",
			userfile.Relative(in.files[i]), userfile.Relative(in.shared[in.files[i]]))
	}
	isTestData := func(file string) bool { return !isGoFile(file) && in.opened[file] }
	sources = slices.DeleteFunc(slices.Clone(sources), isTestData)
	if len(sources) == 0 {
		return r
	}
	ignored = append(ignored, in.ignoredInBuild(linked)...)
	if len(ignored) > 0 {
		r.files = append(r.files, ignored[0])
		r.doubt = fmt.Sprintf("gets the working tree's %s, which git ignores and which may be generated from the changed %s: commit that file, or, %s",
			userfile.Relative(ignored[0]), userfile.Relative(sources[0]), acceptOldRace)
	}
	return r
}

// mattersToPrograms reports whether a changed file may affect a program, whose reads no log shows. Only prose cannot.
func (c *change) mattersToPrograms(file string, sources []string) bool {
	if isGoFile(file) {
		return len(c.lines[file]) > 0 || slices.Contains(sources, file)
	}
	return !repofile.IsMarkdown(file)
}
