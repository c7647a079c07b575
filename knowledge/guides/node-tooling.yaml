- id: node-container
  title: Build a container image for a Node.js service
  goal: A small image that starts the service as a non-root user and stops it cleanly.
  also: [Dockerfile for Node.js, dockerize a backend, package a service for production]
  for: { node: '>=20' }
  tags: [node, docker, container]
  steps:
    - do: List `node_modules`, `.git`, `**/.env*` and build output in .dockerignore.
      why: Anything copied by mistake stays in a layer, including secrets.
      files: [.dockerignore]
      check: { in: .dockerignore, text: node_modules }
    - do: 'Write a Dockerfile with two stages. The first copies package.json and the lockfile, runs `npm ci`, copies the source and builds; the second starts from `node:24-slim` and contains only what is needed at runtime, with `npm ci --omit=dev`.'
      why: Dependencies are then reinstalled only when the lockfile changes.
      files: [Dockerfile]
      check: { docker: 'npm ci|--(frozen|pure)-lockfile|--immutable' }
    - do: Set `USER node` and `ENV NODE_ENV=production`, and start the program directly with `CMD ["node","src/server.js"]`.
      files: [Dockerfile]
      check: { docker: '^USER +([^r0]|r[^o])' }
      beware:
        [
          'Handle SIGTERM in the program: as process 1, Node.js ignores it and is killed after ten seconds. `npm start` may not pass it on.',
        ]
    - do: Build the image, run it, and send it a request.
      files: [Dockerfile]
      check: { file: Dockerfile, run: docker build -t app-check . }
  done: [docker run responds on its port, The process in the container is not root]

- id: node-ci
  title: Test a Node.js project in GitHub Actions
  goal: Every push and pull request is checked and tested on a clean machine.
  also:
    [continuous integration for npm, GitHub workflow, automated checks before merging, cache npm dependencies in CI]
  for: { node: '>=20' }
  tags: [node, ci, github]
  steps:
    - do: 'Write .github/workflows/ci.yml that runs on `push` to the main branch and on `pull_request`, with `permissions: { contents: read }`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: '^[[:blank:]]*(- |on:.*)?pull_request([^_.]|$)' }
    - do: 'Use actions/checkout and actions/setup-node with `node-version-file` and `cache: npm`, then run `npm ci`, the linter and `npm test` as separate steps.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'npm ci|--frozen-lockfile|--immutable|pnpm i' }
      beware: ['`npm install` may change versions; `npm ci` installs exactly what the lockfile says.']
    - do: 'Cancel older runs of the same branch with `concurrency`, and set `timeout-minutes`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'concurrency' }
    - do: Require the job in a ruleset for the main branch.
      why: Otherwise a failing change can be merged.
      files: [CONTRIBUTING.md]
      check:
        { run: "gh api 'repos/{owner}/{repo}/rules/branches/main' --jq '.[].type' | grep required_status_checks" }
  done: [A pull request with a failing test cannot be merged]

