package discover

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// gate is how programs with Kubernetes' feature gates define one.
var featureDeclaration = regexp.MustCompile(`\bFeature\s*=\s*"(\w+)"`)

const gatesFlag = "--feature-gates"

// enable turns on the features that are named like a kind with an example. Without them, no
// controller looks at it: new kinds begin their life as features that are off.
func (o *Operator) enableFeatures(repo *repository) {
	for i, arg := range o.Pod.Args {
		if strings.HasPrefix(arg, gatesFlag+"=") {
			o.Pod.Args[i] = gatesFlag + "=" + o.fillFeatureValues(strings.TrimPrefix(arg, gatesFlag+"="))
		}
	}
	for name, value := range o.Pod.Env {
		if strings.HasSuffix(name, "FEATURE_GATES") {
			o.Pod.Env[name] = o.fillFeatureValues(value)
		}
	}
	for _, sample := range o.Samples {
		for _, name := range repo.featureGates {
			if isGateOf(name, sample.GetKind()) {
				o.Pod.Args = withGate(o.Pod.Args, name, repo.hasGatesFlag)
			}
		}
	}
}

// decide says whether features are on that an installation leaves to who installs it, as a chart
// without a value for them does: "Gears=,Wheels=false". No program takes that as it is.
func (o *Operator) fillFeatureValues(features string) string {
	all := strings.Split(features, ",")
	for i, feature := range all {
		if name, open := strings.CutSuffix(feature, "="); open {
			all[i] += strconv.FormatBool(slices.ContainsFunc(o.Samples, func(s Sample) bool { return isGateOf(name, s.GetKind()) }))
		}
	}
	return strings.Join(all, ",")
}

func isGateOf(name, kind string) bool {
	return slices.ContainsFunc([]string{"", "s", "API", "Controller"}, func(ending string) bool { return strings.EqualFold(name, kind+ending) })
}

// withGate adds a feature to the arguments, unless they decide on it. known says that the
// program takes them although no argument has one.
func withGate(args []string, name string, known bool) []string {
	i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, gatesFlag) })
	switch {
	case i < 0 && known:
		return append(slices.Clone(args), gatesFlag+"="+name+"=true")
	case i < 0:
		return args
	case args[i] == gatesFlag:
		i++ // the next argument has them
	}
	if i == len(args) || regexp.MustCompile(`\b`+name+`=`).MatchString(args[i]) {
		return args
	}
	args = slices.Clone(args)
	args[i] = strings.TrimSuffix(args[i], ",") + "," + name + "=true"
	return args
}
