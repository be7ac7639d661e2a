package launch

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Build builds the suites that o.Args or o.Command select, and runs none of their tests. The output of go test is printed
// only if it fails. The suites can be run until release is called.
func Build(ctx context.Context, o Options) (_ []*suite.BuiltSuite, release func(), _ error) {
	built, release, err := BuildInSession(ctx, &o)
	if err != nil {
		return nil, nil, err
	}
	return built.Suites, release, nil
}

// A BuiltSession is a session that has built suites in place of running them.
type BuiltSession struct {
	Session *session.TestSession
	// Suites is not empty.
	Suites []*suite.BuiltSuite
	// Total is the result of session.SessionRecords.Total.
	Total session.GoTestRecord
	// Gap says why the user's command may have further suites than these, or is "".
	Gap string
}

// BuildInSession is like Build, and also returns the session.
func BuildInSession(ctx context.Context, o *Options) (_ *BuiltSession, release func(), _ error) {
	p, release, err := begin(ctx, o, session.BuildsOnly)
	if err != nil {
		return nil, nil, err
	}
	built, err := p.build(ctx, o)
	if err != nil {
		release()
		return nil, nil, err
	}
	return built, release, nil
}

func (p *process) build(ctx context.Context, o *Options) (*BuiltSession, error) {
	var output bytes.Buffer
	p.Stdout = &output
	code, err := p.start(ctx, o)
	if err != nil {
		return nil, err
	}
	all, unread := p.session.KeptSuites(session.Suites)
	records := p.session.Records()
	records.Damage = cmp.Or(records.Damage, unread)
	total := records.Total()
	if len(all) == 0 {
		for _, text := range total.Omissions.DescribeTagged(p.session.WorkDir) {
			console.Say(o.Stderr, text)
		}
	}
	hasSuites := len(all)+len(total.OnRealEnvtest)+len(total.Omissions.Tagged)+len(total.Omissions.Simulated) > 0
	mayHaveWorked := o.Command != nil && len(all) > 0 // see gap
	hasFailed := code != 0 && !mayHaveWorked
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case len(all) == 0 && records.Damage != nil:
		return nil, records.Damage
	case !total.Broken && !hasSuites && total.Ordinary > 0: // the command may have failed for lack of their output
		return nil, ErrOnlyOrdinary
	case total.Broken || hasFailed:
		_, _ = output.WriteTo(o.Stderr) // the error below is the one that matters
		return nil, errors.New("the tests do not build, or go test rejects an argument: see above")
	case len(all) == 0:
		return nil, errors.New("expected a package to simulate, found none: name one with the -tags that it needs, and add --simulate if it uses no envtest")
	}
	return &BuiltSession{Session: p.session, Suites: all, Total: total, Gap: p.gap(ctx, records, all, code)}, nil
}

// gap returns the value of BuiltSession.Gap. exitCode is that of the user's command.
func (p *process) gap(ctx context.Context, records *session.SessionRecords, built []*suite.BuiltSuite, exitCode int) string {
	if records.Damage != nil {
		return "a suite may be left out, because a record is damaged: " + records.Damage.Error()
	}
	isMissing := func(dir string) bool {
		return !slices.ContainsFunc(built, func(s *suite.BuiltSuite) bool { return userfile.RealPath(s.Dir) == dir })
	}
	for _, command := range records.Commands {
		if !command.HasEnded {
			return "a suite may be left out, because a go test of the command did not run to its end"
		}
		if i := slices.IndexFunc(command.Planned, isMissing); i >= 0 {
			return "go test has not started the suite " + suite.RelativeTo(p.session.WorkDir, command.Planned[i]) + ": remove -exec from its flags"
		}
	}
	if exitCode == 0 {
		return ""
	}
	// The ginkgo command fails when a suite writes no report. That leaves nothing out if the module has no other suite.
	if slices.ContainsFunc(built, owesGinkgoAReport) && !slices.ContainsFunc(p.lister().SuitesOfModule(ctx, built[0].Dir), isMissing) {
		return ""
	}
	return fmt.Sprintf("the command has ended with exit code %d after %s, so any later suite is left out: a search runs no test "+
		"under the command, so remove the steps that need the tests' output, or name the packages in place of the command",
		exitCode, render.Plural(len(built), "suite"))
}

// owesGinkgoAReport reports whether the ginkgo command expects a report from a binary.
func owesGinkgoAReport(s *suite.BuiltSuite) bool {
	flags := []string{"ginkgo.parallel.host", "ginkgo.json-report", "ginkgo.gojson-report", "ginkgo.junit-report", "ginkgo.teamcity-report", "test.coverprofile"}
	startedByGinkgo := s.Args.Value("ginkgo.seed") != ""
	return startedByGinkgo && slices.ContainsFunc(flags, func(name string) bool { return s.Args.Value(name) != "" })
}

// ErrOnlyOrdinary means that the packages have tests, but no envtest suite, not even behind a build tag.
var ErrOnlyOrdinary = errors.New("expected a package to simulate, found none: a folder or tag named e2e needs --simulate and a pattern without a wildcard, and a folder under realEnvtest is never simulated")
