/**
 * Builds sample projects by following guides: `node scripts/try-guides.ts [SAMPLE…]`.
 *
 * The check of each step must fail before its work (`knowledge/samples`) is done, and pass afterwards. Needs an npm
 * registry; for fastapi, Python with fastapi, httpx and python-multipart; for uv, that program and a package index.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { packOf, readGuides, starterOf } from '../src/answer/starter/index.ts'
import { checkSteps } from '../src/cli/guide-check.ts'
import { planOf } from '../src/resolve/guide/index.ts'
import { oneOf } from './options.ts'
import { readSamples, type Step } from './trials.ts'

const knowledge = join(import.meta.dirname, '../knowledge')
const entries = readGuides(knowledge)
const { guides } = starterOf(packOf([], entries).file)
const steps = readSamples(knowledge)
const samples = [...new Set(steps.map((one) => one.sample))]
const wanted = oneOf('sample project', process.argv.slice(2), samples)

function work(step: Step, folder: string): void {
  if ('file' in step) {
    mkdirSync(dirname(join(folder, step.file)), { recursive: true })
    writeFileSync(join(folder, step.file), step.text)
    return
  }
  const { status, stderr, stdout } = spawnSync('sh', ['-c', step.command], { cwd: folder, encoding: 'utf8' })
  if (status !== 0) throw new Error(`${step.command}: ${`${stdout}${stderr}`.trim().slice(-600)}`)
}

let failures = 0
for (const sample of samples) {
  if (wanted.length > 0 && !wanted.includes(sample)) continue
  const folder = mkdtempSync(join(tmpdir(), `${sample}-`))
  try {
    work({ command: 'git init -q' }, folder)
    work({ file: '.gitignore', text: 'node_modules\ndist\n__pycache__\n' }, folder)
    for (const followed of steps.filter((one) => one.sample === sample)) {
      const guide = guides[entries.findIndex(({ id }) => id === followed.guide)]?.item
      const plan = guide?.kind === 'guide' ? planOf(guide, followed.step) : undefined
      if (!plan) throw new Error(`there is no step ${followed.step} of ${followed.guide}`)
      const check = async (): Promise<string> => {
        const [checked] = await checkSteps(plan.steps, { allowed: 'network', folder })
        return checked?.state === 'failed' ? `failed (${checked.evidence})` : (checked?.state ?? 'unchecked')
      }
      const before = await check()
      for (const one of followed.work) work(one, folder)
      const after = await check()
      const isRight = before === 'open' && after === 'done'
      if (!isRight) failures += 1
      console.log(`${isRight ? '✓' : '✗'} ${sample}: ${followed.guide} ${followed.step}: ${before} → ${after}`)
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
console.log(failures === 0 ? 'every check went from open to done' : `${failures} did not go from open to done`)
process.exitCode = failures === 0 ? 0 : 1
