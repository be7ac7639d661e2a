package discover

import (
	"runtime"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// A pod gets the repository files that its image contains, including those copied through the build
// stage, and none from other images.
func TestImageFiles(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod":                "module gears.example/gears\n",
		"cmd/manager/main.go":   "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"templates/gear.yaml":   "a: b\n",
		"charts/gear/README":    "",
		"settings/one.txt":      "1",
		"settings/two.txt":      "2",
		"settings/usual.txt":    "3",
		"docs/index.html":       "",
		"cmd/manager/kodata/a":  "",
		"cmd/tool/main.go":      "package main\nfunc main() {}\n",
		"build/docs/Dockerfile": "FROM web\nCOPY docs /docs\nENTRYPOINT [\"/server\"]\n",
		"Dockerfile": `FROM golang AS builder
WORKDIR /workspace
COPY . .
RUN go build -o manager \\
    ./cmd/manager && ln -sf nowhere else
RUN ln -sf programs/manager_${TARGETARCH} manager
FROM small AS agent
COPY --link
COPY docs /docs
ENTRYPOINT ["/agent"]
FROM small AS base
ARG SETTINGS=settings
COPY --chown=1:1 ["settings/one.txt", "settings/t*.txt", "/etc/gears/"]
COPY ${SETTINGS}/usual.txt /etc/usual.txt
FROM base
WORKDIR /app
COPY --from=builder /workspace/manager .
COPY --from=builder /workspace/templates/ ./templates
COPY charts missing ./
COPY --from=builder /workspace/cmd/tool /tool
ENTRYPOINT ["/app/manager"]
`,
	})
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		"/etc/gears/one.txt": "../../settings/one.txt", "/etc/gears/two.txt": "../../settings/two.txt", "/etc/usual.txt": "../../settings/usual.txt",
		"/app/templates": "../../templates", "/app": "../../charts", "/var/run/ko": "kodata",
	}
	if diff := cmp.Diff(want, o.Pod.Image); diff != "" || o.Pod.WorkingDir != "/app" || o.Pod.Env["KO_DATA_PATH"] != "/var/run/ko" {
		t.Errorf("in %s (-want +got):\n%s", o.Pod.WorkingDir, diff)
	}
	if o.Pod.Files["/app/programs/manager_"+runtime.GOARCH] == "" {
		t.Errorf("want the target of the symbolic link, got %v", o.Pod.Files)
	}
}
