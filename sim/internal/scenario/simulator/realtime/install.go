package realtime

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Define reads the server's own objects, creates the CRDs of kinds, and waits until the server serves them.
func (a *ServerAPI) Define(kinds []string) error {
	a.awaitWrite(http.MethodPost)
	for _, kind := range kinds {
		if _, err := a.Load(a.Kinds[kind].Definition()); err != nil {
			return fmt.Errorf("the CRD of %s: %w", kind, err)
		}
	}
	for _, kind := range kinds {
		for {
			_, err := a.exchange(http.MethodGet, a.Kinds.Path(engine.Ref{Kind: kind}, "")+"?resourceVersion=0", "", nil)
			if !apierrors.IsNotFound(err) && !apierrors.IsTooManyRequests(err) { // the cache of a new kind is not ready at once
				break
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
	return a.ctx.Err()
}

// Load implements simulator.API. It puts webhook configurations off until InstallWebhooks, because nothing serves them
// while the initial objects are created.
func (a *ServerAPI) Load(content map[string]any) (*apiserver.Object, error) {
	content, err := deepCopy(content)
	if err != nil {
		return nil, err
	}
	if conversion, ok := fakekit.Field(content, "spec", "conversion", "webhook", "clientConfig").(map[string]any); ok {
		a.trustPods(conversion)
	}
	if kind := content["kind"]; kind == "MutatingWebhookConfiguration" || kind == "ValidatingWebhookConfiguration" {
		a.webhooks = append(a.webhooks, content)
		return nil, nil //nolint:nilnil // the object does not exist yet
	}
	return a.Apply(content)
}

// InstallWebhooks creates the webhook configurations that Load has put off, without the named webhooks.
func (a *ServerAPI) InstallWebhooks(without []string) error {
	for _, content := range a.webhooks {
		hooks := slices.DeleteFunc(fakekit.Items(content, "webhooks"), func(hook map[string]any) bool { return slices.Contains(without, fakekit.String(hook, "name")) })
		for _, hook := range hooks {
			if client, ok := hook["clientConfig"].(map[string]any); ok {
				a.trustPods(client)
			}
		}
		content["webhooks"] = hooks
		if _, err := a.Apply(content); err != nil {
			return fmt.Errorf("%s: %w", a.Kinds.RefOf(content), err)
		}
	}
	return nil
}

// trustPods adds the certificate of the pods to a webhook's authorities, as cert-manager would.
func (a *ServerAPI) trustPods(clientConfig map[string]any) {
	own, _ := base64.StdEncoding.DecodeString(fakekit.String(clientConfig, "caBundle")) // a placeholder counts as no authority
	clientConfig["caBundle"] = base64.StdEncoding.EncodeToString(slices.Concat(own, []byte("\n"), a.Plane.PodCertificate))
}

// Apply implements simulator.API. It creates or replaces an object, and its namespace if that is missing.
func (a *ServerAPI) Apply(content map[string]any) (*apiserver.Object, error) {
	ref := a.Kinds.RefOf(content)
	if ref.Kind == "" || a.Kinds.Internal(ref.Kind) {
		return a.Memory.Load(content)
	}
	content, err := deepCopy(content)
	if err != nil {
		return nil, err
	}
	if err := a.prepareNamespace(ref); err != nil {
		return nil, err
	}
	u := unstructured.Unstructured{Object: content}
	givenUID := string(u.GetUID())
	u.SetUID("")
	a.uids.replaceIn(content)
	version := u.GroupVersionKind().Version
	method, path := http.MethodPost, a.Kinds.pathIn(version, engine.Ref{Kind: ref.Kind, Namespace: ref.Namespace}, "")
	u.SetResourceVersion("")
	if old := a.objects[ref]; old != nil {
		method, path = http.MethodPut, a.Kinds.pathIn(version, ref, "")
		u.SetResourceVersion(fakekit.String(old.Content(), "metadata", "resourceVersion"))
		if ref.Kind == fakekit.KindClaim { // replacing the claim would unbind its volume
			method = http.MethodPatch
		}
	}
	body, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	contentType := jsonType
	if method == http.MethodPatch {
		contentType = string(types.MergePatchType)
	}
	stored, err := a.exchange(method, path, contentType, body)
	if err != nil {
		return nil, err
	}
	ref = a.Kinds.RefOf(stored)
	if err := a.noteUID(givenUID, fakekit.String(stored, "metadata", "uid")); err != nil {
		return nil, err
	}
	if status, _ := content["status"].(map[string]any); len(status) > 0 && a.Kinds[ref.Kind].Status && ref.Kind != crdKind {
		err = a.setStatus(version, ref, status)
	}
	return a.objects[ref], err
}

// prepareNamespace creates what the server needs to admit an object. The controller of ServiceAccounts would be too
// late for an initial pod.
func (a *ServerAPI) prepareNamespace(of engine.Ref) error {
	var needed []engine.Ref
	if of.Namespace != "" {
		needed = append(needed, engine.Ref{Kind: "Namespace", Name: of.Namespace})
	}
	if of.Kind == "Pod" && a.Plane.ServiceAccounts {
		needed = append(needed, engine.Ref{Kind: "ServiceAccount", Namespace: of.Namespace, Name: "default"})
	}
	for _, ref := range needed {
		if a.objects[ref] != nil {
			continue
		}
		if _, err := a.Apply(map[string]any{"apiVersion": "v1", "kind": ref.Kind, "metadata": namesOf(ref)}); err != nil {
			return err
		}
	}
	return nil
}

func (a *ServerAPI) setStatus(version string, ref engine.Ref, status any) error {
	body, err := json.Marshal(map[string]any{"status": status})
	if err == nil {
		_, err = a.exchange(http.MethodPatch, a.Kinds.pathIn(version, ref, "status"), string(types.MergePatchType), body)
	}
	return err
}

// deepCopy copies the content of a scenario's object, which is shared.
func deepCopy(content map[string]any) (map[string]any, error) {
	text, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	out := map[string]any{}
	return out, utiljson.Unmarshal(text, &out)
}
