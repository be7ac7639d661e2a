package conformance

import (
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// streamedList returns the options with which a reflector asks for a streamed list.
func streamedList(version string) metav1.ListOptions {
	return metav1.ListOptions{
		SendInitialEvents: new(true), AllowWatchBookmarks: true, ResourceVersion: version, ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan,
	}
}

// streamedCases cover what an informer with the WatchListClient feature relies on.
var streamedCases = []testCase{
	{name: "streamed list of nothing", run: func(t *caseRun) {
		next := t.follow(t.pods(), streamedList(""))
		next(1)
		t.create(podYAML, "p")
		next(1)
	}},
	{name: "streamed list is current and sorted", run: func(t *caseRun) {
		for _, name := range []string{"c", "a", "gone", "b"} {
			t.create(podYAML, name)
		}
		t.patch(t.pods(), "a", types.MergePatchType, `{"metadata":{"labels":{"b":"1"}}}`)
		t.raw(http.MethodDelete, "/api/v1/namespaces/NS/pods/gone?gracePeriodSeconds=0", "")
		next := t.follow(t.pods(), streamedList(""))
		next(4)
		t.patch(t.pods(), "b", types.MergePatchType, `{"metadata":{"labels":{"b":"2"}}}`)
		next(1)
	}},
	{name: "streamed list after a known version", run: func(t *caseRun) {
		t.create(podYAML, "a")
		last := t.create(podYAML, "b")
		t.follow(t.pods(), streamedList(last.GetResourceVersion()))(3)
	}},
	{name: "streamed list of a custom resource", run: func(t *caseRun) {
		t.create(vmimYAML, "m")
		t.follow(t.resource("kubevirt.io/v1", "VirtualMachineInstanceMigration"), streamedList(""))(2)
	}},
}
