package workloads

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// These are the names of the operator's pod and node.
const (
	podName  = "pod"
	NodeName = "node-a"
)

// Pod returns the command, arguments, environment and mounts of the container. Leader election is
// off in it; elects reports whether the container turns it on.
func (w *Workload) Pod(all []objects.RepositoryObject) (_ agent.Pod, elects bool) {
	d, c := w.Deployment, w.Container
	p := agent.Pod{
		Namespace: w.Namespace(), ServiceAccount: d.Spec.Template.Spec.ServiceAccountName,
		Env: w.env(all), Files: map[string]string{}, Services: services(d, c, all), WorkingDir: c.WorkingDir,
	}
	command := slices.Concat(commandline.WithoutInit(c.Command), c.Args)
	if len(command) > 0 && (len(c.Command) > 0 || w.isProgramPath(command[0])) {
		p.Command, command = command[0], command[1:]
	}
	command, _ = w.withoutInitFiles(command)
	elects, _ = commandline.ElectionFlag(command)
	for _, arg := range commandline.OverrideFlags(command) {
		p.Args = append(p.Args, expandVariables(arg, p.Env))
	}
	w.mountVolumes(&p, all)
	elects = SimplifyPod(&p) || elects
	return p, elects
}

// isProgramPath reports whether the first argument of a container without a command is the program.
// The entry point of some images only executes its arguments.
func (w *Workload) isProgramPath(arg string) bool {
	name := path.Base(arg)
	return path.IsAbs(arg) && (strings.HasPrefix(w.Container.Name, name) || strings.HasPrefix(w.Deployment.Name, name))
}

// SimplifyPod removes three things that a simulated run does not need:
//
//   - leader election that the environment or a mounted file enables; see commandline.OverrideFlags
//   - client-go's cache mutation detector, which takes three quarters of a run's time
//   - KUBECONFIG, which may point to a proxy sidecar that renames kinds
//
// It reports whether leader election was on.
func SimplifyPod(p *agent.Pod) (elects bool) {
	delete(p.Env, "KUBE_CACHE_MUTATION_DETECTOR")
	delete(p.Env, "KUBECONFIG")
	for name, value := range p.Env {
		if value == "true" && strings.Contains(name, "LEADER_ELECT") && !strings.Contains(name, "DISABLE") {
			p.Env[name], elects = "false", true
		}
	}
	for path, text := range p.Files {
		p.Files[path] = strings.ReplaceAll(text, "leaderElect: true", "leaderElect: false")
		elects = elects || p.Files[path] != text
	}
	return elects
}

// WithPodEnv adds the downward API variables that most installations set and some programs require.
// Values in env take precedence.
func WithPodEnv(env map[string]string, namespace string) map[string]string {
	all := map[string]string{"POD_NAME": podName, "POD_IP": "127.0.0.1", "NODE_NAME": NodeName}
	for _, name := range []string{"POD_NAMESPACE", "OPERATOR_NAMESPACE"} {
		all[name] = cmp.Or(namespace, "default")
	}
	maps.Copy(all, env)
	return all
}

// services maps the address of each Service that selects the pod to the container port behind it.
func services(d *appsv1.Deployment, c *corev1.Container, all []objects.RepositoryObject) map[string]string {
	ports := map[string]string{}
	for _, object := range all {
		var s corev1.Service
		if object.GetKind() != "Service" || runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &s) != nil || len(s.Spec.Selector) == 0 ||
			!labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(d.Spec.Template.Labels)) {
			continue
		}
		for _, port := range s.Spec.Ports {
			to := port.TargetPort
			if i := slices.IndexFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == to.StrVal && p.Name != "" }); i >= 0 {
				to = intstr.FromInt32(c.Ports[i].ContainerPort)
			}
			if to.IntValue() == 0 {
				to = intstr.FromInt32(port.Port)
			}
			ports[fmt.Sprintf("%s.%s.svc:%d", s.Name, cmp.Or(s.Namespace, d.Namespace, "default"), port.Port)] = to.String()
		}
	}
	return ports
}
