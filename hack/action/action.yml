# Installs vmreplay and runs it: `uses: vmreplay/vmreplay/hack/action@REF`. At a release tag it
# downloads that release; at a commit or branch it builds vmreplay from that revision.
# Run actions/checkout first. Building, and commands that compile your operator, also need
# actions/setup-go.
name: vmreplay
description: Finds and replays the schedules that break a Kubernetes controller
inputs:
  run:
    description: The vmreplay command and its flags, such as "diff", "gate" or "try --baseline known.yaml --for 5m --format summary".
    default: run --report github
  version:
    description: The release tag, commit or branch of vmreplay to install. The default is the revision of this action.
    default: ""
  summary:
    description: Whether to write the job summary. It gets the results of "run", and the output of any command with --format summary or markdown.
    default: "true"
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
    # The cache holds the test binaries of source trees and the patched Go that builds them.
    - id: cache
      uses: actions/cache/restore@v4
      with:
        path: ${{ steps.settings.outputs.cache }}
        key: vmreplay-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-${{ github.sha }}
        restore-keys: |
          vmreplay-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-
          vmreplay-${{ runner.os }}-${{ runner.arch }}-
    - id: install
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        ACTION_REF: ${{ steps.settings.outputs.ref }}
        RELEASES: ${{ steps.settings.outputs.releases }}
        CACHE: ${{ steps.settings.outputs.cache }}
        FOLDER: ${{ runner.temp }}/vmreplay
      run: '"$GITHUB_ACTION_PATH/install.sh"'
    - shell: bash
      env:
        RUN: ${{ inputs.run }}
        SUMMARY: ${{ inputs.summary }}
      run: '"$GITHUB_ACTION_PATH/run.sh"'
    # actions/cache would save only after success, and a finding fails the job.
    - if: ${{ !cancelled() && steps.install.outcome == 'success' && steps.cache.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@v4
      with:
        path: ${{ steps.settings.outputs.cache }}
        key: ${{ steps.cache.outputs.cache-primary-key }}
