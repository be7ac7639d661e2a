# A story: what is there, what happens, what must hold. `vmreplay explain` knows
# every word of it; scenarios/README.md shows the language by example.
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: {{.Name}} # the name of the file
description: >
  What happens, in which order, and why that order is unlucky.

given:
{{- if .Fixtures}}
  # Fixtures are files with objects; objects written out here come after them.
  fixtures: [{{.Fixtures}}]
{{- else}}
  # fixtures: [NAME] are files with objects; objects: [...] are written out here.
{{- end}}
  # A cluster that works by itself, with the nodes node-a, node-b and node-c if none are
  # given. In its place, a list names the parts that play along: `vmreplay explain stand-ins`.
  # Without one, the timeline does its work.
  standIns: cluster

# Without controllers, the story is about the cluster alone.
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

# Caches that lag: the watch of one process for one kind, slowed or held.
# informerClock:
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

# All variants have to pass. A story of a bug that some variants have names each of
# {{.Variants}} once:
# verdicts:
#   green: [...]
#   red:
#     none: [seen]
{{- end}}
