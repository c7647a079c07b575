export { type Adapted, adapted, withoutOtherNames } from './adapt.ts'
export { bareDocument, BUILT_IN, toDocument } from './search/document.ts'
export { withoutGuessedCommands, withoutGuesses } from './installs.ts'
export { PYTHON_MODULES } from './well-known-packages.ts'
export { checksumsOfShape } from './match/checksums.ts'
export { clusters } from './match/drain.ts'
export {
  endsOf,
  type Environment,
  type Fit,
  fitOf,
  isFromWindows,
  isAfterRange,
  isInRange,
  isVersion,
  platformsOf,
} from './match/fit.ts'
export { type Embedded, EMBEDDED_MAX, type EmbeddedTexts, type Embedder, type Embedding } from './search/embedder.ts'
export { timeFacets } from './search/facets.ts'
export { levelOf } from './fingerprint.ts'
export { hasManyCauses, isClosingLine, isGeneric, isStockPhrase } from './match/generic.ts'
export { askedText, itemText } from './match/meaning-text.ts'
export { DOCUMENT_VERSION } from './search/meta.ts'
export { type ConfirmedSample, sampleOf } from './search/confirmed-sample.ts'
export { kindOf, mask, type VariablePart, variablePartsOf } from './mask.ts'
export { hasWhole } from './mentions.ts'
export { packageCalled, packagesNamed } from './match/named-packages.ts'
export { type CandidateScores, judged, KNOWN_MIN, type Match, rank, scoreEach, SIMILAR_MIN } from './match/rank.ts'
export {
  FAILED_BEFORE,
  HELPED_BEFORE,
  isAboutContext,
  isForOtherName,
  isForOtherTest,
  SAME_NAME,
} from './match/reasons.ts'
export { redactedInput, redactedOutput, shortenedOutput, storedExcerpt } from './stored-output.ts'
export { isPassed } from './text/document-like.ts'
export { programOf } from './parse/all.ts'
export { languagesDiffer } from './parse/place.ts'
export { passageOf } from './passage.ts'
export { isHowTo } from './plain.ts'
export type { ErrorReport } from './report.ts'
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
  isRecognised,
  isUnread,
  type Problem,
  type ProblemInput,
  showsError,
  understand,
} from './understand.ts'
export { readError } from './read-output.ts'
export {
  heldReading,
  holdReading,
  isSameInput,
  outputOf,
  type Reading,
  importedOutputOf,
  readForItems,
  readText,
  rememberForItems,
  type TextToRead,
} from './readings.ts'
export { type FailedTest, jobsIn, readTests, type TestReport } from './tests/report.ts'
export { isTelling } from './match/words.ts'
