package export

import (
	"fmt"
	"go/format"
	"slices"
	"strconv"
	"strings"
	"time"
)

// specStart takes the package, one more import, the title, the suite's client and the timeout. The helpers are local, so
// that a package can hold several specs, and they use no type of the operator.
const specStart = `package %s

import (
	"context"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	%s"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

%svar _ = It(%s, func() {
	ctx, c, timeout := context.Background(), %s, %d*time.Second
	object := func(apiVersion, kind, namespace, name string) *unstructured.Unstructured {
		metadata := map[string]interface{}{"namespace": namespace, "name": name}
		return &unstructured.Unstructured{Object: map[string]interface{}{"apiVersion": apiVersion, "kind": kind, "metadata": metadata}}
	}
	create := func(manifest string) error {
		o := &unstructured.Unstructured{}
		Expect(yaml.NewYAMLToJSONDecoder(strings.NewReader(manifest)).Decode(o)).To(Succeed())
		err := c.Create(ctx, o)
		if err == nil {
			DeferCleanup(func() error { return client.IgnoreNotFound(c.Delete(ctx, o)) })
		}
		return err
	}
	// read returns what kubectl get -o jsonpath prints.
	read := func(o *unstructured.Unstructured, path string) (string, error) {
		if err := c.Get(ctx, client.ObjectKeyFromObject(o), o); apierrors.IsNotFound(err) {
			return "` + absent + `", nil
		} else if err != nil {
			return "", err
		}
		j, out := jsonpath.New("").AllowMissingKeys(true), &strings.Builder{}
		Expect(j.Parse(path)).To(Succeed())
		err := j.Execute(out, o.Object)
		return strings.TrimRight(out.String(), "\n"), err
	}
`

const specRejection = `// To reject the input is a fix too.
	rejected := func(err error) bool {
		if apierrors.IsInvalid(err) || apierrors.IsForbidden(err) || apierrors.IsBadRequest(err) {
			AddReportEntry("the input is rejected", err.Error())
			return true
		}
		Expect(err).NotTo(HaveOccurred())
		return false
	}
`

// Spec returns the plan as a Go file with a Ginkgo spec for an envtest suite.
func (p *ExportPlan) Spec(suite SpecPackage) (string, error) {
	if p.noSpec != nil {
		return "", p.noSpec
	}
	var b strings.Builder
	var types string
	if slices.ContainsFunc(slices.Concat(p.steps, p.release), func(s step) bool { return s.verb == mergePatch || s.verb == jsonPatch }) {
		types = "\"k8s.io/apimachinery/pkg/types\"\n"
	}
	heading := comment("//", p.heading("This spec needs an envtest suite that runs the operator's controllers in a manager.")...)
	fmt.Fprintf(&b, specStart, suite.Package, types, heading, strconv.Quote(p.claim), suite.Client, seconds(p.timeout))
	if slices.ContainsFunc(p.steps, func(s step) bool { return s.mayBeRejected }) {
		b.WriteString(specRejection)
	}
	b.WriteString("\n")
	for _, name := range p.namespaces {
		fmt.Fprintf(&b, "Expect(create(%s)).To(Succeed())\n", goString(jsonOf(namespaceOf(name))))
	}
	for _, s := range p.release {
		fmt.Fprintf(&b, "DeferCleanup(func() { _ = %s })\n", s.call())
	}
	for _, s := range p.steps {
		if s.comment != "" {
			b.WriteString(comment("//", s.comment))
		}
		switch {
		case s.verb == await:
			b.WriteString(s.eventually(0, `"the operator has not got to the bug: does the suite run its controllers in a manager?"`))
		case s.verb == sleep:
			fmt.Fprintf(&b, "time.Sleep(%d * time.Second)\n", seconds(s.pause))
		case s.mayBeRejected:
			fmt.Fprintf(&b, "if rejected(%s) {\nreturn\n}\n", s.call())
		default:
			fmt.Fprintf(&b, "Expect(%s).To(Succeed())\n", s.call())
		}
	}
	const failure = `"the bug is there"`
	if b.WriteString("\n"); p.otherwise == nil {
		b.WriteString(p.want.eventually(p.hold, failure))
	} else {
		fmt.Fprintf(&b, "if err := InterceptGomegaFailure(func() {\n%s}); err != nil {\n", p.want.eventually(p.hold, failure))
		fmt.Fprintf(&b, "Expect(read(%s, %s)).%s, \"%%v\", err)\n}\n", p.otherwise.literal(), goString(p.otherwise.path), p.otherwise.should())
	}
	text, err := format.Source([]byte(b.String() + "})\n"))
	return string(text), err
}

// call returns the expression that carries out a write, and yields its error.
func (s step) call() string {
	switch s.verb {
	case create:
		return fmt.Sprintf("create(%s)", goString("\n"+manifestOf(s.body)))
	case mergePatch:
		return fmt.Sprintf("c.Patch(ctx, %s,\nclient.RawPatch(types.MergePatchType, []byte(%s)))", s.literal(), goString(jsonOf(s.body)))
	case jsonPatch:
		return fmt.Sprintf("c.Patch(ctx, %s,\nclient.RawPatch(types.JSONPatchType, []byte(%s)))", s.literal(), goString(jsonOf(s.body)))
	}
	options := `client.PropagationPolicy("Background")` // a Job's default needs the garbage collector
	if s.grace != nil {
		options += fmt.Sprintf(", client.GracePeriodSeconds(%d)", seconds(*s.grace))
	}
	return fmt.Sprintf("client.IgnoreNotFound(c.Delete(ctx, %s, %s))", s.literal(), options)
}

func (o object) literal() string {
	return fmt.Sprintf("object(%q, %q, %q, %q)", o.apiVersion, o.kind, o.ref.Namespace, o.ref.Name)
}

// eventually returns the assertion that the probe becomes true, and stays so for some time.
func (p probe) eventually(hold time.Duration, failure string) string {
	var repeatedly string
	if hold > 0 {
		repeatedly = fmt.Sprintf("WithTimeout(timeout + %d*time.Second).MustPassRepeatedly(%d).", seconds(hold), seconds(hold)+1)
	}
	return fmt.Sprintf("Eventually(read, timeout, time.Second).WithArguments(%s, %s).\n%s%s, %s)\n", p.literal(), goString(p.path), repeatedly, p.should(), failure)
}

// should returns the start of the call that compares a value.
func (p probe) should() string {
	if p.not {
		return "ShouldNot(Equal(" + goString(p.value) + ")"
	}
	return "Should(Equal(" + goString(p.value) + ")"
}
