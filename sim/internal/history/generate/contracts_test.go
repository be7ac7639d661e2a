package generate_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

type spec = map[string]any

// withSpec returns a setting whose operator passes each spec through a function.
func withSpec(properties, sample string, prepare func(spec) error) setting {
	return setting{operator: operator{prepare: prepare}, schema: "{type: object, properties: {" + properties + "}}", spec: sample, seed: 1}
}

func failIf(fails func(spec) bool) func(spec) error {
	return func(s spec) error {
		if fails(s) {
			return errors.New("cannot go on")
		}
		return nil
	}
}

func TestAdmittedFormsNeedAControl(t *testing.T) {
	const tls = "tls: {type: object, properties: {issuer: {type: string}}}"
	for _, test := range []struct {
		name, properties, sample string
		fails                    func(spec) bool
		want                     []string
	}{
		{
			"an optional field of a block", tls, "", func(s spec) bool { return s["tls"] != nil && jsonobj.String(s, "tls", "issuer") == "" },
			[]string{"the Shop with spec.tls but without spec.tls.issuer is admitted, but never works"},
		},
		{"no form of the block works", tls, "", func(s spec) bool { return s["tls"] != nil }, nil},
		{
			"an optional field of the sample", "motto: {type: string}", "motto: hello", func(s spec) bool { return s["motto"] == nil },
			[]string{"the Shop without the optional field spec.motto is admitted, but never works"},
		},
		{
			"equal bounds", "minAge: {type: integer}, maxAge: {type: integer}", "", func(s spec) bool { return s["minAge"] != nil && s["minAge"] == s["maxAge"] },
			[]string{"the Shop whose spec.minAge equals spec.maxAge is admitted, but never works"},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			withSpec(test.properties, test.sample, failIf(test.fails)).start(t).finish().wantFailures(test.want...)
		})
	}
}

func TestZerosAreSetAtCreation(t *testing.T) {
	h := withSpec("open: {type: boolean, default: true}", "", nil).start(t)
	h.until(func() bool {
		return slices.ContainsFunc(h.runs, func(r fakeRun) bool { return r.Oracle == "input-stays" && r.Initial[0].Value == false })
	}).wantFailures()
}

func TestIdleFieldsNeedEvidence(t *testing.T) {
	s := withSpec(`color: {type: string}, tint: {type: string, description: Deprecated.}, shade: {type: string}`, "", func(s spec) error {
		clear(s)
		return nil
	})
	h := s.start(t)
	h.unread = []string{"spec.color", "spec.tint"}
	h.finish().wantFailures("the field spec.color of the Shop has no effect", "the field spec.tint of the Shop has no effect")
	for _, f := range h.failures { // a description only makes the finding doubtful
		if isExcused := f.Excuse.Needs != ""; isExcused != strings.Contains(f.Cause.Why, "spec.tint") {
			t.Errorf("%s: got the excuse %q, want one only for the deprecated field", f.Cause.Why, f.Excuse.Needs)
		}
	}
}

// The source alone shows such a field, so its history is urgent. Only the first pass over the fields goes on beside it.
func TestUnreadFieldsComeBeforeTheActions(t *testing.T) {
	h := withSpec("color: {type: string}", "", nil).start(t)
	h.unread = []string{"spec.color"}
	h.until(func() bool {
		return slices.ContainsFunc(h.runs, func(r fakeRun) bool { return r.Oracle == "fields-have-effect" && slices.Equal(r.Paths(), h.unread) })
	})
	if actions := h.actionRuns(); len(actions) == 0 || slices.Max(actions) >= 0 {
		t.Errorf("got the runs %q, want the edit of spec.color before any action", h.ids())
	}
}

