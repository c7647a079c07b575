import assert from 'node:assert/strict'
import { simulateTeam } from './team.ts'
import { effort, longTest } from '../support/effort.ts'

longTest(
  'after months of restarts, other roles, wrong clocks and absences a team is one swarm with equal copies',
  () => {
    let [absences, days] = [0, 0]
    for (const seed of effort([1], [1, 3, 7])) {
      const verdict = simulateTeam(seed)
      absences += verdict.absences
      days += verdict.days
    }
    assert.ok(absences > 0 && days > 30, `${days} days with ${absences} absences: too few to prove anything`)
  },
)
