# Two modules with different versions of client-go.
apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: portmover, dir: ../../../../../fixtures/tree, package: ./migration, binding: ../../../../../fixtures/bindings/portmover_test.go.txt, patches: '../../../../../fixtures/patches/*.diff'}
  - {name: nodenote, dir: ../../../../../fixtures/manager, package: ./annotate, modfile: go-0.37.mod, binding: ../../../../../fixtures/bindings/nodenote_test.go.txt}
