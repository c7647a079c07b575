- id: node-container
  title: Build a container image for a Node.js service
  goal: A small image that starts the service as an ordinary user and stops it cleanly.
  also: [Dockerfile for Node.js, dockerize a backend, package a service for production]
  for: { node: '>=20' }
  tags: [node, docker, container]
  steps:
    - do: List `node_modules`, `.git`, `.env` and build output in .dockerignore.
      why: What is copied by mistake stays in a layer, secrets too.
      files: [.dockerignore]
      check: { in: .dockerignore, text: node_modules }
    - do: 'Write a Dockerfile with two stages. The first copies package.json and the lockfile, runs `npm ci`, copies the source and builds; the second starts from `node:24-slim` and takes only what runs, with `npm ci --omit=dev`.'
      why: The packages are installed again only when the lockfile changes.
      files: [Dockerfile]
      check: { in: Dockerfile, text: 'npm ci' }
    - do: Set `USER node` and `ENV NODE_ENV=production`, and start the program itself with `CMD ["node","src/server.js"]`.
      files: [Dockerfile]
      check: { in: Dockerfile, text: '^USER ' }
      beware: [Under `npm start` signals do not reach the program; it is killed after ten seconds.]
    - do: Build and start it, and ask it something.
      files: [Dockerfile]
      check: { file: Dockerfile, run: docker build -t app-check . }
  done: [docker run answers on its port, The process in the container is not root]

- id: node-ci
  title: Test a Node.js project in GitHub Actions
  goal: Every push and pull request is checked and tested on a clean machine.
  also: [continuous integration for npm, GitHub workflow, automated checks before merging, cache npm dependencies in CI]
  for: { node: '>=20' }
  tags: [node, ci, github]
  steps:
    - do: 'Write .github/workflows/ci.yml that runs on `push` to the main branch and on `pull_request`, with `permissions: contents: read`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'pull_request' }
    - do: 'Use actions/checkout and actions/setup-node with `node-version-file` and `cache: npm`, then run `npm ci`, the linter and `npm test` as steps of their own.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'npm ci' }
      beware: ['`npm install` may change versions; `npm ci` takes those of the lockfile.']
    - do: 'Cancel older runs of the same branch with `concurrency`, and set `timeout-minutes`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'concurrency' }
    - do: Require the job in the protection rules of the main branch.
      why: Else a red change can be merged.
      files: [CONTRIBUTING.md]
      check: { run: "gh api 'repos/{owner}/{repo}/rules/branches/main' --jq '.[].type' | grep required_status_checks" }
  done: [A pull request with a failing test cannot be merged]

