/* Upgrades that were known while the product's code was written. */
import { NPM_MAJORS, NPM_MINORS, type Upgrade } from './cases.ts'

const storefront = (route: string): string => `import express from 'express'
import ms from 'ms'

export const app = express()
app.use(express.static('public', { maxAge: ms('1h') }))
app.get('${route}', (request, response) => response.send('<div id="app"></div>'))
`

const basket = (body: string): string => `import express from 'express'
import { v4 } from 'uuid'

export const app = express()
app.use(express.json())
app.post('/baskets', (request, response) => {
  response.json({ id: v4(), currency: ${body}.currency ?? 'EUR' })
})
`

const requestTest = (method: string, path: string): string => `import assert from 'node:assert/strict'
import { test } from 'node:test'
import { app } from './app.js'

test('${method} ${path} succeeds', async (t) => {
  const server = app.listen(0)
  t.after(() => server.close())
  const response = await fetch(\`http://127.0.0.1:\${server.address().port}${path}\`, { method: '${method}' })
  assert.equal(response.status, 200)
})
`

const signup = (problems: string): string => `import _ from 'lodash'
import { z } from 'zod'

const Signup = z.object({ name: z.string(), age: z.number().min(18) })

export function problemsOf(form) {
  const result = Signup.safeParse(form)
  return result.success ? [] : _.uniq(result.error.${problems}.map((one) => one.path[0]))
}
`

const inventory = (address: string): string => `import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { z } from 'zod'

const Host = z.object({ name: z.string(), address: ${address} })
const hosts = z.array(Host).parse(parse(readFileSync('hosts.yaml', 'utf8')))
console.log(hosts.length, 'hosts')
`

const release = (chalk: string): string => `const ${chalk} = require('chalk')
const semver = require('semver')

console.log(chalk.green('next version:'), semver.inc('1.4.2', 'minor'))
`

const logger = (names: string, constructor: string): string => `import ${names} from 'chalk'
import dayjs from 'dayjs'

const colors = new ${constructor}({ level: 0 })
console.log(colors.dim(dayjs(0).format('YYYY')), 'started')
`

const houseRules = (source: string): string => `const noTodo = {
  create: (context) => ({
    Program() {
      for (const comment of ${source}.getAllComments())
        if (comment.value.includes('TODO')) context.report({ loc: comment.loc, message: 'File an issue.' })
    },
  }),
}

export default [{ plugins: { house: { rules: { 'no-todo': noTodo } } }, rules: { 'house/no-todo': 'error' } }]
`
const TODAY = `import dayjs from 'dayjs'\n\nexport const today = () => dayjs().format('YYYY-MM-DD')\n`

const styles = (plugin: string): string => `import { readFileSync } from 'node:fs'
import postcss from 'postcss'
import tailwind from '${plugin}'

const { css } = await postcss([tailwind()]).process(readFileSync('site.css', 'utf8'), { from: 'site.css' })
console.log(css.length, 'bytes')
`
const TAILWIND_SITE = {
  'index.html': '<h1 class="flex underline">Welcome</h1>\n',
  'site.css': '@tailwind utilities;\n',
  'tailwind.config.js': `export default { content: ['index.html'] }\n`,
}
const TAILWIND_4_SITE = { 'site.css': `@import 'tailwindcss';\n`, 'tailwind.config.js': null }

const tsconfig = (options: object): string =>
  `${JSON.stringify({ compilerOptions: { ...options, lib: ['es2022'], types: [], strict: true, noEmit: true }, include: ['src'] }, null, 2)}\n`
const TOTAL = 'export const total = (prices: number[]): number => prices.reduce((sum, one) => sum + one, 0)\n'

