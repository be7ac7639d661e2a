package newcmd

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

//go:embed new_starter.yaml.txt
var scenarioText string

// maxListed is how many objects a comment names.
const maxListed = 6

// starterContent fills in the template.
type starterContent struct {
	Name, Kind, KindName, APIVersion, Namespace, Key, From string
	Related, Allowed, Children                             string
	Check, Condition, Within                               string
}

func (d *draft) render(name string) ([]byte, error) {
	cat, err := d.catalog()
	if err != nil {
		return nil, err
	}
	sample := d.Setups().Sample(d.kind)
	i := slices.IndexFunc(cat.Kinds, func(k scenario.Kind) bool {
		return k.Kind == d.kind && (sample == nil || k.Served[0].Group == sample.GroupVersionKind().Group)
	})
	if i < 0 {
		return nil, fmt.Errorf("expected a CRD that serves the kind %s, found none: choose another with --kind", d.kind)
	}
	kind := cat.Kinds[i]
	c := starterContent{Name: yamlScalar(name), Kind: d.kind, KindName: kind.Name, APIVersion: kind.Served[0].String()}
	seen := observation{catalog: cat, sample: engine.Ref{Kind: kind.Name, Name: "example"}}
	if kind.Namespaced {
		seen.sample.Namespace = d.attempt.Sample.NamespaceOrDefault()
	}
	if sample != nil {
		seen.sample.Name, c.From = sample.GetName(), render.OnOneLine(cmp.Or(sample.From, "derived from the CRD"))
		var related []string
		for _, o := range sample.Accompanying() {
			related = append(related, o.GetKind()+"/"+o.GetName())
		}
		c.Related = listing(related)
		if d.attempt.Steps > 0 {
			seen.observe(sample.Process(), d.attempt.Result.Trace)
		}
	}
	if rbac := d.Subject.Operator.RBAC; rbac != nil {
		c.Allowed = strings.Join(rbac.Allow, ", ")
	}
	first := seen.check()
	c.Namespace, c.Key, c.Children = seen.sample.Namespace, seen.sample.Key(), listing(seen.children)
	c.Check, c.Condition, c.Within = first.name, yamlScalar(first.condition), "1m"
	if first.at > time.Minute {
		c.Within = "270s" // the rest of the run
	}
	var b bytes.Buffer
	err = template.Must(template.New("").Parse(scenarioText)).Execute(&b, c)
	return b.Bytes(), err
}

// catalog returns the kinds that the scenario will have.
func (d *draft) catalog() (scenario.Catalog, error) {
	if d.attempt.Result != nil {
		return d.attempt.Result.Scenario.Simulator().Catalog(), nil
	}
	return packs.Simulator().Catalog().With([]string{filepath.Join(d.Scratch.Dir, history.CRDFile)})
}

func listing(names []string) string {
	return render.OnOneLine(abridge.Join(names, ", ", maxListed))
}
