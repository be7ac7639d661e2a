package main

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
)

const coverageExitCodes = `
It also exits with 1 if coverage is below --min-coverage, and without that flag with 3 if no
kind, or not each kind of --kind, was exercised. It exits with 3 if the upgrade of
--upgrade-from was not tested. See docs/reference/formats.md#coverage.`

// coverageFlags adds the flags of try that concern coverage and what blocks it.
func coverageFlags(f *pflag.FlagSet, o *pipeline.Options) {
	f.StringVar(&o.Cover.Profile, "coverprofile", "", "write the statements that ran to this file, for go tool cover")
	percentFlag(f, "min-coverage", "fail unless this `percent` of the reconcilers' statements ran", func(percent float64) { o.Cover.Minimum = &percent })
	f.BoolVar(&o.Write, "write", false, "add the stubs that the operator needs to vmreplay.yaml, and store the other guesses in vmreplay.guesses.yaml")
}

// percentFlag adds a flag that takes a percentage, with or without its sign.
func percentFlag(f *pflag.FlagSet, name, usage string, set func(float64)) {
	f.Func(name, usage, func(text string) error {
		percent, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
		if err != nil || !(percent >= 0 && percent <= 100) { // NaN fails both comparisons
			return errors.New("expected a percentage from 0 to 100")
		}
		set(percent)
		return nil
	})
}
