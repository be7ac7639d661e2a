package apiserver

import (
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// The second round uses the results that the first one cached.
func TestManagersOfTwoVersionsShareAnObject(t *testing.T) {
	for range 2 {
		s := New(Options{})
		for _, c := range []struct {
			version, options, spec string
			status                 int
			want                   string
		}{
			{"v1", "one", `{scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}, maxReplicas: 3, targetCPUUtilizationPercentage: 50}`, 201, `"targetCPUUtilizationPercentage":50`},
			{"v2", "two", `{minReplicas: 2}`, 200, `"averageUtilization":50`},
			{"v1", "three", `{minReplicas: 3}`, 409, `conflict with \"two\"`},
			{"v2", "three", `{metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]}`, 409, `.spec.targetCPUUtilizationPercentage`},
			{"v1", "three&force=true", `{minReplicas: 3}`, 200, `"maxReplicas":3,"minReplicas":3`},
		} {
			r := s.Serve(&engine.Request{
				Method: http.MethodPatch, Header: map[string]string{"Content-Type": string(types.ApplyPatchType)},
				Path: "/apis/autoscaling/" + c.version + "/namespaces/default/horizontalpodautoscalers/a?fieldManager=" + c.options,
				Body: []byte("{apiVersion: autoscaling/" + c.version + ", kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: " + c.spec + "}"),
			})
			if r.Status != c.status || !strings.Contains(string(r.Body), c.want) {
				t.Errorf("%v: got %d %s", c, r.Status, r.Body)
			}
		}
	}
}
