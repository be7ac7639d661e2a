package discover

import (
	"fmt"
	"log"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"helm.sh/helm/v3/pkg/strvals"
)

// A rendered chart is what `helm install` makes of it with its own values.
type renderedChart struct {
	objects []Object
	missing []string // what could not be made, and why
}

// render makes the objects of a chart. One that keeps its definitions to itself is told to
// make them: set says by which value.
func renderChart(dir, folder string) (r *renderedChart, set string, err error) {
	if r, err = renderStable(dir, folder, ""); err != nil || countCRDs(r.objects) > 0 {
		return r, "", err
	}
	c, err := loadChart(filepath.Join(dir, folder))
	if err != nil {
		return nil, "", err
	}
	for _, name := range crdSwitches("", c.Values) {
		if more, err := renderStable(dir, folder, name); err == nil && countCRDs(more.objects) > 0 {
			return more, name, nil
		}
	}
	return r, "", nil
}

// switches are the values that are off and, by their names, make definitions:
// "crds.enabled", "installCRDs".
func crdSwitches(path string, values map[string]any) (all []string) {
	for name, value := range values {
		switch v := value.(type) {
		case map[string]any:
			all = append(all, crdSwitches(path+name+".", v)...)
		case bool:
			if !v && strings.Contains(strings.ToLower(path+name), "crd") {
				all = append(all, path+name)
			}
		}
	}
	slices.Sort(all)
	return all
}

// renderWith sets one value to true. What a chart draws anew each time, as passwords and
// certificates, is made the same: else no run could be repeated.
func renderStable(dir, folder, set string) (*renderedChart, error) {
	one, err := renderOnce(dir, folder, set)
	if err != nil {
		return nil, err
	}
	other, err := renderOnce(dir, folder, set)
	if err != nil {
		return nil, err
	}
	for i := range min(len(one.objects), len(other.objects)) {
		one.objects[i].Object, _ = replaceRandom(one.objects[i].Object, other.objects[i].Object).(map[string]any)
	}
	return one, nil
}

// gluedSeparator matches a document separator that "{{-" has joined with the next line. Helm accepts it.
var gluedSeparator = regexp.MustCompile(`(?m)^--- *(\w)`)

func renderOnce(dir, folder, set string) (*renderedChart, error) {
	c, err := loadChart(filepath.Join(dir, folder))
	if err != nil {
		return nil, err
	}
	r := &renderedChart{missing: addDependencies(c, dir, folder)}
	values := map[string]any{}
	if set != "" {
		if values, err = strvals.Parse(set + "=true"); err != nil {
			return nil, err
		}
	}
	if err := chartutil.ProcessDependenciesWithMerge(c, values); err != nil {
		return nil, err
	}
	release := chartutil.ReleaseOptions{Name: c.Name(), Namespace: c.Name(), Revision: 1, IsInstall: true}
	given, err := chartutil.ToRenderValuesWithSchemaValidation(c, values, release, capabilities(), true)
	if err != nil {
		return nil, err
	}
	texts, err := r.execute(c, folder, given)
	if err != nil {
		return nil, err
	}
	for _, definition := range c.CRDObjects() {
		r.objects = append(r.objects, ParseObjects(folder, normalizeText(definition.File.Data))...)
	}
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if !strings.HasSuffix(name, "NOTES.txt") {
			r.objects = append(r.objects, ParseObjects(folder, gluedSeparator.ReplaceAll(normalizeText([]byte(texts[name])), []byte("---\n$1")))...)
		}
	}
	r.objects = slices.DeleteFunc(r.objects, isSkippedHook)
	for i := range r.objects {
		if served := builtinResource(r.objects[i]); served != nil && served.Namespaced && r.objects[i].GetNamespace() == "" {
			r.objects[i].SetNamespace(c.Name())
		}
	}
	return r, nil
}

