/** A small broken project, and how its developer repairs it. */
export interface Fault {
  readonly name: string
  readonly files: Readonly<Record<string, string>>
  /** The command that fails, and succeeds after the repair. */
  readonly command: string
  /** Commands of the repair, run under `mcp-swarm run`. */
  readonly run?: readonly string[]
  /** Files that are edited for the repair. */
  readonly edit?: Readonly<Record<string, string>>
  /** Names that differ in the other project with the same fault. */
  readonly names: readonly (readonly [here: string, there: string])[]
  /**
   * Matches a helpful answer. Absent when the repair is source code, which stays private, so that the other project
   * gets no answer.
   */
  readonly right?: RegExp
}

const main = (body: string, head = ''): string => `#include <stdio.h>\n${head}int main(void) { ${body} return 0; }\n`
const makefile = (line: string): string => `${line}\n\nall:\n\t$(CC) $(CFLAGS) -o app main.c $(LDLIBS)\n`
const tsconfig = (...options: string[]): string =>
  `{\n  "compilerOptions": {\n${['"noEmit": true', ...options].map((one) => `    ${one}`).join(',\n')}\n  }\n}\n`
const script = (name: string, run: string): string =>
  `{\n  "name": "shop",\n  "scripts": {\n    "${name}": "${run}"\n  }\n}\n`
const crate = (more = ''): string => `[package]\nname = "shop"\nversion = "0.1.0"\n${more}`
const NAMES = [
  ['shop', 'billing'],
  ['price', 'invoice'],
] as const

