import type { ToolRules } from '../parse/tool.ts'
import { FFMPEG_TAG } from '../tables/prefixes.ts'
import { KEYWORD } from './shared.ts'

/** The parts of FFmpeg that a line is from. */
const FFMPEG_PART = String.raw`(?:\[${FFMPEG_TAG}\] ){1,2}`

export const media: readonly ToolRules[] = [
  {
    // FFmpeg prints the cause first, and then a failure for each of its parts.
    names: 'ffmpeg ffprobe',
    isCompiler: true,
    aside: / \(\d{1,5}x\d{1,5}\)/g,
    errors: [
      // FFmpeg prints complaints when it succeeds too.
      {
        pattern: new RegExp(
          String.raw`^${FFMPEG_PART}(?=Error |No |Only |.*(?:\bnot\b|${KEYWORD.source}))(?<message>.*)`,
          'i',
        ),
        only: [
          { below: 8, pattern: new RegExp(`^(?:${FFMPEG_PART})?(?:Error |Could not write |Conversion failed)`) },
        ],
        example: '[vost#0:0 @ 0x555c95b91300] Error selecting an encoder\nError opening output file o.mp4.',
      },
      {
        pattern: /^(?<message>Stream map '.{0,80}' matches no streams)/,
        example: "Stream map '' matches no streams.",
      },
    ],
    wrappers: [
      {
        pattern:
          /^(?:\[.{1,120}\] )?(?<message>Error opening (?:in|out)put (?:files: .*|file .*\.$)|Conversion failed!|(?<=\] )(?:Task finished|Terminating thread) with (?:error|return) code.*|Error (?:sending frames to|while opening encoder|submitting a packet|initializing output stream) .*|Could not open encoder before EOF|Nothing was written into output file.*)/,
        example: 'Error opening output file o.mp4.',
      },
    ],
  },
]
