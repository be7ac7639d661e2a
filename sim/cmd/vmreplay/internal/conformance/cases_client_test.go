package conformance

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
)

var configMapsAt = corev1.SchemeGroupVersion.WithResource("configmaps")

func labelled(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Labels: map[string]string{"app": name}}
}

func configMapOf(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: labelled(name), Data: map[string]string{"a": "1"}}
}

func podSpec() corev1.PodSpec {
	return corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "example.com/c:1"}}}
}

// clientCases cover the verbs and options that client libraries use.
var clientCases = slices.Concat([]testCase{
	throughClients("typed, all verbs", func(c *clients) {
		maps := c.typed.CoreV1().ConfigMaps(c.ns)
		made, err := maps.Create(c.ctx, configMapOf("a"), metav1.CreateOptions{})
		c.noteResult(made, err)
		c.noteResult(maps.Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))
		made.Data["a"] = "2"
		c.noteResult(maps.Update(c.ctx, made, metav1.UpdateOptions{}))
		c.noteResult(maps.Update(c.ctx, made, metav1.UpdateOptions{})) // the resourceVersion is stale
		c.noteResult(maps.Patch(c.ctx, "a", types.StrategicMergePatchType, []byte(`{"data":{"b":"3"}}`), metav1.PatchOptions{}))
		c.noteResult(maps.Get(c.ctx, "a", metav1.GetOptions{}))
		c.noteResult(maps.List(c.ctx, metav1.ListOptions{}))
		c.noteResult(nil, maps.Delete(c.ctx, "a", metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions("other")}))
		c.noteResult(nil, maps.Delete(c.ctx, "a", metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &made.UID}}))
		c.noteResult(nil, maps.Delete(c.ctx, "a", metav1.DeleteOptions{}))
		c.noteResult(maps.Get(c.ctx, "a", metav1.GetOptions{}))
	}),
	throughClients("dynamic, all verbs", func(c *clients) {
		maps := c.dynamic.Resource(configMapsAt).Namespace(c.ns)
		made, err := maps.Create(c.ctx, c.object(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}`), metav1.CreateOptions{})
		c.noteResult(made, err)
		made.SetLabels(map[string]string{"app": "x"})
		c.noteResult(maps.Update(c.ctx, made, metav1.UpdateOptions{}))
		c.noteResult(maps.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"data":{"b":"3"}}`), metav1.PatchOptions{}))
		c.noteResult(maps.Patch(c.ctx, "a", types.JSONPatchType, []byte(`[{"op":"test","path":"/data/b","value":"4"}]`), metav1.PatchOptions{}))
		c.noteResult(maps.List(c.ctx, metav1.ListOptions{}))
		c.noteResult(nil, maps.DeleteCollection(c.ctx, metav1.DeleteOptions{}, metav1.ListOptions{LabelSelector: "app in (x,y)"}))
		c.noteResult(maps.List(c.ctx, metav1.ListOptions{}))
	}),
	throughClients("metadata, all verbs", func(c *clients) {
		maps := c.metadata.Resource(configMapsAt).Namespace(c.ns)
		need(c.typed.CoreV1().ConfigMaps(c.ns).Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))(c.caseRun)
		c.noteResult(maps.Get(c.ctx, "a", metav1.GetOptions{}))
		c.noteResult(maps.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"metadata":{"labels":{"app":"z"}}}`), metav1.PatchOptions{}))
		list, err := maps.List(c.ctx, metav1.ListOptions{})
		c.noteResult(list, err)
		w, err := maps.Watch(c.ctx, metav1.ListOptions{ResourceVersion: list.ResourceVersion})
		c.noteResult(nil, maps.Delete(c.ctx, "a", metav1.DeleteOptions{}))
		c.events(1, w, err)
		c.noteResult(maps.Get(c.ctx, "a", metav1.GetOptions{}))
	}),
	throughClients("options of writes", func(c *clients) {
		maps := c.typed.CoreV1().ConfigMaps(c.ns)
		dry := []string{metav1.DryRunAll}
		c.noteResult(maps.Create(c.ctx, configMapOf("a"), metav1.CreateOptions{DryRun: dry}))
		c.noteResult(maps.Get(c.ctx, "a", metav1.GetOptions{}))
		c.noteResult(maps.Create(c.ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "generated-"}}, metav1.CreateOptions{}))
		made := need(maps.Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))(c.caseRun)
		made.Data = nil
		c.noteResult(maps.Update(c.ctx, made, metav1.UpdateOptions{DryRun: dry}))
		c.noteResult(maps.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"data":null}`), metav1.PatchOptions{DryRun: dry}))
		c.noteResult(nil, maps.Delete(c.ctx, "a", metav1.DeleteOptions{DryRun: dry}))
		c.noteResult(maps.Get(c.ctx, "a", metav1.GetOptions{}))
		c.noteResult(maps.Create(c.ctx, configMapOf("b"), metav1.CreateOptions{DryRun: []string{"Some"}}))
		c.noteResult(maps.Create(c.ctx, configMapOf("b"), metav1.CreateOptions{FieldValidation: "Some"}))
	}),
	throughClients("field validation", func(c *clients) {
		maps := c.dynamic.Resource(configMapsAt).Namespace(c.ns)
		machines := c.resource("kubevirt.io/v1", "VirtualMachineInstanceMigration")
		for _, level := range []string{metav1.FieldValidationIgnore, metav1.FieldValidationWarn, metav1.FieldValidationStrict, ""} {
			odd := c.object(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a, colour: red}, date: {a: "1"}}`)
			c.noteResult(maps.Create(c.ctx, odd, metav1.CreateOptions{FieldValidation: level}))
			c.noteResult(maps.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"date":{"b":"3"}}`), metav1.PatchOptions{FieldValidation: level}))
			c.noteResult(maps.Patch(c.ctx, "a", types.StrategicMergePatchType, []byte(`{"date":{"b":"3"}}`), metav1.PatchOptions{FieldValidation: level}))
			c.noteResult(maps.Patch(c.ctx, "a", types.ApplyPatchType, []byte(`{"apiVersion":"v1","kind":"ConfigMap","date":{"b":"3"}}`), metav1.PatchOptions{FieldValidation: level, FieldManager: "m"}))
			odd = c.object(`{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: m}, spec: {vmName: vm}}`)
			c.noteResult(machines.Create(c.ctx, odd, metav1.CreateOptions{FieldValidation: level}))
			c.noteResult(machines.Patch(c.ctx, "m", types.MergePatchType, []byte(`{"spec":{"b":"3"}}`), metav1.PatchOptions{FieldValidation: level}))
			_ = maps.Delete(c.ctx, "a", metav1.DeleteOptions{})
			_ = machines.Delete(c.ctx, "m", metav1.DeleteOptions{})
		}
	}),
	throughClients("server-side apply, and conflicting managers", func(c *clients) {
		maps := c.typed.CoreV1().ConfigMaps(c.ns)
		intent := func(value string) *corev1ac.ConfigMapApplyConfiguration {
			return corev1ac.ConfigMap("a", c.ns).WithData(map[string]string{"a": value})
		}
		c.noteResult(maps.Apply(c.ctx, intent("1"), metav1.ApplyOptions{FieldManager: "one"}))
		c.noteResult(maps.Apply(c.ctx, intent("2"), metav1.ApplyOptions{FieldManager: "two"}))
		c.noteResult(maps.Apply(c.ctx, intent("2"), metav1.ApplyOptions{FieldManager: "two", Force: true}))
		c.noteResult(maps.Apply(c.ctx, intent("2"), metav1.ApplyOptions{}))
		owned := need(maps.Get(c.ctx, "a", metav1.GetOptions{}))(c.caseRun)
		c.noteResult(corev1ac.ExtractConfigMap(owned, "one"))
		c.noteResult(corev1ac.ExtractConfigMap(owned, "two"))
	}),
	throughClients("pages of a list", func(c *clients) {
		maps := c.typed.CoreV1().ConfigMaps(c.ns)
		for _, name := range []string{"a", "b", "c", "d", "e"} {
			need(maps.Create(c.ctx, configMapOf(name), metav1.CreateOptions{}))(c.caseRun)
		}
		page := need(maps.List(c.ctx, metav1.ListOptions{Limit: 2}))(c.caseRun)
		c.noteResult(page, nil)
		c.ok(maps.Delete(c.ctx, "d", metav1.DeleteOptions{})) // later pages must still contain the deleted ConfigMap
		for page.Continue != "" {
			page = need(maps.List(c.ctx, metav1.ListOptions{Limit: 2, Continue: page.Continue}))(c.caseRun)
			c.noteResult(page, nil)
		}
		c.noteResult(maps.List(c.ctx, metav1.ListOptions{Limit: 1, LabelSelector: "app!=a"}))
		c.noteResult(maps.List(c.ctx, metav1.ListOptions{Continue: "nonsense"}))
	}),
	throughClients("selectors", func(c *clients) {
		pods := c.typed.CoreV1().Pods(c.ns)
		for _, name := range []string{"a", "b"} {
			need(pods.Create(c.ctx, &corev1.Pod{ObjectMeta: labelled(name), Spec: podSpec()}, metav1.CreateOptions{}))(c.caseRun)
		}
		for _, labels := range []string{"app=a", "app in (a,b),app!=a", "!app", "app in", "app>1"} {
			c.noteResult(pods.List(c.ctx, metav1.ListOptions{LabelSelector: labels}))
		}
		for _, fields := range []string{"metadata.name=a", "status.phase!=Pending", "spec.nodeName=", "spec.hostname=a", "a"} {
			c.noteResult(pods.List(c.ctx, metav1.ListOptions{FieldSelector: fields}))
		}
	}),
	throughClients("watches", func(c *clients) {
		maps := c.typed.CoreV1().ConfigMaps(c.ns)
		made := need(maps.Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))(c.caseRun)
		yes, second := true, int64(1)
		w, err := maps.Watch(c.ctx, metav1.ListOptions{SendInitialEvents: &yes, AllowWatchBookmarks: true, ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan})
		c.events(2, w, err)
		w, err = maps.Watch(c.ctx, metav1.ListOptions{SendInitialEvents: &yes})
		c.events(1, w, err)
		w, err = maps.Watch(c.ctx, metav1.ListOptions{TimeoutSeconds: &second})
		c.events(2, w, err)
		w, err = maps.Watch(c.ctx, metav1.ListOptions{ResourceVersion: made.ResourceVersion, LabelSelector: "app=a"})
		need(maps.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"data":{"b":"3"}}`), metav1.PatchOptions{}))(c.caseRun)
		need(maps.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"metadata":{"labels":{"app":"b"}}}`), metav1.PatchOptions{}))(c.caseRun)
		c.events(2, w, err)
		w, err = maps.Watch(c.ctx, metav1.ListOptions{ResourceVersion: "nonsense"})
		c.events(1, w, err)
	}),
	throughClients("scale", func(c *clients) {
		deployments := c.typed.AppsV1().Deployments(c.ns)
		need(deployments.Create(c.ctx, deploymentOf("a"), metav1.CreateOptions{}))(c.caseRun)
		scale, err := deployments.GetScale(c.ctx, "a", metav1.GetOptions{})
		c.noteResult(scale, err)
		scale = &autoscalingv1.Scale{ObjectMeta: metav1.ObjectMeta{Name: "a", Namespace: c.ns}, Spec: autoscalingv1.ScaleSpec{Replicas: 5}}
		c.noteResult(deployments.UpdateScale(c.ctx, "a", scale, metav1.UpdateOptions{}))
		c.noteResult(deployments.Get(c.ctx, "a", metav1.GetOptions{}))
		scale.Spec.Replicas = -1
		c.noteResult(deployments.UpdateScale(c.ctx, "a", scale, metav1.UpdateOptions{}))
		c.noteResult(deployments.Patch(c.ctx, "a", types.MergePatchType, []byte(`{"spec":{"replicas":2}}`), metav1.PatchOptions{}, "scale"))
		c.noteResult(deployments.Patch(c.ctx, "a", types.StrategicMergePatchType, []byte(`{"spec":{"replicas":4}}`), metav1.PatchOptions{}, "scale"))
		c.noteResult(deployments.GetScale(c.ctx, "b", metav1.GetOptions{}))
	}),
	throughClients("token", func(c *clients) {
		accounts := c.typed.CoreV1().ServiceAccounts(c.ns)
		need(accounts.Create(c.ctx, &corev1.ServiceAccount{ObjectMeta: labelled("a")}, metav1.CreateOptions{}))(c.caseRun)
		asked := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: new(int64(3600))}}
		given, err := accounts.CreateToken(c.ctx, "a", asked, metav1.CreateOptions{})
		if err == nil {
			c.note("there is a token", given.Status.Token != "")
			given.Status.Token, given.Spec.Audiences = "", nil
		}
		c.noteResult(given, err)
		c.noteResult(accounts.CreateToken(c.ctx, "b", asked, metav1.CreateOptions{}))
	}),
	throughClients("approval", func(c *clients) {
		requests := c.typed.CertificatesV1().CertificateSigningRequests()
		made, err := requests.Create(c.ctx, signingRequest(c.ns), metav1.CreateOptions{})
		c.noteResult(made, err)
		if err != nil {
			return
		}
		made.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "Test"}}
		c.noteResult(requests.UpdateApproval(c.ctx, made.Name, made, metav1.UpdateOptions{}))
	}),
	throughClients("binding and eviction", func(c *clients) {
		pods := c.typed.CoreV1().Pods(c.ns)
		need(pods.Create(c.ctx, &corev1.Pod{ObjectMeta: labelled("a"), Spec: podSpec()}, metav1.CreateOptions{}))(c.caseRun)
		to := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Target: corev1.ObjectReference{Kind: "Node", Name: "n"}}
		c.noteResult(nil, pods.Bind(c.ctx, to, metav1.CreateOptions{}))
		c.noteResult(nil, pods.Bind(c.ctx, to, metav1.CreateOptions{}))
		c.noteResult(pods.Get(c.ctx, "a", metav1.GetOptions{}))
		c.noteResult(nil, pods.EvictV1(c.ctx, &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: "a"}}))
		c.noteResult(nil, pods.EvictV1(c.ctx, &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: "b"}}))
		c.noteResult(pods.Get(c.ctx, "a", metav1.GetOptions{}))
	}),
	throughClients("logs of an unscheduled pod", func(c *clients) {
		pods := c.typed.CoreV1().Pods(c.ns)
		need(pods.Create(c.ctx, &corev1.Pod{ObjectMeta: labelled("a"), Spec: podSpec()}, metav1.CreateOptions{}))(c.caseRun)
		text, err := pods.GetLogs("a", &corev1.PodLogOptions{}).DoRaw(c.ctx)
		c.noteResult(string(text), err)
		_, err = pods.GetLogs("b", &corev1.PodLogOptions{}).DoRaw(c.ctx)
		c.noteResult(nil, err)
		_, err = pods.GetLogs("a", &corev1.PodLogOptions{Container: "x"}).DoRaw(c.ctx)
		c.noteResult(nil, err)
	}),
	throughClients("status of a custom resource", func(c *clients) {
		r := c.resource("kubevirt.io/v1", "VirtualMachineInstanceMigration")
		made := need(r.Create(c.ctx, c.object(vmimYAML, "m"), metav1.CreateOptions{}))(c.caseRun)
		c.ok(unstructured.SetNestedField(made.Object, "Running", "status", "phase"))
		c.noteResult(r.UpdateStatus(c.ctx, made, metav1.UpdateOptions{}))
		c.noteResult(r.Get(c.ctx, "m", metav1.GetOptions{}, "status"))
		c.noteResult(r.ApplyStatus(c.ctx, "m", c.object(`{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: m}, status: {phase: Failed}}`),
			metav1.ApplyOptions{FieldManager: "m", Force: true}))
	}),
}, discoveryCases, formCases, cacheCases)

func deploymentOf(name string) *appsv1.Deployment {
	labels := map[string]string{"app": name}
	return &appsv1.Deployment{ObjectMeta: labelled(name), Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(3)), Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: podSpec()},
	}}
}
