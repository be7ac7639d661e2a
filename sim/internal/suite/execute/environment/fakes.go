package environment

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// ParseFakes reads a list like that of a scenario: names of fakes, "cluster", and "-NAME" to remove an earlier one.
func ParseFakes(list []string) (suite.Fakes, error) {
	var f suite.Fakes
	all := cluster.Fakes()
	for _, entry := range list {
		name, removes := strings.CutPrefix(entry, "-")
		switch i := slices.IndexFunc(all, func(d fakekit.Definition) bool { return d.Name == name }); {
		case entry == run.WholeCluster:
			f.Names = append(f.Names, WorkingCluster().Names...)
			f.HasObjects = true
		case i < 0:
			return suite.Fakes{}, fmt.Errorf("expected %s or one of %s, found %q", run.WholeCluster, strings.Join(cluster.Names(all), ", "), entry)
		case removes && !slices.Contains(f.Names, name):
			return suite.Fakes{}, fmt.Errorf("expected %q to follow a list that has %s, such as %s,%s", entry, name, run.WholeCluster, entry)
		case removes:
			f.Names = slices.DeleteFunc(f.Names, func(listed string) bool { return listed == name })
		default:
			f.Names = slices.Concat(f.Names, []string{name}, all[i].Brings)
		}
	}
	return f, nil
}

// WorkingCluster returns the fakes that "cluster" stands for.
func WorkingCluster() suite.Fakes {
	names, _ := cluster.Working()
	return suite.Fakes{Names: names, HasObjects: true}
}

// Definitions returns the components that some fakes name.
func Definitions(f suite.Fakes) []fakekit.Definition {
	return slices.DeleteFunc(cluster.Fakes(), func(d fakekit.Definition) bool { return !slices.Contains(f.Names, d.Name) })
}
