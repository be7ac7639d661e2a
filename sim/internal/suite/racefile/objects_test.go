package racefile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A scriptedCluster records writes for a test that runs from 10s until it fails at 1000s.
type scriptedCluster struct {
	statetest.ObjectStore
	trace engine.Trace
	test  *suite.TestRun
}

func newScriptedTest() *suite.TestRun {
	return &suite.TestRun{Test: wire.Test{Name: "TestOne"}, Start: 10 * time.Second, End: 1000 * time.Second, Failure: &wire.FailedAssertion{}}
}

// step adds a write that is no operation of the test. Its line has the number of its second.
func (c *scriptedCluster) step(second int, actor string, change engine.Change) *engine.Step {
	point := engine.Point{Process: actor, Verb: "update", Kind: change.Ref.Kind, N: len(c.trace.Steps) + 1}
	exchange := &engine.Exchange{Callers: []string{fmt.Sprint("a.go:", second)}}
	c.trace.Steps = append(c.trace.Steps, engine.Step{Point: point, At: time.Duration(second) * time.Second, Changes: []engine.Change{change}, Exchange: exchange, Worker: "web default/a"})
	return &c.trace.Steps[len(c.trace.Steps)-1]
}

// operation adds a write of the test, or of a controller for the test.
func (c *scriptedCluster) operation(second int, actor string, change engine.Change) {
	s := c.step(second, actor, change)
	c.test.Trace = &c.trace
	c.test.Operations = append(c.test.Operations, &suite.Operation{
		Point: s.Point, Step: s.Point, Cluster: &c.trace, Object: change.Ref, Origin: &wire.Origin{Actor: actor}, At: s.At, Changes: s.Changes,
	})
}

func viewOf(test *suite.TestRun) *View {
	return ViewOfTest(&suite.BuiltSuite{}, &suite.SuiteResult{Tests: []*suite.TestRun{test}}, test)
}

func expectObjects(t *testing.T, v *View, selector, at, want string) {
	t.Helper()
	var b strings.Builder
	if err := v.PrintObjects(&b, objectlog.ObjectQuery{Selectors: []string{selector}, At: at}); err != nil {
		b.WriteString("error: " + err.Error())
	}
	if !regexp.MustCompile("(?s)" + want).MatchString(b.String()) {
		t.Errorf("%s at %q: want %s, got\n%s", selector, at, want, &b)
	}
}

func TestObjectsIncludeTheSetUpAndEndWithTheFailure(t *testing.T) {
	c := scriptedCluster{test: newScriptedTest()}
	c.step(1, wire.ActorTest, c.Write(t, "CustomResourceDefinition", "sites", "spec: {names: {kind: Site, plural: sites, shortNames: [st]}}"))
	c.step(2, wire.ActorTest, c.Write(t, "Site", "a", "size: 1"))
	c.step(3, wire.ActorTest, c.Write(t, "Site", "a", "size: 2"))
	c.operation(11, wire.ActorController, c.Write(t, "Site", "a", "size: 3"))
	c.step(11, wire.ActorTest, c.Write(t, "Site", "a", "size: 4"))
	c.step(1001, wire.ActorTest, c.Delete("Site", "a"))
	v := viewOf(c.test)
	expectObjects(t, v, "st", "1", `size: 2\n# Revisions:\n#   3s, before this test: changed by test at a.go:3\n`)
	expectObjects(t, v, "sites", "2", `size: 3\n.*11s, step 2: changed by controller web at a.go:11\n#     size: 2 -> 3\n\z`)
	expectObjects(t, v, "Site a", "", `size: 4\n.*11s, outside this test: changed by test`)
	expectObjects(t, v, "Site", "5s", `error: --at: expected a time from 10s`)
	expectObjects(t, v, "cm", "", `error: .*never has an object of the kind ConfigMap`)
	expectObjects(t, viewOf(newScriptedTest()), "cm", "", `error: .*the test sends no request to a cluster`)
}

func TestTwoClustersKeepTheirOwnObjects(t *testing.T) {
	test := newScriptedTest()
	for i, name := range []string{"east", "west"} {
		c := &scriptedCluster{test: test}
		c.UID = name
		c.operation(11+i, wire.ActorTest, c.Write(t, "Pod", "a", "region: "+name))
	}
	v := viewOf(test)
	expectObjects(t, v, "Pod", "", `\A# Pod default/a in cluster 1 .*region: east.*\n---\n# Pod default/a in cluster 2 .*region: west`)
	run := v.PageRun()
	if clusters := run.Evidence.Objects().Clusters; clusters[1] != 1 || clusters[2] != 2 || len(run.Record.Blobs) != 2 {
		t.Errorf("want a revision in each cluster, got the clusters %v and %s", clusters, run.Record.Blobs)
	}
}

// longTest has a write in each second. From the second parting on, its writes are the controller's.
func longTest(t *testing.T, parting int) *View {
	c := scriptedCluster{test: newScriptedTest()}
	for second := 11; second < 1000; second++ {
		actor := wire.ActorTest
		if second >= parting {
			actor = wire.ActorController
		}
		c.operation(second, actor, c.Write(t, "Pod", "a", fmt.Sprint("size: ", second)))
	}
	return viewOf(c.test)
}

func TestThePageOfALongTestKeepsItsEndsAndSaysWhatIsMissing(t *testing.T) {
	v := longTest(t, 1000)
	if all := keptRows(v.Rows, nil, maxPageBytes); len(all) != len(v.Rows) {
		t.Fatalf("the usual limit keeps %d of %d rows", len(all), len(v.Rows))
	}
	kept := keptRows(v.Rows, []int{500}, 100*rowBytes)
	if len(kept) > 100 || kept[0] != 0 || !slices.Contains(kept, 500) || kept[len(kept)-1] != len(v.Rows)-1 {
		t.Fatalf("want at most 100 rows with the first, the marked and the last one, got %d", kept)
	}
	run := v.pageRun(kept)
	objects := run.Evidence.Objects()
	if objects.LeftOutSteps != len(v.Rows)-len(kept) || len(objects.Unlisted) != 2 {
		t.Fatalf("got %d steps left out and %d writes for the two gaps", objects.LeftOutSteps, len(objects.Unlisted))
	}
	if remark := run.Record.Steps[objects.Unlisted[0].Position-1].Remark; !strings.HasPrefix(remark, "the page leaves out the next") {
		t.Errorf("the step before a gap has the remark %q", remark)
	}
}

func TestTwoLongRunsKeepTheSameRowsUntilTheyPart(t *testing.T) {
	const parting = 490 // the row of the second 500
	found, reference := keptOfBoth(longTest(t, 500).Rows, longTest(t, 1000).Rows, 100*rowBytes)
	n := slices.Index(found, parting) + 1
	if n == 0 || len(reference) < n || !slices.Equal(found[:n], reference[:n]) {
		t.Errorf("want the same rows up to row %d, got\n%d\n%d", parting, found, reference)
	}
}
