# Installs vmreplay and runs it: `uses: vmreplay/vmreplay/hack/action@REF`. At a release tag it
# downloads that release; at a commit or branch it builds vmreplay from that revision.
# Run actions/checkout first. Building, and commands that compile your operator, also need
# actions/setup-go. A self-hosted runner must have version 2.327.1 or later. The job's `defaults` do not
# apply to an action, so set the input `working-directory` instead. A search that has neither flag gets
# `--format summary --report github`. On the default branch, `diff` fills the caches only if the project has
# scenarios. The scripts are tested, but the action has not run on GitHub yet.
name: vmreplay
description: Finds and replays the schedules that break a Kubernetes controller
inputs:
  run:
    description: >-
      The vmreplay command and its flags, such as "diff", "gate" or "try --baseline known.yaml --for 5m --format summary".
      Bash evaluates this text, so pass values that others control, such as a branch name, in "args".
    default: run --report github
  args:
    description: Further arguments, one on each line. They follow those of "run", and no shell evaluates them.
    default: ""
  working-directory:
    description: The folder in which the command runs, relative to the workspace.
    default: .
  cache:
    description: >-
      Whether to restore and save the builds of vmreplay and of your operator, and the memory of "test --for".
      "test --base" only restores that memory.
    default: "true"
  version:
    description: The release tag, commit or branch of vmreplay to install. The default is the revision of this action.
    default: ""
  summary:
    description: Whether to write the job summary. It gets the results of "run", and the output of any command with --format summary or markdown.
    default: "true"
  go-toolchain:
    description: >-
      The value of GOTOOLCHAIN in place of the "local" that actions/setup-go sets. "auto" takes the version of Go from go.mod,
      and lets vmreplay download a supported Go if its patches do not fit that one. "local" downloads none.
    default: auto
  allow-user-namespaces:
    description: >-
      Whether to lift Ubuntu's restriction of user namespaces, which isolate the programs that the operator starts.
      This changes a kernel setting of the whole machine. "auto" does so only on GitHub-hosted runners, "true" also on
      self-hosted ones, and "false" never.
    default: auto
runs:
  using: composite
  steps:
    # This step comes first because a nested `uses` changes github.action_ref.
    - id: settings
      shell: bash
      env:
        ACTION_REF: ${{ github.action_ref }}
        RELEASES: ${{ github.server_url }}/${{ github.action_repository || 'vmreplay/vmreplay' }}/releases/download
      run: '"$GITHUB_ACTION_PATH/settings.sh"'
    - shell: bash
      env:
        ALLOW: ${{ inputs.allow-user-namespaces }}
      run: '"$GITHUB_ACTION_PATH/namespaces.sh"'
    # The key's end is known only after the installation, so this restores the latest build of the ref.
    - if: inputs.cache != 'false'
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.settings.outputs.cache }}/action
        key: vmreplay-program-${{ runner.os }}-${{ runner.arch }}-${{ inputs.version || steps.settings.outputs.ref }}-
        restore-keys: vmreplay-program-${{ runner.os }}-${{ runner.arch }}-${{ inputs.version || steps.settings.outputs.ref }}-
    - id: install
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        ACTION_REF: ${{ steps.settings.outputs.ref }}
        RELEASES: ${{ steps.settings.outputs.releases }}
        CACHE: ${{ steps.settings.outputs.cache }}
        FOLDER: ${{ runner.temp }}/vmreplay
        # Only the program is kept. What it is built from would add gigabytes to the saved Go caches.
        GOCACHE: ${{ runner.temp }}/vmreplay-build
        GOMODCACHE: ${{ runner.temp }}/vmreplay-modules
      run: '"$GITHUB_ACTION_PATH/install.sh"'
    - if: inputs.cache != 'false' && steps.install.outputs.built
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.settings.outputs.cache }}/action
        key: vmreplay-program-${{ runner.os }}-${{ runner.arch }}-${{ inputs.version || steps.settings.outputs.ref }}-${{ steps.install.outputs.id }}
    - id: go
      if: inputs.cache != 'false'
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        RUN: ${{ inputs.run }}
        ARGS: ${{ inputs.args }}
        TOOLCHAIN: ${{ inputs.go-toolchain }}
        SCOPE: ${{ steps.install.outputs.id }} ${{ github.workflow }} ${{ github.job }} ${{ strategy.job-index }} ${{ inputs.working-directory }}
      run: '"$GITHUB_ACTION_PATH/go-caches.sh"'
    - id: builds
      if: steps.go.outputs.key
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.go.outputs.paths }}
        key: ${{ steps.go.outputs.key }}
    # Otherwise the first go command deletes the restored entries when they are five days old.
    - if: steps.builds.outputs.cache-hit == 'true'
      shell: bash
      run: date +%s >"$(go env GOCACHE)/trim.txt"
    - id: searches
      if: inputs.cache != 'false'
      shell: bash
      env:
        RUN: ${{ inputs.run }}
        ARGS: ${{ inputs.args }}
        FOLDER: ${{ inputs.working-directory }}
        SCOPE: ${{ github.workflow }} ${{ github.job }} ${{ strategy.job-index }}
      run: '"$GITHUB_ACTION_PATH/searches.sh"'
    - if: steps.searches.outputs.key
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.settings.outputs.cache }}/searches
        key: ${{ steps.searches.outputs.key }}
        restore-keys: ${{ steps.searches.outputs.prefix }}
    - id: run
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        RUN: ${{ inputs.run }}
        ARGS: ${{ inputs.args }}
        TOOLCHAIN: ${{ inputs.go-toolchain }}
        SUMMARY: ${{ inputs.summary }}
      run: '"$GITHUB_ACTION_PATH/run.sh"'
    # actions/cache would save only after success, and a finding fails the job.
    - if: ${{ !cancelled() && steps.go.outputs.key && steps.run.outputs.built && steps.builds.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.go.outputs.paths }}
        key: ${{ steps.go.outputs.key }}
    - if: ${{ !cancelled() && steps.searches.outputs.save }}
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.settings.outputs.cache }}/searches
        key: ${{ steps.searches.outputs.key }}
