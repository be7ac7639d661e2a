package notes

import (
	"net/http"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// The write gives a search something to delay.
func TestCreate(t *testing.T) {
	var env envtest.Environment
	client, err := env.Start(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	note := strings.NewReader(`{"metadata": {"name": "` + Name() + `"}}`)
	answer, err := client.Post(env.Config.Host+"/api/v1/namespaces/default/configmaps", "application/json", note)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusCreated {
		t.Fatal(answer.Status)
	}
}
