import type MarkdownIt from 'markdown-it'

const stage =
  '<div class="stage"><noscript>This figure runs in the browser, so it needs JavaScript.</noscript></div>'

const answerMark = /^The answer: /m

/**
 * A markdown-it plugin for the fence `figure NAME`, whose content is the caption. What follows `The answer: ` is
 * folded away, so that the reader can try the figure's task first.
 */
export function figureBlocks(markdown: MarkdownIt): void {
  const { rules } = markdown.renderer
  const otherFence = rules.fence
  rules.fence = (tokens, index, ...rest) => {
    const { info = '', content = '' } = tokens[index] ?? {}
    const [kind, name = ''] = info.trim().split(/\s+/)
    if (kind !== 'figure') return otherFence?.(tokens, index, ...rest) ?? ''
    const id = markdown.utils.escapeHtml(name)
    const tools = `<span class="figure-tools"><a href="#figure-${id}" aria-label="Link to this figure">Link</a></span>`
    const [caption, answer] = content
      .split(answerMark)
      .map((text) => markdown.renderInline(text.trim()))
    const folded = answer ? `<details><summary>Show the answer</summary>${answer}</details>` : ''
    return `<figure class="live-figure" id="figure-${id}" data-figure="${id}">${stage}<figcaption>${caption} ${tools}${folded}</figcaption></figure>\n`
  }
}
