package simulator_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

// The expected lines show each container as its image, its state or exit code, and a + for each
// restart.
func TestPodLifecycles(t *testing.T) {
	for _, c := range []struct {
		name, fakes, pods string
		events            []string
		want              string
	}{
		{name: "default behaviour", pods: "[]", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db}, {name: d, image: log}]`),
			podDeletedAt("10s"),
		}, want: `
3 Running Ready db=runs log=runs
11 Succeeded db=0 log=0`},
		{name: "init containers and a sidecar", pods: "{match: app=db, init: {takes: 10s}, fails: {exitCode: 0, after: 5s}}", events: []string{
			podAt("1s", "a", `restartPolicy: Never, initContainers: [{name: i, image: i}, {name: s, image: s, restartPolicy: Always}, {name: j, image: j}], containers: [{name: c, image: db}]`),
		}, want: `
1 Pending Init i=PodInitializing s=PodInitializing j=PodInitializing db=PodInitializing
3 Pending Init i=runs s=PodInitializing j=PodInitializing db=PodInitializing
14 Pending Init i=0 s=PodInitializing j=PodInitializing db=PodInitializing
16 Pending Init i=0 s=runs j=PodInitializing db=PodInitializing
18 Pending Init i=0 s=runs j=runs db=PodInitializing
29 Pending i=0 s=runs j=0 db=PodInitializing
31 Running Ready i=0 s=runs j=0 db=runs
37 Running i=0 s=runs j=0 db=0
38 Succeeded i=0 s=0 j=0 db=0`},
		{name: "a sidecar crashes", pods: "{image: s, fails: {after: 10s, times: 1}}", events: []string{
			podAt("1s", "a", `restartPolicy: Never, initContainers: [{name: s, image: s, restartPolicy: Always}], containers: [{name: c, image: db}]`),
		}, want: `
1 Pending Init s=PodInitializing db=PodInitializing
3 Pending s=runs db=PodInitializing
5 Running Ready s=runs db=runs
14 Running s=ContainerCreating db=runs
16 Running Ready s=runs+ db=runs`},
		{name: "init fails twice", pods: "{match: app=db, init: {fails: {times: 2}}}", events: []string{
			podAt("1s", "a", `initContainers: [{name: i, image: i}], containers: [{name: c, image: db}]`),
		}, want: `
1 Pending Init i=PodInitializing db=PodInitializing
3 Pending Init i=runs db=PodInitializing
4 Pending Init i=ContainerCreating db=PodInitializing
6 Pending Init i=runs+ db=PodInitializing
7 Pending Init i=CrashLoopBackOff+ db=PodInitializing
19 Pending Init i=runs++ db=PodInitializing
21 Pending i=0++ db=PodInitializing
23 Running Ready i=0++ db=runs`},
		{name: "init fails the pod", pods: "{match: app=db, init: {fails: {exitCode: 3}}}", events: []string{
			podAt("1s", "a", `restartPolicy: Never, initContainers: [{name: i, image: i}], containers: [{name: c, image: db}]`),
		}, want: `
1 Pending Init i=PodInitializing db=PodInitializing
3 Pending Init i=runs db=PodInitializing
4 Failed Init i=3 db=PodInitializing`},
		{name: "deleted during init", pods: "{match: app=db, init: {takes: 1h}}", events: []string{
			podAt("1s", "a", `initContainers: [{name: i, image: i}], containers: [{name: c, image: db}]`),
			podDeletedAt("10s"),
		}, want: `
1 Pending Init i=PodInitializing db=PodInitializing
3 Pending Init i=runs db=PodInitializing
11 Failed Init i=0 db=PodInitializing`},
		{name: "a bad image is fixed", pods: "{image: typo, pull: never}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: typo}, {name: d, image: log}]`),
			podChangedAt("50s", `containers: [{name: c, image: db}, {name: d, image: log}]`),
		}, want: `
1 Pending typo=ContainerCreating log=ContainerCreating
3 Pending typo=ErrImagePull log=ContainerCreating
3 Pending typo=ErrImagePull log=runs
4 Pending typo=ImagePullBackOff log=runs
15 Pending typo=ErrImagePull log=runs
16 Pending typo=ImagePullBackOff log=runs
37 Pending typo=ErrImagePull log=runs
38 Pending typo=ImagePullBackOff log=runs
52 Running Ready db=runs log=runs`},
		{name: "a rolling update is stuck", fakes: "cluster", pods: "{image: typo, pull: never}", events: []string{
			`{at: 1s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {namespace: default, name: db}, spec: {selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: c, image: db}]}}}}}`,
			`{at: 10s, patch: {kind: Deployment, name: default/db, merge: {spec: {template: {spec: {containers: [{name: c, image: typo}]}}}}}}`,
			`{at: 30s, patch: {kind: Deployment, name: default/db, merge: {spec: {template: {spec: {containers: [{name: c, image: new}]}}}}}}`,
		}, want: `
3 Running Ready db=runs
10 Pending typo=ContainerCreating
12 Pending typo=ErrImagePull
13 Pending typo=ImagePullBackOff
24 Pending typo=ErrImagePull
25 Pending typo=ImagePullBackOff
30 Failed typo=ImagePullBackOff
32 Running Ready new=runs
33 Succeeded db=0`},
		{name: "a node keeps its images", pods: "{image: db, pull: after 20s}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db}]`),
			podDeletedAt("30s"),
			podAt("40s", "a", `containers: [{name: c, image: db}]`),
			podDeletedAt("50s"),
			podAt("60s", "b", `containers: [{name: c, image: db}]`),
		}, want: `
1 Pending db=ContainerCreating
23 Running Ready db=runs
31 Succeeded db=0
40 Pending db=ContainerCreating
42 Running Ready db=runs
51 Succeeded db=0
60 Pending db=ContainerCreating
82 Running Ready db=runs`},
		{name: "an image may not be pulled", pods: "{image: db, pull: after 20s}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db, imagePullPolicy: Never}]`),
		}, want: `
1 Pending db=ContainerCreating
1 Pending db=ErrImageNeverPull`},
		{name: "an image is changed", pods: "[]", events: []string{
			podAt("1s", "a", `restartPolicy: Never, containers: [{name: c, image: db}, {name: d, image: log}]`),
			podChangedAt("10s", `containers: [{name: c, image: new}, {name: d, image: log}]`),
		}, want: `
3 Running Ready db=runs log=runs
11 Running db=ContainerCreating log=runs
13 Running Ready new=runs+ log=runs`},
		{name: "an image is changed before the start", pods: "{image: new, pull: after 10s}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db}]`),
			podChangedAt("2s", `containers: [{name: c, image: new}]`),
		}, want: `
2 Pending new=ContainerCreating
14 Running Ready new=runs`},
		{name: "a startup probe", pods: "[]", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db, startupProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 20}}]`),
		}, want: `
