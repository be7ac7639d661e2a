package discover

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// featureDeclaration matches the declaration of a Kubernetes-style feature gate.
var featureDeclaration = regexp.MustCompile(`\bFeature\s*=\s*"(\w+)"`)

const gatesFlag = "--feature-gates"

// enableFeatures turns on the feature gates that are named after the kind of a sample. New kinds
// often start behind a gate that is off by default, and then no controller watches them.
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

// fillFeatureValues completes the gates that have no value, as in "Gears=,Wheels=false" from a
// chart without that value. A program would reject them. A gate becomes true if it is named after
// the kind of a sample.
func (o *Operator) fillFeatureValues(features string) string {
	all := strings.Split(features, ",")
	for i, feature := range all {
		if name, unset := strings.CutSuffix(feature, "="); unset {
			all[i] += strconv.FormatBool(slices.ContainsFunc(o.Samples, func(s Sample) bool { return isGateOf(name, s.GetKind()) }))
		}
	}
	return strings.Join(all, ",")
}

func isGateOf(name, kind string) bool {
	return slices.ContainsFunc([]string{"", "s", "API", "Controller"}, func(ending string) bool { return strings.EqualFold(name, kind+ending) })
}

// withGate enables a feature gate in args, unless they set it already. If args have no
// --feature-gates, it adds the flag only if hasFlag reports that the program accepts it.
func withGate(args []string, name string, hasFlag bool) []string {
	i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, gatesFlag) })
	switch {
	case i < 0 && hasFlag:
		return append(slices.Clone(args), gatesFlag+"="+name+"=true")
	case i < 0:
		return args
	case args[i] == gatesFlag:
		i++ // the value is the next argument
	}
	if i == len(args) || regexp.MustCompile(`\b`+name+`=`).MatchString(args[i]) {
		return args
	}
	args = slices.Clone(args)
	args[i] = strings.TrimSuffix(args[i], ",") + "," + name + "=true"
	return args
}
