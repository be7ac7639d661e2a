package racefile

import "slices"

// minFolded is the number of equal rows from which only the first and the last are shown.
const minFolded = 4

// fold removes polling: the rows that repeat while no object and no cache changes.
func fold(rows []*Row) []*Row {
	type poll struct{ name, outcome, code string }
	equal, folded := map[poll][]*Row{}, map[*Row]bool{}
	endQuiet := func() {
		for _, all := range equal {
			if len(all) >= minFolded {
				all[0].repeats = len(all) - 2
				for _, r := range all[1 : len(all)-1] {
					folded[r] = true
				}
			}
		}
		clear(equal)
	}
	for _, r := range rows {
		if r.Operation == nil || r.Operation.IsEvent() || len(r.Changes) > 0 || r.Fault() != "" {
			endQuiet()
			continue
		}
		key := poll{r.Point.Name(), r.Outcome, lines(r.Stack())}
		equal[key] = append(equal[key], r)
		if r.Side != 0 {
			endQuiet()
		}
	}
	endQuiet()
	return slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool { return folded[r] })
}
