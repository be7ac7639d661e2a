package scenario

import (
	"path"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Pods overrides the default behaviour of the containers in selected pods.
type Pods struct {
	Match string // a label selector
	Image string // selects only containers with this image
	// Ready is the time from container start to readiness, Pull the time to pull the image, and
	// Stops the time from SIGTERM to exit. nil keeps the default, and a negative value means never.
	Ready, Pull, Stops *time.Duration
	Fails              *Failure
	Unhealthy          *Illness
	Init               *Init
	StartWithout       []string // name patterns of Secrets and ConfigMaps that the pods do not wait for
	Pos                Pos
}

// An Illness is a period during which a container's probes fail.
type Illness struct {
	After time.Duration // measured from the container's start
	For   time.Duration // 0 means until the container exits
	Times int           // how many starts of the container have failing probes; 0 means all
}

// Init describes the behaviour of init containers.
type Init struct {
	Takes time.Duration // how long an init container runs; 0 keeps the default
	Fails *Failure
}

// A Failure describes how a container exits on its own.
type Failure struct {
	ExitCode int
	After    time.Duration // measured from the container's start
	Times    int           // how many times the container exits; 0 means after every start
}

const podsText = `This needs the kubelet fake. An entry selects containers by match, image or both; a single entry need not be in a list. If several entries set the same field for a container, the first wins. An entry that affects no container fails the run. Sidecars are affected only by pull and by entries that name their image.

By default, init containers and the containers of a Job's pod succeed after one second. A container that keeps exiting is restarted with backoff: after 10 s, 20 s and so on up to 5 minutes. Failed image pulls are retried in the same way. A pulled image stays on its node for later pods.

A pod waits for the Secrets, ConfigMaps and keys that it mounts or reads variables from, unless they are optional or an entry lists them in startWithout. An entry with only startWithout may omit match, and then applies to all pods.

An unhealthy container is detected only by its probes, after periodSeconds times failureThreshold. A readiness probe marks it unready, and a liveness or startup probe kills it.`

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
	return syntax.List(d.Reader, "pods", "overrides the behaviour of containers, which by default are ready at once and run until they are stopped", to, d.podsEntry).
		OrMapping(d.Mapping("pods", "", d.podsEntry(&one)).Then(func(*yaml.Node) { *to = append(*to, one) })).
		Explained(podsText, podsExample)
}

func (d *document) podsEntry(p *Pods) syntax.Mapping {
	does := syntax.Fields{
		d.afterOrNever("pull", "when the image pull completes on a node that lacks the image", &p.Pull),
		d.initContainers(&p.Init),
		d.afterOrNever("ready", "when the containers become ready", &p.Ready),
		d.unhealthy(&p.Unhealthy),
		d.failure(&p.Fails),
		d.afterOrNever("stops", "when the containers exit after SIGTERM, unless the grace period ends first", &p.Stops),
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
		d.Selector("match", "selects the pods; required unless image is set", &p.Match),
		d.Text("image", "selects containers by image, exactly as written in the pod", &p.Image),
		d.startWithout(&p.StartWithout),
	}, does...)}
}

func (d *document) startWithout(to *[]string) syntax.Field {
	return d.Names("startWithout", "Secrets and ConfigMaps that the pods do not wait for; * matches any text", "name", to, func(all []syntax.Name) {
		for _, name := range all {
			if _, err := path.Match(name.Text, ""); err != nil {
				d.Errorf(name.Pos, `startWithout: expected a name, or a pattern such as "*-tls", found %q`, name.Text)
			}
		}
	})
}

func (d *document) failure(to **Failure) syntax.Field {
	fails := &Failure{ExitCode: 1}
	return d.Mapping("fails", "the containers exit, and are restarted according to the pod's restartPolicy", syntax.Mapping{What: "fails", Fields: syntax.Fields{
		d.Number("exitCode", "the exit code; defaults to 1, and 0 means success", &fails.ExitCode, 0, 255),
		d.Duration("after", "the time from container start to exit", &fails.After, 0),
		d.Int("times", "the number of exits; defaults to every start", &fails.Times, 1),
	}}).Then(func(*yaml.Node) { *to = fails })
}

func (d *document) initContainers(to **Init) syntax.Field {
	each := &Init{}
	return d.Mapping("init", "the behaviour of each init container", syntax.Mapping{What: "init", Fields: syntax.Fields{
		d.Duration("takes", "how long it runs before it succeeds; defaults to 1s", &each.Takes, time.Millisecond),
		d.failure(&each.Fails),
	}}).Then(func(*yaml.Node) { *to = each })
}

func (d *document) unhealthy(to **Illness) syntax.Field {
	ill := &Illness{}
	return d.Mapping("unhealthy", "the containers' probes fail", syntax.Mapping{What: "unhealthy", Fields: syntax.Fields{
		d.Duration("after", "the time from container start until the probes fail", &ill.After, 0),
		d.Duration("for", "how long the probes fail; defaults to until the container exits", &ill.For, time.Millisecond),
		d.Int("times", "the number of container starts affected; defaults to all", &ill.Times, 1),
	}}).Then(func(*yaml.Node) { *to = ill })
}

// afterOrNever returns a field whose value is "after DURATION" or "never".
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
