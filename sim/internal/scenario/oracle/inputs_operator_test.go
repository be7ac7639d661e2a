package oracle_test

import (
	"bytes"
	"context"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// This file has the parts of the siteOperator that deal with other controllers' objects, with rejected requests and with
// binary data. The operator does not reconcile a Site that is a child or has spec.external, so such a Site stands for an
// object of another controller.

func (op *siteOperator) inputs(ctx context.Context, site *unstructured.Unstructured) error {
	op.sendInvalid(ctx, site)
	return errors.Join(op.retype(ctx, site), op.task(ctx, site), op.derive(ctx, site), op.keystore(ctx, site))
}

// sendInvalid sends a request that the API server rejects for a Site of size l, and ignores the error.
func (op *siteOperator) sendInvalid(ctx context.Context, site *unstructured.Unstructured) {
	switch {
	case jsonobj.String(site.Object, "spec", "size") != "l":
	case op.has("no-version"):
		unversioned := site.DeepCopy()
		unversioned.SetResourceVersion("")
		op.api("Site").Update(ctx, unversioned, metav1.UpdateOptions{})
	case op.has("tests-size"):
		op.api("Site").Patch(ctx, site.GetName(), types.JSONPatchType, []byte(`[{"op": "test", "path": "/spec/size", "value": "s"}]`), metav1.PatchOptions{})
	}
}

// retype creates a Secret, and then tries to change its immutable type. It ignores the rejection unless a quirk says otherwise.
func (op *siteOperator) retype(ctx context.Context, site *unstructured.Unstructured) error {
	if !jsonobj.Bool(site.Object, "spec", "typed") {
		return nil
	}
	if op.retyped && op.has("complains") {
		return errors.New("the Secret has the wrong type")
	}
	err := op.ensure(ctx, site, "Secret", "typed", true, func(s *unstructured.Unstructured, fresh bool) {
		if isReplacement, isAttempt := fresh && op.retyped, !fresh && !op.retyped; isReplacement || isAttempt {
			s.Object["type"] = "example.com/site"
		}
	})
	if !apierrors.IsInvalid(err) || op.has("insists") {
		return err
	}
	if op.retyped = op.has("corrects") || op.has("complains") || op.has("replaces"); op.has("replaces") {
		return op.remove(ctx, "Secret", "typed")
	}
	return nil
}

// task keeps a child until that child has a phase, which the Site then takes over.
func (op *siteOperator) task(ctx context.Context, site *unstructured.Unstructured) error {
	if !jsonobj.Bool(site.Object, "spec", "task") || op.outcome != "" && !op.has("reruns") {
		return nil
	}
	return op.ensure(ctx, site, "Site", "task", true, func(task *unstructured.Unstructured, _ bool) {
		if phase := jsonobj.String(task.Object, "status", "phase"); phase != "" {
			op.outcome = phase
		}
	})
}

// missesTick reports whether spec.deadline is too short for an operator that is late for each tick.
func (op *siteOperator) missesTick(site *unstructured.Unstructured) bool {
	deadline, _ := jsonobj.Int(site.Object, "spec", "deadline")
	return op.has("late") && deadline < 30 && (!op.has("catches-up") || time.Since(op.started) < 3*time.Minute)
}

// derive gives the child "worker" the address and the runtime of the Site spec.base, and a volume of the operator.
func (op *siteOperator) derive(ctx context.Context, site *unstructured.Unstructured) error {
	name := jsonobj.String(site.Object, "spec", "base")
	if name == "" {
		return nil
	}
	base, err := op.api("Site").Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	ensure := func(name string, runtime object) error {
		return op.ensure(ctx, site, "Site", name, true, func(child *unstructured.Unstructured, _ bool) {
			if op.has("keeps-address") && jsonobj.String(child.Object, "spec", "address") != "" {
				return
			}
			child.Object["spec"] = object{"runtime": runtime, "address": jsonobj.String(base.Object, "status", "address")}
		})
	}
	given, runtime := jsonobj.Map(base.Object, "spec", "runtime"), object{}
	maps.Copy(runtime, given)
	volumes, _ := given["volumes"].([]any)
	if op.has("own-volumes") {
		volumes = nil
	}
	if runtime["volumes"] = append(volumes, object{"name": "scratch"}); op.has("no-volumes") {
		delete(runtime, "volumes")
	}
	if op.has("no-tolerations") {
		delete(runtime, "tolerations")
	}
	if op.has("twin") {
		err = ensure("twin", given)
	}
	return errors.Join(err, ensure("worker", runtime))
}

// keystore keeps a Secret with a salted store for spec.alias, and with a random key of spec.keyBytes, which it never replaces.
func (op *siteOperator) keystore(ctx context.Context, site *unstructured.Unstructured) error {
	spec := jsonobj.Map(site.Object, "spec")
	if spec["alias"] == nil {
		return nil
	}
	frame := fmt.Appendf(nil, "\xfe\xed\xfe\xed the entry of %s follows:", spec["alias"])
	salt := sha512.Sum512(fmt.Append(nil, time.Now().UnixNano(), spec))
	return op.ensure(ctx, site, "Secret", "keystore", true, func(s *unstructured.Unstructured, fresh bool) {
		set := func(key string, value []byte) {
			unstructured.SetNestedField(s.Object, base64.StdEncoding.EncodeToString(value), "data", key)
		}
		old, _ := base64.StdEncoding.DecodeString(jsonobj.String(s.Object, "data", "store"))
		if fresh || !bytes.HasPrefix(old, frame) && !op.has("keeps-store") {
			set("store", append(frame, salt[:]...))
		}
		if length, has := jsonobj.Int(spec, "keyBytes"); has && fresh {
			set("key", salt[:length])
		}
	})
}

// released reconciles a deleted Site that does not have the operator's finalizer. A correct operator does nothing.
func (op *siteOperator) released(ctx context.Context, site *unstructured.Unstructured) error {
	if op.has("finalizes-late") {
		site.SetFinalizers(append(site.GetFinalizers(), finalizer))
		op.api("Site").Update(ctx, site, metav1.UpdateOptions{})
	}
	if op.has("resumes") {
		return op.extras(ctx, site)
	}
	return nil
}
