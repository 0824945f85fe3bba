import { html } from '@quorate/reports/diagram/html'
import type { Document } from './documents.ts'
import type { Page } from './page-shell.ts'
import { landingPath, pathOf } from './paths.ts'

export const forwarderPath = 'forward-to-lab.js'
const currencySource = 'docs/learn/bitcoin-network.md'

/** The introduction, which is the page that people share. */
export function landingPage({ title, body }: Document): Page {
  return {
    path: landingPath,
    title: `${title} · Quorate`,
    description:
      'Fifteen minutes and nine things to try, from two copies of a bank account to why Nakamoto consensus is such a big deal.',
    // A classic script blocks rendering, so an address of the lab never shows this page first.
    head: html`<script src="${forwarderPath}"></script>`,
    content: html`<main class="site-book site-landing">
<p class="site-chapter">Learn it in 15 minutes, or <a href="#figure-scene-strangers">skip to the sandbox</a>. Then <a href="${pathOf(currencySource)}">start a currency</a>.</p>
<article class="site-text">${body}</article>
</main>`,
  }
}
