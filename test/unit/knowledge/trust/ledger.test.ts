import assert from 'node:assert/strict'
import { Ledger } from '../../../../src/knowledge/trust/index.ts'
import { longTest } from '../../../support/effort.ts'
import { NOW, Office } from '../../../support/trust.ts'

const KEPT = 4_096

longTest('the newest joins are kept', () => {
  const office = new Office()
  for (let at = 0; at < 3 * KEPT; at++) office.decide('me', 'trust', `job${at}`, NOW + at, 'ticket')
  const ledger = new Ledger()
  for (const revision of office.revisions) ledger.add(revision)
  assert.deepEqual([ledger.admissions.length, ledger.admissions[0]?.about], [KEPT, `job${2 * KEPT}`])
})
