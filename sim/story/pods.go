package story

import (
	"path"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Pods are some whose containers do something else than those of all others.
type Pods struct {
	Match string // a label selector
	Image string // only the containers with it
	// Ready is how long after their start the containers are ready, Pull how long their image
	// takes, and Stops how long they go on after SIGTERM. Nil says nothing of it, and less
	// than 0 is never.
	Ready, Pull, Stops *time.Duration
	Fails              *Failure
	Unhealthy          *Illness
	Init               *Init
	StartWithout       []string // patterns for names of Secrets and ConfigMaps
	Pos                Pos
}

// An Illness is a time in which the probes of containers fail.
type Illness struct {
	After time.Duration // since their start
	For   time.Duration // 0 means until they end
	Times int           // after how many starts; 0 means all
}

// Init is what init containers do.
type Init struct {
	Takes time.Duration // 0 says nothing of it
	Fails *Failure
}

// A Failure is how containers end by themselves.
type Failure struct {
	ExitCode int
	After    time.Duration // since their start
	Times    int           // how often; 0 means always
}

const podsText = `The kubelet does it, which has to be among the stand-ins. An entry says which containers by match, by image or by both; one entry alone needs no list. Where several say the same thing of a container, the first counts, and what counts for no container makes the run red. Sidecars are meant only by pull, and by entries that name their image.

Init containers and the containers of a Job's pod end well after a second, if nothing else is said. Containers that end again and again are started later and later, as real ones are: after 10 s, 20 s and so on up to 5 minutes. So is an image tried again that cannot be pulled. One that was pulled stays on its node for later pods.

A pod waits for the Secrets, ConfigMaps and keys that it mounts or takes variables from, unless they are optional or any entry names them in startWithout. An entry that says only this needs no match, and is for all pods then.

Only probes notice that a container is unhealthy, after periodSeconds times failureThreshold: a readiness probe makes it unready, a liveness or startup probe has it killed.`

const podsExample = `given:
  fakes: cluster
  pods:
    - {match: app=db, init: {takes: 30s}, ready: after 5s, stops: after 20s}
    - {match: app=import, fails: {exitCode: 2, after: 30s, times: 1}}
    - {match: app=web, unhealthy: {after: 1m, for: 45s}}
    - {match: app=broken, ready: never}
    - {startWithout: [licence, "*-tls"]}
    - {image: "db:typo", pull: never}`

func (d *document) pods(to *[]Pods) syntax.Field {
	var one Pods
	return syntax.List(d.Reader, "pods", "what the containers of some pods do: by default they are ready at once, and run until they are stopped", to, d.somePods).
		OrMapping(d.Mapping("pods", "", d.somePods(&one)).Then(func(*yaml.Node) { *to = append(*to, one) })).
		Explained(podsText, podsExample)
}

func (d *document) somePods(p *Pods) syntax.Mapping {
	does := syntax.Fields{
		d.afterOrNever("pull", "when their image has reached a node that did not have it", &p.Pull),
		d.initContainers(&p.Init),
		d.afterOrNever("ready", "when their containers are ready", &p.Ready),
		d.illness(&p.Unhealthy),
		d.failure(&p.Fails),
		d.afterOrNever("stops", "when they end after SIGTERM, unless the grace period is over before", &p.Stops),
	}
	selects := syntax.Also(func(f *syntax.Found) {
		has := func(name string) bool {
			_, ok := f.At(name)
			return ok
		}
		forAll := has("startWithout") && !slices.ContainsFunc(does.Names(), has)
		if !has("image") && !forAll {
			f.Need("match")
		}
	})
	return syntax.Mapping{What: "an entry of pods", At: &p.Pos, Rules: []syntax.Rule{selects}, Fields: append(syntax.Fields{
		d.Selector("match", "which pods; needed unless an image is named", &p.Match),
		d.Text("image", "only the containers with this image, as the pod spells it", &p.Image),
		d.startWithout(&p.StartWithout),
	}, does...)}
}

func (d *document) startWithout(to *[]string) syntax.Field {
	return d.Names("startWithout", "the Secrets and ConfigMaps that they do not wait for; * stands for any text", "name", to, func(all []syntax.Name) {
		for _, name := range all {
			if _, err := path.Match(name.Text, ""); err != nil {
				d.Errorf(name.Pos, `startWithout: expected a name, or a pattern such as "*-tls", found %q`, name.Text)
			}
		}
	})
}

func (d *document) failure(to **Failure) syntax.Field {
	fails := &Failure{ExitCode: 1}
	return d.Mapping("fails", "the containers end by themselves, and are started again as the pod's restartPolicy says", syntax.Mapping{What: "fails", Fields: syntax.Fields{
		d.Number("exitCode", "what they end with; 1 by default, and 0 is no failure", &fails.ExitCode, 0, 255),
		d.Duration("after", "how long after their start", &fails.After, 0),
		d.Int("times", "how often; always by default", &fails.Times, 1),
	}}).Then(func(*yaml.Node) { *to = fails })
}

func (d *document) initContainers(to **Init) syntax.Field {
	each := &Init{}
	return d.Mapping("init", "what each of their init containers does", syntax.Mapping{What: "init", Fields: syntax.Fields{
		d.Duration("takes", "how long it runs until it ends well; 1s by default", &each.Takes, time.Millisecond),
		d.failure(&each.Fails),
	}}).Then(func(*yaml.Node) { *to = each })
}

func (d *document) illness(to **Illness) syntax.Field {
	ill := &Illness{}
	return d.Mapping("unhealthy", "the probes of their containers fail", syntax.Mapping{What: "unhealthy", Fields: syntax.Fields{
		d.Duration("after", "how long after their start", &ill.After, 0),
		d.Duration("for", "how long; until they end by default", &ill.For, time.Millisecond),
		d.Int("times", "after how many of their starts; all by default", &ill.Times, 1),
	}}).Then(func(*yaml.Node) { *to = ill })
}

// afterOrNever is a field that says when something happens to containers.
func (d *document) afterOrNever(name, about string, to **time.Duration) syntax.Field {
	return syntax.Field{
		Name: name, About: about, Type: "after 5s, or never",
		Schema: func() syntax.Schema {
			return syntax.Schema{"type": "string", "pattern": `^(never|after [0-9][0-9a-zµ.]*)$`}
		},
		Read: func(n *yaml.Node) {
			text := d.ReadText(n, name)
			when := time.Duration(-1)
			if text.Text != "never" && text.Text != "" {
				after, found := strings.CutPrefix(text.Text, "after ")
				var err error
				if when, err = time.ParseDuration(after); !found || err != nil || when < 0 {
					d.Errorf(text.Pos, `%s: expected "after 5s" or "never", found %q`, name, text.Text)
				}
			}
			*to = &when
		},
	}
}
