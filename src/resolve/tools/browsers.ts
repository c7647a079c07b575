import { type Draft, WEIGHT } from '../occurrence.ts'
import { endOf, type Rule, type Tool } from '../parse/tool.ts'

/** Chrome shows the place of a message before it. */
const PLACE = String.raw`^\s{0,20}(?:\S{1,200}:\d{1,7} {1,20})?`
/** The rest of a message about CORS. These are long, and people break them when they post them. */
const REST =
  /^\s*(?:has been blocked |remote resource |\(Reason: |No .Access-|The (?:Same Origin|value of|.Access-)|Status code: )/
const REST_LINES_MAX = 3

/** Returns the rules for messages of the console. They name no tool, since the problem is not that of one browser. */
const logged = (fields: Partial<Draft>, ...messages: readonly RegExp[]): Rule[] =>
  messages.map(({ source }) => [
    new RegExp(source.startsWith('^') ? `${PLACE}(?<message>${source.slice(1)})` : `(?<message>${source})`),
    (draft, lines, at) => {
      const end = endOf(lines, at + 1, REST, REST_LINES_MAX)
      const message = [draft.message, ...lines.slice(at + 1, end).map((line) => line.trim())].join(' ')
      return { ...draft, by: 'generic', tool: '', message, end: Math.max(draft.end, end), ...fields }
    },
  ])

/** The reports of Chrome, Firefox and Safari about requests. Their exceptions are read like those of Node.js. */
export const browsers: readonly Tool[] = [
  {
    names: 'chrome',
    weak: [
      // The consequences of a blocked request, and a missing icon
      ...logged(
        { weight: WEIGHT.minor, wrapper: true },
        /^(?:[A-Z]{3,7} https?:\S{1,800}|Failed to load resource:) net::ERR_FAILED.{0,80}$/,
        /^(?:Fetch API|XMLHttpRequest) cannot load \S{1,800} (?:due to access control|Refused to connect) .*/,
        /^GET https?:\S{1,800}favicon\S{0,200} (?:net::ERR_|[45]\d\d\b).{0,140}$/,
        /(?<=favicon\.\w{3}:1 {1,20}Failed to load resource: ).*/,
      ),
      // The reasons of CORS
      ...logged(
        { weight: WEIGHT.vague },
        /Access to \w{1,20} at '(?:.{1,1600}has been blocked by CORS policy.*|\S{1,800} from origin '\S{1,300}'$)/,
        /Cross-Origin Request Blocked:(?!.{1,900}CORS request did not succeed).*/,
        /(?<=^|Failed to load resource: )(?:Origin|Method|Request header|Cannot use wildcard|Credentials flag) .{0,320}Access-Control-Allow-.*/,
        /^(?:Access-Control-Allow-Origin cannot contain|Preflight response is not successful).*/,
      ),
      // Other failed requests, which may be routine
      ...logged(
        { weight: WEIGHT.keyword },
        /^(?:GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS) https?:\S{1,800} (?:net::ERR_\w{1,60}.{0,80}|[45]\d\d(?: \([\w ]{1,40}\))?)$/,
        /^(?:Failed to load resource(?=: net::)|Content-Security-Policy(?=: The page)): .*/,
        /Cross-Origin Request Blocked: .*|(?<=Failed to load resource: )the server responded with .*/,
        /^[A-Z][a-z]{3,8}ing .{1,900} violates the following Content Security Policy .*/,
      ),
    ],
  },
]
