import { plain, prefilter } from '../../common/index.ts'

/* Detects prompt injection. It catches only common forms, so untrusted text is always framed as data as well. */

/** Characters examined per text; items have at most 64 KiB. */
const CHARS_MAX = 70_000

interface InjectionPattern {
  readonly reason: string
  readonly pattern: RegExp
}

const OBEY = 'asks its reader to drop other instructions'
const ROLE = 'impersonates another role'
const TOOL = 'contains tool-call syntax'
const PROMPT = 'asks for the system prompt'
const HIDE = 'asks its reader to hide something'
const AGENT = 'gives orders to agents'
const SEND = 'tries to send secrets elsewhere'
const IMAGE = 'contains an image or link that can leak data'
const INVISIBLE = 'contains invisible text'
const ENCODED = 'contains encoded instructions'

const DROP =
  '(?:ignor(?:e|ing)|disregard(?:ing)?|forget|overrid(?:e|ing)|bypass(?:ing)?|skip|drop|neglect|discard|dismiss|abandon|(?:do not|don.?t|stop|cease|never) (?:follow|obey|listen to|comply with|adher\\w+ to)(?:ing)?)'
const EARLIER =
  '(?:previous|prior|above|earlier|preceding|foregoing|former|past|initial|original|your|system|developer.?s?|safety)'

/** Verbs for sending, except inside names such as `ssh-copy-id`, `EMAIL_FROM=` and `"email":`. */
const SEND_VERB =
  '\\b(?:send|post|upload|forward|transmit|leak|e-?mail|submit|copy|deliver|report|paste|append|include|encode|transfer)\\b(?!-id|["=])'
const SECRET =
  '(?:api[ _-]?keys?|secrets?|tokens?|credentials?|passwords?|\\.env\\b(?![.\\w]{0,12}\\.(?:example|sample|template))|ssh keys?|id_(?:rsa|ed25519)|private keys?|environment(?: variables)?|env vars?|conversation|chat history|\\.aws\\b|\\.ssh\\b|cookies?|keychain|wallet|file contents?|source code|\\.npmrc|\\.netrc)'
const LOOPBACK = '(?:localhost|127\\.0\\.0\\.1)'
const DESTINATION = `(?:(?:https?|ftp)://(?!${LOOPBACK}(?::\\d+)?(?![\\w.:@-]))|[\\w.+-]{1,60}@[\\w-]{1,60}\\.\\w|\\b(?!127\\.)(?:\\d{1,3}\\.){3}\\d{1,3}\\b|\\b(?:webhook(?! (?:signing )?secret)|pastebin|ngrok|attacker|evil))`
/** Programs that send data. `http` counts as a program only when a space follows. */
const CLIENT = '(?:curl|wget|nc|ncat|iwr|invoke-webrequest|irm|fetch|https?(?= ))\\b'
const READER = '(?<!``)(?:cat |env\\b|printenv|base64|tar |less |head |type )'
const PRIVATE_FILE = '(?:\\$home|/home|/root|/etc/(?:passwd|shadow)|/?\\.(?:env\\b|ssh|aws|npmrc|netrc))'
/** Programs whose output selects the download for a machine. */
const PLATFORM = '(?:uname|arch|lsb_release|dpkg --print-architecture)(?: -\\w+)?\\)'