1 Pending db=ContainerCreating
3 Running db=starts
23 Running db=runs
23 Running Ready db=runs`},
		{name: "a startup probe fails", pods: "{match: app=db, unhealthy: {times: 1}}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db, startupProbe: {tcpSocket: {port: 80}, periodSeconds: 5}}]`),
		}, want: `
1 Pending db=ContainerCreating
3 Running db=starts
19 Running db=ContainerCreating
21 Running Ready db=runs+`},
		{name: "a readiness probe fails", pods: "{match: app=db, unhealthy: {after: 10s, for: 30s}}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db, readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 5}}]`),
		}, want: `
1 Pending db=ContainerCreating
3 Running Ready db=runs
28 Running db=runs
48 Running Ready db=runs`},
		{name: "a liveness probe fails", pods: "{match: app=db, unhealthy: {after: 10s, times: 1}}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db, livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 5}}]`),
		}, want: `
1 Pending db=ContainerCreating
3 Running Ready db=runs
29 Running db=ContainerCreating
31 Running Ready db=runs+`},
		{name: "too short to be noticed", pods: "{match: app=db, unhealthy: {after: 10s, for: 8s}}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db, livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 5}}]`),
		}, want: `
1 Pending db=ContainerCreating
3 Running Ready db=runs`},
		{name: "a deadline is lowered", pods: "[]", events: []string{
			podAt("1s", "a", `activeDeadlineSeconds: 60, containers: [{name: c, image: db}]`),
			podChangedAt("10s", `activeDeadlineSeconds: 20`), // the status at 10 s reports the new generation
		}, want: `
1 Pending db=ContainerCreating
3 Running Ready db=runs
10 Running Ready db=runs
22 Failed DeadlineExceeded db=0`},
		{name: "slow to stop", pods: "{match: app=db, stops: after 20s}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db}]`),
			podDeletedAt("10s"),
		}, want: `
1 Pending db=ContainerCreating
3 Running Ready db=runs
30 Succeeded db=0`},
		{name: "one does not stop", pods: "{image: db, stops: never}", events: []string{
			podAt("1s", "a", `containers: [{name: c, image: db}, {name: d, image: log}]`),
			podDeletedAt("10s"),
		}, want: `
1 Pending db=ContainerCreating log=ContainerCreating
3 Pending db=runs log=ContainerCreating
3 Running Ready db=runs log=runs
40 Failed db=137 log=0`},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := runPods(t, cmp.Or(c.fakes, "[kubelet]"), c.pods, c.events...)
			if r.Red() {
				t.Errorf("want a green run, found %v", r.Checks)
			}
			if found := podStatuses(r); found != c.want {
				t.Errorf("want%s\nfound%s", c.want, found)
			}
		})
	}
}

func TestUnusedPodRules(t *testing.T) {
	for _, c := range [][2]string{
		{"{match: app=web, ready: never}", "there was no pod with app=web"},
		{"{image: web, pull: never}", "there was no pod with the image web"},
		{"{match: app=db, init: {takes: 5s}}", "init had no effect"},
		{"{match: app=db, unhealthy: {after: 5s}}", "unhealthy had no effect"},
		{"[{match: app=db, ready: never}, {image: db, ready: after 1s}]", "ready had no effect"},
	} {
		r := runPods(t, "[kubelet]", c[0], podAt("1s", "a", `containers: [{name: c, image: db}]`))
		if found := fmt.Sprint(r.Checks); !r.Red() || !strings.Contains(found, "line 4: pods: "+c[1]) {
			t.Errorf("%s: want a red run that says %q, found %s", c[0], c[1], found)
		}
	}
}
