//go:build conformance

package conformance

import (
	"slices"
	"strconv"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// BenchmarkEnvtestLatency reports the median latencies of real envtest, as a controller-runtime client sees
// them. Every latency counts from the start of the request.
func BenchmarkEnvtestLatency(b *testing.B) {
	_, config := start(b, func(env *envtest.Environment) { env.CRDDirectoryPaths = []string{shapesFolder} })
	config.QPS = -1
	c, err := client.NewWithWatch(config, client.Options{Scheme: typedScheme()})
	if err != nil {
		b.Fatal(err)
	}
	b.Run("custom", func(b *testing.B) {
		const version = "shapes.example.com/v1"
		measureLatencies(b, c, &unstructured.Unstructured{Object: map[string]any{"apiVersion": version, "kind": "Open", "spec": map[string]any{"known": "a"}}},
			&unstructured.UnstructuredList{Object: map[string]any{"apiVersion": version, "kind": "OpenList"}})
	})
	b.Run("Deployment", func(b *testing.B) { measureLatencies(b, c, deploymentOf("a"), &appsv1.DeploymentList{}) })
}

func measureLatencies(b *testing.B, c client.WithWatch, sample client.Object, list client.ObjectList) {
	ctx, events, latencies := b.Context(), eventTimes(b, c, list), map[string][]time.Duration{}
	measure := func(verb string, request func() error) {
		began := time.Now()
		if err := request(); err != nil {
			b.Fatal(err)
		}
		latencies[verb] = append(latencies[verb], time.Since(began))
		if verb == "get" {
			return
		}
		select {
		case at := <-events:
			latencies[verb+"-event"] = append(latencies[verb+"-event"], at.Sub(began))
		case <-time.After(waitTimeout):
			b.Fatalf("no event followed the %s", verb)
		}
	}
	for i := 0; b.Loop(); i++ {
		o := sample.DeepCopyObject().(client.Object)
		o.SetNamespace("default")
		o.SetName("a" + strconv.Itoa(i))
		measure("create", func() error { return c.Create(ctx, o) })
		measure("get", func() error { return c.Get(ctx, client.ObjectKeyFromObject(o), o) })
		o.SetAnnotations(map[string]string{"changed": "true"})
		measure("update", func() error { return c.Update(ctx, o) })
		measure("delete", func() error { return c.Delete(ctx, o) })
	}
	b.ReportMetric(0, "ns/op")
	for name, all := range latencies {
		slices.Sort(all)
		b.ReportMetric(all[len(all)/2].Seconds()*1000, name+"-ms")
	}
}

// eventTimes watches a kind, and yields the time at which each event arrives.
func eventTimes(b *testing.B, c client.WithWatch, list client.ObjectList) <-chan time.Time {
	w, err := c.Watch(b.Context(), list, client.InNamespace("default"))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(w.Stop)
	times := make(chan time.Time, 1)
	go func() {
		for range w.ResultChan() {
			times <- time.Now()
		}
	}()
	return times
}
