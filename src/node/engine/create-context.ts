import { ok, waitFor } from '../../common/index.ts'
import type { StoredRevision } from '../../knowledge/index.ts'
import { Scopes, SWARM_WIDE } from '../../knowledge/items/index.ts'
import { withoutGaps } from '../../knowledge/requests/index.ts'
import { record, restore } from './commits.ts'
import { AnswerCache, ItemQueue, type RequestContext } from './context/index.ts'
import { type Cores, knownMembers, nameOf, rosterOf } from './cores.ts'

/** Returns what request handlers may use of the cores. `all` also has the services that are built on the context. */
export function createContext(cores: Omit<Cores, 'context' | 'eraser' | 'jobs'>, all: () => Cores): RequestContext {
  const { backlog, contents, coordinator, disk, embeddings, indexer, loop, parts, replica, router, tasks, trust } =
    cores
  const { admission, clock, identity, name, random, search, sharing = SWARM_WIDE, store } = parts
  return {
    self: identity.self,
    name,
    clock,
    trust,
    scopes: new Scopes(sharing),
    answers: new AnswerCache(clock, () => contents.version),
    builtIn: parts.builtIn ?? (() => undefined),
    checkout: parts.checkout,
    folderCheck: parts.folderCheck,
    changes: new ItemQueue(),
    random,
    coordinator,
    coordinate: (step) => loop.orEnd(() => loop.perform(step(coordinator))),
    admission,
    admissionFailure: () => disk.admissionFailure,
    tasks,
    behind: () => backlog.size,
    isCaughtUp: () => replica.isCaughtUp && backlog.isEmpty(loop.ticks, rosterOf(cores).length === 1),
    rows: () => ({
      ...withoutGaps(contents.row, indexer.isComplete ? contents.row : indexer.row),
      isStuck: indexer.trouble !== null,
      isUnwritable: disk.storeFailure !== null,
    }),
    nameOf: (node) => nameOf(cores, node),
    members: () => knownMembers(cores),
    heads: (items) => trust.heads(store, items),
    versions: function* (item) {
      const stored = yield* waitFor<readonly StoredRevision[]>((done) => store.versions([item], done))
      // An erasure counts at once, although the store removes its versions a moment later.
      return stored.map(({ revision }) => revision).filter((one) => !trust.isErased(one))
    },
    conflicts: (after, limit) => waitFor((done) => store.conflicts(after, limit, done)),
    tombstones: (hlc, row, limit) => waitFor((done) => store.tombstones(hlc, row, limit, done)),
    find: (query, text) =>
      waitFor((done) => embeddings.withVector(query, text, (extended) => search.find(extended, done))),
    browse: (query) => waitFor((done) => search.browse(query, done)),
    lookUp: (question, searchHere) => router.lookUp(question, searchHere),
    record: (draft) => record(all(), draft),
    findable: (row) => waitFor((done) => indexer.whenFindable(row, () => done(ok(undefined)))),
    askModule: (question) => router.askModule(question),
    restore: (input) => restore(all(), input),
    jobs: () => all().jobs.report(),
    perform: (effects) => loop.perform(effects),
    pause: (ticks) => loop.runner.pause(ticks),
    note: (level, text) => loop.note(level, text),
    audit: (auditEvent) => loop.performOne({ do: 'audit', auditEvent }),
  }
}
