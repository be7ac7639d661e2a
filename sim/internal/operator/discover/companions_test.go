package discover

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// A container's image and command determine which program it runs.
func TestProgramOf(t *testing.T) {
	o := &Operator{Programs: []Program{{Dir: "cmd/controller"}, {Dir: "cmd/webhook"}, {Dir: "."}}}
	own := &corev1.Container{Image: "registry.example/gears/gears-controller:v1"}
	for _, c := range []struct{ image, command, program string }{
		{own.Image, "", "cmd/controller"},
		{own.Image, "/bin/webhook", "cmd/webhook"},
		{own.Image, "/bin/database", ""},
		{"registry.example/gears/gears-webhook:v1", "", "cmd/webhook"},
		{"registry.example/gears/prehook:v1", "", ""},
		{"registry.example/other/their-webhook:v1", "", ""},
	} {
		container := &corev1.Container{Image: c.image}
		if c.command != "" {
			container.Command = []string{c.command}
		}
		if got := programOf(o.Programs, container, own); got != c.program {
			t.Errorf("%s %s: want the program %q, got %q", c.image, c.command, c.program, got)
		}
	}
}
