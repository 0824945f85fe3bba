import { html } from '@quorate/reports/diagram/html'
import type { Document } from './documents.ts'
import type { Page } from './page-shell.ts'
import { pathOf } from './paths.ts'

/** The introduction's last figure on a page of its own. A link to a run opens this page. */
export function sandboxPage({ source, title, body }: Document): Page {
  return {
    path: pathOf(source),
    title: `${title} · Quorate`,
    description:
      'Spend $100 twice, stop the bank, and get a say without permission. Find out in two minutes what Nakamoto consensus buys, and what it costs.',
    area: 'Sandbox',
    content: html`<main class="site-book site-landing site-sandbox" id="site-content">
<article class="site-text">${body}</article>
</main>`,
  }
}