// aside reports whether an object is a Helm hook that is not part of the installed product: a Job
// or Pod that runs once, or any object that only a test, upgrade, rollback or deletion creates.
func isSkippedHook(o Object) bool {
	hooks := o.GetAnnotations()["helm.sh/hook"]
	onInstall := slices.ContainsFunc(strings.Split(hooks, ","), func(hook string) bool {
		return slices.Contains([]string{"pre-install", "post-install", "crd-install"}, strings.ToLower(strings.TrimSpace(hook)))
	})
	return hooks != "" && (!onInstall || o.GetKind() == "Job" || o.GetKind() == "Pod")
}

// failed finds the template in an error of one, and what is said of it.
var templateError = regexp.MustCompile(`(?s)([^\s(]+/templates/[^\s:)]+)[:\d]*\)?: (.*)`)

// execute gives the texts of the templates. Values that a chart demands are empty: most are about
// other parts of a product, and without a password for its web page it still has a controller.
// See mend for what a platform sets. A template that fails nevertheless is left out.
func (r *renderedChart) execute(c *chart.Chart, folder string, values chartutil.Values) (map[string]string, error) {
	var said strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&said)
	lack := func(what, why string) {
		line := fmt.Sprintf("%s: %s. `helm template %s --set NAME=VALUE > install.yaml` in the repository writes what is read instead", what, why, folder)
		if !slices.Contains(r.missing, line) {
			r.missing = append(r.missing, line)
		}
	}
	var without [][2]string // names of templates, and why
	var parts []string
	for {
		texts, err := engine.Engine{LintMode: true}.Render(c, values)
		if err == nil {
			switch {
			case len(without) == 1:
				lack(without[0][0]+", which the chart cannot make by itself", without[0][1])
			case len(without) > 1:
				lack(fmt.Sprintf("%d templates of the chart %s, which it cannot make by itself: the first is %s", len(without), folder, without[0][0]), without[0][1])
			}
			if len(parts) > 0 {
				lack("parts of the chart "+folder+", which stand for a name or nothing", strings.Join(parts, ", "))
			}
			for _, demand := range requiredValue.FindAllStringSubmatch(said.String(), -1) {
				lack("a value of the chart "+folder+", which is left empty", demand[1])
			}
			return texts, nil
		}
		said.Reset()
		if part, ok := workAround(c, values, err.Error()); ok {
			if part != "" {
				parts = append(parts, part)
			}
			continue
		}
		found := templateError.FindStringSubmatch(err.Error())
		if found == nil || !clearTemplate(c, found[1]) {
			return nil, err
		}
		why := found[2]
		if i := strings.LastIndex(why, " at <"); i >= 0 { // where it began says less than where it ended
			why = why[i+1:]
		}
		without = append(without, [2]string{found[1], why})
	}
}

// demands are what a chart says of values that it has to be given.
var requiredValue = regexp.MustCompile(`\[INFO\] (?:Missing required value|Fail): (.*)`)

// empty takes the text from a template, and says whether it had one.
func clearTemplate(c *chart.Chart, name string) bool {
	for _, t := range c.Templates {
		if c.ChartFullPath()+"/"+t.Name == name && len(t.Data) > 0 {
			t.Data = nil
			return true
		}
	}
	return slices.ContainsFunc(c.Dependencies(), func(d *chart.Chart) bool { return clearTemplate(d, name) })
}

// drawn stands for what is drawn anew each time. It can be a name, and base64, too.
const randomPlaceholder = "vmreplay"

// settled is a value of a chart that was rendered twice: what differs was drawn anew.
func replaceRandom(a, b any) any {
	switch x := a.(type) {
	case map[string]any:
		y, _ := b.(map[string]any)
		for key, value := range x {
			if x[key] = replaceRandom(value, y[key]); x[key] == randomPlaceholder && key == "caBundle" {
				delete(x, key) // it has to be one
			}
		}
	case []any:
		y, _ := b.([]any)
		for i := range min(len(x), len(y)) {
			x[i] = replaceRandom(x[i], y[i])
		}
	case string:
		if y, ok := b.(string); ok && x != y {
			return randomPlaceholder
		}
	}
	return a
}
