import { html } from '@quorate/reports/diagram/html'
import { licenseNotice, logo, metadata, type Page } from './page-shell.ts'

/** All that a page needs, as text. */
export interface InlineBundle {
  readonly script: string
  /** It contains the fonts. */
  readonly style: string
  /** Those of the libraries in the script. */
  readonly licenses: string
}

/** The file may run its own script, but cannot load or send anything. */
const policy =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; font-src data:; img-src data:"

/**
 * The landing page as one file, which works from disk. It may be sent around without the site, so a link to
 * another page has `data-path` in place of `href`. An export that knows the site's address completes these.
 */
export function introductionFile(
  page: Page,
  { script, style, licenses }: InlineBundle,
  fontLicense: string,
): string {
  const content = page.content.markup.replace(/<a href="(?!#|[a-z]+:)/g, '<a data-path="')
  return html`<!doctype html>
<html lang="en">
<head>
${metadata(page)}
<meta http-equiv="content-security-policy" content="${policy}">
<style>${{ markup: style }}</style>
</head>
<body class="site">
<header class="site-header"><a class="site-name" data-path="">${logo}Quorate</a><nav aria-label="This page"><a href="#figure-scene-strangers">Sandbox</a></nav></header>
${{ markup: content }}
<footer class="site-footer">
${licenseNotice}
<p>This is one page of Quorate's site. The command <code>quorate lab</code> opens all of it.</p>
<details><summary>Licences of the libraries and the font</summary><pre>${licenses}\n${fontLicense}</pre></details>
</footer>
<script type="module">${{ markup: script.replace(/<(?=\/script|!--)/gi, '\\x3c') }}</script>
</body>
</html>
`.markup
}
