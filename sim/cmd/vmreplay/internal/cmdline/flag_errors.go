package cmdline

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// valuesOfType says what a flag of one of pflag's types expects. A flag of another type has its own error.
var valuesOfType = map[string]string{
	"int": "a whole number", "int64": "a whole number", "uint64": "a whole number of at least 0", "float64": "a number",
	"bool": "true or false", "duration": "a duration with a unit, such as 90s or 5m",
}

// ExplainFlagError rewrites an error of the flag parser so that it says what was expected, and what to do.
func ExplainFlagError(c *cobra.Command, err error) error {
	help := "see " + c.CommandPath() + " --help"
	if invalid, is := errors.AsType[*pflag.InvalidValueError](err); is {
		flag := invalid.GetFlag()
		if expected := valuesOfType[flag.Value.Type()]; expected != "" {
			return fmt.Errorf("--%s: expected %s, found %q", flag.Name, expected, invalid.GetValue())
		}
		return err
	}
	if missing, is := errors.AsType[*pflag.ValueRequiredError](err); is {
		return fmt.Errorf("--%s: expected a value, found none: %s", missing.GetFlag().Name, help)
	}
	if unknown, is := errors.AsType[*pflag.NotExistError](err); is && unknown.GetSpecifiedShortnames() == "" {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				names = append(names, f.Name)
			}
		})
		if near := nearest.Word(unknown.GetSpecifiedName(), names); near != "" {
			return fmt.Errorf("%w (did you mean --%s?)", err, near)
		}
	}
	return fmt.Errorf("%w: %s", err, help)
}
