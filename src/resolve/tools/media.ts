import { KEYWORD } from '../parse/generic.ts'
import { type ContextReader, endOf, findBelow, type Tool } from '../parse/tool.ts'
import { FFMPEG_TAG } from '../tables/prefixes.ts'

/** The parts of FFmpeg that a line is from. */
const FFMPEG_PART = String.raw`(?:\[${FFMPEG_TAG}\] ){1,2}`
const FROM_PART = new RegExp(`^${FFMPEG_PART}`)
const FAILED = new RegExp(`^(?:${FFMPEG_PART})?(?:Error |Could not write |Conversion failed)`)
/** Lines between a cause and the first failure that it leads to, such as a list of the supported formats. */
const BETWEEN_LINES_MAX = 30

/** Reads a complaint that a failure follows directly. FFmpeg prints the others when it succeeds too. */
const readCause: ContextReader = (draft, lines, at) =>
  (KEYWORD.test(draft.message) || /^(?:Error|No|Only) |\bnot\b/.test(draft.message)) &&
  findBelow(lines, at + 1, FAILED, endOf(lines, at + 1, FROM_PART, BETWEEN_LINES_MAX) - at)
    ? draft
    : undefined

export const media: readonly Tool[] = [
  {
    // FFmpeg prints the cause first, and then a failure for each of its parts.
    names: 'ffmpeg ffprobe',
    isCompiler: true,
    aside: / \(\d{1,5}x\d{1,5}\)/g,
    errors: [
      [new RegExp(`^${FFMPEG_PART}(?<message>.*)`), readCause],
      /^(?<message>Stream map '.{0,80}' matches no streams)/,
    ],
    wrappers: [
      /^(?:\[.{1,120}\] )?(?<message>Error opening (?:in|out)put (?:files: .*|file .*\.$)|Conversion failed!|(?<=\] )(?:Task finished|Terminating thread) with (?:error|return) code.*|Error (?:sending frames to|while opening encoder|submitting a packet|initializing output stream) .*|Could not open encoder before EOF|Nothing was written into output file.*)/,
    ],
  },
]
