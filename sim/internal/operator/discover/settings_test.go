package discover

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestPreferredSettings(t *testing.T) {
	settings := func(store string) string {
		return "{apiVersion: v1, kind: ConfigMap, metadata: {name: gears}, data: {store: " + store + "}}"
	}
	dir := testfiles.New(t, map[string]string{
		"main.go": mainFile, "deploy/operator.yaml": operatorDeployment,
		"settings/cloud/gears.yaml": settings("bucket"), "settings/local/gears.yaml": settings("disk"),
	})
	for preferred, want := range map[string]string{"": "settings/cloud", "settings/local": "settings/local"} {
		o, err := Find(dir, Options{Settings: preferred})
		if err != nil {
			t.Fatal(err)
		}
		folder, _ := o.InstallSettings(engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: "gears"})
		if folder != want {
			t.Errorf("with %q: want the folder %s, got %s", preferred, want, folder)
		}
	}
}
