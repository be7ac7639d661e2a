package discover

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// featureDeclaration matches the declaration of a Kubernetes-style feature gate.
var featureDeclaration = regexp.MustCompile(`\bFeature\s*=\s*"(\w+)"`)

const gatesFlag = "--feature-gates"

// enableFeatures turns on the feature gates that are named after the kind of a sample. New kinds
// often start behind a gate that is off by default, and then no controller watches them.
func (code *goCode) enableFeatures(pod *lockstep.Pod, samples []Sample) {
	for i, arg := range pod.Args {
		if strings.HasPrefix(arg, gatesFlag+"=") {
			pod.Args[i] = gatesFlag + "=" + fillFeatureValues(samples, strings.TrimPrefix(arg, gatesFlag+"="))
		}
	}
	for name, value := range pod.Env {
		if strings.HasSuffix(name, "FEATURE_GATES") {
			pod.Env[name] = fillFeatureValues(samples, value)
		}
	}
	for _, sample := range samples {
		for _, name := range code.featureGates {
			if isGateOf(name, sample.GetKind()) {
				pod.Args = withGate(pod.Args, name, code.hasGatesFlag)
			}
		}
	}
}

// fillFeatureValues completes the gates that have no value, as in "Gears=,Wheels=false" from a
// chart without that value. A program would reject them. A gate becomes true if it is named after
// the kind of a sample.
func fillFeatureValues(samples []Sample, features string) string {
	all := strings.Split(features, ",")
	for i, feature := range all {
		if name, unset := strings.CutSuffix(feature, "="); unset {
			all[i] += strconv.FormatBool(slices.ContainsFunc(samples, func(s Sample) bool { return isGateOf(name, s.GetKind()) }))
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
