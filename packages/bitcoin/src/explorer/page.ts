import { type Content, type Html, html } from '@quorate/reports/diagram/html'

/** The content of one explorer page. */
export interface Page {
  readonly title: string
  /** One sentence on what is happening, and one on its consequence. Screen readers announce changes. */
  readonly headline: readonly [string, Content]
  /** The owner's address and the form to pay. Live updates leave them alone. */
  readonly wallet?: Html
  readonly tree?: Html
  /** Input fields. Live updates leave them alone. */
  readonly settings?: Html
  readonly body?: Content
  /** Buttons beside those that all pages have. */
  readonly actions?: Content
  readonly status?: number
}

export function actionButton(action: string, label: string): Html {
  return html`<button formaction="/explorer/${action}">${label}</button>`
}

export const followBox: Html = html`<label><input type="checkbox" id="follow" checked> Follow the chain</label>`

/** What all pages of a node have in common. */
interface Frame {
  readonly site: string
  readonly tagline: string
  /** The part above the headline. It must include `followBox`, a `nodeField` and the page's actions. */
  readonly top: Html
  /** What to do when another node has taken over the port. */
  readonly ifReplaced: Html
}

export function documentOf(
  { title, headline, wallet, tree, settings, body }: Page,
  { site, tagline, top, ifReplaced }: Frame,
): string {
  return html`<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>${title} · ${site}</title>
  <link rel="icon" href="data:,">
  <link rel="stylesheet" href="/explorer.css">
  <script type="module" src="/explorer.js"></script>
</head>
<body>
  <header>
    <a class="word" href="/">Quorate</a>
    <p>${tagline}</p>
    <form role="search" action="/search">
      <input type="search" name="q" required spellcheck="false" autocapitalize="none"
        aria-label="Height, hash or address" placeholder="Height, hash or address">
      <button>Find</button>
    </form>
  </header>
  <main>
    ${top}
    <p id="problem" role="alert"></p>
    <div id="moment" role="status" tabindex="-1" data-live><h1>${headline[0]}</h1> <p>${headline[1]}</p></div>
    ${wallet}
    <div id="tree" data-live>${tree}</div>
    ${settings}
    <div id="body" data-live>${body}</div>
  </main>
  <template id="replaced"><div id="moment" role="alert">
    <h1>This page can no longer show its node.</h1> <p>${ifReplaced}</p>
  </div></template>
</body>
</html>`.markup
}
