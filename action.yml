name: mcp-swarm ci
description: Runs a build command, and shows the known fix beside the change if it fails.

inputs:
  run:
    description: The build command, or a Bash script.
    required: true
  working-directory:
    description: The folder in which the command runs.
    default: .
  node:
    description: The address of your team's node. Without it, the checkout's pages and the built-in fixes are searched.
    default: ''
  key:
    description: An API key of that node, with the scope `contribute`. The command does not get it.
    default: ''

# Inputs reach the shell only through `env`: inside a script, they would be code.
runs:
  using: composite
  steps:
    - id: find
      name: Find Node.js 26
      shell: bash
      env:
        BUILD: ${{ inputs.run }} ${{ inputs.working-directory }} ${{ toJSON(matrix) }}
      run: |
        hash_of() { cksum | tr ' ' -; }
        cd "$GITHUB_ACTION_PATH"
        while read -r node; do
          "$node" -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null </dev/null || continue
          sources=$(find bin knowledge scripts src web package-lock.json -type f -exec cksum {} + | sort | hash_of)
          build=$(printf '%s\n' "$GITHUB_WORKFLOW" "$GITHUB_JOB" "$GITHUB_REF" "$BUILD" | hash_of)
          printf '%s\n' "node=$node" "program=mcp-swarm-$RUNNER_OS-$RUNNER_ARCH-$sources" "shown=mcp-swarm-ci-$build" >>"$GITHUB_OUTPUT"
          exit 0
        done < <(type -ap node; printf '%s\n' "$RUNNER_TOOL_CACHE"/node/*/*/bin/node)
        echo '::warning title=mcp-swarm::No fix is shown, because Node.js 26 is missing. Add it with actions/setup-node.'

    - id: restore
      if: steps.find.outputs.node != ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/${{ steps.find.outputs.program }}
        key: ${{ steps.find.outputs.program }}

    - id: build
      name: Build mcp-swarm
      if: steps.find.outputs.node != '' && steps.restore.outputs.cache-hit != 'true'
      # The project's build runs without it.
      continue-on-error: true
      shell: bash
      env:
        OWN_NODE: ${{ steps.find.outputs.node }}
        PROGRAM: ${{ runner.temp }}/${{ steps.find.outputs.program }}
      run: |
        PATH=${OWN_NODE%/*}:$PATH sh "$GITHUB_ACTION_PATH/scripts/install"
        mkdir -p "$PROGRAM"
        cp -R "$GITHUB_ACTION_PATH"/{dist,bin} "$PROGRAM"

    - if: steps.build.outcome == 'success'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/${{ steps.find.outputs.program }}
        key: ${{ steps.find.outputs.program }}

    # The fix that an earlier build showed, which this build reports as working if it passes.
    - if: inputs.node != '' && steps.find.outputs.shown != ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/${{ steps.find.outputs.shown }}
        key: ${{ steps.find.outputs.shown }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.find.outputs.shown }}-

    - id: run
      name: Run the command
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SWARM_CI_RUN: ${{ inputs.run }}
        SWARM_CI_NODE: ${{ inputs.node }}
        SWARM_CI_RUNTIME: ${{ steps.find.outputs.node }}
        SWARM_CI_PROGRAM: ${{ runner.temp }}/${{ steps.find.outputs.program }}
        SWARM_CI_SHOWN: ${{ runner.temp }}/${{ steps.find.outputs.shown }}
        SWARM_API_KEY: ${{ inputs.key || env.SWARM_API_KEY }}
      run: |
        : "${SWARM_CI_RUN:?set the input run to your build command}"
        words=(bash -eo pipefail -c "$SWARM_CI_RUN")
        [ -x "$SWARM_CI_PROGRAM/bin/mcp-swarm" ] || exec env -u SWARM_API_KEY "${words[@]}"
        # The launcher takes this Node.js, and the command keeps the one on its PATH.
        mkdir -p "$SWARM_CI_PROGRAM/node_modules/.runtime"
        ln -sf "$SWARM_CI_RUNTIME" "$SWARM_CI_PROGRAM/node_modules/.runtime/node"
        # A plain command needs no shell, and so equals the one that colleagues type.
        plain='^[[:alnum:]_./-]+( [[:alnum:]_./:@=,+-]+)*$'
        if [[ $SWARM_CI_RUN =~ $plain && $(type -t "${SWARM_CI_RUN%% *}") = file ]]; then read -ra words <<<"$SWARM_CI_RUN"; fi
        trap '[ ! -d "$SWARM_CI_SHOWN" ] || echo keep=true >>"$GITHUB_OUTPUT"' EXIT
        "$SWARM_CI_PROGRAM/bin/mcp-swarm" ci --cache-dir "$SWARM_CI_SHOWN" ${SWARM_CI_NODE:+--node "$SWARM_CI_NODE"} -- "${words[@]}"

    - if: ${{ !cancelled() && steps.run.outputs.keep == 'true' }}
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/${{ steps.find.outputs.shown }}
        key: ${{ steps.find.outputs.shown }}-${{ github.run_id }}-${{ github.run_attempt }}
