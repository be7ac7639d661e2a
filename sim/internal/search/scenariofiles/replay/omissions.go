package replay

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Omissions returns a sentence for each reason why a plan lacks scenarios or checks that some paths hold.
func Omissions(source *scenariofiles.CodeSource, paths []string, p *scenariofiles.Plan) (sentences []string) {
	add := func(noun string, names []string, reason string) {
		if len(names) > 0 {
			sentences = append(sentences, fmt.Sprintf("%s did not run, %s: %s", render.Plural(len(names), noun), reason, render.Listed(names)))
		}
	}
	var withoutVariant []string
	for _, sc := range p.LeftOut {
		withoutVariant = append(withoutVariant, sc.Metadata.Name)
	}
	add("scenario", withoutVariant, "for lack of the selected variant")
	add("scenario", overlooked(slices.Concat(paths, source.ImpliedFolders), p.Cases), "because a folder's scenarios end in .yaml, and links to folders are not followed")
	add("check", checksOfNoSet(p), "because the key variants names no patch set of the tree")
	return sentences
}

// checksOfNoSet names the checks that are restricted to patch sets which the series lacks. Loading cannot reject those,
// because a scenario may run with several series.
func checksOfNoSet(p *scenariofiles.Plan) (names []string) {
	if p.Subject == nil {
		return nil
	}
	sets := []string{checkout.None, checkout.All}
	for _, patch := range p.Subject.Patches {
		sets = append(sets, "only-"+patch.Name, "without-"+patch.Name)
	}
	for cases := range p.ByScenario() {
		if cases[0].OnlyCast { // its variants are those of a model
			continue
		}
		sc := cases[0].Scenario
		for _, c := range sc.Expect {
			if !slices.ContainsFunc(sets, c.MadeFor) {
				names = append(names, c.Name+" in "+sc.Metadata.Name)
			}
		}
	}
	return names
}

// RequireNamed gives no verdict for each scenario file that the user has named, and that has no case. A folder may also hold the
// scenarios of other programs, so it requires nothing.
func RequireNamed(record *verdict.Record, named, leftOut []string) {
	for _, file := range leftOut {
		isNamed := func(path string) bool { return userfile.Absolute(path) == userfile.Absolute(file) }
		if slices.ContainsFunc(named, isNamed) {
			reason := "no verdict: expected " + file + " to run the source tree, found that it is left out: give it a controller of type tree, or remove it from --scenarios"
			record.Set(verdict.Item{Kind: verdict.Requirement, Name: file + " runs"}, verdict.Unfinished, reason)
		}
	}
}

// overlooked returns the scenario files within some folders that loading those folders passes over, although the user has not
// set them aside: files behind a link to a folder, and files with another ending than .yaml. loaded holds the cases that
// do run, because another argument may name such a file.
func overlooked(folders []string, loaded []scenariofiles.PlannedRun) (files []string) {
	isKnown := map[string]bool{}
	for _, c := range loaded {
		isKnown[userfile.RealPath(userfile.Absolute(c.Scenario.Pos.File))] = true
	}
	add := func(path string) {
		resolved := userfile.RealPath(userfile.Absolute(path))
		if !isKnown[resolved] && isScenarioFile(path) {
			isKnown[resolved] = true
			files = append(files, path)
		}
	}
	for _, folder := range folders {
		forEachEntry(folder, func(path string) {
			info, err := os.Stat(path)
			switch {
			case err != nil: // loading has reported it
			case info.IsDir():
				forEachEntry(path, add)
			case filepath.Ext(path) != ".yaml" && !isBackup(path):
				add(path)
			}
		})
	}
	return files
}

// forEachEntry visits the files and links below a folder, except those that a name such as _old or fixtures sets aside.
func forEachEntry(folder string, visit func(path string)) {
	_ = fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		isSetAside := entry.Name() == "fixtures" || strings.ContainsAny(entry.Name()[:1], "._")
		switch {
		case isSetAside && entry.IsDir():
			return fs.SkipDir
		case !isSetAside && !entry.IsDir():
			visit(filepath.Join(folder, name))
		}
		return nil
	}) // a file is no folder, and loading has reported a folder that cannot be read
}

// isBackup reports whether a file such as a.yaml.orig or a.yaml~ lies beside its original.
func isBackup(path string) bool {
	stem, _, hasEnding := strings.Cut(filepath.Base(path), ".yaml")
	if !hasEnding {
		return false
	}
	_, err := os.Stat(filepath.Join(filepath.Dir(path), stem+".yaml"))
	return err == nil
}

func isScenarioFile(path string) bool {
	const maxSize = 1 << 20 // a folder may also hold journals and bundles
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxSize { // reading a pipe would block
		return false
	}
	var head struct{ APIVersion, Kind string }
	text, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(text, &head)
	}
	return err == nil && head.APIVersion == scenario.APIVersion && head.Kind == scenario.KindScenario
}
