import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import type { Hint } from './challenges.ts'
import { codeOf, fragmentOf } from './link.ts'
import { runPrefix } from './link-prefix.ts'
import type { Action } from './network/actions.ts'
import { loadProgress, saveProgress } from './progress.ts'
import { Session } from './session.ts'

/** Work in the background gives way to the reader after this long. */
const sliceMs = 8

/** The address of a page of the site. The introduction as one file knows it only if it was exported with `--site-url`. */
export function siteAddress(path: string): string | undefined {
  const home = document.querySelector<HTMLAnchorElement>('.site-name[href]')
  return home ? new URL(path, home.href).href : undefined
}

export function linkTo({ run, watched }: Session): URL {
  return new URL(fragmentOf(watched ?? run), siteAddress('sandbox.html') ?? location.href)
}

/** Lets a reload bring back the run. The introduction keeps its own address, unless a link to a run has opened it. */
function keepInHistory({ progress, hasBegun, watched }: Session): void {
  if (!hasBegun || watched) return
  saveProgress(progress)
  const { fragment } = progress
  const isInAddress = document.querySelector('.site-sandbox') || runPrefix.test(location.hash)
  try {
    history.replaceState({ fragment }, '', isInAddress ? fragment : undefined)
  } catch {
    // Safari limits how often a page may do this. The button that copies the link does not depend on it.
  }
}

/** Shows the reader's own run from the browser's history, or else that of a link, or else the tab's latest run. */
function openFromHistory(session: Session): void {
  const own = (history.state as { fragment?: string } | null)?.fragment
  const latest = loadProgress()?.fragment
  const fragment = own ?? (runPrefix.test(location.hash) ? location.hash : (latest ?? ''))
  session.open(fragment)
  session.isFromLink &&= own === undefined && fragment !== latest
}

function openedSession(): Session {
  const session = new Session()
  openFromHistory(session)
  const progress = loadProgress()
  if (progress) session.restore(progress)
  return session
}

/** Lets the page's links to the sandbox keep the run, also in a new tab, which has none of this tab's storage. */
function addRunToLinks(session: Session): void {
  if (!session.hasBegun) return
  const { href, origin, pathname } = linkTo(session)
  for (const link of document.querySelectorAll<HTMLAnchorElement>('a[href*="sandbox.html"]'))
    if (link.origin === origin && link.pathname === pathname) link.href = href
}

/** The sandbox's session as a figure's state. */
export function useSession(isVisible: boolean) {
  const [session] = useState(openedSession)
  const [version, setVersion] = useState(0)
  const redraw = () => setVersion((count) => count + 1)

  useEffect(() => {
    const open = () => {
      if (!runPrefix.test(location.hash)) return keepInHistory(session)
      openFromHistory(session)
      redraw()
    }
    addEventListener('hashchange', open)
    return () => removeEventListener('hashchange', open)
  }, [])

  useLayoutEffect(() => addRunToLinks(session), [version])

  useEffect(() => {
    if (!isVisible) return undefined
    let timer = setTimeout(function prepare() {
      const endMs = performance.now() + sliceMs
      while (performance.now() < endMs) if (!session.prepare()) return
      timer = setTimeout(prepare)
    })
    return () => clearTimeout(timer)
  }, [version, isVisible])

  const change = (edit: () => void) => {
    edit()
    keepInHistory(session)
    redraw()
  }
  const { hint, snapshot } = session
  const keyOf = (control: Hint['control']) =>
    typeof control === 'object' ? codeOf(control) : control
  return {
    session,
    version,
    snapshot,
    hint,
    change,
    act: (action: Action) => change(() => session.act(action)),
    isSuggested: (control: Hint['control']) => keyOf(control) === keyOf(hint.control),
  }
}

export type SandboxControl = ReturnType<typeof useSession>
