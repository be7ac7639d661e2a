package scenariofiles

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A realValue is one value of --real: NAME for a tree of the project, or NAME=DIR for a real neighbour.
type realValue struct {
	name, dir string
	hasFolder bool
}

func parseReal(texts []string) (all []realValue) {
	for _, text := range texts {
		name, dir, hasFolder := strings.Cut(text, "=")
		all = append(all, realValue{name, withHome(dir), hasFolder})
	}
	return all
}

// withHome replaces a leading ~, which a shell leaves alone after an equals sign.
func withHome(dir string) string {
	home, err := os.UserHomeDir()
	if rest, isInHome := strings.CutPrefix(dir, "~/"); isInHome && err == nil {
		return filepath.Join(home, rest)
	}
	return dir
}

// realTexts is the inverse of parseReal.
func realTexts(values []realValue) (all []string) {
	for _, v := range values {
		if v.hasFolder {
			all = append(all, v.name+"="+v.dir)
		} else {
			all = append(all, v.name)
		}
	}
	return all
}

// hasFolderOf reports whether one of some values has the folder of a neighbour.
func hasFolderOf(name string, values []realValue) bool {
	return slices.ContainsFunc(values, func(v realValue) bool { return v.hasFolder && v.name == name })
}

// mergeReal returns the chosen values, and the usual ones for the other neighbours. NAME alone stands for a usual NAME=DIR.
func mergeReal(chosen, usual []realValue) []realValue {
	all := slices.Clone(chosen)
	for _, v := range usual {
		all = slices.DeleteFunc(all, func(other realValue) bool { return other == realValue{name: v.name} })
		if !hasFolderOf(v.name, all) {
			all = append(all, v)
		}
	}
	return all
}

// mapRealFolders returns values of --real with other folders.
func mapRealFolders(texts []string, move func(dir string) string) []string {
	values := parseReal(texts)
	for i, v := range values {
		if v.dir != "" {
			values[i].dir = move(v.dir)
		}
	}
	return realTexts(values)
}
