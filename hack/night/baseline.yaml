# The known limits of the fixed variants, which search.sh accepts.
apiVersion: vmreplay/v1alpha1
kind: Baseline
causes:
  - id: "c52cbff6"
    scenario: two-migrations
    reason: >-
      Variant wake cannot recall a write that is under way. If the reset after a failed migration reaches OVN late, it
      removes the options that the next migration to the same node has found in place, until the handler sets them again
    budget: 60000
    depth: 2
