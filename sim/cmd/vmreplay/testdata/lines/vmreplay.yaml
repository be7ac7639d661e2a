# Two modules with different versions of client-go.
apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: portmover, dir: ../../../../../fixtures/examples/tree, package: ./migration, binding: ../../../../../fixtures/examples/bindings/portmover_test.go.txt, patches: '../../../../../fixtures/examples/patches/*.diff'}
  - {name: nodenote, dir: ../../../../../fixtures/examples/manager, package: ./annotate, modfile: go-0.37.mod, binding: ../../../../../fixtures/examples/bindings/nodenote_test.go.txt}
