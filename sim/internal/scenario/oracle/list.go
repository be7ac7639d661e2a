package oracle

import "slices"

// oracles lists the oracles, the most specific first. If two oracles see the same difference, the earlier one reports it.
var oracles []Oracle

// A declaration cannot hold the list, because the checks of some oracles consult it.
func init() {
	oracles = []Oracle{
		cleansUpOracle,
		recoversOracle,
		repairsOracle,
		pathIndependentOracle,
		restartChangesNothingOracle,
		inputStaysOracle,
		leavesOthersAloneOracle,
		laterWorkFollowsOracle,
		statusIsTrueOracle,
		admittedWorksOracle,
		fieldsHaveEffectOracle,
		zeroArrivesOracle,
		requestsAreValidOracle,
		finishedWorkStaysOracle,
		ticksGiveWorkOracle,
		referencedValuesArriveOracle,
		respectsOwnersOracle,
	}
}

// named returns the oracle with a name, or the zero value for the name of any other check.
func named(name string) Oracle {
	if i := slices.IndexFunc(oracles, func(d Oracle) bool { return d.Name == name }); i >= 0 {
		return oracles[i]
	}
	return Oracle{}
}
