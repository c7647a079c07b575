import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fitOf } from '../../../src/resolve/index.ts'

const applies = {
  os: ['Ubuntu', 'macos'],
  arch: ['amd64'],
  runtime: { node: '>=20' },
  packages: { react: '^18', Vite: '5.x || 6.x' },
}

test('counts met conditions, reports unmet ones, and ignores unknown ones', () => {
  assert.deepEqual(fitOf({ applies }, {}), { misfits: [], met: 0 })
  assert.deepEqual(fitOf({}, { os: 'linux' }), { misfits: [], met: 0 })
  const here = {
    os: 'linux',
    arch: 'x64',
    runtime: { node: 'v22.1.0' },
    packages: { react: '18.3.1', vite: '6.0.0' },
  }
  assert.deepEqual(fitOf({ applies }, here), { misfits: [], met: 5 })
})

test('operating systems and processors have several names', () => {
  for (const os of ['linux', 'darwin', 'alpine', 'macOS'])
    assert.equal(fitOf({ applies: { os: applies.os } }, { os }).met, 1, os)
  assert.deepEqual(fitOf({ applies: { os: ['windows'] } }, { os: 'linux' }).misfits, [
    'linux here, known fix is for windows',
  ])
  assert.equal(fitOf({ applies: { arch: ['aarch64'] } }, { arch: 'arm64' }).met, 1)
})

test('reports versions out of range, and ignores invalid versions', () => {
  const packages = { react: '19.1.0', vite: 'workspace:*' }
  assert.deepEqual(fitOf({ applies }, { packages }), {
    misfits: ['for react ^18; you have 19.1.0'],
    met: 0,
  })
})

const misfits = (run: string, text: string, os?: string, action = 'Install it.'): readonly string[] =>
  fitOf({ solution: { action, commands: [{ run }] } }, { os }, text).misfits
const MISSING = 'Error: pg_config executable not found.'

test('a fix whose commands are for another system than the error does not fit', () => {
  const cases = [
    ['brew install libpq', 'in /usr/lib/python3/dist-packages/pip', 'Debian or Ubuntu here, known fix is for macOS'],
    ['brew install libpq', String.raw`PS C:\shop> pip install psycopg2`, 'Windows here, known fix is for macOS'],
    ['sudo apt-get -y install libpq-dev', 'in /Users/kim/shop', 'macOS here, known fix is for Debian or Ubuntu'],
    ['apt install libpq-dev', '#4 FROM python:3.12-alpine', 'Alpine here, known fix is for Debian or Ubuntu'],
    ['apk add libpq-dev', 'in /usr/lib64/python3.12', 'Fedora or RHEL here, known fix is for Alpine'],
    ['pacman -S postgresql-libs', 'kim@ubuntu:~/shop$ make', 'Debian or Ubuntu here, known fix is for Arch Linux'],
    ['choco install postgresql', 'in /home/kim/shop', 'Linux here, known fix is for Windows'],
  ] as const
  for (const [run, line, misfit] of cases) assert.deepEqual(misfits(run, `${line}\n${MISSING}`, 'linux'), [misfit])
})

test("the caller's system counts if the error shows none", () => {
  assert.deepEqual(misfits('brew install libpq', MISSING), [])
  assert.deepEqual(misfits('brew install libpq', MISSING, 'ubuntu'), ['Linux here, known fix is for macOS'])
  assert.deepEqual(misfits('brew install libpq', `${MISSING} On Ubuntu, try apt install libpq-dev.`, 'darwin'), [])
  assert.deepEqual(misfits('dnf install libpq-devel', MISSING, 'linux'), [])
})

test('a fix fits if it is portable, covers the system, or may be for a container', () => {
  const onMac = `in /Users/kim/shop\n${MISSING}`
  assert.deepEqual(misfits('pip install psycopg2-binary', onMac), [])
  assert.deepEqual(misfits('sudo systemctl restart postgresql', onMac, 'darwin', 'Raise max_connections.'), [])
  assert.deepEqual(misfits('apt install libpq-dev', onMac, 'darwin', 'On a Mac: brew install libpq'), [])
  assert.deepEqual(misfits('apt install libpq-dev', onMac, 'darwin', 'It is called libpq on macOS.'), [])
  assert.deepEqual(misfits('apt install libpq-dev', onMac, 'darwin', 'Add it to the Dockerfile.'), [])
  assert.deepEqual(misfits('apt install libpq-dev', `$ docker build .\n${onMac}`, 'darwin'), [])
  const solution = { action: 'brew install libpq' }
  assert.deepEqual(fitOf({ solution, applies: { os: ['linux'] } }, { os: 'linux' }), { misfits: [], met: 1 })
})

test('a command for any Linux does not make the package manager beside it fit', () => {
  assert.deepEqual(misfits('apt install nginx && systemctl start nginx', `FROM alpine:3.20\n${MISSING}`), [
    'Alpine here, known fix is for Debian or Ubuntu',
  ])
})

test('a fix that sets the permissions of a Linux path fits in any folder of WSL', () => {
  const text = 'kim@pc:/mnt/c/shop$ git pull\nPermission denied (publickey).'
  assert.deepEqual(misfits('chmod 600 ~/.ssh/id_rsa', text), [])
})