- id: npm-workspaces
  title: Turn a repository into a monorepo with npm workspaces
  goal: Several packages live in one repository, use each other directly, and are installed with one command.
  also: [share code between apps, multi-package repository, split a project into packages]
  for: { npm: '>=9' }
  tags: [node, npm, monorepo, workspaces]
  steps:
    - do: 'Set `"private": true` and `"workspaces": ["packages/*", "apps/*"]` in the package.json at the top.'
      files: [package.json]
      check: { in: package.json, text: '"workspaces"' }
    - do: Move each part into a folder with a package.json of its own, with `name`, `exports` and the dependencies that it uses itself.
      files: [packages]
      check: { run: ls packages/*/package.json 2>/dev/null }
      beware: [A dependency that only the top lists works here and breaks when the package is published.]
    - do: Name the packages of the repository as dependencies of each other and run `npm install`, which links them.
      files: [packages]
      check: { run: 'npm ls --workspaces --depth=0 2>&1 | grep -e "->"' }
    - do: Run scripts of all with `npm test --workspaces --if-present`, and of one with `-w packages/name`.
      files: [package.json]
      check: { in: package.json, text: '--workspaces' }
  done: [One npm install at the top installs everything, A change in one package is seen by the other at once]
  instead: { pnpm workspaces: there are dozens of packages or disk space matters }

- id: npm-publish
  title: Publish a package to npm from CI
  goal: A tagged version is built, tested and published with provenance; no token lies around.
  also: [release a JavaScript library, share a package with others, npm release workflow]
  for: { npm: '>=11' }
  tags: [node, npm, release, package]
  steps:
    - do: 'Set `name`, `version`, `license`, `repository`, `exports`, `types` and `files` in package.json.'
      why: '`files` names what is published, so that nothing else slips in.'
      files: [package.json]
      check: { in: package.json, text: '"files"' }
    - do: Look at what would be published with `npm pack --dry-run`.
      files: [package.json]
      check: { in: package.json, text: '"exports"', run: npm pack --dry-run }
    - do: On npm name the repository and workflow as trusted publisher of the package. A new package is published by hand once.
      files: [.github/workflows/publish.yml]
      check: { file: .github/workflows/publish.yml }
    - do: 'In the workflow run on tags `v*`, with `permissions: id-token: write`, and call `npm ci`, `npm test` and `npm publish`.'
      files: [.github/workflows/publish.yml]
      check: { in: .github/workflows, text: 'npm publish' }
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
    - do: 'Write tsconfig.json with `allowJs`, `checkJs: false`, `noEmit`, `strict`, `module: "nodenext"` and `erasableSyntaxOnly`.'
      files: [tsconfig.json]
      check: { in: tsconfig.json, text: 'allowJs' }
    - do: Add the script `"types":"tsc --noEmit"` and run it in CI from the first day.
      files: [package.json]
      check: { in: package.json, text: 'tsc', run: npx --no-install tsc --noEmit }
    - do: Rename files that import nothing of yours first, then those that use them. Give types to what is exported and let the rest be inferred.
      why: Each moved file then finds typed neighbours.
      files: [src]
      check: { run: "git ls-files -co --exclude-standard '*.ts' '*.tsx' | grep -v '[.]d[.]ts$'" }
      beware: ['Imports name the real file (`./a.ts`) when Node.js runs the sources itself.']
    - do: When all are moved, remove `allowJs`.
      files: [tsconfig.json]
      check: { run: 'grep -sq strict tsconfig.json && ! grep -n allowJs tsconfig.json' }
  done: [tsc reports nothing, CI fails for a wrong type]

- id: node-lint
  title: Lint and format a JavaScript or TypeScript project
  goal: One command finds mistakes and one writes the format; CI refuses what does not pass.
  also: [ESLint and Prettier setup, code style rules, static analysis for JavaScript]
  for: { node: '>=20' }
  tags: [javascript, typescript, lint, format]
  steps:
    - do: Install `eslint`, `@eslint/js`, `typescript-eslint` and `prettier`.
      files: [package.json]
      check: { dep: eslint }
    - do: Write eslint.config.js with the recommended rules, and ignore build output.
      files: [eslint.config.js]
      check: { file: eslint.config.js }
      beware: [Turn rules about looks off; the formatter does that.]
    - do: 'Add the scripts `"lint":"eslint . && prettier --check ."` and `"format":"prettier --write ."`.'
      files: [package.json]
      check: { in: package.json, text: 'prettier --check' }
    - do: Format everything in one commit of its own and name it in .git-blame-ignore-revs.
      why: Blame then still shows who wrote a line.
      files: [.git-blame-ignore-revs]
      check: { file: .git-blame-ignore-revs }
    - do: Run the script `lint` in CI.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'lint' }
  done: [npm run lint passes, CI fails for an unformatted file]
  instead: { Biome or oxlint: one fast tool is enough and no special plugins are needed }

- id: vitest-unit
  title: Add unit tests with Vitest
  goal: Functions are tested in milliseconds while you write, and in CI with coverage.
  also: [set up a test runner for TypeScript, first tests for an existing project, mock modules in tests, make sure a function keeps working]
  for: { vitest: '>=3' }
  tags: [javascript, typescript, test]
  steps:
    - do: 'Install `vitest` and set the script `"test":"vitest run"`.'
      files: [package.json]
      check: { dep: vitest }
    - do: Begin with functions that compute something and touch nothing else; write `name.test.ts` beside the file.
      files: [src]
      check: { js: "from .vitest" }
    - do: Hand time, randomness and the network in as parameters.
      why: Tests with handed-in parts need no mocks of modules and do not break when files move.
      files: [src]
      check: { js: "expect\\(" }
      beware: [A test that repeats the code's own formula finds nothing; write the expected value out.]
    - do: 'Run them with `npm test`, and watch with `npx vitest`.'
      files: [package.json]
      check: { js: "from .vitest", run: npm test }
  done: [npm test passes, A deliberate fault in the code makes a test fail]
  instead: { the test runner of Node.js: nothing needs Vite to be compiled }

- id: node-cli
  title: Write a command-line tool in Node.js
  goal: The tool is called by its name, explains itself, and works in pipes and scripts.
  also: [build a terminal program, CLI with subcommands, parse arguments and flags]
  for: { node: '>=20' }
  tags: [node, cli]
  steps:
    - do: 'Name the file in `bin` of package.json, and begin it with `#!/usr/bin/env node`.'
      files: [package.json, bin/cli.js]
      check: { in: package.json, text: '"bin"' }
    - do: Read the arguments with `parseArgs` of `node:util`, and use `commander` when there are several commands.
      files: [bin/cli.js]
      check: { js: 'parseArgs\(|commander' }
    - do: Print results to standard output and everything else to standard error, set `process.exitCode`, and offer `--json` for programs.
      why: '`tool | jq` must not see progress messages.'
      files: [bin/cli.js]
      check: { js: 'exitCode' }
      beware: ['`process.exit()` can cut output off that is still on its way into a pipe.']
    - do: Test it as a process, with good and bad arguments.
      files: [test]
      check: { js: 'spawn|execFile', run: npm test }
  done: [--help lists every flag, Wrong flags exit with an error and say which]

- id: pre-commit
  title: Check changes before each commit
  goal: Formatting and lint errors are found in the changed files before they are committed.
  also: [git hooks, husky and lint-staged, pre-commit hook, run the formatter before each commit]
  for: { git: '>=2' }
  tags: [git, lint, hooks]
  steps:
    - do: Install `husky` and `lint-staged` and run `npx husky init`. In Python projects use `pre-commit`.
      files: [package.json]
      check: { run: 'ls -d .husky .pre-commit-config.yaml 2>/dev/null | grep .' }
    - do: Name the commands for each kind of file, such as the formatter for `*.{js,ts,css}`.
      files: [package.json, .pre-commit-config.yaml]
      check: { run: "grep -snE 'lint-staged|^ *- id:' package.json .pre-commit-config.yaml | grep ." }
    - do: Keep it under some seconds, and leave tests to CI.
      why: A slow hook is skipped with --no-verify.
      files: [.husky/pre-commit]
      check: { run: "grep -snE 'lint-staged|hooks:' .husky/pre-commit .pre-commit-config.yaml | grep ." }
      beware: [A hook can be skipped; CI must check the same.]
  done: [A badly formatted file is fixed or refused on commit]

- id: node-request-client
  title: Call other HTTP services reliably from Node.js
  goal: Every call to another service has a time-out, is tried again only where that is safe, and fails with a clear error.
  also: [fetch with retries, timeouts and backoff for API calls, circuit breaker, another service is slow or fails sometimes, calls to a partner API hang, a request to a provider times out]
  for: { node: '>=20' }
  tags: [node, http, retry, timeout]
  steps:
    - do: 'Write one function around `fetch` that all calls use, with `signal: AbortSignal.timeout(ms)`.'
      why: Without a time-out one service that hangs stops yours.
      files: [src/http.js]
      check: { js: 'AbortSignal\.timeout\(' }
    - do: Throw for every status from 400 on, with method, address without secrets, status and the beginning of the body.
      files: [src/http.js]
      check: { js: '![a-zA-Z]+\.ok[^a-zA-Z]|\.status >= 400' }
      beware: ['`fetch` does not fail for 404 or 500.']
    - do: Try GET and other repeatable calls again for 429, 502, 503, 504 and broken connections, at most three times, with doubled and random delays, and after `retry-after` where it is sent.
      files: [src/http.js]
      check: { js: '[Rr]etry-[Aa]fter' }
      beware: [A POST that timed out may have worked; repeat it only with an idempotency key.]
    - do: Test against a local server that hangs, fails once, and fails always.
      files: [test]
      check: { js: 'createServer\(', run: npm test }
  done: [A service that hangs costs no more than the time-out]