- id: npm-workspaces
  title: Turn a repository into a monorepo with npm workspaces
  goal: Several packages live in one repository, use each other directly, and are installed with one command.
  also: [share code between apps, multi-package repository, split a project into packages]
  for: { npm: '>=9' }
  tags: [node, npm, monorepo, workspaces]
  steps:
    - do: 'Set `"private": true` and `"workspaces": ["packages/*", "apps/*"]` in the root package.json.'
      files: [package.json]
      check: { in: package.json, text: '"workspaces"' }
    - do: Move each part into a directory with its own package.json, with `name`, `exports` and the dependencies it uses.
      files: [packages]
      check: { run: ls packages/*/package.json 2>/dev/null }
      beware: [A dependency listed only in the root works locally but breaks when the package is published.]
    - do: List the workspace packages as dependencies of each other and run `npm install`, which links them.
      files: [packages]
      check: { run: 'npm ls --workspaces --depth=0 2>&1 | grep -e "->"' }
    - do: Run a script in all packages with `npm test --workspaces --if-present`, or in one with `-w packages/name`.
      files: [package.json]
      check: { in: package.json, text: '--workspaces' }
  done: [One npm install in the root installs everything, A change in one package is seen by the other at once]
  instead: { pnpm workspaces: there are dozens of packages or disk space matters }

- id: npm-publish
  title: Publish a package to npm from CI
  goal: A tagged version is built, tested and published with provenance, without a stored token.
  also: [release a JavaScript library, share a package with others, npm release workflow]
  for: { npm: '>=11' }
  tags: [node, npm, release, package]
  steps:
    - do: 'Set `name`, `version`, `license`, `repository`, `exports`, `types` and `files` in package.json.'
      why: '`files` lists what is published, so that nothing else slips in.'
      files: [package.json]
      check: { in: package.json, text: '"files"' }
    - do: If the package needs a build, run it in the `prepack` script. Check what would be published with `npm pack --dry-run`.
      why: A fresh checkout has no build output, and npm publishes without it.
      files: [package.json]
      check: { in: package.json, text: '"exports"', run: npm pack --dry-run }
    - do: On npm, add the repository and workflow as the package's trusted publisher (needs npm 11.5.1 or later), and allow it `npm publish`. Publish a new package manually once.
      files: [.github/workflows/publish.yml]
      check: { file: .github/workflows/publish.yml }
    - do: 'Run the workflow on `v*` tags, with `permissions: { contents: read, id-token: write }`, and call `npm ci`, `npm test` and `npm publish`.'
      files: [.github/workflows/publish.yml]
      check: { in: .github/workflows, text: 'npm (stage )?publish' }
      beware: [A published version can never be replaced; fix it with the next one.]
  done: [npm view shows the version with provenance, A project can install and import it]

- id: js-to-typescript
  title: Move a JavaScript project to TypeScript step by step
  goal: Types are checked in CI, and files move from .js to .ts one by one while the project keeps working.
  also: [migrate a codebase to TypeScript, add types gradually, TypeScript adoption]
  for: { node: '>=22.18' }
  tags: [javascript, typescript, node]
  steps:
    - do: Install `typescript` and `@types/node`.
      files: [package.json]
      check: { dep: typescript }
    - do: 'Write tsconfig.json with `allowJs`, `checkJs: false`, `noEmit`, `strict`, `module: "nodenext"`, `types: ["node"]` and `erasableSyntaxOnly`.'
      files: [tsconfig.json]
      check: { in: tsconfig.json, text: 'allowJs|"strict"' }
    - do: Add the script `"types":"tsc --noEmit"` and run it in CI from the start.
      files: [package.json]
      check: { in: package.json, text: 'tsc', run: npx --no-install tsc --noEmit }
    - do: Rename the files that import none of your other files first, then their importers. Annotate exports and let the rest be inferred.
      why: Each converted file then imports only typed code.
      files: [src]
      check: { run: "git ls-files -co --exclude-standard '*.ts' '*.tsx' | grep -v '[.]d[.]ts$'" }
      beware:
        [
          Imports must use the real extension (`./a.ts`) when Node.js runs the sources directly; set `allowImportingTsExtensions` for that.,
        ]
    - do: When all files are converted, remove `allowJs`.
      files: [tsconfig.json]
      check: { run: 'grep -sq strict tsconfig.json && ! grep -q ''"allowJs": *true'' tsconfig.json' }
  done: [tsc reports nothing, CI fails on a type error]

- id: node-lint
  title: Lint and format a JavaScript or TypeScript project
  goal: One command finds mistakes and one formats the code; CI rejects anything that does not pass.
  also: [ESLint and Prettier setup, code style rules, static analysis for JavaScript]
  for: { node: '>=20', eslint: '>=9' }
  tags: [javascript, typescript, lint, format]
  steps:
    - do: Install `eslint`, `@eslint/js`, `globals`, `prettier` and, for TypeScript, `typescript-eslint`.
      files: [package.json]
      check: { dep: eslint }
      beware:
        [
          'typescript-eslint 8 does not install beside TypeScript 7; add `typescript@6` to the command, or use oxlint.',
        ]
    - do: Write eslint.config.js with the recommended rules and `globals.node` or `globals.browser` in `languageOptions.globals`, and ignore build output.
      files: [eslint.config.js]
      check: { file: '*eslint.config.*' }
      beware: [Turn off stylistic rules; the formatter handles those.]
    - do: 'Add the scripts `"lint":"eslint . && prettier --check ."` and `"format":"prettier --write ."`.'
      files: [package.json]
      check: { npm: 'prettier.* (--check|-c)[ "]' }
    - do: Format everything in a separate commit, and list it in .git-blame-ignore-revs.
      why: Blame then still shows who wrote a line.
      files: [.git-blame-ignore-revs]
      check: { file: .git-blame-ignore-revs }
    - do: Run the `lint` script in CI.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'lint' }
  done: [npm run lint passes, CI fails for an unformatted file]
  instead: { Biome or oxlint: one fast tool is enough and no special plugins are needed }

- id: vitest-unit
  title: Add unit tests with Vitest
  goal: Functions are tested in milliseconds while you write, and in CI with coverage.
  also:
    [
      set up a test runner for TypeScript,
      first tests for an existing project,
      mock modules in tests,
      make sure a function keeps working,
    ]
  for: { vitest: '>=3' }
  tags: [javascript, typescript, test]
  steps:
    - do: 'Install `vitest` and set the script `"test":"vitest run"`.'
      files: [package.json]
      check: { dep: vitest }
    - do: Start with pure functions, and put `name.test.ts` next to the source file.
      files: [src]
      check: { js: 'from .vitest.;?$', tests: true }
    - do: Pass in the clock, randomness and the network as parameters.
      why: With injected dependencies, tests need no module mocks and do not break when files move.
      files: [src]
      check: { js: "expect\\(", tests: true }
      beware: [A test that repeats the code's own formula finds nothing; use a literal expected value.]
    - do: 'Run them with `npm test`, and watch with `npx vitest`. `--coverage` needs `@vitest/coverage-v8`.'
      files: [package.json]
      check: { js: 'from .vitest', run: npm test }
  done: [npm test passes, A deliberate bug in the code makes a test fail]
  instead: { the Node.js test runner: your code does not need Vite transforms }

- id: node-cli
  title: Write a command-line tool in Node.js
  goal: The tool runs by name, has help text, and works in pipes and scripts.
  also: [build a terminal program, CLI with subcommands, parse arguments and flags]
  for: { node: '>=20' }
  tags: [node, cli]
  steps:
    - do: 'List the file under `bin` in package.json, and start it with `#!/usr/bin/env node`.'
      files: [package.json, bin/cli.js]
      check: { in: package.json, text: '"bin"' }
    - do: Read the arguments with `parseArgs` from `node:util`, and use `commander` when there are several commands.
      files: [bin/cli.js]
      check: { js: 'parseArgs\(|commander' }
    - do: Print results to standard output and everything else to standard error, set `process.exitCode`, and offer `--json` for scripts.
      why: '`tool | jq` must not see progress messages.'
      files: [bin/cli.js]
      check: { js: 'process\.exitCode' }
      beware: ['`process.exit()` can truncate output that is still being written to a pipe.']
    - do: Test it as a process, with valid and invalid arguments.
      files: [test]
      check: { js: '(spawn|execFile|execa)(Sync)?\(', with: 'cli\.[cm]?[jt]s|--help|stderr', run: npm test }
  done: [--help lists every flag, An unknown flag exits with an error that names it]

- id: pre-commit
  title: Check changes before each commit
  goal: Formatting and lint errors are found in the changed files before they are committed.
  also: [git hooks, husky and lint-staged, pre-commit hook, run the formatter before each commit]
  for: { git: '>=2' }
  tags: [git, lint, hooks]
  steps:
    - do: Install `husky` and `lint-staged` and run `npx husky init`. In Python projects use `pre-commit`.
      files: [package.json]
      check:
        {
          run: 'ls -d .husky .pre-commit-config.yaml 2>/dev/null | grep . || grep -Hsn ''"pre-commit":'' package.json',
        }
    - do: Configure the commands for each file type, such as the formatter for `*.{js,ts,css}`.
      files: [package.json, .pre-commit-config.yaml]
      check:
        {
          run: 'grep -snE ''[*].*:.*(prettier|lint|biome|fmt)|lint-staged": *[{]|^ *- id:'' package.json .lintstagedrc* lint-staged.config.* .pre-commit-config.yaml | grep .',
        }
    - do: Replace `npm test` in .husky/pre-commit with `npx lint-staged`, and leave tests to CI.
      why: People skip a slow hook with --no-verify.
      files: [.husky/pre-commit]
      check:
        {
          run: 'grep -HsnE ''lint-staged|hooks:'' .husky/pre-commit .pre-commit-config.yaml | grep . || grep -Hsn ''"pre-commit":'' package.json',
        }
      beware: [A hook can be skipped; CI must run the same checks.]
  done: [A badly formatted file is fixed or rejected on commit]

- id: node-request-client
  title: Call other HTTP services reliably from Node.js
  goal: Every call to another service has a timeout, is retried only where that is safe, and fails with a clear error.
  also:
    [
      fetch with retries,
      timeouts and backoff for API calls,
      circuit breaker,
      another service is slow or fails sometimes,
      calls to a partner API hang,
      a request to a provider times out,
    ]
  for: { node: '>=20' }
  tags: [node, http, retry, timeout]
  steps:
    - do: 'Write one function around `fetch` that all calls use, with `signal: AbortSignal.timeout(ms)`.'
      why: Without a timeout, one hanging service stalls yours.
      files: [src/http.js]
      check: { js: 'AbortSignal\.timeout\(' }
    - do: Throw for any status of 400 or above, with the method, the URL without secrets, the status and the start of the body.
      files: [src/http.js]
      check: { js: '![a-zA-Z]+\.ok[^a-zA-Z]|\.status >= 400' }
      beware: ['`fetch` does not fail for 404 or 500.']
    - do: Retry GET and other idempotent calls on 429, 502, 503, 504 and dropped connections, at most three times, with exponential backoff and jitter. Honor `retry-after` if it is sent.
      files: [src/http.js]
      check: { js: '[Rr]etry-[Aa]fter' }
      beware: [A POST that timed out may have succeeded; retry it only with an idempotency key.]
    - do: Test against a local server that hangs, fails once, and fails always.
      files: [test]
      check: { js: 'createServer\(', run: npm test }
  done: [A hanging service delays a call by no more than the timeout]
