import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'

/** Finds the fixes of sessions in a process that has the path functions of Windows. */
function fixesOnWindows(sessions: readonly (readonly object[])[]): unknown {
  const script = String.raw`
    import { registerHooks } from 'node:module'
    registerHooks({ resolve: (name, context, next) => next(name.replace(/^node:path$/, '$&/win32'), context) })
    process.env.HOME = process.env.USERPROFILE = 'C:\\Users\\ana'
    const { pastFixes } = await import('${import.meta.resolve('../../../src/capture/transcripts.ts')}')
    const fixes = ${JSON.stringify(sessions)}.map((events) => pastFixes(events)[0]?.cause)
    console.log(JSON.stringify(fixes.map((cause) => [cause?.steps, cause?.files].flat().join(''))))`
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' }))
}

const SHOP = String.raw`C:\Users\ana\shop`
const ran = (command: string, cwd = SHOP) => ({ command, cwd, output: '', hasFailed: false, at: 1 })
const edited = (file: string) => ({ file, added: ['a = 1'], removed: [], patch: `--- ${file}\n+a = 1\n`, at: 1 })

test('a fix from Windows has the paths of any clone, and none of the user', () => {
  const cases = [
    [ran('node gen.js', `${SHOP}\\lib\\db`), '(cd lib/db && node gen.js)'],
    [ran('cd /c/Users/ana/shop/db && node gen.js'), '(cd db && node gen.js)'],
    [ran(`node ${SHOP}\\db\\gen.js`), 'node ./db/gen.js'],
    [ran('node c:/Users/ana/shop/db/gen.js'), 'node ./db/gen.js'],
    [ran(String.raw`node C:\Users\ana\clients\gen.js`), ''],
    [edited(String.raw`c:\Users\ana\shop\src\a.js`), 'src/a.js'],
    [edited(String.raw`C:\Users\ana\.claude\plans\a.js`), ''],
  ] as const
  const failed = { ...ran('npm start'), output: 'Error: no schema', hasFailed: true }
  assert.deepEqual(
    fixesOnWindows(cases.map(([event]) => [failed, event, ran('npm start')])),
    cases.map(([, fix]) => fix),
  )
})
