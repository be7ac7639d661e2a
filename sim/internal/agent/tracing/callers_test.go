package tracing

import (
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
)

func TestSourceLocation(t *testing.T) {
	const module, copied = "widgets.example/op", "widgets.example/op/vmreplay_lockstep/agent"
	own := agentAround(runtime.Frame{Function: copied + "/tracing.Callers", File: "/src/op/vmreplay_lockstep/agent/tracing/callers.go"})
	for _, test := range []struct{ module, function, file, want string }{
		{module, "widgets.example/op/internal/ctl.(*R).ensure", "/src/op/internal/ctl/widget.go", "internal/ctl/widget.go:7 (*R).ensure"},
		{module, "widgets.example/op.main", "widgets.example/op/main.go", "main.go:7 main"},
		{module, "widgets.example/op/api/v1%2e2.Make.func1", "/src/op/api/v1.2/make.go", "api/v1.2/make.go:7 Make.func1"},
		{module, "widgets.example/operator.Start", "/src/operator/start.go", ""},
		{module, "k8s.io/client-go/rest.(*Request).Do", "/mod/request.go", ""},
		{module, copied + "/bubble.(*process).post", "/src/process.go", ""},
		{module, copied + ".(*Env).Note", "/src/env.go", ""},
		{module, "widgets.example/op/cmd.run.Queue.func1", "/src/op/vmreplay_lockstep/agent/queue.go", ""},
		{module, "widgets.example/op/agent/pod.Start", "/src/op/agent/pod/pod.go", "agent/pod/pod.go:7 Start"},
		{module, "widgets.example/op/cmd.TestIt.Main.func1.2", "/src/op/vmreplay_lockstep/main.go", ""},
		{module, "widgets.example/op/vmreplay_election.run", "/src/op/vmreplay_election/election.go", ""},
		{module, "widgets.example/op/cmd.TestMain", "/src/op/cmd/vmreplay_main_test.go", ""},
		{"", "main.main", "main.go", ""},
		{"github.com/vmreplay/vmreplay", simPrefix + "internal/engine.(*Engine).run", "run.go", ""},
		{"github.com/vmreplay/vmreplay", simPrefix + "internal/packs/toy.Run", "toy.go", "sim/internal/packs/toy/toy.go:7 Run"},
	} {
		if got := sourceLocation(test.module, own, runtime.Frame{Function: test.function, File: test.file, Line: 7}); got != test.want {
			t.Errorf("%s: expected %q, found %q", test.function, test.want, got)
		}
	}
}

func TestLocallyReplacedModulesCountAsOwn(t *testing.T) {
	got := modulesOf(&debug.BuildInfo{Main: debug.Module{Path: "widgets.example/op/cmd"}, Deps: []*debug.Module{
		{Path: "widgets.example/op", Replace: &debug.Module{Path: "../", Version: "(devel)"}},
		{Path: "sigs.k8s.io/controller-runtime", Replace: &debug.Module{Path: aliasRoot + "controller-runtime@v0.24.1", Version: "(devel)"}},
		{Path: "k8s.io/client-go", Version: "v0.36.0"},
		{Path: "k8s.io/api", Replace: &debug.Module{Path: "fork.example/api", Version: "v1.0.0"}},
	}})
	if want := []string{"widgets.example/op/cmd", "widgets.example/op"}; !slices.Equal(got, want) {
		t.Errorf("want %v, found %v", want, got)
	}
}
