# Enabled: the standard set, which includes go vet, and linters that find bugs or inconsistencies
# that a reviewer would otherwise point out. Linters that only enforce taste are off.
version: "2"

run:
  build-tags: [conformance, tools, kustomize_disable_go_plugin_support]

linters:
  default: standard
  enable:
    - copyloopvar
    - depguard
    - errorlint
    - forbidigo
    - funlen
    - gocritic
    - misspell
    - nakedret
    - nestif
    - nilerr
    - nolintlint
    - revive
    - unconvert
    - unparam
    - usestdlibvars

  settings:
    # Which package may import which.
    depguard:
      rules:
        agent:
          # The agent is compiled into users' modules, which may use any Kubernetes version.
          files: ["**/sim/lockstep/*.go", "**/sim/internal/agent/**", "!$test"]
          list-mode: strict
          allow: ["$gostd", github.com/vmreplay/vmreplay/sim/internal/agent]
        controllers:
          # Controllers under test receive only a *rest.Config and a context, as in production.
          files: ["**/sim/internal/packs/ovn/migration/*.go", "**/sim/internal/packs/deckhouse/machine/*.go", "!$test"]
          deny:
            - pkg: github.com/vmreplay/vmreplay/sim/internal/engine
              desc: a controller under test must not import the simulator
            - pkg: github.com/vmreplay/vmreplay/sim/internal/cluster
              desc: a controller under test must not import the simulator
        command:
          files: ["**/sim/cmd/vmreplay/*.go", "**/sim/cmd/vmreplay/internal/{cli,cmdline,servecmd,terminal,testcmd}/*.go", "!$test"]
          deny:
            - pkg: github.com/vmreplay/vmreplay/sim/internal/engine$
              desc: the command only parses flags and prints; running scenarios belongs in sim/internal
            - pkg: github.com/vmreplay/vmreplay/sim/internal/scenario/check
              desc: the command only parses flags and prints; evaluating runs belongs in sim/internal
        report:
          files: ["**/sim/internal/finding/report/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/vmreplay/vmreplay/sim/internal/util/mask, github.com/vmreplay/vmreplay/sim/internal/util/textfit]
          deny:
            - pkg: github.com/vmreplay/vmreplay
              desc: package report only formats results and must not import the simulator
        parser:
          files: ["**/sim/**/*.go", "!$test", "!**/sim/internal/util/goparse/*.go"]
          deny:
            - pkg: go/parser
              desc: use util/goparse, because the source may be written for a newer Go
        core:
          # Only the agent may import math/rand: it seeds the global source for the code under test.
          files: ["!$test", "!**/sim/internal/agent/**"]
          deny:
            - pkg: math/rand$
              desc: use math/rand/v2 with the seed of the run
            - pkg: github.com/stretchr/testify
              desc: use go-cmp
            - pkg: github.com/pkg/errors
              desc: use errors and fmt.Errorf

    # A run must depend only on the scenario, the variant and the schedule.
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|AfterFunc|Tick|NewTimer|NewTicker)$
          msg: "use the engine's clock, not the wall clock"
        - pattern: ^(fmt\.Print.*|print|println)$
          msg: "write to the io.Writer that you were given"

    funlen:
      lines: 80
      statements: 50
    nakedret:
      max-func-lines: 5
    nestif:
      min-complexity: 6
    nolintlint:
      require-explanation: true
      require-specific: true
    gocritic:
      disabled-checks:
        - ifElseChain # a matter of taste
    staticcheck:
      # Quick fixes and style checks only suggest equivalent code.
      checks: ["all", "-QF*", "-ST*"]
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
          arguments:
            - allowed-packages:
                - github.com/onsi/ginkgo/v2
                - github.com/onsi/gomega
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
          arguments: [disableStutteringCheck]
        - name: file-length-limit
          arguments:
            - max: 500
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unreachable-code
        - name: var-declaration

  exclusions:
    generated: lax
    presets: [std-error-handling]
    rules:
      # Table-driven tests are long.
      - path: _test\.go$
        linters: [funlen, nestif, forbidigo, unparam, errcheck]
      # Only the simulator itself must avoid the wall clock. Code that runs inside a
      # synctest bubble uses package time, which is virtual there.
      - path-except: ^sim/(apiserver|internal/(engine|cluster|scenario|finding|search/(loop|looptest|simulate|faults)|history/(generate|values|upgrade|behaviour|setup/(supply|diagnose))))/|^sim/internal/history/[^/]*$
        linters: [forbidigo]
        text: engine's clock
      # serve and confirm run a cluster in real time, and time limits follow the wall clock.
      - path: ^sim/internal/(cluster/envtest/|scenario/(simulator/(live\.go$|realtime/)|run/stop/))
        linters: [forbidigo]
        text: engine's clock
      - path: ^(hack/|sim/cmd/vmreplay/[^/]*$)
        linters: [forbidigo]
        text: io.Writer

formatters:
  enable: [gofmt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
