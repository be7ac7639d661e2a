# A scenario: the initial objects, what happens, and what must hold.
# `vmreplay explain KEYWORD` explains any keyword; docs/guides/scenarios.md has examples.
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: {{.Name}} # the name of the file
description: >
  What happens, in which order, and why that order matters.

given:
{{- if .Fixtures}}
  # Fixtures are files with objects; objects written out here come after them.
  fixtures: [{{.Fixtures}}]
{{- else}}
  # fixtures: [NAME] are files with objects; objects: [...] are written out here.
{{- end}}
  # Run all fake cluster components (scheduler, kubelet, ...), with the nodes node-a, node-b
  # and node-c unless the scenario has its own. A list selects single ones: see
  # `vmreplay explain fakes`. The timeline must do the work of any that is left out.
  fakes: cluster
  settings:
    kube-apiserver.protobuf: true # as a real server does, to clients that prefer it

# Without controllers, the scenario tests the cluster alone.
{{- if .Type}}
controllers:
  - name: {{.Process}} # the process
    type: {{.Type}} # the code that it runs
{{- else}}
# controllers:
#   - name: {{.Process}} # the process
#     type: tree # your own code, as vmreplay.yaml or --tree finds it
{{- end}}

# What happens: at an instant, when an expression is true, or once another event
# has happened. It is one of {{.Events}}.
timeline:
  - name: changed
    at: 1s
    {{.Event}}

# Stale caches: delay or hold one process's watch of one kind.
# informerDelays:
#   - process: {{.Process}}
#     kind: Pod
#     hold: {from: 0s, until: 10s}

# What must hold: one of {{.Checks}}.
expect:
  - name: seen
    eventually: {{.Seen}}
    within: 10s
    of: changed
{{- if .Type}}

# By default every variant must pass. To expect some to fail, list each of
# {{.Variants}} once:
# verdicts:
#   green: [...]
#   red:
#     none: [seen]
{{- end}}
