import assert from 'node:assert/strict'
import { test } from 'node:test'
import { causeOf } from '../../../src/capture/cause.ts'
import { fixOf } from '../../../src/capture/fix.ts'

/** Returns the fix that is kept when the only change between a failure and its success is the edit of one file. */
function fixFor(file: string, before: string, after: string): ReturnType<typeof fixOf> {
  const onlyIn = (one: string, other: string): readonly string[] =>
    one.split('\n').filter((line) => !other.split('\n').includes(line))
  const change = { file, added: onlyIn(after, before), removed: onlyIn(before, after), patch: '', at: 1_000 }
  const cause = causeOf([change], [], 'error')
  return fixOf(typeof cause === 'object' ? cause : assert.fail(`${file}: ${cause}`), {
    command: 'make',
    output: 'error',
  })
}

test('versions and plain settings are shared; secrets, private hosts and code are not', () => {
  const wrapper = (host: string): string => `distributionUrl=https\\://${host}/distributions/gradle-8.13-bin.zip\n`
  for (const [name, before, after, visibility] of [
    ['Makefile', 'DB = a\n', 'DB = hunter2\n', 'private'],
    ['Makefile', 'LDLIBS =\n', 'LDLIBS = -lm\n', undefined],
    ['setup.cfg', '', 'dsn = scott/tigerlily@orcl\n', 'private'],
    ['tox.ini', '', 'db_pw = hunter2\n', 'private'],
    ['tox.ini', '', 'login = ana@Zebra9x7Qp\n', 'private'],
    ['package.json', '', '"upload": "q7Zk2Lm9XwR4Yb8",\n', 'private'],
    ['package.json', '', '"jsonwebtoken": "^9.0.2",\n', undefined],
    ['requirements.txt', '', 'passlib>=1.7\n', undefined],
    ['b.py', 'raise KeyError\n', 'import sys\n', 'private'],
    ['c.py', 'run()\n', 'import sys\n  run()\n', 'private'],
    ['build.gradle', '', "password 'hunter2'\n", 'private'],
    ['build.gradle', 'signAll()\n', 'mavenCentral()\n', 'private'],
    ['gradle.properties', '', 'android.storePassword=hunter2\n', 'private'],
    ['Gemfile', '', "gem 'shop', git: 'https://git.example.org/shop'\n", 'private'],
    ['pom.xml', '<version>1</version>\n', '<version>2</version>\n', 'private'],
    ['Cargo.toml', '', 'a = { git = "https://git.example.org/a" }\n', 'private'],
    ['pubspec.yaml', "sdk: '>=2.7.0 <3.0.0'\n", 'sdk: ^3.5.0\n', undefined],
    ['pubspec.yaml', '', 'url: git.example.org/shop\n', 'private'],
    ['mix.exs', '', '{:jason, "~> 1.4"},\n', undefined],
    ['mix.exs', '', '{:shop, git: "https://git.example.org/shop"},\n', 'private'],
    ['global.json', '"version": "6.0.100"\n', '"version": "10.0.100"\n', undefined],
    ['Gemfile', 'ruby "3.1.2"\n', 'ruby "3.4.1"\n', undefined],
    ['Podfile', "# platform :ios, '12.0'\n", "platform :ios, '15.0'\n", undefined],
    ['libs.versions.toml', 'kotlin = "1.9.0"\n', 'kotlin = "2.1.0"\n', undefined],
    ['gradle-wrapper.properties', '', wrapper('services.gradle.org'), undefined],
    ['gradle-wrapper.properties', '', wrapper('nexus.example.org'), 'private'],
    ['a.csproj', '', '<Password>hunter2</Password>\n', 'private'],
    ['pom.xml', '', '<db.password>1234</db.password>\n', 'private'],
  ] as const)
    assert.equal(fixFor(name, before, after).patch === undefined ? undefined : 'private', visibility, after)
})

test('a shared edit is described by its lines', () => {
  for (const [name, before, after, action] of [
    ['package.json', '"a": "1"\n', '"a": "1",\n"b": "2"\n', 'Add `"b": "2"` in package.json.'],
    [
      'build.gradle',
      "  compile 'a:b:1'\n",
      "  api 'a:b:1'\n",
      "Add `api 'a:b:1'` in build.gradle instead of `compile 'a:b:1'`.",
    ],
    ['CMakeLists.txt', '', 'target_link_libraries(a m)\n', 'Add `target_link_libraries(a m)` in CMakeLists.txt.'],
    [
      'Cargo.toml',
      '',
      'a = { version = "1", features = ["b"] }\n',
      'Add `a = { version = "1", features = ["b"] }` in Cargo.toml.',
    ],
    ['a.csproj', '', '<LangVersion>12</LangVersion>\n', 'Add `<LangVersion>12</LangVersion>` in a.csproj.'],
    ['go.mod', 'go 1.21\n', 'go 1.22\n', 'Add `go 1.22` in go.mod instead of `go 1.21`.'],
    ['tsconfig.json', '', '"lib": ["es2022", "dom"],\n', 'Add `"lib": ["es2022", "dom"]` in tsconfig.json.'],
    [
      'pytest.ini',
      '',
      '[pytest]\npythonpath = src\n',
      'Add `[pytest]` in pytest.ini and `pythonpath = src` in pytest.ini.',
    ],
    ['Gemfile', '', "gem 'csv', '~> 3.3'\n", "Add `gem 'csv', '~> 3.3'` in Gemfile."],
  ] as const)
    assert.equal(fixFor(name, before, after).action, action)
})

test('comments in JSON do not make a setting private, and are not shared', () => {
  for (const [before, after] of [
    ['// "jsx": "preserve",   /* Specify the JSX code. */', '"jsx": "preserve",   /* Specify the JSX code. */'],
    ['', '// For the app of Initech\n"jsx": "preserve", // see above'],
  ] as const)
    assert.equal(fixFor('tsconfig.json', before, after).action, 'Add `"jsx": "preserve"` in tsconfig.json.')
})
