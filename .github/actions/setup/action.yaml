name: setup
description: Installs the tools and restores the caches that one make target needs.
inputs:
  target:
    description: the make target of the job
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version-file: go.mod
        cache: false
    # Each target compiles different variants of the dependencies, so each has its own cache. It
    # includes the real servers of the conformance tests, which take minutes to build.
    - uses: actions/cache@v6
      with:
        path: |
          ~/go/pkg/mod
          ~/.cache/go-build
          ~/.cache/golangci-lint
          ~/.cache/vmreplay/envtest
        key: ${{ inputs.target }}-${{ hashFiles('**/go.sum', 'hack/envtest/build.sh') }}
        restore-keys: ${{ inputs.target }}-
    - if: endsWith(inputs.target, 'bats')
      uses: actions/setup-node@v7
      with:
        node-version: 22
    - if: endsWith(inputs.target, 'bats')
      run: sudo hack/browser/programs.sh
      shell: bash
    - if: endsWith(inputs.target, 'conformance')
      run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends openvswitch-common ovn-central
      shell: bash
