import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { readStack } from '../../../src/repository/stack/index.ts'

const MANY = Array.from({ length: 40 }, (_, at) => `addon${at}`)
const cases: Readonly<Record<string, readonly [files: Readonly<Record<string, string>>, stack: readonly string[]]>> =
  {
    node: [
      {
        'package.json': JSON.stringify({
          packageManager: 'pnpm@9.1.0',
          dependencies: { react: '^19.0.0' },
          devDependencies: { vitest: '1', '@types/react': '19' },
        }),
        'tsconfig.json': '{ // comments are allowed\n}',
      },
      ['node', 'typescript', 'pnpm', 'react@19', 'vitest@1'],
    ],
    'python, new and old': [
      {
        'pyproject.toml':
          '[project]\nname = "shop"\ndependencies = [\n  "fastapi>=0.110",\n  "uvicorn[standard]",\n]\n[tool.ruff]\nline-length = 100\n',
        'requirements.txt': '# pinned\nDjango==5.0\n-r more.txt\npytest\n',
      },
      ['python', 'fastapi', 'Django@5', 'pytest', 'uvicorn'],
    ],
    'python, in one line': [
      {
        'pyproject.toml': `keywords = ["a", "b"]\ndependencies = ["uvicorn[a,b]>=1,<2", "x; os_name == 'nt'", "fastapi"]`,
      },
      ['python', 'fastapi', 'uvicorn', 'x'],
    ],
    poetry: [
      { 'pyproject.toml': '[tool.poetry.dependencies]\npython = "^3.12"\nflask = "^3"\n[tool.black]\nline = 1\n' },
      ['python', 'flask@3'],
    ],
    rust: [
      {
        'Cargo.toml':
          '[package]\nname = "x"\n[dependencies]\ntokio = { version = "1" }\n[profile.release]\nlto = true\n',
      },
      ['rust', 'tokio'],
    ],
    'rust workspace': [
      {
        'Cargo.toml': '[workspace.dependencies]\naxum = "1"\n',
        'crates/a/Cargo.toml': '[dependencies]\nsqlx.workspace = true',
      },
      ['rust', 'axum', 'sqlx'],
    ],
    'spring with Maven': [{ 'pom.xml': '<groupId>org.springframework.boot</groupId>' }, ['java', 'maven', 'spring']],
    'spring with Gradle': [{ 'build.gradle': "id 'org.springframework.boot'" }, ['java', 'gradle', 'spring']],
    '.NET': [{ 'backend/Shop.sln': '', 'frontend/package.json': '{}' }, ['dotnet', 'node']],
    'one .NET project': [{ 'Shop.Api.csproj': '<Project />' }, ['dotnet']],
    flutter: [{ 'pubspec.yaml': 'dependencies:\n  flutter:\n    sdk: flutter\n' }, ['dart', 'flutter']],
    pipenv: [{ Pipfile: '[packages]\nflask = "*"\n[requires]\npython_version = "3.12"\n' }, ['python', 'flask']],
    CMake: [{ 'CMakeLists.txt': '', 'src/CMakeLists.txt': '', 'setup.py': '' }, ['cplusplus', 'python']],
    laravel: [{ 'composer.json': '{"require":{"laravel/framework":"^12"}}' }, ['php', 'laravel']],
    go: [
      {
        'go.mod':
          'module x\n\nrequire (\n\texample.com/gin v1.10.0\n\texample.com/pgx/v5 v5.7.0\n\texample.com/sys v0.1.0 // indirect\n)\n',
      },
      ['go', 'gin', 'pgx'],
    ],
    'frameworks after many other names': [
      { 'requirements.txt': [...MANY, 'flask'].join('\n') },
      ['python', 'flask', ...MANY.slice(0, 30)],
    ],
    monorepo: [
      { 'backend/requirements.txt': 'django', 'apps/web/package.json': '{"dependencies": {"vue": "3"}}' },
      ['node', 'python', 'vue@3', 'django'],
    ],
    'what cannot be read': [
      { 'package.json': '{"dependencies":', Gemfile: 'gem "rails", "~> 8"\n' },
      ['ruby', 'rails@8'],
    ],
    'versions of technologies, if a range has only one major version': [
      {
        'package.json': JSON.stringify({
          dependencies: { ...Object.fromEntries(MANY.map((name) => [name, '1'])), react: '^18 || ^19', vue: '>=2' },
          devDependencies: { tailwindcss: '~3.4.1', sharp: '^0.32.6', vite: 'catalog:' },
        }),
      },
      ['node', 'react', 'vue', 'tailwindcss@3', 'sharp@0.32', 'vite', ...MANY.slice(0, 26)],
    ],
    nothing: [{ 'README.md': '# x' }, []],
  }

for (const [name, [files, stack]] of Object.entries(cases))
  test(`the stack of a project: ${name}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-stack-'))
    t.after(() => rmSync(folder, { recursive: true, force: true }))
    mkdirSync(join(folder, '.git'))
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, file)), { recursive: true })
      writeFileSync(join(folder, file), text)
    }
    assert.deepEqual(await readStack(folder), stack)
    const inside = join(folder, 'src', 'deep')
    mkdirSync(inside, { recursive: true })
    assert.deepEqual(await readStack(inside), stack, 'from a folder inside')
  })
