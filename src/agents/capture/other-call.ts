/* Recognises a failed command that is invoked again in a way that fixes it: with options, or in the project's environment. */

/** A name, number or relative path as the value of an option. */
const VALUE = String.raw`[= ]\w[\w.,:/@=+-]{0,80}`
const FILE = String.raw`[= ][\w.@][\w./@-]{0,80}`

/**
 * Options that configure a build or a runtime. Other options may only hide the error: they select fewer tests, skip a
 * check, or print the help.
 */
const CONFIGURING = new RegExp(
  ` (?:${[
    // Node.js, Deno and their test runners
    String.raw`--(?:max-old-space-size|dns-result-order|maxWorkers)${VALUE}|--env(?:ironment)?[= ](?:jsdom|happy-dom)`,
    String.raw`--(?:import|require|loader|env-file)${FILE}`,
    String.raw`--(?:experimental-[a-z-]+|openssl-legacy-provider|runInBand|globals|webpack|include=(?:dev|optional))`,
    String.raw`--allow-(?:env|net|read|sys|write)(?:=[\w.,:/-]+)?`,
    // Python
    String.raw`--(?:extra|with|import-mode|only-binary|no-binary)${VALUE}`,
    String.raw`--(?:all-extras|no-build-isolation|prefer-binary|use-pep517)`,
    // Rust, Go, C and CMake
    String.raw`(?:--features|-tags|-mod|-std|-DCMAKE_\w+)${VALUE}|--all-features|-buildvcs=false`,
    String.raw`-(?:pthread|fPIC|l(?:m|z|dl|rt|pthread|ssl|crypto|stdc\+\+))`,
    String.raw`-[IL](?:\.\.?|include|lib|src|[\w.-]{0,80}/[\w./-]{0,80})`,
    // Java and PHP
    String.raw`(?:-cp|-classpath|--class-path|--module-path) ["']?[\w.][\w./:;*-]{0,200}["']?|--release \d+`,
    String.raw`(?:--add-(?:opens|modules)|-encoding|-Dfile\.encoding|-d memory_limit)(?:${VALUE}|=-1)|-Xmx\d+[gGmM]|--(?:enable-preview|refresh-dependencies|also-make)`,
    // Docker and Terraform
    String.raw`--platform${VALUE}|--(?:build|no-cache)|-(?:upgrade|reconfigure)|-var-file${FILE}`,
  ].join('|')})(?!\\S)`,
  'g',
)

/** Removes the configuring options, and the `--` that `npm run` needs before them. */
export const withoutOptions = (command: string): string => command.replaceAll(CONFIGURING, '').replace(/ --$/, '')

const optionsOf = (command: string): readonly string[] => command.match(CONFIGURING) ?? []

/** Returns whether `later` is the command `failed` with further options that configure it, or other values for them. */
const addsOptions = (failed: string, later: string): boolean =>
  withoutOptions(failed) === withoutOptions(later) && optionsOf(later).some((one) => !optionsOf(failed).includes(one))

/** Ways to start a program with the packages of the project. */
const RUNNER =
  /^(?:(?:uv|poetry|pipenv|pdm|hatch|pixi) run |(?:bundle|npm|pnpm|yarn) exec |(?:npx|bunx|python[\d.]* -m) |(?:\.\/)?(?:\.?venv\/bin|node_modules\/\.bin|vendor\/bin)\/)/

const withoutVersion = (command: string): string => command.replace(/^python[\d.]* /, 'python ')

/** Returns whether `later` starts the command `failed` with the packages of the project: `uv run pytest`. */
export function addsRunner(failed: string, later: string): boolean {
  const inner = later.replace(RUNNER, '')
  return inner !== later && (withoutVersion(inner) === withoutVersion(failed) || addsRunner(failed, inner))
}

export const isVariantOf = (failed: string, later: string): boolean =>
  addsOptions(failed, later) || addsRunner(failed, later)
