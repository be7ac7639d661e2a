package finding

import (
	"cmp"
	"slices"
	"strings"
)

// foldByCulprit returns one finding for all races that share a culprit. Only summaries are folded: reports and SARIF keep each race
// under its own ID, so a baseline or a saved file accepts exactly the races that it names.
func foldByCulprit(all []Finding) (folded []Finding) {
	isTaken := make([]bool, len(all))
	for i := range all {
		if isTaken[i] {
			continue
		}
		group := []*Finding{&all[i]}
		for next := 0; next < len(group); next++ { // a race with two culprits joins the races of both
			for k := i + 1; k < len(all); k++ {
				if !isTaken[k] && haveOneFix(group[next], &all[k]) {
					isTaken[k] = true
					group = append(group, &all[k])
				}
			}
		}
		folded = append(folded, withRepeats(all[i], group[1:]))
	}
	return folded
}

// haveOneFix keeps the classes apart, and also new, known and doubtful races, so that none hides one that fails the command.
func haveOneFix(a, b *Finding) bool {
	if a.Race == nil || b.Race == nil {
		return false
	}
	if a.Race.Class != b.Race.Class || (a.Known == nil) != (b.Known == nil) || a.Doubt != b.Doubt || IsAdvice(a) != IsAdvice(b) {
		return false
	}
	return slices.ContainsFunc(a.Race.Culprits, func(culprit string) bool { return slices.Contains(b.Race.Culprits, culprit) })
}

// withRepeats returns a copy of a race that also lists the tests, IDs and lines of others.
func withRepeats(f Finding, repeats []*Finding) Finding {
	var labels []string
	for _, repeat := range repeats {
		f.Runs += repeat.Runs
		f.Race = f.Race.with(repeat.Race)
		labels = append(labels, repeat.ID+" ("+cmp.Or(repeat.Race.FailsAt, repeat.Race.Test)+")")
	}
	if labels != nil {
		f.Notes = append(slices.Clone(f.Notes), "the same cause gives "+strings.Join(labels, ", "))
	}
	return f
}
