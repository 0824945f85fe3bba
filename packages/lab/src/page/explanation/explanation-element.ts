import type { Explanation } from '@quorate/reports/explanation/explanation'
import { explanationHtml, explanationStyle } from '@quorate/reports/explanation/explanation-html'

/** What the lab adds to the style of the HTML report. */
const labStyle = `
*{box-sizing:border-box}p{margin:8px 0 0;color:var(--ink-3)}
.explanation h2{margin:16px 0 4px;font-size:12px;line-height:20px;font-weight:400;color:var(--ink-3)}
@container(min-width:500px){.explanation>*{--lane:19px}}
[data-step]{cursor:pointer}[data-step]:hover{background:var(--sheet)}
[data-step]:has([aria-current]){--ink-3:var(--ink-2);background:color-mix(in srgb,var(--t1) 7%,transparent);box-shadow:inset 2px 0 var(--t1)}
:focus-visible{outline:2px solid var(--focus);outline-offset:-2px;border-radius:3px}
`

/** An element with the markup of the HTML report, in which the words of each step are a button. */
export function explanationElement(explanation: Explanation): HTMLElement {
  const element = document.createElement('div')
  // The lab's Content Security Policy forbids style attributes in markup, but lets a script set the same styles. The
  // markup has users' text escaped, so every match is an attribute.
  element.innerHTML = explanationHtml(explanation).replaceAll(' style="', ' data-style="')
  for (const styled of element.querySelectorAll<HTMLElement>('[data-style]'))
    styled.style.cssText = styled.dataset.style ?? ''
  for (const words of element.querySelectorAll<HTMLElement>('[data-step] > :last-child')) {
    words.role = 'button'
    words.tabIndex = -1
  }
  return element
}

/** Gives a host a shadow root with the explanation's style. The explanation and the lab use the same class names. */
export function styledRootOf(host: HTMLElement): ShadowRoot {
  const root = host.attachShadow({ mode: 'open' })
  const sheet = new CSSStyleSheet()
  sheet.replaceSync(explanationStyle + labStyle)
  root.adoptedStyleSheets = [sheet]
  return root
}
