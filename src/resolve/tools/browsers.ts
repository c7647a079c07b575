import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'

/** Chrome shows the place of a message before it. */
const PLACE = String.raw`^\s{0,20}(?:\S{1,200}:\d{1,7} {1,20})?`
/** These messages name no tool, since the problem is not that of one browser. People break the long ones in posts. */
const LOGGED = {
  by: 'generic',
  tool: '',
  join: /^\s*(?:has been blocked |remote resource |\(Reason: |No .Access-|The (?:Same Origin|value of|.Access-)|Status code: ).*/,
} as const

/** The reports of Chrome, Firefox and Safari about requests. Their exceptions are read like those of Node.js. */
export const browsers: readonly ToolRules[] = [
  {
    names: 'chrome',
    weak: [
      // The consequences of a blocked request, and a missing icon
      {
        pattern: new RegExp(
          String.raw`${PLACE}(?<message>(?:[A-Z]{3,7} https?:\S{1,800}|Failed to load resource:) net::ERR_FAILED.{0,80}$|(?:Fetch API|XMLHttpRequest) cannot load \S{1,800} (?:due to access control|Refused to connect) .*|GET https?:\S{1,800}favicon\S{0,200} (?:net::ERR_|[45]\d\d\b).{0,140}$)`,
        ),
        ...LOGGED,
        rank: WEIGHT.minor,
        isWrapper: true,
        example: 'Failed to load resource: net::ERR_FAILED',
      },
      {
        pattern: /favicon\.\w{3}:1 {1,20}Failed to load resource: (?<message>.*)/,
        ...LOGGED,
        rank: WEIGHT.minor,
        isWrapper: true,
        example: 'favicon.ico:1 Failed to load resource: the server responded with a status of 404 (Not Found)',
      },
      // The reasons of CORS
      {
        pattern:
          /(?<message>Access to \w{1,20} at '(?:.{1,1600}has been blocked by CORS policy.*|\S{1,800} from origin '\S{1,300}'$))/,
        ...LOGGED,
        rank: WEIGHT.vague,
        example:
          "Access to fetch at 'https://<host>/orders' from origin 'http://localhost:3000' has been blocked by CORS policy: No 'Access-Control-Allow-Origin' header is present on the requested resource.",
      },
      {
        pattern: /(?<message>Cross-Origin Request Blocked:(?!.{1,900}CORS request did not succeed).*)/,
        ...LOGGED,
        rank: WEIGHT.vague,
        example:
          'Cross-Origin Request Blocked: The Same Origin Policy disallows reading the remote resource at http://localhost:8000/a. (Reason: CORS preflight response did not succeed).',
      },
      {
        pattern:
          /(?:^|Failed to load resource: )(?<message>(?:(?:Origin|Method|Request header|Cannot use wildcard|Credentials flag) .{0,320}Access-Control-Allow-|Access-Control-Allow-Origin cannot contain|Preflight response is not successful).*)/,
        ...LOGGED,
        rank: WEIGHT.vague,
        example: 'Preflight response is not successful. Status code: 401',
      },
      // Other failed requests, which may be routine
      {
        pattern: new RegExp(
          String.raw`${PLACE}(?<message>(?:GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS) https?:\S{1,800} (?:net::ERR_\w{1,60}.{0,80}|[45]\d\d(?: \([\w ]{1,40}\))?)$|(?:Failed to load resource(?=: net::)|Content-Security-Policy(?=: The page)): .*|[A-Z][a-z]{3,8}ing .{1,900} violates the following Content Security Policy .*)`,
        ),
        ...LOGGED,
        rank: WEIGHT.keyword,
        example: ' POST http://localhost:8000/api/login 401 (Unauthorized)',
      },
      {
        pattern:
          /(?<message>Cross-Origin Request Blocked: .*|(?<=Failed to load resource: )the server responded with .*)/,
        ...LOGGED,
        rank: WEIGHT.keyword,
        example: 'Failed to load resource: the server responded with a status of 404 (Not Found)',
      },
    ],
  },
]
