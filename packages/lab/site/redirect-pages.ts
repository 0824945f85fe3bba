import { html } from '../../core/src/diagram/html.ts'
import { urlOf } from './paths.ts'

export const redirectScriptPath = 'redirect.js'

/**
 * For each released address in `manual/`, without `.html`, where the page is now. The key `''` is for the page, and the
 * other keys are for those of its anchors that went elsewhere. A target is a path in the site.
 */
export type MovedPages = Readonly<Record<string, Readonly<Record<string, string>>>>

/** A page at each old address, which sends the reader to the new one. Keyed by path. */
export function redirectPages(moved: MovedPages): Map<string, string> {
  return new Map(
    Object.entries(moved).map(([page, targets]) => {
      const path = `manual/${page}.html`
      return [path, redirectText(path, targets)]
    }),
  )
}

function redirectText(path: string, { '': page = '', ...sections }: MovedPages[string]): string {
  const url = (to: string) => urlOf(to, path)
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>This page has moved · Quorate</title>
<meta name="robots" content="noindex">
<link rel="icon" type="image/svg+xml" href="${url('icon.svg')}">
<noscript><meta http-equiv="refresh" content="0; url=${url(page)}"></noscript>
<script defer src="${url(redirectScriptPath)}"></script>
</head>
<body>
<p>This page has <a href="${url(page)}">moved</a>.</p>
${Object.entries(sections).map(([id, to]) => html`<a hidden id="${id}" href="${url(to)}"></a>`)}
</body>
</html>
`.markup
}
