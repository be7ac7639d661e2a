package discover

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

func TestObjectsThatAShellCommandPassesToKubectl(t *testing.T) {
	const manifest = "apiVersion: a/v1\nkind: Gear\nmetadata:\n  name: one\n"
	for _, command := range []string{"kubectl apply -f - <<EOF\n%EOF", "echo '\n%' | kubectl create -f -", "echo \"%\" | kubectl apply -f -"} {
		var got []string
		for _, o := range objects.ParseMarkdown("README.md", []byte("```console\n"+strings.Replace(command, "%", manifest, 1)+"\n```\n")) {
			got = append(got, o.GetKind()+" "+o.GetName())
		}
		if !slices.Equal(got, []string{"Gear one"}) {
			t.Errorf("%q: got %v, want the Gear", command, got)
		}
	}
}
