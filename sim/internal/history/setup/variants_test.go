package setup

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/replies"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

var dbPods = scenario.Target{Match: "app=db", Port: 80}

// newInquiry returns an inquiry in which each path has a fixed reply, and then some that depend on the pods.
func newInquiry(t *testing.T, out *strings.Builder, variants int, paths ...string) *inquiry {
	subject := loggedSubject(t, out)
	q := &inquiry{chooser: &Chooser{Log: subject.Log, Subject: subject, Scope: stop.NewScope(t.Context())}, scenario: &history.Scenario{Sample: &discover.Sample{}}}
	for _, path := range paths {
		one := &question{
			advice: run.Advice{Kind: run.UnansweredHost, Subject: "db-*.db", Pods: dbPods}, route: run.Route{Keyword: "get", Target: path},
			replies: []replies.Reply{{Answer: "fixed"}}, tried: map[int]bool{},
		}
		for range variants {
			one.replies = append(one.replies, replies.Reply{Answer: map[string]any{"role": "${pod == peers[0] ? 'a' : 'b'}"}, PerPod: true})
		}
		q.questions = append(q.questions, one)
	}
	return q
}

func TestRepliesOfTheSamePodsAreWrittenAsOneApplication(t *testing.T) {
	q := newInquiry(t, new(strings.Builder), 1, "/role", "/members", "/health")
	q.questions[0].chosen, q.questions[1].chosen = 1, 1
	q.apply()
	s := &Stubs{Log: q.chooser.Log, Subject: q.chooser.Subject, Write: true}
	if err := s.Report(); err != nil {
		t.Fatal(err)
	}
	written, err := project.Load(s.file(), packs.Simulator().Catalog())
	if err != nil {
		t.Fatal(err)
	}
	if all := written.Applications; len(all) != 1 || all[0].Target != dbPods || len(all[0].Routes) != 2 || len(written.Systems) != 1 {
		t.Errorf("want one application with two routes and one system, found %+v and %+v", all, written.Systems)
	}
	if q.chooser.Subject.Project = written; q.mayFake(dbPods) || !q.mayFake(scenario.Target{Match: "app=db", Port: 81}) {
		t.Error("want a derived application only at a port where the project has none")
	}
}

func TestVariantsThatNeverHelpAreBoundedAndNamed(t *testing.T) {
	var out strings.Builder
	q := newInquiry(t, &out, 20, "/role", "/members")
	broken := &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) { // the derived application fails
		r.Result.Status = run.Hung
		r.Result.Advice = []run.Advice{{Kind: run.BrokenApplication, Subject: derivedApplication, Names: []string{"no such key"}}}
	}}
	q.chooser.Loader = &Loader{scripted: func(*history.Scenario) loop.World { return broken }}
	looptest.Do(t, 1, func(task *loop.T) {
		q.task = task
		_, err := q.improve(Attempt{}, q.questions)
		task.Check(err)
	})
	runs := len(broken.Begun())
	if runs != maxAnswerRuns || q.questions[0].chosen != 0 || q.questions[1].chosen != 0 {
		t.Errorf("want %d runs and the first replies, found %d runs and %d, %d", maxAnswerRuns, runs, q.questions[0].chosen, q.questions[1].chosen)
	}
	q.reportUnsteady("the Store")
	for _, want := range []string{"with none of the derived replies", "get: /members from db-*.db: 2 of 21 replies were tried", "no such key"} {
		if strings.Count(out.String(), want) != 1 {
			t.Errorf("want %q once, got\n%s", want, &out)
		}
	}
}
