export { type Adapted, adapted, withoutOtherNames } from './adapt.ts'
export { bareDocument, BUILT_IN, toDocument } from './search/document.ts'
export { type CauseId, sameCause } from './match/causes.ts'
export { checksumsOf } from './match/checksums.ts'
export { clusters } from './match/drain.ts'
export { type Environment, type Fit, fitOf, isFromWindows, isInRange, isVersion, platformsOf } from './match/fit.ts'
export { type Embedded, EMBEDDED_MAX, type EmbeddedTexts, type Embedder, type Embedding } from './search/embedder.ts'
export { timeFacets } from './search/facets.ts'
export { type Level, levelOf } from './fingerprint.ts'
export { hasManyCauses, isClosingLine, isGeneric, isStockPhrase } from './match/generic.ts'
export { isDistinctive } from './match/words.ts'
export { askedText, itemText } from './match/meaning-text.ts'
export { DOCUMENT_VERSION, unpackMeta } from './search/meta.ts'
export { type ConfirmedSample, sampleOf } from './search/confirmed-sample.ts'
export type { Param, Role } from './occurrence.ts'
export { kindOf, mask, type VariablePart, variablePartsOf } from './mask.ts'
export { hasWhole } from './mentions.ts'
export { packagesNamed } from './match/named-packages.ts'
export { type CandidateScores, type Match, rank, scoreEach } from './match/rank.ts'
export {
  FAILED_BEFORE,
  HELPED_BEFORE,
  isAboutContext,
  isForOtherName,
  isForOtherTest,
  mentionsOtherName,
} from './match/reasons.ts'
export { judged, KNOWN_MIN, type ScoredCandidate } from './match/score.ts'
export { PLAIN_CONFIDENCE, SIMILAR_MIN, SURE_MIN } from './match/select.ts'
export { beforeRedaction, redactedInput, redactedOutput, shortenedOutput, storedExcerpt } from './stored-output.ts'
export { isPassed } from './text/document-like.ts'
export { translated } from './text/translated.ts'
export { languageOfTool, programOf, related, type Runtime } from './parse/all.ts'
export { languageOf, languagesDiffer, packagesIn } from './parse/place.ts'
export { passageOf } from './passage.ts'
export { asPrinted, isHowTo, isOneLine, lacksWords, plainWords, shareInText } from './plain.ts'
export type { ErrorReport } from './report.ts'
export { isUnixProgram } from './tools/shells.ts'
export { filledIn } from './slots.ts'
export type {
  BrowseHit,
  BrowsePage,
  BrowseQuery,
  Candidate,
  UnembeddedDocument,
  UnembeddedPage,
  SearchDocument,
  SearchIndex,
  SearchQuery,
} from './search/search.ts'
export {
  failedTestOf,
  type OccurrenceSummary,
  isRecognised,
  type Problem,
  type ProblemInput,
  showsError,
  understand,
} from './understand.ts'
export { inWordsOfChrome } from './other-browsers.ts'
