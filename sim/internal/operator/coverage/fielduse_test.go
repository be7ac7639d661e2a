package coverage

import "testing"

func TestFieldUse(t *testing.T) {
	p, ran := load(map[string]string{"main.go": `package main

import "flag"
import core "k8s.io/api/core/v1"

type Shop struct {
	Spec Spec ` + "`json:\"spec\"`" + `
}

type Spec struct {
	Common   ` + "`json:\",inline\"`" + `
	Route int ` + "`json:\"route\"`" + `
	Usual int ` + "`json:\"usual\"`" + `
	Color    string      ` + "`json:\"color\"`" + `
	Size     int         ` + "`json:\"size\"`" + `
	Optional int         ` + "`json:\"optional\"`" + `
	Late     int         ` + "`json:\"late\"`" + `
	Quoted   int         ` + "`json:\"quoted\"`" + `
	Zones    []string    ` + "`json:\"zones\"`" + `
	Encoded  *Encoded    ` + "`json:\"encoded\"`" + `
	Cloud    *Cloud      ` + "`json:\"cloud\"`" + `
	Probe    *core.Probe ` + "`json:\"probe\"`" + `
}

type Common struct {
	Motto  string ` + "`json:\"motto\"`" + `
	Slogan string ` + "`json:\"slogan\"`" + `
}

type Encoded struct {
	Level int ` + "`json:\"level\"`" + `
}

type Cloud struct {
	Key    string ` + "`json:\"key\"`" + `
	Region string ` + "`json:\"region\"`" + `
}

type Config struct {
	Cloud *Cloud ` + "`yaml:\"cloud\"`" + `
}

type Reconciler struct{ Mode, Platform, Flavour string }

func main() {
	mode, platform, flavour := flag.String("mode", "", ""), flag.String("platform", "", ""), flag.String("flavour", "plain", "")
	if *platform == "" {
		*platform = detect()
	}
	(&Reconciler{Mode: *mode, Platform: *platform, Flavour: *flavour}).apply(&Shop{}, 0)
}

func (r *Reconciler) apply(shop *Shop, i int) { // ran
	println(shop.Spec.Motto, shop.Spec.Zones[i], shop.Spec.Encoded, shop.Spec.Probe, "{{.Quoted}}")
	println(shop.Spec.Cloud.Key, Config{Cloud: shop.Spec.Cloud}, Shop{Spec: shop.Spec})
	shop.Spec.Color = "red"
	if r.Mode != "small" {
		println(shop.Spec.Size)
	}
	if r.Mode == "large" { // ran
		println(shop.Spec.Optional)
	}
	if r.Platform != "kubernetes" { // ran
		println(shop.Spec.Route)
	}
	if r.Flavour != "plain" { // ran
		println(shop.Spec.Usual)
	}
	if i > 0 { // ran
		println(shop.Spec.Late)
	}
}
`})
	type use struct {
		unread, indexed bool
		disabledBy      string
	}
	index := IndexFields(p)
	for want, fields := range map[use][][]string{
		{unread: true}:                    {{"color"}, {"slogan"}},
		{disabledBy: `r.Mode != "small"`}: {{"size"}},
		{indexed: true}:                   {{"zones"}},
		{}:                                {{"motto"}, {"optional"}, {"late"}, {"route"}, {"usual"}, {"quoted"}, {"encoded", "level"}, {"cloud", "region"}, {"probe", "periodSeconds"}, {"absent"}},
	} {
		for _, keys := range fields {
			u := index.Use("Shop", append([]string{"spec"}, keys...), ran)
			if got := (use{u.Unread, u.Indexed, u.DisabledBy}); got != want {
				t.Errorf("%s: got %+v, want %+v", keys, got, want)
			}
		}
	}
}
