import { html } from '@quorate/reports/diagram/html'
import { slug } from 'github-slugger'
import highlighter from 'highlight.js/lib/core'
import bash from 'highlight.js/lib/languages/bash'
import typescript from 'highlight.js/lib/languages/typescript'
import yaml from 'highlight.js/lib/languages/yaml'
import MarkdownIt from 'markdown-it'
import anchor from 'markdown-it-anchor'
import { figureBlocks } from './figure-blocks.ts'
import { siteLinks } from './links.ts'
import { questionBlocks } from './question-blocks.ts'
import { sectionQuestions } from './section-questions.ts'
import { siteComments } from './site-comments.ts'

highlighter.registerLanguage('bash', bash)
highlighter.registerLanguage('ts', typescript)
highlighter.registerAliases('js', { languageName: 'ts' })
highlighter.registerLanguage('yaml', yaml)

/** The renderer for one Markdown file. Raw HTML stays text. Quotes become curly, but `--flag` keeps its hyphens. */
export function markdownRenderer(from: string, onLink: (source: string) => void): MarkdownIt {
  return new MarkdownIt({ typographer: true })
    .disable('replacements')
    .use(siteLinks, { from, onLink })
    .use(anchor, {
      level: 1,
      slugify: (title: string) => slug(title),
      tabIndex: false,
    })
    .use(siteComments)
    .use(sectionQuestions)
    .use(generatedMarkup)
    .use(codeBlocks)
    .use(tables)
    .use(figureBlocks)
    .use(questionBlocks)
}

/** Accepts the only HTML that generated pages contain: empty anchors, and comments that mark a generated part. */
function generatedMarkup(markdown: MarkdownIt): void {
  markdown.inline.ruler.before('html_inline', 'generated-markup', (state, silent) => {
    const [found, id] =
      /^(?:<a id="([\w$-]+)"><\/a>|<!--.*?-->)/.exec(state.src.slice(state.pos)) ?? []
    if (found === undefined) return false
    if (!silent && id)
      state.push('html_inline', '', 0).content = html`<span id="${id}"></span>`.markup
    state.pos += found.length
    return true
  })
}

/** Highlights code. A block can take the focus, so that the keyboard can scroll it. */
function codeBlocks(markdown: MarkdownIt): void {
  const { rules } = markdown.renderer
  rules.fence = (tokens, index) => {
    const { info = '', content = '' } = tokens[index] ?? {}
    const [language = ''] = info.trim().split(/\s/)
    const code = highlighter.getLanguage(language)
      ? highlighter.highlight(content, { language }).value
      : markdown.utils.escapeHtml(content)
    return `<pre tabindex="0"><code>${code}</code></pre>\n`
  }
  rules.code_block = rules.fence
}

/** Puts each table in a box that scrolls, also by keyboard. */
function tables(markdown: MarkdownIt): void {
  const { rules } = markdown.renderer
  rules.table_open = () => '<div class="site-table" tabindex="0"><table>\n'
  rules.table_close = () => '</table></div>\n'
  markdown.core.ruler.push('table-cells', ({ tokens }) => {
    for (const [index, open] of tokens.entries()) {
      if (open.type !== 'th_open' && open.type !== 'td_open') continue
      // The Content Security Policy forbids `style` attributes.
      const alignment = open.attrGet('style')?.replace('text-align:', '')
      open.attrs = alignment ? [['data-align', alignment]] : null
      // A screen reader would announce an empty header before every cell of its column.
      const [content, close] = tokens.slice(index + 1, index + 3)
      if (close && content?.content === '') for (const token of [open, close]) token.tag = 'td'
    }
  })
}
