package helm

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/placeholders"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A RenderedChart is what `helm install` would create from a chart with its default values and the user's.
type RenderedChart struct {
	Objects []objects.RepositoryObject
	Missing []string // messages about what could not be rendered
	Partial bool     // a template was left out or stubbed, so objects may be missing

	// source and values are what the objects were rendered from.
	source *chart.Chart
	values any
}

// Render renders the chart in a folder of the repository dir. If that yields no CRDs, it tries
// each chart value that might enable them. set is the name of the value that worked.
func Render(dir, folder string, values map[string]any) (r *RenderedChart, set string, err error) {
	if r, err = RenderWith(dir, folder, values, ""); err != nil || objects.CountCRDs(r.Objects) > 0 {
		return r, "", err
	}
	for _, name := range Switches(filepath.Join(dir, folder), "crd") {
		if more, err := RenderWith(dir, folder, values, name); err == nil && objects.CountCRDs(more.Objects) > 0 {
			return more, name, nil
		}
	}
	return r, "", nil
}

// RenderWith renders a chart with the user's values, and with the value named set, if any, set to
// true. It replaces what the chart generates at random, such as passwords and certificates, so that
// runs are repeatable, and what it computes for its Secrets.
func RenderWith(dir, folder string, values map[string]any, set string) (*RenderedChart, error) {
	one, err := renderOnce(dir, folder, values, set)
	if err != nil {
		return nil, err
	}
	other, err := renderOnce(dir, folder, values, set)
	if err != nil {
		return nil, err
	}
	for i := range min(len(one.Objects), len(other.Objects)) {
		one.Objects[i].Object, _ = replaceRandom(one.Objects[i].Object, other.Objects[i].Object).(map[string]any)
	}
	replaceComputed(one, filepath.IsLocal(folder))
	return one, nil
}

// gluedSeparator matches a document separator that "{{-" has joined with the next line. Helm accepts it.
var gluedSeparator = regexp.MustCompile(`(?m)^--- *(\w)`)

func renderOnce(dir, folder string, user map[string]any, set string) (*RenderedChart, error) {
	defer silenceHelm()()
	c, err := loadChart(filepath.Join(dir, folder))
	if err != nil {
		return nil, err
	}
	values, err := overrides(valuesFor(c, user), set)
	if err != nil {
		return nil, err
	}
	r := &RenderedChart{Missing: addDependencies(c, dir, folder, values)}
	if err := chartutil.ProcessDependencies(c, values); err != nil {
		return nil, err
	}
	release := common.ReleaseOptions{Name: c.Name(), Namespace: c.Name(), Revision: 1, IsInstall: true}
	given, err := util.ToRenderValuesWithSchemaValidation(c, values, release, capabilities(), true)
	if err != nil {
		return nil, err
	}
	r.source, r.values = c, given["Values"]
	texts, err := r.execute(c, folder, given)
	if err != nil {
		return nil, err
	}
	for _, definition := range c.CRDObjects() {
		r.Objects = append(r.Objects, objects.Parse(folder, userfile.Normalize(definition.File.Data))...)
	}
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if !strings.HasSuffix(name, "NOTES.txt") {
			r.Objects = append(r.Objects, objects.Parse(folder, gluedSeparator.ReplaceAll(userfile.Normalize([]byte(texts[name])), []byte("---\n$1")))...)
		}
	}
	r.Objects = slices.DeleteFunc(r.Objects, isSkippedHook)
	for i := range r.Objects {
		if served := objects.BuiltinResource(r.Objects[i]); served != nil && served.Namespaced && r.Objects[i].GetNamespace() == "" {
			r.Objects[i].SetNamespace(c.Name())
		}
	}
	return r, nil
}

// isSkippedHook reports whether an object is a Helm hook that is not part of the installed product:
// a Job or Pod that runs once, or any object that only a test, upgrade, rollback or deletion
// creates.
func isSkippedHook(o objects.RepositoryObject) bool {
	hooks := o.GetAnnotations()["helm.sh/hook"]
	onInstall := slices.ContainsFunc(strings.Split(hooks, ","), func(hook string) bool {
		return slices.Contains([]string{"pre-install", "post-install", "crd-install"}, strings.ToLower(strings.TrimSpace(hook)))
	})
	return hooks != "" && (!onInstall || o.GetKind() == "Job" || o.GetKind() == "Pod")
}

