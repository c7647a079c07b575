/* Converts the structure of reStructuredText to Markdown: its headings, code blocks and inline code. */

/** A title with its underline, and perhaps an overline. */
const TITLE = /^(?:([=\-~^"'`#*+])\1{2,}\n)? ?(\S.*)\n([=\-~^"'`#*+])\3{2,} *$/gm
/** The line that announces code, the options of its directive, and the lines that are indented further. */
const CODE =
  /^( *)(?:\.\. (?:code|code-block|sourcecode)::(.*)|(?!\.\. )(\S.*|)::)\n(?:\1 +:[\w-]+:.*\n)*\s*?\n((?:\1(?:  |\t).*\n|\n(?=\n*\1(?:  |\t)))+)/gm
const ROLE = /:[\w:-]+:`([^`<]+?)(?: <[^`>]+>)?`|`([^`<]+?) <[^`>]+>`__?/g

export function markdownOfRst(page: string): string {
  const styles: string[] = []
  return `${page.replaceAll(/\r\n?/g, '\n')}\n`
    .replaceAll(TITLE, (_, over: string | undefined, title: string, under: string) => {
      const style = `${over}${under}`
      if (!styles.includes(style)) styles.push(style)
      return `${'#'.repeat(Math.min(6, styles.indexOf(style) + 1))} ${title}`
    })
    .replaceAll(/``(?!`)([^`]+)``/g, (_, code: string) => `\`${code.replaceAll(/\s+/g, ' ')}\``)
    .replaceAll(ROLE, '$1$2')
    .replaceAll(CODE, (_, indent: string, language = '', lead = '', code = '') => {
      const inner = /^\s*/.exec(code)?.[0] ?? ''
      // A block in a list item stays in it.
      const margin = indent + ' '.repeat(/^(?:[-*+]|\d+\.) /.exec(lead)?.[0].length ?? 0)
      const lines = [
        `\`\`\`${language.trim()}`,
        ...code
          .trimEnd()
          .split('\n')
          .map((line: string) => line.replace(inner, '')),
        '```',
      ]
      return `${lead && `${indent}${lead}:\n\n`}${lines.map((line) => margin + line).join('\n')}\n`
    })
    .replaceAll(
      /^ *\.\. (?:(note|warning|important|caution|tip)::|.*)/gm,
      (_, kind = '') => kind && `${kind.toUpperCase()}:`,
    )
}
