package histories_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

type spec = map[string]any

// UseOf implements histories.SourceReader.
func (h *host) UseOf(path delta.Path) coverage.FieldUse {
	return coverage.FieldUse{Unread: slices.Contains(h.unread, path.String())}
}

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
		return slices.ContainsFunc(h.runs, func(r run) bool { return r.Oracle == oracle.InputStays && r.Initial[0].Value == false })
	}).wantFailures()
}

func TestIdleFieldsNeedEvidence(t *testing.T) {
	s := withSpec(`color: {type: string}, tint: {type: string, description: Deprecated.}, shade: {type: string}`, "", func(s spec) error {
		clear(s)
		return nil
	})
	h := s.start(t)
	h.unread = []string{"spec.color", "spec.tint"}
	h.finish().wantFailures("the field spec.color of the Shop has no effect")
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
		h := s.start(t).upTo(1)
		h.unread = []string{"spec.color"}
		tracer := histories.NewTracer(h.Subject)
		for !tracer.Done() {
			if err := tracer.Step(t.Context()); err != nil {
				t.Fatal(err)
			}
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
	h := withSpec("tls: {type: object, properties: {enabled: {type: boolean}, motto: {type: string}}}", "", nil).start(t).upTo(1)
	tracer := histories.NewTracer(h.Subject)
	before := tracer.Untraced()
	if err := tracer.Step(t.Context()); err != nil || tracer.Untraced() >= before {
		t.Fatalf("got the error %v, and %d of %d fields left", err, tracer.Untraced(), before)
	}
	if row := tracer.Sorted()[1].Row(); !strings.HasSuffix(row[4], "; tried with spec.tls.enabled: true") {
		t.Errorf("got the row %q, want it to name the switch", row)
	}
}
