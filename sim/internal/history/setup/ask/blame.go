package ask

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// blame returns the read that blocks the sample, or nil. The rules are in the order of their certainty.
func (e *evidence) blame() *suspect {
	return cmp.Or(e.namedMissing(), e.lackingCall(), e.namedPresent(), e.suppliedObject(), e.guarding(), e.preceding(), e.stubbedCall())
}

func (e *evidence) first(matches func(*suspect) bool) *suspect {
	for i := range e.suspects {
		if matches(&e.suspects[i]) {
			return &e.suspects[i]
		}
	}
	return nil
}

// namedMissing returns the read that got nothing and that the operator's error names.
func (e *evidence) namedMissing() *suspect {
	var flags []gocode.Flag
	if e.stage == guess.Exits { // elsewhere, the words of a flag such as --namespace are too common
		flags = e.subject.Operator.MissingFlags(e.failure.Texts)
	}
	return e.first(func(s *suspect) bool {
		isNamed := s.IsNamedIn(e.words) || slices.ContainsFunc(flags, func(f gocode.Flag) bool { return "--"+f.Name == s.Name })
		return s.Missing && s.Name != "" && isNamed && (s.Type != diagnose.Call || s.Stub.Kind != 0)
	})
}

// namedPresent returns the read that got something which the operator's error names. The name of a supplied object is
// enough, unless the sample has the same name.
func (e *evidence) namedPresent() *suspect {
	return e.first(func(s *suspect) bool {
		return !s.Missing && (s.IsNamedIn(e.words) || s.object != nil && !s.installed && s.Name != e.sample.GetName() && e.words[s.Name])
	})
}

// lackingCall returns a call that the operator makes while it reconciles or starts, and that gets no real answer.
func (e *evidence) lackingCall() *suspect {
	processes := diagnose.Processes(e.subject.Operator)
	matters := func(stub run.Advice) bool {
		return stub.Kind != 0 && (e.stage == guess.Exits && len(diagnose.Requests(processes, e.run.Trace, stub)) > 0 || diagnose.Hindered(processes, e.run.Trace, stub))
	}
	if s := e.first(func(s *suspect) bool { return s.Type == diagnose.Call && matters(s.Stub) }); s != nil {
		return s
	}
	for _, g := range e.guesses {
		if matters(g.Stub) {
			s := &suspect{Read: diagnose.Read{Type: diagnose.Call, Name: g.Stub.Subject, Stub: g.Stub}, guess: g.Text}
			if steps := diagnose.Requests(processes, e.run.Trace, g.Stub); len(steps) > 0 && e.run.Trace.Steps[steps[len(steps)-1]].Exchange != nil {
				s.Callers = callstack.ParseAll(e.run.Trace.Steps[steps[len(steps)-1]].Exchange.Callers)
			}
			return s
		}
	}
	return nil
}

// guarding returns the read on which the condition depends that ends every reconcile.
func (e *evidence) guarding() *suspect {
	b := e.exitBlocker()
	if b == nil {
		return nil
	}
	return e.first(func(s *suspect) bool {
		need, traced := s.Need()
		return slices.Contains(b.Needs, need) && (traced || need.Type == coverage.NeedsVariable) && (s.Type != diagnose.Call || s.Stub.Kind != 0)
	})
}

// maxDistance is how many lines after a read the operator may report that the read has failed.
const maxDistance = 8

// preceding returns the read that the operator makes just before the line of its error, in the same function.
func (e *evidence) preceding() *suspect {
	logged := e.failure.Callers
	for _, at := range append([]callstack.Frame{e.site}, logged[:min(len(logged), 2)]...) { // a helper may do the logging
		for line := at.Line; line >= at.Line-maxDistance; line-- { // the operator has got past any earlier read
			if s := e.first(func(s *suspect) bool {
				return (s.Direct || s.Type == diagnose.Object && !s.installed) && slices.ContainsFunc(s.Callers[:min(len(s.Callers), maxFrames)], func(read callstack.Frame) bool {
					return read.File == at.File && read.Declaration() == at.Declaration() && read.Line == line
				})
			}); s != nil {
				return s
			}
		}
	}
	return nil
}

// stubbedCall returns the last call that a stub or a fake application of the user's has answered.
func (e *evidence) stubbedCall() *suspect {
	return e.first(func(s *suspect) bool { return s.Type == diagnose.Call && s.line > 0 })
}

// suppliedObject returns the object that was guessed or answered, and whose kind or one of whose keys the error names.
func (e *evidence) suppliedObject() *suspect {
	return e.first(func(s *suspect) bool {
		if s.object == nil || s.guess == "" && s.line == 0 {
			return false
		}
		anyOfKind := diagnose.Read{Type: diagnose.Object, Kind: s.Kind}
		return anyOfKind.IsNamedIn(e.words) || s.object.HoldsData() && slices.ContainsFunc(slices.Collect(maps.Keys(s.object.Data())), func(key string) bool { return e.words[key] })
	})
}
