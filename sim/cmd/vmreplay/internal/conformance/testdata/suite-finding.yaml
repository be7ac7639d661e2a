# A finding for fixtures/examples/suite with every kind of fault. Only the last fault makes its spec fail.
apiVersion: vmreplay/v1alpha1
kind: SuiteFinding
id: 0123abcd
class: controller
package: ./testdata/races
date: 2026-05-01T00:00:00Z
seed: 1
tests:
  - test: TestAccounts
  - test: An account publishes its region
    schedule:
      - {point: "test: create ServiceAccount #1", lateReply: 20ms}
      - {point: "controller: create ConfigMap #1", lost: true}
      - {point: "controller: delete ConfigMap #1", delay: 10ms}
  - test: An account gets the pull secret of its registry
    schedule:
      - {point: "test: create Secret #1", delay: 10ms}
      - {point: "controller: update ServiceAccount #1", concurrentWrite: true}
      - {point: "controller: update ServiceAccount #2", status: 500}
  - test: An account gets one token
    schedule:
      - {point: "controller: deliver Secret ADDED #1", delay: 1s}
