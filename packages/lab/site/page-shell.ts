import { type Html, html } from '@quorate/reports/diagram/html'
import {
  apiSource,
  bookSource,
  introductionPath,
  labPath,
  landingPath,
  manualSource,
  pathOf,
  projectSources,
  sandboxSource,
  urlOf,
} from './paths.ts'

/** The built files of one entry point of the site's scripts, as paths. */
export interface Entry {
  readonly script: string
  /** The modules that the script imports. */
  readonly imports: readonly string[]
  readonly styleSheets: readonly string[]
}

export interface Page {
  readonly path: string
  readonly title: string
  readonly description: string
  /** The link in the header that is marked as current. */
  readonly area?: keyof typeof areas
  readonly head?: Html
  readonly content: Html
}

const areas = {
  Sandbox: pathOf(sandboxSource),
  Book: pathOf(bookSource),
  Lab: labPath,
  Manual: pathOf(manualSource),
  API: pathOf(apiSource),
}

export const logo = html`<svg aria-hidden="true" viewBox="0 0 20 20"><circle cx="10" cy="10" r="7.5"/><path d="M10 2.5a7.5 7.5 0 1 1-7.5 7.5"/></svg>`

export const licenseNotice = html`<p>Free software under the Apache License 2.0</p>`

/** A whole page: the content, between the header and the footer that all pages share. */
export function pageText(page: Page, entries: readonly Entry[]): string {
  const url = (path: string) => urlOf(path, page.path)
  const all = (list: 'imports' | 'styleSheets') => [
    ...new Set(entries.flatMap((entry) => entry[list])),
  ]
  return html`<!doctype html>
<html lang="en">
<head>
${metadata(page)}
<link rel="icon" type="image/svg+xml" href="${url('icon.svg')}">
${page.head}
${all('styleSheets').map((path) => html`<link rel="stylesheet" href="${url(path)}">`)}
${all('imports').map((path) => html`<link rel="modulepreload" href="${url(path)}">`)}
${entries.map(({ script }) => html`<script type="module" src="${url(script)}"></script>`)}
</head>
<body class="site" data-root="${url(landingPath).replace(landingPath, '') || './'}">
${header(page)}
${page.content}
<footer class="site-footer">
${licenseNotice}
<nav aria-label="Project">${page.path === landingPath && html`<a href="${introductionPath}" download>Download this page</a>`}${Object.entries(
    projectSources,
  ).map(([label, source]) => html`<a href="${url(pathOf(source))}">${label}</a>`)}</nav>
</footer>
</body>
</html>
`.markup
}

export function metadata({ title, description }: Page): Html {
  return html`<meta charset="utf-8">
<title>${title}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="description" content="${description}">
<meta property="og:type" content="website">
<meta property="og:site_name" content="Quorate">
<meta property="og:title" content="${title}">
<meta property="og:description" content="${description}">
<meta name="twitter:card" content="summary">
<meta name="color-scheme" content="light dark">`
}

function header({ path, area }: Page): Html {
  // The landing page forwards such a fragment to the lab, so it cannot have this link.
  const skip =
    path !== landingPath && html`<a class="site-skip" href="#site-content">Skip to the text</a>`
  const links = Object.entries(areas).map(
    ([label, to]) =>
      html`<a href="${urlOf(to, path)}"${label === area && html` aria-current="true"`}>${label}</a>`,
  )
  return html`<header class="site-header">${skip}
<a class="site-name" href="${urlOf(landingPath, path)}">${logo}Quorate</a>
<nav aria-label="Site">${links}</nav>
<button type="button" class="site-search-button" aria-haspopup="dialog" aria-keyshortcuts="/"><svg aria-hidden="true" viewBox="0 0 20 20"><circle cx="8.5" cy="8.5" r="5.75"/><path d="m13 13 4.5 4.5"/></svg><span>Search</span><kbd aria-hidden="true">/</kbd></button>
</header>`
}
