import { useEffect, useState } from 'preact/hooks'
import type { Hint } from './challenges.ts'
import { codeOf, fragmentOf } from './link.ts'
import { runPrefix } from './link-prefix.ts'
import type { Action } from './network/actions.ts'
import { Session } from './session.ts'

/** Work in the background gives way to the reader after this long. */
const sliceMs = 8

/** The address that repeats the session's run. The introduction as one file has no site around it, so it links to itself. */
export function linkTo({ run }: Session): URL {
  const { root } = document.body.dataset
  return new URL((root === undefined ? '' : `${root}sandbox.html`) + fragmentOf(run), location.href)
}

/** On the sandbox's own page, and after a link, a reload brings back the run on the screen. */
function keepInAddress({ run }: Session): void {
  if (!document.querySelector('.site-sandbox') && !location.hash.startsWith(runPrefix)) return
  try {
    history.replaceState(null, '', fragmentOf(run))
  } catch {
    // Safari limits how often a page may do this. The button that copies the link does not depend on it.
  }
}

function openedSession(): Session {
  const session = new Session()
  session.open(location.hash)
  return session
}

/** The sandbox's session as a figure's state. */
export function useSession(isVisible: boolean) {
  const [session] = useState(openedSession)
  const [version, setVersion] = useState(0)
  const redraw = () => setVersion((count) => count + 1)

  useEffect(() => {
    const open = () => session.open(location.hash) && redraw()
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
    keepInAddress(session)
    redraw()
  }
  const { hint, snapshot } = session
  const keyOf = (control: Hint['control']) =>
    typeof control === 'object' ? codeOf(control) : control
  return {
    session,
    snapshot,
    hint,
    change,
    act: (action: Action) => change(() => session.act(action)),
    isSuggested: (control: Hint['control']) => keyOf(control) === keyOf(hint.control),
  }
}

export type SandboxControl = ReturnType<typeof useSession>
