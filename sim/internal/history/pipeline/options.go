package pipeline

import (
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// Options configure one invocation.
type Options struct {
	// Dir is the operator's repository, or the folder of its main package.
	Dir    string
	Choice discover.Options
	// Scenarios, if not empty, are the names of the only scenarios to search.
	Scenarios []string
	// Keep is the folder in which generated scenarios and findings are saved, or "".
	Keep string
	// RBAC is RBACAuto, RBACOn or RBACOff; "" means RBACAuto.
	RBAC string
	// UnusedPermissions makes try list the permissions of the roles that no run used.
	UnusedPermissions bool
	Cover             CoverageOptions
	Upgrade           UpgradeOptions
	// Write makes try add the stubs that it proposes to the project file.
	Write bool
	// Search holds the budget, the baseline and the other settings that try shares with explore.
	// The caller has prepared it.
	Search *explore.Session
	// BuildProgress receives messages about slow builds. It may be nil.
	BuildProgress io.Writer
	// OnNotice is called for each step, and OnFinding with the text of each finding as it is found.
	OnNotice  func(render.Notice)
	OnFinding func(text string)
}

// CoverageOptions say what a command does with the coverage that it measures.
type CoverageOptions struct {
	// Profile is the file to which a Go cover profile is written, or "".
	Profile string
	// Minimum is the percentage of reconcile statements that must run, or nil. If it is set, it replaces
	// the rule that some kind must be exercised.
	Minimum *float64
}

// Check verifies before the search that the profile can be written.
func (o *CoverageOptions) Check() error {
	if o.Profile == "" {
		return nil
	}
	if err := wholefile.Check(o.Profile); err != nil {
		return fmt.Errorf("--coverprofile: %w", err)
	}
	return nil
}

// NoUpgrade is the value of UpgradeOptions.From that tests no upgrade.
const NoUpgrade = "none"

// UpgradeOptions say which upgrades are tested.
type UpgradeOptions struct {
	// From is the git revision that the operator takes over from, or NoUpgrade. For try, "" means the last
	// release if there is one, and for diff the merge base with the default branch.
	From string
	// Rollback also lets that revision take over again.
	Rollback bool
}

// command returns the command that repeats the search in another checkout.
func (o *Options) command() triage.Command {
	flag := func(name, value, usual string) string {
		if value == usual {
			return ""
		}
		return scenariofiles.ShellArgs([]string{name, value})
	}
	c := triage.Command{Start: "vmreplay try", DefaultBudget: campaign.DefaultBudget}
	if dir := userfile.Relative(o.Dir); o.Dir != "" && dir != "." && !filepath.IsAbs(dir) {
		c.Start += scenariofiles.ShellArgs([]string{dir})
	}
	c.Start += scenariofiles.ShellArgs(o.ChoiceArgs()) + flag("--scenario", strings.Join(o.Scenarios, ","), "") +
		flag("--seed", strconv.FormatUint(max(o.Search.Seed, 1), 10), "1")
	if budget := o.Search.Options.Budget; budget == explore.Unlimited {
		c.LeastBudget = campaign.QuickBudget
	} else {
		c.Start += flag("--budget", strconv.Itoa(budget), strconv.Itoa(campaign.DefaultBudget))
	}
	c.End = flag("--histories", strconv.Itoa(o.Search.Histories), strconv.Itoa(campaign.HistoriesByBudget)) + scenariofiles.ShellArgs(o.OperatorArgs())
	return c
}

// ChoiceArgs returns the flags with which the user has corrected discovery.
func (o *Options) ChoiceArgs() (args []string) {
	for _, flag := range [][2]string{
		{"--main", o.Choice.Main}, {"--deployment", o.Choice.Deployment}, {"--installation", o.Choice.Installation},
		{"--kind", strings.Join(o.Choice.Kinds, ",")}, {"--rbac", strings.TrimPrefix(o.RBAC, setup.RBACAuto)},
	} {
		if flag[1] != "" {
			args = append(args, flag[:]...)
		}
	}
	return args
}

// OperatorArgs returns the end of a command line that passes the user's arguments to the operator.
func (o *Options) OperatorArgs() []string {
	if len(o.Choice.Args) == 0 {
		return nil
	}
	return append([]string{"--"}, o.Choice.Args...)
}

// Settings returns the options that decide which runs a search makes.
func (o *Options) Settings() shard.SearchFlags {
	return shard.SearchFlags{
		Seed: max(o.Search.Seed, 1), Budget: o.Search.Options.Budget, Histories: o.Search.Histories,
		Choice: o.BundleChoice(), UnusedPermissions: o.UnusedPermissions,
	}
}

// AdoptSettings gives o the settings of a sharded search.
func (o *Options) AdoptSettings(s *shard.SearchFlags) {
	o.Search.Seed, o.Search.Options.Budget, o.Search.Histories, o.UnusedPermissions = s.Seed, s.Budget, s.Histories, s.UnusedPermissions
	o.adoptChoice(&s.Choice)
}