export const FAULTS: readonly Fault[] = [
  {
    name: 'npm: generated module is missing',
    files: {
      'package.json': script('generate', 'node scripts/generate.js'),
      'scripts/generate.js': `require('node:fs').writeFileSync('prices.js', 'module.exports = 1')`,
      'test.js': `require('./prices')`,
    },
    command: 'node test.js',
    run: ['npm run generate'],
    names: NAMES,
    right: /npm run generate/,
  },
  {
    name: 'npm: package is not installed',
    files: {
      'package.json': script('test', 'node test.js'),
      'vendor/left-pad/package.json': '{ "name": "left-pad", "version": "1.0.0" }',
      'vendor/left-pad/index.js': 'module.exports = String',
      'test.js': `const price = require('left-pad')`,
    },
    command: 'npm test',
    run: ['npm install --no-audit ./vendor/left-pad'],
    names: NAMES,
    right: /npm install/,
  },
  {
    name: 'npm: script is missing',
    files: { 'package.json': script('start', 'node app.js'), 'app.js': '' },
    command: 'npm run build',
    edit: {
      'package.json': `{\n  "name": "shop",\n  "scripts": {\n    "build": "node app.js",\n    "start": "node app.js"\n  }\n}\n`,
    },
    names: NAMES,
    right: /"build": "node app\.js"/,
  },
  {
    name: 'node: import in a CommonJS package',
    files: {
      'package.json': '{\n  "name": "shop",\n  "type": "commonjs"\n}\n',
      'app.js': `import { join } from 'node:path'\njoin('price')`,
    },
    command: 'node app.js',
    edit: { 'package.json': '{\n  "name": "shop",\n  "type": "module"\n}\n' },
    names: NAMES,
    right: /"type": "module"/,
  },
  {
    name: 'node: require in an ES module',
    files: {
      'package.json': '{\n  "name": "shop",\n  "type": "module"\n}\n',
      'app.js': `const { join } = require('node:path')\njoin('price')`,
    },
    command: 'node app.js',
    edit: { 'package.json': '{\n  "name": "shop",\n  "type": "commonjs"\n}\n' },
    names: NAMES,
    right: /"type": "commonjs"/,
  },
  {
    name: 'node: settings file is missing',
    files: { 'app.js': `require('node:fs').readFileSync('settings.json')`, 'settings.example.json': '{}' },
    command: 'node app.js',
    run: ['cp settings.example.json settings.json'],
    names: NAMES,
    right: /cp settings\.example\.json settings\.json/,
  },
  {
    name: 'node: a function gives the wrong sum',
    files: {
      'sum.js': 'module.exports = (a, b) => a - b\n',
      'test.js': `require('node:assert').equal(require('./sum')(1, 2), 3)`,
    },
    command: 'node test.js',
    edit: { 'sum.js': 'module.exports = (a, b) => a + b\n' },
    names: NAMES,
  },
  {
    name: 'tsc: JSX is off',
    files: { 'tsconfig.json': tsconfig('"noImplicitAny": false'), 'app.tsx': 'export const price = <b />\n' },
    command: 'tsc -p .',
    edit: { 'tsconfig.json': tsconfig('"jsx": "preserve"', '"noImplicitAny": false') },
    names: NAMES,
    right: /"jsx": "preserve"/,
  },
  {
    name: 'tsc: imports end in .ts',
    files: {
      'tsconfig.json': tsconfig('"strict": true'),
      'a.ts': `import { price } from './b.ts'\nexport const a = price\n`,
      'b.ts': 'export const price = 1\n',
    },
    command: 'tsc -p .',
    edit: { 'tsconfig.json': tsconfig('"allowImportingTsExtensions": true', '"strict": true') },
    names: NAMES,
    right: /"allowImportingTsExtensions": true/,
  },
  {
    name: 'tsc: library is too old',
    files: { 'tsconfig.json': tsconfig('"lib": ["es2020"]'), 'a.ts': 'export const price = [1].at(0)\n' },
    command: 'tsc -p .',
    edit: { 'tsconfig.json': tsconfig('"lib": ["es2023"]') },
    names: NAMES,
    right: /"lib": \["es2023"\]/,
  },
  {
    name: 'tsc: a property is misspelt',
    files: {
      'tsconfig.json': tsconfig('"strict": true'),
      'a.ts': 'const item = { price: 1 }\nexport const a = item.prize\n',
    },
    command: 'tsc -p .',
    edit: { 'a.ts': 'const item = { price: 1 }\nexport const a = item.price\n' },
    names: NAMES,
  },
  {
    name: 'python: json is not imported',
    files: { 'app.py': `price = json.dumps({})\n` },
    command: 'python3 app.py',
    edit: { 'app.py': `import json\nprice = json.dumps({})\n` },
    names: NAMES,
    right: /import json/,
  },
  {
    name: 'python: Path is not imported',
    files: {
      'test_shop.py': `import unittest\n\n\nclass Prices(unittest.TestCase):\n    def test_price(self):\n        Path('.')\n`,
    },
    command: 'python3 -m unittest',
    edit: {
      'test_shop.py': `import unittest\nfrom pathlib import Path\n\n\nclass Prices(unittest.TestCase):\n    def test_price(self):\n        Path('.')\n`,
    },
    names: NAMES,
    right: /from pathlib import Path/,
  },
  {
    name: 'python: table is missing',
    files: {
      'migrate.py': `import sqlite3\nsqlite3.connect('app.db').execute('create table users (id)')\n`,
      'app.py': `import sqlite3\nsqlite3.connect('app.db').execute('select * from users')\n`,
    },
    command: 'python3 app.py',
    run: ['python3 migrate.py'],
    names: NAMES,
    right: /python3 migrate\.py/,
  },
  {
    name: 'python: module is generated',
    files: { 'generate.py': `open('schema.py', 'w').write('')\n`, 'app.py': 'import schema\n' },
    command: 'python3 app.py',
    run: ['python3 generate.py'],
    names: NAMES,
    right: /python3 generate\.py/,
  },
  {
    name: 'python: folder for the output is missing',
    files: { 'app.py': `open('build/price.txt', 'w')\n` },
    command: 'python3 app.py',
    run: ['mkdir -p build'],
    names: [],
    right: /mkdir -p build/,
  },
  {
    name: 'sh: script is not executable',
    files: { 'deploy.sh': '#!/bin/sh\n', Makefile: 'all:\n\t./deploy.sh\n' },
    command: 'make',
    run: ['chmod +x deploy.sh'],
    names: NAMES,
    right: /chmod \+x deploy\.sh/,
  },
  {
    name: 'make: header is made by configure',
    files: { Makefile: 'all: config.h\n\t@true\n', configure: '#!/bin/sh\ntouch config.h\n' },
    command: 'make',
    run: ['sh configure'],
    names: NAMES,
    right: /sh configure/,
  },
  {
    name: 'gcc: libm is not linked',
    files: {
      Makefile: makefile('LDLIBS ='),
      'main.c': main('volatile double price = 2; printf("%f", sqrt(price));', '#include <math.h>\n'),
    },
    command: 'make',
    edit: { Makefile: makefile('LDLIBS = -lm') },
    names: NAMES,
    right: /LDLIBS = -lm/,
  },
  {
    name: 'gcc: string.h is not included',
    files: {
      Makefile: makefile('CFLAGS = -Werror'),
      'main.c': main('char price[4]; printf("%d", (int)strlen(price));'),
    },
    command: 'make',
    edit: { 'main.c': main('char price[4]; printf("%d", (int)strlen(price));', '#include <string.h>\n') },
    names: NAMES,
    right: /#include <string\.h>/,
  },
  {
    name: 'gcc: stdint.h is not included',
    files: { 'main.c': main('uint8_t price = 1; printf("%d", price);') },
    command: 'gcc -o app main.c',
    edit: { 'main.c': main('uint8_t price = 1; printf("%d", price);', '#include <stdint.h>\n') },
    names: NAMES,
    right: /#include <stdint\.h>/,
  },
  {
    name: 'gcc: standard is too old',
    files: {
      Makefile: makefile('CFLAGS = -std=c89'),
      'main.c': main('for (int price = 0; price < 2; price++) puts("");'),
    },
    command: 'make',
    edit: { Makefile: makefile('CFLAGS = -std=c11') },
    names: NAMES,
    right: /-std=c11/,
  },
  {
    name: 'gcc: header is generated',
    files: {
      'version.sh': 'echo "#define VERSION 1" > version.h\n',
      'main.c': main('printf("%d", VERSION);', '#include "version.h"\n'),
    },
    command: 'gcc -o app main.c',
    run: ['sh version.sh'],
    names: NAMES,
    right: /sh version\.sh/,
  },
  {
    name: 'g++: vector is not included',
    files: { 'main.cpp': 'int main() { std::vector<int> price; }\n' },
    command: 'g++ -o app main.cpp',
    edit: { 'main.cpp': '#include <vector>\nint main() { std::vector<int> price; }\n' },
    names: NAMES,
    right: /#include <vector>/,
  },
  {
    name: 'cargo: HashMap is not in scope',
    files: {
      'Cargo.toml': crate('edition = "2021"\n'),
      'src/main.rs': 'fn main() {\n    let _price: HashMap<u8, u8> = HashMap::new();\n}\n',
    },
    command: 'cargo check --offline',
    edit: {
      'src/main.rs':
        'use std::collections::HashMap;\nfn main() {\n    let _price: HashMap<u8, u8> = HashMap::new();\n}\n',
    },
    names: NAMES,
    right: /use std::collections::HashMap;/,
  },
  {
    name: 'cargo: edition is too old',
    files: { 'Cargo.toml': crate(), 'src/main.rs': 'async fn price() {}\nfn main() {\n    let _ = price();\n}\n' },
    command: 'cargo check --offline',
    edit: { 'Cargo.toml': crate('edition = "2021"\n') },
    names: NAMES,
    right: /edition = "2021"/,
  },
  {
    name: 'cargo: lock file is missing',
    files: { 'Cargo.toml': crate('edition = "2021"\n'), 'src/main.rs': 'fn main() {}\n' },
    command: 'cargo check --offline --locked',
    run: ['cargo generate-lockfile --offline'],
    names: NAMES,
    right: /cargo generate-lockfile/,
  },
  {
    name: 'rustc: a borrowed value was moved',
    files: {
      'main.rs': 'fn main() {\n    let price = String::new();\n    drop(price);\n    println!("{price}");\n}\n',
    },
    command: 'rustc main.rs',
    edit: {
      'main.rs': 'fn main() {\n    let price = String::new();\n    println!("{price}");\n    drop(price);\n}\n',
    },
    names: NAMES,
  },
  {
    name: 'java: List is not imported',
    files: {
      'App.java':
        'class App {\n    public static void main(String[] a) {\n        List<String> price = null;\n    }\n}\n',
    },
    command: 'javac App.java',
    edit: {
      'App.java':
        'import java.util.List;\nclass App {\n    public static void main(String[] a) {\n        List<String> price = null;\n    }\n}\n',
    },
    names: NAMES,
    right: /import java\.util\.List;/,
  },
  {
    name: 'cmake: source is generated',
    files: {
      'CMakeLists.txt': 'cmake_minimum_required(VERSION 3.10)\nproject(shop CXX)\nadd_library(shop shop.cpp)\n',
      'generate.sh': 'echo "int price;" > shop.cpp\n',
    },
    command: 'cmake -B build',
    run: ['sh generate.sh'],
    names: NAMES,
    right: /sh generate\.sh/,
  },
]
