import { useEffect, useState } from 'preact/hooks'
import type { Hint } from './challenges.ts'
import { codeOf, fragmentOf } from './link.ts'
import { runPrefix } from './link-prefix.ts'
import type { Action } from './network/actions.ts'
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
function keepInHistory({ run, hasBegun, watched }: Session): void {
  if (!hasBegun || watched) return
  const fragment = fragmentOf(run)
  const isInAddress = document.querySelector('.site-sandbox') || runPrefix.test(location.hash)
  try {
    history.replaceState({ fragment }, '', isInAddress ? fragment : undefined)
  } catch {
    // Safari limits how often a page may do this. The button that copies the link does not depend on it.
  }
}

/** Shows the reader's own run from the browser's history, or else that of a link. */
function openFromHistory(session: Session): void {
  const own = (history.state as { fragment?: string } | null)?.fragment
  session.open(own ?? location.hash)
  session.isFromLink &&= own === undefined
}

function openedSession(): Session {
  const session = new Session()
  openFromHistory(session)
  return session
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