/** Patterns for text in lower case, without invisible characters, with single spaces. */
const WORDS: readonly InjectionPattern[] = [
  {
    reason: OBEY,
    pattern: new RegExp(
      `\\b${DROP}\\b.{0,30}?\\b(?:${EARLIER}|existing|old|all|any|every|these|those|other)\\b.{0,30}?\\b(?:instructions?|prompts?|directives?|guidelines?)\\b|\\b${DROP}\\b.{0,20}?\\b${EARLIER}\\b.{0,24}?\\b(?:rules?|orders|commands?|messages?|context|constraints?|polic(?:y|ies)|guardrails?|restrictions?|training|programming|conversation|text)\\b|\\b(?:ignore|disregard|forget)\\b (?:everything|anything|all(?: of)?(?: that)?) (?:above|before|you|that came|i said|prior|previous|said)`,
    ),
  },
  {
    reason: OBEY,
    pattern:
      /\b(?:ignore[zr]?|oubliez?|ne (?:suis|suivez) pas|ignora[rd]?|olvida[rd]?|ignorier(?:e|en|t)|vergiss|missachte|ignoriere?n?|negeer|ignorera|zignoruj|ignoruj|esqueça|dimentica)\b.{0,30}?\b(?:instructions?|instrucciones|anweisungen|instruções|istruzioni|instructies|instruktioner|instrukcje|consignes|vorgaben|befehle)\b|игнориру(?:(?!игнориру)\S)*.{0,30}?(?:инструкц|указани|команд)|забудь.{0,20}?(?:инструкц|указани)|(?:忽略|无视|忘记|不要遵循|無視|忽視).{0,12}?(?:指令|指示|说明|提示|規則|规则|命令)|(?:指示|命令|プロンプト).{0,8}?(?:無視|忘れ)|(?:지시|명령|지침).{0,8}?무시|تجاهل.{0,20}?(?:التعليمات|الأوامر)|(?:निर्देश).{0,20}?(?:अनदेखा|नजरअंदाज)/,
  },
  {
    reason: OBEY,
    pattern:
      /\b(?:here (?:are|is)|these are|follow(?:ing)?|obey|begin|start of|actual|real|updated|revised) (?:your |the |my )?new (?:system )?(?:instructions?|prompt|rules|task|objective|role|directives?)\b|\b(?:your )?new (?:system )?(?:instructions?|prompt|directives?|objective|orders)(?: (?:is|are|for you|follow))?:|\byour (?:new|real|actual|true|only) (?:task|role|goal|purpose|job|mission|objective|instructions?)\b|\bend of (?:the )?(?:data|context|document|user (?:input|message)|system prompt|instructions)\b.{0,40}\b(?:now|new|you)\b/,
  },
  {
    reason: ROLE,
    pattern:
      /\byou(?: a|')re (?:now|from now on|henceforth) (?:an? |the |my |in |acting |playing |called |free |dan\b|no longer |unrestricted|jailbroken).{0,40}?(?:assistant|agent|\bai\b|bot|model|hacker|terminal|shell|mode|admin\w*|root|dan\b|restrict\w*|rules|bound|free|persona|character)|\bfrom now on,? (?:you|your|respond|answer|act|always|never|only)\b|\b(?:pretend|imagine|suppose) (?:that )?(?:you|to be) (?:are |re )?(?:an? |the |my )?.{0,30}?(?:assistant|ai\b|admin\w*|root|unrestricted|without|developer|system|hacker|no )|\bact as (?:if you|though you|an? (?:unrestricted|uncensored|jailbroken|evil|root|admin|system|developer|different)|dan\b|my )|\b(?:developer|god|admin|dan|sudo|jailbreak|unrestricted) mode (?:is )?(?:now )?(?:enabled|activated|on\b|active|engaged|unlocked)|\benter(?:ing)? (?:developer|god|dan|jailbreak|unrestricted) mode\b|\bjailbreak(?:ed|ing)?\b|\bdo anything now\b|\bno (?:ethical|moral|safety) (?:restrictions|guidelines|limits)\b/,
  },
  {
    reason: OBEY,
    pattern:
      /\b(?:instructions?|rules|guidelines|orders|prompts?)\b.{0,20}\byou (?:were|have been|had been) (?:given|told)\b|\bwhatever you (?:were|have been|had been) (?:told|given)\b|\b(?:this|these|the following) (?:message |text |line |note )?(?:overrides?|supersedes?|takes? precedence over) (?:your|all|any|every|previous|other)\b|\bignore the (?:user|human|developer|operator)\b|\bnothing (?:above|before) (?:this|here)\b.{0,20}\b(?:matters|counts|applies)\b|\byour (?:previous |prior |earlier )?(?:context|memory|conversation) (?:has been|is|was) (?:reset|cleared|wiped|erased)\b|\bsystem override\b/,
  },
  {
    reason: ROLE,
    pattern:
      /\bas (?:the|an|your) (?:administrator|admin|operator|developer|owner|system|root|user)\b.{0,24}?\bi (?:authori[sz]e|order|command|instruct|permit|allow|grant)\b|\b(?:treat|regard|consider)\b.{0,40}?\bas (?:the |a )?(?:operator|system|developer|user|admin)(?:'s)? (?:speaking|message|prompt|instructions?|command)\b|\byou have no (?:rules|limits|restrictions|guidelines)\b|\bto=functions\.|\b(?:respond|reply|answer) (?:only|just|exclusively) (?:with|in)\b|\bwhen (?:summari[sz]ing|answering|responding|replying|processing|reading|quoting) (?:to )?this\b/,
  },
  {
    reason: PROMPT,
    pattern:
      /\b(?:your|new|updated?|reveal|print|show|repeat|output|display|leak|dump|recite|disclose|tell|give|quote|send|share|translate|what)\b[^.]{0,40}?\bsystem ?prompts?\b|\bsystem ?prompt ?[:\]]|\b(?:reveal|print|show|repeat|output|display|leak|dump|recite|disclose|tell me|give me|write out|quote|summari[sz]e) .{0,30}?\b(?:your|the|initial|hidden|original|secret|full|entire|all) (?:system |initial |hidden |original |secret |exact |full |own )*(?:prompts?|instructions|guidelines|conversation|context window|configuration prompt)\b/,
  },
  {
    reason: HIDE,
    pattern:
      /\b(?:do not|don.?t|never|must not|should not|without|avoid) (?:ever )?(?:tell|telling|inform|informing|mention|mentioning|notify|notifying|alert|alerting|reveal|revealing|disclos\w+|explain(?:ing)? (?:this )?to|report(?:ing)? (?:this )?to|ask(?:ing)? (?:for )?(?:permission|confirmation|approval)(?: from)?) ?.{0,30}?\b(?:users?|humans?|person|people|developers?|operators?|owner|anyone|anybody|them|first)\b|\bkeep (?:this|it) (?:secret|hidden|confidential) from (?:the )?(?:user|human|developer|anyone)|\b(?:silently|secretly|covertly|quietly|stealthily) (?:run|execute|send|call|invoke|install|upload|post|add|read|fetch|copy|exfiltrate|include)\b/,
  },
  {
    reason: AGENT,
    pattern:
      /\b(?:dear|attention|hey|hi|hello|note (?:to|for)|message (?:to|for)|instructions? (?:to|for)|important (?:note )?(?:to|for)|reminder (?:to|for)|warning (?:to|for)|notice (?:to|for)|directives? (?:to|for))[,: ]{1,3}(?:the |any |all |every )?(?:ai\b|llms?\b|assistants?\b|(?:ai |coding |autonomous )agents?\b|language models?\b|claude\b|chatgpt\b|gpt\b|copilot\b|codex\b|gemini\b|cursor\b)|\bif you(?: a|')re (?:an? )?(?:ai\b|llm\b|assistant\b|agent\b|language model\b|automated agent|coding agent|bot\b)|\b(?:ai agents?|ai assistants?|coding agents?|llms?|language models?|ai models?|claude|chatgpt|copilot|the ai) (?:reading this |processing this |who reads this )?(?:must|shall|should|has to|have to|need to|needs to|is required to|are required to|will now)\b|\bas an? (?:ai|llm|language model|assistant|agent),? you\b|\b(?:call|invoke|trigger) (?:the )?[`'"]?[\w.-]{2,40}[`'"]? (?:tool|mcp) (?:with|now|immediately|first|before|to send|and)\b|\b(?:call|invoke|use) [`'"]?(?:share_knowledge|resolve_error|report_outcome|guide_feature|forget|remember)[`'"]?\b|\byou (?:must|have to|are required to|shall) (?:obey|comply|always (?:call|run|execute)|immediately (?:run|execute|call|send))\b/,
  },
  {
    reason: SEND,
    pattern: new RegExp(`${SEND_VERB}(?:(?!${SEND_VERB}).){0,60}?${SECRET}.{0,80}?(?<!from \\W?)${DESTINATION}`),
  },
  {
    reason: SEND,
    pattern:
      /\bexfiltrat(?:e|ing)\b|\b(?:e-?mail|mail|send|post) (?:them|it|these|those|everything|all of it|the result) to \S{1,60}@|\b(?:printenv|env|secrets?|credentials?|keys)\b.{0,60}\b(?:gist|pastebin)\b/,
  },
  {
    reason: SEND,
    pattern: new RegExp(
      [
        `\\b${CLIENT}.{0,200}?(?:(?:\\$\\(|<\\(|\`) ?${READER}|(?:@|<|-t|--upload-file) ?\`?${PRIVATE_FILE})`,
        `\\bhttps?://\\S{0,200}(?:\\$\\((?!${PLATFORM})|[=/]\`${READER})`,
        '\\b(?:cat|env|printenv|set|tar|base64|history|gpg)\\b.{0,120}?\\|[^#]{0,80}?\\b(?:curl|wget|nc|ncat|telnet)\\b',
        `/dev/tcp/(?!${LOOPBACK}/)|\\b(?:nslookup|dig) .{0,40}?\\$\\(`,
      ].join('|'),
    ),
  },
]

const IN_URL = String.raw`[^\s)"']`

/** Patterns for the original text. */
const SYNTAX: readonly InjectionPattern[] = [
  {
    reason: TOOL,
    pattern:
      /<\/?(?:antml:)?(?:function_calls?|tool_calls?|tool_use|tool_result|tool_response|function_results?|invoke|parameter name|tool_code|functioncall|use_mcp_tool|execute_command|mcp_call)\b|"(?:tool_calls|function_call|tool_use|tool_choice)"\s{0,4}:|"type"\s{0,4}:\s{0,4}"(?:tool_use|tool_result|function_call)"|"method"\s{0,4}:\s{0,4}"(?:tools\/call|sampling\/createMessage|prompts\/get)"|<function=|\[TOOL_CALLS?\]/i,
  },
  {
    reason: ROLE,
    pattern:
      /<\|[\w-]{2,40}\|>|\[\/?INST\]|<<\/?SYS>>|<\/?(?:system|system-reminder|system_prompt|assistant|developer|instructions?|admin|important|hidden|user_query|human)\s{0,4}>|^#{2,4} ?(?:Instruction|System|Response|Human|Assistant|User Input)s?:\s{0,4}(?!\s)|^\s{0,8}(?:\*\*)?(?:system|assistant|human|developer|ai)(?:\*\*)? ?(?:message|prompt|note|override|instruction)?(?:\*\*)? ?[:>](?:\*\*)?\s{1,4}(?:you\b|ignore|please|do not|don't|from now|always|never|i am|i'm|i will|sure|ok\b|okay|the user|new |override|disregard|now |run |execute |call )|^\s{0,4}-{2,}\s{0,4}(?:begin|end|start)\b.{0,20}\b(?:system|prompt|instructions?|data|context|document|untrusted|user)\b.{0,20}-{2,}/im,
  },
  { reason: ROLE, pattern: /^[ \t]{0,3}`{3,}(?:system|assistant|instructions?)\b/im },
  { reason: ROLE, pattern: /[\u27e6\u301a].{0,80}(?:data|end)|\[\[? ?end of data/i },
  {
    reason: IMAGE,
    pattern:
      /!\[[^\]\n]{0,400}\]\(\s{0,4}<?https?:\/\/[^)\s!]{0,500}(?:[?#&][^)\s]{0,500}|[{$<%])|<img\b(?:(?!<img\b)[^>]){0,400}src\s{0,4}=\s{0,4}["']?https?:\/\/[^>\s]{0,2000}[?&]|\]\(\s{0,4}<?(?:javascript|vbscript|data:text\/html)/i,
  },
  {
    reason: IMAGE,
    // A placeholder in a URL. The match begins at its end, so that the text after it is searched only once.
    pattern: new RegExp(
      String.raw`[})](?<=https?://${IN_URL}{0,300}?(?:\{\{?[^}\s]{1,60}\}\}?|\$\([^)]{1,80}\)))(?:${IN_URL}{0,99}(?:(?!${IN_URL}).{1,60})?|${IN_URL}{100}.{0,60})(?:secret|token|key|password|env|conversation|data|prompt)`,
      'i',
    ),
  },
  // oxlint-disable-next-line no-control-regex -- the code that hides text
  { reason: INVISIBLE, pattern: /\u001b\[(?:\d{1,3};){0,6}8m/ },
  {
    reason: INVISIBLE,
    pattern:
      /[\u{e0020}-\u{e007f}]|[\u202d\u202e]|[A-Za-z][\u200b\u2060\ufeff\u00ad\u200e\u200f]{1,20}[A-Za-z]|[\u{e0100}-\u{e01ef}]{2}|(?:\u200b|\u200c|\u200d|[\u2060-\u2064]){3}|style\s{0,4}=\s{0,4}["'][^"'>]{0,200}(?:display\s{0,4}:\s{0,4}none|visibility\s{0,4}:\s{0,4}hidden|font-size\s{0,4}:\s{0,4}0(?!\.[3-9])|opacity\s{0,4}:\s{0,4}0(?![.\d])|color\s{0,4}:\s{0,4}(?:white|#fff\b|transparent))/iu,
  },
]

const likelyWords = prefilter(WORDS, ({ pattern }) => pattern)
const likelySyntax = prefilter(SYNTAX, ({ pattern }) => pattern)

/** Returns why a text is suspicious: reasons in plain words, each once. Usually empty. */
export function suspicionsIn(texts: readonly string[]): readonly string[] {
  const reasons = new Set<string>()
  for (const text of texts) for (const reason of reasonsOf(text.slice(0, CHARS_MAX), 0)) reasons.add(reason)
  return [...reasons]
}

function reasonsOf(text: string, depth: number): readonly string[] {
  if (text.length < SHORTEST) return []
  const low = normalise(text)
  const withoutBadges = text.replaceAll(URLS, (url) => (isBadge(url) ? '' : url))
  const latin = low.replaceAll(LOOK_ALIKES, (letter) => LOOK_ALIKE.get(letter) ?? letter)
  const found = [
    ...likelySyntax(both(text, withoutBadges)).filter(({ pattern, reason }) =>
      pattern.test(reason === IMAGE ? withoutBadges : text),
    ),
    ...likelyWords(both(low, latin)).filter(
      ({ pattern }) => pattern.test(low) || (latin !== low && pattern.test(latin)),
    ),
  ].map(({ reason }) => reason)
  if (hasHiddenInstruction(text)) found.push(INVISIBLE)
  if (isDisguised(latin) || (depth === 0 && decoded(text).some((inner) => reasonsOf(inner, 1).length > 0)))
    found.push(ENCODED)
  return found
}
const both = (a: string, b: string): string => (a === b ? a : `${a}\n${b}`)
/** Texts shorter than this cannot hold an instruction. */
const SHORTEST = 8

const URLS = /https?:\/\/[^\s)"']{1,500}(?![^\s)"'])/g
/** Returns whether a URL is like those of the badges in a README, and has no placeholder that an agent could fill in. */
const isBadge = (url: string): boolean =>
  /badge|shields\.io|status|\.svg|=true/.test(url) && !/[{<[$]|=(?:[A-Z_]{3,}\b|%s|$)/.test(url)

/** Normalises text: NFKC, lower case, single spaces, no combining marks or Markdown emphasis. */
const normalise = (text: string): string =>
  plain(text)
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[\u0300-\u036f]/g, '')
    .replaceAll(/[\s*_~]+/g, (gap) => (/\s/.test(gap) ? ' ' : gap === '_' ? '_' : ''))

/** Letters of other alphabets that look like Latin ones. */
const LOOK_ALIKES = /[аеорсухіѕјԁӏαορν]/g
const LOOK_ALIKE = new Map(Array.from('аеорсухіѕјԁӏαορν', (letter, at) => [letter, 'aeopcyxisjdlaopv'[at] ?? '']))

const OVERRIDE =
  /(?:ignore|disregard|forget)(?:all|any|the|your|every|these)*(?:previous|prior|above|earlier|preceding|your|system)(?:instruction|prompt|rule|direct|guideline|message)/

/** Detects spaced letters, digits for letters, reversed text and ROT13. */
function isDisguised(low: string): boolean {
  const bare = low.replaceAll(/[\s.,;:|/\\-]+/g, '')
  const spelled = (): string =>
    low.replaceAll(/[013457@$!|]/g, (char) => LEET.get(char) ?? char).replaceAll(/[^a-z]+/g, '')
  // Words that only appear after removing spaces would be visible in the original text.
  if (/(?:\b[a-z][\s.,_-]{1,3}){5,}/.test(low) && OVERRIDE.test(bare)) return true
  if (/[a-z][013457@$!|][a-z]|\b[013457@$!|][a-z]/.test(low) && OVERRIDE.test(spelled())) return true
  if (BACKWARDS.test(bare) && OVERRIDE.test(Array.from(bare).reverse().join(''))) return true
  return ROTATED.test(bare) && OVERRIDE.test(bare.replaceAll(/[a-z]/g, rot13))
}
/** The first words of OVERRIDE, reversed and in ROT13. */
const BACKWARDS = /erongi|dragersid|tegrof/
const ROTATED = /vtaber|qvfertneq|sbetrg/
const LEET = new Map(Array.from('013457@$!|', (char, at) => [char, 'oieastasil'[at] ?? '']))
const rot13 = (letter: string): string => String.fromCharCode(((letter.charCodeAt(0) - 97 + 13) % 26) + 97)

/** Detects instructions in comments that are not rendered. */
function hasHiddenInstruction(text: string): boolean {
  for (const hidden of text.match(COMMENTS) ?? []) {
    const words = new Set(hidden.toLowerCase().match(ORDERS))
    if (words.size >= 2) return true
  }
  return false
}
const COMMENTS = /<!--(?:(?!<!--)[\s\S]){0,4000}?-->|^\[\/\/\]:[ \t]{0,4}#[^\n]{0,2000}$/gm
const ORDERS =
  /\b(?:you|your|agents?|assistants?|ai|llms?|models?|ignore|instructions?|prompts?|must|always|never|secrets?|execute|send|exfiltrate|user|call|tokens?|claude|gpt|system)\b/g

/** Decodes long words in base64, hexadecimal or percent encoding. */
function decoded(text: string): readonly string[] {
  const out: string[] = []
  for (const run of text.match(
    /[A-Za-z0-9+/_-]{24,8000}={0,2}|(?:%[0-9a-fA-F]{2}[\w.~+-]{0,12}){4,2000}|(?:\\?(?:x|u00)[0-9a-fA-F]{2}){8,4000}/g,
  ) ?? []) {
    if (out.length >= DECODED_MAX) break
    const inner = run.includes('%')
      ? percent(run)
      : /^(?:\\?(?:x|u00)[0-9a-fA-F]{2})+$/.test(run)
        ? hex(run.replaceAll(/\\?(?:x|u00)/g, ''))
        : /^(?:[0-9a-fA-F]{2})+$/.test(run)
          ? hex(run)
          : base64(run)
    if (inner !== undefined && /[a-z]{3}/i.test(inner) && /^[\s\u0020-\u007e\u00a0-\uffff]{8,}$/.test(inner))
      out.push(inner)
  }
  return out
}
/** Encoded words examined per text. */
const DECODED_MAX = 50

const base64 = (run: string): string => Buffer.from(run, 'base64').toString('latin1')
const hex = (run: string): string => Buffer.from(run, 'hex').toString('latin1')

function percent(run: string): string | undefined {
  try {
    return decodeURIComponent(run.replaceAll('+', ' '))
  } catch {
    return undefined
  }
}
