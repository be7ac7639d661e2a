package setup

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Setups prepares the operator for the scenarios that have given.operator.
type Setups struct{ Chooser *Chooser }

// Kinds returns the kinds that given.operator can name.
func (ss Setups) Kinds() (all []string) {
	o := ss.Chooser.Subject.Operator
	for i := range o.Samples {
		if kind := o.Samples[i].GetKind(); !slices.Contains(all, kind) { // several groups may have the kind
			all = append(all, kind)
		}
	}
	for _, d := range o.CRDs {
		if kind, _, _ := unstructured.NestedString(d.Object, "spec", "names", "kind"); !slices.Contains(all, kind) {
			all = append(all, kind)
		}
	}
	return all
}

// Spelling returns the one of Kinds that differs from kind at most in case, or "".
func (ss Setups) Spelling(kind string) string {
	for _, known := range ss.Kinds() {
		if strings.EqualFold(known, kind) {
			return known
		}
	}
	return ""
}

// Sample returns the sample of a kind, or nil.
func (ss Setups) Sample(kind string) *discover.Sample {
	all := ss.Chooser.Subject.Operator.Samples
	if i := slices.IndexFunc(all, func(s discover.Sample) bool { return strings.EqualFold(s.GetKind(), kind) }); i >= 0 {
		return &all[i]
	}
	return nil
}

// Probe returns the sample whose runs show what the operator needs for a kind, or nil. For a kind without a sample, any other
// at least gets the operator started.
func (ss Setups) Probe(kind string) *discover.Sample {
	if all := ss.Chooser.Subject.Operator.Samples; len(all) > 0 {
		return cmp.Or(ss.Sample(kind), &all[0])
	}
	return nil
}

// Recall applies the stored choices to a sample, without a run. It reports whether there are any.
func (ss Setups) Recall(sample *discover.Sample) bool {
	ss.Chooser.allocate()
	return ss.Chooser.restored[sample] || ss.Chooser.restoreSample(sample) != nil
}

// Settle gets the operator running with a sample. A sample with stored choices gets no further guess, because that guess
// might work around the very bug that a scenario guards against.
func (ss Setups) Settle(t *loop.T, sample *discover.Sample) (Attempt, error) {
	if _, begun := ss.Chooser.Attempts[sample]; begun || !ss.Recall(sample) {
		_, err := ss.Chooser.ChooseSample(t, sample)
		return ss.Chooser.Attempts[sample], err
	}
	b := ss.Chooser.benchOf(t, sample)
	a, err := b.begin()
	if err == nil && !ss.Chooser.Subject.usesStoredReplies() {
		a, err = ss.Chooser.tryEmptyAnswers(t, b.scenario, a)
	}
	ss.Chooser.Attempts[sample] = a
	return a, err
}

// Write writes the setups of some kinds into a folder, with the CRDs and the trees file. It skips unknown kinds, which
// loading a scenario reports with their position.
func (ss Setups) Write(dir string, kinds []string) error {
	o := ss.Chooser.Subject.Operator
	trees, err := ss.Chooser.Subject.TreesText(o.Dir)
	if err != nil {
		return err
	}
	errs := []error{history.WriteFile(dir, TreesFile, trees), history.WriteFile(dir, "kinds.txt", []byte(strings.Join(ss.Kinds(), "\n")))}
	if len(o.CRDs) > 0 {
		errs = append(errs, history.WriteCRDs(dir, o.CRDs))
	}
	for _, kind := range kinds {
		if kind = ss.Spelling(kind); kind == "" {
			continue
		}
		text, err := history.SetupYAML(o, kind, ss.Sample(kind))
		if err == nil {
			text, err = ss.adapt(text)
		}
		if err != nil {
			return err
		}
		errs = append(errs, history.WriteFile(dir, strings.ToLower(kind)+".yaml", text))
	}
	return errors.Join(errs...)
}

// adapt makes a setup select the operator's tree, and restrict the programs that the operator starts as preparation did.
func (ss Setups) adapt(text []byte) ([]byte, error) {
	scratch := ss.Chooser.Loader.Scratch
	text, err := scratch.adapt(text)
	if err != nil {
		return nil, err
	}
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	scratch.Isolation.Programs.Mark(doc.Root)
	return doc.Bytes()
}
