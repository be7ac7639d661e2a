package oracle_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// This file has the parts of the siteOperator that the oracles of contracts are about.

// admit fills in missing values, and rejects a spec that cannot work.
func (op *siteOperator) admit(ctx context.Context, site *unstructured.Unstructured) error {
	spec := jsonobj.Map(site.Object, "spec")
	applies := op.has("defaults") && (!op.has("at-first") || site.GetGeneration() == 1)
	if applies && (spec["cached"] == false || slices.Contains([]any{spec["limit"], spec["ttl"], spec["port"]}, any(int64(0)))) {
		spec["cached"], spec["limit"], spec["ttl"], spec["port"] = true, int64(7), int64(60), int64(80)
		_, err := op.api("Site").Update(ctx, site, metav1.UpdateOptions{})
		return err
	}
	if op.has("applies") || op.has("applies-all") {
		marked := &unstructured.Unstructured{Object: object{"apiVersion": site.GetAPIVersion(), "kind": "Site", "spec": object{"seen": true}}}
		if marked.SetName(site.GetName()); op.has("applies-all") {
			maps.Copy(jsonobj.Map(marked.Object, "spec"), spec)
		}
		applied, err := op.api("Site").Apply(ctx, site.GetName(), marked, metav1.ApplyOptions{FieldManager: "sites"})
		if err != nil {
			return err
		}
		*site = *applied
	}
	if spec["tls"] != nil && op.has("demands-issuer") {
		op.failure = "an issuer is required"
		return errors.Join(op.report(ctx, site, "Waiting"), errors.New(op.failure))
	}
	if spec["tls"] != nil && op.has("needs-issuer") {
		return errors.New("no issuer is configured")
	}
	return nil
}

// settings copies some fields into a ConfigMap, and acts on the children of other Sites if a quirk says so.
func (op *siteOperator) settings(ctx context.Context, site *unstructured.Unstructured) error {
	spec, name := jsonobj.Map(site.Object, "spec"), site.GetName()
	if name != "shop" && op.has("sweeps") {
		if err := op.remove(ctx, "ConfigMap", "shop-extra"); err != nil {
			return err
		}
	}
	if spec["readHost"] == nil {
		return nil
	}
	read, write := spec["readHost"], spec["writeHost"]
	mirrors, _ := spec["mirrors"].([]any)
	switch {
	case op.has("swaps"):
		read, write = write, read
	case op.has("one-host"):
		write = read
	case op.has("names-writer"):
		write = "main"
	case op.has("one-mirror"):
		mirrors = mirrors[:1]
	case op.has("one-name"):
		name = "shop"
	}
	text := fmt.Sprintf("read-host %v\nwrite-host %v\nmirrors %v\n", read, write, mirrors)
	if op.has("lists-peers") {
		all, err := op.api("Site").List(ctx, metav1.ListOptions{})
		if err != nil {
			return err
		}
		for _, peer := range all.Items {
			text += "peer " + peer.GetName() + "\n"
		}
	}
	return op.ensure(ctx, site, "ConfigMap", name+"-settings", !op.has("one-name"), func(c *unstructured.Unstructured, _ bool) {
		c.Object["data"] = object{"site.conf": text}
	})
}

// export creates a Job in each minute.
func (op *siteOperator) export(ctx context.Context, site *unstructured.Unstructured) error {
	spec := jsonobj.Map(site.Object, "spec")
	if spec["exports"] == nil || op.missesTick(site) {
		return nil
	}
	jobs, err := op.api("Job").List(ctx, metav1.ListOptions{})
	if err != nil || op.has("stalls") && slices.ContainsFunc(jobs.Items, func(job unstructured.Unstructured) bool { return jsonobj.Condition(job.Object, "Failed") != nil }) {
		return err
	}
	if op.target == nil || !op.has("remembers") {
		op.target = spec["target"]
	}
	name := fmt.Sprint("export-", 100000+int(time.Since(op.started)/time.Minute))
	return op.ensure(ctx, site, "Job", name, true, func(job *unstructured.Unstructured, fresh bool) {
		if fresh {
			pod := podSpec("zone-a")
			pod["restartPolicy"], jsonobj.Items(pod, "containers")[0]["args"] = "Never", []any{fmt.Sprint(op.target), fmt.Sprint("after ", len(jobs.Items))}
			job.Object["spec"] = object{"template": object{"spec": pod}}
		}
	})
}

// amend adds to a new status what the quirks make of the old one.
func (op *siteOperator) amend(status object, site *unstructured.Unstructured) {
	old, now := jsonobj.Condition(site.Object, "Ready"), jsonobj.Items(status, "conditions")[0]
	ready := map[bool]int64{true: 1}[now["status"] == "True"]
	switch {
	case op.has("twice") && now["status"] == "True":
		status["conditions"] = []any{now, object{"type": "Ready", "status": "True", "reason": "Created"}}
	case op.has("members"):
		status["conditions"] = []any{now, object{"type": "Up", "status": "True", "member": "a"}, object{"type": "Up", "status": "True", "member": "b"}}
	case op.has("always-ready"), op.has("stays-ready") && old["status"] == "True":
		now["status"] = "True"
	case op.has("counts"):
		status["readyReplicas"], status["observedGeneration"] = ready, site.GetGeneration()
	case op.has("keeps-count"):
		earlier, _ := jsonobj.Int(site.Object, "status", "readyReplicas")
		status["readyReplicas"] = max(ready, earlier)
	case op.failure != "":
		now["message"] = op.failure
	case op.has("own-count"), op.has("keeps-own-count"):
		earlier, _ := jsonobj.Int(site.Object, "status", "serving")
		if status["serving"], status["wanted"] = ready, int64(1); op.has("keeps-own-count") {
			status["serving"] = max(ready, earlier)
		}
	case op.has("logs-states"):
		status["conditions"] = []any{now, object{"type": "Starting", "status": "True"}, now}
	case op.has("asks-for-restart") && site.GetGeneration() > 1:
		status["conditions"] = []any{now, object{"type": "RestartRequired", "status": "True"}}
	case op.has("manual"):
		status["conditions"] = []any{now, object{"type": "ManualScaling", "status": "True"}}
	case op.has("fails-over") && site.GetGeneration() > 1:
		status["phase"] = "Failover"
	case op.has("keeps-runtime"):
		status["runtime"] = cmp.Or(jsonobj.String(site.Object, "status", "runtime"), jsonobj.String(site.Object, "spec", "runtime"))
	case op.has("first-generation"):
		status["observedGeneration"] = int64(1)
	}
}