// templateError matches the template's name and the cause in a render error.
var templateError = regexp.MustCompile(`(?s)([^\s(]+/templates/[^\s:)]+)[:\d]*\)?: (.*)`)

// execute renders the templates. Required values stay empty: most concern other parts of the
// product, such as the password of a web UI, and the controller runs without them. If a template
// fails, execute tries workAround, and otherwise leaves the template out.
func (r *RenderedChart) execute(c *chart.Chart, folder string, values common.Values) (map[string]string, error) {
	mask.LearnFields(c.Values) // a template may make a credential a part of another value
	report := func(what, why string) {
		line := fmt.Sprintf("%s: %s. To supply values, add {chartValues: {NAME: VALUE}} to the answers in vmreplay.yaml", what, why)
		if !slices.Contains(r.Missing, line) {
			r.Missing = append(r.Missing, line)
		}
	}
	lacksDependency := len(r.Missing) > 0
	var failed [][2]string // the name and error of each template that is left out
	var stubs []string
	for {
		texts, unmet, err := renderTemplates(c, values)
		if err == nil {
			r.Partial = len(failed)+len(stubs) > 0
			if lacksDependency && slices.ContainsFunc(failed, func(f [2]string) bool { return undefinedTemplate.MatchString(f[1]) }) {
				failed, stubs = nil, nil // they need the library chart that is reported as missing, not values
			}
			switch {
			case len(failed) == 1:
				report("the template "+failed[0][0]+", which fails with the chart's default values", failed[0][1])
			case len(failed) > 1:
				report(fmt.Sprintf("%d templates of the chart %s, which fail with its default values; the first is %s", len(failed), folder, failed[0][0]), failed[0][1])
			}
			if len(stubs) > 0 {
				report("named templates of the chart "+folder+", which failed and were replaced by stubs", strings.Join(stubs, ", "))
			}
			for _, required := range unmet {
				report("a required value of the chart "+folder+", which was left empty", required)
			}
			return texts, nil
		}
		if stubbed, ok := workAround(c, values, err.Error()); ok {
			if stubbed != "" {
				stubs = append(stubs, stubbed)
			}
			continue
		}
		found := templateError.FindStringSubmatch(err.Error())
		if found == nil || !clearTemplate(c, found[1]) {
			return nil, err
		}
		why := found[2]
		if i := strings.LastIndex(why, " at <"); i >= 0 { // the innermost error is the most specific
			why = why[i+1:]
		}
		failed = append(failed, [2]string{found[1], why})
	}
}

// undefinedTemplate matches the error for a named template that no chart defines.
var undefinedTemplate = regexp.MustCompile(`no template "[^"]+" associated`)

// clearTemplate empties the named template, and reports whether it had any text.
func clearTemplate(c *chart.Chart, name string) bool {
	for _, t := range c.Templates {
		if c.ChartFullPath()+"/"+t.Name == name && len(t.Data) > 0 {
			t.Data = nil
			return true
		}
	}
	return slices.ContainsFunc(c.Dependencies(), func(d *chart.Chart) bool { return clearTemplate(d, name) })
}

// randomPlaceholder replaces random strings. It is both a valid object name and valid base64.
const randomPlaceholder = "vmreplay"

// replaceRandom takes the same value from two renders of a chart, and replaces the strings that
// differ with randomPlaceholder, or with a stable certificate or key. It modifies and returns a.
func replaceRandom(a, b any) any {
	switch x := a.(type) {
	case map[string]any:
		y, _ := b.(map[string]any)
		for key, value := range x {
			if bundle, isText := value.(string); isText && key == "caBundle" && bundle != y[key] {
				delete(x, key) // the simulation serves webhooks with a certificate of its own
			} else {
				x[key] = replaceRandom(value, y[key])
			}
		}
	case []any:
		y, _ := b.([]any)
		for i := range min(len(x), len(y)) {
			x[i] = replaceRandom(x[i], y[i])
		}
	case string:
		if y, ok := b.(string); ok && x != y {
			if stable, isPEM := placeholders.StablePEM(x); isPEM {
				return stable
			}
			return randomPlaceholder
		}
	}
	return a
}
