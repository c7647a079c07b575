/** Minimum number of non-blank lines in a document. */
const LINES_MIN = 12
/** Number of lines sampled, evenly across the text. */
const PROBE_LINES = 400
const CODE_SHARE = 0.35
const PROSE_SHARE = 0.4
const LINE_CHARS = 400

/** Lines of source code, in most languages. */
const CODE =
  /^\s*(?:(?:export |default |public |private |protected |static |final |abstract |async |readonly |pub(?:\(\w+\))? )*(?:function|class|interface|enum|struct|impl|trait|type|const|let|var|val|def|func|fn|module|namespace|package|import|from|use|using|require|include|#\s*(?:include|define|ifn?def|endif|if|else|elif|undef|pragma)|return|throw|raise|yield|await|if|elif|elsif|else|unless|for|while|switch|case|match|try|catch|except|rescue|finally|ensure|with|do|begin|end|break|continue|defer|go(?!:)|extern|typedef|template|void|int|char|bool|assert\w*|expect|describe|it|test|self|this|super)\b|\/\/|\/\*|\*(?:\s(?!\[new )|\/|$)|"""|'''|[})\]]|@\w|<\/?\w|[\w.$[\]]{1,60}\s(?:=|:=|\+=|<-|=>)\s)|[;{,([]\s*$|=>\s*\{?$|\)\s*(?:->|:)/
/** A line that starts with at least six words. */
const SENTENCE = /^[\s>#*.)(\d-]{0,12}(?:[A-Za-z][A-Za-z'’-]*[,.:;!?)]?[`"*_]{0,3}\s{1,3}[`"*_(]{0,3}){6,}/
/** A stack frame. A text that contains one is not a document. */
const FRAME = /^(?:\s*at|\s+#) .{1,300}:\d{1,7}(?::\d{1,7}\)?|\)|:in .{1,200})?$/
const HEADING = /^\s*(?:#{1,6} \S|[-=~*]{4,}\s*$|[-*] (?!\[new )\S|\d{1,2}\. \S|\|.*\|\s*$|`{3})/

/**
 * Classifies a text as mostly source code or mostly prose; both can contain words such as "error" without reporting a
 * failure. Returns undefined for any other text.
 */
export function documentKind(lines: readonly string[]): 'code' | 'prose' | undefined {
  const nonBlank = lines.filter((line) => line.trim() !== '')
  if (nonBlank.length < LINES_MIN || lines.some((line) => FRAME.test(line))) return undefined
  const step = Math.max(1, nonBlank.length / PROBE_LINES)
  let seen = 0
  let code = 0
  let prose = 0
  for (let at = 0; at < nonBlank.length; at += step) {
    const line = (nonBlank[Math.floor(at)] ?? '').slice(0, LINE_CHARS)
    seen += 1
    if (CODE.test(line)) code += 1
    else if (SENTENCE.test(line) || HEADING.test(line)) prose += 1
  }
  if (code >= seen * CODE_SHARE) return 'code'
  return prose + code >= seen * PROSE_SHARE ? 'prose' : undefined
}

/** Returns whether a line may be a part of source code. An error is not indented, but may end in a bracket or comma. */
export const isCode = (line: string): boolean =>
  /^[\s#"'`;%-]/.test(line) ||
  (!/^[\w.]{0,200}(?:error|exception|fatal)[\w.]{0,200}: |^Error /i.test(line) &&
    CODE.test(line.slice(0, LINE_CHARS)))

/** Summaries of runs without failures. */
const PASSED =
  /^\s*(?:\d+ (?:examples?|tests?|doctests?)(?:, \d+ \w+)?, 0 failures|OK \(\d+ tests?|\d+ runs?, \d+ assertions?, 0 failures, 0 errors|ok\s{1,4}\S+\s+(?:[\d.]+s|\(cached\))|PASS$|test result: ok|Tests:\s+\d+ passed, \d+ total|(?:={3,60} )?\d+ passed(?:, \d{1,6} (?:skipped|warnings?|deselected|xfailed)){0,4} in [\d.]{1,12}s|[#ℹ] fail 0$|0 fail$|\[?(?:INFO\]? )?BUILD SUCCESS(?:FUL)?\b|Build succeeded\.|\*\* BUILD SUCCEEDED|(?:Results?: )?\d+ passed, 0 failed$|All tests (?:passed|successful)|Tests? Files?\s+\d+ passed|\d+ passing(?: \(|$)|Ran \d+ tests? in|nothing added to commit|\S.* working tree clean)/
/** Failure summaries, which can appear alongside those of passing tests or packages. */
const FAILED =
  /^(?:FAILED \(|(?:=+ )?[1-9]\d* failed\b|FAIL\b|test result: FAILED|\s*[1-9]\d* fail(?:ing)?$|\s*Tests?(?: Files| Suites)?:?\s+[1-9]\d* failed)/
const ENDING_LINES = 200

/** Returns the last line in which a run reports success; -1 without one, or if it also reports a failure. */
export function passedAt(lines: readonly string[]): number {
  const from = Math.max(0, lines.length - ENDING_LINES)
  const ending = lines.slice(from)
  const at = ending.findLastIndex((line) => PASSED.test(line))
  return at < 0 || ending.some((line) => FAILED.test(line)) ? -1 : from + at
}

/** Returns whether a run reports success, in which case words such as "error" may just be part of a test name. */
export const isPassed = (lines: readonly string[]): boolean => passedAt(lines) >= 0
