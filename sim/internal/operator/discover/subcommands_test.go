package discover

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestSubcommandsAndDeclaredVariables(t *testing.T) {
	o, err := Find(testfiles.New(t, map[string]string{"go.mod": "module gears\n", "main.go": `package main

var cli struct {
	RunAll struct{} ` + "`cmd:\"\"`" + `
	Region string ` + "`env:\"REGION,required\"`" + `
}

func main() {
	_ = &cobra.Command{Use: "serve [flags]"}
	_ = []*cli.Command{{Name: "agent", Action: run}}
	app.Command("sync", "Synchronize.")
	exec.Command("git", "status")
	switch os.Args[1] {
	case "check", "--help":
		os.Getenv("ZONE")
	}
}
`}), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([][]string{{"run-all", "serve", "agent", "sync", "check"}, {"REGION", "ZONE"}}, [][]string{Subcommands(o), DeclaredVariables(o)}); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
