/** Alternatives: a project uses one side of each line, and a goal is about one environment. */
export const RIVALS = `
react | vue | svelte | angular | solid | ember | preact | lit
express | fastify | koa | hapi | nest | hono
django | flask | fastapi | starlette | tornado
django | alembic
rail | sinatra
spring | quarkus | micronaut
laravel | symfony
react vue svelte angular | express fastify | django flask fastapi | spring | rail | laravel
node typescript javascript deno bun react vue express fastify | python django flask fastapi | go | rust | java kotlin scala spring | ruby rail | php | csharp dotnet | elixir | c cplusplus | swift | dart flutter | cobol | lua
postgresql | mysql | sqlite | mongodb | oracle | sqlserver
jest | vitest | mocha
pytest | unittest
playwright | cypress | selenium
pnpm | yarn
npm | pip poetry uv | cargo | maven gradle | composer | bundler
github | gitlab | bitbucket
aws | gcp | azure
kubernetes | nomad
prometheus | datadog | graphite
celery | rq
pino | winston | bunyan
zod | joi | yup
linux ubuntu debian fedora | mswindows | macos
android | ios
docker | lxc
production | staging
`

/** Packages without rivals whose version decides whether a built-in guide fits. */
export const VERSIONED = `
@aws-sdk/client-s3 @playwright/test @tanstack/react-query bullmq drizzle-orm eslint graphql next nodemailer
react-router react-router-dom redis sharp sqlalchemy stripe vite vue-i18n ws
`

/** Spellings of one technology. */
export const ALIASES = {
  nodejs: 'node',
  ts: 'typescript',
  js: 'javascript',
  ecmascript: 'javascript',
  reactjs: 'react',
  vuejs: 'vue',
  golang: 'go',
  postgres: 'postgresql',
  psql: 'postgresql',
  pg: 'postgresql',
  py: 'python',
  python3: 'python',
  expressjs: 'express',
  nestjs: 'nest',
  nextjs: 'next',
  rails: 'rail',
  windows: 'mswindows',
  mac: 'macos',
  osx: 'macos',
  mongo: 'mongodb',
  mariadb: 'mysql',
  sveltekit: 'svelte',
  springboot: 'spring',
  tailwindcss: 'tailwind',
}

/** Names with punctuation or spaces, and their plain spelling. */
export const SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/\bc\+\+/g, 'cplusplus '],
  [/\b([cf])#/g, '$1sharp'],
  [/\B\.net\b/g, 'dotnet'],
  [/\b(node|vue|react|next|express|nuxt|three|d3)\.?\s?js\b/g, '$1js'],
  [/\bfast api\b/g, 'fastapi'],
  [/\btailwind css\b/g, 'tailwind'],
  [/\breact-router-dom\b/g, 'react-router'],
  [/\bspring boot\b/g, 'springboot'],
  [/\bend[ -]to[ -]end\b/g, 'e2e'],
  // The verb, not the language.
  [
    /\b(to(?! go(?:$| (?:1\.\d|(?:service|app|module|project|backend|server|api|cli|code|program)s?\b)))|(?:ready|good|way|where|needs?|has|have|wants?) to|will|can|should|must|let|they|we|you|users?) go\b|(?<!\b(?:(?<!log |sign )in|with) )\bgo (?=(?:back|to|towards?|onto|through|on|off|live|away|down|up|into|over|wrong|and|(?:on|off)line|backwards?)\b)/g,
    '$1 ',
  ],
  [/@([\w-]+)\//g, '$1 '],
  // The ends of can't and user's.
  [/(?<=\w)['’][std]\b/g, ''],
]
