name: setup
description: Prepares an Ubuntu runner for one make target, and restores that target's caches.
inputs:
  target:
    description: the make target of the job
    required: true
runs:
  using: composite
  steps:
    # Without mounts in a user namespace, the tests of confirm fail and those of isolation check less. unshare
    # therefore ends the job here if the restriction remains.
    #
    # Two other restrictions of Ubuntu need no step: a program under "vmreplay debug" permits Delve to attach, and
    # the tests start Chromium without its sandbox.
    - name: Allow user namespaces
      shell: bash
      run: |
        hack/action/namespaces.sh
        unshare --map-root-user --mount --net mount -t tmpfs tmpfs /tmp
    # GitHub promises only 14 GB, and the tests compile Kubernetes in several versions and modes.
    - name: Free disk space
      if: runner.environment == 'github-hosted'
      shell: bash
      run: |
        if (($(df --output=avail --block-size=1G . | tail -n 1) < 30)); then
          sudo rm -rf /usr/local/lib/android /usr/share/dotnet
        fi
        df -h .
    # go-version-file would install the exact version of the go line, which lacks the later fixes of its release.
    - id: release
      shell: bash
      run: sed -nE 's/^go ([0-9]+\.[0-9]+).*/go=\1/p' go.mod >>"$GITHUB_OUTPUT"
    - id: go
      uses: actions/setup-go@v7
      with:
        go-version: ${{ steps.release.outputs.go }}
        check-latest: true
        cache: false
    # Each target compiles different variants of the dependencies, so each has its own cache. The numbered parts of a
    # nightly target share one. It includes the real servers of the conformance tests, which take minutes to build.
    - id: group
      shell: bash
      env:
        TARGET: ${{ inputs.target }}
      run: echo "name=${TARGET%-[0-9]*}" >>"$GITHUB_OUTPUT"
    - id: cache
      uses: actions/cache@v6
      with:
        path: |
          ~/go/pkg/mod
          ~/.cache/go-build
          ~/.cache/golangci-lint
          ~/.cache/vmreplay/envtest
        key: ${{ steps.group.outputs.name }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', 'hack/envtest/build.sh') }}
        restore-keys: ${{ steps.group.outputs.name }}-${{ steps.go.outputs.go-version }}-
    # Otherwise the first go command deletes the restored entries when they are five days old.
    - if: steps.cache.outputs.cache-hit == 'true'
      shell: bash
      run: date +%s >~/.cache/go-build/trim.txt
    # Some tests build without the network, from the module cache.
    - shell: bash
      run: go mod download
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    # make installs missing packages only as root. The runner's image has Chromium and a C compiler.
    - name: Install the programs that tests call
      if: inputs.target != 'build' && inputs.target != 'lint'
      shell: bash
      run: |
        sudo apt-get update
        sudo apt-get install --yes --no-install-recommends fonts-dejavu-core libxml2-utils openvswitch-common ovn-central