// Two blocks may have the same Go type, whose field then lacks its effect in both.
func TestUnreadDeclarationIsOneFailure(t *testing.T) {
	h := withSpec("color: {type: string}, tint: {type: string}", "", func(s spec) error {
		clear(s)
		return nil
	}).start(t)
	h.UseOf = func(path delta.Path) coverage.FieldUse {
		return coverage.FieldUse{Unread: path[0].Key == "spec", Declared: coverage.Position{File: "types.go", Line: 7}}
	}
	h.until(func() bool { return h.repeated > 0 }).wantFailures("the field spec.color of the Shop has no effect")
	if f := h.failures[0]; f.Mark.File != "types.go" || f.Mark.Line != 7 || f.Conduct == "" || !slices.Equal(f.Fields, []string{"spec.tint"}) {
		t.Errorf("got %+v with the fields %q, want the declaration marked and explained, and spec.tint listed", f.Claim, f.Fields)
	}
}

func TestMixedUpFields(t *testing.T) {
	const hosts = "readHost: {type: string}, writeHost: {type: string}"
	for want, s := range map[string]setting{
		"the value of spec.readHost is used in place of spec.writeHost of the Shop": withSpec(hosts, "", func(s spec) error {
			s["writeHost"] = s["readHost"]
			return nil
		}),
		"the values of spec.readHost and spec.writeHost of the Shop are swapped": withSpec(hosts, "", func(s spec) error {
			s["readHost"], s["writeHost"] = s["writeHost"], s["readHost"]
			return nil
		}),
		"only the first item of spec.mirrors of the Shop counts": withSpec("mirrors: {type: array, items: {type: string}}", "", func(s spec) error {
			if mirrors, _ := s["mirrors"].([]any); len(mirrors) > 1 {
				s["mirrors"] = mirrors[:1]
			}
			return nil
		}),
	} {
		s.start(t).finish().wantFailures(want)
	}
}

func TestTracer(t *testing.T) {
	s := withSpec(`motto: {type: string}, seed: {type: string}, color: {type: string}, shade: {type: string},
      extra: {type: object, x-kubernetes-preserve-unknown-fields: true}`, "", func(s spec) error {
		delete(s, "color")
		delete(s, "shade")
		return nil
	})
	s.forgets = []string{"seed"}
	trace := func() (rows []string) {
		h := s.start(t)
		h.unread = []string{"spec.color"}
		var tracer *generate.Tracer
		h.do(t.Context(), func(task *loop.T) {
			h.campaign.Create(task, 1)
			tracer = generate.Trace(h.SampleSearch)
		})
		if n := tracer.Untraced(); n > 0 {
			t.Errorf("got %d untraced fields, want none", n)
		}
		for _, f := range tracer.Sorted() {
			rows = append(rows, strings.Join(f.Row(), " | "))
		}
		return rows
	}
	want := []string{
		"spec.color | - | - | - | nowhere: no code reads it",
		"spec.extra | - | - | - | unknown: neither the schema nor an example describes its content",
		"spec.motto | applied | no | yes | ConfigMap shop data.motto",
		"spec.seed | not applied | - | - | ConfigMap shop data.seed",
		"spec.shade | - | - | - | unknown: it changed nothing here",
	}
	got := trace()
	if diff := cmp.Diff(want, got[:min(len(got), len(want))]); diff != "" || !slices.Equal(got, trace()) {
		t.Errorf("want the same map twice (-want +got):\n%s", diff)
	}
	for _, row := range got[min(len(got), len(want)):] { // the labels and annotations, which the operator ignores
		if !strings.HasSuffix(row, "unknown: it changed nothing here") {
			t.Errorf("got the row %q, want no effect", row)
		}
	}
}

func TestTracerNamesSiblings(t *testing.T) {
	h := withSpec("tls: {type: object, properties: {enabled: {type: boolean}, motto: {type: string}}}", "", nil).start(t)
	var tracer *generate.Tracer
	h.do(t.Context(), func(task *loop.T) {
		h.campaign.Create(task, 1)
		tracer = generate.Trace(h.SampleSearch)
		before := tracer.Untraced()
		h.await(task, func() bool { return tracer.Untraced() < before })
		task.Stop()
	})
	if row := tracer.Sorted()[1].Row(); !strings.HasSuffix(row[4], "; tried with spec.tls.enabled: true") {
		t.Errorf("got the row %q, want it to name the switch", row)
	}
}
