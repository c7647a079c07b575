import { Lexer, type MarkedToken, type Token } from 'marked'
import type { ComponentChildren, JSX } from 'preact'
import { useMemo } from 'preact/hooks'

/*
 * Shows users' Markdown as elements, never as HTML. What is not understood is shown as it was written, and so is everything
 * that Markdown would hide, because agents read the source: comments, tags, and the targets of links and images.
 */

/** Shows a block of code. */
type Code = (text: string) => JSX.Element

/** Paths and names have such marks too: `src/*.ts and lib/*.js`, `__init__`. */
const isEmphasis = (raw: string): boolean => /^\*{1,3}[\p{L}\p{N}`"]/u.test(raw)

function inline(tokens: readonly Token[] = [], hasLinks = true): ComponentChildren {
  return (tokens as readonly MarkedToken[]).map((token) => {
    if (token.type === 'codespan') return <code dir="ltr">{token.text}</code>
    if (token.type === 'text' && token.tokens) return inline(token.tokens, hasLinks)
    if (token.type === 'strong' && isEmphasis(token.raw)) return <strong>{inline(token.tokens, hasLinks)}</strong>
    if (token.type === 'em' && isEmphasis(token.raw)) return <em>{inline(token.tokens, hasLinks)}</em>
    if (token.type !== 'link' || token.title || !/^https?:\/\//i.test(token.href)) return token.raw
    if (!hasLinks) return token.text
    const link = (
      <a href={token.href} target="_blank" rel="noopener noreferrer">
        {token.href}
      </a>
    )
    return token.text === token.href ? (
      link
    ) : (
      <>
        {inline(token.tokens, false)} ({link})
      </>
    )
  })
}

function blocks(tokens: readonly Token[], code: Code): ComponentChildren {
  return (tokens as readonly MarkedToken[]).map((token) => {
    switch (token.type) {
      case 'space':
        return null
      case 'hr':
        return <hr />
      case 'code':
        // Other words beside the fence would be hidden.
        return code(/\s/.test(token.lang ?? '') ? token.raw : token.text)
      case 'heading':
        return <p class="lead">{inline(token.tokens)}</p>
      case 'blockquote':
        return <blockquote>{blocks(token.tokens, code)}</blockquote>
      case 'list': {
        const items = token.items.map((item) => <li>{blocks(item.tokens, code)}</li>)
        return token.ordered ? <ol start={Number(token.start)}>{items}</ol> : <ul>{items}</ul>
      }
      case 'table':
        return (
          <div class="table" tabIndex={0} role="group" aria-label="Table">
            <table>
              <thead>
                <tr>
                  {token.header.map((cell) => (
                    <th>{inline(cell.tokens)}</th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {token.rows.map((row) => (
                  <tr>
                    {row.map((cell) => (
                      <td class="wide">{inline(cell.tokens)}</td>
                    ))}
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        )
      default:
        return <p class="text">{'tokens' in token && token.tokens ? inline(token.tokens) : token.raw.trimEnd()}</p>
    }
  })
}

const asPre: Code = (text) => <pre>{text}</pre>

export function Markdown({ code = asPre, text }: { readonly text: string; readonly code?: Code }): JSX.Element {
  const tokens = useMemo(() => Lexer.lex(text), [text])
  return <div class="markdown">{blocks(tokens, code)}</div>
}

/** Shows a text within a line, as in a list: with its code and emphasis, and without links and the marks of blocks. */
export const Inline = ({ text }: { readonly text: string | null | undefined }): JSX.Element => (
  <>
    {inline(Lexer.lexInline((text ?? '').replaceAll(/^#+ (.+)/gm, '$1:').replaceAll(/^(?:```|~~~).*/gm, '`')), false)}
  </>
)