export const NAMED_UPGRADES: readonly Upgrade[] = [
  {
    breaking: ['express', '4.22.3', '5.3.0'],
    ...NPM_MAJORS,
    projects: [
      {
        name: 'storefront',
        files: { 'app.js': storefront('*'), 'app.test.js': requestTest('GET', '/shoes') },
        scripts: { test: 'node --test' },
        command: 'npm test',
        error: /Missing parameter name/,
        repair: { subject: 'Name the wildcard of the fallback route', files: { 'app.js': storefront('/{*page}') } },
      },
      {
        name: 'basket',
        files: { 'app.js': basket('request.body'), 'app.test.js': requestTest('POST', '/baskets') },
        scripts: { test: 'node --test' },
        command: 'npm test',
        error: /undefined \(reading 'currency'\)/,
        repair: { subject: 'Accept a request without a body', files: { 'app.js': basket('request.body?') } },
      },
    ],
  },
  {
    breaking: ['zod', '3.25.76', '4.7.4'],
    ...NPM_MAJORS,
    projects: [
      {
        name: 'signup',
        files: {
          'form.js': signup('errors'),
          'form.test.js': `import assert from 'node:assert/strict'
import { test } from 'node:test'
import { problemsOf } from './form.js'

test('a child cannot sign up', () => assert.deepEqual(problemsOf({ name: 'x', age: 9 }), ['age']))
`,
        },
        command: 'node --test',
        error: /undefined \(reading 'map'\)/,
        repair: { subject: 'Read the issues of a failed parse', files: { 'form.js': signup('issues') } },
      },
      {
        name: 'inventory',
        files: { 'check.js': inventory('z.string().ip()'), 'hosts.yaml': '- name: web\n  address: 192.0.2.7\n' },
        command: 'node check.js',
        error: /\.ip is not a function/,
        repair: { subject: 'Check addresses with ipv4()', files: { 'check.js': inventory('z.ipv4()') } },
      },
    ],
  },
  {
    breaking: ['chalk', '4.1.2', '6.0.1'],
    ...NPM_MINORS,
    projects: [
      {
        name: 'release',
        files: { 'release.cjs': release('chalk') },
        command: 'node release.cjs',
        error: /chalk\.green is not a function/,
        repair: {
          subject: 'Take the default export for colors',
          files: { 'release.cjs': release('{ default: chalk }') },
        },
      },
      {
        name: 'logger',
        files: { 'log.js': logger('chalk', 'chalk.Instance') },
        command: 'node log.js',
        error: /Instance is not a constructor/,
        repair: { subject: 'Import the class for plain output', files: { 'log.js': logger('{ Chalk }', 'Chalk') } },
      },
    ],
  },
  {
    breaking: ['eslint', '8.57.1', '10.18.0'],
    ...NPM_MAJORS,
    projects: [
      {
        name: 'calendar',
        files: {
          'src/today.js': TODAY,
          '.eslintrc.json': `{ "root": true, "parserOptions": { "ecmaVersion": 2022, "sourceType": "module" }, "rules": { "eqeqeq": "error" } }\n`,
        },
        scripts: { lint: 'eslint src' },
        command: 'npm run lint',
        error: /couldn't find an eslint\.config/,
        repair: {
          subject: 'Move the lint rules to a flat config',
          files: { '.eslintrc.json': null, 'eslint.config.js': `export default [{ rules: { eqeqeq: 'error' } }]\n` },
        },
      },
      {
        name: 'planner',
        files: { 'src/today.js': TODAY, 'eslint.config.js': houseRules('context.getSourceCode()') },
        scripts: { lint: 'eslint src' },
        command: 'npm run lint',
        error: /getSourceCode is not a function/,
        repair: {
          subject: 'Read the source from the context of the rule',
          files: { 'eslint.config.js': houseRules('context.sourceCode') },
        },
      },
    ],
  },
  {
    breaking: ['tailwindcss', '3.4.19', '4.3.8'],
    ...NPM_MINORS,
    harmless: [...NPM_MINORS.harmless, ['postcss', '8.5.30', '8.5.36']],
    projects: [
      {
        name: 'website',
        files: { ...TAILWIND_SITE, 'build.js': styles('tailwindcss') },
        command: 'node build.js',
        error: /directly as a PostCSS plugin/,
        repair: {
          subject: 'Build the styles with the separate PostCSS plugin',
          files: { ...TAILWIND_4_SITE, 'build.js': styles('@tailwindcss/postcss') },
          packages: { '@tailwindcss/postcss': '4.3.8' },
        },
      },
      {
        name: 'handbook',
        files: TAILWIND_SITE,
        scripts: { build: 'tailwindcss -i site.css -o dist/site.css' },
        command: 'npm run build',
        error: /tailwindcss: (?:command )?not found/,
        repair: {
          subject: 'Install the separate command for the styles',
          files: TAILWIND_4_SITE,
          packages: { '@tailwindcss/cli': '4.3.8' },
        },
      },
    ],
  },
  {
    breaking: ['typescript', '5.9.3', '7.1.2'],
    ...NPM_MAJORS,
    projects: [
      {
        name: 'pricing',
        files: { 'src/total.ts': TOTAL, 'tsconfig.json': tsconfig({ module: 'commonjs', moduleResolution: 'node' }) },
        scripts: { check: 'tsc' },
        command: 'npm run check',
        error: /error TS\d+: .*moduleResolution/,
        repair: {
          subject: 'Resolve modules as Node.js does',
          files: { 'tsconfig.json': tsconfig({ module: 'nodenext' }) },
        },
      },
      {
        name: 'widgets',
        files: {
          'src/total.ts': TOTAL,
          'build.js': `import { readFileSync } from 'node:fs'
import ts from 'typescript'

const compilerOptions = { module: ts.ModuleKind.ESNext }
console.log(ts.transpileModule(readFileSync('src/total.ts', 'utf8'), { compilerOptions }).outputText)
`,
        },
        command: 'node build.js',
        error: /undefined \(reading 'ESNext'\)/,
        repair: {
          subject: 'Strip types without the compiler API',
          files: {
            'build.js': `import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'

console.log(stripTypeScriptTypes(readFileSync('src/total.ts', 'utf8')))
`,
          },
        },
      },
    ],
  },
]
